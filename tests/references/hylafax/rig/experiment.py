"""Reads a faxsim scenario as an experiment, so that one file drives the rig and the simulator.

The rig can stage only a part of the scenario format. Any other key is an error, because ignoring
it would compare two different experiments.
"""

import json
import re
import tomllib
from dataclasses import dataclass, replace
from enum import Enum
from pathlib import Path
from typing import Any

Table = dict[str, Any]

REQUIRED_KEYS = {"length", "setup-time", "servers", "facsimiles", "pages", "documents", "traffic"}

# The exchange's time from dialling to the first ring, at which a modem answers.
SETUP_SECONDS = 4
EXCHANGE_SETTINGS: Table = {"setup-time": f"{SETUP_SECONDS} s"}

# A single server gets its faxes from a client on the same machine.
SINGLE_SETTINGS: Table = {"policy": "conventional", "lans": {"lan": {"ideal": True}}}

# An A4 scan line has 1728 pixels.
BYTES_PER_SCAN_LINE = 216

# The rig builds one network for a pair, and the scenario must describe that one.
PAIR_SERVERS = ("primary", "backup")
PAIR_RATE = {"rate": "1 Gbit/s"}
PAIR_SETTINGS: Table = {
    "policy": "conventional",
    "failover": True,
    "health-check": "service",
    "lans": {"office": PAIR_RATE, "primary-lan": PAIR_RATE, "backup-lan": PAIR_RATE},
    "bridges": {
        f"{name}-link": {"joins": ["office", f"{name}-lan"], **PAIR_RATE} for name in PAIR_SERVERS
    },
    "clients": {"client": {"lan": "office", "server": "primary"}},
}

# Likewise for a group. Each server has a client, whose name is the server's with `-client`.
GROUP_SERVERS = ("sales", "support", "legal")
GROUP_SETTINGS: Table = {
    "lans": {"office": PAIR_RATE},
    "clients": {f"{name}-client": {"server": name} for name in GROUP_SERVERS},
}
GROUP_POLICIES = ("conventional", "patent")


class ExperimentError(Exception):
    """The scenario cannot be read, or asks for something that the rig cannot stage."""


class Answer(Enum):
    """The response to every call to a number. The values are keys of `[facsimiles.NAME]`."""

    FAX = None
    BUSY = "busy"
    NONE = "no-answer"
    PERSON = "person-answers"


@dataclass(frozen=True)
class Capabilities:
    modem: str
    ecm: bool
    coding: str


@dataclass(frozen=True)
class Machine:
    """A remote fax machine. Its name in the scenario is `n` and its seven-digit number."""

    number: str
    capabilities: Capabilities
    answer: Answer


@dataclass(frozen=True)
class Page:
    scan_lines: int
    coding: str
    coded_bytes: int


@dataclass(frozen=True)
class Fax:
    at: float
    machine: Machine
    document: str
    # Sized for the encoding of `machine`.
    pages: tuple[Page, ...]
    priority: int | None
    expiry_minutes: int | None
    # In a group, the server of the client that submits the fax.
    server: str | None = None


@dataclass(frozen=True)
class Cut:
    """The exchange drops the call to `number` at this time, or any call if there is no number."""

    at: float
    number: str | None


@dataclass(frozen=True)
class Crash:
    """Every process of the server, or of the remote site, is killed and later started again."""

    at: float
    duration: float
    is_remote: bool


class Part(Enum):
    """A part of a pair that can fail. The values are its names in a scenario."""

    SERVER = "primary"
    LINK = "primary-link"
    MODEMS = "primary.unit"


@dataclass(frozen=True)
class Outage:
    at: float
    duration: float
    part: Part


@dataclass(frozen=True)
class ModemFault:
    """All modems of one server of a group are killed, and later replaced."""

    server: str
    at: float
    duration: float


@dataclass(frozen=True)
class Group:
    shares_load: bool
    fault: ModemFault | None


@dataclass(frozen=True)
class Experiment:
    length: float
    # Of each server.
    lines: int
    outbound: list[Fax]
    inbound: list[Fax]
    cuts: list[Cut]
    crashes: list[Crash]
    # Only a pair has one, in place of cuts and crashes.
    outage: Outage | None = None
    group: Group | None = None

    @property
    def is_pair(self) -> bool:
        return self.outage is not None

    @property
    def networked_servers(self) -> tuple[str, ...]:
        """The names of the servers of a pair or a group. A single server has no network."""
        if self.group:
            return GROUP_SERVERS
        return PAIR_SERVERS if self.is_pair else ()


def check_keys(table: Table, where: str, required: set[str], optional: set[str]) -> None:
    if missing := sorted(required - table.keys()):
        raise ExperimentError(f"{where} needs the key `{missing[0]}`")
    if unknown := sorted(table.keys() - required - optional):
        known = ", ".join(sorted(required | optional))
        raise ExperimentError(f"{where}: the rig cannot stage `{unknown[0]}`, only {known}")


def quantity(value: object, unit: str) -> float:
    match = re.fullmatch(rf"(\d+(?:\.\d+)?) {unit}", str(value))
    if not match:
        raise ExperimentError(f'write `{value}` as a number and this unit, such as "3 {unit}"')
    return float(match[1])


def look_up(tables: Table, name: object, kind: str) -> Any:
    if not isinstance(name, str) or name not in tables:
        raise ExperimentError(f"`{name}` is not the name of one {kind}")
    return tables[name]


def read_machine(name: str, table: Table) -> Machine:
    where = f"facsimiles.{name}"
    if not re.fullmatch(r"n\d{7}", name):
        raise ExperimentError(f"{where}: name it by a seven-digit number, such as n5550100")
    answer_keys = {answer.value for answer in Answer if answer.value}
    check_keys(table, where, {"modem", "ecm", "coding"}, answer_keys)
    answers = sorted(answer_keys & table.keys())
    if len(answers) > 1 or any(table[key] != 1 for key in answers):
        raise ExperimentError(f"{where}: the rig is not random; set one probability to 1, or none")
    capabilities = Capabilities(table["modem"], table["ecm"], table["coding"])
    if capabilities.modem not in ("14400 V.17", "9600 V.29"):
        raise ExperimentError(f"{where}: the rig has only 14400 V.17 and 9600 V.29 modems")
    if capabilities.coding not in ("MH", "MR", "MMR"):
        raise ExperimentError(f"{where}: the rig has only the encodings MH, MR and MMR")
    return Machine(name[1:], capabilities, Answer(answers[0] if answers else None))


def read_machines(root: Table) -> dict[str, Machine]:
    return {name: read_machine(name, table) for name, table in root["facsimiles"].items()}


def read_pages(root: Table, document_name: str, coding: str) -> tuple[Page, ...]:
    document = look_up(root["documents"], document_name, "document")
    check_keys(document, f"documents.{document_name}", {"pages", "resolution"}, set())
    if document["resolution"] != "fine":
        raise ExperimentError(f"documents.{document_name}: the rig sends only at fine resolution")
    pages = []
    for name in document["pages"]:
        sizes = look_up(root["pages"], name, "table under `pages`")
        check_keys(sizes, f"pages.{name}", {"raw", "mh", "mr", "mmr"}, set())
        scan_lines = int(quantity(sizes["raw"], "B")) // BYTES_PER_SCAN_LINE
        pages.append(Page(scan_lines, coding, int(quantity(sizes[coding.lower()], "B"))))
    return tuple(pages)


def read_fax(root: Table, machines: dict[str, Machine], table: Table, where: str) -> Fax:
    if "from" in table:
        check_keys(table, where, {"at", "from", "documents", "redials"}, set())
        if table["redials"] != 0:
            raise ExperimentError(f"{where}: the rig's callers dial once; set `redials = 0`")
    else:
        check_keys(table, where, {"at", "to", "documents"}, {"priority", "expires-after"})
    machine = look_up(machines, table.get("from", table.get("to")), "remote fax machine")
    expiry = quantity(table["expires-after"], "min") if "expires-after" in table else None
    if expiry is not None and not expiry.is_integer():
        raise ExperimentError(f"{where}: HylaFAX takes `expires-after` in whole minutes")
    return Fax(
        at=quantity(table["at"], "s"),
        machine=machine,
        document=table["documents"],
        pages=read_pages(root, table["documents"], machine.capabilities.coding),
        priority=table.get("priority"),
        expiry_minutes=None if expiry is None else int(expiry),
    )


def read_traffic(root: Table, machines: dict[str, Machine]) -> tuple[list[Fax], list[Fax]]:
    """Returns the outbound and the inbound faxes."""
    outbound: list[Fax] = []
    inbound: list[Fax] = []
    for index, table in enumerate(root["traffic"], 1):
        where = f"traffic{index}"
        fax = read_fax(root, machines, table, where)
        if any(fax.at < earlier.at for earlier in outbound + inbound):
            raise ExperimentError(f"{where}: list the faxes in the order of their times")
        # A simulated machine has one line and waits for it. The rig's callers never wait.
        rivals = outbound + inbound if "from" in table else inbound
        if any(fax.machine == rival.machine for rival in rivals):
            raise ExperimentError(f"{where}: give each inbound fax a remote machine of its own")
        (inbound if "from" in table else outbound).append(fax)
    return outbound, inbound


def read_fault(machines: dict[str, Machine], lines: int, table: Table, where: str) -> Cut | Crash:
    check_keys(table, where, {"part", "at", "repair-after"}, set())
    at, duration = quantity(table["at"], "s"), quantity(table["repair-after"], "s")
    if table["part"] == "fax":
        return Crash(at, duration, is_remote=False)
    if duration != 1:
        # One site plays every remote machine, so it can crash only if there is just one.
        if list(machines) != [table["part"]]:
            raise ExperimentError(f'{where}: to cut a call, set `repair-after = "1 s"`')
        return Crash(at, duration, is_remote=True)
    if table["part"] == "fax.line" and lines == 1:
        return Cut(at, None)
    return Cut(at, look_up(machines, table["part"], "remote fax machine").number)


def check_settings(table: Table, expected: Table, prefix: str = "") -> None:
    for key, value in expected.items():
        if isinstance(value, dict) and isinstance(table[key], dict):
            check_keys(table[key], prefix + key, set(value), set())
            check_settings(table[key], value, f"{prefix}{key}.")
        elif table[key] != value:
            raise ExperimentError(f"the rig needs `{prefix}{key} = {json.dumps(value)}`")


def read_pair(root: Table) -> Experiment:
    # `failover-time` belongs to the prediction. keepalived keeps its default timers.
    required = REQUIRED_KEYS | {"faults", "failover-time", *PAIR_SETTINGS}
    check_keys(root, "the scenario", required, {"title"})
    lines = root["servers"]["primary"].get("lines")
    servers = {
        name: {"lan": f"{name}-lan", "lines": lines, "profile": "hylafax"} for name in PAIR_SERVERS
    }
    check_settings(root, EXCHANGE_SETTINGS | PAIR_SETTINGS | {"servers": servers})
    outbound, inbound = read_traffic(root, read_machines(root))
    if inbound:
        raise ExperimentError("the rig's pair only sends; remove the traffic with `from`")
    parts = [part.value for part in Part]
    if len(root["faults"]) != 1 or root["faults"][0].get("part") not in parts:
        raise ExperimentError(f"give a pair one fault, of one of these parts: {', '.join(parts)}")
    fault = root["faults"][0]
    check_keys(fault, "fault1", {"part", "at", "repair-after"}, set())
    at, duration = quantity(fault["at"], "s"), quantity(fault["repair-after"], "s")
    outage = Outage(at, duration, Part(fault["part"]))
    return Experiment(quantity(root["length"], "s"), lines, outbound, [], [], [], outage)


def read_group_traffic(root: Table) -> list[Fax]:
    machines = read_machines(root)
    faxes: list[Fax] = []
    for index, table in enumerate(root["traffic"], 1):
        where = f"traffic{index}"
        check_keys(table, where, {"at", "from", "to", "documents"}, set())
        client = look_up(root["clients"], table["from"], "client")
        outgoing = {key: value for key, value in table.items() if key != "from"}
        fax = replace(read_fax(root, machines, outgoing, where), server=client["server"])
        if faxes and fax.at < faxes[-1].at:
            raise ExperimentError(f"{where}: list the faxes in the order of their times")
        # Only its number identifies a fax in the log of whichever server sends it.
        if any(fax.machine == earlier.machine for earlier in faxes):
            raise ExperimentError(f"{where}: give each fax a remote machine of its own")
        faxes.append(fax)
    return faxes


def read_modem_fault(faults: list[Table]) -> ModemFault | None:
    if not faults:
        return None
    servers = {f"{name}.modem": name for name in GROUP_SERVERS}
    fault = faults[0]
    if len(faults) > 1 or fault.get("part") not in servers:
        raise ExperimentError(f"give at most one fault, of one of these: {', '.join(servers)}")
    check_keys(fault, "fault1", {"part", "at", "repair-after"}, set())
    at = quantity(fault["at"], "s")
    return ModemFault(servers[fault["part"]], at, quantity(fault["repair-after"], "s"))


def read_group(root: Table, policy: str | None) -> Experiment:
    if "policy" in root:
        raise ExperimentError("remove `policy` from the file, and pass `--policy` instead")
    check_keys(root, "the scenario", REQUIRED_KEYS | GROUP_SETTINGS.keys(), {"title", "faults"})
    if policy not in GROUP_POLICIES:
        raise ExperimentError(f"three servers need `--policy`: {' or '.join(GROUP_POLICIES)}")
    first = root["servers"][GROUP_SERVERS[0]]
    # `diagnosis-time` belongs to the prediction. The agents take as long as they take.
    server = {key: first.get(key) for key in ("lines", "diagnosis-time")} | {"profile": "hylafax"}
    servers = dict.fromkeys(GROUP_SERVERS, server)
    check_settings(root, EXCHANGE_SETTINGS | GROUP_SETTINGS | {"servers": servers})
    group = Group(policy == "patent", read_modem_fault(root.get("faults", [])))
    length = quantity(root["length"], "s")
    return Experiment(length, first["lines"], read_group_traffic(root), [], [], [], group=group)


def load_experiment(path: Path, policy: str | None) -> Experiment:
    """Reads a scenario. Only a group takes a `policy`, so that one file serves both recordings."""
    try:
        root = tomllib.loads(path.read_text("utf-8-sig"))
    except (OSError, ValueError) as error:
        raise ExperimentError(str(error)) from error
    if GROUP_SERVERS[0] in root.get("servers", {}):
        return read_group(root, policy)
    if policy:
        raise ExperimentError(f"`--policy` needs the servers {', '.join(GROUP_SERVERS)}")
    if "primary" in root.get("servers", {}):
        return read_pair(root)
    check_keys(root, "the scenario", REQUIRED_KEYS | SINGLE_SETTINGS.keys(), {"title", "faults"})
    check_settings(root, EXCHANGE_SETTINGS | SINGLE_SETTINGS)
    check_keys(root["servers"], "servers", {"fax"}, set())
    check_keys(root["servers"]["fax"], "servers.fax", {"lines"}, set())
    lines = root["servers"]["fax"]["lines"]
    machines = read_machines(root)
    outbound, inbound = read_traffic(root, machines)
    faults = [
        read_fault(machines, lines, table, f"fault{index}")
        for index, table in enumerate(root.get("faults", []), 1)
    ]
    cuts = [fault for fault in faults if isinstance(fault, Cut)]
    crashes = [fault for fault in faults if isinstance(fault, Crash)]
    return Experiment(quantity(root["length"], "s"), lines, outbound, inbound, cuts, crashes)
