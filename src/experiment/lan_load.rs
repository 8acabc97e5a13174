//! How much of each LAN a scenario's documents need, by what it says of them. Draws no number.

use crate::scenario::{Arrivals, DocumentSpec, Route, Scenario, TrafficMix};
use crate::units::Time;

/// The documents between terminals and servers, as a share of what each LAN can carry in the time of a run: with more than 1
/// they pile up.
pub(crate) fn lan_loads(scenario: &Scenario) -> Vec<f64> {
    let end = Time::ZERO + scenario.length;
    let mut bits = vec![0.0; scenario.lans.len()];
    let mut comes = |terminal: usize, octets: f64| {
        let terminal = &scenario.terminals[terminal];
        let server = &scenario.servers[terminal.servers[0].index()];
        let (own, other) = (terminal.lan.id(), server.lan.id());
        bits[own.index()] += 8.0 * octets;
        if other != own {
            bits[other.index()] += 8.0 * octets;
        }
    };
    for traffic in scenario.traffic.iter().filter(|traffic| traffic.active) {
        let mix = match &traffic.arrivals {
            Arrivals::Log(replay) => {
                for row in replay.rows.iter().filter(|row| row.at < end) {
                    let document = &scenario.documents[row.document];
                    comes(row.terminal.index(), octets(document, row.pages.map(f64::from)));
                }
                continue;
            }
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => mix,
        };
        let octets =
            traffic.expected_arrivals_until(scenario.load, end) * mean_octets(scenario, mix);
        let ends: &[(&[_], f64)] = match &mix.route {
            Route::ToFacsimile(terminals, _) | Route::ToTerminal(_, terminals) => {
                &[(terminals, 1.0)]
            }
            Route::BetweenTerminals(from, to) => &[(from, 1.0), (to, 1.0)],
            // It is submitted once, whoever gets it.
            Route::ToAll(_, from, to) => &[(from, 1.0 / to.len() as f64)],
        };
        for &(terminals, share) in ends {
            let each = octets * share / terminals.len() as f64;
            for &terminal in terminals {
                comes(terminal.index(), each);
            }
        }
    }
    let carries = scenario
        .lans
        .iter()
        .map(|lan| if lan.ideal { f64::INFINITY } else { lan.rate.get() as f64 * lan.efficiency });
    bits.iter()
        .zip(carries)
        .map(|(bits, rate)| bits / rate / scenario.length.as_secs_f64())
        .collect()
}

/// The mean size of the bitmaps that an arrival brings.
fn mean_octets(scenario: &Scenario, mix: &TrafficMix) -> f64 {
    let all: f64 = mix.documents.iter().map(|(_, weight)| weight).sum();
    let documents = mix.documents.iter();
    documents.map(|&(it, weight)| octets(&scenario.documents[it], None) * weight / all).sum()
}

/// The mean size of a document's bitmap, with so many pages or as many as it has.
fn octets(document: &DocumentSpec, pages: Option<f64>) -> f64 {
    let listed = document.pages.len() as f64;
    let count = document.count.as_ref().map_or(listed, |count| count.mean().max(1.0));
    let raw: f64 = document.pages.iter().map(|page| page.raw.get() as f64).sum();
    raw / listed * pages.unwrap_or(count)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    #[test]
    fn each_document_needs_the_lans_of_its_terminal_and_of_its_server() {
        let text = "length = \"1 h\"\n[lans.desks]\nrate = \"1 Mbit/s\"\nefficiency = 0.5\n[lans.room]\n\
                    [bridges.b]\njoins = [\"desks\", \"room\"]\n[servers.s]\nlan = \"room\"\n[terminals.pc]\n\
                    lan = \"desks\"\n[pages.p]\nraw = \"250 kB\"\nmh = \"9 kB\"\nmr = \"9 kB\"\nmmr = \"9 kB\"\n\
                    [documents.two]\npages = [\"p\", \"p\"]\n[[traffic]]\nrate = \"900 /h\"\n";
        let loaded = parse("lans.toml", text, &Overrides::default()).expect("a scenario");
        // 900 documents of 4 Mbit in an hour are 1 Mbit/s, of 0.5 and of 9.2.
        let loads = lan_loads(&loaded.scenario);
        assert!((loads[0] - 2.0).abs() < 0.01 && (loads[1] - 1.0 / 9.2).abs() < 0.01, "{loads:?}");
    }
}
