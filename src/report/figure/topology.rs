//! A map of the network showing the mean utilisation of lines, disks and LANs over a run.

use maud::PreEscaped;

use crate::record::Record;
use crate::record::time_series::NetworkLayout;
use crate::report::animation::{self, MapLayout, MapOverlay, render_map};
use crate::report::chart::svg::{FILE_WIDTH, standalone_svg};
use crate::report::format;

/// Draws the map as SVG.
pub fn draw(title: &str, record: &Record, network: &NetworkLayout) -> String {
    let count_label = |count: usize, noun: &str| match count {
        0 => None,
        1 => Some(format!("1 {noun}")),
        _ => Some(format!("{count} {noun}s")),
    };
    // Each LAN is `(name, server names, number of terminals)`.
    let lan_index = |name: &String| network.lans.iter().position(|(lan, ..)| lan == name);
    let lan_of_server =
        |name: &String| network.lans.iter().position(|(_, members, _)| members.contains(name));
    let servers = record.servers.iter().map(|server| animation::MapServer {
        name: server.name.as_str().into(),
        lan: lan_of_server(&server.name).unwrap_or_default(),
        lines: server.lines,
        storage: server.storage.get(),
        low_water: 0,
    });
    // Each LAN's terminals (client PCs) are drawn as one label that gives their number,
    // `lan_entry.2`.
    let terminals = network.lans.iter().enumerate();
    let terminals = terminals
        .filter_map(|(index, lan_entry)| Some((count_label(lan_entry.2, "client")?, index)));
    let terminals: Vec<_> = terminals.collect();
    let fax_machines_label = count_label(network.facsimiles, "fax machine");
    let bridges = network.bridges.iter();
    let topology = animation::Topology {
        servers: servers.collect(),
        terminals: terminals.iter().map(|(label, lan)| (label.as_str(), *lan)).collect(),
        facsimiles: fax_machines_label.iter().map(String::as_str).collect(),
        lans: network.lans.iter().map(|(name, ..)| name.as_str()).collect(),
        bridges: bridges
            .map(|(name, joined_lans)| {
                (name.as_str(), joined_lans.iter().filter_map(lan_index).collect())
            })
            .collect(),
    };
    let map = MapLayout::new(&topology, FILE_WIDTH);
    let body = PreEscaped(render_map(&topology, &map, &MeanUtilisation(record)));
    standalone_svg(title, title, &[], map.size, true, &body)
}

/// A map overlay that shows the mean utilisation of lines, disks and LANs. It leaves out server
/// status and congestion, which vary over time.
struct MeanUtilisation<'a>(&'a Record);

impl MapOverlay for MeanUtilisation<'_> {
    fn usage_bar(&self, server: usize, is_storage: bool, full_width: i32) -> (i32, String) {
        let server = &self.0.servers[server];
        let fraction = if is_storage {
            server.storage_mean / server.storage.get().max(1) as f64
        } else {
            server.lines_busy_mean / f64::from(server.lines.max(1))
        };
        ((f64::from(full_width) * fraction.min(1.0)) as i32, String::new())
    }

    fn server_status(&self, _: usize, _: [i32; 2]) -> String {
        String::new()
    }

    fn link_status(&self, index: usize) -> String {
        self.0
            .lans
            .get(index)
            .map_or_else(String::new, |lan| format!(", {}", format::percentage(lan.utilisation)))
    }

    fn congestion_elements(&self, _: usize) -> String {
        String::new()
    }
}
