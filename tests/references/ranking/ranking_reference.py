"""An independent version of the ranking and the gate of `faxsim compare`.

    python3 ranking_reference.py STUDY_FOLDER [FIRST_RUN]

It reads the journals of a study of the default metrics, whose alternatives are either policies or
files, and prints one JSON object. Every value is turned into a harm, so that less is better: 99 %
answered becomes 0.01. docs/studies.md and the module comments
in src/ranking describe the rule.
"""

import json
import math
import re
import sys
import tomllib
from dataclasses import dataclass, replace
from functools import cache
from itertools import permutations
from pathlib import Path
from statistics import fmean
from typing import Any

from percentiles import RunTimes, stand_ins

RANKING_CONFIDENCE = 0.95
GATE_CONFIDENCE = 0.99
TOLERATED_THRESHOLDS = 3
ROUNDING = 1e-12

BALANCE = "load_balance"
PAGE_BALANCE = "jain.pages"
OUTAGE_TIMES = ("outage.service_back_after", "recovery_time")
DOWNTIMES = ("outgoing.downtime", "incoming.downtime")
MIN_OUTAGES = 3
UNITS = {"": 1, "%": 0.01, "s": 1, "min": 60, "h": 3600}

PASSED = 0
WORSE = 1
INCOMPARABLE = 4
UNDECIDED = 5


@dataclass(frozen=True)
class Sample:
    """A harm in one run. Its weight is a number of calls or faxes, or None if runs count equally."""

    harm: float
    weight: float | None


# The runs of one column, with None where it has no value.
Series = list[Sample | None]
# The series of one alternative, by the name of their column.
Runs = dict[str, Series]


@dataclass(frozen=True)
class Criterion:
    metric: str
    # A difference matters if it reaches this amount, and also this fraction of the larger value.
    absolute: float
    relative: float
    # The most harm that a target allows.
    limit: float | None = None

    def in_thresholds(self, own: float, other: float) -> float:
        return (own - other + ROUNDING) / max(self.absolute, self.relative * max(own, other))

    def is_met(self, harm: float) -> bool:
        return self.limit is not None and harm <= self.limit + ROUNDING

    def is_worse(self, own: float, other: float) -> bool:
        """Returns whether `own` is worse than `other` by an amount that matters."""
        return not self.is_met(own) and (self.is_met(other) or self.in_thresholds(own, other) >= 1)


def student_probability(t: float, freedom: int) -> float:
    """Returns P(|T| < t), by Abramowitz and Stegun 1964, formulas 26.7.3 and 26.7.4."""
    angle = math.atan(t / math.sqrt(freedom))
    term = math.cos(angle) if freedom % 2 else 1.0
    total = 0.0
    for power in range(freedom % 2, freedom - 1, 2):
        total += term
        term *= math.cos(angle) ** 2 * (power + 1) / (power + 2)
    if freedom % 2:
        return 2 / math.pi * (angle + math.sin(angle) * total)
    return math.sin(angle) * total


@cache
def student_quantile(confidence: float, freedom: int) -> float:
    low = 0.0
    high = 100.0
    for _ in range(60):
        middle = (low + high) / 2
        if student_probability(middle, freedom) < 2 * confidence - 1:
            low = middle
        else:
            high = middle
    return high


def upper_bound(values: list[float], confidence: float) -> float:
    """Returns the one-sided bound of Student's interval for the mean."""
    mean = fmean(values)
    freedom = len(values) - 1
    error = math.sqrt(sum((value - mean) ** 2 for value in values) / freedom / len(values))
    return mean + student_quantile(confidence, freedom) * error


def weight_of(sample: Sample | None) -> float:
    return 0 if sample is None else max(sample.weight or 1, 1)


def pooled_mean(series: Series) -> float | None:
    samples = [sample for sample in series if sample]
    if not samples:
        return None
    return fmean([sample.harm for sample in samples], [weight_of(sample) for sample in samples])


def linearised(series: Series, mean: float) -> list[float]:
    """Returns a value for each run, such that their plain mean is the pooled one."""
    usual_weight = fmean(weight_of(sample) for sample in series)
    return [
        mean + (sample.harm - mean) * weight_of(sample) / usual_weight if sample else mean
        for sample in series
    ]


def judged_series(criterion: Criterion, runs: Runs) -> Series:
    """Returns the whole run, or for a target the period with the worst mean."""
    worst = runs[criterion.metric]
    if criterion.limit is None:
        return worst
    for name, series in runs.items():
        if re.fullmatch(r"peak\d+:" + re.escape(criterion.metric), name):
            mean = pooled_mean(series)
            worst_mean = pooled_mean(worst)
            if mean is not None and (worst_mean is None or mean > worst_mean):
                worst = series
    return worst


@dataclass(frozen=True)
class Gap:
    """Two alternatives in one criterion."""

    criterion: Criterion
    own: float
    other: float
    # Empty if too few runs have a value to show any spread.
    differences: list[float]
    # Both harms in each run that has changed them, if the criterion is one of failover.
    changes: tuple[tuple[float, float], ...] = ()

    def matters(self) -> bool:
        if self.changes and self.own - self.other >= self.criterion.absolute:
            own, other = map(fmean, zip(*self.changes, strict=True))
            if self.criterion.is_worse(own, other):
                return True
        return self.criterion.is_worse(self.own, self.other)

    def own_at_worst(self) -> float:
        """Rare, large gains widen an interval, so a second bound counts only the setbacks."""
        if not self.differences:
            return 1e100
        setbacks = [max(difference, 0) for difference in self.differences]
        bounds = [upper_bound(values, RANKING_CONFIDENCE) for values in (self.differences, setbacks)]
        return self.other + min(bounds)

    def is_significant_setback(self) -> bool:
        gains = [-difference for difference in self.differences]
        return bool(gains) and upper_bound(gains, GATE_CONFIDENCE) < 0


def find_gap(criterion: Criterion, own_runs: Runs, other_runs: Runs) -> Gap | None:
    if criterion.metric == BALANCE and own_runs[PAGE_BALANCE] == other_runs[PAGE_BALANCE]:
        # Only calls that carry no fax, such as probes, can have changed the balance.
        return None
    own = judged_series(criterion, own_runs)
    other = judged_series(criterion, other_runs)
    is_pooled = any(sample and sample.weight is not None for sample in own + other)
    if not is_pooled:
        common = [run for run in range(len(own)) if own[run] and other[run]]
        own = [own[run] for run in common]
        other = [other[run] for run in common]
    own_mean = pooled_mean(own)
    other_mean = pooled_mean(other)
    if own_mean is None or other_mean is None:
        return None
    differences = []
    if min(sum(map(bool, own)), sum(map(bool, other))) > 1:
        pairs = zip(linearised(own, own_mean), linearised(other, other_mean), strict=True)
        differences = [ours - theirs for ours, theirs in pairs]
    return Gap(criterion, own_mean, other_mean, differences)


def find_gaps(criteria: list[Criterion], own: Runs, other: Runs) -> list[Gap]:
    return [gap for criterion in criteria if (gap := find_gap(criterion, own, other))]


def find_reason(gaps: list[Gap], *, is_doubting: bool = False) -> str | None:
    """Returns the metric in which `own` beats `other`, or None if it does not.

    With `is_doubting`, every value of `own` first moves to its unfavourable bound.
    """
    for gap in gaps:
        own = gap.own_at_worst() if is_doubting else gap.own
        if gap.criterion.is_worse(own, gap.other):
            return None
        if gap.criterion.is_worse(gap.other, own):
            return gap.criterion.metric
    return None


def is_listed_first(gaps: list[Gap]) -> bool:
    """Orders two alternatives of which neither wins: by their time, and then by ever more severe criteria."""
    for gap in reversed(gaps):
        if gap.criterion.metric != BALANCE and abs(gap.own - gap.other) > ROUNDING:
            return gap.own < gap.other
    return False


def rank(names: list[str], gaps: dict[tuple[str, str], list[Gap]]) -> dict[str, Any]:
    reasons = {pair: reason for pair in gaps if (reason := find_reason(gaps[pair]))}
    sure = {pair for pair in reasons if find_reason(gaps[pair], is_doubting=True)}

    def is_above(first: str, second: str) -> bool:
        if (first, second) in reasons or (second, first) in reasons:
            return (first, second) in reasons
        return is_listed_first(gaps[first, second])

    def score(name: str) -> int:
        return sum(is_above(name, other) for other in names if other != name)

    order = sorted(names, key=score, reverse=True)
    places = {}
    place = 1
    for count, name in enumerate(order, start=1):
        places[name] = place
        if all(is_above(first, second) for first in order[:count] for second in order[count:]):
            place = count + 1
    unbeaten = [name for name in order if all(loser != name for _, loser in sure)]
    best = unbeaten or [name for name in order if places[name] == 1]
    open_wins = [pair for pair in reasons if pair not in sure and reasons[pair] != BALANCE]
    return {
        "places": places,
        "best": best,
        "is_undecided": any(loser in best for _, loser in open_wins),
        "wins": [
            {"winner": pair[0], "loser": pair[1], "metric": metric, "is_sure": pair in sure}
            for pair, metric in reasons.items()
        ],
    }


def gated_gaps(gaps: list[Gap]) -> list[Gap]:
    """Leaves out the times if the baseline delivers fewer faxes, because its times then lack the slowest."""
    if find_reason(gaps) == "delivered.share":
        return [gap for gap in gaps if not is_time(gap.criterion.metric)]
    return gaps


def failover_gaps(criteria: list[Criterion], own: Runs, other: Runs) -> list[Gap]:
    """Leaves out the times of outages if too few runs have one."""
    gaps = []
    for gap in find_gaps(criteria, own, other):
        metric = gap.criterion.metric
        outages = min(sum(map(bool, runs[metric])) for runs in (own, other))
        if metric not in OUTAGE_TIMES or outages >= MIN_OUTAGES:
            pairs = zip(own[metric], other[metric], strict=True)
            changes = [(ours.harm, theirs.harm) for ours, theirs in pairs if ours and theirs and ours != theirs]
            gaps.append(replace(gap, changes=tuple(changes)))
    return gaps


def gate_exit_code(gaps: list[Gap], *, lacks_value: bool) -> int:
    """Holds `own` against the baseline `other`."""
    code = PASSED
    for gap in gated_gaps(gaps):
        criterion = gap.criterion
        matters = gap.matters() or criterion.metric in ("lost", "duplicates")
        if matters and gap.is_significant_setback():
            return WORSE
        most = gap.own_at_worst()
        may_be_large = criterion.in_thresholds(most, gap.other) >= TOLERATED_THRESHOLDS
        if may_be_large and not criterion.is_met(most) and criterion.metric != BALANCE:
            code = UNDECIDED
    return INCOMPARABLE if lacks_value else code


def largest_setback(gaps: list[Gap]) -> float:
    """Returns the largest rise of a mean, in thresholds. A target that is no longer met counts as one."""
    largest = 0.0
    for gap in gated_gaps(gaps):
        criterion = gap.criterion
        if not criterion.is_met(gap.own):
            rise = criterion.in_thresholds(gap.own, gap.other)
            largest = max(largest, rise, float(criterion.is_met(gap.other)))
    return largest


def is_time(metric: str) -> bool:
    return bool(re.search(r"(_time|wait)\.(mean|p\d+|max)$", metric))


def is_more_better(metric: str) -> bool:
    return bool(re.search(r"within\(|answered$|delivered\.share$|jain\.|^load_balance", metric))


def make_criterion(metric: str, limit: float | None = None) -> Criterion:
    if is_time(metric):
        return Criterion(metric, 0.1, 0.01, limit)
    if metric.split(".")[-1] in ("undelivered", "lost", "duplicates", "late"):
        return Criterion(metric, 1, 0.05, limit)
    return Criterion(metric, 0.02 if metric == BALANCE else 0.01, 0, limit)


def read_criteria(folder: Path, study: dict[str, Any]) -> list[Criterion]:
    """Returns the criteria from the most severe down. The limits come from the scenario, or are the defaults."""
    limits = {name: 0.05 if "within(" in name else 0.01 for name in study["focus"]["targets"]}
    for target in tomllib.loads((folder / study["scenario"]).read_text()).get("targets", []):
        if claim := re.fullmatch(r"(.+?) *[<>]= *([\d.]+) *(%|s|min|h|)", target):
            limit = float(claim[2]) * UNITS[claim[3]]
            limits[claim[1]] = 1 - limit if is_more_better(claim[1]) else limit
    times = [metric["name"] for metric in study["metrics"] if "_time." in metric["name"]]
    criteria = [make_criterion(name) for name in ("delivered.share", "undelivered", "lost")]
    criteria += [make_criterion(name, limit) for name, limit in limits.items()]
    criteria += [make_criterion(name) for name in ("duplicates", "late", times[-1])]
    if len(study["policies"]) > 1:
        criteria.append(make_criterion(BALANCE))
    return criteria


def read_failover_criteria(study: dict[str, Any]) -> list[Criterion]:
    """Returns the criteria that only the gate has."""
    criteria = []
    for metric in study["metrics"]:
        if metric["name"] in OUTAGE_TIMES:
            criteria.append(Criterion(metric["name"] + ".never", 1e-4, 0.05))
        if metric["name"] in OUTAGE_TIMES + DOWNTIMES:
            criteria.append(Criterion(metric["name"], 30, 0.1))
    return criteria


def read_series(rows: list[dict[str, str]], column: str) -> Series:
    percentile = re.fullmatch(r"(.+)\.p(\d+)", column)
    if not percentile:
        return [read_sample(row, column) for row in rows]
    level = int(percentile[2]) / 100
    histogram = f"weight:{percentile[1]}.p50"
    runs = [RunTimes(row[histogram], float(row[column]), level) for row in rows if row[column]]
    samples = (Sample(value, run.count) for value, run in zip(stand_ins(runs, level), runs, strict=True))
    return [next(samples) if row[column] else None for row in rows]


def read_sample(row: dict[str, str], column: str) -> Sample | None:
    if not row[column]:
        return None
    period, colon, metric = column.rpartition(":")
    weight = row.get(f"{period}{colon}weight:{metric}")
    value = float(row[column])
    return Sample(1 - value if is_more_better(metric) else value, float(weight) if weight else None)


def read_runs(folder: Path, study: dict[str, Any], metrics: set[str], first_run: int) -> dict[str, Runs]:
    """Reads the saved runs, because runs.csv has neither the weights nor the peak hours."""
    names = study["columns"]
    by_case: dict[str, dict[int, str]] = {}
    for line in (folder / ".faxsim" / "runs-0-of-1.jsonl").read_text().splitlines()[1:]:
        label, [row] = json.loads(line)
        _, case, seed = label.split()[0].split("-")
        by_case.setdefault(case, {})[int(seed)] = row
    columns = [name for name in names if re.sub(r"^peak\d+:", "", name) in metrics]
    policies = study["policies"]
    rows: dict[str, list[dict[str, str]]] = {}
    for index, case in enumerate(study["cases"]):
        variation, position = divmod(index, len(policies))
        if policies[position] == "ideal-pool" and len(policies) > 2:
            continue
        name = policies[position] if len(policies) > 1 else study["variations"][variation]["name"]
        runs = [row for seed, row in sorted(by_case[case].items()) if seed >= first_run]
        rows[name] = [dict(zip(names, row.split(","), strict=False)) for row in runs]
    return {name: {column: read_series(rows[name], column) for column in columns} for name in rows}


def main(folder: Path, first_run: int) -> None:
    manifest = json.loads((folder / ".faxsim" / "study.json").read_text())
    study = manifest["request"]["compare"] | {"scenario": manifest["files"][0]["name"]}
    criteria = read_criteria(folder, study)
    failover = read_failover_criteria(study)
    metrics = {PAGE_BALANCE} | {criterion.metric for criterion in criteria + failover}
    runs = read_runs(folder, study, metrics, first_run)
    gaps = {pair: find_gaps(criteria, runs[pair[0]], runs[pair[1]]) for pair in permutations(runs, 2)}
    result = rank(list(runs), gaps)
    result["gates"] = []
    for (own, baseline), ranked_gaps in gaps.items():
        own_gaps = ranked_gaps + failover_gaps(failover, runs[own], runs[baseline])
        lacks_value = any(
            any(judged_series(criterion, runs[baseline])) and not any(judged_series(criterion, runs[own]))
            for criterion in criteria
        )
        result["gates"].append(
            {
                "own": own,
                "baseline": baseline,
                "exit_code": gate_exit_code(own_gaps, lacks_value=lacks_value),
                "largest_setback": largest_setback(own_gaps),
            }
        )
    print(json.dumps(result))


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 1)
