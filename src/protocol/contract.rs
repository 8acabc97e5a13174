//! What makes a protocol: the one trait that all who run it know, and what it takes for granted.

use std::fmt::Debug;
use std::hash::Hash;

use super::interface::{Input, Outbox};
use super::message::{HandoverId, Message, Term};
use super::options::WaitsAt;
use super::parts::Part;
use super::setup::Setup;
use crate::ids::{JobId, ServerId};
use crate::units::Span;

/// A protocol: what the nodes of a system do. A node is a value, and [`step`](Protocol::step) is total: any input
/// in any state is legal, and one that no longer fits changes nothing. It knows no clock (it arms timers),
/// no dice (it asks its driver) and no sizes of documents, so that the same node runs in the simulator, in the
/// exhaustive search, in a replay and over real sockets.
///
/// Required is what makes the nodes, what they do, and what can be seen of them. The rest has defaults for nodes
/// that decide for themselves.
pub trait Protocol: Clone + Debug + Eq + Hash + Send + Sync + 'static {
    /// Its settings, which are the same for all nodes.
    type Settings: Clone + Send + Sync + 'static;

    /// The nodes without jobs: one for each server, in order, and the queue after them where
    /// [there is one](Assumptions::has_queue). Each is first given [`Input::Restarted`], as after any stop.
    fn nodes(settings: &Self::Settings, layout: &Layout<'_>) -> Vec<Self>;

    /// Takes one input, and puts what the node does about it into `out`, in order. After each step the node is its own
    /// journal: a restart finds it as it is then.
    fn step(&mut self, settings: &Self::Settings, input: Input, out: &mut impl Outbox);

    /// Facts about the node's state, for measures and laws.
    fn view(&self) -> View;

    /// What it assumes of its surroundings.
    fn assumptions(_: &Self::Settings) -> Assumptions {
        Assumptions::default()
    }

    /// How many documents wait for one of the node's own lines; `None` if servers have no queues of their own. Called
    /// after every step.
    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.view().waiting_for_line)
    }

    /// The next of these, with its priority, if it can be told. Where several servers share a trunk, the first of all of them gets
    /// the next channel. Servers that don't say take turns, unless their protocol [dials by priority](Assumptions::dials_by_priority).
    fn next_for_line(&self) -> Option<(u8, JobId)> {
        None
    }

    /// The peer that has the second copy of a job, as far as this node knows.
    fn counts_on(&self, _: JobId) -> Option<ServerId> {
        None
    }

    // For a dispatcher that works all servers like one (`Assumptions::one_dispatcher`).

    /// As [`Protocol::step`], for an input of this server.
    fn step_for(
        &mut self,
        settings: &Self::Settings,
        _: ServerId,
        input: Input,
        out: &mut impl Outbox,
    ) {
        self.step(settings, input, out);
    }

    /// As [`Protocol::view`], of what is at this server.
    fn view_of(&self, _: ServerId) -> View {
        self.view()
    }

    /// A part of a server, or with `None` the whole server, is about to fail.
    fn foresee(&mut self, _: ServerId, _: Option<Part>, _: &mut impl Outbox) {}

    // For a protocol with heartbeats (`Assumptions::heartbeat`). The defaults give the same outcomes, with more work.

    /// The heartbeat that the node would send now. With `Some`, a run sends it to all peers on the node's behalf, without a
    /// step, and a search has heartbeats arrive at once or never. Return `None` to get every heartbeat and its timer as an input.
    fn heartbeat(&self) -> Option<Message> {
        None
    }

    /// Whether this [heartbeat](Protocol::heartbeat) would do more here than restart the sender's silence timer.
    fn heeds(&self, _: ServerId, _: &Message) -> bool {
        true
    }

    // Only the exhaustive search calls what follows, to recognise equal states. The defaults are right for any protocol
    // with one copy.

    /// The same settings with all spans equal: a search has no clock, and states need not differ in spans alone.
    fn timeless(settings: Self::Settings) -> Self::Settings {
        settings
    }

    /// Whether the job's client deals with this node, as far as the node knows. With two [copies](Assumptions::copies), a search needs
    /// this and [`Protocol::counts_on`] to tell when a lost copy has been replaced; without them it may assume so too early.
    fn owns(&self, _: JobId) -> bool {
        true
    }

    /// Whether this message can be ignored for good, given that it changes nothing now. If it is a giver's **x** (void),
    /// `is_named` says whether another message on its way here names the same hand-over.
    fn stays_idle(
        &self,
        _: &Self::Settings,
        _from: ServerId,
        _: &Message,
        _is_named: bool,
    ) -> bool {
        false
    }

    /// The node is gone for good. It may become as it was at first.
    fn begin_anew(&mut self) {}

    /// The node has stopped. It may clear now what [`Input::Restarted`] clears first.
    fn forget(&mut self) {}

    /// The last round of this peer that it knows, if that serves only to recognise stale notices; 0 if it knows none.
    fn heard(&self, _peer: ServerId) -> HandoverId {
        0
    }

    /// Forgets the peer's [last round](Protocol::heard). No notice of that round or an earlier one can still arrive.
    fn forget_heard(&mut self, _peer: ServerId) {}

    /// Whether the result of a test call to this peer changes nothing here.
    fn ignores_call_to(&self, _peer: ServerId) -> bool {
        false
    }

    /// Whether a search may [renumber](Protocol::rounds_mut) rounds, in nodes and in messages.
    fn renumbers(&self) -> bool {
        false
    }

    /// Visits every round number in this node, whose own id is `own`, with the node that issued it. A search renumbers
    /// them, so a node may only compare round numbers and increment its own last one.
    fn rounds_mut(&mut self, _own: ServerId, _each: &mut impl FnMut(ServerId, &mut HandoverId)) {}

    /// As [`Protocol::rounds_mut`], read only.
    fn rounds(&self, own: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        self.clone().rounds_mut(own, &mut |of, round| each(of, round));
    }

    /// The last round number that it issued, if [`Protocol::rounds`] leaves it out: it is kept only to make the next one.
    fn last_round(&self) -> Option<HandoverId> {
        None
    }

    /// As [`Protocol::last_round`], to renumber it.
    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        None
    }

    // Where servers' ids [don't matter](Assumptions::names_matter), a search may swap two servers.

    /// Becomes a copy of `other` in which `name` has renamed all servers. Implement it together with [`Protocol::terms`].
    fn take_place_of(&mut self, _other: &Self, _name: &impl Fn(ServerId) -> ServerId) {}

    /// Visits the term of each job that this node knows. Of two terms with one number, that of the server with the higher
    /// id counts.
    fn terms(&self, _each: &mut impl FnMut(Term)) {}
}

/// What can be seen of a server from outside, for invariants and measures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// Jobs in the table.
    pub jobs: usize,
    /// Of these, jobs that peers have handed over.
    pub helping: usize,
    /// Of these, jobs that wait for a line.
    pub waiting_for_line: usize,
    /// Of these, jobs about which the peers are being asked.
    pub asking: usize,
    /// Of these, second copies of jobs of peers.
    pub mirrored: usize,
    /// Of these, received documents that a peer has as well, or alone, and that nobody looks at here.
    pub safe: usize,
    /// Offers to peers that still hold what they offered.
    pub promised: usize,
}

/// What a protocol's nodes are made for.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Layout<'a> {
    /// What each server is told, in order.
    pub servers: &'a [Setup],
    /// The server that each terminal deals with, by terminal; empty where nobody knows.
    pub homes: &'a [ServerId],
    /// Always false.
    #[deprecated(note = "this setting applies only to the `hardened` policy")]
    pub ask_in_turn: bool,
    /// Always [`WaitsAt::Home`].
    #[deprecated(note = "this setting applies only to the `hardened` policy")]
    pub waits_at: WaitsAt,
}

impl<'a> Layout<'a> {
    /// Of these servers and terminals.
    #[expect(deprecated, reason = "fields that programs may know")]
    pub const fn new(servers: &'a [Setup], homes: &'a [ServerId]) -> Self {
        Self { servers, homes, ask_in_turn: false, waits_at: WaitsAt::Home }
    }
}

/// What a protocol takes for granted of its surroundings, and what laws it promises to keep. By default: sessions and
/// clients as they are today, and servers that decide for themselves.
#[expect(clippy::struct_excessive_bools, reason = "each holds or not, whatever the others do")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Assumptions {
    /// A server hears what its sessions and calls know: that a transfer has ended or broken off, that a stopped peer
    /// refuses it, that a call broke with the last page unconfirmed. A document counts as stored when it is whole, and
    /// servers have journals.
    pub sessions_tell: bool,
    /// Clients go by a job's identity: a terminal keeps a document until it is accepted ([`Output::Accept`]), and takes
    /// the same document or result once.
    ///
    /// [`Output::Accept`]: super::Output::Accept
    pub clients_know_jobs: bool,
    /// Terminals with a list of servers turn to the first of it that takes jobs; otherwise always to the first.
    pub clients_go_on: bool,
    /// Clients look by themselves for what has come, and no server tells them.
    pub clients_look: bool,
    /// A document counts as accepted once it has come, whatever the server says.
    pub accepts_at_once: bool,
    /// Servers know that they have peers.
    pub knows_peers: bool,
    /// Servers that are peers are so in both directions.
    pub peers_are_mutual: bool,
    /// Each server hears from all its peers again and again, which costs much where these are many.
    pub watches_peers: bool,
    /// A server sends all its peers the same [heartbeat](Message::Heartbeat) so often, and is taken to be silent when so many in a row
    /// are missed.
    pub heartbeat: Option<(Span, u32)>,
    /// Messages between servers may be lost, doubled or late, and a server may be gone for good: random runs have all
    /// that.
    pub expects_losses: bool,
    /// All servers work from one queue and store, a node of its own after the last server.
    pub has_queue: bool,
    /// One node sees all servers without delay, and works them like one. It never fails.
    pub one_dispatcher: bool,
    /// Storages that hold a job before it is accepted.
    pub copies: u32,
    /// No facsimile gets a document twice, even where nobody can tell whether it has it.
    pub at_most_once: bool,
    /// Whatever waits at a server has a timer, or something under way that ends its wait.
    pub waits_end: bool,
    /// What servers do depends on their names, such as on the order of their peers. A search has less to look at where
    /// only takeovers with one number do.
    pub names_matter: bool,
    /// An idle line goes to the most urgent waiting job, among equals to the oldest, and the first job that the node acts on
    /// after [`Input::Usable`] is that one. Servers on a shared trunk then keep this order across all their queues, even without
    /// [`Protocol::next_for_line`].
    pub dials_by_priority: bool,
    /// The driver may hold a [dial](super::Output::Dial) back, until the fax's send window opens or its number is free. If the server
    /// stops, is drained or can't call any more meanwhile, the driver returns the fax with `Elapsed(Timer::Redial)`, which then means
    /// that no call was made. After a stop this comes before [`Input::Restarted`]. Otherwise such a fax ends like a broken call.
    pub takes_back_dials: bool,
    /// A server without disk space for a client's fax refers the client to a peer that has space. Heartbeats tell which peer has.
    pub refers_clients: bool,
    /// A client that gets the result of a fax while it is submitting the fax again aborts that upload.
    pub result_ends_upload: bool,
    /// A server without a living peer accepts faxes with fewer than [`copies`](Self::copies) copies.
    pub accepts_one_copy: bool,
    /// The optional invariants that searches and random runs check.
    pub guarantees: Guarantees,
}

/// Invariants that are checked only for protocols that declare them.
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is declared or not, whatever the others are"
)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guarantees {
    /// No call is made before a fax's `send-at`, or outside its `hours`.
    pub send_times: bool,
    /// A server calls at most `dials` times for a fax, however often it restarts. The count is reset when it receives the fax again.
    pub dial_limit: bool,
    /// A drain ends while peers can take the work.
    pub drains_end: bool,
    /// A lost copy is replaced once a healthy peer has space.
    pub restores_copies: bool,
    /// No fax starves for a line, a trunk or disk space that a reachable peer has to spare.
    pub shares_resources: bool,
}

impl Guarantees {
    /// None of them.
    pub const NONE: Self = Self::uniform(false);
    /// All of them.
    pub(crate) const ALL: Self = Self::uniform(true);

    const fn uniform(is_declared: bool) -> Self {
        Self {
            send_times: is_declared,
            dial_limit: is_declared,
            drains_end: is_declared,
            restores_copies: is_declared,
            shares_resources: is_declared,
        }
    }
}

impl Assumptions {
    /// The defaults.
    pub const DEFAULT: Self = Self {
        sessions_tell: true,
        clients_know_jobs: true,
        clients_go_on: true,
        clients_look: false,
        accepts_at_once: false,
        knows_peers: true,
        peers_are_mutual: false,
        watches_peers: false,
        heartbeat: None,
        expects_losses: false,
        has_queue: false,
        one_dispatcher: false,
        copies: 1,
        at_most_once: false,
        waits_end: false,
        names_matter: true,
        dials_by_priority: false,
        takes_back_dials: false,
        refers_clients: false,
        result_ends_upload: false,
        accepts_one_copy: false,
        guarantees: Guarantees::NONE,
    };
}

impl Default for Assumptions {
    fn default() -> Self {
        Self::DEFAULT
    }
}
