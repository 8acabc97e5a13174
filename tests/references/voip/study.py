#!/usr/bin/env python3
"""Measures fax calls over a lossy packet network, and prints one CSV row per cell.

    tests/references/voip/study.py validation > tests/references/voip/validation.csv
    tests/references/voip/study.py pages > tests/references/voip/pages.csv
    tests/references/voip/study.py calibration CHARTS > calibration.csv

Needs Debian's `gcc`, `libspandsp-dev`, `libtiff-dev` and `libtiff-tools`. Builds calls.c into
target/voip, and runs one process at a time. The same cell always gives the same calls.
"""

import argparse
import csv
import itertools
import random
import shutil
import statistics
import subprocess
import sys
import tempfile
import zlib
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
PROGRAM = ROOT / "target" / "voip" / "calls"
NEEDS = "this needs Debian's gcc, libspandsp-dev, libtiff-dev and libtiff-tools"
# A page is one strip in MMR.
TIFF_OPTIONS = ["-c", "g4", "-r", "9999"]
WIDTH, SCAN_LINES = 1728, 2292
STROKES_PER_LINE, STROKE_HEIGHT, LINE_PITCH = 40, 8, 16
SLANTS = (-1, 0, 0, 0, 1)

Value = str | float
Cell = dict[str, Value]
Call = dict[str, float]

# A cell's seed is a hash of these values, so their order and spelling decide its calls.
DEFAULTS: Cell = {
    "spandsp": "0.0.6",
    "path": "g711",
    "concealment": "",
    "redundancy": "",
    "repeats": "",
    "ecm": 1,
    "rate": 14400,
    "chart": 1,
    "pages": 3,
    "loss": 0,
    "burst_ms": 0,
    "delay_ms": 40,
    "noise_dbm0": 0,
}

SILENCE: Cell = {"concealment": "silence"}
REPEAT: Cell = {"concealment": "repeat"}
T38_PLAIN: Cell = {"path": "t38", "redundancy": 0, "repeats": 1}
T38_REDUNDANT: Cell = T38_PLAIN | {"redundancy": 1}
# The path, ECM, bit/s, page, pages, loss and burst_ms.
Row = tuple[Cell, int, int, str, int, float, int]
# Fitted, like the calibration, to which they add other pages, page counts and bursts.
PAGES: list[Row] = [
    (SILENCE, 1, 14400, "invoice", 2, 0.0005, 0),
    (SILENCE, 1, 14400, "strokes", 4, 0.0005, 0),
    (SILENCE, 1, 9600, "invoice", 5, 0.0005, 0),
    (SILENCE, 1, 14400, "invoice", 4, 0.002, 80),
    (SILENCE, 0, 14400, "invoice", 4, 0.0005, 0),
    (SILENCE, 0, 14400, "strokes", 2, 0.0005, 0),
    (SILENCE, 0, 14400, "invoice", 6, 0.0005, 0),
    (SILENCE, 0, 14400, "invoice", 2, 0.005, 120),
    (REPEAT, 1, 14400, "invoice", 2, 0.007, 0),
    (REPEAT, 1, 14400, "invoice", 6, 0.005, 0),
    (REPEAT, 1, 14400, "strokes", 4, 0.005, 0),
    (REPEAT, 1, 9600, "invoice", 4, 0.007, 0),
    (REPEAT, 1, 14400, "invoice", 5, 0.015, 60),
    (REPEAT, 0, 14400, "invoice", 2, 0.015, 0),
    (REPEAT, 0, 14400, "invoice", 6, 0.007, 0),
    (REPEAT, 0, 14400, "strokes", 4, 0.015, 0),
    (REPEAT, 0, 9600, "invoice", 5, 0.015, 0),
    (T38_PLAIN, 1, 14400, "invoice", 2, 0.015, 0),
    (T38_PLAIN, 1, 14400, "invoice", 6, 0.007, 0),
    (T38_PLAIN, 1, 14400, "strokes", 5, 0.007, 0),
    (T38_PLAIN, 1, 9600, "invoice", 4, 0.015, 0),
    (T38_PLAIN, 1, 14400, "strokes", 2, 0.03, 80),
    (T38_REDUNDANT, 1, 14400, "strokes", 6, 0.08, 0),
    (T38_REDUNDANT, 1, 14400, "invoice", 5, 0.04, 40),
    (T38_PLAIN, 0, 14400, "invoice", 4, 0.04, 0),
    (T38_PLAIN, 0, 14400, "strokes", 6, 0.03, 0),
    (T38_PLAIN, 0, 9600, "invoice", 5, 0.04, 0),
    (T38_REDUNDANT, 0, 14400, "strokes", 6, 0.08, 60),
]
# Never fitted. Drawn at random after the constants were fixed, among cells for which the model
# predicts 20 to 80 % failed calls.
VALIDATION: list[Row] = [
    (SILENCE, 1, 9600, "strokes", 2, 0.0003, 0),
    (SILENCE, 1, 9600, "strokes", 1, 0.0007, 0),
    (SILENCE, 1, 14400, "invoice", 5, 0.002, 0),
    (SILENCE, 1, 14400, "invoice", 3, 0.004, 120),
    (SILENCE, 1, 9600, "invoice", 1, 0.006, 40),
    (SILENCE, 0, 9600, "strokes", 1, 0.0003, 0),
    (SILENCE, 0, 14400, "invoice", 2, 0.0007, 0),
    (SILENCE, 0, 14400, "invoice", 1, 0.004, 0),
    (SILENCE, 0, 9600, "invoice", 1, 0.0015, 60),
    (SILENCE, 0, 14400, "strokes", 2, 0.0015, 100),
    (REPEAT, 1, 14400, "strokes", 4, 0.004, 0),
    (REPEAT, 1, 14400, "strokes", 4, 0.008, 0),
    (REPEAT, 1, 9600, "invoice", 2, 0.012, 0),
    (REPEAT, 1, 14400, "strokes", 3, 0.018, 100),
    (REPEAT, 1, 9600, "strokes", 3, 0.025, 120),
    (REPEAT, 0, 14400, "invoice", 6, 0.008, 0),
    (REPEAT, 0, 14400, "strokes", 5, 0.018, 0),
    (REPEAT, 0, 9600, "invoice", 4, 0.025, 0),
    (REPEAT, 0, 14400, "strokes", 3, 0.018, 40),
    (REPEAT, 0, 14400, "strokes", 3, 0.018, 60),
    (T38_PLAIN, 1, 14400, "invoice", 5, 0.008, 0),
    (T38_PLAIN, 1, 14400, "strokes", 4, 0.012, 0),
    (T38_PLAIN, 1, 9600, "strokes", 3, 0.018, 0),
    (T38_PLAIN, 1, 9600, "invoice", 1, 0.018, 40),
    (T38_PLAIN, 1, 9600, "strokes", 2, 0.025, 100),
    (T38_PLAIN, 0, 14400, "invoice", 5, 0.035, 0),
    (T38_PLAIN, 0, 9600, "strokes", 2, 0.045, 0),
    (T38_PLAIN, 0, 14400, "invoice", 5, 0.045, 0),
    (T38_PLAIN, 0, 9600, "strokes", 1, 0.05, 40),
    (T38_PLAIN, 0, 9600, "strokes", 3, 0.05, 60),
    (T38_REDUNDANT, 1, 14400, "invoice", 6, 0.045, 40),
    (T38_REDUNDANT, 1, 9600, "invoice", 3, 0.045, 60),
]
# The rows of each set, and its calls per cell by path.
LISTS = {
    "pages": (PAGES, {"g711": 100, "t38": 150}),
    "validation": (VALIDATION, {"g711": 130, "t38": 200}),
}


def listed_cells(name: str) -> Iterator[tuple[Cell, int]]:
    keys = "ecm", "rate", "chart", "pages", "loss", "burst_ms"
    rows, calls = LISTS[name]
    for row in rows:
        values: Cell = dict(zip(keys, row[1:]))
        cell = DEFAULTS | row[0] | values
        yield cell, calls[str(cell["path"])]


def grid(calls: int | dict[Value, int], **axes: Value | list[Value]) -> Iterator[tuple[Cell, int]]:
    """Yields every combination of `axes`. `calls` is per cell, or a table of that by page count."""
    lists = [value if isinstance(value, list) else [value] for value in axes.values()]
    for values in itertools.product(*lists):
        cell = DEFAULTS | dict(zip(axes, values))
        if cell["path"] != "g711" and cell["repeats"] == "":
            cell["repeats"] = 1
        count = calls[cell["pages"]] if isinstance(calls, dict) else calls
        # Where redundancy hides nearly every loss, all calls are the same.
        is_redundant = cell["redundancy"] and cell["repeats"] and not cell["burst_ms"]
        if is_redundant and float(cell["loss"]) ** (int(cell["redundancy"]) + 1) < 5e-6:
            count = max(2, count // 8)
        yield cell, count


def calibration_cells() -> Iterator[tuple[Cell, int]]:
    both: list[Value] = [1, 0]
    losses: list[Value] = [0.001, 0.003, 0.01, 0.02, 0.05]
    audio: list[Value] = ["silence", "repeat"]
    gateways: list[Value] = ["gateway-out", "gateway-in"]
    delays: list[Value] = [0, 100, 260, 500, 760, 1000, 1260, 1500, 2000]
    full: dict[str, list[Value]] = {"ecm": both, "rate": [14400, 9600], "pages": [1, 3, 10]}
    t38: dict[str, list[Value]] = {"redundancy": [0, 1, 2, 3], "loss": losses, "ecm": both}
    yield from grid(2, concealment="silence", **full)
    yield from grid(2, path=["t38", *gateways], redundancy=0, **full)
    yield from grid({1: 60, 3: 40, 10: 10}, concealment=audio, loss=losses, **full)
    yield from grid({1: 80, 3: 48, 10: 12}, path="t38", pages=[1, 3, 10], **t38)
    yield from grid(16, path="t38", rate=9600, **t38)
    yield from grid(24, path=gateways, redundancy=[0, 1, 2], loss=[0.01, 0.05], ecm=both)
    yield from grid(30, concealment=audio, loss=0.01, burst_ms=60, ecm=both)
    yield from grid(40, path="t38", redundancy=[0, 1, 2, 3], loss=0.01, burst_ms=60, ecm=both)
    yield from grid(30, concealment="fill-in", loss=[0.001, 0.01], ecm=both)
    yield from grid(40, path="t38", redundancy=[1, 3], repeats=0, loss=[0.01, 0.05])
    yield from grid(2, concealment="silence", delay_ms=delays)
    yield from grid(1, path=["t38", "gateway-out"], redundancy=0, delay_ms=delays)


def build() -> None:
    for tool in ("gcc", "ppm2tiff", "tiffcp", "tiffset"):
        if not shutil.which(tool):
            sys.exit(f"cannot find `{tool}`; {NEEDS}")
    PROGRAM.parent.mkdir(parents=True, exist_ok=True)
    libraries = ["-lspandsp", "-ltiff", "-lm"]
    if subprocess.call(["gcc", "-O2", "-o", PROGRAM, HERE / "calls.c", *libraries]):
        sys.exit(f"cannot build calls.c; {NEEDS}")


def strokes() -> bytes:
    """Returns a PBM page with lines of short, ragged strokes, the same on every call."""
    generator = random.Random(0)
    rows: list[int] = []
    while len(rows) < SCAN_LINES:
        edges = [int(generator.random() * WIDTH) for _ in range(2 * STROKES_PER_LINE)]
        rows += [0] * (LINE_PITCH - STROKE_HEIGHT)
        for _ in range(STROKE_HEIGHT):
            pixels = 0
            for edge in edges:
                pixels ^= (1 << min(max(edge, 0), WIDTH)) - 1
            rows.append(pixels)
            edges = [edge + SLANTS[int(generator.random() * len(SLANTS))] for edge in edges]
    header = f"P4\n{WIDTH} {SCAN_LINES}\n".encode()
    return header + b"".join(row.to_bytes(WIDTH // 8, "big") for row in rows[:SCAN_LINES])


def encode(bitmap: Path, work: Path) -> Path:
    """Writes a PBM page as a TIFF file at fine resolution."""
    page = work / "page.tif"
    subprocess.run(["ppm2tiff", *TIFF_OPTIONS, "-R", "196", bitmap, page], check=True)
    subprocess.run(["tiffset", "-s", "XResolution", "204", page], check=True)
    return page


def run(settings: Cell, work: Path) -> list[Call]:
    arguments = [f"{key}={value}" for key, value in settings.items() if value != ""]
    output = subprocess.check_output([PROGRAM, *arguments], cwd=work, text=True)
    rows = csv.DictReader(output.splitlines())
    return [{key: float(value) for key, value in row.items()} for row in rows]


def page_bytes(page: Path, ecm: Value, work: Path) -> int:
    """Returns the size to which spandsp encodes `page`, from one call without loss."""
    return int(run({"file": str(page), "path": "t38", "ecm": ecm}, work)[0]["page_bytes"])


def mean(column: str, calls: list[Call]) -> Value:
    return round(statistics.fmean(call[column] for call in calls), 2) if calls else ""


def total(column: str, calls: list[Call]) -> int:
    return int(sum(call[column] for call in calls))


def summarise(calls: list[Call], pages: int) -> Cell:
    # What a server would count as sent: the receiver has confirmed every page.
    sent = [call for call in calls if call["confirmed"] >= pages]
    failed = [call for call in calls if call["confirmed"] < pages]
    codes = Counter(f"{call['sender_result']:.0f}/{call['receiver_result']:.0f}" for call in calls)
    summary: Cell = {
        "calls": len(calls),
        "failed": len(failed),
        "failed_before_page": sum(not call["trained"] for call in calls),
        "failed_but_delivered": sum(call["intact"] >= pages for call in failed),
        "sent_but_damaged": sum(call["intact"] < pages for call in sent),
        "sent_but_cut_short": sum(call["cut_short"] > 0 for call in sent),
        "hit_limit": total("hit_limit", calls),
        "mean_s": mean("seconds", calls),
        "sd_s": round(statistics.pstdev(call["seconds"] for call in calls), 2),
        "mean_sent_s": mean("seconds", sent),
        "mean_failed_s": mean("seconds", failed),
        "mean_final_rate": mean("final_rate", [call for call in calls if call["trained"]]),
    }
    for column in ("confirmed", "stored", "intact", "cut_short"):
        summary[f"pages_{column}"] = total(column, calls)
    for column in ("bad_rows", "trainings", "ftt", "ppr", "ctc", "rtp", "rtn", "ecm_frames"):
        summary[column] = total(column, calls)
    summary["result_codes"] = " ".join(f"{code}:{count}" for code, count in codes.most_common())
    return summary


def measure(cell: Cell, count: int, page: Path, work: Path) -> Cell:
    pages, document = int(cell["pages"]), work / "document.tif"
    subprocess.run(["tiffcp", *TIFF_OPTIONS, *[page] * pages, document], check=True)
    seed = zlib.crc32("_".join(map(str, cell.values())).encode()) >> 1
    calls = run(cell | {"file": str(document), "calls": count, "seed": seed}, work)
    return cell | summarise(calls, pages)


def calibration(chart: Path, work: Path) -> Iterator[Cell]:
    page = encode(chart, work)
    for cell, count in calibration_cells():
        yield measure(cell, count, page, work)


def listed(name: str, work: Path) -> Iterator[Cell]:
    bitmap = work / "strokes.pbm"
    bitmap.write_bytes(strokes())
    pages = {"invoice": ROOT / "scenarios" / "invoice.tif", "strokes": encode(bitmap, work)}
    for cell, count in listed_cells(name):
        page = pages[str(cell["chart"])]
        size = page_bytes(page, cell["ecm"], work)
        yield measure(cell, count, page, work) | {"page_bytes": size}


def write(rows: Iterator[Cell]) -> None:
    writer = csv.writer(sys.stdout, lineterminator="\n")
    for index, row in enumerate(rows):
        if index == 0:
            writer.writerow(row.keys())
        writer.writerow(row.values())
        sys.stdout.flush()


def main() -> None:
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=formatter)
    sets = parser.add_subparsers(dest="cells", required=True)
    sets.add_parser("validation", help="the cells that test the model")
    sets.add_parser("pages", help="the fitted cells with other pages than the chart")
    calibrate = sets.add_parser("calibration", help="the fitted cells with ITU-T chart 1")
    calibrate.add_argument("charts", type=Path, help="a folder with ITU-T chart 1 as itu1.pbm")
    arguments = parser.parse_args()
    chart = arguments.charts / "itu1.pbm" if arguments.cells == "calibration" else None
    if chart and not chart.is_file():
        parser.error(f"cannot find {chart}; name a folder with ITU-T chart 1 as itu1.pbm")
    build()
    # Not in target/voip, so that no copy of the ITU's chart ends up in the project's folder.
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        write(calibration(chart, work) if chart else listed(arguments.cells, work))


if __name__ == "__main__":
    main()
