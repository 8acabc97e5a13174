//! Lays out and draws groups of rows, each with a dot or a bar and its confidence interval. Groups
//! stand side by side where the figure is wide enough.
//!
//! Lengths are in the drawing units of [`Size`], unless they are said to be in canvas units.

use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use super::grid::{COLUMN_GAP, Cells};
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::plotting::{
    Bounds, Canvas, GRID, INK, LINE_HEIGHT, PALE, bold_style, bold_width, draw_line, draw_swatch,
    draw_text, draw_text_lines, draw_whisker, draw_x_axis, even_chunk_size, fill_rectangle,
    lines_height, pack_into_parts, render_svg, scaled, text_style, text_width, wrap_bold,
    wrap_to_width,
};
use crate::report::chart::series::{
    BASELINE_STYLE, PEER_STYLE, colour_of, draw_asterisk, draw_cross, draw_filled_marker,
    draw_marker,
};

const TOP_MARGIN: i32 = 4;
const AXIS_HEIGHT: i32 = 25;
const LEGEND_HEIGHT: i32 = 18;
/// The least width of the dots or bars of a group that stands beside another.
const MIN_PLOT_WIDTH: i32 = 140;
/// Notes are left out if the longest bar would get less than this fraction of its row.
const MIN_BAR_FRACTION: f64 = 0.3;

#[derive(Clone, Debug, Default)]
pub(super) struct Row {
    /// Stands once above the consecutive rows that share it. May be empty.
    pub(super) heading: String,
    pub(super) name: String,
    pub(super) style: usize,
    /// The value and its confidence interval, as `[value, low, high]`.
    pub(super) value: Option<[f64; 3]>,
    /// The text after the dot or bar.
    pub(super) annotation: String,
    /// Follows the annotation of a bar, if there is space.
    pub(super) note: String,
    /// Whether the dot is hollow, or the bar is faint.
    pub(super) is_minor: bool,
    /// Whether the dot has an asterisk.
    pub(super) is_marked: bool,
    /// The fraction of the bar that is work for peers.
    pub(super) peer_share: f64,
    pub(super) exact: Option<f64>,
    /// The values of single runs.
    pub(super) runs: Vec<f64>,
}

#[derive(Clone, Copy)]
pub(super) enum Marks<'a> {
    Dots {
        axis: ValueAxis,
        has_zero_line: bool,
    },
    /// Bars start at zero, and their annotations take the place of an axis. The `legend` names styles.
    Bars {
        legend: &'a [(usize, &'a str)],
    },
}

impl Marks<'_> {
    /// Returns dots on a linear axis that covers `rows`, and zero if it `has_zero_line`.
    pub(super) fn linear_dots(rows: &[Row], has_zero_line: bool) -> Self {
        let mut values: Vec<_> = rows.iter().filter_map(|row| row.value).flatten().collect();
        values.extend(has_zero_line.then_some(0.0));
        Self::Dots { axis: ValueAxis::around(&values), has_zero_line }
    }
}

pub(super) struct RowPlot<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    /// May be empty.
    pub(super) x_title: &'a str,
    pub(super) marks: Marks<'a>,
    pub(super) rows: &'a [Row],
}

impl RowPlot<'_> {
    /// Draws the rows in as many parts as the size requires, all on the same scale.
    pub(super) fn draw_parts(&self) -> Vec<String> {
        let groups: Vec<_> =
            self.rows.chunk_by(|first, second| first.heading == second.heading).collect();
        let columns = even_chunk_size(groups.len(), self.max_columns());
        let layout = Layout::new(self, columns);
        let blocks = match columns {
            1 => layout.split(self.rows),
            _ => groups.into_iter().flat_map(|group| layout.split(group)).collect(),
        };
        let bands: Vec<_> = blocks.chunks(columns).collect();
        let heights: Vec<_> = bands.iter().map(|band| layout.band_height(band)).collect();
        let parts = pack_into_parts(&heights, layout.margins(), self.size);
        parts.into_iter().map(|part| layout.draw(&bands[part])).collect()
    }

    /// Returns the number of groups that may stand side by side. Rows in one column are easier to compare,
    /// so they stay there if they fit.
    fn max_columns(&self) -> usize {
        let single = Layout::new(self, 1);
        if single.margins() + single.block_height(self.rows) <= self.size.height() {
            return 1;
        }
        let fitting =
            self.size.width() / (self.name_width() + MIN_PLOT_WIDTH + self.annotation_width());
        let has_notes = self.rows.iter().any(|row| !row.note.is_empty());
        (if has_notes { fitting.min(2) } else { fitting }) as usize
    }

    fn name_width(&self) -> i32 {
        16 + self.rows.iter().map(|row| text_width(&row.name, 12)).max().unwrap_or(0)
    }

    fn annotation_width(&self) -> i32 {
        16 + self.rows.iter().map(|row| text_width(&row.annotation, 12)).max().unwrap_or(0)
    }
}

/// Blocks of rows that stand side by side.
type Band<'a> = [&'a [Row]];

/// The wrapped texts of a row.
struct RowLabels {
    heading: Vec<String>,
    name: Vec<String>,
}

struct Layout<'a> {
    plot: &'a RowPlot<'a>,
    column_width: i32,
    /// The ends of the dots or bars within a column.
    left: i32,
    right: i32,
    row_gap: i32,
    x_title: Vec<String>,
    legend: &'a [(usize, &'a str)],
}

impl<'a> Layout<'a> {
    fn new(plot: &'a RowPlot<'a>, columns: usize) -> Self {
        let column_width = plot.size.width() / columns as i32;
        let (right_margin, x_title, legend) = match plot.marks {
            Marks::Dots { axis, .. } => {
                (plot.annotation_width(), axis.title(plot.x_title), &[][..])
            }
            Marks::Bars { legend } => (8, plot.x_title.to_owned(), legend),
        };
        let right = column_width - right_margin;
        Self {
            plot,
            column_width,
            left: plot.name_width().min(right * 11 / 20),
            right,
            row_gap: if plot.size.mm_per_unit.is_some() { 4 } else { 9 },
            x_title: wrap_to_width(&x_title, plot.size.width() - 16, 12),
            legend,
        }
    }

    /// Splits `rows` into blocks that fit the figure's height, between groups where possible.
    fn split(&self, mut rows: &'a [Row]) -> Vec<&'a [Row]> {
        let mut blocks = Vec::new();
        while !rows.is_empty() {
            let mut count = rows.len();
            if !self.fits(rows) {
                let fitting =
                    (2..count).take_while(|&end| self.fits(&rows[..end])).last().unwrap_or(1);
                let mut ends = 1..=fitting.min(count - 1);
                count = ends
                    .rfind(|&end| rows[end].heading != rows[end - 1].heading)
                    .unwrap_or(fitting);
            }
            blocks.push(&rows[..count]);
            rows = &rows[count..];
        }
        blocks
    }

    fn fits(&self, rows: &[Row]) -> bool {
        self.plot.size.allows(self.margins() + self.block_height(rows))
    }

    fn labels(&self, rows: &[Row]) -> Vec<RowLabels> {
        let mut previous = "";
        let mut labels = Vec::new();
        for row in rows {
            let heading = if row.heading == previous { "" } else { &row.heading };
            labels.push(RowLabels {
                heading: wrap_bold(heading, self.column_width - 8),
                name: wrap_to_width(&row.name, self.left - 16, 12),
            });
            previous = &row.heading;
        }
        labels
    }

    const fn heading_height(&self, labels: &RowLabels) -> i32 {
        if labels.heading.is_empty() {
            0
        } else {
            lines_height(labels.heading.as_slice()) + self.row_gap
        }
    }

    fn row_height(&self, labels: &RowLabels) -> i32 {
        lines_height(&labels.name).max(LINE_HEIGHT) + self.row_gap
    }

    fn block_height(&self, rows: &[Row]) -> i32 {
        let mut height = match self.plot.marks {
            Marks::Dots { .. } => AXIS_HEIGHT,
            Marks::Bars { .. } => self.row_gap,
        };
        for labels in self.labels(rows) {
            height += self.heading_height(&labels) + self.row_height(&labels);
        }
        height
    }

    fn band_height(&self, band: &Band<'_>) -> i32 {
        band.iter().map(|block| self.block_height(block)).max().unwrap_or(0)
    }

    /// Returns the height of everything but the bands.
    fn margins(&self) -> i32 {
        let legend_height = if self.legend.is_empty() { 0 } else { LEGEND_HEIGHT };
        TOP_MARGIN + lines_height(&self.x_title) + legend_height + 2
    }

    fn draw(&self, bands: &[&Band<'_>]) -> String {
        let height = self.margins() + bands.iter().map(|band| self.band_height(band)).sum::<i32>();
        render_svg(self.plot.alt_text, self.plot.size.with_height(height as u32), |area| {
            let mut top = TOP_MARGIN;
            for band in bands {
                for (column, block) in (0..).zip(*band) {
                    self.draw_block(area, block, [column * self.column_width, top]);
                }
                top += self.band_height(band);
            }
            let origin = (scaled(self.plot.size.width() / 2), scaled(top));
            draw_text_lines(
                area,
                &self.x_title,
                origin,
                &text_style(12, PALE, HPos::Center, VPos::Top),
            );
            let mut x = scaled(4);
            for &(style, label) in self.legend {
                x = draw_swatch(
                    area,
                    colour_of(style),
                    label,
                    (x, scaled(height - LEGEND_HEIGHT / 2)),
                );
            }
        })
    }

    fn draw_block(&self, area: &Canvas<'_>, rows: &[Row], [x, mut y]: [i32; 2]) {
        let first_line = scaled(LINE_HEIGHT + self.row_gap) / 2;
        let name_style = text_style(12, INK, HPos::Left, VPos::Center);
        let mut lane = Bounds::at([x + self.left, y], [self.right - self.left, 0]);
        let bar_scale = BarScale::new(self.plot.rows, lane.width());
        for (row, labels) in rows.iter().zip(self.labels(rows)) {
            let text_left = scaled(x + 4);
            draw_text_lines(
                area,
                &labels.heading,
                (text_left, scaled(y + 1) + first_line),
                &bold_style(HPos::Left),
            );
            y += self.heading_height(&labels);
            lane.top = scaled(y);
            y += self.row_height(&labels);
            lane.bottom = scaled(y);
            draw_text_lines(area, &labels.name, (text_left, lane.top + first_line), &name_style);
            match self.plot.marks {
                Marks::Dots { axis, has_zero_line } => {
                    DotLane { axis, lane }.draw(area, row, has_zero_line);
                }
                Marks::Bars { .. } => bar_scale.draw(area, row, lane),
            }
        }
        if let Marks::Dots { axis, .. } = self.plot.marks {
            draw_x_axis(area, lane, 14, DotLane { axis, lane }.ticks());
        }
    }
}

/// The cells of a grid whose columns are dots on different axes.
pub(super) struct DotCells {
    columns: Vec<(ValueAxis, Vec<Row>)>,
    height: i32,
}

impl DotCells {
    /// The rows spread over the height of `size`, as far as that looks well.
    pub(super) fn new(columns: Vec<(ValueAxis, Vec<Row>)>, size: Size) -> Self {
        const OTHER_HEIGHT: i32 = 5 * LINE_HEIGHT + AXIS_HEIGHT;
        let height = (size.height() - OTHER_HEIGHT) / columns[0].1.len() as i32;
        Self { columns, height: height.clamp(LINE_HEIGHT, 2 * LINE_HEIGHT) }
    }
}

impl Cells for DotCells {
    fn min_width(&self) -> i32 {
        MIN_PLOT_WIDTH * 3 / 4
    }

    fn heights(&self, _: i32) -> [i32; 3] {
        [0, self.height, AXIS_HEIGHT - 4]
    }

    fn draw_cell(&self, area: &Canvas<'_>, bounds: Bounds, row: usize, column: usize) {
        let (axis, rows) = &self.columns[column];
        // The grid lines continue through the gap between two rows.
        let lane =
            Bounds { top: bounds.top - scaled(1), bottom: bounds.bottom + scaled(1), ..bounds };
        DotLane { axis: *axis, lane }.draw(area, &rows[row], false);
    }

    fn draw_footer(&self, area: &Canvas<'_>, bounds: Bounds, column: usize) {
        let lane = Bounds { bottom: bounds.top, ..bounds };
        draw_x_axis(
            area,
            lane,
            COLUMN_GAP / 2,
            DotLane { axis: self.columns[column].0, lane }.ticks(),
        );
    }
}

/// The space for the dot of one row.
struct DotLane {
    axis: ValueAxis,
    lane: Bounds,
}

impl DotLane {
    const RADIUS: i32 = scaled(6);

    fn x(&self, value: f64) -> i32 {
        let length = f64::from(self.lane.width() - 2 * Self::RADIUS);
        self.lane.left + Self::RADIUS + (self.axis.position(value) * length) as i32
    }

    fn ticks(&self) -> Vec<(i32, String)> {
        let ticks = self.axis.ticks((self.lane.width() / scaled(60)).clamp(3, 6) as u32);
        ticks.into_iter().map(|(tick, label)| (self.x(tick), label)).collect()
    }

    fn draw(&self, area: &Canvas<'_>, row: &Row, has_zero_line: bool) {
        let Bounds { top, bottom, right, .. } = self.lane;
        let middle = self.lane.middle();
        let colour = colour_of(row.style);
        for (x, _) in self.ticks() {
            draw_line(area, &[(x, top), (x, bottom)], GRID, 1.0);
        }
        if has_zero_line {
            draw_line(area, &[(self.x(0.0), top), (self.x(0.0), bottom)], INK, 1.0);
        }
        for &run in &row.runs {
            let x = self.x(run);
            draw_line(area, &[(x, middle - scaled(6)), (x, middle + scaled(6))], colour, 1.2);
        }
        if let Some([value, low, high]) = row.value {
            let centre = (self.x(value), middle);
            draw_line(area, &[(self.x(low), middle), (self.x(high), middle)], colour, 1.5);
            match row.is_minor {
                _ if !self.axis.contains(value) => {}
                true => draw_marker(area, row.style, centre),
                false => draw_filled_marker(area, row.style, centre),
            }
            if row.is_marked {
                draw_asterisk(area, centre);
            }
        }
        if let Some(exact) = row.exact {
            draw_cross(area, (self.x(exact), middle));
        }
        let style = text_style(12, INK, HPos::Left, VPos::Center);
        draw_text(area, &row.annotation, (right + scaled(8), middle), &style);
    }
}

/// The largest scale at which every bar leaves space for its text.
struct BarScale {
    /// The length of a bar of the value 1, in canvas units.
    unit_length: f64,
    shows_notes: bool,
}

impl BarScale {
    const TEXT_GAP: i32 = 7;

    /// `lane_width` is in canvas units.
    fn new(rows: &[Row], lane_width: i32) -> Self {
        let mut plain = f64::MAX;
        let mut with_notes = f64::MAX;
        for row in rows {
            let free = lane_width - scaled(bold_width(&row.annotation) + 2 * Self::TEXT_GAP);
            plain = plain.min(f64::from(free.max(0)) / Self::reach(row));
            let free = free - scaled(text_width(&row.note, 12));
            with_notes = with_notes.min(f64::from(free) / Self::reach(row));
        }
        let longest = with_notes * rows.iter().map(Self::reach).fold(0.0, f64::max);
        let shows_notes = longest >= MIN_BAR_FRACTION * f64::from(lane_width);
        Self { unit_length: if shows_notes { with_notes } else { plain }, shows_notes }
    }

    /// Returns the highest value that `row` marks.
    fn reach(row: &Row) -> f64 {
        row.value.into_iter().flatten().chain(row.exact).fold(0.0, f64::max)
    }

    fn draw(&self, area: &Canvas<'_>, row: &Row, lane: Bounds) {
        let x = |value: f64| lane.left + (value * self.unit_length) as i32;
        let middle = lane.middle();
        let track = Bounds { top: lane.top + scaled(2), bottom: lane.bottom - scaled(2), ..lane };
        draw_line(area, &[(lane.left, lane.top), (lane.left, lane.bottom)], GRID, 1.0);
        if let Some([value, low, high]) = row.value {
            let opacity = match row.style {
                _ if row.is_minor => 0.25,
                // An interval must show on a dark grey bar.
                BASELINE_STYLE => 0.55,
                _ => 1.0,
            };
            let own_end = x(value * (1.0 - row.peer_share));
            fill_rectangle(area, Bounds { right: own_end, ..track }, colour_of(row.style), opacity);
            let for_peers = Bounds { left: own_end, right: x(value), ..track };
            fill_rectangle(area, for_peers, colour_of(PEER_STYLE), opacity);
            draw_whisker(area, [x(low), x(high)], middle);
        }
        if let Some(exact) = row.exact {
            draw_cross(area, (x(exact), middle));
        }
        let pale = text_style(12, PALE, HPos::Left, VPos::Center);
        let text_left = x(Self::reach(row)) + scaled(Self::TEXT_GAP);
        let style = if row.is_minor { pale.clone() } else { bold_style(HPos::Left) };
        draw_text(area, &row.annotation, (text_left, middle), &style);
        if self.shows_notes {
            let note_left = text_left + scaled(bold_width(&row.annotation) + Self::TEXT_GAP);
            draw_text(area, &row.note, (note_left, middle), &pale);
        }
    }
}
