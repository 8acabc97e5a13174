#!/usr/bin/env python3
"""Times Linux TCP transfers through a shaped link that also carries random UDP traffic.

Writes one CSV row per transfer, and reports progress on standard error. Needs root and iproute2,
and takes about 15 minutes. All traffic stays in network namespaces that this script creates.
"""

import argparse
import csv
import ctypes
import os
import random
import select
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from types import FrameType

# Preamble and start delimiter (8), frame check sequence (4) and inter-frame gap (12).
FRAMING_BYTES = 24
MIN_FRAME_WIRE_BYTES = 84
FULL_FRAME_WIRE_BYTES = 1538
FULL_FRAME_WIRE_BITS = 8 * FULL_FRAME_WIRE_BYTES
FULL_DATAGRAM_BYTES = 1472
FRAME_NUMBER_BYTES = 8
QUEUE_FRAMES = 50
# With a bucket of one frame, every late timer would lower the link's rate.
BUCKET_FRAMES = 2

REAL_TIME_PRIORITY = 10
STOP_CHECK_INTERVAL_S = 0.1
TRANSFER_TIMEOUT_S = 300
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)

# Set by a signal or by a failed series. Each thread then removes its namespaces and ends.
STOP = threading.Event()


class RigError(Exception):
    """The recording cannot be completed."""


class Placement(StrEnum):
    """Where the shaped queue is.

    A queue on the sending host slows TCP directly (TCP Small Queues) and tells it of each drop.
    A queue in a router does neither.
    """

    ROUTER = "router"
    SENDER = "sender"


@dataclass(frozen=True)
class Series:
    """Transfers of one size at one rate, repeated at each load."""

    rate_bit_s: int
    size_bytes: int
    loads: tuple[float, ...]
    transfers_per_load: int


LOADS = (0, 0.3, 0.5, 0.8, 0.9, 0.95)
ALL_SERIES = (
    Series(rate_bit_s=10_000_000, size_bytes=190_000, loads=LOADS, transfers_per_load=31),
    Series(rate_bit_s=10_000_000, size_bytes=1_000_000, loads=LOADS, transfers_per_load=11),
    Series(rate_bit_s=250_000, size_bytes=190_000, loads=(0, 0.5, 0.9), transfers_per_load=3),
)


@dataclass(frozen=True)
class Transfer:
    """The settings and the result of one transfer."""

    placement: Placement
    rate_bit_s: int
    load: float
    offered_load: float
    lost_share: float
    size_bytes: int
    seconds: float


@dataclass(frozen=True)
class Timing:
    """The duration of one transfer, and the numbers of the UDP frames sent during it."""

    seconds: float
    frames: range


@dataclass(frozen=True)
class Interface:
    """One end of a veth pair."""

    name: str
    address: str
    mac: str


SENDER = Interface("sender", "192.0.2.2", "02:00:00:00:00:01")
ROUTER_IN = Interface("router-in", "192.0.2.1", "02:00:00:00:00:02")
ROUTER_OUT = Interface("router-out", "198.51.100.1", "02:00:00:00:00:03")
RECEIVER = Interface("receiver", "198.51.100.2", "02:00:00:00:00:04")


@dataclass(frozen=True)
class Network:
    """The names of the three namespaces of one link."""

    sender: str
    router: str
    receiver: str


def report(message: str) -> None:
    """Writes a line to standard error in one call, so that threads do not mix their lines."""
    sys.stderr.write(f"{message}\n")


def run(command: str) -> None:
    """Runs a command in its own session, so that Ctrl-C cannot interrupt the clean-up."""
    result = subprocess.run(
        command.split(), capture_output=True, text=True, check=False, start_new_session=True
    )
    if result.returncode != 0:
        raise RigError(f"`{command}` failed: {result.stderr.strip()}")


def switch_namespace(descriptor: int) -> None:
    if LIBC.setns(descriptor, CLONE_NEWNET) != 0:
        raise RigError(f"cannot enter a network namespace: {os.strerror(ctypes.get_errno())}")


@contextmanager
def inside(namespace: str) -> Iterator[None]:
    """Moves the calling thread into a namespace. Sockets that it opens there stay there."""
    with (
        open("/proc/thread-self/ns/net", "rb") as original,
        open(f"/run/netns/{namespace}", "rb") as target,
    ):
        switch_namespace(target.fileno())
        try:
            yield
        finally:
            switch_namespace(original.fileno())


def set_ipv4_option(namespace: str, option: str, value: int) -> None:
    with inside(namespace):
        Path("/proc/sys/net/ipv4", option).write_text(str(value))


def configure_interface(namespace: str, interface: Interface, peer: Interface) -> None:
    ip = f"ip -netns {namespace}"
    device = f"dev {interface.name}"
    # One segment per packet turns segmentation offload off, so the queue sees single frames.
    run(f"{ip} link set {device} address {interface.mac} gso_max_segs 1")
    run(f"{ip} address add {interface.address}/24 {device}")
    run(f"{ip} link set {device} up")
    # A full queue could drop ARP packets.
    run(f"{ip} neighbour add {peer.address} lladdr {peer.mac} {device} nud permanent")


def attach_host(host: str, interface: Interface, router: str, gateway: Interface) -> None:
    peer = f"peer name {gateway.name} netns {router}"
    run(f"ip -netns {host} link add name {interface.name} type veth {peer}")
    configure_interface(host, interface, gateway)
    configure_interface(router, gateway, interface)
    run(f"ip -netns {host} route add default via {gateway.address}")
    # Otherwise each connection would start with what earlier ones learned about the path.
    set_ipv4_option(host, "tcp_no_metrics_save", 1)


def shape_link(namespace: str, interface: Interface, rate_bit_s: int) -> None:
    add_qdisc = f"tc -netns {namespace} qdisc add dev {interface.name}"
    rate = f"rate {rate_bit_s}bit overhead {FRAMING_BYTES} mpu {MIN_FRAME_WIRE_BYTES}"
    bucket_bytes = BUCKET_FRAMES * FULL_FRAME_WIRE_BYTES
    # tbf requires a limit in bytes, which the pfifo then replaces with one in frames.
    limit_bytes = QUEUE_FRAMES * FULL_FRAME_WIRE_BYTES
    run(f"{add_qdisc} root handle 1: tbf {rate} burst {bucket_bytes} limit {limit_bytes}")
    run(f"{add_qdisc} parent 1:1 pfifo limit {QUEUE_FRAMES}")


def create_namespace(stack: ExitStack, role: str) -> str:
    """Creates a namespace, which is removed when `stack` closes, and returns its name."""
    namespace = f"faxsim-lan-{uuid.uuid4().hex[:12]}-{role}"
    run(f"ip netns add {namespace}")
    stack.callback(run, f"ip netns delete {namespace}")
    # IPv6 would add its own router solicitations to the queue.
    with inside(namespace):
        disable_ipv6 = Path("/proc/sys/net/ipv6/conf/default/disable_ipv6")
        if disable_ipv6.exists():
            disable_ipv6.write_text("1")
    return namespace


def create_network(stack: ExitStack, placement: Placement, rate_bit_s: int) -> Network:
    network = Network(
        sender=create_namespace(stack, "sender"),
        router=create_namespace(stack, "router"),
        receiver=create_namespace(stack, "receiver"),
    )
    attach_host(network.sender, SENDER, network.router, ROUTER_IN)
    attach_host(network.receiver, RECEIVER, network.router, ROUTER_OUT)
    set_ipv4_option(network.router, "ip_forward", 1)
    if placement is Placement.ROUTER:
        shape_link(network.router, ROUTER_OUT, rate_bit_s)
    else:
        shape_link(network.sender, SENDER, rate_bit_s)
    return network


def open_socket(stack: ExitStack, namespace: str, kind: socket.SocketKind) -> socket.socket:
    with inside(namespace):
        return stack.enter_context(socket.socket(socket.AF_INET, kind))


def open_reno_socket(stack: ExitStack, namespace: str) -> socket.socket:
    opened = open_socket(stack, namespace, socket.SOCK_STREAM)
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"reno")
    opened.setblocking(False)
    return opened


def open_udp_sink(stack: ExitStack, network: Network) -> socket.socket:
    sink = open_socket(stack, network.receiver, socket.SOCK_DGRAM)
    sink.bind((RECEIVER.address, 0))
    sink.setblocking(False)
    return sink


def open_udp_source(stack: ExitStack, network: Network, sink: socket.socket) -> socket.socket:
    source = open_socket(stack, network.sender, socket.SOCK_DGRAM)
    source.connect(sink.getsockname())
    return source


class OtherTraffic:
    """Sends full UDP frames at the times of a Poisson process, while its owner waits.

    Each frame carries its number, so that a loss counts for the time when the frame was sent.
    """

    def __init__(
        self, source: socket.socket, sink: socket.socket, frames_per_s: float, seed: str
    ) -> None:
        self.frames_sent = 0
        self.worst_lateness_s = 0.0
        self._source = source
        self._sink = sink
        self._received_frames: set[int] = set()
        self._frames_per_s = frames_per_s
        self._random = random.Random(seed)
        self._next_frame_at = time.monotonic() + self._draw_gap_s()

    def wait(
        self, readers: list[socket.socket], writers: list[socket.socket]
    ) -> list[socket.socket]:
        """Waits until a socket is ready or a frame is due, and returns the ready sockets."""
        if STOP.is_set():
            raise RigError("the recording was interrupted")
        until_next_frame_s = max(0.0, self._next_frame_at - time.monotonic())
        timeout_s = min(until_next_frame_s, STOP_CHECK_INTERVAL_S)
        # poll and epoll would round the timeout up to a millisecond, which is almost a frame.
        readable, writable, _ = select.select(readers, writers, [], timeout_s)
        self._send_due_frames()
        self._receive_frames()
        return readable + writable

    def run_for(self, duration_s: float) -> None:
        end = time.monotonic() + duration_s
        while time.monotonic() < end:
            self.wait([], [])

    def lost_share(self, frames: range) -> float:
        """Returns the fraction of these frames that has not arrived, or 0 if there are none."""
        if not frames:
            return 0.0
        lost_frames = set(frames) - self._received_frames
        return len(lost_frames) / len(frames)

    def _draw_gap_s(self) -> float:
        if self._frames_per_s == 0:
            return float("inf")
        return self._random.expovariate(self._frames_per_s)

    def _send_due_frames(self) -> None:
        now = time.monotonic()
        while self._next_frame_at <= now:
            number = self.frames_sent.to_bytes(FRAME_NUMBER_BYTES)
            self._source.send(number.ljust(FULL_DATAGRAM_BYTES, b"\0"))
            self.frames_sent += 1
            lateness_s = time.monotonic() - self._next_frame_at
            self.worst_lateness_s = max(self.worst_lateness_s, lateness_s)
            self._next_frame_at += self._draw_gap_s()

    def _receive_frames(self) -> None:
        """Empties the sink, whose overflow would look like a loss on the link."""
        while True:
            try:
                number = self._sink.recv(FRAME_NUMBER_BYTES)
            except BlockingIOError:
                return
            self._received_frames.add(int.from_bytes(number))


def transfer_bytes(
    stack: ExitStack,
    client: socket.socket,
    listener: socket.socket,
    size_bytes: int,
    traffic: OtherTraffic,
) -> None:
    """Connects and sends, and returns when the receiver has read the last byte."""
    deadline = time.monotonic() + TRANSFER_TIMEOUT_S
    unsent = memoryview(bytes(size_bytes))
    missing_bytes = size_bytes
    reader = listener
    # The connection completes in the background, and `send` raises the error if it fails.
    client.connect_ex(listener.getsockname())
    while missing_bytes > 0:
        if time.monotonic() > deadline:
            raise RigError(f"a transfer of {size_bytes} bytes took over {TRANSFER_TIMEOUT_S} s")
        writers = [client] if unsent else []
        ready = traffic.wait([reader], writers)
        if client in ready:
            sent_bytes = client.send(unsent)
            unsent = unsent[sent_bytes:]
        if listener in ready:
            reader, _ = listener.accept()
            stack.enter_context(reader)
        elif reader in ready:
            missing_bytes -= len(reader.recv(missing_bytes))


def time_transfer(network: Network, size_bytes: int, traffic: OtherTraffic) -> Timing:
    with ExitStack() as stack:
        listener = open_reno_socket(stack, network.receiver)
        listener.bind((RECEIVER.address, 0))
        listener.listen()
        client = open_reno_socket(stack, network.sender)
        frames_before = traffic.frames_sent
        start = time.monotonic()
        transfer_bytes(stack, client, listener, size_bytes, traffic)
        seconds = time.monotonic() - start
    return Timing(seconds=seconds, frames=range(frames_before, traffic.frames_sent))


def settling_time_s(rate_bit_s: int, load: float) -> float:
    """Returns twice the mean time in which a full queue drains at this load."""
    idle_bit_s = rate_bit_s * (1 - load)
    return 2 * QUEUE_FRAMES * FULL_FRAME_WIRE_BITS / idle_bit_s


def measure_load(placement: Placement, series: Series, load: float, seed: int) -> list[Transfer]:
    """Measures the transfers of a series at one load, on a new link."""
    label = f"{series.rate_bit_s} bit/s, {series.size_bytes} bytes, load {load}"
    transfers = []
    with ExitStack() as stack:
        network = create_network(stack, placement, series.rate_bit_s)
        sink = open_udp_sink(stack, network)
        source = open_udp_source(stack, network, sink)
        frames_per_s = load * series.rate_bit_s / FULL_FRAME_WIRE_BITS
        # The seed leaves out the placement, so that both get the same UDP traffic.
        traffic = OtherTraffic(source, sink, frames_per_s, f"{seed}, {label}")
        pause_s = settling_time_s(series.rate_bit_s, load)
        traffic.run_for(pause_s)
        for _ in range(series.transfers_per_load):
            timing = time_transfer(network, series.size_bytes, traffic)
            # The pause also lets the frames that are still queued arrive before losses are counted.
            traffic.run_for(pause_s)
            offered_bits = len(timing.frames) * FULL_FRAME_WIRE_BITS
            transfer = Transfer(
                placement=placement,
                rate_bit_s=series.rate_bit_s,
                load=load,
                offered_load=offered_bits / (series.rate_bit_s * timing.seconds),
                lost_share=traffic.lost_share(timing.frames),
                size_bytes=series.size_bytes,
                seconds=timing.seconds,
            )
            transfers.append(transfer)
    lateness_ms = 1000 * traffic.worst_lateness_s
    report(f"{placement} queue, {label}: UDP frames were at most {lateness_ms:.1f} ms late")
    return transfers


def measure_series(series: Series, seed: int) -> list[Transfer]:
    transfers = []
    for placement in Placement:
        for load in series.loads:
            transfers.extend(measure_load(placement, series, load, seed))
    return transfers


def measure_all_series(seed: int) -> list[Transfer]:
    """Measures the series in parallel, and stops all of them if one fails."""
    with ThreadPoolExecutor(len(ALL_SERIES)) as pool:
        try:
            futures = [pool.submit(measure_series, series, seed) for series in ALL_SERIES]
            for future in as_completed(futures):
                future.result()
        finally:
            STOP.set()
    transfers = []
    for future in futures:
        transfers.extend(future.result())
    return transfers


def write_csv(path: Path, transfers: list[Transfer]) -> None:
    with path.open("w", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(
            ["queue", "rate_bit_s", "load", "offered_load", "lost_share", "bytes", "seconds"]
        )
        for transfer in transfers:
            writer.writerow(
                [
                    transfer.placement,
                    transfer.rate_bit_s,
                    transfer.load,
                    f"{transfer.offered_load:.4f}",
                    f"{transfer.lost_share:.4f}",
                    transfer.size_bytes,
                    f"{transfer.seconds:.4f}",
                ]
            )


def raise_priority() -> None:
    """Asks for real-time scheduling, which threads inherit if they start later."""
    try:
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(REAL_TIME_PRIORITY))
    except PermissionError:
        report("warning: real-time priority is not permitted, so keep the machine idle")


def request_stop(_signal_number: int, _frame: FrameType | None) -> None:
    STOP.set()


def check_requirements(output: Path) -> None:
    if os.geteuid() != 0:
        raise RigError("creating network namespaces needs root")
    for program in ("ip", "tc"):
        if shutil.which(program) is None:
            raise RigError(f"`{program}` was not found; install iproute2")
    if output.is_dir() or not output.parent.is_dir():
        raise RigError(f"--output must name a file in an existing folder, not {output}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--output",
        type=Path,
        default=Path(__file__).with_name("transfers.csv"),
        help="the file to write after the last transfer (default: transfers.csv beside the script)",
    )
    parser.add_argument(
        "--seed", type=int, default=1, help="the seed of the UDP traffic (default: 1)"
    )
    return parser.parse_args()


def main() -> None:
    arguments = parse_arguments()
    for signal_number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(signal_number, request_stop)
    try:
        check_requirements(arguments.output)
        raise_priority()
        report(f"recording on Linux {os.uname().release}")
        write_csv(arguments.output, measure_all_series(arguments.seed))
    except (RigError, OSError) as error:
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main()
