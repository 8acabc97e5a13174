"""A queueing model of faxsim's policies, written from their descriptions.

These are in docs/policies.md, docs/keys.md and the module comments of src/protocol.
The model covers outgoing faxes without failures, where messages and rendering take no time.
It must stay independent of faxsim's code, so that the two do not share a bug.

The manual leaves some details open. Those marked "Observed" follow faxsim's output, and those
marked "Assumed" are the model's own reading. One rule is not independent: the times at which the
queued faxes of `hardened` ask again were taken from faxsim's code.

A server's number is its index in the list of servers. Times are in seconds, unless a name ends
in `_ns`: `ranked` computes in whole nanoseconds, so that equal costs tie exactly.
"""

import heapq
import itertools
import random
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial

SECOND_NS = 1_000_000_000
DEFAULT_PRIORITY = 127
ASK_AGAIN_AFTER = 60.0
# Under `hardened`, a long queue asks about as often as this number of faxes would.
ASKING_FAXES = 10
GOSSIP_EVERY = 30.0


@dataclass(eq=False)
class Fax:
    """An outgoing fax. The simulation sets `sender` and `wait`, unless it rejects the fax."""

    submitted: float
    home: int
    duration: float
    priority: int = DEFAULT_PRIORITY
    # The server to choose where a policy leaves a tie to chance. It cannot override a rule.
    tie_breaker: int | None = None
    sender: int | None = None
    wait: float | None = None
    # While it is queued under `hardened`: when it next asks the peers, and the intervals it skips.
    asks_at: float | None = None
    skipped_intervals: int = 0


def first_in(queue: list[Fax]) -> Fax:
    """Returns the next fax of a queue, by priority and then age."""
    return min(queue, key=lambda fax: (fax.priority, fax.submitted))


@dataclass
class Load:
    """A server's idle lines and queue length, either actual or as a peer estimates them."""

    idle_lines: int
    waiting: int

    def add_fax(self) -> None:
        """Counts one more fax, which takes an idle line or else joins the queue."""
        if self.idle_lines:
            self.idle_lines -= 1
        else:
            self.waiting += 1


@dataclass(eq=False)
class Server:
    """A fax server's configuration and state."""

    lines: int
    peers: list[int]
    lan: int = 0
    own_lines: int = 0
    incoming_only: int = 0
    waiting_room: int | None = None
    call_cost_ns: int = 0
    busy_lines: int = 0
    # The position in `peers` at which `round-robin` continues.
    next_turn: int = 0
    # The last report of each peer. `ranked` adds the faxes handed to that peer since.
    reports: dict[int, Load] = field(default_factory=dict)
    queue: list[Fax] = field(default_factory=list)

    @property
    def sending_lines(self) -> int:
        """The number of lines that can send."""
        return self.lines - self.incoming_only

    @property
    def idle_lines(self) -> int:
        """The number of lines that can send and are not in a call."""
        return self.sending_lines - self.busy_lines

    @property
    def spare_lines(self) -> int:
        """The number of idle lines that `patent` and `hardened` offer to peers."""
        return max(0, self.idle_lines - self.own_lines)

    @property
    def has_queue_space(self) -> bool:
        """Whether the queue can hold another fax."""
        return self.waiting_room is None or len(self.queue) < self.waiting_room

    @property
    def accepts_fax(self) -> bool:
        """Whether the server has an idle line or queue space."""
        return self.idle_lines > 0 or self.has_queue_space

    def load(self) -> Load:
        """Returns a snapshot of the server's load, in which idle `own-lines` count as idle."""
        # Observed for `gossip`. Under `ranked`, the manual gives `own-lines` no effect.
        return Load(self.idle_lines, len(self.queue))


@dataclass(frozen=True)
class RankedSettings:
    """The keys of `[settings.ranked]`."""

    tell_every_ns: int = 30 * SECOND_NS
    call_time_ns: int = 60 * SECOND_NS
    hand_over_time_ns: int = 5 * SECOND_NS


@dataclass(frozen=True)
class Policy:
    """A policy with its selection strategy and settings."""

    name: str
    strategy: str = ""
    waits_at_shortest_queue: bool = False
    waiting_threshold: int = 0
    # The number of peers that `d-peers` asks: the key `d`.
    sample_size: int = 2
    probes: int = 3
    ranked: RankedSettings = RankedSettings()

    @property
    def full_name(self) -> str:
        """The policy's name in a scenario, such as `hardened/nearest`."""
        return f"{self.name}/{self.strategy}" if self.strategy else self.name


@dataclass(frozen=True, order=True)
class Event:
    """A scheduled action. Simultaneous events run in the order in which they were scheduled."""

    time: float
    sequence: int
    action: Callable[[], None] = field(compare=False)


class Simulation:
    """One run of a policy on a set of servers, whose state it changes."""

    def __init__(self, servers: list[Server], policy: Policy, seed: int = 0) -> None:
        self.servers = servers
        self.policy = policy
        self.random = random.Random(seed)
        self.now = 0.0
        self.events: list[Event] = []
        self.sequence = itertools.count()
        self.shared_queue: list[Fax] = []

    def run(self, faxes: list[Fax]) -> None:
        """Sets `sender` and `wait` of every fax that is not rejected."""
        for fax in faxes:
            self.schedule(fax.submitted, partial(self.submit, fax))
        if self.policy.name == "ranked":
            self.send_reports(self.policy.ranked.tell_every_ns / SECOND_NS)
        elif self.policy.strategy == "gossip":
            self.send_reports(GOSSIP_EVERY)
        while self.events:
            event = heapq.heappop(self.events)
            self.now = event.time
            event.action()

    def schedule(self, delay: float, action: Callable[[], None]) -> None:
        """Schedules `action` for `delay` seconds from now."""
        heapq.heappush(self.events, Event(self.now + delay, next(self.sequence), action))

    def send_reports(self, interval: float) -> None:
        """Tells each server its peers' loads, now and every `interval` while faxes remain."""
        for server in self.servers:
            for peer in server.peers:
                server.reports[peer] = self.servers[peer].load()
        if self.events:
            self.schedule(interval, partial(self.send_reports, interval))

    def submit(self, fax: Fax) -> None:
        """Routes a new fax according to the policy."""
        home = self.servers[fax.home]
        name = self.policy.name
        if name in ("shared-queue", "ideal-pool"):
            self.submit_to_pool(fax)
        elif name == "ranked":
            self.place(fax, self.rank(fax))
        elif name == "conventional" or home.idle_lines:
            self.place(fax, fax.home)
        elif name == "static-proxy":
            # The first peer serves as the proxy.
            self.place(fax, self.first_to_accept(fax, home.peers[:1]))
        elif name == "ordered-list":
            self.place(fax, self.first_to_accept(fax, home.peers))
        elif name in ("patent", "hardened"):
            self.place(fax, self.negotiate(fax))
            if name == "hardened":
                self.follow_inquiry(fax)
        else:
            raise ValueError(f"the model has no policy named {name!r}")

    # Shared queue and ideal pool

    def submit_to_pool(self, fax: Fax) -> None:
        """Sends a fax from any server with an idle line, or adds it to the shared queue."""
        idle_lines: dict[int, int] = {}
        for number, server in enumerate(self.servers):
            if server.idle_lines:
                idle_lines[number] = server.idle_lines
        if not idle_lines:
            if self.has_shared_queue_space():
                self.shared_queue.append(fax)
        elif self.policy.name == "shared-queue":
            costs = {number: -count for number, count in idle_lines.items()}
            self.dial(fax, self.cheapest(fax, costs))
        elif fax.home in idle_lines:
            self.dial(fax, fax.home)
        else:
            first_in_file = min(idle_lines)
            self.dial(fax, first_in_file)

    def has_shared_queue_space(self) -> bool:
        """Returns whether the shared queue is shorter than the sum of the waiting rooms."""
        places = 0
        for server in self.servers:
            if server.waiting_room is None:
                return True
            places += server.waiting_room
        return len(self.shared_queue) < places

    # Overflow without negotiation

    def first_to_accept(self, fax: Fax, peers: list[int]) -> int:
        """Returns the first of `peers` that accepts a fax, or else the fax's own server."""
        for peer in peers:
            if self.servers[peer].accepts_fax:
                return peer
        return fax.home

    def rank(self, fax: Fax) -> int:
        """Returns the server at which `ranked` places a fax, and updates the reports it used.

        Assumed: a peer keeps a fax that it accepts, and does not rank it again.
        """
        home = self.servers[fax.home]
        while costs := self.ranked_costs_ns(fax):
            # Among equal costs, `min` returns the first.
            chosen = min(costs, key=costs.__getitem__)
            if chosen == fax.home:
                return chosen
            if self.servers[chosen].accepts_fax:
                home.reports[chosen].add_fax()
                return chosen
            del home.reports[chosen]
        # The fax's own server is full, and will reject it.
        return fax.home

    def ranked_costs_ns(self, fax: Fax) -> dict[int, int]:
        """Returns the cost of each candidate for a fax, in the order that settles a tie.

        Assumed: a peer is no candidate while its report is forgotten. A report does not reveal
        that a queue is full, so such a peer is a candidate until it rejects a fax.
        """
        home = self.servers[fax.home]
        loads: dict[int, Load] = {}
        if home.accepts_fax:
            loads[fax.home] = home.load()
        for peer in home.peers:
            if peer in home.reports:
                loads[peer] = home.reports[peer]

        costs: dict[int, int] = {}
        for number, load in loads.items():
            server = self.servers[number]
            # Assumed: a server that cannot send is no candidate, because its wait has no end.
            if not server.sending_lines:
                continue
            costs[number] = self.expected_wait_ns(server, load) + server.call_cost_ns
            if number != fax.home:
                costs[number] += self.policy.ranked.hand_over_time_ns
        return costs

    def expected_wait_ns(self, server: Server, load: Load) -> int:
        """Returns the wait that `ranked` expects for one more fax at `server`, rounded down."""
        if load.idle_lines:
            return 0
        return self.policy.ranked.call_time_ns * (load.waiting + 1) // server.sending_lines

    # Negotiation under `patent` and `hardened`

    def negotiate(self, fax: Fax) -> int:
        """Returns the server at which to place a fax whose own server has no idle line."""
        home = self.servers[fax.home]
        threshold = self.policy.waiting_threshold
        if len(home.queue) < threshold:
            return fax.home
        asked = self.peers_to_ask(home)
        offers: list[int] = []
        for peer in asked:
            server = self.servers[peer]
            if server.spare_lines or len(server.queue) < threshold:
                offers.append(peer)
        if offers:
            return self.select(fax, offers)
        return self.choose_queue(fax, asked)

    def choose_queue(self, fax: Fax, asked: list[int]) -> int:
        """Returns the server at which a fax waits if none of the `asked` peers offers."""
        home = self.servers[fax.home]
        with_space = [peer for peer in asked if self.servers[peer].has_queue_space]
        if not with_space:
            return fax.home
        if self.policy.waits_at_shortest_queue:
            lengths = {peer: len(self.servers[peer].queue) for peer in with_space}
            if min(lengths.values()) < len(home.queue):
                return self.cheapest(fax, lengths)
        if self.policy.name == "patent" and not home.has_queue_space:
            return self.select(fax, with_space)
        return fax.home

    def follow_inquiry(self, fax: Fax) -> None:
        """Decides which fax asks next under `hardened`, after `fax` has asked the peers."""
        home = self.servers[fax.home]
        if fax in home.queue:
            is_first = fax is first_in(home.queue)
            fax.skipped_intervals = 0 if is_first else (len(home.queue) - 1) // ASKING_FAXES
            self.ask_after(ASK_AGAIN_AFTER * (1 + fax.skipped_intervals), fax)
        elif fax.sender is not None:
            self.let_first_ask(home)

    def let_first_ask(self, server: Server) -> None:
        """Makes the first fax in a server's queue, if any, ask the peers at once."""
        if server.queue:
            self.ask_after(0, first_in(server.queue))

    def ask_after(self, delay: float, fax: Fax) -> None:
        """Sets the time at which a fax next asks the peers, in place of any earlier setting."""
        fax.asks_at = self.now + delay
        self.schedule(delay, partial(self.ask_again, fax))

    def ask_again(self, fax: Fax) -> None:
        """Moves a fax that still waits at its own server to a peer's line, or asks again later."""
        home = self.servers[fax.home]
        if fax not in home.queue or fax.asks_at != self.now:
            return
        offers = [peer for peer in self.peers_to_ask(home) if self.servers[peer].spare_lines]
        if offers:
            home.queue.remove(fax)
            self.dial(fax, self.select(fax, offers))
        self.follow_inquiry(fax)

    def peers_to_ask(self, home: Server) -> list[int]:
        """Returns the peers that `home` asks for an offer, in random order."""
        shuffled = self.random.sample(home.peers, len(home.peers))
        if self.policy.strategy == "gossip":
            return [peer for peer in shuffled if home.reports[peer].idle_lines]
        if self.policy.strategy == "d-peers":
            return shuffled[: self.policy.sample_size]
        if self.policy.strategy == "threshold":
            return shuffled[: self.policy.probes]
        return shuffled

    def select(self, fax: Fax, offers: list[int]) -> int:
        """Returns the peer that the selection strategy chooses among `offers`."""
        home = self.servers[fax.home]
        costs = {peer: self.strategy_cost(home, peer) for peer in offers}
        chosen = self.cheapest(fax, costs)
        home.next_turn = home.peers.index(chosen) + 1
        return chosen

    def strategy_cost(self, home: Server, peer: int) -> float:
        """Returns the selection strategy's rating of a peer. The lowest is the best."""
        strategy = self.policy.strategy
        server = self.servers[peer]
        position = home.peers.index(peer)
        if strategy == "nearest":
            return 0 if server.lan == home.lan else 1
        if strategy in ("most-free", "d-peers"):
            return -server.spare_lines
        if strategy == "gossip":
            return -home.reports[peer].idle_lines
        if strategy == "least-loaded":
            # Observed: `own-lines` count as busy, and receive-only lines do not count.
            return -server.spare_lines / server.sending_lines
        if strategy == "round-robin":
            return (position - home.next_turn) % len(home.peers)
        if strategy == "listed-order":
            return position
        if strategy in ("first-offer", "random", "threshold"):
            # Messages take no time, so any offer can be the first.
            return 0
        raise ValueError(f"the model has no selection strategy named {strategy!r}")

    # Steps that the policies share

    def cheapest(self, fax: Fax, costs: Mapping[int, float]) -> int:
        """Returns the server with the lowest cost. The fax's tie breaker or chance decides ties."""
        lowest = min(costs.values())
        tied = [number for number, cost in costs.items() if cost == lowest]
        if fax.tie_breaker in tied:
            return fax.tie_breaker
        return self.random.choice(tied)

    def place(self, fax: Fax, server_number: int) -> None:
        """Sends a fax from a server or queues it there. A full server rejects the fax."""
        server = self.servers[server_number]
        if server.idle_lines:
            self.dial(fax, server_number)
        elif server.has_queue_space:
            server.queue.append(fax)

    def dial(self, fax: Fax, server_number: int) -> None:
        """Starts a fax's call on an idle line of a server."""
        self.servers[server_number].busy_lines += 1
        fax.sender = server_number
        fax.wait = self.now - fax.submitted
        self.schedule(fax.duration, partial(self.hang_up, fax, server_number))

    def hang_up(self, sent: Fax, server_number: int) -> None:
        """Ends a call, and gives its line to the next waiting fax."""
        server = self.servers[server_number]
        server.busy_lines -= 1
        queue = server.queue or self.shared_queue
        if queue:
            fax = first_in(queue)
            queue.remove(fax)
            self.dial(fax, server_number)
        if self.policy.name == "hardened":
            if server.queue and first_in(server.queue).skipped_intervals:
                self.let_first_ask(server)
            if sent.home != server_number:
                self.let_first_ask(self.servers[sent.home])
