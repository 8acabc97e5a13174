//! Lays out the network map and routes messages across it.
//!
//! From top to bottom, the map shows the facsimiles (remote fax machines), the telephone network
//! (PSTN), a row of servers, their LANs and the clients. Servers that do not fit
//! wrap into further rows. A vertical line on the left, the PSTN backbone, then joins the rows to
//! the telephone network. One on the right, the LAN backbone, joins the LANs. Each runs 8 pixels
//! from its edge of the map.

use super::Topology;
use crate::base::ordering::StableSort as _;

/// A position or size as `[x, y]`, with y pointing down.
pub(super) type Point = [i32; 2];

/// The left and right margins, which hold the backbones.
const MARGIN: i32 = 20;
/// The spacing between neighbouring elements.
pub(super) const GAP: i32 = 12;
/// The size of a [`Chip`], the box for a client or facsimile.
pub(super) const CHIP_SIZE: Point = [104, 24];
/// The vertical distance from a LAN to its clients, which leaves space for the LAN's name.
const LAN_TO_CLIENTS_DISTANCE: i32 = 25;
/// The distance from a client's left edge to its wire. The LAN's name starts to the right of that
/// wire.
pub(super) const WIRE_OFFSET: i32 = 8;
/// With more servers than this, the map uses compact cards.
const MAX_FULL_SIZE_CARDS: usize = 24;
/// The width reserved for the label of the telephone network.
const PSTN_LABEL_WIDTH: i32 = 160;
/// The y coordinate of the line that represents the telephone network.
const PSTN_Y: i32 = 8 + CHIP_SIZE[1] + 16;

/// The positions of all elements on the map. Each server is drawn as a box called a card.
#[derive(Debug)]
pub(super) struct MapLayout {
    pub(super) size: Point,
    /// Whether cards are small and omit their labels.
    pub(super) is_compact: bool,
    pub(super) card_size: Point,
    /// The vertical distances from a card to the PSTN wire above it (`[0]`) and to the LAN below it
    /// (`[1]`).
    card_margins: [i32; 2],
    /// The top left corner of each server's card.
    pub(super) cards: Vec<Point>,
    /// The boxes for clients and facsimiles.
    pub(super) chips: Vec<Chip>,
    /// The horizontal lines that represent the LANs, as `(LAN index, left end, right end)`. A LAN
    /// has one for each row that its servers occupy.
    pub(super) lan_segments: Vec<(usize, Point, Point)>,
    /// All other connections, as `(belongs to the PSTN, start, end)`.
    pub(super) wires: Vec<(bool, Point, Point)>,
    /// The position and SVG `text-anchor` of each bridge's name, or `None` if there is no space for
    /// it.
    pub(super) bridge_labels: Vec<Option<(Point, &'static str)>>,
    /// The start and end of the line that represents the telephone network.
    pub(super) pstn_line: (Point, Point),
    /// Each node's path to the LAN backbone (`[0]`) and to the PSTN backbone (`[1]`), by node
    /// index. A path is empty if the node is not connected to that network.
    pub(super) backbone_paths: [Vec<Vec<Point>>; 2],
}

/// A small box for a client or facsimile, or for a group of them.
#[derive(Debug)]
pub(super) struct Chip {
    pub(super) at: Point,
    /// `Ok` with the node's index, or `Err` with the label of a group that shares the box.
    pub(super) content: Result<usize, String>,
}

impl MapLayout {
    /// Lays out `network`, within `width` if possible.
    pub(super) fn new(network: &Topology<'_>, width: i32) -> Self {
        let is_compact = network.servers.len() > MAX_FULL_SIZE_CARDS;
        let (min_width, max_width, card_height) =
            if is_compact { (88, 110, 42) } else { (140, 220, 84) };
        let cards_on_lan =
            |lan| network.servers.iter().filter(|server| server.lan == lan).count().max(1);
        let card_count = (0..network.lans.len()).map(cards_on_lan).sum::<usize>().max(1) as i32;
        let available = width - 2 * MARGIN + GAP;
        let columns = (available / (min_width + GAP)).clamp(1, card_count);
        let card_size = [(available / columns - GAP).min(max_width), card_height];
        let inner_width =
            (columns * (card_size[0] + GAP) - GAP).max(CHIP_SIZE[0] + PSTN_LABEL_WIDTH);
        let total_width = inner_width + 2 * MARGIN;
        let node_count = network.facsimile_node(network.facsimiles.len());
        let map = Self {
            size: [total_width, 0],
            is_compact,
            card_size,
            card_margins: if is_compact { [14, 16] } else { [22, 24] },
            cards: vec![[0, 0]; network.servers.len()],
            chips: Vec::new(),
            lan_segments: Vec::new(),
            wires: Vec::new(),
            bridge_labels: Vec::new(),
            pstn_line: ([8, PSTN_Y], [total_width - 8, PSTN_Y]),
            backbone_paths: [vec![Vec::new(); node_count], vec![Vec::new(); node_count]],
        };
        map.place_nodes(network, columns)
    }

    /// Places the facsimiles, then each LAN with its servers and clients, then the bridge names.
    /// `columns` is the number of cards that fit into a row.
    fn place_nodes(mut self, network: &Topology<'_>, columns: i32) -> Self {
        let facsimiles =
            (0..network.facsimiles.len()).map(|it| network.facsimile_node(it)).collect();
        let available = self.size[0] - 2 * MARGIN - PSTN_LABEL_WIDTH;
        for (at, node) in self.place_chips(facsimiles, "fax machines", [MARGIN, 8], available) {
            let x = at[0] + CHIP_SIZE[0] / 2;
            self.backbone_paths[1][node] =
                vec![[x, at[1] + CHIP_SIZE[1]], [x, PSTN_Y], [8, PSTN_Y]];
            self.add_wire((true, [x, at[1] + CHIP_SIZE[1]], [x, PSTN_Y]));
        }
        // `phone_y` is the y coordinate of the PSTN wire above the current row, and `column` is the
        // row's first free column.
        let mut phone_y = PSTN_Y;
        let mut column = 0;
        let mut bottom = PSTN_Y;
        for lan in 0..network.lans.len() {
            let is_on_lan = |it: &usize| network.servers[*it].lan == lan;
            let servers: Vec<_> = (0..network.servers.len()).filter(is_on_lan).collect();
            let clients = (0..network.clients.len()).filter(|it| network.clients[*it].1 == lan);
            let clients: Vec<_> = clients.map(|it| network.client_node(it)).collect();
            if servers.is_empty() && clients.is_empty() {
                continue;
            }
            let lan_columns = (servers.len().max(1) as i32).min(columns);
            if column + lan_columns > columns {
                (phone_y, column) = (bottom, 0);
            }
            let left = MARGIN + column * (self.card_size[0] + GAP);
            column += lan_columns;
            let mut segment_end = [left, phone_y];
            let mut row_y = phone_y;
            // A LAN without servers still gets one empty row, so that it is drawn.
            for row in servers.chunks(columns as usize).chain(servers.is_empty().then_some(&[][..]))
            {
                segment_end = self.place_server_row(lan, row, [left, row_y]);
                row_y = segment_end[1] + GAP;
            }
            let clients_at = [left, segment_end[1] + LAN_TO_CLIENTS_DISTANCE];
            for (at, node) in
                self.place_chips(clients, "clients", clients_at, segment_end[0] - left)
            {
                let x = at[0] + WIRE_OFFSET;
                self.backbone_paths[0][node] =
                    vec![[x, at[1]], [x, segment_end[1]], [self.size[0] - 8, segment_end[1]]];
                self.add_wire((false, [x, segment_end[1]], [x, at[1]]));
            }
            bottom = bottom.max(segment_end[1] + LAN_TO_CLIENTS_DISTANCE + CHIP_SIZE[1] + GAP);
        }
        self.size[1] = bottom;
        self.connect_rows();
        self.bridge_labels = Vec::new();
        for (_, joined_lans) in &network.bridges {
            let position = self.bridge_label_position(joined_lans);
            let is_unoccupied = self.bridge_labels.iter().flatten().all(|b| Some(*b) != position);
            self.bridge_labels.push(position.filter(|_| is_unoccupied));
        }
        self
    }

    /// Places a row of `servers` below the PSTN wire at `phone_y`. Returns the right end of their
    /// LAN segment.
    fn place_server_row(&mut self, lan: usize, servers: &[usize], [left, phone_y]: Point) -> Point {
        let [width, height] = self.card_size;
        let top = phone_y + self.card_margins[0];
        let right = self.size[0] - 8;
        let lan_y = top + height + self.card_margins[1];
        for (index, &server) in servers.iter().enumerate() {
            let x = left + index as i32 * (width + GAP);
            self.cards[server] = [x, top];
            let lan_x = x + width / 4;
            let phone_x = x + width * 3 / 4;
            self.backbone_paths[0][server] =
                vec![[lan_x, top + height], [lan_x, lan_y], [right, lan_y]];
            self.backbone_paths[1][server] = vec![[phone_x, top], [phone_x, phone_y], [8, phone_y]];
            self.wires.push((false, [lan_x, top + height], [lan_x, lan_y]));
            self.wires.push((true, [phone_x, top], [phone_x, phone_y]));
        }
        let count = servers.len().max(1) as i32;
        let end = [left + count * (width + GAP) - GAP, lan_y];
        self.lan_segments.push((lan, [left, lan_y], end));
        end
    }

    /// Places a chip for each of `nodes` side by side, or one shared chip if they do not fit into
    /// the `available` width. Returns each node's position and node index.
    fn place_chips(
        &mut self,
        nodes: Vec<usize>,
        plural_noun: &str,
        at: Point,
        available: i32,
    ) -> Vec<(Point, usize)> {
        let max_chips = ((available + 8) / (CHIP_SIZE[0] + 8)).max(1) as usize;
        let count = nodes.len();
        if count > max_chips {
            self.chips.push(Chip { at, content: Err(format!("{count} {plural_noun}")) });
        }
        let place = |(index, node)| {
            let x = if count > max_chips { 0 } else { index as i32 * (CHIP_SIZE[0] + 8) };
            ([at[0] + x, at[1]], node)
        };
        let positions: Vec<_> = nodes.into_iter().enumerate().map(place).collect();
        if count <= max_chips {
            self.chips.extend(positions.iter().map(|&(at, node)| Chip { at, content: Ok(node) }));
        }
        positions
    }

    /// Adds `wire` unless it repeats the previous one, as happens for nodes that share a chip.
    fn add_wire(&mut self, wire: (bool, Point, Point)) {
        if self.wires.last() != Some(&wire) {
            self.wires.push(wire);
        }
    }

    /// Adds the backbones that join the rows, and extends each node's path to the point where all
    /// paths meet.
    fn connect_rows(&mut self) {
        let right = self.size[0] - 8;
        let row_height = self.card_margins[0] + self.card_size[1] + self.card_margins[1];
        let top_lan_y =
            self.lan_segments.iter().map(|(_, from, _)| from[1]).min().unwrap_or_default();
        let bottom_lan_y =
            self.lan_segments.iter().map(|(_, from, _)| from[1]).max().unwrap_or_default();
        // `medium` indexes `backbone_paths`: 0 is the LAN, 1 is the PSTN.
        for (medium, backbone_y) in [(0, top_lan_y), (1, PSTN_Y)] {
            for path in self.backbone_paths[medium].iter_mut().filter(|path| !path.is_empty()) {
                let path_end = path[path.len() - 1];
                if path_end[1] != backbone_y {
                    path.push([path_end[0], backbone_y]);
                }
            }
        }
        // Each LAN segment as `(y, left x, right x)`.
        let mut segments: Vec<_> =
            self.lan_segments.iter().map(|(_, from, to)| (from[1], from[0], to[0])).collect();
        segments.stable_sort();
        for row in segments.chunk_by(|a, b| a.0 == b.0) {
            let y = row[0].0;
            let left = row[0].1;
            let mut right_x = row[row.len() - 1].2;
            if top_lan_y != bottom_lan_y {
                right_x = right;
                let phone_y = y - row_height;
                if phone_y != PSTN_Y {
                    self.wires.push((true, [8, phone_y], [row[row.len() - 1].2, phone_y]));
                }
            }
            self.wires.push((false, [left, y], [right_x, y]));
        }
        if top_lan_y != bottom_lan_y {
            let phone_y = bottom_lan_y - row_height;
            self.wires.push((true, [8, PSTN_Y], [8, phone_y]));
            self.wires.push((false, [right, top_lan_y], [right, bottom_lan_y]));
        }
    }

    /// Returns the position and anchor of a bridge's name: between two adjacent LANs that the
    /// bridge joins, or else at the right edge of the map, above the lowest of its LANs.
    fn bridge_label_position(&self, joined_lans: &[usize]) -> Option<(Point, &'static str)> {
        let segments = || self.lan_segments.iter().filter(|(lan, ..)| joined_lans.contains(lan));
        let are_adjacent = |from: &Point, to: &Point| from[1] == to[1] && to[0] + GAP == from[0];
        for (_, from, _) in segments() {
            if segments().any(|(_, _, to)| are_adjacent(from, to)) {
                return Some(([from[0] - GAP / 2, from[1] - 8], "middle"));
            }
        }
        let y = segments().map(|(_, from, _)| from[1]).max()?;
        Some(([self.size[0] - 14, y - 8], "end"))
    }

    /// Returns the polyline from node `from` to node `to`, or an empty one if they are not
    /// connected.
    pub(super) fn route(&self, [from, to]: [usize; 2], via_pstn: bool) -> Vec<Point> {
        let backbone_paths = &self.backbone_paths[usize::from(via_pstn)];
        let mut from_path = backbone_paths[from].clone();
        let mut to_path = backbone_paths[to].clone();
        if from_path.is_empty() || to_path.is_empty() {
            return Vec::new();
        }
        // Both paths end at the same point. Remove their common tail, and note where they join.
        let mut junction = None;
        while from_path.last().is_some_and(|last| to_path.last() == Some(last)) {
            junction = from_path.pop();
            to_path.pop();
        }
        // Keep the junction only if the route turns a corner there.
        let is_corner = match (from_path.last(), to_path.last()) {
            (Some(a), Some(b)) => a[0] != b[0] && a[1] != b[1],
            _ => true,
        };
        from_path.extend(junction.filter(|_| is_corner));
        from_path.extend(to_path.into_iter().rev());
        from_path
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_topology;
    use super::*;

    #[test]
    fn cards_are_within_bounds_and_do_not_overlap() {
        for (servers, lans) in [(1, 1), (3, 2), (10, 3), (24, 1), (100, 7)] {
            for width in [340, 640, 960] {
                let map = MapLayout::new(&test_topology(servers, lans), width);
                assert!(map.size[0] <= width, "{servers} servers in {width}: {:?}", map.size);
                let [card_width, card_height] = map.card_size;
                for (index, [x, y]) in map.cards.iter().enumerate() {
                    let is_on_map = *x >= MARGIN
                        && x + card_width <= map.size[0]
                        && y + card_height <= map.size[1];
                    assert!(is_on_map, "{servers} servers in {width}: {x}, {y}");
                    let is_disjoint = |[a, b]: &Point| {
                        (a - x).abs() >= card_width || (b - y).abs() >= card_height
                    };
                    assert!(
                        map.cards[..index].iter().all(is_disjoint),
                        "{servers} servers in {width}"
                    );
                }
            }
        }
    }

    #[test]
    fn routes_connect_their_endpoints_with_axis_aligned_segments() {
        let network = test_topology(10, 3);
        let map = MapLayout::new(&network, 340);
        let lan_nodes = 0..network.facsimile_node(0);
        for from in lan_nodes.clone() {
            for to in lan_nodes.clone().filter(|to| *to != from) {
                let route = map.route([from, to], false);
                assert_eq!(route.first(), map.backbone_paths[0][from].first());
                assert_eq!(route.last(), map.backbone_paths[0][to].first());
                let is_axis_aligned =
                    |pair: &[Point]| pair[0][0] == pair[1][0] || pair[0][1] == pair[1][1];
                assert!(route.windows(2).all(is_axis_aligned), "{from} to {to}: {route:?}");
            }
        }
        // A facsimile reaches server 9 over the PSTN, but not over the LAN.
        let pstn_route = map.route([network.facsimile_node(0), 9], true);
        assert!(
            pstn_route.len() >= 4 && map.route([network.facsimile_node(0), 9], false).is_empty()
        );
    }
}
