//! Who has not heard whom since when? The heartbeats of servers over the LANs, and the timers for their silence.
//!
//! All peers of a server on one LAN get its heartbeat as one message. Mostly it tells them nothing but that the server
//! runs: then its arrival needs no event, and the time of it is all that is kept. One event replaces the peers' timers for the
//! server's silence, and is scheduled only if the next heartbeat is late. Only a peer for which a heartbeat may change more is
//! told of it. This file must never know what. While nothing but heartbeats happens, all until the next other event are taken
//! at once.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

use smallvec::{SmallVec, smallvec};

use super::messages::CONTROL;
use super::sink::LanSink;
use crate::engine::Key;
use crate::ids::{LanId, ServerId};
use crate::ordering::StableSort as _;
use crate::protocol::{HandoverId, Input, Message, Node, Output, Timer};
use crate::scenario::Scenario;
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::station;
use crate::units::{Span, Time};

/// Tokens of the LANs from here on name an audience, those below a transfer.
const FIRST_TOKEN: u32 = 1 << 31;

/// Changes something wherever any heartbeat does.
const ANY: Message = Message::Heartbeat { open_from: HandoverId::MAX };

/// Heartbeats over the LANs.
#[derive(Debug, Default)]
pub(crate) struct Heartbeats {
    /// From one to the next.
    every: Span,
    /// By sender, then by LAN.
    audiences: Vec<Audience>,
    /// Where those of each sender begin, and where the last end. Nothing where each heartbeat goes by itself.
    begins: Vec<usize>,
    /// Who sends the next ones when, the earliest first.
    due: VecDeque<Due>,
    /// When each server does.
    next: Vec<Option<Time>>,
    /// What a server's logic sends to its peers at this moment.
    pub(crate) to_leave: Option<Message>,
    /// How many have left for an audience.
    sent: u64,
    /// Which audiences an [`Event::HeartbeatMissed`] is for: when it is due, the number of the last heartbeat heard,
    /// and the audience. Of those due at one time, the one comes first that heard its last heartbeat first.
    silences: BTreeSet<(Time, u64, usize)>,
}

/// The next heartbeats of some servers.
#[derive(Debug)]
struct Due {
    at: Time,
    /// Some may have stopped since.
    servers: SmallVec<[ServerId; 4]>,
    /// How many events of other kinds there had been when they were planned.
    others: u64,
}

/// The peers of a server on one LAN whose clocks run alike: they hear it at the same time.
#[derive(Debug)]
struct Audience {
    from: ServerId,
    place: Place,
    peers: Vec<ServerId>,
    /// How long the server may be silent, by their clocks.
    patience: Span,
    /// When they heard it last, and which of all heartbeats that was.
    heard: (Time, u64),
    coming: Option<Coming>,
    silence: Silence,
    /// Those that are told of heartbeats, or have a timer of their own for the silence.
    listening: BTreeSet<ServerId>,
}

/// A LAN, and the bits of how fast a clock runs.
type Place = (LanId, u64);

/// A heartbeat on its way to an audience.
#[derive(Clone, Copy, Debug)]
struct Coming {
    message: Message,
    /// Which of all heartbeats it is.
    number: u64,
    arrival: Arrival,
}

#[derive(Clone, Copy, Debug)]
enum Arrival {
    /// Without an event.
    Unnoticed(Time),
    Event(Key),
    /// It waits for the LANs.
    Unknown,
}

/// What stands for the timers of an audience for its server's silence.
#[derive(Debug, PartialEq, Eq)]
enum Silence {
    /// Nothing: they have their own.
    Unwatched,
    /// The next heartbeat: it will leave before they have waited for too long, or somebody sees that it doesn't.
    Interrupted,
    /// An event at the time when they have.
    Ends(Key),
}

impl Audience {
    /// Whether a heartbeat comes without an event.
    const fn hears_soon(&self) -> bool {
        matches!(self.coming, Some(Coming { arrival: Arrival::Unnoticed(_), .. }))
    }

    /// When they have waited for too long.
    fn misses_at(&self) -> Time {
        self.heard.0 + self.patience
    }
}

impl Heartbeats {
    /// Those of a run; `peers` has the peers of each server. `period` is the interval and the number of misses that count as
    /// silence; without it, each heartbeat is an ordinary message.
    pub(crate) fn new<'p>(
        scenario: &Scenario,
        period: Option<(Span, u32)>,
        peers: impl Iterator<Item = &'p [ServerId]>,
    ) -> Self {
        // Disturbances and pauses affect each heartbeat by itself.
        let has_pauses = scenario.faults.iter().any(|it| it.active && it.pauses().is_some());
        let are_regular = scenario.disturbances.is_empty() && !has_pauses;
        let Some((every, misses)) = period.filter(|_| are_regular) else {
            return Self::default();
        };
        let place = |peer: &ServerId| {
            let server = &scenario.servers[peer.index()];
            (server.lan.id(), server.clock.to_bits())
        };
        let (mut audiences, mut begins) = (Vec::<Audience>::new(), vec![0]);
        for (from, peers) in peers.enumerate() {
            let mut peers = peers.to_vec();
            peers.stable_sort_by_key(place);
            let alike = peers.chunk_by(|one, other| place(one) == place(other));
            audiences.extend(alike.map(|peers| Audience {
                from: from.into(),
                place: place(&peers[0]),
                peers: peers.to_vec(),
                patience: by_clock(every * u64::from(misses), f64::from_bits(place(&peers[0]).1)),
                heard: (Time::ZERO, 0),
                coming: None,
                // All servers send their first ones at the start.
                silence: Silence::Interrupted,
                listening: BTreeSet::new(),
            }));
            // Where one heartbeat may already be missed before the next leaves, each goes by itself.
            let first = begins[from];
            let next = by_clock(every, scenario.servers[from].clock);
            if audiences[first..].iter().any(|audience| audience.patience <= next) {
                audiences.truncate(first);
            }
            begins.push(audiences.len());
        }
        let next = vec![None; begins.len() - 1];
        Self { every, audiences, begins, next, ..Self::default() }
    }

    /// The audience that a token of the LANs names.
    pub(crate) fn named_by(token: u32) -> Option<usize> {
        token.checked_sub(FIRST_TOKEN).map(|place| place as usize)
    }

    fn of(&self, from: ServerId) -> Range<usize> {
        let begins = self.begins.get(from.index()..from.index() + 2);
        begins.map_or(0..0, |begins| begins[0]..begins[1])
    }

    /// The audience in which a server in this place hears that one.
    fn at(&self, place: Place, from: ServerId) -> Option<usize> {
        let of = self.of(from);
        let number = self.audiences[of.clone()].binary_search_by_key(&place, |it| it.place).ok()?;
        Some(of.start + number)
    }

    /// An audience, which has heard what has come by now.
    fn audience(&mut self, number: usize, now: Time) -> &mut Audience {
        let audience = &mut self.audiences[number];
        if let Some(Coming { number, arrival: Arrival::Unnoticed(at), .. }) = audience.coming
            && at <= now
        {
            audience.heard = (at, number);
            audience.coming = None;
        }
        audience
    }

    /// A server's next heartbeats are due `at`: says whether they are the first of that time.
    fn plan(&mut self, from: ServerId, at: Time, others: u64) -> bool {
        self.next[from.index()] = Some(at);
        // Nearly always it is the last of all.
        let earlier = self.due.iter().rposition(|due| due.at <= at);
        match earlier.map(|place| &mut self.due[place]) {
            Some(due) if due.at == at => {
                due.servers.push(from);
                due.others = others;
                return false;
            }
            _ => {
                let due = Due { at, servers: smallvec![from], others };
                self.due.insert(earlier.map_or(0, |place| place + 1), due);
            }
        }
        true
    }

    /// A server sends no more.
    pub(crate) fn end(&mut self, from: ServerId) {
        if let Some(next) = self.next.get_mut(from.index()) {
            *next = None;
        }
    }
}

/// What is `span` by a clock, which may be wrong.
pub(crate) fn by_clock(span: Span, clock: f64) -> Span {
    #[expect(clippy::float_cmp, reason = "a clock that is right")]
    if clock == 1.0 { span } else { Span::from_secs_f64(span.as_secs_f64() / clock) }
}

impl<O: Observer> Simulation<'_, O> {
    /// A server's logic sends a heartbeat. If all of them go together, they do so once it has sent the last.
    pub(crate) fn goes_with_others(&mut self, from: ServerId, heartbeat: Message) -> bool {
        let goes = !self.lans.heartbeats.of(from).is_empty();
        if goes {
            self.lans.heartbeats.to_leave = Some(heartbeat);
        }
        goes
    }

    /// It is time for the next heartbeats of some servers.
    pub(crate) fn heartbeats_are_due(&mut self) {
        let Some(due) = self.lans.heartbeats.due.pop_front() else { return };
        if due.others == self.events && self.pass_quiet_time(&due) {
            return;
        }
        let Due { at, servers, .. } = due;
        for from in servers {
            if self.lans.heartbeats.next[from.index()] != Some(at) {
                continue;
            }
            if let Some(message) = self.node(from).heartbeat() {
                self.beats(from, message);
            } else {
                // The node has stopped predicting its heartbeat: it gets its timer, and may or may not send one.
                self.lans.heartbeats.end(from);
                for number in self.lans.heartbeats.of(from) {
                    self.lans.heartbeats.audience(number, at);
                    self.may_be_missed(number);
                }
                self.give(from, Input::Elapsed(Timer::Heartbeat));
            }
            self.finish_instant();
        }
    }

    /// Nothing but heartbeats has happened since the last ones of these servers. Those until something else
    /// does go as they did: says whether that is long enough to take them at once.
    fn pass_quiet_time(&mut self, due: &Due) -> bool {
        let &Due { at, ref servers, others } = due;
        let every = by_clock(self.lans.heartbeats.every, self.sites[servers[0].index()].clock);
        let mut went = |from: &ServerId| {
            by_clock(self.lans.heartbeats.every, self.sites[from.index()].clock) == every
                && self.lans.heartbeats.next[from.index()] == Some(at)
                && self.lans.heartbeats.of(*from).all(|number| {
                    let audience = self.lans.heartbeats.audience(number, at);
                    audience.coming.is_none()
                        && audience.listening.is_empty()
                        && audience.silence == Silence::Interrupted
                        && audience.heard.0 + every >= at
                })
        };
        if self.observer.needs_heartbeats_in_order()
            || !servers.iter().all(&mut went)
            || servers.iter().any(|&from| self.node(from).heartbeat().is_none())
        {
            return false;
        }
        let next = self.queue.next_time_of(|event| !matches!(event, Event::Heartbeats));
        let quiet = next.map_or(self.end, |next| next.min(self.end)).since(at);
        let times = quiet.as_nanos() / every.as_nanos();
        if times < 2 {
            return false;
        }
        let all = Span::from_nanos(every.as_nanos() * times);
        for &from in servers {
            for number in self.lans.heartbeats.of(from) {
                self.lans.heartbeats.sent += 1;
                let audience = &mut self.lans.heartbeats.audiences[number];
                audience.heard = (audience.heard.0 + all, self.lans.heartbeats.sent);
                let lans = [self.sites[from.index()].lan, audience.place.0];
                self.lans.model.pass_again(lans, CONTROL, audience.peers.len() as u32, times);
                (0..times).for_each(|_| self.observer.heartbeats(at, from, &audience.peers));
            }
            self.plan_heartbeats(from, at + all, others);
        }
        true
    }

    /// A server's heartbeats leave, and the next ones are planned.
    pub(crate) fn beats(&mut self, from: ServerId, message: Message) {
        let now = self.now;
        for number in self.lans.heartbeats.of(from) {
            let audience = self.lans.heartbeats.audience(number, now);
            if audience.coming.is_some() {
                // They don't pile up where nothing gets through.
                self.may_be_missed(number);
                continue;
            }
            self.observer.heartbeats(now, from, &audience.peers);
            let lans = [self.sites[from.index()].lan, audience.place.0];
            let count = audience.peers.len() as u32;
            let mut sink = LanSink { queue: &mut self.queue, todo: &mut self.todo };
            let arrival = self.lans.model.pass_alike(now, lans, CONTROL, count, &mut sink);
            let is_regular =
                audience.listening.is_empty() && audience.silence == Silence::Interrupted;
            let arrival = match arrival {
                Some(at) if is_regular && at < audience.misses_at() => Arrival::Unnoticed(at),
                Some(at) => {
                    self.may_be_missed(number);
                    self.heartbeat_comes(number, at)
                }
                None => {
                    self.may_be_missed(number);
                    let token = FIRST_TOKEN + number as u32;
                    self.with_lans(|it, now, sink| {
                        it.start_alike(now, token, lans, CONTROL, count, sink);
                    });
                    Arrival::Unknown
                }
            };
            self.lans.heartbeats.sent += 1;
            let coming = Coming { message, number: self.lans.heartbeats.sent, arrival };
            self.lans.heartbeats.audiences[number].coming = Some(coming);
        }
        let at = now + by_clock(self.lans.heartbeats.every, self.sites[from.index()].clock);
        self.plan_heartbeats(from, at, self.events);
    }

    fn plan_heartbeats(&mut self, from: ServerId, at: Time, others: u64) {
        if self.lans.heartbeats.plan(from, at, others) {
            self.queue.push(at, Event::Heartbeats);
        }
    }

    fn heartbeat_comes(&mut self, number: usize, at: Time) -> Arrival {
        let event = Event::HeartbeatHeard { audience: number as u32 };
        Arrival::Event(self.queue.push_cancellable(at, event))
    }

    /// The next heartbeat to an audience does not leave in time, or there is more to it: an event stands for their
    /// timers.
    fn may_be_missed(&mut self, number: usize) {
        let audience = &mut self.lans.heartbeats.audiences[number];
        if audience.silence == Silence::Interrupted && !audience.hears_soon() {
            let ends = audience.misses_at();
            // Before all else that is due then: what it stands for was.
            audience.silence = Silence::Ends(self.queue.push_first(ends, Event::HeartbeatMissed));
            self.lans.heartbeats.silences.insert((ends, audience.heard.1, number));
        }
    }

    /// A heartbeat has reached an audience.
    pub(crate) fn heartbeat_is_heard(&mut self, number: usize) {
        let audience = &mut self.lans.heartbeats.audiences[number];
        let Some(coming) = audience.coming.take() else { return };
        let Coming { message, number: sent, .. } = coming;
        if let Silence::Ends(key) = std::mem::replace(&mut audience.silence, Silence::Interrupted) {
            self.queue.cancel(key);
            let silence = (audience.misses_at(), audience.heard.1, number);
            self.lans.heartbeats.silences.remove(&silence);
        }
        audience.heard = (self.now, sent);
        let (from, peers) = (audience.from, &audience.peers);
        let listening = std::mem::take(&mut audience.listening);
        let mut listening: Vec<_> = listening.into_iter().collect();
        if listening.len() > 1 {
            // As the sender's list has them.
            listening.sort_by_cached_key(|to| peers.iter().position(|peer| peer == to));
        }
        listening.retain(|&to| {
            let heeds = self.sites[to.index()].is_up() && self.node(to).heeds(from, &ANY);
            if heeds {
                self.received(Node::Server(from), Node::Server(to), message);
            } else {
                self.perform(to, Output::Disarm(Timer::Silence(from)));
            }
            heeds
        });
        self.lans.heartbeats.audiences[number].listening.extend(listening);
    }

    /// No heartbeat has come for too long: the timers run out that this event has stood for.
    pub(crate) fn heartbeat_is_missed(&mut self) {
        let Some((_, _, number)) = self.lans.heartbeats.silences.pop_first() else { return };
        let Audience { from, peers, silence, .. } = &mut self.lans.heartbeats.audiences[number];
        *silence = Silence::Unwatched;
        let timer = Timer::Silence(*from);
        for server in peers.clone() {
            let site = &self.sites[server.index()];
            if site.is_up() && !site.station.volatile.timers.contains_key(&timer) {
                // Before all else that is due: this event was.
                let key = self.queue.push_first(self.now, Event::Timer { server, timer });
                self.befalls(server, station::Event::TimerArmed(timer, key));
            }
        }
    }

    /// From now on a server is told of a peer's heartbeats, as one may change something.
    pub(crate) fn listens(&mut self, to: ServerId, from: ServerId) {
        if let Some(number) = self.lans.heartbeats.at(self.place(to), from) {
            let audience = self.lans.heartbeats.audience(number, self.now);
            audience.listening.insert(to);
            if let Some(Coming { message, number: sent, arrival: Arrival::Unnoticed(at) }) =
                audience.coming
            {
                let arrival = self.heartbeat_comes(number, at);
                let coming = Coming { message, number: sent, arrival };
                self.lans.heartbeats.audiences[number].coming = Some(coming);
            }
        }
    }

    /// Whether the event of its audience stands for a server's timer for a peer's silence, set to this time.
    pub(crate) fn waits_with_others(&mut self, to: ServerId, from: ServerId, until: Time) -> bool {
        let number = self.lans.heartbeats.at(self.place(to), from);
        number.is_some_and(|number| {
            let audience = self.lans.heartbeats.audience(number, self.now);
            audience.silence != Silence::Unwatched && audience.misses_at() == until
        })
    }

    fn place(&self, server: ServerId) -> Place {
        let site = &self.sites[server.index()];
        (site.lan, site.clock.to_bits())
    }

    /// A server has stopped: heartbeats on their way from it don't come.
    pub(crate) fn heartbeats_are_lost(&mut self, server: ServerId) {
        self.lans.heartbeats.end(server);
        for number in self.lans.heartbeats.of(server) {
            let coming = self.lans.heartbeats.audience(number, self.now).coming.take();
            match coming.map(|coming| coming.arrival) {
                Some(Arrival::Event(arrival)) => {
                    self.queue.cancel(arrival);
                }
                Some(Arrival::Unknown) => self.with_lans(|lans, now, sink| {
                    lans.cancel(now, FIRST_TOKEN + number as u32, sink);
                }),
                Some(Arrival::Unnoticed(_)) | None => {}
            }
            self.may_be_missed(number);
        }
    }
}
