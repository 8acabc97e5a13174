//! The network as a map, with how busy its parts were, mean over the run.

use maud::PreEscaped;

use crate::record::Record;
use crate::record::time_series::NetworkLayout;
use crate::report::chart::picture::{FILE, alone};
use crate::report::film::{self, Changes, Map, drawn};
use crate::report::words;

/// The picture.
pub fn draw(title: &str, record: &Record, network: &NetworkLayout) -> String {
    let counted = |count: usize, what: &str| match count {
        0 => None,
        1 => Some(format!("1 {what}")),
        _ => Some(format!("{count} {what}s")),
    };
    let number = |name: &String| network.lans.iter().position(|(lan, ..)| lan == name);
    let lan_of = |name: &String| network.lans.iter().position(|(_, on, _)| on.contains(name));
    let servers = record.servers.iter().map(|server| film::Server {
        name: server.name.as_str().into(),
        lan: lan_of(&server.name).unwrap_or_default(),
        lines: server.lines,
        storage: server.storage.get(),
        low_water: 0,
    });
    let terminals = network.lans.iter().enumerate();
    let terminals = terminals.filter_map(|(lan, it)| Some((counted(it.2, "client")?, lan)));
    let terminals: Vec<_> = terminals.collect();
    let facsimiles = counted(network.facsimiles, "fax machine");
    let bridges = network.bridges.iter();
    let on_map = film::Network {
        servers: servers.collect(),
        terminals: terminals.iter().map(|(words, lan)| (words.as_str(), *lan)).collect(),
        facsimiles: facsimiles.iter().map(String::as_str).collect(),
        lans: network.lans.iter().map(|(name, ..)| name.as_str()).collect(),
        bridges: bridges
            .map(|(name, joins)| (name.as_str(), joins.iter().filter_map(number).collect()))
            .collect(),
    };
    let map = Map::new(&on_map, FILE);
    let body = PreEscaped(drawn(&on_map, &map, &Busy(record)));
    alone(title, title, &[], map.size, true, &body)
}

/// How busy everything was.
struct Busy<'a>(&'a Record);

impl Changes for Busy<'_> {
    fn level(&self, server: usize, is_storage: bool, full: i32) -> (i32, String) {
        let server = &self.0.servers[server];
        let share = if is_storage {
            server.storage_mean / server.storage.get().max(1) as f64
        } else {
            server.lines_busy_mean / f64::from(server.lines.max(1))
        };
        ((f64::from(full) * share.min(1.0)) as i32, String::new())
    }

    fn server(&self, _: usize, _: [i32; 2]) -> String {
        String::new()
    }

    fn link(&self, number: usize) -> String {
        self.0
            .lans
            .get(number)
            .map_or_else(String::new, |lan| format!(", {}", words::share(lan.utilisation)))
    }

    fn jam(&self, _: usize) -> String {
        String::new()
    }
}
