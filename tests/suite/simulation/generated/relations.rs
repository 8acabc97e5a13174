//! Changes to a site that cannot matter. Each function states its precondition, and returns the two
//! sites to compare, or `None` if the precondition does not hold.

use toml::{Table, Value};

use super::sites::{Site, value};
use faxsim::ids::Part;
use faxsim::internals::outline::Outline;
use faxsim::internals::verify::fuzz::Sampler;
use faxsim::scenario::Scenario;

/// Returns two sites that must have the same outcomes.
pub(super) type Relation = fn(&Site, &Scenario, &mut Sampler) -> Option<SitePair>;

pub(super) struct SitePair {
    pub(super) before: Site,
    pub(super) after: Site,
    pub(super) agreement: Agreement,
    /// The old and the new name of each renamed part.
    pub(super) renamed: Vec<(String, String)>,
    /// Metrics whose names contain one of these texts may differ.
    pub(super) ignored: &'static [&'static str],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Agreement {
    /// Both sites draw the same random numbers, so every metric is equal in every run.
    Exact,
    /// The means over many runs are equal within sampling error.
    Statistical,
}

impl SitePair {
    fn new(before: &Site, after: Site, agreement: Agreement) -> Self {
        Self { before: before.clone(), after, agreement, renamed: Vec::new(), ignored: &[] }
    }
}

const MINUTES_PER_WEEK: u32 = 7 * 24 * 60;

impl Site {
    /// Returns the entries of a table of parts, or of a list such as `traffic`.
    fn entries(&mut self, kind: &str) -> Vec<&mut Table> {
        match self.0.get_mut(kind) {
            Some(Value::Table(parts)) => {
                parts.iter_mut().filter_map(|(_, part)| part.as_table_mut()).collect()
            }
            Some(Value::Array(list)) => list.iter_mut().filter_map(Value::as_table_mut).collect(),
            _ => Vec::new(),
        }
    }

    fn names(&self, kind: &str) -> Vec<String> {
        let entry_name = |entry: &Value| Some(entry.get("name")?.as_str()?.to_owned());
        match self.0.get(kind) {
            Some(Value::Table(parts)) => parts.keys().cloned().collect(),
            Some(Value::Array(list)) => list.iter().filter_map(entry_name).collect(),
            _ => Vec::new(),
        }
    }

    /// Inserts a part at `position` among those of its kind.
    fn insert_part(&mut self, kind: &str, position: usize, name: &str, keys: Value) {
        let parts = self.0.entry(kind).or_insert_with(|| Table::new().into());
        let parts = parts.as_table_mut().expect("parts are in a table");
        let mut list: Vec<_> = std::mem::take(parts).into_iter().collect();
        list.insert(position, (name.to_owned(), keys));
        *parts = list.into_iter().collect();
    }

    fn list(&mut self, kind: &str) -> &mut Vec<Value> {
        let list = self.0.entry(kind).or_insert_with(|| Value::Array(Vec::new()));
        list.as_array_mut().expect("the key holds a list")
    }

    fn with_replaced_text(&self, replacements: &[(String, String)]) -> Self {
        Self(replace_all(&self.0.to_string(), replacements).parse().expect("the text stays TOML"))
    }

    fn policy(&self) -> &str {
        self.0["policy"].as_str().expect("the site names a policy")
    }

    fn has_day_variation(&self) -> bool {
        self.0.to_string().contains("day-variation")
    }
}

pub(super) fn replace_all(text: &str, replacements: &[(String, String)]) -> String {
    replacements.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new))
}

/// Renames the parts of these `kinds`, and so reverses their alphabetical order.
fn rename(site: &Site, kinds: &[&str], agreement: Agreement) -> SitePair {
    let old_names = kinds.iter().flat_map(|kind| site.names(kind));
    let new_names = (0..900).rev().map(|number| format!("part{number}x"));
    let renamed: Vec<_> = old_names.zip(new_names).collect();
    SitePair {
        renamed: renamed.clone(),
        ..SitePair::new(site, site.with_replaced_text(&renamed), agreement)
    }
}

/// The kinds of part whose names seed no random stream.
const KINDS_WITHOUT_STREAMS: [&str; 11] = [
    "lans",
    "bridges",
    "queues",
    "clients",
    "facsimiles",
    "pages",
    "documents",
    "policies",
    "failure-domains",
    "drains",
    "disturbances",
];

/// Renames the parts that draw no random numbers under their names. These include servers unless
/// the policy chooses peers or breaks ties at random, and trunks unless one has voice traffic.
#[expect(clippy::unnecessary_wraps, reason = "every site meets the precondition")]
pub(super) fn rename_parts(site: &Site, scenario: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let mut kinds = KINDS_WITHOUT_STREAMS.to_vec();
    let selects_peers = ["patent", "hardened"].iter().any(|it| site.policy().starts_with(it));
    if !selects_peers || site.policy().ends_with("/listed-order") {
        kinds.push("servers");
    }
    if Outline::of(scenario).trunks.iter().all(|trunk| !trunk.has_other_traffic) {
        kinds.push("trunks");
    }
    Some(rename(site, &kinds, Agreement::Exact))
}

/// Renames everything, which gives all parts and sources other random numbers.
#[expect(clippy::unnecessary_wraps, reason = "every site meets the precondition")]
pub(super) fn rename_everything(site: &Site, _: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let kinds =
        [&KINDS_WITHOUT_STREAMS[..], &["servers", "load-balancers", "trunks", "traffic", "faults"]]
            .concat();
    Some(rename(site, &kinds, Agreement::Statistical))
}

/// The keys of a trunk that limit its calls, apart from its channels.
const SHARED_CAPACITY_KEYS: [&str; 5] = [
    "other-traffic",
    "incoming-only",
    "outgoing-only",
    "max-calls-per-second",
    "max-calls-per-minute",
];

fn has_trunk_fault(site: &Site, scenario: &Scenario) -> bool {
    let domains = site.0.get("failure-domains").map_or_default(Value::to_string);
    domains.contains("trunk-") || scenario.faults.iter().any(|it| matches!(it.part, Part::Trunk(_)))
}

fn max_channels_per_call(scenario: &Scenario) -> u32 {
    Outline::of(scenario).traffic.iter().map(|traffic| traffic.channels_per_call).max().unwrap_or(1)
}

/// Splits a trunk into two that serve the same servers. The trunk has no voice traffic, reserved
/// channels or limit on new calls, no trunk fails, and no call takes several channels, which could be left on
/// different trunks. Only the metrics of trunks may differ.
pub(super) fn split_trunk(site: &Site, scenario: &Scenario, rng: &mut Sampler) -> Option<SitePair> {
    let trunks = Outline::of(scenario).trunks;
    if trunks.is_empty() || has_trunk_fault(site, scenario) || max_channels_per_call(scenario) > 1 {
        return None;
    }
    let index = rng.below(trunks.len() as u32) as usize;
    // Each trunk has its own reserve for callers.
    let mut site = site.clone();
    site.0.insert("protect-callers".into(), false.into());
    let mut after = site.clone();
    let first = after.entries("trunks").swap_remove(index);
    if SHARED_CAPACITY_KEYS.iter().any(|key| first.contains_key(*key)) {
        return None;
    }
    let channels = trunks[index].channels;
    let first_channels = 1 + rng.below(channels - 1);
    let mut second = first.clone();
    first.insert("channels".into(), first_channels.into());
    second.insert("channels".into(), (channels - first_channels).into());
    after.insert_part("trunks", index + 1, "trunk-z", second.into());
    Some(SitePair {
        ignored: &["trunk-", "events"],
        ..SitePair::new(&site, after, Agreement::Exact)
    })
}

/// Gives each trunk `factor` times the channels that all lines of its servers can use at once, and
/// removes its voice traffic, reservations and limits on new calls.
fn with_channels_for_all_lines(site: &Site, scenario: &Scenario, factor: u32) -> Site {
    let mut site = site.clone();
    for (trunk, outline) in site.entries("trunks").into_iter().zip(Outline::of(scenario).trunks) {
        let lines: u32 =
            outline.servers.iter().map(|server| scenario.servers[server.index()].lines).sum();
        trunk.retain(|key, _| !SHARED_CAPACITY_KEYS.contains(&key));
        trunk.insert("channels".into(), (lines * max_channels_per_call(scenario) * factor).into());
    }
    site
}

/// Adds channels to trunks that already have enough for all their lines, and no voice traffic or
/// reservations. Only the metrics of trunks may differ.
pub(super) fn add_channels(site: &Site, scenario: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let [before, after] = [1, 5].map(|factor| with_channels_for_all_lines(site, scenario, factor));
    let pair = SitePair::new(&before, after, Agreement::Exact);
    (!Outline::of(scenario).trunks.is_empty())
        .then_some(SitePair { ignored: &["trunk-", "events"], ..pair })
}

/// Removes trunks that have enough channels for all their lines, carry V.34, cause no errors and
/// never fail.
pub(super) fn remove_trunks(site: &Site, scenario: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let mut before = with_channels_for_all_lines(site, scenario, 1);
    for trunk in before.entries("trunks") {
        let errors = [
            "fails-before-page",
            "fails-in-page",
            "extra-time-per-page",
            "packet-loss",
            "max-call-time",
        ];
        trunk.retain(|key, _| !errors.contains(&key));
    }
    let carries_v34 = before.entries("trunks").iter().all(|trunk| !trunk.contains_key("v34"));
    if !carries_v34 || has_trunk_fault(site, scenario) {
        return None;
    }
    let mut after = before.clone();
    after.0.remove("trunks")?;
    Some(SitePair { ignored: &["events"], ..SitePair::new(&before, after, Agreement::Exact) })
}

/// Adds one unused part of each kind, before the others, so that all their numbers change.
///
/// The unused client stands beside the first one, because a standby takes over only when all clients of a server are cut off.
///
/// The unused server is nobody's peer and has a trunk of its own. It is left out under the policies
/// that give work to all servers, with two copies, for which it would need a peer, and where peers follow from the order of servers. The metrics
/// that describe all servers together may differ.
#[expect(clippy::unnecessary_wraps, reason = "every site meets the precondition")]
pub(super) fn add_unused_parts(
    site: &Site,
    scenario: &Scenario,
    _: &mut Sampler,
) -> Option<SitePair> {
    let servers: Vec<_> = scenario.servers.iter().map(|server| server.name.clone()).collect();
    let outline = Outline::of(scenario);
    let server = &servers[0];
    let lan = &outline.lans[outline.servers[0].lan.index()];
    let client = &scenario.clients[0];
    let home = &servers[client.servers[0].index()];
    let mut after = site.clone();
    for (kind, name, keys) in [
        ("clients", "unused-client", format!("{{ server = '{home}', lan = '{}' }}", client.lan)),
        ("load-balancers", "unused-number", format!("{{ servers = ['{server}'] }}")),
        ("facsimiles", "unused-remote", "{}".to_owned()),
        ("documents", "unused-document", "{ pages = ['itu7'] }".to_owned()),
        ("failure-domains", "unused-domain", format!("{{ parts = ['{server}'] }}")),
    ] {
        after.insert_part(kind, 0, name, value(&keys));
    }
    let source =
        "{ name = 'unused-source', active = false, rate = '99 /h', documents = 'document-a' }";
    after.list("traffic").insert(0, value(source));
    let fault =
        format!("{{ name = 'unused-fault', active = false, part = '{server}', at = '9 min' }}");
    after.list("faults").insert(0, value(&fault));
    let has_groups = site.names("servers") != servers;
    if ["shared-queue", "ideal-pool"].contains(&site.policy())
        || outline.has_neighbours
        || has_groups
        || site.0["settings"]["hardened"].get("copies").is_some()
    {
        return Some(SitePair::new(site, after, Agreement::Exact));
    }
    for (keys, name) in after.entries("servers").into_iter().zip(&servers) {
        let others: Vec<_> = servers.iter().filter(|other| *other != name).cloned().collect();
        keys.entry("peers").or_insert(others.into());
    }
    for keys in after.entries("trunks") {
        keys.entry("servers").or_insert(servers.clone().into());
    }
    after.insert_part(
        "servers",
        0,
        "unused-server",
        value(&format!("{{ lan = '{lan}', peers = [] }}")),
    );
    after.insert_part(
        "trunks",
        0,
        "unused-trunk",
        value("{ channels = 9, servers = ['unused-server'] }"),
    );
    let ignored = &[
        "servers_up.",
        "time_to_outage",
        "load_balance",
        "jain.",
        "cv.",
        "max_to_mean.",
        "events",
    ];
    Some(SitePair { ignored, ..SitePair::new(site, after, Agreement::Exact) })
}

/// Splits a Poisson source without a limit on its faxes into two of half the rate. Only the metrics
/// of sources may differ.
pub(super) fn split_source(site: &Site, _: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let mut after = site.clone();
    let is_poisson =
        |source: &&mut Table| source.contains_key("rate") && !source.contains_key("at-most");
    let first = after.entries("traffic").into_iter().find(is_poisson)?;
    let rate: f64 = first["rate"].as_str()?.strip_suffix(" /h")?.parse().ok()?;
    first.insert("rate".into(), format!("{} /h", rate / 2.0).into());
    let mut second = first.clone();
    second.insert("name".into(), "source-z".into());
    after.list("traffic").push(second.into());
    Some(SitePair { ignored: &["source-"], ..SitePair::new(site, after, Agreement::Statistical) })
}

/// Moves the start and all weekdays by the same number of days. No source has `day-variation`,
/// which draws by the calendar day.
pub(super) fn shift_weekdays(site: &Site, _: &Scenario, rng: &mut Sampler) -> Option<SitePair> {
    let (first_day, second_day) = rng.choose(&[("Sun", "Mon"), ("Sat", "Sun"), ("Thu", "Fri")]);
    let days = [("Tue", first_day), ("Wed", second_day)]
        .map(|(old, new)| (old.to_owned(), new.to_owned()));
    let pair = SitePair::new(site, site.with_replaced_text(&days), Agreement::Exact);
    (!site.has_day_variation()).then_some(pair)
}

/// Adds `minutes` to a time since the start, to each in a list, or to each stage's `at`. Returns
/// `None` for a time of day.
fn postpone(time: &mut Value, minutes: u32) -> Option<()> {
    match time {
        Value::Array(times) => times.iter_mut().try_for_each(|time| postpone(time, minutes)),
        Value::Table(stage) => postpone(stage.get_mut("at")?, minutes),
        _ => {
            let old: u32 = time.as_str()?.strip_suffix(" min")?.parse().ok()?;
            *time = format!("{} min", old + minutes).into();
            Some(())
        }
    }
}

/// Returns the site with all its traffic and faults `minutes` later, after a longer warm-up.
fn postponed(site: &Site, minutes: u32) -> Option<Site> {
    let mut site = site.clone();
    site.0.entry("warm-up").or_insert("0 min".into());
    for key in ["warm-up", "length"] {
        postpone(&mut site.0[key], minutes)?;
    }
    for source in site.entries("traffic") {
        if let Some(rate) = source.remove("rate") {
            source.insert("stages".into(), value(&format!("[{{ at = '0 min', rate = {rate} }}]")));
        }
        if let Some(Value::Array(stages)) = source.get_mut("stages") {
            // Traffic begins after the servers' first exchange of messages.
            stages[0]["at"] = "5 min".into();
        }
    }
    for kind in ["traffic", "faults", "drains", "disturbances", "lans", "trunks"] {
        for (key, value) in site.entries(kind).into_iter().flatten() {
            match key.as_str() {
                "at" | "between" | "stages" | "other-traffic" => postpone(value, minutes)?,
                // As a time of day, it counts from the submission of each fax.
                "send-at" => _ = postpone(value, minutes),
                "every"
                | "interval"
                | "sources"
                | "day-variation"
                | "before-output"
                | "mean-time-to-failure" => return None,
                _ => {}
            }
        }
    }
    for source in site.entries("traffic") {
        if let Some(Value::Array(stages)) = source.get_mut("stages") {
            stages.insert(0, value("{ at = '0 min', rate = '0 /h' }"));
        }
    }
    Some(site)
}

/// Lets everything happen a week later. All traffic and faults have times since the start: none
/// runs from the start by itself, as renewal sources and random faults do. Counts of messages may
/// differ, because those of the start fall in the warm-up.
pub(super) fn shift_by_week(site: &Site, _: &Scenario, _: &mut Sampler) -> Option<SitePair> {
    let pair =
        SitePair::new(&postponed(site, 0)?, postponed(site, MINUTES_PER_WEEK)?, Agreement::Exact);
    let ignored = &["events", "heartbeats", "messages.lan", "lan-", "bridge-"];
    Some(SitePair { ignored, ..pair })
}
