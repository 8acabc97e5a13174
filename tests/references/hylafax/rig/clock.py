"""The time of an experiment, and the log of its events."""

import time
from pathlib import Path


class Clock:
    """Seconds of the experiment. From `epoch` on, they pass `speed` times as fast as real ones."""

    def __init__(self, speed: int, warm_up: int) -> None:
        self.speed = speed
        # A Unix time. fast_clock.c gives the other processes the same view.
        self.epoch = int(time.time())
        # Second 0 of the experiment, as a Unix time on the fast clock. Each real second that is
        # needed to start the daemons takes `speed` seconds.
        self.zero = self.epoch + warm_up + 3 * speed

    def now(self) -> float:
        return (time.time() - self.epoch) * self.speed + self.epoch - self.zero

    def sleep_until(self, at: float) -> None:
        time.sleep(max(0.0, at - self.now()) / self.speed)


class EventLog:
    """A file of tab-separated rows, each of which starts with the time."""

    def __init__(self, path: Path, clock: Clock) -> None:
        self.file = path.open("w", buffering=1)
        self.clock = clock

    def write(self, *fields: object) -> None:
        self.file.write("\t".join([f"{self.clock.now():.2f}", *map(str, fields)]) + "\n")
