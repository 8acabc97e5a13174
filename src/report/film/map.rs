//! Where everything stands on a map, and by which way something moves on it. The telephone network is above, with
//! its facsimiles; below it are the servers in rows, below these their LANs, and the terminals. What does not
//! fit into one row of servers goes on in the next; a trunk at the left joins the rows with the telephone network,
//! and one at the right the LANs.

use super::Network;

/// Units right and down.
pub(in crate::report) type Point = [i32; 2];

/// Left and right of everything; trunks are there.
const SIDE: i32 = 20;
/// Between things.
pub(super) const GAP: i32 = 12;
/// What a terminal or facsimile takes.
pub(super) const CHIP: Point = [104, 24];
/// From a LAN to its terminals.
const LABEL: i32 = 25;
/// From the left of a terminal to its wire; the name of the LAN begins after that.
pub(super) const WIRE: i32 = 8;
/// With more servers their cards are small.
const MANY: usize = 24;
/// Room for the name of the telephone network.
const PHONE_NAME: i32 = 160;
/// The telephone line.
const PHONE: i32 = 8 + CHIP[1] + 16;

/// A map.
#[derive(Debug)]
pub(in crate::report) struct Map {
    pub(in crate::report) size: Point,
    /// Cards have no words.
    pub(super) is_small: bool,
    /// The size of cards.
    pub(super) card: Point,
    /// From the telephone line to the servers below, and from these to their LAN.
    around: [i32; 2],
    /// Where the card of each server begins.
    pub(super) cards: Vec<Point>,
    /// Terminals and facsimiles, one or many in each.
    pub(super) chips: Vec<Chip>,
    /// Rows of LANs: whose, where each begins and where it ends.
    pub(super) lans: Vec<(usize, Point, Point)>,
    /// What else joins things, and whether by telephone.
    pub(super) wires: Vec<(bool, Point, Point)>,
    /// Where the name of each bridge is, if there is room; it begins, is in the middle or ends there.
    pub(super) bridges: Vec<Option<(Point, &'static str)>>,
    /// The telephone line.
    pub(super) phone: (Point, Point),
    /// By LAN, and by telephone: everybody's way to the trunk, by number.
    pub(super) ways: [Vec<Vec<Point>>; 2],
}

/// A small box.
#[derive(Debug)]
pub(super) struct Chip {
    pub(super) at: Point,
    /// The number of whom it stands for, or what stands for many.
    pub(super) who: Result<usize, String>,
}

impl Map {
    /// A map of this width at most, if that can be.
    pub(in crate::report) fn new(network: &Network<'_>, width: i32) -> Self {
        let is_small = network.servers.len() > MANY;
        let (least, most, height) = if is_small { (88, 110, 42) } else { (140, 220, 84) };
        let on = |lan| network.servers.iter().filter(|server| server.lan == lan).count().max(1);
        let all = (0..network.lans.len()).map(on).sum::<usize>().max(1) as i32;
        let room = width - 2 * SIDE + GAP;
        let columns = (room / (least + GAP)).clamp(1, all);
        let card = [(room / columns - GAP).min(most), height];
        let inner = (columns * (card[0] + GAP) - GAP).max(CHIP[0] + PHONE_NAME);
        let right = inner + 2 * SIDE;
        let everybody = network.facsimile(network.facsimiles.len());
        let map = Self {
            size: [right, 0],
            is_small,
            card,
            around: if is_small { [14, 16] } else { [22, 24] },
            cards: vec![[0, 0]; network.servers.len()],
            chips: Vec::new(),
            lans: Vec::new(),
            wires: Vec::new(),
            bridges: Vec::new(),
            phone: ([8, PHONE], [right - 8, PHONE]),
            ways: [vec![Vec::new(); everybody], vec![Vec::new(); everybody]],
        };
        map.filled(network, columns)
    }

    fn filled(mut self, network: &Network<'_>, columns: i32) -> Self {
        let facsimiles = (0..network.facsimiles.len()).map(|it| network.facsimile(it)).collect();
        let room = self.size[0] - 2 * SIDE - PHONE_NAME;
        for (at, who) in self.put_chips(facsimiles, "fax machines", [SIDE, 8], room) {
            let x = at[0] + CHIP[0] / 2;
            self.ways[1][who] = vec![[x, at[1] + CHIP[1]], [x, PHONE], [8, PHONE]];
            self.join((true, [x, at[1] + CHIP[1]], [x, PHONE]));
        }
        let (mut line, mut column, mut bottom) = (PHONE, 0, PHONE);
        for lan in 0..network.lans.len() {
            let has = |it: &usize| network.servers[*it].lan == lan;
            let servers: Vec<_> = (0..network.servers.len()).filter(has).collect();
            let terminals =
                (0..network.terminals.len()).filter(|it| network.terminals[*it].1 == lan);
            let terminals: Vec<_> = terminals.map(|it| network.terminal(it)).collect();
            if servers.is_empty() && terminals.is_empty() {
                continue;
            }
            let width = (servers.len().max(1) as i32).min(columns);
            if column + width > columns {
                (line, column) = (bottom, 0);
            }
            let left = SIDE + column * (self.card[0] + GAP);
            column += width;
            let (mut end, mut above) = ([left, line], line);
            for row in servers.chunks(columns as usize).chain(servers.is_empty().then_some(&[][..]))
            {
                end = self.put_row(lan, row, [left, above]);
                above = end[1] + GAP;
            }
            let at = [left, end[1] + LABEL];
            for (at, who) in self.put_chips(terminals, "clients", at, end[0] - left) {
                let x = at[0] + WIRE;
                self.ways[0][who] = vec![[x, at[1]], [x, end[1]], [self.size[0] - 8, end[1]]];
                self.join((false, [x, end[1]], [x, at[1]]));
            }
            bottom = bottom.max(end[1] + LABEL + CHIP[1] + GAP);
        }
        self.size[1] = bottom;
        self.join_rows();
        self.bridges = Vec::new();
        for (_, joins) in &network.bridges {
            let place = self.place_of_bridge(joins);
            let is_free = self.bridges.iter().flatten().all(|other| Some(*other) != place);
            self.bridges.push(place.filter(|_| is_free));
        }
        self
    }

    /// Puts a row of servers below a telephone line; where their LAN ends.
    fn put_row(&mut self, lan: usize, servers: &[usize], [left, line]: Point) -> Point {
        let [width, height] = self.card;
        let (top, right) = (line + self.around[0], self.size[0] - 8);
        let bus = top + height + self.around[1];
        for (number, &server) in servers.iter().enumerate() {
            let x = left + number as i32 * (width + GAP);
            self.cards[server] = [x, top];
            let (lan_at, phone_at) = (x + width / 4, x + width * 3 / 4);
            self.ways[0][server] = vec![[lan_at, top + height], [lan_at, bus], [right, bus]];
            self.ways[1][server] = vec![[phone_at, top], [phone_at, line], [8, line]];
            self.wires.push((false, [lan_at, top + height], [lan_at, bus]));
            self.wires.push((true, [phone_at, top], [phone_at, line]));
        }
        let count = servers.len().max(1) as i32;
        let end = [left + count * (width + GAP) - GAP, bus];
        self.lans.push((lan, [left, bus], end));
        end
    }

    /// Puts boxes beside one another, or one for all where there is no room; who is where.
    fn put_chips(
        &mut self,
        who: Vec<usize>,
        what: &str,
        at: Point,
        room: i32,
    ) -> Vec<(Point, usize)> {
        let fit = ((room + 8) / (CHIP[0] + 8)).max(1) as usize;
        let count = who.len();
        if count > fit {
            self.chips.push(Chip { at, who: Err(format!("{count} {what}")) });
        }
        let place = |(number, who)| {
            let x = if count > fit { 0 } else { number as i32 * (CHIP[0] + 8) };
            ([at[0] + x, at[1]], who)
        };
        let places: Vec<_> = who.into_iter().enumerate().map(place).collect();
        if count <= fit {
            self.chips.extend(places.iter().map(|&(at, who)| Chip { at, who: Ok(who) }));
        }
        places
    }

    /// Draws a wire, once for all whom one box stands for.
    fn join(&mut self, wire: (bool, Point, Point)) {
        if self.wires.last() != Some(&wire) {
            self.wires.push(wire);
        }
    }

    /// Draws what joins rows, and leads ways on to where all of them meet.
    fn join_rows(&mut self) {
        let right = self.size[0] - 8;
        let row_height = self.around[0] + self.card[1] + self.around[1];
        let first = self.lans.iter().map(|(_, from, _)| from[1]).min().unwrap_or_default();
        let last = self.lans.iter().map(|(_, from, _)| from[1]).max().unwrap_or_default();
        for (way, trunk) in [(0, first), (1, PHONE)] {
            for way in self.ways[way].iter_mut().filter(|way| !way.is_empty()) {
                let end = way[way.len() - 1];
                if end[1] != trunk {
                    way.push([end[0], trunk]);
                }
            }
        }
        let mut rows: Vec<_> =
            self.lans.iter().map(|(_, from, to)| (from[1], from[0], to[0])).collect();
        rows.sort_unstable();
        for row in rows.chunk_by(|one, other| one.0 == other.0) {
            let (y, left, mut end) = (row[0].0, row[0].1, row[row.len() - 1].2);
            if first != last {
                end = right;
                let line = y - row_height;
                if line != PHONE {
                    self.wires.push((true, [8, line], [row[row.len() - 1].2, line]));
                }
            }
            self.wires.push((false, [left, y], [end, y]));
        }
        if first != last {
            let line = last - row_height;
            self.wires.push((true, [8, PHONE], [8, line]));
            self.wires.push((false, [right, first], [right, last]));
        }
    }

    /// Between two of its LANs, or at the end of the last.
    fn place_of_bridge(&self, joins: &[usize]) -> Option<(Point, &'static str)> {
        let rows = || self.lans.iter().filter(|(lan, ..)| joins.contains(lan));
        let beside = |from: &Point, to: &Point| from[1] == to[1] && to[0] + GAP == from[0];
        for (_, from, _) in rows() {
            if rows().any(|(_, _, to)| beside(from, to)) {
                return Some(([from[0] - GAP / 2, from[1] - 8], "middle"));
            }
        }
        let y = rows().map(|(_, from, _)| from[1]).max()?;
        Some(([self.size[0] - 14, y - 8], "end"))
    }

    /// The way of something from one part to another; no points where there is none.
    pub(super) fn route(&self, [from, to]: [usize; 2], by_phone: bool) -> Vec<Point> {
        let ways = &self.ways[usize::from(by_phone)];
        let (mut there, mut back) = (ways[from].clone(), ways[to].clone());
        if there.is_empty() || back.is_empty() {
            return Vec::new();
        }
        let mut joint = None;
        while there.last().is_some_and(|last| back.last() == Some(last)) {
            joint = there.pop();
            back.pop();
        }
        // Both go on from the joint; where they do so on one line, it is no corner.
        let is_corner = match (there.last(), back.last()) {
            (Some(one), Some(other)) => one[0] != other[0] && one[1] != other[1],
            _ => true,
        };
        there.extend(joint.filter(|_| is_corner));
        there.extend(back.into_iter().rev());
        there
    }
}

#[cfg(test)]
mod tests {
    use super::super::network;
    use super::*;

    #[test]
    fn cards_lie_on_the_map_and_not_on_each_other() {
        for (servers, lans) in [(1, 1), (3, 2), (10, 3), (24, 1), (100, 7)] {
            for width in [340, 640, 960] {
                let map = Map::new(&network(servers, lans), width);
                assert!(map.size[0] <= width, "{servers} servers in {width}: {:?}", map.size);
                let [wide, high] = map.card;
                for (number, [x, y]) in map.cards.iter().enumerate() {
                    let is_on_map =
                        *x >= SIDE && x + wide <= map.size[0] && y + high <= map.size[1];
                    assert!(is_on_map, "{servers} servers in {width}: {x}, {y}");
                    let apart = |[a, b]: &Point| (a - x).abs() >= wide || (b - y).abs() >= high;
                    assert!(map.cards[..number].iter().all(apart), "{servers} servers in {width}");
                }
            }
        }
    }

    #[test]
    fn ways_lead_from_one_to_the_other_without_short_cuts() {
        let network = network(10, 3);
        let map = Map::new(&network, 340);
        let everybody = 0..network.facsimile(0);
        for from in everybody.clone() {
            for to in everybody.clone().filter(|to| *to != from) {
                let route = map.route([from, to], false);
                assert_eq!(route.first(), map.ways[0][from].first());
                assert_eq!(route.last(), map.ways[0][to].first());
                let level = |pair: &[Point]| pair[0][0] == pair[1][0] || pair[0][1] == pair[1][1];
                assert!(route.windows(2).all(level), "{from} to {to}: {route:?}");
            }
        }
        let by_phone = map.route([network.facsimile(0), 9], true);
        assert!(by_phone.len() >= 4 && map.route([network.facsimile(0), 9], false).is_empty());
    }
}
