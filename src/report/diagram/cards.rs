//! Words the box of each group.

use super::groups::{Groups, split_number};
use super::wiring::{Kind, Relation};
use crate::base::ordering::StableSort as _;
use crate::base::words::pluralise;

/// Longer lists of names end in "and N more".
const MAX_LISTED: usize = 3;

/// How a line of text is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TextStyle {
    Name,
    Detail,
    Warning,
}

/// Returns the texts in the box of `group`. The failure domains in `framed` need no mention, because
/// they are drawn around their members.
pub(super) fn texts(
    groups: &Groups<'_>,
    group: usize,
    framed: &[usize],
) -> Vec<(TextStyle, String)> {
    let first = groups.all[group].members[0];
    let mut details = vec![describe(groups, group)];
    details.extend(first.note.map(str::to_owned));
    let related = &groups.all[group].related;
    let framed: Vec<_> = framed.iter().flat_map(|&domain| groups.names(domain)).collect();
    let mut add = |words: &str, relation| {
        let mut names: Vec<_> = related.get(&relation).into_iter().flatten().copied().collect();
        names.retain(|name| relation != Relation::InDomain || !framed.contains(name));
        if !names.is_empty() {
            details.push(format!("{words} {}", list_names(&names)));
        }
    };
    if related.get(&Relation::SendsVia) == related.get(&Relation::ReceivesVia) {
        add("sends and receives via", Relation::SendsVia);
    } else {
        add("sends via", Relation::SendsVia);
        add("receives via", Relation::ReceivesVia);
    }
    add("falls back to", Relation::FallsBackTo);
    add("standby for", Relation::StandbyFor);
    add("on", Relation::StandsOn);
    add("delivers calls for", Relation::Delivers);
    add("in", Relation::InDomain);
    add("disk in", Relation::DiskInDomain);
    add("modem in", Relation::ModemInDomain);
    add("rendering in", Relation::RenderingInDomain);
    for (part, relation) in [
        ("", Relation::Redundant),
        ("disk ", Relation::RedundantDisk),
        ("modem ", Relation::RedundantModem),
    ] {
        let Some(names) = related.get(&relation) else { continue };
        details.push(if names.len() == groups.all[group].members.len() {
            format!("{part}assumed redundant")
        } else {
            format!(
                "{part}assumed redundant: {}",
                list_names(&names.iter().copied().collect::<Vec<_>>())
            )
        });
    }
    let mut texts = vec![(TextStyle::Name, list_names(&groups.names(group)))];
    texts.extend(details.into_iter().map(|detail| (TextStyle::Detail, detail)));
    if let Some(domains) = related.get(&Relation::CutOffBy) {
        let domains = list_names(&domains.iter().copied().collect::<Vec<_>>());
        texts.push((TextStyle::Warning, format!("cut off if {domains} fails")));
    }
    texts.extend(first.warning.map(|warning| (TextStyle::Warning, warning.to_owned())));
    texts
}

/// Says what the members of `group` are, as in "2 servers, 12 lines each".
fn describe(groups: &Groups<'_>, group: usize) -> String {
    let members = &groups.all[group].members;
    let (noun, unit) = match groups.all[group].kind {
        Kind::Client => ("client", ""),
        Kind::Bridge => ("bridge", ""),
        Kind::Lan => ("LAN", ""),
        Kind::Server => ("server", "line"),
        Kind::Queue => ("shared queue", ""),
        Kind::Trunk => ("trunk", "channel"),
        Kind::Pstn => ("telephone network", ""),
        Kind::Balancer => ("load balancer", ""),
        Kind::Domain => ("failure domain", ""),
    };
    let (what, each) = match members.len() {
        1 => (noun.to_owned(), ""),
        count => (pluralise(count as u64, noun, &format!("{noun}s")), " each"),
    };
    let sizes = || members.iter().filter_map(|member| member.size);
    match sizes().min().zip(sizes().max()) {
        None => what,
        Some((1, 1)) => format!("{what}, 1 {unit}{each}"),
        Some((least, most)) if least == most => format!("{what}, {most} {unit}s{each}"),
        Some((least, most)) => format!("{what}, {least} to {most} {unit}s{each}"),
    }
}

/// Joins `names`, with consecutive numbers as ranges: "fax1–3, fax5".
pub(super) fn list_names(names: &[&str]) -> String {
    let mut sorted: Vec<_> = names.iter().map(|name| split_number(name)).collect();
    sorted.stable_sort();
    let is_next = |a: &(&str, Option<u64>), b: &(&str, Option<u64>)| {
        a.0 == b.0 && a.1.is_some() && a.1.and_then(|it| it.checked_add(1)) == b.1
    };
    let ranges: Vec<_> = sorted.chunk_by(is_next).collect();
    let shown = if ranges.len() > MAX_LISTED { MAX_LISTED - 1 } else { ranges.len() };
    let mut items = Vec::new();
    for range in &ranges[..shown] {
        items.push(match **range {
            [(stem, Some(number))] => format!("{stem}{number}"),
            [(stem, Some(first)), .., (_, Some(last))] => format!("{stem}{first}–{last}"),
            _ => range[0].0.to_owned(),
        });
    }
    match ranges[shown..].iter().map(|range| range.len()).sum() {
        0_usize => items.join(", "),
        others => format!("{} and {others} more", items.join(", ")),
    }
}
