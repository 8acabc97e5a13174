"""A SimPy model of three-departments.toml under the policy `patent`.

A client uploads a fax, and its server stores it and diagnoses itself. If no line is idle, the
server asks its peers once. It renders the fax, and hands it to the first peer that offered a line,
or else queues it for its own lines. After the line's turnaround, the sender dials and sends the
pages, and the result goes back to the client (docs/patent.md).

The model leaves out what this site never or hardly ever needs, which can only make it faster:

- Faults, retries, full disks, slow rendering and the timeout for the peers' answers.
- Competition for the LAN, whose utilisation is 0.015 %, and the size of control messages.
- The turnaround after sending, which only blocks incoming calls (docs/equipment.md).

Times are in seconds. Of the sources, "explain" is `faxsim explain` of the scenario, and "trace" is
its `faxsim trace --format story`, in which each step of a call always takes the same time.
"""

import random
import statistics
from collections.abc import Generator
from dataclasses import dataclass

import simpy

Process = Generator[simpy.Event, None, None]

FAXES_PER_HOUR = {"sales": 100, "legal": 20, "support": 10}  # the scenario
LINES = 2  # the scenario
MEAN_PAGES = 2  # explain: `count = { geometric = 2 }`
LAN_BITS_PER_S = 1e9 * 0.92  # explain: `rate` and `efficiency`
LAN_DELAY_S = 0.001  # explain: `delay`
DIAGNOSIS_S = 0.001  # explain: `diagnosis-time`
RENDERING_BITS_PER_S = 300e6  # explain: `imaging-rate`
TURNAROUND_S = 10.5  # explain: `turnaround-before-dial`
SETUP_S = 10.0  # explain: `setup-time`
HANDSHAKE_S = 12.39  # trace: from the answer to "starts sending"
PAGE_GAP_S = 1.15  # trace: the extra time of each page after the first
HANG_UP_S = 2.328  # trace: from "is delivered" to the result
BITMAP_BYTES = 256_608  # src/models/network/page/charts.rs: a page at standard resolution


@dataclass(frozen=True)
class Page:
    """A type of page."""

    encoded_bytes: int  # src/models/network/page/charts.rs: MMR at standard resolution
    sending_s: float  # trace: from "starts sending" until a first page "is confirmed"


# explain: `pages = ["itu1", "itu4", "itu5"]`
PAGES = [Page(12_016, 9.546), Page(45_877, 29.270), Page(20_350, 14.440)]


def transfer_time(size_bytes: int) -> float:
    """Returns the time that a fax takes over the LAN."""
    return LAN_DELAY_S + 8 * size_bytes / LAN_BITS_PER_S


class Server:
    """A fax server and its statistics."""

    def __init__(self, environment: simpy.Environment) -> None:
        self.environment = environment
        self.lines = simpy.Resource(environment, LINES)
        self.renderer = simpy.Resource(environment)
        self.peers: list[Server] = []
        self.sent = 0
        self.line_seconds = 0.0
        self.disk_bytes = 0
        self.disk_changed_at = 0.0
        self.disk_byte_seconds = 0.0

    def has_idle_line(self) -> bool:
        return self.lines.count < LINES

    def change_disk_use(self, change_bytes: int) -> None:
        now = self.environment.now
        self.disk_byte_seconds += self.disk_bytes * (now - self.disk_changed_at)
        self.disk_changed_at = now
        self.disk_bytes += change_bytes


class Site:
    """The three departments, and the statistics of their faxes."""

    def __init__(self, seed: int) -> None:
        self.environment = simpy.Environment()
        self.draws = random.Random(seed)
        self.servers = {name: Server(self.environment) for name in FAXES_PER_HOUR}
        for server in self.servers.values():
            server.peers = [peer for peer in self.servers.values() if peer is not server]
        self.asked = 0
        self.takeover_times: list[float] = []
        self.waits: list[float] = []
        self.delivery_times: list[float] = []
        self.result_times: list[float] = []

    def source(self, home: Server, faxes_per_hour: float, end: float) -> Process:
        """Submits faxes to a server at random times until `end`."""
        while True:
            yield self.environment.timeout(self.draws.expovariate(faxes_per_hour / 3600))
            if self.environment.now >= end:
                return
            self.environment.process(self.fax(home, self.draw_pages()))

    def draw_pages(self) -> list[Page]:
        pages = [self.draws.choice(PAGES)]
        while self.draws.random() >= 1 / MEAN_PAGES:
            pages.append(self.draws.choice(PAGES))
        return pages

    def fax(self, home: Server, pages: list[Page]) -> Process:
        """Follows a fax from its submission until its client has the result."""
        environment = self.environment
        submitted = environment.now
        bitmap_bytes = BITMAP_BYTES * len(pages)
        encoded_bytes = sum(page.encoded_bytes for page in pages)

        yield environment.timeout(transfer_time(bitmap_bytes))
        home.change_disk_use(bitmap_bytes)

        yield environment.timeout(DIAGNOSIS_S)
        diagnosed = environment.now
        sender = home
        if not home.has_idle_line():
            sender = yield from self.ask_peers(home)

        with home.renderer.request() as renderer:
            yield renderer
            yield environment.timeout(8 * bitmap_bytes / RENDERING_BITS_PER_S)
        home.change_disk_use(encoded_bytes - bitmap_bytes)
        rendered = environment.now

        if sender is not home:
            yield environment.timeout(transfer_time(encoded_bytes))
            sender.change_disk_use(encoded_bytes)
            self.takeover_times.append(environment.now - diagnosed)

        with sender.lines.request() as line:
            yield line
            seized = environment.now
            self.waits.append(seized - rendered)
            yield from self.call(pages, submitted)
            sender.line_seconds += environment.now - seized
            sender.sent += 1

        # The fax's own server keeps its copy until it has the result.
        if sender is not home:
            sender.change_disk_use(-encoded_bytes)
            yield environment.timeout(LAN_DELAY_S)
        home.change_disk_use(-encoded_bytes)
        yield environment.timeout(LAN_DELAY_S)
        self.result_times.append(environment.now - submitted)

    def ask_peers(self, home: Server) -> Generator[simpy.Event, None, Server]:
        """Returns the first peer that offers a line, or else `home`. An offer reserves nothing."""
        self.asked += 1
        # All peers are asked at once, so their answers arrive together, in the scenario's order.
        yield self.environment.timeout(LAN_DELAY_S + DIAGNOSIS_S)
        offers = [peer for peer in home.peers if peer.has_idle_line()]
        yield self.environment.timeout(LAN_DELAY_S)
        return offers[0] if offers else home

    def call(self, pages: list[Page], submitted: float) -> Process:
        """Sends a fax on a line that it already holds."""
        environment = self.environment
        yield environment.timeout(TURNAROUND_S)
        yield environment.timeout(SETUP_S + HANDSHAKE_S)
        yield environment.timeout(pages[0].sending_s)
        for page in pages[1:]:
            yield environment.timeout(PAGE_GAP_S + page.sending_s)
        self.delivery_times.append(environment.now - submitted)
        yield environment.timeout(HANG_UP_S)


def simulate(hours: int, seed: int) -> dict[str, float]:
    """Follows the faxes of `hours` to their end, and returns metrics as in docs/metrics.md."""
    length_s = hours * 3600
    site = Site(seed)
    for name, server in site.servers.items():
        site.environment.process(site.source(server, FAXES_PER_HOUR[name], length_s))
    site.environment.run()

    offered = len(site.result_times)
    metrics = {
        "offered": offered,
        "delivery_time.mean": statistics.fmean(site.delivery_times),
        "result_time.mean": statistics.fmean(site.result_times),
        "wait.mean": statistics.fmean(site.waits),
        "asked.share": site.asked / offered,
        "takeovers.share": len(site.takeover_times) / offered,
        "takeover_time.mean": statistics.fmean(site.takeover_times),
    }
    for name, server in site.servers.items():
        metrics[f"{name}.sent"] = server.sent
        metrics[f"{name}.lines_busy.share"] = server.line_seconds / (LINES * length_s)
        metrics[f"{name}.disk.mean"] = server.disk_byte_seconds / length_s
    return metrics
