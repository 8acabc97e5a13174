#!/usr/bin/env python3
"""Times one M/M/10 queue in faxsim and in SimPy, and prints each one's least CPU time of three runs.

Both simulate a million calls of one minute at 8 erlangs. The script fails unless both
mean waits are within a tenth of the exact value.

Usage, from the repository root and with SimPy installed: against_simpy.py PROGRAM
"""

import json
import random
import resource
import subprocess
import sys
import time
from collections.abc import Generator

import simpy

SCENARIO = "tests/scenarios/reference/O08-erlang-c-10-lines.toml"
HOURS = 2083
LINES = 10
MEAN_GAP_S = 7.5
MEAN_CALL_S = 60.0
REPEATS = 3
# The mean wait by Erlang C.
EXACT_WAIT_S = 12.28

Process = Generator[simpy.Event, None, None]


def run_simpy() -> tuple[float, float]:
    """Returns the CPU time and the mean wait, in seconds."""
    start = time.process_time()
    draws = random.Random(1)
    environment = simpy.Environment()
    lines = simpy.Resource(environment, LINES)
    waits: list[float] = []

    def call() -> Process:
        submitted = environment.now
        with lines.request() as line:
            yield line
            waits.append(environment.now - submitted)
            yield environment.timeout(draws.expovariate(1 / MEAN_CALL_S))

    def source() -> Process:
        while True:
            yield environment.timeout(draws.expovariate(1 / MEAN_GAP_S))
            environment.process(call())

    environment.process(source())
    environment.run(until=HOURS * 3600)
    return time.process_time() - start, sum(waits) / len(waits)


def cpu_time_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_faxsim(program: str) -> tuple[float, float]:
    """Returns the CPU time and the mean wait, in seconds."""
    start = cpu_time_of_children()
    command = [program, "run", SCENARIO, "--set", f"length={HOURS} h", "--causes", "none", "--json"]
    output = subprocess.run(command, check=True, capture_output=True).stdout
    return cpu_time_of_children() - start, json.loads(output)["metrics"]["wait.mean"]


def main() -> None:
    results = {
        "faxsim": min(run_faxsim(sys.argv[1]) for _ in range(REPEATS)),
        f"SimPy {simpy.__version__}": min(run_simpy() for _ in range(REPEATS)),
    }
    for name, (seconds, wait) in results.items():
        print(f"{name}: {seconds:.2f} s of CPU time, mean wait {wait:.2f} s")
        if abs(wait - EXACT_WAIT_S) > EXACT_WAIT_S / 10:
            sys.exit(f"{name} should have a mean wait of {EXACT_WAIT_S} s")


if __name__ == "__main__":
    main()
