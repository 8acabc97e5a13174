//! What came of a run in a sentence or two: how many faxes arrived, what became of the others, and why. Each sentence
//! is there only where what was measured says so.

use crate::ordering::StableSort as _;
use crate::record::causes::End;
use crate::record::{Results, Server};

use super::words::span;

/// The result, and its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Headline {
    /// How many arrived, and what became of the others.
    pub(crate) result: String,
    /// Why, and who helped; empty where there is nothing to say.
    pub(crate) cause: String,
}

/// Of a run.
pub(crate) fn of(results: &Results) -> Headline {
    let (why, whose) = why(results);
    let sentences: Vec<_> = why.into_iter().chain(help(results, whose)).collect();
    Headline { result: result(results), cause: sentences.join(" ") }
}

/// "10 callers gave up", with the word for one or for several.
pub(crate) fn counted(count: u64, one: &str, several: &str) -> String {
    format!("{} {}", grouped(count), if count == 1 { one } else { several })
}

/// A number with a comma after each three digits.
pub(crate) fn grouped(count: u64) -> String {
    let digits = count.to_string();
    let comma = |place: usize| place > 0 && (digits.len() - place).is_multiple_of(3);
    digits.chars().enumerate().fold(String::new(), |mut text, (place, digit)| {
        text.extend(comma(place).then_some(','));
        text.push(digit);
        text
    })
}

fn result(Results { record, run, .. }: &Results) -> String {
    let all = record.jobs();
    let mut text = match (run.arrived, all.offered) {
        (_, 0) => return "No fax was offered.".to_owned(),
        (1, 1) => "The fax arrived.".to_owned(),
        (0, 1) => "The fax did not arrive.".to_owned(),
        (0, all) => format!("None of {} faxes arrived.", grouped(all)),
        (2, 2) => "Both faxes arrived.".to_owned(),
        (arrived, all) if arrived == all => format!("All {} faxes arrived.", grouped(all)),
        (arrived, all) => format!("{} of {} faxes arrived.", grouped(arrived), grouped(all)),
    };
    // What is received and not read yet has arrived.
    let settled = run.arrived + all.refused + all.abandoned + all.lost;
    let on_their_way = all.offered.saturating_sub(settled);
    let not_taken = all.refused - record.incoming.refused;
    let others = [
        (all.lost, "was lost", "were lost"),
        (record.incoming.refused, "caller gave up", "callers gave up"),
        (all.abandoned, "could not be delivered", "could not be delivered"),
        (not_taken, "was not accepted by a server", "were not accepted by a server"),
        (on_their_way, "was on its way at the end", "were on their way at the end"),
    ];
    for (count, one, several) in others.into_iter().filter(|(count, ..)| *count > 0) {
        text.extend([" ", &counted(count, one, several), "."]);
    }
    text
}

/// All lines of a server, as the subject of a sentence.
fn lines(server: &Server) -> String {
    match server.lines {
        1 => format!("The line of {} was", server.name),
        2 => format!("Both lines of {} were", server.name),
        lines => format!("All {lines} lines of {} were", server.name),
    }
}

/// Why most of the faxes did not arrive that did not, and at which server; where all did, how soon.
fn why(results: &Results) -> (Option<String>, Option<&str>) {
    let Results { record, run, servers, .. } = results;
    let ends = run.causes.iter().flat_map(|causes| &causes.ends);
    let mut ends: Vec<(End, u64)> = ends.map(|(end, count)| (*end, *count)).collect();
    ends.stable_sort_by_key(|&(end, count)| (std::cmp::Reverse(count), end));
    let Some(&(end, count)) = ends.first() else {
        let times = &record.delivery_time.outgoing;
        let soon = || format!("95 % of those sent took {} at most.", span(times.p95));
        return ((times.count > 1).then(soon), None);
    };
    let is_all = ends.len() == 1;
    if end == End::CallerBusy {
        let mut called =
            record.servers.iter().zip(servers).filter(|(_, more)| more.always_busy > 0);
        if let (Some((server, more)), None) = (called.next(), called.next())
            && more.always_busy == count
        {
            let has_trunk = record.trunks.iter().any(|trunk| trunk.blocked > 0);
            let busy = if has_trunk { format!("{} was", server.name) } else { lines(server) };
            let when = match (count, is_all) {
                (1, _) => "each time the caller rang",
                (_, true) => "each time they rang",
                (_, false) => "each time the callers rang who gave up",
            };
            return (Some(format!("{busy} busy {when}.")), Some(&server.name));
        }
    }
    let why = because(end);
    let of_them = if is_all { String::new() } else { format!(" ({} of them)", grouped(count)) };
    (Some(format!("{why}{of_them}.")), None)
}

/// Why a fax did not arrive, as a sentence.
const fn because(end: End) -> &'static str {
    match end {
        End::Expired => "The time in which they were to arrive was over",
        End::Busy => "The numbers called were busy",
        End::NoAnswer | End::CallerUnanswered => "Nobody answered",
        End::Broken | End::CallerBroken => "The calls broke off",
        End::NoLine => "No line was idle, and there was no room to wait for one",
        End::TooLarge => "There is a storage that is too small for them",
        End::StorageFailed => "A storage failed",
        End::Unknown => "Nobody can tell whether they arrived",
        End::CallerBusy => "The callers heard busy",
        End::CallerDown => "No server took the calls",
    }
}

/// Who helped the server that handed most over, which has been named already if it is `whose`.
fn help(Results { record, .. }: &Results, whose: Option<&str>) -> Option<String> {
    let all: u64 = record.takeovers.iter().map(|it| it.count).sum();
    let most = record.servers.iter().max_by_key(|server| server.handed_over)?;
    if most.handed_over * 2 <= all {
        return None;
    }
    let from_it = record.takeovers.iter().filter(|it| it.asker == most.name);
    let mut helpers: Vec<_> = from_it.map(|it| it.helper.as_str()).collect();
    helpers.dedup();
    let is_named = whose == Some(&most.name);
    let who = match helpers[..] {
        [helper] => helper.to_owned(),
        _ if is_named => "Its neighbours".to_owned(),
        _ => format!("The neighbours of {}", most.name),
    };
    let whose = match helpers[..] {
        [_] if !is_named => format!("{}'s", most.name),
        _ => "its".to_owned(),
    };
    let faxes = match most.handed_over {
        1 => "one".to_owned(),
        count => grouped(count),
    };
    Some(format!("{who} took over {faxes} of {whose} faxes."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Jobs, More};
    use crate::report::sample;

    /// A hundred faxes, of which half were sent: all arrived, and nobody helped.
    fn quiet() -> Results {
        let mut record = sample();
        let half = Jobs { offered: 50, delivered: 50, ..Jobs::default() };
        (record.outgoing, record.incoming) = (half, half);
        record.takeovers.clear();
        record.servers[0].handed_over = 0;
        record.servers.push(Server { name: "other".to_owned(), ..record.servers[0].clone() });
        let run = More { arrived: 100, ..More::default() };
        Results { record, run, servers: vec![More::default(); 2], traffic: Vec::new() }
    }

    /// So many callers gave up for this reason.
    fn give_up(results: &mut Results, count: u64, end: End) {
        results.run.arrived -= count;
        results.record.incoming.delivered -= count;
        results.record.incoming.refused += count;
        results.run.causes[1].ends.insert(end, count);
    }

    fn helps(results: &mut Results, helpers: &[&str], counts: [u64; 2]) {
        results
            .record
            .servers
            .iter_mut()
            .zip(counts)
            .for_each(|(it, count)| it.handed_over = count);
        for (asker, count) in ["a, b", "other"].into_iter().zip(counts) {
            results.record.takeovers.extend(helpers.iter().map(|helper| {
                crate::record::Takeovers {
                    asker: asker.to_owned(),
                    helper: (*helper).to_owned(),
                    cause: "line",
                    way: "lan",
                    count: count / helpers.len() as u64,
                }
            }));
        }
    }

    type Change = fn(&mut Results);

    /// Each sentence with a run of which it is true; of the quiet one none is.
    const SENTENCES: [(&str, Change); 19] = [
        ("99 of 100 faxes arrived. 1 caller gave up.", |it| give_up(it, 1, End::CallerBusy)),
        ("90 of 100 faxes arrived. 10 callers gave up.", |it| give_up(it, 10, End::CallerDown)),
        ("None of 2 faxes arrived. 2 were lost.", |it| {
            it.record.incoming = Jobs::default();
            it.record.outgoing = Jobs { offered: 2, lost: 2, ..Jobs::default() };
            it.run.arrived = 0;
        }),
        (" 3 could not be delivered.", |it| {
            (it.run.arrived, it.record.outgoing.abandoned) = (97, 3);
        }),
        (" 3 were not accepted by a server.", |it| {
            (it.run.arrived, it.record.outgoing.refused) = (97, 3);
        }),
        (" 1 was on its way at the end.", |it| it.run.arrived = 99),
        ("All 4 lines of a, b were busy each time they rang.", |it| {
            give_up(it, 10, End::CallerBusy);
            it.servers[0].always_busy = 10;
        }),
        ("Both lines of a, b were busy each time the caller rang.", |it| {
            give_up(it, 1, End::CallerBusy);
            (it.servers[0].always_busy, it.record.servers[0].lines) = (1, 2);
        }),
        ("The line of a, b was busy each time the callers rang who gave up.", |it| {
            give_up(it, 5, End::CallerBusy);
            give_up(it, 2, End::CallerBroken);
            (it.servers[0].always_busy, it.record.servers[0].lines) = (5, 1);
        }),
        // At two servers, or not each time: no server is named.
        ("The callers heard busy.", |it| {
            give_up(it, 10, End::CallerBusy);
            (it.servers[0].always_busy, it.servers[1].always_busy) = (5, 5);
        }),
        ("No server took the calls.", |it| give_up(it, 1, End::CallerDown)),
        ("Nobody answered (3 of them).", |it| {
            give_up(it, 3, End::CallerUnanswered);
            give_up(it, 1, End::CallerBroken);
        }),
        ("The calls broke off.", |it| give_up(it, 2, End::CallerBroken)),
        ("The numbers called were busy.", |it| give_up(it, 2, End::Busy)),
        ("The time in which they were to arrive was over.", |it| give_up(it, 2, End::Expired)),
        ("A storage failed.", |it| give_up(it, 2, End::StorageFailed)),
        ("Its neighbours took over 6 of its faxes.", |it| {
            give_up(it, 10, End::CallerBusy);
            it.servers[0].always_busy = 10;
            helps(it, &["c", "d"], [6, 2]);
        }),
        ("The neighbours of a, b took over 6 of its faxes.", |it| helps(it, &["c", "d"], [6, 2])),
        ("c took over 6 of a, b's faxes.", |it| helps(it, &["c"], [6, 0])),
    ];

    #[test]
    fn each_sentence_is_said_where_it_is_so_and_nowhere_else() {
        let said = |results: &Results| {
            let Headline { result, cause } = of(results);
            format!("{result} {cause}")
        };
        let quiet_says = "All 100 faxes arrived. 95 % of those sent took 1 min 00 s at most.";
        assert_eq!(said(&quiet()), quiet_says);
        for (sentence, change) in SENTENCES {
            let mut run = quiet();
            change(&mut run);
            let text = said(&run);
            assert!(
                text.contains(sentence) && !quiet_says.contains(sentence),
                "{sentence}: {text}"
            );
        }
        let mut even = quiet();
        helps(&mut even, &["c"], [4, 4]);
        assert_eq!(said(&even), quiet_says, "nobody stands out");
    }

    #[test]
    fn digits_stand_in_threes() {
        assert_eq!([0, 999, 1_000, 1_234_567].map(grouped), ["0", "999", "1,000", "1,234,567"]);
    }
}
