//! Lays out a figure as a table whose cells are small charts. Columns that do not fit continue below,
//! and rows that do not fit continue in a further part.
//!
//! Lengths are in the drawing units of [`Size`].

use std::ops::Range;

use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::report::chart::plotting::{
    Bounds, Canvas, INK, LINE_HEIGHT, PALE, bold_style, bold_width, draw_line, draw_text,
    draw_text_lines, even_chunk_size, lines_height, pack_into_parts, render_svg, scaled,
    text_style, text_width, wrap_bold, wrap_to_width,
};

const MIN_COLUMN_WIDTH: i32 = 88;
/// The least space between two columns.
pub(super) const COLUMN_GAP: i32 = 6;
const ROW_GAP: i32 = 2;

/// The heading of a column. Both texts may be empty.
#[derive(Default)]
pub(crate) struct ColumnHeading {
    pub(crate) name: String,
    pub(crate) detail: String,
}

/// The contents of a [`Grid`]. Its header and footer stand above and below each column.
pub(crate) trait Cells {
    fn min_width(&self) -> i32 {
        0
    }

    /// Returns the heights of the header, of a cell, and of the footer, in columns of this `width`.
    fn heights(&self, width: i32) -> [i32; 3];
    fn draw_header(&self, _area: &Canvas<'_>, _bounds: Bounds) {}
    fn draw_cell(&self, area: &Canvas<'_>, bounds: Bounds, row: usize, column: usize);
    fn draw_footer(&self, _area: &Canvas<'_>, _bounds: Bounds, _column: usize) {}
}

/// Fills the cell of an alternative that lacks the failed part.
pub(crate) fn draw_missing_part(area: &Canvas<'_>, bounds: Bounds) {
    let centre = (bounds.left.midpoint(bounds.right), bounds.middle());
    draw_text(area, "no such part", centre, &text_style(12, PALE, HPos::Center, VPos::Center));
}

pub(crate) struct Grid<'a> {
    pub(crate) size: Size,
    pub(crate) alt_text: &'a str,
    pub(crate) columns: &'a [ColumnHeading],
    pub(crate) row_names: &'a [String],
    /// Explains the cells, below the grid.
    pub(crate) note: &'a str,
    pub(crate) cells: &'a dyn Cells,
}

impl Grid<'_> {
    /// Returns one document with all rows, and its height.
    pub(crate) fn draw_whole(&self) -> (String, i32) {
        let layout = Layout::new(self);
        let rows = 0..self.row_names.len();
        let height =
            layout.block_margins() + rows.clone().map(|row| layout.row_height(row)).sum::<i32>();
        let blocks: Vec<_> = layout
            .column_ranges()
            .map(|columns| Block { rows: rows.clone(), columns, height })
            .collect();
        let height = height * blocks.len() as i32 + lines_height(&layout.note) + 2;
        let size = self.size.with_height(height as u32);
        (render_svg(self.alt_text, size, |area| layout.draw(area, &blocks)), height)
    }

    pub(crate) fn draw_parts(&self) -> Vec<String> {
        let layout = Layout::new(self);
        let note_height = lines_height(&layout.note) + 2;
        let row_heights: Vec<_> =
            (0..self.row_names.len()).map(|row| layout.row_height(row)).collect();
        let mut blocks = Vec::new();
        for columns in layout.column_ranges() {
            for rows in
                pack_into_parts(&row_heights, layout.block_margins() + note_height, self.size)
            {
                let height = layout.block_margins() + row_heights[rows.clone()].iter().sum::<i32>();
                blocks.push(Block { rows, columns: columns.clone(), height });
            }
        }
        let heights: Vec<_> = blocks.iter().map(|block| block.height).collect();
        let mut parts = Vec::new();
        for part in pack_into_parts(&heights, note_height, self.size) {
            let height = note_height + heights[part.clone()].iter().sum::<i32>();
            let size = self.size.with_height(height as u32);
            parts.push(render_svg(self.alt_text, size, |area| layout.draw(area, &blocks[part])));
        }
        parts
    }
}

/// The cells under one row of headings.
struct Block {
    rows: Range<usize>,
    columns: Range<usize>,
    height: i32,
}

struct Layout<'a> {
    grid: &'a Grid<'a>,
    columns_per_block: usize,
    /// Zero if the names stand above their rows.
    name_width: i32,
    column_width: i32,
    cell_width: i32,
    row_names: Vec<Vec<String>>,
    /// The lines of each column's name, and of its detail.
    headings: Vec<[Vec<String>; 2]>,
    has_bold_headings: bool,
    note: Vec<String>,
}

impl<'a> Layout<'a> {
    fn new(grid: &'a Grid<'a>) -> Self {
        let width = grid.size.width();
        let min_width = MIN_COLUMN_WIDTH.max(grid.cells.min_width() + COLUMN_GAP);
        let columns_per_block = even_chunk_size(grid.columns.len(), (width / min_width) as usize);
        let column_count = columns_per_block as i32;
        let widest_name = grid.row_names.iter().map(|name| text_width(name, 12)).max().unwrap_or(0);
        let mut name_width = (widest_name + 12).min(width / 3);
        if width - name_width < column_count * min_width {
            name_width = 0;
        }
        let name_space = if name_width == 0 { width } else { name_width } - 12;
        let column_width = (width - name_width) / column_count;
        let has_bold_headings =
            grid.columns.iter().all(|column| bold_width(&column.name) < column_width);
        let mut headings = Vec::new();
        for ColumnHeading { name, detail } in grid.columns {
            let name = if has_bold_headings {
                wrap_bold(name, column_width)
            } else {
                wrap_to_width(name, column_width - 2, 12)
            };
            headings.push([name, wrap_to_width(detail, column_width - 2, 12)]);
        }
        Self {
            grid,
            columns_per_block,
            name_width,
            column_width,
            cell_width: column_width
                - if column_width > 2 * min_width { 2 * COLUMN_GAP } else { COLUMN_GAP },
            row_names: grid
                .row_names
                .iter()
                .map(|name| wrap_to_width(name, name_space, 12))
                .collect(),
            headings,
            has_bold_headings,
            note: wrap_to_width(grid.note, width, 12),
        }
    }

    /// Returns the columns of each block.
    fn column_ranges(&self) -> impl Iterator<Item = Range<usize>> {
        let count = self.grid.columns.len();
        let firsts = (0..count).step_by(self.columns_per_block);
        firsts.map(move |first| first..count.min(first + self.columns_per_block))
    }

    fn heading_height(&self) -> i32 {
        let heights =
            self.headings.iter().map(|[name, detail]| lines_height(name) + lines_height(detail));
        heights.max().unwrap_or(0) + 6
    }

    /// Returns the height of a block without its rows.
    fn block_margins(&self) -> i32 {
        let [header, _, footer] = self.grid.cells.heights(self.cell_width);
        self.heading_height() + header + footer + 4
    }

    fn row_height(&self, row: usize) -> i32 {
        let [_, cell, _] = self.grid.cells.heights(self.cell_width);
        let name = lines_height(&self.row_names[row]);
        ROW_GAP + if self.name_width == 0 { name + cell } else { name.max(cell) }
    }

    const fn bounds(&self, position: usize, top: i32, height: i32) -> Bounds {
        let left = self.name_width + position as i32 * self.column_width + COLUMN_GAP / 2;
        Bounds::at([left, top], [self.cell_width, height])
    }

    fn draw(&self, area: &Canvas<'_>, blocks: &[Block]) {
        let mut top = 0;
        for block in blocks {
            self.draw_block(area, block, top);
            top += block.height;
        }
        let style = text_style(12, PALE, HPos::Left, VPos::Top);
        draw_text_lines(area, &self.note, (scaled(COLUMN_GAP / 2), scaled(top)), &style);
    }

    fn draw_block(&self, area: &Canvas<'_>, block: &Block, top: i32) {
        let cells = self.grid.cells;
        let [header_height, cell_height, footer_height] = cells.heights(self.cell_width);
        let header_top = top + self.heading_height();
        let mut y = header_top + header_height;
        for row in block.rows.clone() {
            let name = &self.row_names[row];
            let height = self.row_height(row) - ROW_GAP;
            let (name_top, cell_top) = match self.name_width {
                0 => (y, y + height - cell_height),
                _ => (y + (height - lines_height(name)) / 2, y + (height - cell_height) / 2),
            };
            let origin = (scaled(COLUMN_GAP / 2), scaled(name_top + LINE_HEIGHT / 2));
            draw_text_lines(area, name, origin, &text_style(12, INK, HPos::Left, VPos::Center));
            for (position, column) in block.columns.clone().enumerate() {
                cells.draw_cell(area, self.bounds(position, cell_top, cell_height), row, column);
            }
            y += self.row_height(row);
        }
        for (position, column) in block.columns.clone().enumerate() {
            self.draw_heading(area, self.bounds(position, top + 1, 0), column);
            cells.draw_header(area, self.bounds(position, header_top, header_height));
            cells.draw_footer(area, self.bounds(position, y - ROW_GAP, footer_height), column);
        }
    }

    fn draw_heading(&self, area: &Canvas<'_>, bounds: Bounds, column: usize) {
        let [name, detail] = &self.headings[column];
        if name.is_empty() {
            return;
        }
        draw_line(area, &[(bounds.left, bounds.top), (bounds.right, bounds.top)], INK, 1.5);
        let plain = text_style(12, INK, HPos::Left, VPos::Center);
        let name_style =
            if self.has_bold_headings { bold_style(HPos::Left) } else { plain.clone() };
        let y = bounds.top + scaled(3 + LINE_HEIGHT / 2);
        draw_text_lines(area, name, (bounds.left, y), &name_style);
        draw_text_lines(area, detail, (bounds.left, y + scaled(lines_height(name))), &plain);
    }
}
