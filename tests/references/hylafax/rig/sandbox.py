"""Turns fresh namespaces into a machine with HylaFAX on it. All changes are made in memory."""

import os
import resource
import socket
import subprocess
import sys
from pathlib import Path

from clock import Clock

WORK = Path("/run/rig")
PACKAGES = WORK / "packages"


def run(*command: str | Path) -> None:
    subprocess.run(command, check=True)


def mount_memory(folder: str | Path) -> None:
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)


def mount_devices() -> None:
    """Replaces /dev, where the modems and the system log are about to appear."""
    dev = WORK / "dev"
    (dev / "pts").mkdir(parents=True)
    # Without /dev/full, faxsend crashes at its start.
    for name in "null", "full", "zero", "urandom", "tty":
        (dev / name).touch()
        run("mount", "--bind", f"/dev/{name}", dev / name)
    run("mount", "-t", "devpts", "-o", "newinstance,ptmxmode=666", "devpts", dev / "pts")
    (dev / "ptmx").symlink_to("pts/ptmx")
    run("mount", "--rbind", dev, "/dev")


def enter(unpacked: Path) -> None:
    """Overlays the system with the packages in `unpacked`, and hides the host's own state."""
    if os.getpid() != 1 or os.readlink("/proc/self") != "1" or has_network():
        sys.exit("not in the rig's namespaces; start it with record.py")
    os.environ.clear()
    os.environ.update(PATH="/usr/sbin:/usr/bin:/sbin:/bin", TZ="UTC", HOME="/nonexistent")
    os.umask(0o022)
    run("ip", "link", "set", "lo", "up")
    socket.sethostname("localhost")
    for folder in "/run", "/var/spool", "/var/cache":
        mount_memory(folder)
    for path in PACKAGES, WORK / "etc", WORK / "etc-work", Path("/run/lock"):
        path.mkdir(parents=True)
    Path("/run/lock").chmod(0o1777)
    os.chdir(WORK)
    run("mount", "--bind", "-o", "ro", unpacked, PACKAGES)
    run("mount", "-t", "overlay", "-o", f"lowerdir={PACKAGES}/usr:/usr", "overlay", "/usr")
    layers = f"lowerdir=/etc,upperdir={WORK}/etc,workdir={WORK}/etc-work"
    run("mount", "-t", "overlay", "-o", layers, "overlay", "/etc")
    mount_devices()
    Path("/etc/hosts").write_text("127.0.0.1 localhost\n")
    # Some of keepalived's libraries are packaged under /lib, which the overlay leaves out.
    libraries = ["/usr/lib/hylafax", *map(str, PACKAGES.glob("lib/*-linux-*"))]
    Path("/etc/ld.so.conf.d/hylafax.conf").write_text("\n".join(libraries) + "\n")
    run("ldconfig", "-X")
    # faxq closes every possible file descriptor before each call.
    resource.setrlimit(resource.RLIMIT_NOFILE, (1024, 1024))


def has_network() -> bool:
    """Returns whether any interface is up. In a new namespace, not even loopback is."""
    return bool(subprocess.check_output(["ip", "link", "show", "up"]))


def set_priority(priority: int) -> None:
    """Gives this thread, and all that it starts, real-time priority: modems cannot wait."""
    # A process that spins for a second is killed, so that it cannot take over the machine.
    resource.setrlimit(resource.RLIMIT_RTTIME, (1_000_000, 1_000_000))
    os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(priority))


def build_fast_clock() -> Path:
    library = WORK / "fast_clock.so"
    source = Path(__file__).with_name("fast_clock.c")
    run("gcc", "-O2", "-Wall", "-Wextra", "-Werror", "-shared", "-fPIC", "-o", library, source)
    return library


def preload_fast_clock(library: Path, clock: Clock) -> None:
    """Makes every process that starts from now on follow `clock`."""
    # Files reach every process, whatever its parent does to the environment.
    (WORK / "clock").write_text(f"{clock.epoch} {clock.speed}\n")
    Path("/etc/ld.so.preload").write_text(f"{library}\n")
