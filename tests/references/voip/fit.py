#!/usr/bin/env python3
"""Fits the loss model, and reports the errors of the model's fixed constants.

    tests/references/voip/fit.py

The fit uses calibration.csv and pages.csv. validation.csv only tests it.
"""

import csv
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from math import comb, expm1, inf, log
from pathlib import Path
from statistics import fmean

HERE = Path(__file__).resolve().parent
# The encoded size of ITU-T chart 1, by ECM: MMR with it, MR without.
CHART_BYTES = {True: 18103, False: 25967}
# A clean call, from the answer: seconds per call by rate, and per page besides the image by ECM.
CALL_S = {14400: 12.9, 9600: 11.9}
PAGE_S = {True: 3.6, False: 2.8}
MAX_RESENDS = 20
# Cells in which fewer gaps per call are expected would only flatter the model.
MIN_GAPS = 0.01
# The weight in the fit of failures of a cell in which 10 to 90 % of calls failed.
TELLING_WEIGHT = 2


@dataclass(frozen=True)
class Constants:
    """The constants of one path, with or without ECM. README.md defines them."""

    # The same with and without ECM.
    setup: float = 0
    setup_power: float = 1
    burst_power: float = 0
    relief: float = 1
    tail: float = inf
    # Different with and without ECM.
    turn: float = 0
    share: float = 0
    setup_drop: float = 0
    page_drop: float = 0
    # Only with ECM.
    page_power: float = 1
    spoilt: float = 0
    per_round: float = 0
    # Only without ECM.
    damage: float = 0
    slowdown: float = 0


# The constants of one path, by ECM.
Model = dict[bool, Constants]


def model(shared: Constants, ecm: dict[str, float], plain: dict[str, float]) -> Model:
    return {True: replace(shared, **ecm), False: replace(shared, **plain)}


# Errors are reported for these rounded values, not for those of a new fit.
FIXED = {
    "silence": model(
        Constants(setup=2.75, setup_power=1.38, tail=5.8),
        {"turn": 0.167, "share": 1.15, "spoilt": 4.78, "per_round": 0.5, "setup_drop": 24, "page_drop": 10},
        {"turn": 2.4, "share": 0.725, "damage": 1.04, "setup_drop": 24, "page_drop": 8},
    ),
    "repeat": model(
        Constants(setup=0.364, setup_power=1.99, burst_power=0.47),
        {"turn": 0.277, "page_power": 1.39, "spoilt": 0.56, "per_round": 5, "setup_drop": 31, "page_drop": 18},
        {"turn": 0.126, "damage": 1.14, "slowdown": 0.77, "setup_drop": 33, "page_drop": 0},
    ),
    "t38": model(
        Constants(setup=0.13, setup_power=1.63, burst_power=0.25, relief=0.76),
        {"turn": 0.362, "page_power": 1.96, "spoilt": 0.29, "per_round": 6.4, "setup_drop": 11, "page_drop": 20},
        {"turn": 0.024, "damage": 0.95, "setup_drop": 19, "page_drop": 0},
    ),
}


class Cell:
    """One row of a CSV file: the settings of some calls, and what became of them."""

    def __init__(self, row: dict[str, str]) -> None:
        self.path = row["concealment"] or "t38"
        self.ecm = row["ecm"] == "1"
        self.redundancy = int(row["redundancy"] or 0)
        self.rate = int(row["rate"])
        self.pages = int(row["pages"])
        self.loss = float(row["loss"])
        self.burst_s = int(row["burst_ms"]) / 1000
        self.image_s = 8 * int(row.get("page_bytes", CHART_BYTES[self.ecm])) / self.rate
        self.calls = int(row["calls"])
        self.failed = int(row["failed"])
        self.failed_before_page = int(row["failed_before_page"])
        self.sent = self.calls - self.failed
        self.damaged = int(row["sent_but_damaged"])
        self.mean_s = float(row["mean_s"])
        self.mean_sent_s = float(row["mean_sent_s"] or 0)
        self.mean_failed_s = float(row["mean_failed_s"] or 0)
        self.is_telling = 0.1 <= self.failed / self.calls <= 0.9


def is_modelled(row: dict[str, str]) -> bool:
    return (
        (row["spandsp"], row["delay_ms"], row["noise_dbm0"]) == ("0.0.6", "40", "0")
        and row["repeats"] != "0"
        and row["concealment"] != "fill-in"
        and float(row["loss"]) > 0
    )


def read(name: str) -> list[Cell]:
    with (HERE / name).open() as file:
        return [Cell(row) for row in csv.DictReader(file) if is_modelled(row)]


def gap_rate(cell: Cell) -> float:
    """Returns the gaps per second that reach a terminal."""
    if cell.path != "t38":
        return cell.loss / (cell.burst_s or 0.02)
    if cell.burst_s:
        # The share of outages that outlast the redundancy, at one packet per 30 ms.
        outlasting: float = (1 - 0.02 / cell.burst_s) ** (1.5 * cell.redundancy)
        return cell.loss / cell.burst_s * outlasting
    return cell.loss ** (cell.redundancy + 1) / 0.03


def harm_rate(cell: Cell, constants: Constants) -> float:
    """Returns the gap rate, weighted by how likely such gaps are to end a call."""
    length: float = ((cell.burst_s or 0.02) / 0.02) ** constants.burst_power
    return gap_rate(cell) * length * constants.relief**cell.redundancy


def any_of(events: float) -> float:
    """Returns the probability of at least one event, if `events` are expected."""
    return -expm1(-events)


@lru_cache(maxsize=1024)
def resends(gaps: float, image_s: float, spoilt: float) -> tuple[float, float]:
    """Returns the mean number of resends of a page with ECM, and their image seconds."""
    count, seconds, left = 0.0, 0.0, image_s
    for _ in range(MAX_RESENDS):
        count += any_of(gaps * left)
        left *= any_of(gaps * spoilt)
        seconds += left
    return count, seconds


def drops(cell: Cell, constants: Constants) -> tuple[float, float]:
    """Returns the probabilities of a drop before the first page, and in each page."""
    count = resends(gap_rate(cell), cell.image_s, constants.spoilt)[0] if cell.ecm else 0
    window = constants.turn * (1 + count) + constants.share * max(0, cell.image_s - constants.tail)
    harm = harm_rate(cell, constants)
    before = any_of(harm**constants.setup_power * constants.setup)
    return before, any_of(harm**constants.page_power * window)


def failure(cell: Cell, constants: Constants) -> float:
    before, in_page = drops(cell, constants)
    return 1 - (1 - before) * (1 - in_page) ** cell.pages


def extra_time(cell: Cell, constants: Constants) -> float:
    """Returns the mean seconds that loss adds to a completed page."""
    if not cell.ecm:
        return constants.slowdown * cell.image_s * any_of(gap_rate(cell))
    count, seconds = resends(gap_rate(cell), cell.image_s, constants.spoilt)
    return seconds + count * constants.per_round


def time_after(pages: int, cell: Cell, constants: Constants) -> float:
    """Returns the mean seconds of a call that completes `pages`."""
    page_s = cell.image_s + PAGE_S[cell.ecm] + extra_time(cell, constants)
    return CALL_S[cell.rate] + pages * page_s


def failed_time(cell: Cell, constants: Constants) -> float:
    """Returns what the failed calls contribute to the mean seconds of all calls."""
    before, in_page = drops(cell, constants)
    drop_s = cell.image_s + constants.page_drop
    connected_s = sum(
        (1 - in_page) ** page * in_page * (time_after(page, cell, constants) + drop_s)
        for page in range(cell.pages)
    )
    return before * constants.setup_drop + (1 - before) * connected_s


def duration(cell: Cell, constants: Constants) -> float:
    """Returns the mean seconds of all calls, failed or not."""
    sent = 1 - failure(cell, constants)
    return failed_time(cell, constants) + sent * time_after(cell.pages, cell, constants)


def damage(cell: Cell, constants: Constants) -> float:
    """Returns the probability that a confirmed fax has a damaged page."""
    window = constants.damage * min(cell.image_s, constants.tail)
    return any_of(gap_rate(cell) * window * cell.pages)


def surprise(counts: Sequence[int], probabilities: Sequence[float]) -> float:
    """Returns the negative log-likelihood of `counts`, up to a constant."""
    return -sum(count * log(max(p, 1e-9)) for count, p in zip(counts, probabilities))


def failure_cost(cell: Cell, constants: Constants) -> float:
    before, failed = drops(cell, constants)[0], failure(cell, constants)
    counts = cell.failed_before_page, cell.failed - cell.failed_before_page, cell.sent
    weight = TELLING_WEIGHT if cell.is_telling else 1
    return weight * surprise(counts, (before, failed - before, 1 - failed))


def sent_time_cost(cell: Cell, constants: Constants) -> float:
    if not cell.sent:
        return 0
    return cell.sent * (time_after(cell.pages, cell, constants) / cell.mean_sent_s - 1) ** 2


def failed_time_cost(cell: Cell, constants: Constants) -> float:
    if not cell.failed:
        return 0
    seconds = failed_time(cell, constants) / failure(cell, constants)
    return cell.failed * (seconds / cell.mean_failed_s - 1) ** 2


def damage_cost(cell: Cell, constants: Constants) -> float:
    damaged = damage(cell, constants)
    return surprise((cell.damaged, cell.sent - cell.damaged), (damaged, 1 - damaged))


# A constant to fit: its name, the values of ECM that share it, and its first value.
Unknown = tuple[str, tuple[bool, ...], float]
ECM, PLAIN, BOTH = (True,), (False,), (True, False)


def changed(old: Model, name: str, modes: tuple[bool, ...], value: float) -> Model:
    return old | {ecm: replace(old[ecm], **{name: value}) for ecm in modes}


def minimise(
    cost: Callable[[Cell, Constants], float],
    cells: list[Cell],
    best: Model,
    unknowns: list[Unknown],
) -> Model:
    """Varies `unknowns` by compass search. None becomes negative."""
    for unknown in unknowns:
        best = changed(best, *unknown)
    lowest = sum(cost(cell, best[cell.ecm]) for cell in cells)
    step = 0.5
    while step > 1e-4:
        previous = lowest
        for name, modes, scale in unknowns:
            for change in (step * scale, -step * scale):
                value = max(0, getattr(best[modes[0]], name) + change)
                trial = changed(best, name, modes, value)
                total = sum(cost(cell, trial[cell.ecm]) for cell in cells)
                if total < lowest:
                    best, lowest = trial, total
        if lowest == previous:
            step /= 2
    return best


def fit(path: str, cells: list[Cell]) -> Model:
    """Fits the constants of `path`. Each step uses those of the steps before it."""
    sent: list[Unknown] = [("spoilt", ECM, 1), ("per_round", ECM, 4)]
    failures: list[Unknown] = [("setup", BOTH, 1), ("setup_power", BOTH, 1.5)]
    failures += [("turn", ECM, 0.3), ("turn", PLAIN, 0.3)]
    if path == "silence":
        failures += [("share", ECM, 1), ("share", PLAIN, 1), ("tail", BOTH, 5)]
    else:
        failures += [("page_power", ECM, 1.5), ("burst_power", BOTH, 0.3)]
    if path == "repeat":
        sent.append(("slowdown", PLAIN, 0.5))
    if path == "t38":
        failures.append(("relief", BOTH, 0.8))
    failed: list[Unknown] = [
        (name, mode, 20) for name in ("setup_drop", "page_drop") for mode in (ECM, PLAIN)
    ]
    cells = [cell for cell in cells if cell.path == path]
    best = minimise(sent_time_cost, cells, model(Constants(), {}, {}), sent)
    best = minimise(failure_cost, cells, best, failures)
    best = minimise(failed_time_cost, cells, best, failed)
    return minimise(damage_cost, cells, best, [("damage", PLAIN, 0.5)])


def fixed(cell: Cell) -> Constants:
    return FIXED[cell.path][cell.ecm]


def sampling_error(trials: int, p: float) -> float:
    """Returns the mean error of a measured share if `p` is exactly right."""
    return sum(
        comb(trials, n) * p**n * (1 - p) ** (trials - n) * abs(n / trials - p)
        for n in range(trials + 1)
    )


def share_errors(shares: list[tuple[int, int, float]]) -> str:
    """Describes the errors of `shares`, each a count, its trials and the predicted share."""
    errors = [100 * abs(count / trials - p) for count, trials, p in shares]
    chance = 100 * fmean(sampling_error(trials, p) for _, trials, p in shares)
    return f"mean {fmean(errors):4.1f} points, worst {max(errors):4.1f}, by chance {chance:3.1f}"


def affected(cells: list[Cell]) -> list[Cell]:
    return [cell for cell in cells if gap_rate(cell) * cell.mean_s > MIN_GAPS]


def report_calls(name: str, cells: list[Cell]) -> None:
    cells = affected(cells)
    shares = [(cell.failed, cell.calls, failure(cell, fixed(cell))) for cell in cells]
    times = [100 * abs(duration(cell, fixed(cell)) / cell.mean_s - 1) for cell in cells]
    print(
        f"  {name:30} {len(cells):3} cells; failed: {share_errors(shares)};"
        f" duration: mean {fmean(times):4.1f} %, worst {max(times):4.1f} %"
    )


def report_damage(name: str, cells: list[Cell]) -> None:
    cells = [cell for cell in affected(cells) if not cell.ecm and cell.sent]
    shares = [(cell.damaged, cell.sent, damage(cell, fixed(cell))) for cell in cells]
    faxes = sum(cell.sent for cell in cells)
    print(f"  {name:30} {len(cells):3} cells, {faxes:4} confirmed faxes; {share_errors(shares)}")


def label(path: str, ecm: bool) -> str:
    return f"{path}, {'ECM' if ecm else 'no ECM'}"


def report_constants(fitted: list[Cell]) -> None:
    print(f"{'Constants':24}", *(f"{name:>11}" for name in vars(Constants())))
    for path, old in FIXED.items():
        new = fit(path, fitted)
        for ecm in BOTH:
            for name, constants in ((f"{label(path, ecm)}: fixed", old), ("new fit", new)):
                print(f"{name:>24}", *(f"{value:11.4f}" for value in vars(constants[ecm]).values()))


def report_errors(title: str, cells: list[Cell]) -> None:
    print(f"\n{title}: errors of the fixed constants")
    report_calls("all", cells)
    report_calls("10 to 90 % failed", [cell for cell in cells if cell.is_telling])
    report_calls("random loss", [cell for cell in cells if not cell.burst_s])
    report_calls("bursts", [cell for cell in cells if cell.burst_s])
    by_path = {path: [cell for cell in cells if cell.path == path] for path in FIXED}
    for path, some in by_path.items():
        for ecm in BOTH:
            report_calls(label(path, ecm), [cell for cell in some if cell.ecm == ecm])
    report_damage("damaged, all", cells)
    for path, some in by_path.items():
        report_damage(f"damaged, {path}", some)


def main() -> None:
    fitted = read("calibration.csv") + read("pages.csv")
    report_constants(fitted)
    report_errors("Fitted cells", fitted)
    report_errors("Validation", read("validation.csv"))


if __name__ == "__main__":
    main()
