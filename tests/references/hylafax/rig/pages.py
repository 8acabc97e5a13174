"""Draws pages that encode to a given size, so that an experiment needs no image files."""

import bisect
import random
import re
import subprocess
from pathlib import Path

from experiment import BYTES_PER_SCAN_LINE, ExperimentError, Page

WIDTH = 8 * BYTES_PER_SCAN_LINE
COMPRESSION = {"MH": "g3:1d", "MR": "g3:2d", "MMR": "g4"}
# More than any page has, so that a page is one strip, as HylaFAX expects.
ROWS_PER_STRIP = "9999"
BLANK = bytes(BYTES_PER_SCAN_LINE)
# HylaFAX chops a last page at its last run of blank lines if that is over 3 inches long, even if
# ink follows (`PageChop`). A short margin below the ink keeps the page whole.
BOTTOM_MARGIN = 16
STROKES_PER_LINE = 40
STROKE_HEIGHT = 8
# An edge moves by one of these from line to line. Straight edges would encode as long runs of 1
# bits, for which ECM inserts far more stuffing bits than it does for text.
SLANTS = (-1, 0, 0, 0, 1)
# The largest relative error in a page's encoded size.
TOLERANCE = 0.01


def strokes(scan_lines: int) -> list[bytes]:
    """Returns scan lines of short, ragged strokes, the same on every call."""
    generator = random.Random(0)
    rows: list[bytes] = []
    while len(rows) < scan_lines:
        edges = [int(generator.random() * WIDTH) for _ in range(2 * STROKES_PER_LINE)]
        for _ in range(STROKE_HEIGHT):
            pixels = 0
            for edge in edges:
                pixels ^= (1 << min(max(edge, 0), WIDTH)) - 1
            rows.append(pixels.to_bytes(BYTES_PER_SCAN_LINE))
            edges = [edge + SLANTS[int(generator.random() * len(SLANTS))] for edge in edges]
    return rows[:scan_lines]


def encode(rows: list[bytes], coding: str, path: Path) -> int:
    """Writes `rows` as a TIFF file at fine resolution, and returns their encoded size."""
    bitmap = path.with_suffix(".pbm")
    bitmap.write_bytes(f"P4\n{WIDTH} {len(rows)}\n".encode() + b"".join(rows))
    options = ["-c", COMPRESSION[coding], "-r", ROWS_PER_STRIP, "-R", "196"]
    subprocess.run(["ppm2tiff", *options, bitmap, path], check=True)
    tags = subprocess.check_output(["tiffdump", path], text=True)
    return int(re.findall(r"StripByteCounts .* 1<(\d+)>", tags)[0])


def draw_page(page: Page, folder: Path) -> Path:
    path = folder / f"page-{page.scan_lines}-{page.coding}-{page.coded_bytes}.tif"
    if path.exists():
        return path
    ink = strokes(page.scan_lines - BOTTOM_MARGIN)

    def size_with(inked_lines: int) -> int:
        top_margin = len(ink) - inked_lines
        rows = [BLANK] * top_margin + ink[top_margin:] + [BLANK] * BOTTOM_MARGIN
        return encode(rows, page.coding, path)

    size = size_with(bisect.bisect_left(range(len(ink)), page.coded_bytes, key=size_with))
    if abs(size - page.coded_bytes) > TOLERANCE * page.coded_bytes:
        raise ExperimentError(
            f"cannot draw a page of {page.coded_bytes} B in {page.coding}; the nearest has {size} B"
        )
    subprocess.run(["tiffset", "-s", "XResolution", "204", path], check=True)
    return path


def draw_documents(documents: set[tuple[Page, ...]], folder: Path) -> dict[tuple[Page, ...], Path]:
    """Writes one TIFF file per document into `folder`."""
    files = {}
    for index, pages in enumerate(documents):
        files[pages] = folder / f"document-{index}.tif"
        parts = [draw_page(page, folder) for page in pages]
        subprocess.run(
            ["tiffcp", "-c", "g4", "-r", ROWS_PER_STRIP, *parts, files[pages]], check=True
        )
    return files
