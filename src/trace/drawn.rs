//! What is drawn: where each message begins, and where it ends if that is not at once; where time passes, and how
//! long; and bars for states. Never knows how a row is drawn.

use std::collections::BTreeMap;

use super::cast::Cast;
use super::rows::{Change, Fate, Mark, Row};
use crate::ordering::StableSort as _;
use crate::protocol::Medium;
use crate::report::format::{self, Timestamp};
use crate::report::sequence_svg::{self, Arrow, ArrowEnd, BarState, StateBar};
use crate::simulation::Departure;
use crate::units::Span;

/// So much time between two rows is a row of its own.
const GAP: Span = Span::from_secs(10);

/// The rows and bars of a picture of what stands in order.
pub(super) fn drawn(
    cast: &Cast<'_>,
    all: &[(Timestamp, Row)],
) -> (Vec<sequence_svg::Row>, Vec<StateBar>) {
    let mut rows = Rows::default();
    let mut changes = Vec::new();
    for (at, row) in all {
        if let Row::Change(change) = row {
            changes.push((*at, rows.all.len(), *change));
        } else {
            rows.add(cast, *at, row);
        }
    }
    rows.end(u32::MAX);
    (rows.all.iter().map(|(_, row)| row.clone()).collect(), bars(cast, &rows, &changes))
}

/// A message that ends in a later row than it begins.
struct Pending {
    /// In this step.
    step: u32,
    /// The row in which it begins.
    row: usize,
    is_lost: bool,
}

/// Rows, each with where it stands; those in which only time passes stand nowhere.
#[derive(Default)]
struct Rows {
    all: Vec<(Option<Timestamp>, sequence_svg::Row)>,
    pending: Vec<Pending>,
}

impl Rows {
    fn add(&mut self, cast: &Cast<'_>, at: Timestamp, row: &Row) {
        let step = match (at, row) {
            (_, Row::Closing(_)) => u32::MAX,
            (Timestamp::Step(step), _) => step,
            (Timestamp::Instant(_), _) => 0,
        };
        self.end(step);
        let row = match row {
            Row::Message(departure, fate) => {
                let row = self.all.len();
                match *fate {
                    Fate::Arrives(step) => self.pending.push(Pending { step, row, is_lost: false }),
                    Fate::Lost(step) => self.pending.push(Pending { step, row, is_lost: true }),
                    Fate::Usual | Fate::Open => {}
                }
                sequence_svg::Row::Arrow(arrow(cast, at, departure, *fate))
            }
            Row::Mark(Mark { on, sign, words, .. }) => sequence_svg::Row::Mark {
                at,
                on: on.map(|on| cast.column(on)),
                sign: *sign,
                words: words.clone(),
            },
            Row::Closing(words) => sequence_svg::Row::Closing(words.clone()),
            Row::Change(_) => return,
        };
        self.time_passes(at);
        self.all.push((Some(at), row));
    }

    /// Much time may pass between the last row and one that stands here.
    fn time_passes(&mut self, at: Timestamp) {
        if let (Some((Some(Timestamp::Instant(last)), _)), Timestamp::Instant(now)) =
            (self.all.last(), at)
        {
            let passes = now.since(*last);
            if passes >= GAP {
                let words = format::span(passes.as_secs_f64());
                self.all.push((None, sequence_svg::Row::Gap(words)));
            }
        }
    }

    /// Ends what has ended by this step, each in a row of its own.
    fn end(&mut self, by: u32) {
        self.pending.stable_sort_by_key(|message| message.step);
        let due = self.pending.iter().take_while(|message| message.step <= by).count();
        for Pending { step, row, is_lost } in self.pending.drain(..due) {
            let here = self.all.len();
            if let (_, sequence_svg::Row::Arrow(arrow)) = &mut self.all[row] {
                arrow.end = if is_lost { ArrowEnd::Lost(here) } else { ArrowEnd::Arrives(here) };
            }
            self.all
                .push((Some(Timestamp::Step(step)), sequence_svg::Row::End(Timestamp::Step(step))));
        }
    }

    /// Where something stands, in rows, that comes when there are so many of them.
    fn place(&self, at: Timestamp, after: usize) -> f64 {
        let (before, from) = self.all.split_at(after);
        let place =
            |(row, (at, _)): (usize, &(Option<Timestamp>, _))| Some((row as f64, seconds((*at)?)));
        let now = seconds(at);
        match (
            before.iter().enumerate().rev().find_map(place),
            from.iter().enumerate().find_map(place),
        ) {
            (Some((row, last)), _) if last >= now => row,
            (Some((row, last)), Some((more, next))) => {
                let next_row = after as f64 + more;
                row + (next_row - row) * ((now - last) / (next - last)).min(1.0)
            }
            (None, Some((more, next))) if next <= now => after as f64 + more,
            (Some((row, _)), None) => row + 0.5,
            (None, _) => -0.5,
        }
    }
}

fn seconds(at: Timestamp) -> f64 {
    match at {
        Timestamp::Instant(at) => at.as_secs_f64(),
        Timestamp::Step(step) => f64::from(step),
    }
}

/// A bar for each stretch in which a server is in a state, for whatever reasons.
fn bars(cast: &Cast<'_>, rows: &Rows, changes: &[(Timestamp, usize, Change)]) -> Vec<StateBar> {
    let mut reasons: BTreeMap<(usize, BarState), (u32, f64)> = BTreeMap::new();
    let mut bars = Vec::new();
    for &(at, after, Change { on, state, begins, .. }) in changes {
        let place = rows.place(at, after);
        let on = cast.column(on);
        let (count, from) = reasons.entry((on, state)).or_default();
        match (begins, *count) {
            (true, before) => {
                *from = if before == 0 { place } else { *from };
                *count += 1;
            }
            (false, 1) => {
                *count = 0;
                // What is over before the first row can't be seen.
                if place > -0.5 {
                    bars.push(StateBar { on, state, from: *from, to: place });
                }
            }
            (false, before) => *count = before.saturating_sub(1),
        }
    }
    let end = rows.all.len() as f64 - 0.5;
    let open = reasons.into_iter().filter(|(_, (count, _))| *count > 0);
    bars.extend(open.map(|((on, state), (_, from))| StateBar { on, state, from, to: end }));
    bars
}

fn arrow(cast: &Cast<'_>, at: Timestamp, departure: &Departure, fate: Fate) -> Arrow {
    let &Departure { from, to, way, message, .. } = departure;
    Arrow {
        at: Some(at),
        from: cast.column(from),
        to: cast.column(to),
        letter: message.letter(),
        words: message.to_string(),
        pstn: way == Medium::Pstn,
        end: if fate == Fate::Usual { ArrowEnd::Level } else { ArrowEnd::Open },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{JobId, ServerId};
    use crate::protocol::Node;
    use crate::report::story::{NetworkEvent, Sentence};
    use crate::scenario::{self, Overrides, Part};
    use crate::simulation::{CallParties, TraceEvent};
    use crate::trace::rows::changes;
    use crate::units::{NANOS_PER_SECOND, Time};

    const S0: ServerId = ServerId(0);

    fn second(second: u64) -> Timestamp {
        Timestamp::Instant(Time::from_nanos(second * NANOS_PER_SECOND))
    }

    fn mark(at: u64) -> (Timestamp, Row) {
        let sentence = Sentence::Network(NetworkEvent::WarmUpOver);
        (second(at), Row::mark(Some(Node::Server(S0)), &sentence))
    }

    fn change(at: u64, happening: &TraceEvent) -> (Timestamp, Row) {
        (second(at), Row::Change(changes(happening)[0]))
    }

    fn call(at: u64, begins: bool) -> (Timestamp, Row) {
        let caller = CallParties { server: S0, peer: None, job: JobId(1) };
        let call = if begins { TraceEvent::CallBegins } else { TraceEvent::CallEnds };
        change(at, &call(caller))
    }

    fn fails(at: u64) -> (Timestamp, Row) {
        change(at, &TraceEvent::FaultBegins { part: Part::Server(S0), line: None })
    }

    fn seen(all: &[(Timestamp, Row)]) -> (Vec<sequence_svg::Row>, Vec<(BarState, f64, f64)>) {
        let text = scenario::template();
        let loaded = scenario::parse("a.toml", text, &Overrides::default()).expect("a scenario");
        let mut cast = Cast::new(&loaded.scenario, usize::MAX);
        cast.add_node(Node::Server(S0));
        let (rows, bars) = drawn(&cast, all);
        (rows, bars.into_iter().map(|bar| (bar.state, bar.from, bar.to)).collect())
    }

    #[test]
    fn ten_seconds_between_two_rows_are_a_gap() {
        let (rows, _) = seen(&[mark(100), mark(109), mark(119), mark(211)]);
        let gaps = rows.iter().enumerate().filter_map(|(number, row)| match row {
            sequence_svg::Row::Gap(words) => Some((number, words.as_str())),
            _ => None,
        });
        assert_eq!(gaps.collect::<Vec<_>>(), [(2, "10.0 s"), (4, "1 min 32 s")]);
    }

    #[test]
    fn a_state_begins_and_ends_between_the_rows_before_and_after() {
        let (rows, bars) =
            seen(&[mark(100), call(102, true), mark(104), call(109, false), mark(124)]);
        assert_eq!(rows.len(), 4, "three marks and a gap");
        assert_eq!(bars, [(BarState::Call, 0.5, 1.5)]);
    }

    #[test]
    fn a_state_of_the_instant_of_a_row_begins_or_ends_there() {
        let (_, bars) = seen(&[mark(100), call(100, true), mark(104), call(108, false), mark(108)]);
        assert_eq!(bars, [(BarState::Call, 0.0, 2.0)]);
    }

    #[test]
    fn states_reach_to_the_ends_of_a_chart() {
        let all = [fails(1), mark(100), call(101, true), mark(104), call(105, false)];
        let (_, bars) = seen(&all);
        assert_eq!(bars, [(BarState::Call, 0.25, 1.5), (BarState::Broken, -0.5, 1.5)]);
    }

    #[test]
    fn two_calls_at_a_time_are_one_bar() {
        let calls = [(100, true), (101, true), (102, false)].map(|(at, begins)| call(at, begins));
        let (_, bars) =
            seen(&[vec![mark(100)], calls.to_vec(), vec![call(104, false), mark(104)]].concat());
        assert_eq!(bars, [(BarState::Call, 0.0, 1.0)]);
    }
}
