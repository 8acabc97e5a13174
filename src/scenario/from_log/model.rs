//! A scenario that behaves like the site of a log, with comments, to be changed.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use toml::{Table, Value};

use super::rates::{self, Stage, stages};
use super::sizes::{self, Class};
use super::{DAY, HOUR, SiteLog, WEEK};
use crate::call_logs::{Call, CallOutcome, LoggedFax, StringId};
use crate::ordering::CollectByInsertion as _;
use crate::scenario::calendar::Clock;
use crate::scenario::traffic::Direction;
use crate::scenario::{DESCRIPTION, Draft};
use crate::units::{Date, Span, Time};

/// From the dialling to the answer, when nothing else is said.
const SETUP: Span = Span::from_secs(4);
/// A log leaves out parts of a second: so much, on average.
const LEFT_OUT: Span = Span::from_millis(500);
/// After fewer failed calls of a kind nothing is known of how soon the next follows.
const FEW: usize = 5;
/// A number is dead that never answered so many calls.
const DEAD: usize = 3;
/// Callers who don't get through call again so often.
const REDIALS: u32 = 20;
/// So rarely callers give up whose calls fail now and then.
const RARELY: f64 = 1e-3;
/// So many faxes that a sender submits at once are a mailing.
const MAILING: usize = 5;
/// The facsimiles that are called, and call; and those that call, where they differ.
const OTHERS: &str = "others";
const CALLERS: &str = "callers";
/// The ways of documents, with their names in the model.
const WAYS: [(Direction, &str); 2] =
    [(Direction::Outgoing, "sent"), (Direction::Incoming, "received")];

/// Classes of documents, by their way and size.
type Classes = BTreeMap<(&'static str, usize), Class>;

impl SiteLog {
    /// The text of the scenario. Its servers have the names that the log gives them, or else numbers.
    pub(crate) fn model(&self, keep_names: bool) -> String {
        let names = self.names(keep_names);
        let mut draft = Draft::default();
        let (first, last) = self.dates();
        draft.comment(&format!(
            "A model of a fax site, fitted to its call log from {} to {} (faxes: {}, calls: {}). It contains \
             rates and distributions, not the log's records. `faxsim explain` prints every key with its value.",
            first.format_day(), last.format_day(), self.faxes.len(), self.log.calls.len(),
        ));
        let (start, length) = match self.hours {
            WEEK.. => (Clock::default(), "7 d".to_owned()),
            hours => (self.span().0, (HOUR * hours).to_string()),
        };
        draft.key("title", "Site fitted to its call records");
        draft.noted("rules", "conventional", "standalone servers; \"hardened\" adds load sharing");
        draft.key("start", start.to_string()).key("length", length);
        draft.noted("load", 1.0, "traffic multiplier: 2 doubles the fax volume");
        if names.len() > 1 {
            draft.table(&["settings", "hardened"]).noted(
                "ask-in-turn",
                true,
                "queued faxes take turns asking peers for a line, instead of each polling",
            );
        }
        draft.table(&["lans", "lan"]).key("rate", "1 Gbit/s");
        self.servers(&names, &mut draft);
        self.trunk(&mut draft);
        let dead = self.dead_numbers();
        self.facsimiles(&dead, &mut draft);
        let classes = self.classes(&mut draft);
        self.traffic(&names, &dead, &classes, &mut draft);
        draft.finish()
    }

    /// What the servers are called.
    fn names(&self, keep_names: bool) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for name in &self.servers.names {
            let allowed = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
            let kept: String = name.chars().map(allowed).collect();
            let kept = kept.trim_matches('-').to_owned();
            // A name begins with a letter, and is no key and no other part's.
            let is_free = |name: &String| {
                let others = ["lan", OTHERS, CALLERS, "dead", "trunk", "queue"];
                !others.contains(&name.as_str())
                    && DESCRIPTION.key(name).is_none()
                    && !names.contains(name)
            };
            let is_fit = keep_names && kept.starts_with(|c: char| c.is_ascii_alphabetic());
            let kept = Some(kept).filter(|name| is_fit && is_free(name));
            let numbered = || {
                (names.len() + 1..=usize::MAX).map(|number| format!("server{number}")).find(is_free)
            };
            let name = kept.or_else(numbered).expect("there is always another number");
            names.push(name);
        }
        names
    }

    fn servers(&self, names: &[String], draft: &mut Draft) {
        let ends = [
            ("redial-after-busy", CallOutcome::Busy),
            ("redial-after-no-answer", CallOutcome::NoAnswer),
            ("redial-after-broken", CallOutcome::Dropped),
        ];
        let pauses = ends.map(|(key, end)| (key, self.pause_after(end)));
        let note = "peak concurrent calls, or the modems named in the log";
        for (name, lines) in names.iter().zip(self.lines()) {
            draft.table(&["servers", name]).key("lan", "lan");
            draft.noted("lines", i64::from(lines), note);
            draft.key("storage", "1000 GiB").key("imaging-rate", "1 Gbit/s");
            if let Some(dials) = self.before_giving_up(|_| true) {
                draft.noted("dials", dials as i64, "call attempts before a fax fails");
            }
            if let Some(tries) = self.before_giving_up(|call| call.outcome == CallOutcome::Dropped)
            {
                draft.noted("tries", tries as i64, "dropped calls before a fax fails");
            }
            for (key, pause) in pauses {
                if let Some(pause) = pause {
                    draft.key(key, seconds(pause.round().max(1.0)));
                }
            }
            draft
                .table(&["terminals", &clients(name)])
                .key("lan", "lan")
                .key("server", name.as_str());
        }
    }

    /// What takes channels and is no fax, such as voice.
    fn trunk(&self, draft: &mut Draft) {
        let mut calls = self.log.other_calls.clone();
        // Those that failed are dialled again until a fax comes, if any does.
        if self.faxes(Direction::Incoming).next().is_none() {
            let failed = self.failed.iter().map(|fax| self.first(fax));
            calls.extend(failed.map(|call| (call.start, call.duration.unwrap_or_default())));
        }
        let Some(mean) = mean(calls.iter().map(|call| call.1)) else { return };
        let draft = draft.table(&["trunks", "trunk"]);
        draft.noted("channels", i64::from(self.channels()), "peak concurrent calls");
        let stages = stages(calls.iter().map(|call| call.0), self.begin, self.hours);
        let every = every(self.hours);
        let load = |it: Stage| {
            let load = it.rate() * mean / HOUR.as_secs_f64();
            at(it, every, ("load", format!("{} erlang", (load * 1e3).round() / 1e3)))
        };
        draft.noted(
            "other-traffic",
            stages.into_iter().map(load).collect::<Vec<_>>(),
            "non-fax calls",
        );
        draft.key("other-call-time", seconds(mean.max(1.0)));
    }

    /// After how many failed calls of a kind most faxes are given up, if they are.
    fn before_giving_up(&self, counts: impl Fn(&Call) -> bool) -> Option<usize> {
        // Of the last ones nobody knows whether they were tried again.
        let end = self.begin + HOUR * self.hours.saturating_sub(3);
        // By the number of failures: after how many of them a fax was tried again, and was not.
        let (mut again, mut given_up) =
            (BTreeMap::<usize, usize>::new(), BTreeMap::<usize, usize>::new());
        for fax in self.faxes(Direction::Outgoing) {
            let calls = fax.calls().map(|call| &self.log.calls[call]);
            let failures =
                calls.filter(|call| call.outcome != CallOutcome::Completed && counts(call)).count();
            let last = &self.log.calls[fax.last_call()];
            let is_last = !fax.is_completed && counts(last);
            for number in 1..=failures - usize::from(is_last) {
                *again.entry(number).or_default() += 1;
            }
            if is_last && last.start < end {
                *given_up.entry(failures).or_default() += 1;
            }
        }
        let is_most =
            |&(number, faxes): &(&usize, &usize)| again.get(number).is_none_or(|it| it < faxes);
        given_up.iter().find(is_most).map(|(number, _)| (*number).min(1_000))
    }

    /// How many seconds after the end of a call that ended like this the next one for its fax begins. Those that are a
    /// minute longer than the median waited for a line.
    fn pause_after(&self, end: CallOutcome) -> Option<f64> {
        let mut pauses = Vec::new();
        for fax in self.faxes(Direction::Outgoing) {
            let pairs = fax.calls().zip(fax.calls().skip(1));
            for (one, next) in pairs {
                let [one, next]: [&Call; 2] = [one, next].map(|it| &self.log.calls[it]);
                if one.outcome == end {
                    let over = one.duration.unwrap_or_default().as_secs_f64();
                    pauses.push(next.start.since(one.start).as_secs_f64() - over);
                }
            }
        }
        pauses.sort_unstable_by(f64::total_cmp);
        let median = *pauses.get(pauses.len() / 2).filter(|_| pauses.len() >= FEW)?;
        pauses.retain(|pause| *pause <= median + 60.0);
        Some(pauses.iter().sum::<f64>() / pauses.len() as f64)
    }

    /// The numbers that were called again and again, and never answered.
    fn dead_numbers(&self) -> BTreeSet<StringId> {
        let mut calls: BTreeMap<StringId, (usize, bool)> = BTreeMap::new();
        for dial in self.dials().filter(|it| !self.log.resolve(it.far.name).is_empty()) {
            let (count, answers) = calls.entry(dial.far.name).or_default();
            *count += 1;
            *answers |= matches!(dial.outcome, CallOutcome::Completed | CallOutcome::Dropped);
        }
        let is_dead = |(number, (count, answers)): (StringId, (usize, bool))| {
            (count >= DEAD && !answers).then_some(number)
        };
        let dead: BTreeSet<_> = calls.into_iter().filter_map(is_dead).collect_by_insertion();
        // Where all are, it is the site that can't call.
        if self.dials().all(|it| dead.contains(&it.far.name)) { BTreeSet::new() } else { dead }
    }

    /// All who are called and who call.
    fn facsimiles(&self, dead: &BTreeSet<StringId>, draft: &mut Draft) {
        // Rounded down, so that their sum is no more than all.
        let share = |part: usize, all: usize| (part as f64 / all.max(1) as f64 * 1e4).floor() / 1e4;
        let with_end =
            |calls: &[&Call], end: CallOutcome| calls.iter().filter(|it| it.outcome == end).count();
        let (to_dead, to_others): (Vec<_>, Vec<_>) =
            self.dials().partition(|dial| dead.contains(&dial.far.name));
        draft.table(&["facsimiles", OTHERS]).noted(
            "lines",
            1_000,
            "all remote fax machines, as one group",
        );
        if self.known().has_failures {
            let all = to_others.len();
            draft.noted(
                "busy",
                share(with_end(&to_others, CallOutcome::Busy), all),
                "probability that the far end is busy",
            );
            draft.key("no-answer", share(with_end(&to_others, CallOutcome::NoAnswer), all));
        } else {
            draft.noted("busy", 0.0, "the log contains only answered calls");
        }
        let broken = with_end(&to_others, CallOutcome::Dropped);
        if broken > 0 {
            let pages: usize = to_others
                .iter()
                .map(|it| it.pages.max(u32::from(it.outcome == CallOutcome::Completed)) as usize)
                .sum();
            draft.noted(
                "fails-in-page",
                share(broken, pages + broken),
                "probability per page that the call drops; the retry resumes at that page",
            );
        }
        if self.callers() != OTHERS {
            let facsimile = draft.table(&["facsimiles", CALLERS]);
            facsimile.noted("lines", 1_000, "the remote fax machines that call this site");
            if let Some(failures) = self.failures() {
                let note =
                    "probability per call, fitted to the line time of failed calls in the log";
                facsimile.noted("fails-before-page", failures, note);
            }
        }
        if !to_dead.is_empty() {
            let busy = share(with_end(&to_dead, CallOutcome::Busy), to_dead.len());
            let facsimile = draft.table(&["facsimiles", "dead"]);
            facsimile.noted(
                "lines",
                1_000,
                &format!("numbers that never answer ({} in the log)", dead.len()),
            );
            facsimile.key("busy", busy).key("no-answer", 1.0 - busy);
        }
    }

    /// Who calls: others than those who are called, where calls with one of them fail.
    fn callers(&self) -> &'static str {
        let is_received = self.faxes(Direction::Incoming).next().is_some();
        let fails =
            !self.failed.is_empty() || self.dials().any(|it| it.outcome == CallOutcome::Dropped);
        if is_received && fails { CALLERS } else { OTHERS }
    }

    /// The share of incoming calls that fail before the first page, if some did. A call of the model that does so takes
    /// half of the time of one that doesn't, on average. So there are not as many as in the log, but as long ones in all.
    fn failures(&self) -> Option<f64> {
        let failed = self.failed.len() as f64;
        let time = |fax: &LoggedFax| self.first(fax).duration;
        let received = self.faxes(Direction::Incoming);
        let usual = mean(received.filter_map(|fax| self.log.calls[fax.last_call()].duration));
        let taken = mean(self.failed.iter().filter_map(time));
        let failures = match (taken, usual) {
            (Some(taken), Some(usual)) => failed * taken * 2.0 / usual,
            _ => failed,
        };
        let received = self.faxes(Direction::Incoming).count() as f64;
        let share = (failures / (failures + received)).min(0.99);
        let share = (share * 1e4).round() / 1e4;
        (0.0 < share && received > 0.0).then_some(share)
    }

    /// Kinds of documents by their pages, each way; and which there are.
    fn classes(&self, draft: &mut Draft) -> Classes {
        let mut classes = Classes::new();
        for (direction, way) in WAYS {
            for fax in self.faxes(direction) {
                let Some((pages, time)) = self.size(fax) else { continue };
                classes.entry((way, self.class(pages))).or_default().add(pages, time);
            }
        }
        draft.comment(if self.known().has_pages {
            "Faxes grouped by page count, with call durations from the log. The listed durations are equally likely."
        } else {
            "The log has no page counts, so call durations stand in for fax size. The listed durations are \
             equally likely."
        });
        for ((way, number), class) in &classes {
            draft.table(&["documents", &self.class_name(way, *number)]).key("pages", vec!["itu1"]);
            let pages: Vec<_> = class.pages.iter().collect();
            let count = if let [(pages, _)] = pages[..] {
                Value::from(i64::from(*pages))
            } else {
                let pair =
                    |&(pages, count): &(&u32, &u32)| [*pages, *count].map(i64::from).to_vec();
                distribution(pages.iter().map(pair))
            };
            draft.key("count", count);
            match class.times(!self.known().has_pages)[..] {
                [] => {}
                [time] => drop(draft.key("holding-time", seconds(time))),
                ref times => drop(
                    draft.key("holding-time", distribution(times.iter().copied().map(seconds))),
                ),
            }
        }
        classes
    }

    /// The class of a fax; all are of one where nothing is known of pages.
    fn class(&self, pages: u32) -> usize {
        if self.known().has_pages { sizes::class(pages) } else { 0 }
    }

    fn class_name(&self, way: &str, class: usize) -> String {
        if self.known().has_pages { sizes::name(way, class) } else { format!("fax-{way}") }
    }

    /// The pages of a fax, and how long a call with all of them is, where that is known. Several calls share them.
    fn size(&self, fax: &LoggedFax) -> Option<(u32, Option<Span>)> {
        let is_received = self.first(fax).direction == Direction::Incoming;
        if !fax.is_completed && !is_received {
            return None;
        }
        let calls = fax.calls().map(|call| &self.log.calls[call]);
        let mut with_pages = calls
            .filter(|call| matches!(call.outcome, CallOutcome::Completed | CallOutcome::Dropped));
        let time = with_pages.try_fold(Span::ZERO, |sum, call| Some(sum + call.duration?));
        // A line is taken while it rings, too, and while the server dials.
        let known = self.known();
        let has_setup = if is_received { known.includes_ringing } else { known.includes_dialling };
        let setup = if has_setup { Span::ZERO } else { SETUP };
        let left_out = if known.has_seconds { Span::ZERO } else { LEFT_OUT };
        let time = time.filter(|time| *time > Span::ZERO).map(|time| time + left_out + setup);
        Some((fax.pages.unwrap_or(1), time))
    }

    fn traffic(
        &self,
        names: &[String],
        dead: &BTreeSet<StringId>,
        classes: &Classes,
        draft: &mut Draft,
    ) {
        let callers = self.callers();
        for (server, name) in names.iter().enumerate() {
            for (direction, way) in WAYS {
                let its = self
                    .faxes(direction)
                    .filter(|it| self.servers.index_of(self.first(it)) == server);
                let (to_dead, its): (Vec<_>, Vec<_>) =
                    its.partition(|it| dead.contains(&self.first(it).far.name));
                let is_sent = direction == Direction::Outgoing;
                let others = if is_sent { OTHERS } else { callers };
                let (mailings, its) = self.mailings(&its);
                self.source(&format!("{way}-{name}"), (way, name, others), &its, classes, draft);
                let source = format!("mailings-{name}");
                self.source(&source, (way, name, others), &mailings, classes, draft);
                if is_sent {
                    let source = format!("to-dead-numbers-{name}");
                    self.source(&source, (way, name, "dead"), &to_dead, classes, draft);
                }
            }
        }
    }

    /// Faxes that one sender submitted in one minute, with the others of that minute, sender by sender.
    fn submitted_together<'f>(&self, its: &[&'f LoggedFax]) -> Vec<Vec<&'f LoggedFax>> {
        let mut together: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (number, fax) in its.iter().enumerate() {
            let first = self.first(fax);
            let alone = first.submitted.is_none().then_some(number);
            together.entry((self.arrival(fax), first.near.name, alone)).or_default().push(*fax);
        }
        together.into_values().collect()
    }

    /// Those of these faxes that belong to mailings, and the others.
    fn mailings<'f>(&self, its: &[&'f LoggedFax]) -> (Vec<&'f LoggedFax>, Vec<&'f LoggedFax>) {
        let together = self.submitted_together(its);
        let (mailings, others): (Vec<_>, Vec<_>) =
            together.into_iter().partition(|it| it.len() >= MAILING);
        (mailings.concat(), others.concat())
    }

    /// When faxes came together, and how often so many did.
    fn batches(&self, its: &[&LoggedFax]) -> (Vec<Date>, BTreeMap<i64, i64>) {
        let together = self.submitted_together(its);
        let mut sizes = BTreeMap::new();
        for it in &together {
            *sizes.entry(it.len() as i64).or_default() += 1;
        }
        (together.iter().map(|it| self.arrival(it[0])).collect(), sizes)
    }

    /// A source of these faxes: which way they go, at which server, and who is at the other end.
    fn source(
        &self,
        source: &str,
        (way, server, others): (&str, &str, &str),
        its: &[&LoggedFax],
        classes: &Classes,
        draft: &mut Draft,
    ) {
        if its.is_empty() {
            return;
        }
        let is_sent = way == WAYS[0].1;
        let (clients, others) = (clients(server), others.to_owned());
        let (from, to) = if is_sent { (clients, others) } else { (others, clients) };
        draft.item("traffic").key("name", source);
        draft.key("from", from).key("to", to);
        let mut weights: BTreeMap<usize, i64> = BTreeMap::new();
        for (pages, _) in its.iter().filter_map(|it| self.size(it)) {
            *weights.entry(self.class(pages)).or_default() += 1;
        }
        if weights.is_empty() {
            // None of its own got through: as those of all.
            let all = classes.iter().filter(|((its_way, _), _)| *its_way == way);
            weights = all
                .map(|((_, class), it)| (*class, it.pages.values().copied().map(i64::from).sum()))
                .collect_by_insertion();
        }
        if !weights.is_empty() {
            let weights = weights
                .into_iter()
                .map(|(class, count)| (self.class_name(way, class), Value::from(count)));
            draft.key("documents", weights.collect::<Table>());
        }
        if !is_sent {
            // Nearly all have to get through in the end.
            let failures =
                self.failures().map_or(0.0, |share| libm::log(RARELY) / libm::log(share));
            let redials = i64::from(REDIALS).max(failures.ceil().min(1e3) as i64);
            draft.noted(
                "redials",
                redials,
                "retries per caller; blocked calls do not appear in the log",
            );
        }
        let (dates, sizes) = self.batches(its);
        if sizes.keys().any(|size| *size > 1) {
            let sizes = sizes.iter().map(|(size, count)| vec![*size, *count]);
            draft.noted("batch", distribution(sizes), "faxes that one sender submits at a time");
        }
        let dates = dates.into_iter();
        let every = every(self.hours);
        let stages = stages(dates, self.begin, self.hours);
        draft.key("every", every);
        let rate =
            |it: Stage| at(it, every, ("rate", format!("{} /h", (it.rate() * 1e3).round() / 1e3)));
        draft.key("stages", stages.into_iter().map(rate).collect::<Vec<_>>());
    }
}

fn clients(server: &str) -> String {
    format!("clients-of-{server}")
}

/// A span of so many seconds, to a tenth.
fn seconds(seconds: f64) -> String {
    format!("{} s", (seconds * 10.0).round() / 10.0)
}

/// One of these values.
fn distribution<V: Into<Value>>(values: impl Iterator<Item = V>) -> Value {
    let values = Value::Array(values.map(Into::into).collect());
    Value::Table(iter::once(("empirical".to_owned(), values)).collect())
}

/// How many seconds these calls took on average, if there are some that took time.
fn mean(times: impl Iterator<Item = Span>) -> Option<f64> {
    let (count, sum) =
        times.fold((0.0, 0.0), |(count, sum), time| (count + 1.0, sum + time.as_secs_f64()));
    (sum > 0.0).then(|| sum / count)
}

/// After which period the rates of a log of so many hours come again.
fn every(hours: u64) -> &'static str {
    if rates::period(hours) == DAY { "day" } else { "week" }
}

/// A value from an hour of the week or day on.
fn at(stage: Stage, every: &str, (key, value): (&str, String)) -> Value {
    let clock = Clock::default().after(Time::ZERO + HOUR * stage.hour).to_string();
    let at = if every == "day" { clock[4..].to_owned() } else { clock };
    let pairs = [("at", at), (key, value)];
    Value::Table(
        pairs.into_iter().map(|(key, value)| (key.to_owned(), Value::from(value))).collect(),
    )
}
