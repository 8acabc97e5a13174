#!/usr/bin/env python3
"""Compares the results and the speed of faxsim and SimPy on two models.

1. Three departments under the policy `patent`, with the same stages in both programs. The script
   fails if any metric differs significantly over independent replications. Only the scenario's
   length and seed are overridden.
2. An M/M/10 queue. This is faxsim's worst case, because it still uploads, stores and renders each
   fax, which SimPy only queues. The script fails unless both mean waits are within a tenth of the
   exact value.

Each time is the least CPU time of three runs. It includes faxsim's start and output, but not
Python's start.

Usage, from the repository root and with SimPy installed: against_simpy.py PROGRAM
"""

import json
import math
import resource
import statistics
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

import simpy
import simpy_departments
import simpy_queue

REPEATS = 3
TIMING_SEED = 1

DEPARTMENTS_SCENARIO = "benches/three-departments.toml"
DEPARTMENTS_HOURS = 400
REPLICATIONS = 40
REPLICATION_HOURS = 50
SITE_METRICS = [
    "delivery_time.mean",
    "result_time.mean",
    "wait.mean",
    "asked.share",
    "takeovers.share",
    "takeover_time.mean",
]
SERVER_METRICS = ["sent", "lines_busy.share", "disk.mean"]
# Equal models fail any of the 15 comparisons with a probability of at most 0.1 % (Bonferroni).
# This is Student's t for a two-sided level of 0.001 / 15 and 39 degrees of freedom, the fewest
# that Welch's test can have with 40 replications.
CRITICAL_T = 4.47

QUEUE_SCENARIO = "tests/scenarios/reference/O08-erlang-c-10-lines.toml"
QUEUE_HOURS = 1000
# The mean wait by Erlang C.
EXACT_WAIT_S = 12.28

Metrics = dict[str, float]
# Simulates a number of hours with a seed.
Simulator = Callable[[int, int], Metrics]


@dataclass(frozen=True)
class Timing:
    """The speed and the results of a run."""

    microseconds_per_fax: float
    metrics: Metrics


def run_faxsim(program: str, scenario: str, hours: int, seed: int) -> Metrics:
    command = [program, "run", scenario, "--set", f"length={hours} h", "--seed", str(seed)]
    command += ["--causes", "none", "--json"]
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout
    metrics: Metrics = json.loads(output)["metrics"]
    return metrics


def cpu_time() -> float:
    """Returns the CPU time of this process and its finished children, in seconds."""
    usages = map(resource.getrusage, [resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN])
    return sum(usage.ru_utime + usage.ru_stime for usage in usages)


def time_run(simulate: Simulator, hours: int) -> Timing:
    start = cpu_time()
    metrics = simulate(hours, TIMING_SEED)
    return Timing((cpu_time() - start) * 1e6 / metrics["offered"], metrics)


def compare_speed(faxsim: Simulator, model: Simulator, hours: int) -> dict[str, Timing]:
    """Prints both programs' CPU times per fax and their ratio, and returns their fastest runs."""
    runs: dict[str, list[Timing]] = {"faxsim": [], "SimPy": []}
    # The programs take turns, so that a change in the machine's load affects both.
    for _ in range(REPEATS):
        runs["faxsim"].append(time_run(faxsim, hours))
        runs["SimPy"].append(time_run(model, hours))

    fastest: dict[str, Timing] = {}
    for name, timings in runs.items():
        best = min(timings, key=lambda timing: timing.microseconds_per_fax)
        faxes = f"{best.metrics['offered']:,.0f} faxes"
        print(f"{name}: {best.microseconds_per_fax:.1f} µs of CPU time per fax, {faxes}")
        fastest[name] = best
    ratio = fastest["SimPy"].microseconds_per_fax / fastest["faxsim"].microseconds_per_fax
    print(f"SimPy takes {ratio:.1f} times as long as faxsim")
    return fastest


def compare_results(faxsim: Simulator, model: Simulator) -> list[str]:
    """Prints both programs' results for the departments, and returns the metrics that differ."""
    seeds = range(1, REPLICATIONS + 1)
    faxsim_runs = [faxsim(REPLICATION_HOURS, seed) for seed in seeds]
    simpy_runs = [model(REPLICATION_HOURS, seed) for seed in seeds]
    names = SITE_METRICS.copy()
    for metric in SERVER_METRICS:
        names += [f"{server}.{metric}" for server in simpy_departments.FAXES_PER_HOUR]

    print(f"Means of {REPLICATIONS} replications of {REPLICATION_HOURS} h")
    print(f"{'metric':<26}{'faxsim':>11}{'SimPy':>11}{'difference':>12}{'limit':>11}")
    differing: list[str] = []
    for name in names:
        faxsim_values = [run[name] for run in faxsim_runs]
        simpy_values = [run[name] for run in simpy_runs]
        faxsim_mean = statistics.fmean(faxsim_values)
        simpy_mean = statistics.fmean(simpy_values)
        difference = simpy_mean - faxsim_mean
        variance = statistics.variance(faxsim_values) + statistics.variance(simpy_values)
        limit = CRITICAL_T * math.sqrt(variance / REPLICATIONS)
        means = f"{faxsim_mean:>11.6g}{simpy_mean:>11.6g}"
        print(f"{name:<26}{means}{difference:>+12.4g}{limit:>11.4g}")
        if abs(difference) > limit:
            differing.append(name)
    return differing


def compare_departments(program: str) -> None:
    print(f"Three departments under `patent`, against SimPy {simpy.__version__}")
    faxsim = partial(run_faxsim, program, DEPARTMENTS_SCENARIO)
    if differing := compare_results(faxsim, simpy_departments.simulate):
        sys.exit(f"faxsim and SimPy should agree, but differ in {', '.join(differing)}")
    compare_speed(faxsim, simpy_departments.simulate, DEPARTMENTS_HOURS)


def compare_queue(program: str) -> None:
    print(f"M/M/10, the worst case, against SimPy {simpy.__version__}")
    faxsim = partial(run_faxsim, program, QUEUE_SCENARIO)
    for name, timing in compare_speed(faxsim, simpy_queue.simulate, QUEUE_HOURS).items():
        wait = timing.metrics["wait.mean"]
        print(f"{name}: mean wait {wait:.2f} s")
        if abs(wait - EXACT_WAIT_S) > EXACT_WAIT_S / 10:
            sys.exit(f"{name} should have a mean wait of {EXACT_WAIT_S} s")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit("usage: against_simpy.py PROGRAM")
    compare_departments(sys.argv[1])
    print()
    compare_queue(sys.argv[1])


if __name__ == "__main__":
    main()
