"""Generates ordinary sites, as a user would describe them: `generated_sites.py SEED` prints one.

A site has one to four servers and a working day of traffic. Some have a shared trunk, a batch or an
outage. Its lines follow a rule of thumb, so some sites have too few and some too many.
"""

import math
import random
import sys
from dataclasses import dataclass

# The minutes for which a fax of a few pages takes a line, and the busy hour's share of a day.
LINE_MINUTES = 1.3
BUSY_HOUR_SHARE = 0.13


@dataclass(frozen=True)
class Scale:
    """The factors by which a site has more servers, and each of them more faxes and lines."""

    servers: int = 1
    faxes: int = 1


USUAL = Scale()


def lines_for(faxes_per_day: int, margin: float) -> int:
    """Returns the lines for the busy hour's erlangs, plus `margin` standard deviations."""
    erlangs = faxes_per_day * BUSY_HOUR_SHARE * LINE_MINUTES / 60
    return max(1, math.ceil(erlangs + margin * math.sqrt(erlangs)))


def generate(seed: int, scale: Scale = USUAL) -> str:
    """Returns the scenario of a site. Its `scale` changes none of the random choices."""
    rng = random.Random(seed)
    policy = rng.choice(["conventional", "conventional", "patent", "hardened", "shared-queue"])
    text = f'policy = "{policy}"\nfailover = {str(rng.random() < 0.7).lower()}\n'
    margin = rng.uniform(2, 5)
    has_callers = rng.random() < 0.75
    total_lines = 0
    names = ["main", "north", "south", "east"][: rng.choice([1, 2, 2, 3, 3, 4])]
    for name in names:
        sent = scale.faxes * rng.choice([100, 200, 400, 800] if name == "main" else [50, 100, 200])
        received = round(sent * rng.uniform(0.3, 1.0)) * has_callers
        lines = lines_for(sent + received, margin)
        total_lines += lines * scale.servers
        text += f"\n[servers.{name}]\nlines = {lines}\n"
        if scale.servers > 1:
            text += f"count = {scale.servers}\n"
        if rng.random() < 0.5:
            text += 'profile = "hylafax"\n'
        pages = f"pages = {{ geometric = {rng.choice([2, 2.5, 3])} }}"
        text += f'\n[[traffic]]\nfrom = "{name}"\nrate = "{sent * scale.servers}/day"\n{pages}\n'
        if has_callers:
            rate = f'rate = "{received * scale.servers}/day"'
            text += f'\n[[traffic]]\nfrom = "remote"\nto = "{name}"\n{rate}\n{pages}\n'
    if rng.random() < 0.3:
        text += f"\n[trunks.sip]\nchannels = {math.ceil(0.8 * total_lines)}\n"
    if rng.random() < 0.4:
        size = rng.choice([40, 80, 150]) * scale.faxes * scale.servers
        start = rng.choice(["09:55", "14:00", "19:00"])
        text += f'\n[[traffic]]\nname = "mailing"\nfrom = "main"\nat = "{start}"\nbatch = {size}\n'
        if rng.random() < 0.6:
            text += 'deadline = "3 h"\n'
    if rng.random() < 0.3:
        part = "main1" if scale.servers > 1 else "main"
        repair = rng.choice(["20 min", "1 h", "2 h"])
        text += f'\n[[faults]]\npart = "{part}"\nat = "10:00"\nrepair-after = "{repair}"\n'
    return text


if __name__ == "__main__":
    print(generate(int(sys.argv[1])), end="")
