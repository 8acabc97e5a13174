//! Places the boxes in four columns: clients, LANs, servers, and trunks with load balancers. Each LAN
//! has a row with all that belongs to it alone. What joins several LANs goes between their rows. The
//! diagram therefore grows only downwards.

use super::cards::{self, TextStyle};
use super::groups::Groups;
use super::wiring::{Kind, Relation};
use super::{Mark, MarksOf};
use crate::base::ordering::StableSort as _;

const CLIENT_COLUMN: usize = 0;
const LAN_COLUMN: usize = 1;
const SERVER_COLUMN: usize = 2;
const TRUNK_COLUMN: usize = 3;

/// The vertical distance between boxes, and between rows.
const BOX_GAP: i32 = 8;
const ROW_GAP: i32 = 12;

/// The lengths of one size of the diagram, in pixels.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dimensions {
    /// The left edge and the width of each column.
    columns: [(i32, i32); 4],
    pub(super) font_size: i32,
    /// The distance from a box to its text, and from a frame to its boxes.
    pub(super) padding: i32,
}

impl Dimensions {
    pub(super) const WIDE: Self =
        Self { columns: [(1, 170), (203, 124), (353, 180), (579, 164)], font_size: 12, padding: 7 };
    pub(super) const NARROW: Self =
        Self { columns: [(1, 82), (95, 70), (174, 86), (274, 80)], font_size: 10, padding: 3 };

    pub(super) const fn line_height(self) -> i32 {
        self.font_size + 3
    }

    /// The height of a mark of one line, and of a frame's title.
    pub(super) const fn strip_height(self) -> i32 {
        self.font_size + 8
    }

    /// Returns the number of characters that fit into a box that is `width` wide.
    fn characters(self, width: i32, style: TextStyle) -> usize {
        let percent_of_font_size = if style == TextStyle::Name { 64 } else { 54 };
        ((width - 2 * self.padding) * 100 / (self.font_size * percent_of_font_size)) as usize
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Rectangle {
    pub(super) left: i32,
    pub(super) top: i32,
    pub(super) right: i32,
    pub(super) bottom: i32,
}

impl Rectangle {
    pub(super) const fn overlaps(self, other: Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    fn union(self, other: Self) -> Self {
        Self {
            left: self.left.min(other.left),
            top: self.top.min(other.top),
            right: self.right.max(other.right),
            bottom: self.bottom.max(other.bottom),
        }
    }
}

/// The box of a group, or the frame of a failure domain.
#[derive(Debug)]
pub(super) struct Card {
    pub(super) area: Rectangle,
    pub(super) lines: Vec<(TextStyle, String)>,
    /// Each mark with its height, which is two lines if label and figure do not fit side by side.
    pub(super) marks: Vec<(Mark, i32)>,
}

impl Card {
    fn min_height(&self, dimensions: Dimensions) -> i32 {
        let marks: i32 = self.marks.iter().map(|(_, height)| height).sum();
        self.lines.len() as i32 * dimensions.line_height() + 10 + marks
    }
}

/// The groups in each column of a row.
type Row = [Vec<usize>; 4];

#[derive(Debug)]
pub(super) struct Layout<'g> {
    pub(super) groups: &'g Groups<'g>,
    pub(super) dimensions: Dimensions,
    /// One for each group.
    pub(super) cards: Vec<Card>,
    /// The failure domains that are drawn around their members. The others get a box, and their
    /// members name them.
    pub(super) framed: Vec<usize>,
    pub(super) size: [i32; 2],
}

impl<'g> Layout<'g> {
    pub(super) fn new(
        groups: &'g Groups<'g>,
        marks_of: MarksOf<'_>,
        dimensions: Dimensions,
    ) -> Self {
        let is_single = |domain: &usize| groups.all[*domain].members.len() == 1;
        let mut framed: Vec<_> = groups.of_kind(Kind::Domain).filter(is_single).collect();
        // Without its frame, a domain adds text to its members, which moves the other frames.
        loop {
            let mut layout = Self { groups, dimensions, cards: Vec::new(), framed, size: [0; 2] };
            layout.place_boxes(marks_of);
            framed = layout.place_frames();
            if framed == layout.framed {
                return layout;
            }
        }
    }

    fn place_boxes(&mut self, marks_of: MarksOf<'_>) {
        let groups = self.groups;
        let dimensions = self.dimensions;
        let rows = assign_rows(groups, &self.framed);
        let mut columns = vec![SERVER_COLUMN; groups.all.len()];
        for (column, members) in rows.iter().flat_map(|row| row.iter().enumerate()) {
            for &group in members {
                columns[group] = column;
            }
        }
        self.cards = (0..groups.all.len()).map(|it| self.card(it, columns[it], marks_of)).collect();
        let mut y = 1;
        for row in rows.iter().filter(|row| row.iter().any(|members| !members.is_empty())) {
            let has_frame = row.iter().flatten().any(|&group| {
                groups.targets(group, Relation::InDomain).iter().any(|it| self.framed.contains(it))
            });
            let frame_padding = if has_frame { dimensions.padding } else { 0 };
            y += frame_padding + if has_frame { dimensions.strip_height() } else { 0 };
            y = self.place_row(row, y) + frame_padding + ROW_GAP;
        }
        let (left, width) = dimensions.columns[TRUNK_COLUMN];
        self.size = [left + width + dimensions.padding + 1, y - ROW_GAP + 1];
    }

    /// Returns the box of `group`, still without its vertical position.
    fn card(&self, group: usize, column: usize, marks_of: MarksOf<'_>) -> Card {
        let dimensions = self.dimensions;
        let (left, width) = self.dimensions.columns[column];
        let mut lines = Vec::new();
        for (style, text) in cards::texts(self.groups, group, &self.framed) {
            let wrapped = wrap(&text, dimensions.characters(width, style));
            lines.extend(wrapped.into_iter().map(|line| (style, line)));
        }
        let mut marks = Vec::new();
        for mark in marks_of(self.groups.all[group].kind, &self.groups.names(group)) {
            let length = mark.label.len() + 1 + mark.figure.chars().count();
            let fits =
                mark.label.is_empty() || length <= dimensions.characters(width, TextStyle::Detail);
            marks.push((
                mark,
                dimensions.strip_height() + i32::from(!fits) * dimensions.line_height(),
            ));
        }
        Card { area: Rectangle { left, right: left + width, top: 0, bottom: 0 }, lines, marks }
    }

    /// Centres the boxes of each column in a row that starts at `top`. Returns the row's bottom.
    fn place_row(&mut self, row: &Row, top: i32) -> i32 {
        let dimensions = self.dimensions;
        let mut heights = [-BOX_GAP; 4];
        for (height, members) in heights.iter_mut().zip(row) {
            *height += members
                .iter()
                .map(|&it| self.cards[it].min_height(dimensions) + BOX_GAP)
                .sum::<i32>();
        }
        let bottom = top + heights.into_iter().max().unwrap_or(0);
        for (height, members) in heights.into_iter().zip(row) {
            let mut y = (top + bottom - height) / 2;
            for &group in members {
                let card = &mut self.cards[group];
                (card.area.top, card.area.bottom) = match self.groups.all[group].kind {
                    Kind::Lan => (top, bottom),
                    _ => (y, y + card.min_height(dimensions)),
                };
                y = card.area.bottom + BOX_GAP;
            }
        }
        bottom
    }

    /// Puts the frames around their members. Returns the domains whose frame holds nothing else, and
    /// has space for its title.
    fn place_frames(&mut self) -> Vec<usize> {
        let groups = self.groups;
        let dimensions = self.dimensions;
        let mut valid = Vec::new();
        for &domain in &self.framed {
            let members = groups.sources(domain, Relation::InDomain);
            let areas = members.iter().map(|&member| self.cards[member].area);
            let Some(inner) = areas.reduce(Rectangle::union) else { continue };
            let area = Rectangle {
                left: inner.left - dimensions.padding,
                top: inner.top - dimensions.padding - dimensions.strip_height(),
                right: inner.right + dimensions.padding,
                bottom: inner.bottom + dimensions.padding,
            };
            let is_obstacle = |group: &usize| {
                valid.contains(group) || !members.contains(group) && !self.framed.contains(group)
            };
            let mut obstacles = (0..groups.all.len()).filter(is_obstacle);
            let is_clear = obstacles.all(|it| !self.cards[it].area.overlaps(area));
            let card = &mut self.cards[domain];
            let name = groups.names(domain)[0];
            let figure = card.marks.first().map_or(0, |(mark, _)| mark.figure.chars().count() + 2);
            let characters = dimensions.characters(area.right - area.left, TextStyle::Name);
            if is_clear && area.left >= 0 && name.chars().count() + figure <= characters {
                (card.area, card.lines) = (area, vec![(TextStyle::Name, name.to_owned())]);
                valid.push(domain);
            }
        }
        valid
    }
}

/// Orders the LANs so that bridged ones are adjacent where possible: depth first, from an end.
fn order_lans(groups: &Groups<'_>) -> Vec<usize> {
    let bridges_of = |lan: usize| {
        let mut wired = groups.sources(lan, Relation::Wire);
        wired.retain(|&it| groups.all[it].kind == Kind::Bridge);
        wired
    };
    let mut pending: Vec<_> = groups.of_kind(Kind::Lan).collect();
    pending.stable_sort_by_key(|&lan| bridges_of(lan).len().max(1));
    pending.reverse();
    let mut order = Vec::new();
    while let Some(lan) = pending.pop() {
        if !order.contains(&lan) {
            order.push(lan);
            pending.extend(
                bridges_of(lan).into_iter().flat_map(|it| groups.targets(it, Relation::Wire)).rev(),
            );
        }
    }
    order
}

/// Returns the rows. Those with an even index belong to a LAN, and the others lie between two LANs.
/// The domains without a frame come last.
fn assign_rows(groups: &Groups<'_>, framed: &[usize]) -> Vec<Row> {
    let lans = order_lans(groups);
    let mut rows = vec![Row::default(); 2 * lans.len().max(1)];
    let mut row_of = vec![0; groups.all.len()];
    for (index, &lan) in lans.iter().enumerate() {
        row_of[lan] = 2 * index;
        rows[2 * index][LAN_COLUMN].push(lan);
    }
    let kinds = [
        Kind::Client,
        Kind::Bridge,
        Kind::Server,
        Kind::Queue,
        Kind::Trunk,
        Kind::Pstn,
        Kind::Balancer,
    ];
    for group in kinds.into_iter().flat_map(|kind| groups.of_kind(kind)) {
        let mut neighbours = groups.targets(group, Relation::StandsOn);
        if neighbours.is_empty() {
            neighbours = groups.targets(group, Relation::Wire);
        }
        let wired: Vec<_> = neighbours.iter().map(|&neighbour| row_of[neighbour]).collect();
        let last_row = rows.len() - 1;
        let [first, last] =
            [wired.iter().min(), wired.iter().max()].map(|it| *it.unwrap_or(&last_row));
        let middle = first.midpoint(last);
        let is_bridge = groups.all[group].kind == Kind::Bridge;
        // The row of a LAN without servers has space for what belongs to the rows around it.
        let is_free = !is_bridge && rows[middle][SERVER_COLUMN].is_empty();
        let row = if first == last || is_free { middle } else { first.midpoint(last - 1) | 1 };
        let column = match groups.all[group].kind {
            Kind::Bridge if last - first == 2 && rows[row][LAN_COLUMN].is_empty() => LAN_COLUMN,
            Kind::Client | Kind::Bridge => CLIENT_COLUMN,
            Kind::Server | Kind::Queue => SERVER_COLUMN,
            _ => TRUNK_COLUMN,
        };
        row_of[group] = row;
        rows[row][column].push(group);
    }
    let boxed: Vec<_> = groups.of_kind(Kind::Domain).filter(|it| !framed.contains(it)).collect();
    for domains in boxed.chunks(4) {
        rows.push(std::array::from_fn(|column| Vec::from_iter(domains.get(column).copied())));
    }
    rows
}

/// Splits `text` into lines of at most `width` characters: after commas if possible, and else at
/// spaces or hyphens.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut rest = text;
    while let Some((end, _)) = rest.char_indices().nth(width) {
        let after = |pattern: &str| rest[..end].rfind(pattern).map(|at| at + 1);
        let at_space = rest[end..].starts_with(' ').then_some(end).or_else(|| after(" "));
        let before_number =
            Some(rest[..end].trim_end_matches(|it: char| it.is_ascii_digit() || it == '–').len());
        let split =
            after(",").or(at_space).or_else(|| after("-")).or(before_number).filter(|at| *at > 0);
        let (line, others) = rest.split_at(split.unwrap_or(end));
        lines.push(line.trim_end().to_owned());
        rest = others.trim_start();
    }
    lines.push(rest.to_owned());
    lines
}
