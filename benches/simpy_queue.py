"""A SimPy model of a bare M/M/10 queue: calls of one minute at 8 erlangs."""

import random
import statistics
from collections.abc import Generator

import simpy

Process = Generator[simpy.Event, None, None]

# From tests/scenarios/reference/O08-erlang-c-10-lines.toml.
LINES = 10
MEAN_GAP_S = 7.5
MEAN_CALL_S = 60.0


def simulate(hours: int, seed: int) -> dict[str, float]:
    """Simulates `hours`, and returns metrics as in docs/metrics.md."""
    draws = random.Random(seed)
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
    environment.run(until=hours * 3600)
    return {"offered": len(waits), "wait.mean": statistics.fmean(waits)}
