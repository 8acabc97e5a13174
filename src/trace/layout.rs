//! Lays out a graphical sequence chart: the rows where messages start and end, gaps for idle time,
//! and bars for server states. Rendering is left to `sequence_svg`.
//!
//! The rows of a simulated run have times, and each arrow stays within one row. The rows of a
//! replayed model checker log have step numbers instead, and an arrow can end in a later row than
//! it starts.

use super::participants::Participants;
use super::rows::{ChartRow, EventMark, MessageFate, StateChange};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;
use crate::protocol::Medium;
use crate::report::format::{self, Timestamp};
use crate::report::sequence_svg::{self, Arrow, ArrowEnd, BarState, CallBar, StateBar};
use crate::simulation::{CallParties, Departure};

/// The minimum time between two rows for which a gap row is inserted.
const MIN_GAP: Span = Span::from_secs(10);

pub(super) struct ChartLayout {
    pub(super) rows: Vec<sequence_svg::Row>,
    /// For each event, the index of its row. A state change has that of the row before it.
    pub(super) event_rows: Vec<usize>,
    pub(super) outages: Vec<StateBar>,
    pub(super) calls: Vec<CallBar>,
}

/// The start or the end of a state, at a fractional row position.
struct PlacedChange {
    change: StateChange,
    lifeline: usize,
    position: f64,
    /// Whether this is the start of a call that hands a fax over.
    is_handover: bool,
}

/// Lays out `events`, which must be in chronological order.
pub(super) fn lay_out(
    participants: &Participants<'_>,
    events: &[(Timestamp, ChartRow)],
) -> ChartLayout {
    let mut rows = RowLayout::default();
    let mut event_rows = Vec::new();
    // The index of each state change in `events`, and the number of rows that precede it.
    let mut changes = Vec::new();
    for (index, (at, row)) in events.iter().enumerate() {
        if let ChartRow::StateChange(change) = row {
            changes.push((index, rows.entries.len(), *change));
        } else {
            rows.add(participants, *at, row);
        }
        event_rows.push(rows.entries.len().saturating_sub(1));
    }
    rows.finish_arrows(u32::MAX);
    let mut placed = Vec::new();
    for (index, rows_before, change) in changes {
        let next_message = events[index..].iter().find_map(|(_, row)| match row {
            ChartRow::Message(departure, _) => Some(departure),
            _ => None,
        });
        // A call between servers begins just before the message that it carries.
        let is_between_servers = change.call.is_some_and(|call| call.peer.is_some());
        placed.push(PlacedChange {
            change,
            lifeline: participants.column(change.node),
            position: rows.interpolate_row(events[index].0, rows_before),
            is_handover: is_between_servers
                && next_message.is_some_and(|message| participants.is_handover(message)),
        });
    }
    let bottom_edge = rows.entries.len() as f64 - 0.5;
    ChartLayout {
        rows: rows.entries.into_iter().map(|(_, row)| row).collect(),
        event_rows,
        outages: outage_bars(&placed, bottom_edge),
        calls: call_bars(&placed, bottom_edge),
    }
}

/// A message whose arrow ends in a later row than it starts.
struct PendingArrow {
    /// The step in which the message arrives or is lost.
    step: u32,
    /// The index of the row in which the arrow starts.
    start_row: usize,
    is_lost: bool,
}

/// The rows laid out so far, each with its time or step (`None` for gap rows).
#[derive(Default)]
struct RowLayout {
    entries: Vec<(Option<Timestamp>, sequence_svg::Row)>,
    pending: Vec<PendingArrow>,
}

impl RowLayout {
    fn add(&mut self, participants: &Participants<'_>, at: Timestamp, row: &ChartRow) {
        // First finish the arrows that end by this step; a closing remark comes after all of them.
        // Rows with times have no pending arrows.
        let step = match (at, row) {
            (_, ChartRow::Closing(_)) => u32::MAX,
            (Timestamp::Step(step), _) => step,
            (Timestamp::Instant(_), _) => 0,
        };
        self.finish_arrows(step);
        let row = match row {
            ChartRow::Message(departure, fate) => {
                let start_row = self.entries.len();
                match *fate {
                    MessageFate::Arrived(step) => {
                        self.pending.push(PendingArrow { step, start_row, is_lost: false });
                    }
                    MessageFate::Lost(step) => {
                        self.pending.push(PendingArrow { step, start_row, is_lost: true });
                    }
                    MessageFate::Untracked | MessageFate::InTransit => {}
                }
                sequence_svg::Row::Arrow(to_arrow(participants, at, departure, *fate))
            }
            ChartRow::Mark(EventMark { node, kind, text, .. }) => sequence_svg::Row::Mark {
                at,
                on: node.map(|node| participants.column(node)),
                sign: *kind,
                words: text.clone(),
            },
            ChartRow::Closing(text) => sequence_svg::Row::Closing(text.clone()),
            ChartRow::StateChange(_) => return,
        };
        self.insert_gap(at);
        self.entries.push((Some(at), row));
    }

    /// Inserts a gap row if at least `MIN_GAP` has passed between the last row and `at`.
    fn insert_gap(&mut self, at: Timestamp) {
        if let (Some((Some(Timestamp::Instant(last)), _)), Timestamp::Instant(now)) =
            (self.entries.last(), at)
        {
            let elapsed = now.since(*last);
            if elapsed >= MIN_GAP {
                let text = format::precise_span(elapsed.as_secs_f64());
                self.entries.push((None, sequence_svg::Row::Gap(text)));
            }
        }
    }

    /// Adds an end row for each pending arrow that arrives or is lost by `last_step`.
    fn finish_arrows(&mut self, last_step: u32) {
        self.pending.stable_sort_by_key(|arrow| arrow.step);
        let due_count = self.pending.iter().take_while(|arrow| arrow.step <= last_step).count();
        for PendingArrow { step, start_row, is_lost } in self.pending.drain(..due_count) {
            let end_row = self.entries.len();
            if let (_, sequence_svg::Row::Arrow(arrow)) = &mut self.entries[start_row] {
                arrow.end =
                    if is_lost { ArrowEnd::Lost(end_row) } else { ArrowEnd::Arrives(end_row) };
            }
            self.entries
                .push((Some(Timestamp::Step(step)), sequence_svg::Row::End(Timestamp::Step(step))));
        }
    }

    /// Returns the fractional row position of an event at time `at` that comes after the first
    /// `rows_before` rows. The position is interpolated by time between the neighbouring rows. Row
    /// `n` is at position `n`, so the top edge of the chart is at -0.5.
    fn interpolate_row(&self, at: Timestamp, rows_before: usize) -> f64 {
        let (before, following) = self.entries.split_at(rows_before);
        let row_and_time = |(row, (at, _)): (usize, &(Option<Timestamp>, _))| {
            Some((row as f64, axis_value((*at)?)))
        };
        let now = axis_value(at);
        match (
            before.iter().enumerate().rev().find_map(row_and_time),
            following.iter().enumerate().find_map(row_and_time),
        ) {
            (Some((row, previous_time)), _) if previous_time >= now => row,
            (Some((row, previous_time)), Some((offset, next_time))) => {
                let next_row = rows_before as f64 + offset;
                row + (next_row - row)
                    * ((now - previous_time) / (next_time - previous_time)).min(1.0)
            }
            (None, Some((offset, next_time))) if next_time <= now => rows_before as f64 + offset,
            (Some((row, _)), None) => row + 0.5,
            (None, _) => -0.5,
        }
    }
}

/// Returns `at` as a number to interpolate with: seconds, or the step number.
fn axis_value(at: Timestamp) -> f64 {
    match at {
        Timestamp::Instant(at) => at.as_secs_f64(),
        Timestamp::Step(step) => f64::from(step),
    }
}

/// Returns a bar for each period in which any part of a server is out.
fn outage_bars(changes: &[PlacedChange], bottom_edge: f64) -> Vec<StateBar> {
    // For each lifeline: the number of outages in progress, and the position at which its bar starts.
    let mut active: CompactMap<usize, (u32, f64)> = CompactMap::new();
    let mut bars = Vec::new();
    for &PlacedChange { change, lifeline, position, .. } in changes {
        if change.state != BarState::Broken {
            continue;
        }
        let (count, from) = active.entry(lifeline).or_default();
        match (change.is_start, *count) {
            (true, previous) => {
                *from = if previous == 0 { position } else { *from };
                *count += 1;
            }
            (false, 1) => {
                *count = 0;
                // A state that ends before the first row is not visible.
                if position > -0.5 {
                    bars.push(StateBar {
                        on: lifeline,
                        state: change.state,
                        from: *from,
                        to: position,
                    });
                }
            }
            (false, previous) => *count = previous.saturating_sub(1),
        }
    }
    for (lifeline, (count, from)) in active {
        if count > 0 {
            bars.push(StateBar { on: lifeline, state: BarState::Broken, from, to: bottom_edge });
        }
    }
    bars
}

/// Returns a bar for each call at each server. Simultaneous calls get different lanes.
fn call_bars(changes: &[PlacedChange], bottom_edge: f64) -> Vec<CallBar> {
    let mut bars: Vec<CallBar> = Vec::new();
    // The calls in progress, each with the index of its bar.
    let mut active: Vec<(CallParties, usize)> = Vec::new();
    for &PlacedChange { change, lifeline, position, is_handover } in changes {
        let Some(call) = change.call else { continue };
        if change.is_start {
            let neighbours = active.iter().map(|&(_, index)| bars[index]);
            let taken: Vec<_> = neighbours
                .filter(|other| other.bar.on == lifeline)
                .map(|other| other.lane)
                .collect();
            let lane = (0..taken.len()).find(|lane| !taken.contains(lane)).unwrap_or(taken.len());
            let bar =
                StateBar { on: lifeline, state: BarState::Call, from: position, to: bottom_edge };
            active.push((call, bars.len()));
            bars.push(CallBar { bar, lane, is_handover });
        } else if let Some(ended) = active
            .iter()
            .position(|&(other, index)| other == call && bars[index].bar.on == lifeline)
        {
            bars[active.remove(ended).1].bar.to = position;
        }
    }
    bars.retain(|call| call.bar.to > -0.5);
    bars
}

/// Converts a message to an arrow. If the message's fate is tracked, the arrow stays open until
/// `finish_arrows` sets its end.
fn to_arrow(
    participants: &Participants<'_>,
    at: Timestamp,
    departure: &Departure,
    fate: MessageFate,
) -> Arrow {
    let &Departure { from, to, way: medium, message, .. } = departure;
    Arrow {
        at: Some(at),
        from: participants.column(from),
        to: participants.column(to),
        letter: participants.letter_of(departure),
        words: message.to_string(),
        pstn: medium == Medium::Pstn,
        end: if fate == MessageFate::Untracked { ArrowEnd::Level } else { ArrowEnd::Open },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::Part;
    use crate::base::ids::{JobId, ServerId};
    use crate::base::units::{NANOS_PER_SECOND, Time};
    use crate::protocol::Node;
    use crate::report::story::{NetworkEvent, Sentence};
    use crate::scenario::{self, Overrides};
    use crate::simulation::TraceEvent;
    use crate::trace::rows::state_changes;

    const SERVER: ServerId = ServerId(0);

    fn at_second(second: u64) -> Timestamp {
        Timestamp::Instant(Time::from_nanos(second * NANOS_PER_SECOND))
    }

    /// Returns an arbitrary event that occupies one row.
    fn mark(second: u64) -> (Timestamp, ChartRow) {
        let sentence = Sentence::Network(NetworkEvent::WarmUpOver);
        (at_second(second), ChartRow::mark(Some(Node::Server(SERVER)), &sentence))
    }

    fn change(second: u64, event: &TraceEvent) -> (Timestamp, ChartRow) {
        (at_second(second), ChartRow::StateChange(state_changes(event)[0]))
    }

    /// Returns the start or the end of a call. Like any state change, it occupies no row.
    fn call(second: u64, begins: bool) -> (Timestamp, ChartRow) {
        let parties =
            CallParties { server: SERVER, peer: None, job: JobId(1), is_between_servers: false };
        let make_event = if begins { TraceEvent::CallBegins } else { TraceEvent::CallEnds };
        change(second, &make_event(parties))
    }

    fn failure(second: u64) -> (Timestamp, ChartRow) {
        change(second, &TraceEvent::FaultBegins { part: Part::Server(SERVER), line: None })
    }

    /// Lays out `events`. Each bar is returned as its state and its start and end positions, in
    /// rows.
    fn rows_and_bars(
        events: &[(Timestamp, ChartRow)],
    ) -> (Vec<sequence_svg::Row>, Vec<(BarState, f64, f64)>) {
        let text = scenario::template();
        let loaded =
            scenario::parse("a.toml", text, &Overrides::default()).expect("the template is valid");
        let mut participants = Participants::new(&loaded.scenario, usize::MAX);
        participants.add_node(Node::Server(SERVER));
        let ChartLayout { rows, outages, calls, .. } = lay_out(&participants, events);
        let bars = calls.into_iter().map(|call| call.bar).chain(outages);
        (rows, bars.map(|bar| (bar.state, bar.from, bar.to)).collect())
    }

    #[test]
    fn ten_seconds_between_rows_insert_a_gap() {
        let (rows, _) = rows_and_bars(&[mark(100), mark(109), mark(119), mark(211)]);
        let gaps = rows.iter().enumerate().filter_map(|(index, row)| match row {
            sequence_svg::Row::Gap(text) => Some((index, text.as_str())),
            _ => None,
        });
        assert_eq!(gaps.collect::<Vec<_>>(), [(2, "10.0 s"), (4, "1 min 32 s")]);
    }

    #[test]
    fn bar_ends_are_interpolated_between_rows() {
        // The call starts halfway between rows 0 and 1. It ends a quarter of the way from row 1 to
        // row 3; row 2 is a gap.
        let (rows, bars) =
            rows_and_bars(&[mark(100), call(102, true), mark(104), call(109, false), mark(124)]);
        assert_eq!(rows.len(), 4, "three marks and a gap");
        assert_eq!(bars, [(BarState::Call, 0.5, 1.5)]);
    }

    #[test]
    fn state_change_at_row_time_aligns_with_row() {
        let (_, bars) =
            rows_and_bars(&[mark(100), call(100, true), mark(104), call(108, false), mark(108)]);
        assert_eq!(bars, [(BarState::Call, 0.0, 2.0)]);
    }

    #[test]
    fn bars_extend_to_chart_edges() {
        // The two rows are at positions 0 and 1, so the chart's edges are at -0.5 and 1.5.
        let events = [failure(1), mark(100), call(101, true), mark(104), call(105, false)];
        let (_, bars) = rows_and_bars(&events);
        assert_eq!(bars, [(BarState::Call, 0.25, 1.5), (BarState::Broken, -0.5, 1.5)]);
    }

    #[test]
    fn overlapping_calls_have_a_bar_each() {
        let calls = [(100, true), (101, true), (102, false)].map(|(at, begins)| call(at, begins));
        let (_, bars) = rows_and_bars(
            &[vec![mark(100)], calls.to_vec(), vec![call(104, false), mark(104)]].concat(),
        );
        assert_eq!(bars, [(BarState::Call, 0.0, 0.5), (BarState::Call, 0.25, 1.0)]);
    }
}
