//! Lines to the public telephone network (PSTN): the trunk group of a server, or of a facsimile.
//!
//! A line carries one call or none, is stuck after a call, or is out of service. Lines may be set
//! aside: so many idle lines are kept for the calls that they were promised to. It must never know
//! who calls whom.

use crate::units::Time;

/// The state of one line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Line {
    /// Free for a call.
    Idle,
    /// Carries the call of this token.
    Busy(u32),
    /// Carries no call, but the last one has not been cleared.
    Stuck,
    /// Has failed.
    OutOfService,
    /// Takes calls from outside and lets them ring: its modem hangs.
    Hangs,
}

/// A group of lines of which a call takes the lowest idle one.
#[derive(Clone, Debug)]
pub struct TrunkGroup {
    lines: Vec<Line>,
    /// One bit a line, set while it is idle.
    idle: Vec<u64>,
    in_service: u32,
    stuck: u32,
    /// How many lines are set aside. Fewer may be idle, since lines can fail.
    set_aside: u32,
    /// Busy lines whose modem hangs: they let their call ring, and will do so with the next.
    ringing: Vec<u32>,
    busy: u32,
    measured: Measured,
}

/// How many lines were busy for how long, since the measures were reset.
#[derive(Clone, Debug, Default)]
struct Measured {
    /// The most at once.
    most: u32,
    /// When their number changed last.
    changed: Time,
    /// Nanoseconds in which no line was busy.
    none: u64,
    /// Nanoseconds in which all lines were busy.
    all: u64,
    /// The integral of the busy lines over time.
    integral: u128,
    /// The integral of their square over time.
    squared: u128,
}

impl TrunkGroup {
    /// A group of `lines` idle lines, numbered from 0.
    pub fn new(lines: u32) -> Self {
        let mut group = Self {
            lines: vec![Line::Idle; lines as usize],
            idle: vec![0; lines.div_ceil(u64::BITS) as usize],
            in_service: lines,
            stuck: 0,
            set_aside: 0,
            ringing: Vec::new(),
            busy: 0,
            measured: Measured::default(),
        };
        (0..lines).for_each(|line| group.set_idle(line, true));
        group
    }

    /// The call `token` takes the lowest idle line; returns its number, nothing when all lines
    /// are busy, set aside or out of service.
    pub fn seize(&mut self, now: Time, token: u32) -> Option<u32> {
        if self.spare() > 0 { self.seize_lowest(now, token) } else { None }
    }

    /// Whether a call from outside finds a line that isn't busy.
    pub(crate) fn take_calls(&self) -> bool {
        self.spare() > 0 || self.first_that_hangs().is_some()
    }

    /// As [`seize`](Self::seize), by a call from outside: the exchange hands it to the lowest line that isn't busy, whether
    /// its modem hangs or not.
    pub(crate) fn seize_from_outside(&mut self, now: Time, token: u32) -> Option<u32> {
        let hangs = self.first_that_hangs();
        let idle = self.lowest_idle().filter(|_| self.spare() > 0);
        let Some(line) = hangs.filter(|&line| idle.is_none_or(|idle| line < idle)) else {
            return self.seize(now, token);
        };
        self.lines[line as usize] = Line::Busy(token);
        self.ringing.push(line);
        self.set_busy(now, self.busy + 1);
        Some(line)
    }

    /// Whether this line lets its call ring.
    pub(crate) fn hangs(&self, line: u32) -> bool {
        self.ringing.contains(&line)
    }

    fn first_that_hangs(&self) -> Option<u32> {
        // Nearly always all lines work.
        if self.in_service as usize == self.lines.len() {
            return None;
        }
        self.lines.iter().position(|&line| line == Line::Hangs).map(|line| line as u32)
    }

    /// `line` has failed, but still takes calls from outside and lets them ring.
    pub(crate) fn hang_line(&mut self, line: u32) {
        self.lines[line as usize] = Line::Hangs;
    }

    /// As [`seize`](Self::seize), by a call for which a line has been set aside.
    pub fn seize_set_aside(&mut self, now: Time, token: u32) -> Option<u32> {
        self.give_back();
        self.seize_lowest(now, token)
    }

    /// As [`seize`](Self::seize), whatever is set aside.
    pub(crate) fn seize_lowest(&mut self, now: Time, token: u32) -> Option<u32> {
        let line = self.lowest_idle()?;
        self.set_idle(line, false);
        self.lines[line as usize] = Line::Busy(token);
        self.set_busy(now, self.busy + 1);
        Some(line)
    }

    fn lowest_idle(&self) -> Option<u32> {
        let word = self.idle.iter().position(|&word| word != 0)?;
        Some(word as u32 * u64::BITS + self.idle[word].trailing_zeros())
    }

    /// Sets an idle line aside, if there is one that is not set aside yet. Returns whether there
    /// was.
    pub const fn set_aside(&mut self) -> bool {
        let can = self.spare() > 0;
        self.set_aside += can as u32;
        can
    }

    /// So many lines are set aside from now on.
    pub(crate) const fn keep(&mut self, lines: u32) {
        self.set_aside = lines;
    }

    /// A line that was set aside is for everybody again; panics when none was.
    pub fn give_back(&mut self) {
        assert!(self.set_aside > 0, "a line that was set aside");
        self.set_aside -= 1;
    }

    /// The call `token` on `line` ends; panics when the line does not carry it.
    pub fn release(&mut self, now: Time, line: u32, token: u32) {
        if let Some(place) = self.ringing.iter().position(|&it| it == line) {
            self.ringing.swap_remove(place);
            return self.end_call(now, line, token, Line::Hangs);
        }
        self.end_call(now, line, token, Line::Idle);
        self.set_idle(line, true);
    }

    /// The call `token` on `line` ends, but the line stays stuck; panics when the line does not
    /// carry it.
    pub fn stick(&mut self, now: Time, line: u32, token: u32) {
        self.end_call(now, line, token, Line::Stuck);
        self.stuck += 1;
    }

    /// `line` is idle again after it was stuck. Changes nothing when it is not.
    pub fn unstick(&mut self, line: u32) {
        if self.line(line) == Line::Stuck {
            self.lines[line as usize] = Line::Idle;
            self.stuck -= 1;
            self.set_idle(line, true);
        }
    }

    fn set_busy(&mut self, now: Time, busy: u32) {
        self.measured = self.measured_until(now);
        self.measured.most = self.measured.most.max(busy);
        self.busy = busy;
    }

    fn measured_until(&self, now: Time) -> Measured {
        let passed = now.since(self.measured.changed).as_nanos();
        let busy = u64::from(self.busy);
        let Measured { most, none, all, integral, squared, .. } = self.measured;
        Measured {
            most,
            changed: now,
            none: if busy == 0 { none + passed } else { none },
            all: if busy == self.lines.len() as u64 { all + passed } else { all },
            integral: integral + u128::from(busy) * u128::from(passed),
            squared: squared + u128::from(busy * busy) * u128::from(passed),
        }
    }

    fn end_call(&mut self, now: Time, line: u32, token: u32, after: Line) {
        assert_eq!(self.line(line), Line::Busy(token), "the call released on line {line}");
        self.lines[line as usize] = after;
        self.set_busy(now, self.busy - 1);
    }

    /// `line` fails; returns the call that it breaks. Changes nothing when it is out of service.
    pub fn fail_line(&mut self, now: Time, line: u32) -> Option<u32> {
        let before = self.line(line);
        if before == Line::OutOfService {
            return None;
        }
        self.lines[line as usize] = Line::OutOfService;
        self.in_service -= 1;
        self.set_idle(line, false);
        match before {
            Line::Busy(token) => {
                self.set_busy(now, self.busy - 1);
                Some(token)
            }
            Line::Stuck => {
                self.stuck -= 1;
                None
            }
            Line::Idle | Line::OutOfService | Line::Hangs => None,
        }
    }

    /// `line` is idle again after a failure. Changes nothing when it is in service.
    pub fn repair_line(&mut self, line: u32) {
        if let Some(place) = self.ringing.iter().position(|&it| it == line) {
            // The line works again when its ringing call is over.
            self.ringing.swap_remove(place);
            self.in_service += 1;
        } else if matches!(self.line(line), Line::OutOfService | Line::Hangs) {
            self.lines[line as usize] = Line::Idle;
            self.in_service += 1;
            self.set_idle(line, true);
        }
    }

    /// The state of `line`.
    pub fn line(&self, line: u32) -> Line {
        self.lines[line as usize]
    }

    /// The lowest line that is not out of service.
    pub fn lowest_in_service(&self) -> Option<u32> {
        let is_in_service = |&line: &u32| {
            !matches!(self.line(line), Line::OutOfService | Line::Hangs) && !self.hangs(line)
        };
        (0..self.lines.len() as u32).find(is_in_service)
    }

    /// How many lines are idle.
    pub const fn idle(&self) -> u32 {
        self.in_service + self.ringing.len() as u32 - self.stuck - self.busy()
    }

    /// How many lines are idle and not set aside.
    pub const fn spare(&self) -> u32 {
        self.idle().saturating_sub(self.set_aside)
    }

    /// How many lines are set aside.
    pub const fn all_set_aside(&self) -> u32 {
        self.set_aside
    }

    /// How many lines carry a call.
    pub const fn busy(&self) -> u32 {
        self.busy
    }

    /// How many lines are not out of service.
    pub const fn in_service(&self) -> u32 {
        self.in_service
    }

    /// Busy lines, integrated over time: line-nanoseconds since the measures were reset.
    pub fn busy_integral(&self, now: Time) -> u128 {
        self.measured_until(now).integral
    }

    /// The square of the busy lines, integrated over time since the measures were reset.
    pub fn busy_squared_integral(&self, now: Time) -> u128 {
        self.measured_until(now).squared
    }

    /// Nanoseconds since the measures were reset in which no line was busy.
    pub fn none_busy_integral(&self, now: Time) -> u128 {
        self.measured_until(now).none.into()
    }

    /// Nanoseconds since the measures were reset in which all lines were busy.
    pub fn all_busy_integral(&self, now: Time) -> u128 {
        self.measured_until(now).all.into()
    }

    /// The most lines busy at once since the measures were reset.
    pub const fn most_busy(&self) -> u32 {
        self.measured.most
    }

    /// Measures anew from `now` on.
    pub fn reset_measures(&mut self, now: Time) {
        self.measured = Measured { most: self.busy, changed: now, ..Measured::default() };
    }

    fn set_idle(&mut self, line: u32, idle: bool) {
        let word = &mut self.idle[(line / u64::BITS) as usize];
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
