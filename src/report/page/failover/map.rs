//! A map of the parts that can fail, each coloured by the harm that its failure does.
//!
//! Each row of servers has its trunks above it and its LAN below it, with their boxes on the left.
//! Bridges run down the right side to their boxes, and failure domains come last.

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};

use super::anchor;
use crate::ids::{LanId, Part, ServerId};
use crate::record::failover::{
    DOMAIN_KIND, FailoverFindings, FailureFinding, Impact, is_above_zero,
};
use crate::report::chart::svg::{LegendEntry, standalone_svg};
use crate::report::failover::{describe_harm, tables};
use crate::report::format;
use crate::scenario::Scenario;

/// The size of a part's box, and the space between boxes, in pixels.
const BOX_WIDTH: i32 = 168;
const BOX_HEIGHT: i32 = 24;
const GAP: i32 = 14;
/// The vertical distance between the boxes of successive trunks or bridges.
const PITCH: i32 = BOX_HEIGHT + 6;
/// The horizontal distance between parallel wires.
const WIRE_PITCH: i32 = 10;
const MAX_COLUMNS: usize = 5;
/// The number of characters in a box, for the name and the figure together.
const BOX_CHARACTERS: usize = 21;

pub(super) fn legend() -> Vec<LegendEntry> {
    let line = |class: &str| html! { path class=(class) d="M0 4.5h14" {} };
    vec![
        LegendEntry::swatch("bad", "faxes missed (darker: more)"),
        LegendEntry::swatch("help", "other harm"),
        LegendEntry::new(
            html! { rect.card x=".5" y=".5" width="13" height="8" {} },
            "no significant harm",
        ),
        LegendEntry::cross("single point of failure"),
        LegendEntry::new(line("pstn"), "trunk"),
        LegendEntry::new(line("lan"), "LAN"),
    ]
}

/// A map in progress.
struct HarmMap<'a> {
    scenario: &'a Scenario,
    /// The rank and finding of each part that was tried or has an identical one that was.
    findings: BTreeMap<String, (usize, &'a FailureFinding)>,
    most_missed: f64,
    wires: String,
    boxes: String,
    /// The top of the free space.
    y: i32,
}

/// Draws the map as an SVG document.
pub(super) fn draw(findings: &FailoverFindings, scenario: &Scenario) -> String {
    let mut map = HarmMap {
        scenario,
        findings: BTreeMap::new(),
        most_missed: 1.0,
        wires: String::new(),
        boxes: String::new(),
        y: 2,
    };
    let singles = findings.main().failures.iter().enumerate().filter(|(_, it)| !it.is_pair());
    let mut domains = Vec::new();
    for (rank, failure) in singles {
        map.most_missed = map.most_missed.max(failure.impact.faxes.missed.value);
        map.findings.extend(failure.all_names().map(|name| (name, (rank, failure))));
        domains.extend(failure.all_names().filter(|_| failure.kind == DOMAIN_KIND));
    }
    let mut servers_by_lan = vec![Vec::new(); scenario.lans.len()];
    for (index, site) in scenario.sites().iter().enumerate() {
        servers_by_lan[site.lan.id().index()].push(ServerId::from(index));
    }
    let columns = servers_by_lan.iter().map(Vec::len).max().unwrap_or(1).clamp(1, MAX_COLUMNS);
    let right = column_x(columns) + BOX_WIDTH + GAP;
    let width = right + WIRE_PITCH * scenario.bridges.len() as i32 + 2;
    let lan_ys: Vec<_> = (servers_by_lan.iter().enumerate())
        .map(|(lan, servers)| map.add_lan(lan.into(), servers, right))
        .collect();
    map.add_bridges(&lan_ys, right);
    for row in domains.chunks(columns + 1) {
        for (column, name) in row.iter().enumerate() {
            map.add_box([column_x(column), map.y], name, &format!("all of {name}"));
        }
        map.y += PITCH;
    }
    let (title, body) = ("Additional faxes missed if a part fails", map.wires + &map.boxes);
    standalone_svg(title, title, &legend(), [width, map.y], true, &PreEscaped(body))
}

/// Returns the left edge of a column. Column 0 holds the trunks and LANs.
const fn column_x(column: usize) -> i32 {
    2 + column as i32 * (BOX_WIDTH + GAP)
}

impl HarmMap<'_> {
    fn add_wire(&mut self, class: &str, [x1, y1]: [i32; 2], [x2, y2]: [i32; 2]) {
        self.wires += &html! { line class=(class) x1=(x1) y1=(y1) x2=(x2) y2=(y2) {} }.0;
    }

    fn add_junction(&mut self, class: &str, [x, y]: [i32; 2]) {
        self.wires += &html! { circle class=(class) cx=(x) cy=(y) r="3.5" {} }.0;
    }

    /// Adds the rows of a LAN. Returns the height of its last line, which extends to `right` if the
    /// network has bridges.
    fn add_lan(&mut self, lan: LanId, servers: &[ServerId], right: i32) -> i32 {
        let mut lan_y = 0;
        for row in servers.chunks(MAX_COLUMNS).chain(servers.is_empty().then_some(servers)) {
            self.add_trunks(row);
            for (column, &server) in (1..).zip(row) {
                self.add_server(server, column_x(column));
            }
            let cards_end = self.y + if row.is_empty() { 0 } else { 3 * BOX_HEIGHT };
            let previous_y = std::mem::replace(&mut lan_y, cards_end + GAP);
            for column in 1..=row.len() {
                let x = column_x(column) + BOX_WIDTH / 2;
                self.add_wire("lan", [x, cards_end], [x, lan_y]);
                self.add_junction("lanhead", [x, lan_y]);
            }
            if previous_y > 0 {
                self.add_wire("lan", [right - GAP / 2, previous_y], [right - GAP / 2, lan_y]);
            }
            let continues = !self.scenario.bridges.is_empty() || servers.len() > MAX_COLUMNS;
            let end = if continues { right } else { column_x(row.len()) + BOX_WIDTH / 2 };
            self.add_wire("lan", [BOX_WIDTH, lan_y], [end, lan_y]);
            self.add_part([column_x(0), lan_y - BOX_HEIGHT / 2], Part::Lan(lan), None);
            self.y = lan_y + BOX_HEIGHT + GAP / 2;
        }
        lan_y
    }

    /// Adds a line for each trunk that a server in `row` uses.
    fn add_trunks(&mut self, row: &[ServerId]) {
        let scenario = self.scenario;
        let users = |trunk: usize| {
            let uses = move |server: ServerId| {
                server != scenario.queue_id()
                    && scenario.trunks_of(server).any(|it| it.index() == trunk)
            };
            let columns = (1..).zip(row).filter(|(_, server)| uses(**server));
            columns.map(|(column, _)| column).collect::<Vec<usize>>()
        };
        let trunks = (0..scenario.trunks.len()).map(|trunk| (trunk, users(trunk)));
        let trunks: Vec<_> = trunks.filter(|(_, columns)| !columns.is_empty()).collect();
        let cards_y = self.y + PITCH * trunks.len() as i32;
        for (position, (trunk, columns)) in (0..).zip(trunks) {
            let y = self.y + PITCH * position + BOX_HEIGHT / 2;
            let x_of = |column: usize| {
                column_x(column) + BOX_WIDTH / 2 + (WIRE_PITCH * position).min(BOX_WIDTH / 2 - 4)
            };
            self.add_wire("pstn", [BOX_WIDTH, y], [x_of(columns[columns.len() - 1]), y]);
            for x in columns.into_iter().map(x_of) {
                self.add_wire("pstn", [x, y], [x, cards_y]);
                self.add_junction("pstnhead", [x, y]);
            }
            self.add_part([column_x(0), y - BOX_HEIGHT / 2], Part::Trunk(trunk.into()), None);
        }
        self.y = cards_y;
    }

    fn add_server(&mut self, server: ServerId, x: i32) {
        self.add_part([x, self.y], Part::Server(server), None);
        self.add_part([x, self.y + BOX_HEIGHT], Part::Storage(server), Some("disk"));
        if server == self.scenario.queue_id() {
            // The shared queue has no fax unit, so its wire starts higher.
            let x = x + BOX_WIDTH / 2;
            self.add_wire("lan", [x, self.y], [x, self.y + 3 * BOX_HEIGHT]);
        } else {
            self.add_part([x, self.y + 2 * BOX_HEIGHT], Part::Unit(server), Some("fax unit"));
        }
    }

    /// Adds the bridges. `lan_ys` holds the height of each LAN's line, which ends at `right`.
    fn add_bridges(&mut self, lan_ys: &[i32], right: i32) {
        for (index, bridge) in self.scenario.bridges.iter().enumerate() {
            let (x, y) = (right + WIRE_PITCH * index as i32, self.y + BOX_HEIGHT / 2);
            let joined_ys: Vec<_> = bridge.joins.iter().map(|it| lan_ys[it.id().index()]).collect();
            self.add_wire("lan", [x, joined_ys.iter().copied().min().unwrap_or(y)], [x, y]);
            self.add_wire("lan", [right - GAP, y], [x, y]);
            for lan_y in joined_ys {
                self.add_wire("lan", [right, lan_y], [x, lan_y]);
                self.add_junction("lanhead", [x, lan_y]);
            }
            self.add_part([right - GAP - BOX_WIDTH, self.y], Part::Bridge(index.into()), None);
            self.y += PITCH;
        }
    }

    /// Adds the box of `part`, labelled with its name unless it has a `caption`.
    fn add_part(&mut self, at: [i32; 2], part: Part, caption: Option<&str>) {
        let name = self.scenario.component(part).path();
        self.add_box(at, &name, caption.unwrap_or(&name));
    }

    fn add_box(&mut self, [x, y]: [i32; 2], name: &str, caption: &str) {
        let found = self.findings.get(name).copied();
        let impact = found.map(|(_, failure)| &failure.impact);
        let stops_service = impact.is_some_and(Impact::stops_service);
        let figure = impact
            .map_or_else(|| "not tried".to_owned(), |it| tables::number(it.faxes.missed.value));
        let caption = if stops_service { format!("✕ {caption}") } else { caption.to_owned() };
        let colour = impact.and_then(|impact| {
            let missed = &impact.faxes.missed;
            if is_above_zero(missed) {
                // The square root keeps small harms visible beside a large one.
                Some(("bad", 0.12 + 0.68 * (missed.value / self.most_missed).sqrt()))
            } else {
                impact.is_harmful().then_some(("help", 0.3))
            }
        });
        let shown = format::abbreviate(&caption, BOX_CHARACTERS - figure.chars().count().min(12));
        let frame = |class: &str, style: String| {
            html! { rect class=(class) x=(x) y=(y) width=(BOX_WIDTH) height=(BOX_HEIGHT) style=(style) {} }
        };
        let content: Markup = html! {
            title { (name) @if let Some(impact) = impact { ": " (describe_harm(impact)) } }
            (frame("card", String::new()))
            @if let Some((class, opacity)) = colour { (frame(&format!("f {class}"), format!("fill-opacity:{opacity:.2}"))) }
            @if stops_service { (frame("l ink", "stroke-width:2".to_owned())) }
            text.b[!name.contains('.')] x=(x + 7) y=(y + 16) style="stroke:none" { (shown) }
            text.e x=(x + BOX_WIDTH - 7) y=(y + 16) style="stroke:none" { (figure) }
        };
        self.boxes += &match found {
            Some((rank, _)) => html! { a href={ "#" (anchor(rank)) } { (content) } }.0,
            None => html! { g { (content) } }.0,
        };
    }
}
