"""Compares faxsim with the queueing model in reference.py, fax by fax, on generated sites.

    python3 -B tests/references/policies/replay.py target/release/faxsim --sites 4 --policy ranked

A run is one policy on one site. It agrees if every fax has the same sender in both programs and,
within 1 ms, the same wait. The model takes faxsim's choice only where a policy leaves a tie open.

The exit code is 0 if all runs agree, 1 if any differs, and 2 if the command line is invalid or
faxsim fails.
"""

import argparse
import copy
import csv
import json
import math
import random
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from reference import (
    DEFAULT_PRIORITY,
    SECOND_NS,
    Fax,
    Policy,
    RankedSettings,
    Server,
    Simulation,
)

POLICIES_WITHOUT_STRATEGY = (
    "conventional",
    "static-proxy",
    "ordered-list",
    "ranked",
    "shared-queue",
    "ideal-pool",
)
POLICIES_WITH_STRATEGY = ("patent", "hardened")
STRATEGIES = (
    "first-offer",
    "nearest",
    "most-free",
    "least-loaded",
    "round-robin",
    "random",
    "listed-order",
    "d-peers",
    "threshold",
    "gossip",
)
# More than any server has. All peers are asked, because the programs would draw different samples.
ALL_PEERS = 9

BURST_FAXES = 30
BULK_PRIORITY = 200
INSTANT_NETWORK = 'rate = "1000 Gbit/s", delay = "0 s"'
TOLERANCE_S = 0.001
TIMEOUT_S = 60
# Zero-based columns of an xferfaxlog. A modem's name starts with its server's, as in `s2.1`.
MODEM_COLUMN = 3
JOB_COLUMN = 4


class FaxsimError(Exception):
    """A run of faxsim that gave no results to compare."""


@dataclass
class Site:
    """A generated site. Its faxes are in order of submission, like faxsim's job numbers."""

    servers: list[Server]
    faxes: list[Fax]
    ranked: RankedSettings


@dataclass(frozen=True)
class Results:
    """The sender of each fax that faxsim dialled, and the end of every fax, by job number."""

    senders: dict[int, int]
    end_times: dict[int, float]


@dataclass(frozen=True)
class Outcome:
    """The server that sent a fax, and the seconds that the fax waited for a line."""

    sender: int
    wait: float


# Generated sites


def generate_site(seed: int) -> Site:
    """Returns unequal servers on two LANs, with uneven load and one burst of faxes.

    Tests name sites by seed, so add any new draw after the existing ones.
    """
    generator = random.Random(seed)
    server_count = generator.randint(3, 5)
    durations = [round(15 + generator.expovariate(1 / 45), 4) for _ in range(8)]
    servers: list[Server] = []
    faxes: list[Fax] = []
    for number in range(server_count):
        server = generate_server(generator, number, server_count)
        add_limit(generator, server, seed)
        servers.append(server)
        faxes += generate_traffic(generator, number, server.sending_lines, durations)
    faxes += generate_burst(generator, durations)
    faxes.sort(key=lambda fax: fax.submitted)

    # Round values make costs tie often, which tests the rule for ties.
    for server in servers:
        server.call_cost_ns = generator.choice([0, 0, 0, 5, 15, 30, 60]) * SECOND_NS
    ranked = RankedSettings(
        tell_every_ns=generator.choice([5, 30, 120]) * SECOND_NS,
        call_time_ns=generator.choice([20, 60, 90]) * SECOND_NS,
        hand_over_time_ns=generator.choice([0, 5, 15, 30]) * SECOND_NS,
    )

    # With equal durations, calls could end at the same instant, and only the nanoseconds that
    # faxsim's messages take would decide which comes first.
    for fax in faxes:
        fax.duration = round(fax.duration + generator.uniform(0, 0.1), 6)
    return Site(servers, faxes, ranked)


def generate_server(generator: random.Random, number: int, server_count: int) -> Server:
    """Returns a server that has all the others as its peers, in random order."""
    others = [other for other in range(server_count) if other != number]
    peers = generator.sample(others, len(others))
    lines = generator.choice([1, 2, 2, 4, 8])
    return Server(lines, peers, lan=number % 2)


def add_limit(generator: random.Random, server: Server, seed: int) -> None:
    """Limits a server's lines or queue. Four consecutive seeds cover no limit and each kind."""
    kind = seed % 4
    if kind == 0:
        return
    limit = generator.randint(0, server.lines // 2)
    if kind == 1:
        server.own_lines = limit
    elif kind == 2:
        server.incoming_only = limit
    else:
        server.waiting_room = limit


def generate_traffic(
    generator: random.Random, home: int, lines: int, durations: list[float]
) -> list[Fax]:
    """Returns a server's Poisson traffic in the first hour, for about 20 to 100 % of its lines."""
    rate = lines * generator.uniform(0.2, 1) / 60
    faxes: list[Fax] = []
    time = 100.0 + generator.expovariate(rate)
    while time < 3600:
        faxes.append(Fax(round(time, 6), home, generator.choice(durations)))
        time += generator.expovariate(rate)
    return faxes


def generate_burst(generator: random.Random, durations: list[float]) -> list[Fax]:
    """Returns faxes that the first server gets within seconds, at normal or bulk priority."""
    time = generator.uniform(600, 2000)
    priority = generator.choice([DEFAULT_PRIORITY, BULK_PRIORITY])
    faxes: list[Fax] = []
    for _ in range(BURST_FAXES):
        time += generator.uniform(0.05, 0.3)
        duration = generator.choice(durations)
        faxes.append(Fax(round(time, 6), home=0, duration=duration, priority=priority))
    return faxes


# Planted bugs, which change only faxsim's copy of a site


def reverse_peers(site: Site) -> None:
    """Reverses the order of each server's peers, which also changes its proxy."""
    for server in site.servers:
        server.peers.reverse()


def drop_priorities(site: Site) -> None:
    """Gives every fax the default priority."""
    for fax in site.faxes:
        fax.priority = DEFAULT_PRIORITY


def slow_down_handover(site: Site) -> None:
    """Makes `ranked` assume that a handover takes ten minutes."""
    site.ranked = replace(site.ranked, hand_over_time_ns=600 * SECOND_NS)


BUGS: dict[str, Callable[[Site], None]] = {
    "peers-reversed": reverse_peers,
    "no-priority": drop_priorities,
    "slow-handover": slow_down_handover,
}


# Scenario files


def scenario_toml(site: Site, policy: Policy) -> str:
    """Returns the scenario of a site, in which only calls take a noticeable time."""
    parts = [settings_toml(policy, site.ranked)]
    for number, server in enumerate(site.servers):
        parts.append(server_toml(number, server))
    for number, fax in enumerate(site.faxes):
        parts.append(traffic_toml(number, fax))
    return "\n".join(parts)


def duration_toml(duration_ns: int) -> str:
    """Returns a duration as a TOML string."""
    return f'"{duration_ns / SECOND_NS} s"'


def settings_toml(policy: Policy, ranked: RankedSettings) -> str:
    """Returns a scenario's top-level keys: the policy, its settings and the network."""
    text = f"""\
policy = "{policy.full_name}"
length = "5 h"
setup-time = "0 s"
settings.choose = {{ d = {policy.sample_size}, probes = {policy.probes} }}
settings.ranked.tell-every = {duration_toml(ranked.tell_every_ns)}
settings.ranked.call-time = {duration_toml(ranked.call_time_ns)}
settings.ranked.hand-over-time = {duration_toml(ranked.hand_over_time_ns)}
lans = {{ l0 = {{ {INSTANT_NETWORK} }}, l1 = {{ {INSTANT_NETWORK} }} }}
bridges.link = {{ joins = ["l0", "l1"], {INSTANT_NETWORK} }}
pages.dot = {{ raw = "1 B", mh = "1 B", mr = "1 B", mmr = "1 B" }}
"""
    if policy.waits_at_shortest_queue:
        text += f'settings.{policy.name}.waits-at = "shortest-queue"\n'
    if policy.waiting_threshold:
        text += f"settings.patent.waiting-threshold = {policy.waiting_threshold}\n"
    return text


def server_toml(number: int, server: Server) -> str:
    """Returns the tables of a server and its one client."""
    peer_names = [f"s{peer}" for peer in server.peers]
    text = f"""\
[clients.c{number}]
server = "s{number}"

[servers.s{number}]
lan = "l{server.lan}"
lines = {server.lines}
own-lines = {server.own_lines}
incoming-only = {server.incoming_only}
call-cost = {duration_toml(server.call_cost_ns)}
peers = {json.dumps(peer_names)}
proxy = "{peer_names[0]}"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
"""
    if server.waiting_room is not None:
        text += f"waiting-room = {server.waiting_room}\n"
    return text


def traffic_toml(number: int, fax: Fax) -> str:
    """Returns the tables of a fax's traffic source and its document."""
    return f"""\
[documents.d{number}]
pages = ["dot"]
holding-time = "{fax.duration} s"

[[traffic]]
from = "c{fax.home}"
documents = "d{number}"
priority = {fax.priority}
expires-after = "1 d"
at = "{fax.submitted} s"
"""


# Runs of faxsim


def run_faxsim(faxsim: str, scenario: str) -> Results:
    """Runs a scenario in a temporary folder. Raises `FaxsimError` if faxsim fails."""
    with tempfile.TemporaryDirectory() as folder:
        scenario_path = Path(folder, "site.toml")
        scenario_path.write_text(scenario, encoding="utf-8")
        output = Path(folder, "out")
        command = [faxsim, "run", str(scenario_path), "--causes", "none", "--out", str(output)]
        try:
            process = subprocess.run(command, capture_output=True, timeout=TIMEOUT_S, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise FaxsimError(f"cannot run {faxsim}: {error}") from error
        if process.returncode != 0:
            message = process.stderr.decode("utf-8", errors="replace").strip()
            raise FaxsimError(f"{faxsim} exited with code {process.returncode}: {message}")
        try:
            data = output / "data"
            return Results(read_senders(data / "xferfaxlog"), read_end_times(data / "faxes.csv"))
        except OSError as error:
            raise FaxsimError(f"cannot read the results of {faxsim}: {error}") from error


def read_senders(path: Path) -> dict[int, int]:
    """Returns the server that dialled each job in an xferfaxlog."""
    senders: dict[int, int] = {}
    with path.open(encoding="utf-8", newline="") as file:
        for call in csv.reader(file, delimiter="\t"):
            server_name = call[MODEM_COLUMN].split(".")[0]
            senders[int(call[JOB_COLUMN])] = int(server_name.removeprefix("s"))
    return senders


def read_end_times(path: Path) -> dict[int, float]:
    """Returns the time at which each fax in faxes.csv ended, or infinity if it never did."""
    end_times: dict[int, float] = {}
    with path.open(encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            end_times[int(row["fax"])] = float(row["finished_s"] or math.inf)
    return end_times


# Comparison


def compare(faxsim: str, seed: int, policy: Policy, bug: str | None) -> str | None:
    """Runs both programs on a site, and returns their first difference, or None if they agree."""
    site = generate_site(seed)
    faxsim_site = copy.deepcopy(site)
    if bug is not None:
        BUGS[bug](faxsim_site)
    results = run_faxsim(faxsim, scenario_toml(faxsim_site, policy))
    if len(results.end_times) != len(site.faxes):
        return f"the model has {len(site.faxes)} faxes, but faxsim has {len(results.end_times)}"

    for job, fax in enumerate(site.faxes, start=1):
        fax.tie_breaker = results.senders.get(job)
    Simulation(site.servers, replace(policy, ranked=site.ranked)).run(site.faxes)

    for job, fax in enumerate(site.faxes, start=1):
        expected = model_outcome(fax)
        actual = faxsim_outcome(results, job, fax)
        if not outcomes_agree(expected, actual):
            return (
                f"fax {job}, submitted to s{fax.home} at {fax.submitted:.3f} s, "
                f"is {describe(expected)} in the model, but {describe(actual)} in faxsim"
            )
    return None


def model_outcome(fax: Fax) -> Outcome | None:
    """Returns a fax's outcome in the model, or None if the fax was not sent."""
    if fax.sender is None or fax.wait is None:
        return None
    return Outcome(fax.sender, fax.wait)


def faxsim_outcome(results: Results, job: int, fax: Fax) -> Outcome | None:
    """Returns a fax's outcome in faxsim, or None if the fax was not sent."""
    if job not in results.senders:
        return None
    wait = results.end_times[job] - fax.duration - fax.submitted
    return Outcome(results.senders[job], wait)


def outcomes_agree(expected: Outcome | None, actual: Outcome | None) -> bool:
    """Returns whether a fax is unsent in both programs, or has the same sender and wait."""
    if expected is None or actual is None:
        return expected == actual
    return expected.sender == actual.sender and abs(expected.wait - actual.wait) < TOLERANCE_S


def describe(outcome: Outcome | None) -> str:
    """Returns an outcome as a phrase for the output."""
    if outcome is None:
        return "not sent"
    # Adding zero turns a rounded -0.0 into 0.0.
    wait = round(outcome.wait, 3) + 0.0
    return f"sent by s{outcome.sender} after {wait:.3f} s"


# Command line


def all_policies() -> list[Policy]:
    """Returns every policy that is compared, with each of its selection strategies."""
    policies = [Policy(name) for name in POLICIES_WITHOUT_STRATEGY]
    for name in POLICIES_WITH_STRATEGY:
        for strategy in STRATEGIES:
            policies.append(Policy(name, strategy, sample_size=ALL_PEERS, probes=ALL_PEERS))
    return policies


def select_policies(names: list[str] | None) -> list[Policy]:
    """Returns the policies that `--policy` names, or all of them if it was not given."""
    if names is None:
        return all_policies()
    selected: list[Policy] = []
    for policy in all_policies():
        if policy.name in names or policy.full_name in names:
            selected.append(policy)
    return selected


def parse_arguments() -> argparse.Namespace:
    """Returns the command line's arguments, or exits with code 2 if they are invalid."""
    policy_names = [policy.full_name for policy in all_policies()]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("faxsim", metavar="FAXSIM", help="the faxsim program to test")
    parser.add_argument(
        "--first-seed", type=int, default=0, metavar="N", help="the first site's seed (default: 0)"
    )
    parser.add_argument(
        "--sites", type=int, default=8, metavar="N", help="the number of sites (default: 8)"
    )
    parser.add_argument(
        "--policy",
        action="append",
        choices=[*POLICIES_WITH_STRATEGY, *policy_names],
        metavar="NAME",
        help="a policy to compare, such as ranked or hardened/nearest; patent or hardened alone "
        "selects all its strategies; repeatable (default: all)",
    )
    parser.add_argument(
        "--plant",
        choices=list(BUGS),
        metavar="BUG",
        help="change the scenario for faxsim only, to show that the comparison can fail: "
        "%(choices)s",
    )
    arguments = parser.parse_args()
    if arguments.first_seed < 0:
        parser.error(f"--first-seed must be at least 0, not {arguments.first_seed}")
    if arguments.sites < 1:
        parser.error(f"--sites must be at least 1, not {arguments.sites}")
    return arguments


def main() -> int:
    """Prints each run that differs and the number that agree, and returns the exit code."""
    arguments = parse_arguments()
    policies = select_policies(arguments.policy)
    seeds = range(arguments.first_seed, arguments.first_seed + arguments.sites)
    agreeing = 0
    for seed in seeds:
        for policy in policies:
            try:
                difference = compare(arguments.faxsim, seed, policy, arguments.plant)
            except FaxsimError as error:
                print(f"error: site {seed} under {policy.full_name}: {error}", file=sys.stderr)
                return 2
            if difference is None:
                agreeing += 1
            else:
                print(f"site {seed} differs under {policy.full_name}: {difference}")
    total = len(seeds) * len(policies)
    print(f"{agreeing} of {total} agree")
    return 0 if agreeing == total else 1


if __name__ == "__main__":
    sys.exit(main())
