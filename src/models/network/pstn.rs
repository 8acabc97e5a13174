//! Models the lines that connect a server or a remote fax machine to the public telephone network
//! (PSTN).
//!
//! A line is idle, busy with one call, stuck off-hook after a call, hung (its modem does not
//! answer), or out of service. A call is identified by an opaque number, its *token*. Lines can be
//! reserved for expected calls. A reservation holds back one idle line, but not a particular one. A
//! *spare* line is an idle line that is neither reserved nor kept for callers.

use crate::base::units::Time;

/// The state of one line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineState {
    /// Free for a call.
    Idle,
    /// Carries the call with this token.
    Busy(u32),
    /// Stuck off-hook: the line carries no call, but the last call was never cleared.
    Stuck,
    /// The line has failed.
    OutOfService,
    /// The line's modem is hung: incoming calls are still routed to the line, but ring unanswered.
    Hangs,
}

/// The lines that outgoing calls leave to callers for the time being.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CallerReserve {
    /// The callers' share of the lines. Their calls in progress count against it. Unless it is 0, the last idle line
    /// is kept too, however many calls are in progress (trunk reservation).
    pub(crate) lines: u32,
}

impl CallerReserve {
    /// Returns how many idle lines outgoing calls must leave.
    pub(crate) fn idle_lines_to_keep(self, incoming_calls: u32) -> u32 {
        self.lines.saturating_sub(incoming_calls).max(self.lines.min(1))
    }
}

/// A group of lines with linear hunting: a call takes the lowest-numbered idle line.
#[derive(Clone, Debug)]
pub(crate) struct TrunkGroup {
    lines: Vec<LineState>,
    /// One bit per line, set while the line is idle.
    idle_mask: Vec<u64>,
    /// The number of lines that are neither out of service nor hung.
    in_service: u32,
    stuck_count: u32,
    /// The number of reservations. It can exceed the number of idle lines, because lines can fail.
    reserved: u32,
    /// Hung lines on which a call is ringing. They count as busy, and return to
    /// [`LineState::Hangs`] when the call ends.
    ringing_hung_lines: Vec<u32>,
    /// For each line, the time before which it answers no call, even if it is idle. Empty until
    /// such a time is first set.
    answers_from: Vec<Time>,
    /// The number of lines that outgoing calls leave to callers. Incoming calls count against it.
    incoming_only: u32,
    /// The lines that are kept for callers because of recent calls. `None` if that is turned off.
    caller_reserve: Option<CallerReserve>,
    /// The lines with an incoming call or its turnaround, if lines can be kept for callers.
    incoming_lines: Vec<u32>,
    busy_count: u32,
    /// Counts the times that a line has got a new use, and wraps around.
    assignments: u32,
    usage: LineUsage,
}

/// Statistics of the number of busy lines, since the metrics were last reset.
#[derive(Clone, Debug, Default)]
struct LineUsage {
    /// The largest number of lines busy at once.
    peak: u32,
    /// The time at which the number of busy lines last changed.
    changed_at: Time,
    /// Nanoseconds during which no line was busy.
    none_busy_nanos: u64,
    /// Nanoseconds during which no line was idle.
    all_busy_nanos: u64,
    /// The time integral of the number of busy lines.
    integral: u128,
    /// The time integral of the square of that number.
    squared_integral: u128,
}

impl TrunkGroup {
    /// Creates a group of `lines` idle lines, numbered from 0.
    pub(crate) fn new(lines: u32) -> Self {
        let mut group = Self {
            lines: vec![LineState::Idle; lines as usize],
            idle_mask: vec![0; lines.div_ceil(u64::BITS) as usize],
            in_service: lines,
            stuck_count: 0,
            reserved: 0,
            ringing_hung_lines: Vec::new(),
            answers_from: Vec::new(),
            incoming_only: 0,
            caller_reserve: None,
            incoming_lines: Vec::new(),
            busy_count: 0,
            assignments: 0,
            usage: LineUsage::default(),
        };
        (0..lines).for_each(|line| group.set_idle_bit(line, true));
        group
    }

    /// Assigns the lowest-numbered idle line to the call `token` and returns the line's number.
    /// Returns `None` if there is no spare line: none is idle, or all idle lines are reserved.
    pub(crate) fn seize(&mut self, now: Time, token: u32) -> Option<u32> {
        if self.spare() > 0 { self.seize_idle(now, token) } else { None }
    }

    /// Returns whether an incoming call would be routed to a line, which is either a spare or a
    /// hung one.
    pub(crate) fn can_take_incoming_call(&self, now: Time) -> bool {
        self.lowest_answering(now).is_some() || self.lowest_hung().is_some()
    }

    /// Returns the lowest idle line that answers calls at `now`, unless all idle lines are
    /// reserved.
    pub(crate) fn lowest_answering(&self, now: Time) -> Option<u32> {
        if self.idle() <= self.reserved {
            return None;
        }
        let lowest_idle = self.lowest_idle()?;
        if self.answers_from.is_empty() {
            return Some(lowest_idle);
        }
        (lowest_idle..self.lines.len() as u32).find(|&line| {
            self.line(line) == LineState::Idle && self.answers_from[line as usize] <= now
        })
    }

    /// Makes incoming calls skip `line` until `until`. Outgoing calls can still use it.
    pub(crate) fn stop_answering_until(&mut self, line: u32, until: Time) {
        self.answers_from.resize(self.lines.len(), Time::ZERO);
        self.answers_from[line as usize] = until;
    }

    /// Passes the busy `line` from the token `from` to the token `to`.
    pub(crate) fn reassign(&mut self, line: u32, from: u32, to: u32) {
        assert_eq!(self.line(line), LineState::Busy(from), "the token on line {line}");
        self.lines[line as usize] = LineState::Busy(to);
        self.count_assignment();
    }

    /// Notes that a line has got a new use, which may have the token of its previous one.
    pub(crate) const fn count_assignment(&mut self) {
        self.assignments = self.assignments.wrapping_add(1);
    }

    /// Returns a number that changes whenever a line gets a new use.
    pub(crate) const fn assignments(&self) -> u32 {
        self.assignments
    }

    /// Like [`seize`](Self::seize), but for an incoming call. The exchange cannot tell that a modem
    /// is hung, so it routes the call to the lowest line that is either spare or hung.
    pub(crate) fn seize_incoming(&mut self, now: Time, token: u32) -> Option<u32> {
        let lowest_hung = self.lowest_hung();
        let lowest_spare = self.lowest_answering(now);
        let Some(line) =
            lowest_hung.filter(|&line| lowest_spare.is_none_or(|idle_line| line < idle_line))
        else {
            if self.may_keep_lines() {
                self.incoming_lines.extend(lowest_spare);
            }
            return lowest_spare.map(|line| self.seize_line(now, line, token));
        };
        self.lines[line as usize] = LineState::Busy(token);
        self.record_usage(now);
        self.ringing_hung_lines.push(line);
        self.set_busy_count(now, self.busy_count + 1);
        Some(line)
    }

    /// Returns whether `line` is hung and has a call ringing on it.
    pub(crate) fn is_ringing_unanswered(&self, line: u32) -> bool {
        self.ringing_hung_lines.contains(&line)
    }

    /// Returns the number of hung lines that an incoming call meets before any line in service.
    pub(crate) fn leading_hung_lines(&self) -> usize {
        let lines = 0..self.lowest_in_service().unwrap_or(self.lines.len() as u32);
        lines
            .filter(|&it| self.line(it) == LineState::Hangs || self.is_ringing_unanswered(it))
            .count()
    }

    fn lowest_hung(&self) -> Option<u32> {
        // Fast path for the usual case that all lines are in service.
        if self.in_service as usize == self.lines.len() {
            return None;
        }
        self.lines.iter().position(|&line| line == LineState::Hangs).map(|line| line as u32)
    }

    /// Marks `line`, which must be out of service, as hung: it still receives incoming calls, but
    /// never answers them.
    pub(crate) fn hang_line(&mut self, line: u32) {
        self.lines[line as usize] = LineState::Hangs;
    }

    /// Like [`seize`](Self::seize), but ignores reservations. If lines are kept for callers, it
    /// starts at the other end.
    pub(crate) fn seize_idle(&mut self, now: Time, token: u32) -> Option<u32> {
        // Otherwise the lines that are left to callers may be those that answer none after a dial.
        let line = if self.may_keep_lines() {
            self.lines.iter().rposition(|&line| line == LineState::Idle)? as u32
        } else {
            self.lowest_idle()?
        };
        Some(self.seize_line(now, line, token))
    }

    /// Assigns the idle `line` to the call `token`, and returns the line.
    fn seize_line(&mut self, now: Time, line: u32, token: u32) -> u32 {
        self.set_idle_bit(line, false);
        self.lines[line as usize] = LineState::Busy(token);
        self.count_assignment();
        self.set_busy_count(now, self.busy_count + 1);
        line
    }

    fn lowest_idle(&self) -> Option<u32> {
        let word_index = self.idle_mask.iter().position(|&word| word != 0)?;
        Some(word_index as u32 * u64::BITS + self.idle_mask[word_index].trailing_zeros())
    }

    /// Sets the number of reserved lines.
    pub(crate) const fn set_reserved(&mut self, lines: u32) {
        self.reserved = lines;
    }

    /// Ends the call `token` on `line`. Panics if the line does not carry that call.
    pub(crate) fn release(&mut self, now: Time, line: u32, token: u32) {
        if let Some(index) = self.ringing_hung_lines.iter().position(|&it| it == line) {
            self.record_usage(now);
            self.ringing_hung_lines.swap_remove(index);
            return self.end_call(now, line, token, LineState::Hangs);
        }
        self.end_call(now, line, token, LineState::Idle);
        self.set_idle_bit(line, true);
    }

    /// Ends the call `token` on `line`, but leaves the line stuck off-hook. Panics if the line does
    /// not carry that call.
    pub(crate) fn stick(&mut self, now: Time, line: u32, token: u32) {
        self.end_call(now, line, token, LineState::Stuck);
        self.stuck_count += 1;
    }

    /// Makes a stuck `line` idle. Does nothing if the line is not stuck.
    pub(crate) fn unstick(&mut self, line: u32) {
        if self.line(line) == LineState::Stuck {
            self.lines[line as usize] = LineState::Idle;
            self.stuck_count -= 1;
            self.set_idle_bit(line, true);
        }
    }

    /// Sets the number of busy lines from `now` on, and updates the usage statistics.
    fn set_busy_count(&mut self, now: Time, busy: u32) {
        self.usage = self.usage_until(now);
        self.usage.peak = self.usage.peak.max(busy);
        self.busy_count = busy;
    }

    /// Brings the usage statistics up to `now`. This must precede a repair of a line.
    pub(crate) fn record_usage(&mut self, now: Time) {
        self.usage = self.usage_until(now);
    }

    /// Returns the usage statistics, brought up to `now`.
    fn usage_until(&self, now: Time) -> LineUsage {
        let elapsed = now.since(self.usage.changed_at).as_nanos();
        let busy = u64::from(self.busy_count);
        let LineUsage { peak, none_busy_nanos, all_busy_nanos, integral, squared_integral, .. } =
            self.usage;
        LineUsage {
            peak,
            changed_at: now,
            none_busy_nanos: if busy == 0 { none_busy_nanos + elapsed } else { none_busy_nanos },
            all_busy_nanos: if self.busy_count + self.stuck_count
                >= self.in_service + self.ringing_hung_lines.len() as u32
            {
                all_busy_nanos + elapsed
            } else {
                all_busy_nanos
            },
            integral: integral + u128::from(busy) * u128::from(elapsed),
            squared_integral: squared_integral + u128::from(busy * busy) * u128::from(elapsed),
        }
    }

    fn end_call(&mut self, now: Time, line: u32, token: u32, new_state: LineState) {
        assert_eq!(self.line(line), LineState::Busy(token), "the call released on line {line}");
        self.lines[line as usize] = new_state;
        self.incoming_lines.retain(|&other| other != line);
        self.set_busy_count(now, self.busy_count - 1);
    }

    /// Takes `line` out of service and returns the token of the dropped call, if any. Does nothing
    /// if the line is already out of service.
    pub(crate) fn fail_line(&mut self, now: Time, line: u32) -> Option<u32> {
        let old_state = self.line(line);
        if old_state == LineState::OutOfService {
            return None;
        }
        self.record_usage(now);
        self.lines[line as usize] = LineState::OutOfService;
        self.in_service -= 1;
        self.set_idle_bit(line, false);
        match old_state {
            LineState::Busy(token) => {
                self.incoming_lines.retain(|&other| other != line);
                self.set_busy_count(now, self.busy_count - 1);
                Some(token)
            }
            LineState::Stuck => {
                self.stuck_count -= 1;
                None
            }
            LineState::Idle | LineState::OutOfService | LineState::Hangs => None,
        }
    }

    /// Returns a failed or hung `line` to service. Does nothing if the line is in service.
    pub(crate) fn repair_line(&mut self, line: u32) {
        if let Some(index) = self.ringing_hung_lines.iter().position(|&it| it == line) {
            // The line is hung and has a call ringing on it. It becomes idle when that call ends.
            self.ringing_hung_lines.swap_remove(index);
            self.in_service += 1;
        } else if matches!(self.line(line), LineState::OutOfService | LineState::Hangs) {
            self.lines[line as usize] = LineState::Idle;
            self.in_service += 1;
            self.set_idle_bit(line, true);
        }
    }

    /// Returns the state of `line`. A hung line on which a call is ringing is reported as busy.
    pub(crate) fn line(&self, line: u32) -> LineState {
        self.lines[line as usize]
    }

    /// Returns the lowest line that is neither out of service nor hung.
    pub(crate) fn lowest_in_service(&self) -> Option<u32> {
        let is_in_service = |&line: &u32| {
            !matches!(self.line(line), LineState::OutOfService | LineState::Hangs)
                && !self.is_ringing_unanswered(line)
        };
        (0..self.lines.len() as u32).find(is_in_service)
    }

    /// Returns whether a line is in service and not stuck, so that a dial gets one in time.
    pub(crate) const fn has_working_line(&self) -> bool {
        self.in_service > self.stuck_count + self.incoming_only
    }

    /// Returns the number of idle lines.
    pub(crate) const fn idle(&self) -> u32 {
        // A ringing hung line is not counted in `in_service`, yet is subtracted as busy. Adding
        // those lines cancels that subtraction.
        self.in_service + self.ringing_hung_lines.len() as u32 - self.stuck_count - self.busy()
    }

    /// Keeps this many `lines` from outgoing calls.
    pub(crate) const fn keep_for_callers(&mut self, lines: u32) {
        self.incoming_only = lines;
    }

    /// Keeps the lines of `reserve` for callers, apart from one of the lines that work now.
    pub(crate) fn set_caller_reserve(&mut self, reserve: CallerReserve) {
        let working = self.in_service - self.stuck_count;
        self.caller_reserve =
            Some(CallerReserve { lines: reserve.lines.min(working.saturating_sub(1)) });
    }

    /// Like [`Self::seize`], but may take a line of the [`CallerReserve`]. A probe is short, and failover waits for it.
    pub(crate) fn seize_for_probe(&mut self, now: Time, token: u32) -> Option<u32> {
        if self.caller_reserve.is_some() && self.idle() > self.reserved {
            self.seize_idle(now, token)
        } else {
            self.seize(now, token)
        }
    }

    pub(crate) const fn are_all_working(&self) -> bool {
        self.in_service - self.stuck_count == self.lines.len() as u32
    }

    const fn may_keep_lines(&self) -> bool {
        self.incoming_only > 0 || self.caller_reserve.is_some()
    }

    /// Returns the number of lines with an incoming call or its turnaround, once there is a [`CallerReserve`].
    pub(crate) const fn incoming(&self) -> u32 {
        self.incoming_lines.len() as u32
    }

    /// Returns the number of idle lines that are not kept for callers.
    #[inline]
    pub(crate) fn idle_for_dials(&self) -> u32 {
        if !self.may_keep_lines() {
            return self.idle();
        }
        let kept = match self.caller_reserve {
            Some(reserve) => reserve.idle_lines_to_keep(self.incoming()),
            None => self.incoming_only.saturating_sub(self.incoming()),
        };
        self.idle().saturating_sub(kept)
    }

    /// Returns the number of lines in service that are not kept for callers.
    pub(crate) const fn in_service_for_dials(&self) -> u32 {
        self.in_service.saturating_sub(self.incoming_only)
    }

    /// Returns the number of idle lines that are not reserved.
    pub(crate) fn spare(&self) -> u32 {
        self.idle_for_dials().saturating_sub(self.reserved)
    }

    /// Returns the number of reserved lines.
    pub(crate) const fn reserved(&self) -> u32 {
        self.reserved
    }

    /// Returns the number of lines that carry a call, including hung lines on which a call is
    /// ringing.
    pub(crate) const fn busy(&self) -> u32 {
        self.busy_count
    }

    /// Returns the number of lines in service: those that are neither out of service nor hung.
    pub(crate) const fn in_service(&self) -> u32 {
        self.in_service
    }

    /// Returns the time integral of the number of busy lines since the metrics were last reset, in
    /// line-nanoseconds.
    pub(crate) fn busy_integral(&self, now: Time) -> u128 {
        self.usage_until(now).integral
    }

    /// Returns the time integral of the squared number of busy lines since the metrics were last
    /// reset.
    pub(crate) fn busy_squared_integral(&self, now: Time) -> u128 {
        self.usage_until(now).squared_integral
    }

    /// Returns the nanoseconds during which no line was busy, since the metrics were last reset.
    pub(crate) fn none_busy_integral(&self, now: Time) -> u128 {
        self.usage_until(now).none_busy_nanos.into()
    }

    /// Returns the nanoseconds during which no line was idle, since the metrics were last reset.
    pub(crate) fn all_busy_integral(&self, now: Time) -> u128 {
        self.usage_until(now).all_busy_nanos.into()
    }

    /// Returns the largest number of lines busy at once since the metrics were last reset.
    pub(crate) const fn peak_busy(&self) -> u32 {
        self.usage.peak
    }

    /// Restarts the metrics at `now`.
    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.usage = LineUsage { peak: self.busy_count, changed_at: now, ..LineUsage::default() };
    }

    /// Updates the bit of `line` in `idle_mask`, without changing its entry in `lines`.
    fn set_idle_bit(&mut self, line: u32, idle: bool) {
        let word = &mut self.idle_mask[(line / u64::BITS) as usize];
        let bit = 1 << (line % u64::BITS);
        if idle {
            *word |= bit;
        } else {
            *word &= !bit;
        }
    }
}

#[cfg(test)]
mod tests;
