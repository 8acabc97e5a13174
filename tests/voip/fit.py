#!/usr/bin/env python3
"""Fits the loss model to calibration.csv, and reports the errors of the model's fixed constants.

    tests/voip/fit.py

The fit uses the 1-page and 10-page cells. The 3-page cells and validation.csv only test it.
"""

import csv
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from math import comb, exp, log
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


@dataclass(frozen=True)
class Constants:
    """The constants of one path, with or without ECM. README.md defines them."""

    setup: float = 0
    turn: float = 0
    share: float = 0
    setup_drop: float = 0
    page_drop: float = 0
    # Only with ECM.
    spoilt: float = 0
    per_round: float = 0
    # Only without ECM.
    damage: float = 0


# By path and ECM. Errors are reported for these rounded values, not for those of a new fit.
FIXED = {
    ("silence", True): Constants(2.129, 0.169, 0.611, 23.1, 14.4, spoilt=5.416, per_round=0),
    ("silence", False): Constants(2.05, 0, 0.562, 22.9, 14.1, damage=0.325),
    ("repeat", True): Constants(0.527, 0.081, 0.007, 23.1, 31.8, spoilt=2.107, per_round=0),
    ("repeat", False): Constants(0.447, 0.048, 0.004, 36.7, 0, damage=1.151),
    ("t38", True): Constants(0.168, 0.084, 0, 65.2, 0, spoilt=1.561, per_round=0.1),
    ("t38", False): Constants(0.158, 0.007, 0.001, 41.7, 0, damage=0.955),
}


class Cell:
    """One row of a CSV file: the settings of some calls, and what became of them."""

    def __init__(self, row: dict[str, str]) -> None:
        self.path = row["path"]
        self.ecm = row["ecm"] == "1"
        self.kind = row["concealment"] or "t38", self.ecm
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
    if cell.path == "g711":
        return cell.loss / (cell.burst_s or 0.02)
    if cell.burst_s:
        # The share of outages that outlast the redundancy, at one packet per 30 ms.
        outlasting: float = (1 - 0.02 / cell.burst_s) ** (1.5 * cell.redundancy)
        return cell.loss / cell.burst_s * outlasting
    return cell.loss ** (cell.redundancy + 1) / 0.03


def hit(cell: Cell, seconds: float) -> float:
    """Returns the probability of a gap within `seconds`."""
    return 1 - exp(-gap_rate(cell) * seconds)


def rounds(cell: Cell, constants: Constants) -> tuple[float, float]:
    """Returns the mean number of transmissions of a page, and their image seconds."""
    count, seconds, left = 1.0, cell.image_s, cell.image_s
    for _ in range(MAX_RESENDS if cell.ecm else 0):
        count += hit(cell, left)
        left *= hit(cell, constants.spoilt)
        seconds += left
    return count, seconds


def drops(cell: Cell, constants: Constants) -> tuple[float, float]:
    """Returns the probabilities of a drop before the first page, and in each page."""
    window = constants.turn * rounds(cell, constants)[0] + constants.share * cell.image_s
    return hit(cell, constants.setup), hit(cell, window)


def failure(cell: Cell, constants: Constants) -> float:
    before, in_page = drops(cell, constants)
    return 1 - (1 - before) * (1 - in_page) ** cell.pages


def duration(cell: Cell, constants: Constants) -> float:
    """Returns the mean seconds of all calls, failed or not."""
    before, in_page = drops(cell, constants)
    count, seconds = rounds(cell, constants)
    page_s = seconds + PAGE_S[cell.ecm] + (count - 1) * constants.per_round
    completed = sum((1 - in_page) ** page for page in range(1, cell.pages + 1))
    dropped = 1 - (1 - in_page) ** cell.pages
    drop_s = cell.image_s + constants.page_drop
    connected_s = CALL_S[cell.rate] + completed * page_s + dropped * drop_s
    return before * constants.setup_drop + (1 - before) * connected_s


def damage(cell: Cell, constants: Constants) -> float:
    """Returns the probability that a confirmed fax has a damaged page."""
    return hit(cell, constants.damage * cell.image_s * cell.pages)


def surprise(counts: Sequence[int], probabilities: Sequence[float]) -> float:
    """Returns the negative log-likelihood of `counts`, up to a constant."""
    return -sum(count * log(max(p, 1e-9)) for count, p in zip(counts, probabilities))


def failure_cost(cell: Cell, constants: Constants) -> float:
    before, failed = drops(cell, constants)[0], failure(cell, constants)
    counts = cell.failed_before_page, cell.failed - cell.failed_before_page, cell.sent
    return surprise(counts, (before, failed - before, 1 - failed))


def duration_cost(cell: Cell, constants: Constants) -> float:
    return cell.calls * (duration(cell, constants) / cell.mean_s - 1) ** 2


def damage_cost(cell: Cell, constants: Constants) -> float:
    damaged = damage(cell, constants)
    return surprise((cell.damaged, cell.sent - cell.damaged), (damaged, 1 - damaged))


def minimise(
    cost: Callable[[Cell, Constants], float],
    cells: list[Cell],
    constants: Constants,
    start: dict[str, float],
) -> Constants:
    """Varies the constants named in `start` by compass search. None becomes negative."""
    best = replace(constants, **start)
    lowest = sum(cost(cell, best) for cell in cells)
    step = 0.5
    while step > 1e-5:
        previous = lowest
        for name, scale in start.items():
            for change in (step * scale, -step * scale):
                trial = replace(best, **{name: max(0, getattr(best, name) + change)})
                total = sum(cost(cell, trial) for cell in cells)
                if total < lowest:
                    best, lowest = trial, total
        if lowest == previous:
            step /= 2
    return best


def fit(cells: list[Cell]) -> Constants:
    """Fits the constants of `cells`, which are of one kind."""
    constants = Constants()
    windows = {"setup": 1, "turn": 0.3, "share": 0.05}
    times = {"setup_drop": 25.0, "page_drop": 10}
    if cells[0].ecm:
        windows["spoilt"], times["per_round"] = 2, 4
    else:
        constants = minimise(damage_cost, cells, constants, {"damage": 0.5})
    constants = minimise(failure_cost, cells, constants, windows)
    return minimise(duration_cost, cells, constants, times)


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
    shares = [(cell.failed, cell.calls, failure(cell, FIXED[cell.kind])) for cell in cells]
    times = [100 * abs(duration(cell, FIXED[cell.kind]) / cell.mean_s - 1) for cell in cells]
    print(
        f"  {name:30} {len(cells):3} cells; failed: {share_errors(shares)};"
        f" duration: mean {fmean(times):4.1f} %, worst {max(times):4.1f} %"
    )


def report_damage(name: str, cells: list[Cell]) -> None:
    cells = [cell for cell in affected(cells) if not cell.ecm and cell.sent]
    shares = [(cell.damaged, cell.sent, damage(cell, FIXED[cell.kind])) for cell in cells]
    faxes = sum(cell.sent for cell in cells)
    print(f"  {name:30} {len(cells):3} cells, {faxes:4} confirmed faxes; {share_errors(shares)}")


def label(kind: tuple[str, bool]) -> str:
    return f"{kind[0]}, {'ECM' if kind[1] else 'no ECM'}"


def report_constants(fitted: list[Cell]) -> None:
    print(f"{'Constants':24}", *(f"{name:>10}" for name in vars(Constants())))
    for kind, fixed in FIXED.items():
        new = fit([cell for cell in fitted if cell.kind == kind])
        for name, constants in ((f"{label(kind)}: fixed", fixed), ("new fit", new)):
            print(f"{name:>24}", *(f"{value:10.3f}" for value in vars(constants).values()))


def main() -> None:
    calibration, validation = read("calibration.csv"), read("validation.csv")
    fitted = [cell for cell in calibration if cell.pages != 3]
    others = [cell for cell in calibration if cell.pages == 3]
    telling = [cell for cell in validation if 0.1 <= cell.failed / cell.calls <= 0.9]
    sets = {"1 and 10 pages": fitted, "3 pages": others, "validation": validation}
    report_constants(fitted)

    print("\nErrors of the fixed constants: all calls")
    for name, cells in sets.items():
        report_calls(name, cells)
    report_calls("  10 to 90 % failed", telling)
    report_calls("  random loss", [cell for cell in validation if not cell.burst_s])
    report_calls("  bursts", [cell for cell in validation if cell.burst_s])
    for kind in FIXED:
        report_calls(f"  {label(kind)}", [cell for cell in validation if cell.kind == kind])

    print("\nErrors of the fixed constants: damaged faxes among those confirmed, without ECM")
    for name, cells in sets.items():
        report_damage(name, cells)
        for path in ("silence", "repeat", "t38"):
            report_damage(f"  {path}", [cell for cell in cells if cell.kind[0] == path])


if __name__ == "__main__":
    main()
