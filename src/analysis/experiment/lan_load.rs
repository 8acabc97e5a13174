//! Estimates the utilisation of each LAN from a scenario's expected traffic, without simulating or
//! drawing random numbers.

use crate::base::units::Time;
use crate::scenario::{Arrivals, DocumentSpec, Route, Scenario, TrafficMix};

/// Returns, for each LAN, the document traffic between clients and servers as a fraction of the
/// LAN's capacity over a whole run. If the fraction is above 1, a backlog builds up.
pub(crate) fn lan_loads(scenario: &Scenario) -> Vec<f64> {
    let end = Time::ZERO + scenario.length;
    let mut bits = vec![0.0; scenario.lans.len()];
    // Adds a transfer between a client and its primary server to the LANs at both ends.
    let mut add_transfer = |client: usize, bytes: f64| {
        let client = &scenario.clients[client];
        let server = &scenario.servers[client.servers[0].index()];
        let client_lan = client.lan.id();
        let server_lan = server.lan.id();
        bits[client_lan.index()] += 8.0 * bytes;
        if server_lan != client_lan {
            bits[server_lan.index()] += 8.0 * bytes;
        }
    };
    for traffic in scenario.traffic.iter().filter(|traffic| traffic.active) {
        let mix = match &traffic.arrivals {
            Arrivals::Log(replay) => {
                for row in replay.rows.iter().filter(|row| row.at < end) {
                    let document = &scenario.documents[row.document];
                    add_transfer(
                        row.client.index(),
                        document_bytes(document, row.pages.map(f64::from)),
                    );
                }
                continue;
            }
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => mix,
        };
        let bytes = traffic.expected_arrivals_until(scenario.load, end) * mean_bytes(scenario, mix);
        // Each entry is a group of clients and the fraction of `bytes` that the group transfers.
        let client_groups: &[(&[_], f64)] = match &mix.route {
            Route::ToFacsimile(clients, _) | Route::ToClient(_, clients) => &[(clients, 1.0)],
            Route::BetweenClients(from, to) => &[(from, 1.0), (to, 1.0)],
            // A client submits a broadcast only once, but `bytes` counts it once for each
            // recipient, so divide by their number.
            Route::ToAll(_, from, to) => &[(from, 1.0 / to.len() as f64)],
        };
        for &(clients, fraction) in client_groups {
            let per_client = bytes * fraction / clients.len() as f64;
            for &client in clients {
                add_transfer(client.index(), per_client);
            }
        }
    }
    let capacities = scenario
        .lans
        .iter()
        .map(|lan| if lan.ideal { f64::INFINITY } else { lan.rate.get() as f64 * lan.efficiency });
    bits.iter()
        .zip(capacities)
        .map(|(bits, rate)| bits / rate / scenario.length.as_secs_f64())
        .collect()
}

/// Returns the mean uncompressed size of a document from `mix`.
fn mean_bytes(scenario: &Scenario, mix: &TrafficMix) -> f64 {
    let total_weight: f64 = mix.documents.iter().map(|(_, weight)| weight).sum();
    let documents = mix.documents.iter();
    documents
        .map(|&(it, weight)| document_bytes(&scenario.documents[it], None) * weight / total_weight)
        .sum()
}

/// Returns the mean uncompressed size of `document` with `pages` pages, or with its own mean page
/// count if `pages` is `None`.
fn document_bytes(document: &DocumentSpec, pages: Option<f64>) -> f64 {
    let listed_pages = document.pages.len() as f64;
    let mean_pages =
        document.count.as_ref().map_or(listed_pages, |distribution| distribution.mean().max(1.0));
    let listed_bytes: f64 = document.pages.iter().map(|page| page.raw.get() as f64).sum();
    listed_bytes / listed_pages * pages.unwrap_or(mean_pages)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    #[test]
    fn document_loads_both_client_lan_and_server_lan() {
        let text = "length = \"1 h\"\n[lans.desks]\nrate = \"1 Mbit/s\"\nefficiency = 0.5\n[lans.room]\nrate = \"10 Mbit/s\"\n\
                    [bridges.b]\njoins = [\"desks\", \"room\"]\n[servers.s]\nlan = \"room\"\n[clients.pc]\n\
                    lan = \"desks\"\n[pages.p]\nraw = \"250 kB\"\nmh = \"9 kB\"\nmr = \"9 kB\"\nmmr = \"9 kB\"\n\
                    [documents.two]\npages = [\"p\", \"p\"]\n[[traffic]]\nrate = \"900 /h\"\n";
        let loaded =
            parse("lans.toml", text, &Overrides::default()).expect("the scenario is valid");
        // Each document has two pages of 250 kB, or 4 Mbit, so 900 documents an hour are 1 Mbit/s.
        // The usable capacity is 0.5 Mbit/s on the client's LAN (index 0), and 9.2
        // Mbit/s on the server's LAN (index 1).
        let loads = lan_loads(&loaded.scenario);
        assert!((loads[0] - 2.0).abs() < 0.01 && (loads[1] - 1.0 / 9.2).abs() < 0.01, "{loads:?}");
    }
}
