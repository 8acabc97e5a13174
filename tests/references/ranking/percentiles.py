"""Pools a percentile over the histograms in a journal, as src/base/statistics/percentile.rs describes it."""

import math
from bisect import bisect_left
from statistics import fmean

LEADING_DIGITS = [*range(102, 201, 2), *range(204, 501, 4), *range(510, 1001, 10)]
# The upper edge of each bucket, in seconds.
EDGES = [
    nanos / 1e9
    for nanos in [*range(101), *(digits * 10**decade for decade in range(16) for digits in LEADING_DIGITS)]
]


class RunTimes:
    """The distribution function of the times in one run, which is linear between its known points."""

    def __init__(self, histogram: str, percentile: float, level: float) -> None:
        counts = {}
        bucket = 0
        for word in histogram.split():
            if word.startswith(">"):
                bucket += int(word[1:])
            else:
                counts[bucket] = int(word)
                bucket += 1
        self.count = sum(counts.values())
        self.percentile = percentile
        self.points: list[tuple[float, float]] = []
        total = 0
        for bucket, count in counts.items():
            before = total / self.count
            total += count
            after = total / self.count
            lower = EDGES[max(bucket - 1, 0)]
            self.points.append((lower, before))
            if lower < percentile <= EDGES[bucket]:
                self.points.append((percentile, min(max(level, before), after)))
            self.points.append((EDGES[bucket], after))

    def share_within(self, seconds: float) -> float:
        index = bisect_left(self.points, (seconds, math.inf))
        if index == 0:
            return 0
        if index == len(self.points):
            return 1
        start, before = self.points[index - 1]
        end, after = self.points[index]
        return before + (after - before) * (seconds - start) / (end - start)


def pooled_share(runs: list[RunTimes], seconds: float) -> float:
    return fmean([run.share_within(seconds) for run in runs], [run.count for run in runs])


def pooled_percentile(runs: list[RunTimes], level: float) -> float:
    low = 0.0
    high = max(run.points[-1][0] for run in runs)
    for _ in range(50):
        middle = (low + high) / 2
        if pooled_share(runs, middle) < level:
            low = middle
        else:
            high = middle
    return round(high, 9)


def stand_ins(runs: list[RunTimes], level: float) -> list[float]:
    """Returns a value for each run, such that these have the mean and the error of the percentile (Woodruff 1952)."""
    if len({run.percentile for run in runs}) <= 1:
        return [run.percentile for run in runs]
    value = pooled_percentile(runs, level)
    share = pooled_share(runs, value)
    gaps = [share - run.share_within(value) for run in runs]
    usual_count = fmean(run.count for run in runs)
    squares = sum((gap * run.count / usual_count) ** 2 for gap, run in zip(gaps, runs, strict=True))
    error = math.sqrt(squares / (len(runs) - 1) / len(runs))
    lower = max(level - 2 * error, 0)
    upper = min(level + 2 * error, 1)
    slope = (pooled_percentile(runs, upper) - pooled_percentile(runs, lower)) / (upper - lower) if error else 0
    return [value + slope * gap for gap in gaps]
