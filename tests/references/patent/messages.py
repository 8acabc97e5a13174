#!/usr/bin/env python3
"""Compares the messages of a node with those of the built-in `patent` policy.

    tests/references/patent/messages.py target/release/faxsim examples/patent.py
    tests/references/patent/messages.py target/release/faxsim examples/patent.py --generated 20

On the patent's examples in scenarios/patent, all messages must agree in sender, receiver, letter,
medium and order.

On generated sites, the same must hold for the messages of each fax, which include its takeovers,
the server that sends it and its calls. A node's messages have other sizes, so two that are almost
simultaneous can change places. The order between faxes, and among the peers' replies to one
request, is therefore not compared there. Times are never compared.

The exit code is 1 if any message differs, and 2 if the comparison could not be made.
"""

import argparse
import json
import random
import shlex
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from itertools import groupby
from pathlib import Path
from typing import Any

EXAMPLES_DIR = Path(__file__).resolve().parents[3] / "scenarios" / "patent"
BUILT_IN_POLICY = "patent"
NODE_POLICY = "candidate"


class ComparisonError(Exception):
    """A failure that prevents a comparison, as opposed to a difference that it finds."""


@dataclass(frozen=True)
class Message:
    """One message of a trace. The job groups messages, and is not compared."""

    sender: str
    receiver: str
    letter: str
    medium: str
    job: int = field(compare=False)

    def __str__(self) -> str:
        return f"{self.sender} {self.receiver} {self.letter} {self.medium}"


@dataclass(frozen=True)
class Traces:
    """The messages of one scenario under each implementation."""

    built_in: list[Message]
    node: list[Message]


@dataclass
class Tally:
    """The counts for the last line of the output."""

    messages: int = 0
    differing_messages: int = 0
    scenarios: int = 0
    differing_scenarios: int = 0

    def add(self, traces: Traces, differing_messages: int) -> None:
        """Counts one scenario."""
        self.messages += len(traces.built_in)
        self.differing_messages += differing_messages
        self.scenarios += 1
        if differing_messages:
            self.differing_scenarios += 1

    def summary(self, scenario_noun: str) -> str:
        """Returns the verdict, such as "9 messages in 2 examples agree"."""
        scenarios = counted(self.scenarios, scenario_noun)
        if not self.differing_messages:
            return f"{counted(self.messages, 'message')} in {scenarios} agree"
        messages = counted(self.differing_messages, "message")
        verb = "differs" if self.differing_messages == 1 else "differ"
        return f"{messages} in {self.differing_scenarios} of {scenarios} {verb}"


def counted(count: int, noun: str) -> str:
    """Returns a count with its noun, in the singular or plural."""
    return f"1 {noun}" if count == 1 else f"{count} {noun}s"


def parse_message(line: str) -> Message:
    """Parses a line of `faxsim trace --format json`.

    A message that a node sends has the capital initial of its name as its letter, and its text
    starts with the name. Transfers and messages to clients have the patent's letters already.
    """
    record = json.loads(line)
    letter = record["letter"]
    if letter.isupper():
        letter = record["message"].split()[0]
    return Message(record["from"], record["to"], letter, record["way"], record["fax"])


def trace(faxsim: str, scenario: Path, options: list[str]) -> list[Message]:
    """Runs a scenario and returns its messages in order."""
    command = [faxsim, "trace", str(scenario), "--format", "json", *options]
    try:
        result = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
    except OSError as error:
        raise ComparisonError(f"cannot run {faxsim}: {error}") from error
    if result.returncode != 0:
        raise ComparisonError(
            f"{shlex.join(command)} exited with {result.returncode}:\n{result.stderr.rstrip()}"
        )
    return [parse_message(line) for line in result.stdout.splitlines() if json.loads(line)["event"] == "message"]


def read_scenario(scenario: Path) -> dict[str, Any]:
    """Returns the keys of a scenario file."""
    return tomllib.loads(scenario.read_text(encoding="utf-8"))


def node_options(node_file: Path, scenario: Path) -> list[str]:
    """Returns the options that select the node and give it the scenario's `[settings.patent]`."""
    # faxsim splits the command by the rules of a POSIX shell, on Windows too.
    command = shlex.join([Path(sys.executable).as_posix(), node_file.resolve().as_posix()])
    options = ["--node", f"{NODE_POLICY}={command}", "--policy", NODE_POLICY]
    settings = read_scenario(scenario).get("settings", {}).get(BUILT_IN_POLICY, {})
    for key, value in settings.items():
        options += ["--set", f"settings.{NODE_POLICY}.{key}={json.dumps(value)}"]
    return options


def trace_both(faxsim: str, node_file: Path, scenario: Path) -> Traces:
    """Runs a scenario under the built-in policy and under the node."""
    built_in = trace(faxsim, scenario, ["--policy", BUILT_IN_POLICY])
    node = trace(faxsim, scenario, node_options(node_file, scenario))
    return Traces(built_in, node)


def report_differences(subject: str, traces: Traces) -> int:
    """Prints where two sequences of messages differ, and returns how many messages do."""
    matcher = SequenceMatcher(a=traces.built_in, b=traces.node, autojunk=False)
    differing_messages = 0
    for operation, start, end, node_start, node_end in matcher.get_opcodes():
        if operation == "equal":
            continue
        print(f"{subject}, message {start + 1}:")
        for message in traces.built_in[start:end]:
            print(f"  built-in: {message}")
        for message in traces.node[node_start:node_end]:
            print(f"  node:     {message}")
        differing_messages += max(end - start, node_end - node_start)
    return differing_messages


def messages_of_fax(messages: list[Message], job: int) -> list[Message]:
    """Returns a fax's messages in order, but with the replies to each request sorted by sender."""
    unsorted = [message for message in messages if message.job == job]
    result: list[Message] = []
    # The replies are the consecutive messages that several senders address to one receiver.
    for _, replies in groupby(unsorted, key=lambda message: message.receiver):
        result += sorted(replies, key=lambda message: message.sender)
    return result


def report_differences_by_fax(subject: str, traces: Traces) -> int:
    """Prints where the messages of each fax differ, and returns how many messages do."""
    jobs = {message.job for message in traces.built_in + traces.node}
    differing_messages = 0
    for job in sorted(jobs):
        built_in = messages_of_fax(traces.built_in, job)
        node = messages_of_fax(traces.node, job)
        differing_messages += report_differences(f"{subject}, job {job}", Traces(built_in, node))
    return differing_messages


def compare_examples(faxsim: str, node_file: Path) -> Tally:
    """Compares the whole trace of each example that uses the `patent` policy."""
    tally = Tally()
    for example in sorted(EXAMPLES_DIR.glob("*.toml")):
        if read_scenario(example).get("policy", BUILT_IN_POLICY) != BUILT_IN_POLICY:
            continue
        traces = trace_both(faxsim, node_file, example)
        tally.add(traces, report_differences(example.stem, traces))
    if not tally.scenarios:
        raise ComparisonError(f"no example in {EXAMPLES_DIR} uses the policy `{BUILT_IN_POLICY}`")
    return tally


def department(number: int, lines: int, faxes_per_hour: int) -> str:
    """Returns the scenario text for a server, its client and that client's outgoing faxes."""
    return f"""
[servers.server{number}]
lines = {lines}

[clients.client{number}]
server = "server{number}"

[[traffic]]
from = "client{number}"
rate = "{faxes_per_hour} /h"
"""


def modem_fault(server_number: int, start_s: int, duration_s: int) -> str:
    """Returns the scenario text for an outage of a server's modem."""
    return f"""
[[faults]]
part = "server{server_number}.modem"
at = "{start_s} s"
repair-after = "{duration_s} s"
"""


def generate_site(seed: int) -> str:
    """Returns a scenario with 2 to 4 servers, the first of them busy. Half have a dead modem."""
    generator = random.Random(seed)
    server_count = generator.randint(2, 4)
    text = f'equipment = "1993"\nseed = {seed}\nlength = "20 min"\n'
    for number in range(1, server_count + 1):
        lines = generator.randint(1, 2)
        if number == 1:
            faxes_per_hour = lines * generator.randint(40, 70)
        else:
            faxes_per_hour = generator.randint(5, 20)
        text += department(number, lines, faxes_per_hour)
    if generator.random() < 0.5:
        text += modem_fault(
            server_number=generator.randint(1, server_count),
            start_s=generator.randint(0, 600),
            duration_s=generator.randint(120, 600),
        )
    return text


def compare_generated(faxsim: str, node_file: Path, seeds: range) -> Tally:
    """Compares the messages of each fax on the site of each seed, and prints sites that differ."""
    tally = Tally()
    with tempfile.TemporaryDirectory() as folder:
        for seed in seeds:
            text = generate_site(seed)
            scenario = Path(folder) / f"site-{seed}.toml"
            scenario.write_text(text, encoding="utf-8")
            traces = trace_both(faxsim, node_file, scenario)
            differing_messages = report_differences_by_fax(f"seed {seed}", traces)
            if differing_messages:
                print(f"\n# The scenario of seed {seed}\n{text}")
            tally.add(traces, differing_messages)
    return tally


def parse_arguments() -> argparse.Namespace:
    """Parses and checks the command line."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("faxsim", metavar="FAXSIM", help="the faxsim program")
    parser.add_argument("node_file", metavar="NODE_FILE", type=Path, help="the node, in Python")
    parser.add_argument(
        "--generated", metavar="N", type=int, help="compare on N generated sites instead"
    )
    parser.add_argument(
        "--first-seed", metavar="S", type=int, help="the seed of the first site (default: 1)"
    )
    arguments = parser.parse_args()
    if not arguments.node_file.is_file():
        parser.error(f"NODE_FILE {arguments.node_file} is not a file")
    if arguments.generated is not None and arguments.generated < 1:
        parser.error("--generated must be at least 1")
    if arguments.first_seed is None:
        arguments.first_seed = 1
    elif arguments.generated is None:
        parser.error("--first-seed needs --generated")
    elif arguments.first_seed < 0:
        parser.error("--first-seed must be at least 0")
    return arguments


def main() -> int:
    """Runs the comparison and returns the exit code."""
    arguments = parse_arguments()
    try:
        if arguments.generated is None:
            tally = compare_examples(arguments.faxsim, arguments.node_file)
            print(tally.summary("example"))
        else:
            seeds = range(arguments.first_seed, arguments.first_seed + arguments.generated)
            tally = compare_generated(arguments.faxsim, arguments.node_file, seeds)
            print(tally.summary("generated site"))
    except ComparisonError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 1 if tally.differing_messages else 0


if __name__ == "__main__":
    sys.exit(main())
