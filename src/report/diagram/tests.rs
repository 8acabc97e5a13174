//! Checks the diagrams of generated sites against their scenarios.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use rand::{Rng, RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::groups::{Groups, MAX_BOXES};
use super::layout::{Dimensions, Layout};
use super::wiring::Relation;
use super::{Diagram, Kind, Mark, Wiring, cards};
use crate::report::chart::size::Size;
use crate::scenario::{Overrides, Scenario, parse};
use crate::tests::size::quick_or_full;

const EXAMPLE: &str = include_str!("../../../scenarios/two-data-centres.toml");

fn load(text: &str, set: &[&str]) -> Scenario {
    let set = set.iter().map(ToString::to_string).collect();
    let loaded = parse("site.toml", text, &Overrides { seed: None, set });
    loaded.unwrap_or_else(|error| panic!("{error}\n{text}")).scenario
}

/// Returns a list of at least one of `names`.
fn some_of(names: &[String], random: &mut impl Rng) -> String {
    let first = random.random_range(0..names.len());
    let chosen = (0..names.len()).filter(|&it| it == first || random.random_bool(0.3));
    format!("{:?}", chosen.map(|it| &names[it]).collect::<Vec<_>>())
}

fn generate_site(seed: u64) -> Scenario {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let names = |stem: &str, count: usize| {
        (b'a'..).take(count).map(|it| format!("{stem}-{}", it as char)).collect::<Vec<_>>()
    };
    let lans = names("lan", random.random_range(1..5));
    let servers = names("fax", random.random_range(1..6));
    let [trunks, numbers, domains] =
        ["sip", "number", "site"].map(|stem| names(stem, random.random_range(0..3)));
    let mut text = "traffic = [{ rate = '1 /h' }]\n".to_owned();
    for (index, lan) in lans.iter().enumerate() {
        let _ = writeln!(text, "lans.{lan} = {{}}");
        if index > 0 {
            let _ = writeln!(
                text,
                "bridges.to-{lan}.joins = {:?}",
                [lan, &lans[random.random_range(0..index)]]
            );
        }
    }
    for server in &servers {
        let [lan, client_lan] = [(); 2].map(|()| &lans[random.random_range(0..lans.len())]);
        let count = random.random_range(1..30);
        let _ = writeln!(text, "servers.{server} = {{ count = {count}, lan = '{lan}' }}");
        let number = numbers
            .get(random.random_range(0..3))
            .map_or_else(String::new, |it| format!(", number = '{it}'"));
        let _ = writeln!(
            text,
            "clients.at-{server} = {{ count = {count}, lan = '{client_lan}', server = '{server}'{number} }}"
        );
    }
    for trunk in &trunks {
        let _ = writeln!(
            text,
            "trunks.{trunk} = {{ channels = 9, servers = {} }}",
            some_of(&servers, random)
        );
    }
    for number in &numbers {
        let _ = writeln!(
            text,
            "load-balancers.{number} = {{ routing = 'random', servers = {} }}",
            some_of(&servers, random)
        );
    }
    for domain in &domains {
        let parts = some_of(&[&lans[..], &servers, &trunks].concat(), random);
        let _ = writeln!(text, "failure-domains.{domain}.parts = {parts}");
    }
    load(&text, &[])
}

fn group_of(groups: &Groups<'_>, name: &str) -> usize {
    (0..groups.all.len()).find(|&it| groups.names(it).contains(&name)).unwrap()
}

/// Returns the names in the boxes that have `relation` to the box of `name`.
fn linked_to<'w>(
    groups: &Groups<'w>,
    name: &str,
    relation: Relation,
    kind: Kind,
) -> BTreeSet<&'w str> {
    let sources = groups.sources(group_of(groups, name), relation).into_iter();
    sources.filter(|&it| groups.all[it].kind == kind).flat_map(|it| groups.names(it)).collect()
}

#[test]
fn boxes_are_wired_as_the_scenario_says() {
    for seed in 0..quick_or_full(15, 200) {
        let scenario = generate_site(seed);
        let wiring = Wiring::of_scenario(&scenario);
        let groups = Groups::new(&wiring);
        for (index, server) in scenario.servers.iter().enumerate() {
            let trunks =
                scenario.trunks_of(index.into()).map(|it| &*scenario.trunks[it.index()].name);
            assert_eq!(
                linked_to(&groups, &server.name, Relation::Wire, Kind::Trunk),
                trunks.collect(),
                "seed {seed}"
            );
            let numbers = scenario
                .load_balancers
                .iter()
                .filter(|it| it.servers.iter().any(|it| it.id().index() == index));
            let numbers = numbers.map(|it| &*it.name).collect();
            assert_eq!(
                linked_to(&groups, &server.name, Relation::Wire, Kind::Balancer),
                numbers,
                "seed {seed}"
            );
        }
        for (index, lan) in scenario.lans.iter().enumerate() {
            let servers = scenario
                .servers
                .iter()
                .filter(|it| it.lan.id().index() == index)
                .map(|it| &*it.name);
            assert_eq!(
                linked_to(&groups, &lan.name, Relation::Wire, Kind::Server),
                servers.collect(),
                "seed {seed}"
            );
            let clients = scenario
                .clients
                .iter()
                .filter(|it| it.lan.id().index() == index)
                .map(|it| &*it.name);
            assert_eq!(
                linked_to(&groups, &lan.name, Relation::Wire, Kind::Client),
                clients.collect(),
                "seed {seed}"
            );
        }
    }
}

#[test]
fn boxes_are_apart_and_frames_hold_exactly_their_parts() {
    let mut frames = 0;
    let marks_of =
        |_: Kind, _: &[&str]| vec![Mark { figure: "12 / 345".to_owned(), ..Mark::default() }];
    let sites = quick_or_full(120, 400);
    for (seed, dimensions) in
        (0..sites).zip([Dimensions::WIDE, Dimensions::NARROW].into_iter().cycle())
    {
        let scenario = generate_site(seed);
        let wiring = Wiring::of_scenario(&scenario);
        let groups = Groups::new(&wiring);
        let Layout { cards, framed, size, .. } = Layout::new(&groups, &marks_of, dimensions);
        for (group, area) in cards.iter().map(|card| card.area).enumerate() {
            assert!(
                area.left >= 0 && area.top >= 0 && area.right <= size[0] && area.bottom <= size[1],
                "seed {seed}"
            );
            let overlapping =
                (0..cards.len()).filter(|&it| it != group && cards[it].area.overlaps(area));
            let overlapping =
                overlapping.filter(|it| framed.contains(&group) || !framed.contains(it));
            let inside: BTreeSet<_> = overlapping.flat_map(|it| groups.names(it)).collect();
            let domain =
                scenario.failure_domains.iter().find(|it| it.name == groups.names(group)[0]);
            let parts =
                domain.filter(|_| framed.contains(&group)).into_iter().flat_map(|it| &it.parts);
            assert_eq!(inside, parts.map(|part| part.owner(&scenario)).collect(), "seed {seed}");
        }
        frames += framed.len();
    }
    assert!(frames as u64 > sites / 20, "too few frames are tested: {frames}");
}

#[test]
fn large_sites_have_few_boxes() {
    let mut chain = "traffic = [{ rate = '1 /h' }]\nlans.lan.count = 100\nservers.fax = { count = 100, lan = 'lan' }\n".to_owned();
    for number in 1..100 {
        let _ = writeln!(chain, "servers.fax{number}.lines = {number}");
        let _ =
            writeln!(chain, "bridges.bridge{number}.joins = ['lan{number}', 'lan{}']", number + 1);
    }
    for text in [include_str!("../../../tests/fixtures/hundred-servers.toml"), &chain] {
        let wiring = Wiring::of_scenario(&load(text, &[]));
        let groups = Groups::new(&wiring);
        assert!(groups.all.len() <= 2 * MAX_BOXES, "{}", groups.all.len());
        assert_eq!(
            groups.of_kind(Kind::Server).map(|it| groups.names(it).len()).sum::<usize>(),
            100
        );
    }
}

#[test]
fn wiring_mistakes_are_visible() {
    let correct = Diagram::of_site(&load(EXAMPLE, &[])).to_svg(Size::SCREEN);
    for (set, text) in [
        (&["sip-south.servers=['south1']"][..], ">no trunk<"),
        (&["wards.number=north1", "clinics.number=south1"], ">unused: no client has"),
        (&["main.servers=['north', 'south1']"], ">no caller dials it<"),
        (&["clinics.lan=south-lan"], ">cut off if dc-south"),
        (&["lans.island={}"], ">no bridge<"),
        (&["policy=hardened", "wards.server=['south1', 'north2']"], ">falls back to north2<"),
        (&["wards.server=north1"], ">sends via north1<"),
        (&["failure-domains.dc-north.parts=['north', 'sip-south']"], ">in dc-north<"),
    ] {
        assert!(!correct.contains(text), "{text}");
        assert!(
            Diagram::of_site(&load(EXAMPLE, set)).to_svg(Size::SCREEN).contains(text),
            "{set:?}"
        );
    }
}

#[test]
fn consecutive_names_become_ranges() {
    assert_eq!(
        cards::list_names(&["fax10", "fax9", "fax2", "spare", "fax11"]),
        "fax2, fax9–11, spare"
    );
    assert_eq!(cards::list_names(&["a1", "a3", "a5", "a7", "a8"]), "a1, a3 and 3 more");
    assert_eq!(cards::list_names(&["fax01", "fax02", "7"]), "7, fax01, fax02");
}
