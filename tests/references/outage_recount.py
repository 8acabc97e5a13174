#!/usr/bin/env python3
"""Recounts the groups of an outage's account from the JSON trace, on generated sites.

It follows the definitions in docs/outages.md and the comments of src/record/outage_account.rs, and
shares no code with faxsim. The times and counts that rest on blame are held against twin runs instead, in
tests/suite/simulation/availability/twins.

Usage: outage_recount.py FAXSIM FIRST_SEED SITES
"""

import json
import math
import random
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

POLICIES = ["conventional", "patent", "hardened", "shared-queue", "static-proxy", "ordered-list", "ranked", "ideal-pool"]
LENGTH_S = 3 * 3600
OUTCOMES = {"delivered", "rejected", "failed", "lost", "unfinished"}

Event = dict[str, Any]


@dataclass
class Site:
    text: str
    # For each part that can fail, the servers that have or use it.
    servers_of: dict[str, set[str]]


def generate(seed: int) -> Site:
    rng = random.Random(seed)
    lans = ["north", "south"][: rng.randint(1, 2)]
    servers = [f"s{number}" for number in range(rng.randint(2, 4))]
    lines = [
        f'seed = {seed}\nlength = "{LENGTH_S} s"',
        f"failover = {str(rng.random() < 0.7).lower()}",
        f'failover-time = "{rng.choice([0, 20, 90])} s"',
    ]
    servers_of: dict[str, set[str]] = {lan: set() for lan in lans}
    lines += [f"[lans.{lan}]" for lan in lans]
    if len(lans) == 2:
        lines.append('[bridges.wan]\njoins = ["north", "south"]')
        servers_of["wan"] = set(servers)
    lines.append(f"[trunks.sip]\nchannels = {rng.randint(6, 14)}")
    servers_of["sip"] = set(servers)
    for number, server in enumerate(servers):
        lan = lans[number % len(lans)]
        servers_of[lan].add(server)
        count = rng.randint(2, 4)
        lines.append(f'[servers.{server}]\nlan = "{lan}"\nlines = {count}')
        lines.append(f'[[traffic]]\nname = "out-{server}"\nfrom = "{server}"\nrate = "{rng.randint(8, 22) * count} /h"')
        lines.append(f'[[traffic]]\nname = "in-{server}"\nfrom = "remote"\nto = "{server}"\nrate = "{rng.randint(5, 25)} /h"')
    lines.append(f'[[traffic]]\nname = "batch-s0"\nfrom = "s0"\nat = "3500 s"\nbatch = {rng.randint(1, 25)}')
    parts = list(servers_of) + servers * 3
    for server in servers:
        servers_of[server] = {server}
        for piece in ["modem", "disk", "line", "imaging"]:
            servers_of[f"{server}.{piece}"] = {server}
        parts.append(f"{server}.{rng.choice(['modem', 'disk', 'line', 'imaging'])}")
    start = rng.randrange(3600, 4200)
    lines.append(f'[[faults]]\npart = "{rng.choice(parts)}"\nat = "{start} s"\nrepair-after = "{rng.randint(601, 2400)} s"')
    return Site("\n".join(lines) + "\n", servers_of)


@dataclass(eq=False)
class Outage:
    part: str
    servers: set[str]
    down: float
    up: float | None = None
    notice: tuple[float, str] | None = None


@dataclass(eq=False)
class Fax:
    is_outgoing: bool
    home: str
    accepted_by: str | None = None
    taken_by: str | None = None
    call_at: str | None = None
    last_page_at: str | None = None
    copies: set[str] = field(default_factory=set)
    stored: float | None = None
    outcome: str | None = None
    ended: float = math.inf
    duplicates: int = 0
    outage: Outage | None = None
    group: str = ""

    def enter(self, outage: Outage, group: str) -> None:
        self.outage = outage
        self.group = group

    def group_at_failure(self, outage: Outage) -> str | None:
        if self.accepted_by is None:
            if self.call_at is not None or self.home not in outage.servers:
                return None
            return "waiting" if self.is_outgoing else "redialling"
        if not self.copies:
            return None
        if not self.is_outgoing:
            cuts_off_reader = outage.part != "sip" and not outage.part.endswith((".modem", ".line", ".imaging"))
            return "unread" if cuts_off_reader and self.copies <= outage.servers else None
        if (self.call_at or self.taken_by or self.accepted_by) in outage.servers:
            return None if self.call_at else "waiting"
        return "at_peer" if self.accepted_by in outage.servers else None

    def is_delivered(self) -> bool:
        is_unread = self.outcome == "unfinished" and not self.is_outgoing and self.accepted_by is not None
        return self.outcome == "delivered" or is_unread

    def finished_at(self) -> float:
        if not self.is_outgoing and self.is_delivered() and self.stored is not None:
            return self.stored
        return self.ended


class Recount:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.faxes: dict[int, Fax] = {}
        self.outages: list[Outage] = []

    def ongoing(self, part: str | None = None) -> list[Outage]:
        return [outage for outage in self.outages if outage.up is None and part in (None, outage.part)]

    def see(self, event: Event) -> None:
        match event["event"]:
            case "down":
                self.fail(event)
            case "up":
                for outage in self.ongoing(event["part"]):
                    outage.up = event["time_s"]
            case "declared_dead":
                for outage in self.ongoing(event["peer"]):
                    outage.notice = outage.notice or (event["time_s"], event["server"])
            case "offered":
                fax = Fax(event["direction"] == "outgoing", event["source"].split("-")[1])
                self.faxes[event["fax"]] = fax
                for outage in self.ongoing():
                    if fax.home in outage.servers:
                        fax.enter(outage, "during_" + event["direction"])
            case _ if event["fax"] in self.faxes:
                self.follow(self.faxes[event["fax"]], event)

    def fail(self, event: Event) -> None:
        outage = Outage(event["part"], self.site.servers_of[event["part"]], event["time_s"])
        self.outages.append(outage)
        for fax in self.faxes.values():
            if fax.outcome is None and (group := fax.group_at_failure(outage)):
                fax.enter(outage, group)

    def follow(self, fax: Fax, event: Event) -> None:
        server = event["server"]
        match event["event"]:
            case "accepted":
                fax.accepted_by = fax.accepted_by or server
            case "handed_over":
                fax.taken_by = event["peer"]
            case "moved":
                fax.taken_by = event["peer"]
                if server in fax.copies:
                    fax.copies = fax.copies - {server} | {event["peer"]}
            case "returned" if fax.taken_by == server:
                fax.taken_by = None
            case "stored":
                fax.copies.add(server)
                fax.stored = fax.stored or event["time_s"]
            case "deleted":
                fax.copies.discard(server)
                if not fax.copies and fax.accepted_by is None:
                    fax.stored = None
            case "call_started":
                fax.call_at = server
            # Two servers can be calling at once, so the last page tells which of them has delivered.
            case "page_confirmed" if fax.outcome is None or fax.ended == event["time_s"]:
                fax.last_page_at = server
            case "call_ended":
                fax.call_at = None
            case "call_dropped" if fax.outcome is None:
                for outage in self.ongoing():
                    if outage.down == event["time_s"]:
                        fax.enter(outage, "in_call")
            case "duplicated" if fax.outage is not None:
                fax.duplicates += 1
            case outcome if outcome in OUTCOMES:
                fax.outcome = outcome
                fax.ended = math.inf if outcome == "unfinished" else event["time_s"]

    def account(self, outage: Outage) -> dict[str, Any]:
        assert outage.up is not None
        own = [fax for fax in self.faxes.values() if fax.outage is outage]
        account = {
            "part": outage.part,
            "down_s": outage.down,
            "up_s": outage.up,
            "groups": {group: tally([fax for fax in own if fax.group == group]) for group in {fax.group for fax in own}},
        }
        if outage.servers == {outage.part}:
            account["noticed_after_s"] = outage.notice and outage.notice[0] - outage.down
            account["noticed_by"] = outage.notice and outage.notice[1]
        return account


def tally(faxes: list[Fax]) -> dict[str, Any]:
    delivered = [fax for fax in faxes if fax.is_delivered()]
    ends = [fax.ended if fax.group == "unread" else fax.finished_at() for fax in delivered]
    return {
        "faxes": len(faxes),
        "delivered": len(delivered),
        "undelivered": sum(fax.outcome in {"rejected", "failed", "lost"} for fax in faxes),
        "lost": sum(fax.outcome == "lost" for fax in faxes),
        "duplicated": sum(fax.duplicates for fax in faxes),
        "last_s": max((end for end in ends if end < math.inf), default=None),
        "by_server": dict(Counter(fax.last_page_at for fax in delivered)),
    }


def differences(expected: Any, actual: Any, path: str) -> list[str]:
    """Compares `actual` with `expected`. A table of groups or servers must have no further entries."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        keys = {*expected, *actual} if path.endswith(("groups", "by_server")) else set(expected)
        return [line for key in sorted(keys) for line in differences(expected.get(key), actual.get(key), f"{path}/{key}")]
    if isinstance(expected, float) and isinstance(actual, float) and abs(expected - actual) < 1e-6:
        return []
    return [] if expected == actual else [f"{path}: recounted {expected}, reported {actual}"]


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def main() -> int:
    faxsim = sys.argv[1]
    first_seed, count = map(int, sys.argv[2:])
    problems: list[str] = []
    seen: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "site.toml")
        for seed in range(first_seed, first_seed + count):
            site = generate(seed)
            path.write_text(site.text)
            for policy in POLICIES:
                recount = Recount(site)
                for line in output_of(faxsim, "trace", str(path), "--policy", policy, "--format", "json").splitlines():
                    recount.see(json.loads(line))
                results = json.loads(output_of(faxsim, "run", str(path), "--policy", policy, "--json", "--causes", "none"))
                reported = sorted(results["outage_accounts"], key=lambda account: account["outage"])
                for outage, account in zip(recount.outages, reported, strict=True):
                    account["groups"].pop("others", None)
                    problems += differences(recount.account(outage), account, f"seed {seed}, {policy}, {outage.part}")
                seen.update(fax.group for fax in recount.faxes.values() if fax.group)
                seen["outages"] += len(reported)
    print(json.dumps(seen))
    print("\n".join(problems), file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
