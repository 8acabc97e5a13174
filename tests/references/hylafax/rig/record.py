#!/usr/bin/env python3
"""Runs a faxsim scenario on a real HylaFAX, and records every call.

    tests/references/hylafax/rig/record.py tests/references/hylafax/smoke.toml target/smoke --speed 5

The folder receives events.tsv, states.tsv, the server's xferfaxlog, and logs/ for finding causes.
With several servers, each has its states.tsv and xferfaxlog in a folder of its name.

Needs root on Debian 12, with gcc, iproute2 and libtiff-tools. HylaFAX, iaxmodem and keepalived
are unpacked under target/, not installed. They run in namespaces of their own, with no link to the
host's network, and end with this command.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from experiment import GROUP_POLICIES, ExperimentError, load_experiment

RIG = Path(__file__).resolve().parent
TARGET = RIG.parents[3] / "target"
PACKAGES = ["hylafax-server", "hylafax-client", "iaxmodem"]
# With the libraries that a minimal Debian 12 lacks.
KEEPALIVED_PACKAGES = [
    "keepalived",
    "libglib2.0-0",
    "libnftnl11",
    "libnl-3-200",
    "libnl-genl-3-200",
    "libpci3",
    "libperl5.36",
    "libsensors5",
    "libsnmp40",
    "libwrap0",
]
TOOLS = {
    "apt-get": "apt",
    "gcc": "gcc",
    "ip": "iproute2",
    "ppm2tiff": "libtiff-tools",
    "unshare": "util-linux",
}


def unpack_packages(packages: list[str], unpacked: Path) -> None:
    """Downloads and unpacks the packages, unless an earlier run has done so."""
    if unpacked.is_dir():
        return
    unpacked.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=unpacked.parent) as name:
        downloads = Path(name)
        download = subprocess.run(
            ["apt-get", "download", *packages], cwd=downloads, capture_output=True, text=True, check=False
        )
        if download.returncode != 0:
            sys.exit(f"{download.stderr}cannot download the packages; try `apt-get update`")
        root = downloads / "root"
        versions = ""
        for package in sorted(downloads.glob("*.deb")):
            subprocess.run(["dpkg-deb", "--extract", package, root], check=True)
            versions += subprocess.check_output(["dpkg-deb", "--show", package], text=True)
        (root / "versions").write_text(versions)
        try:
            root.rename(unpacked)
        except OSError:
            # A run beside this one may have been faster.
            if not unpacked.is_dir():
                raise


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("scenario", type=Path, help="the experiment, as a scenario file")
    parser.add_argument("folder", type=Path, help="where to write the recording")
    parser.add_argument(
        "--speed",
        type=int,
        default=1,
        choices=range(1, 11),
        metavar="1..10",
        help="run the clock this many times as fast; processing then appears slower",
    )
    parser.add_argument(
        "--policy",
        choices=GROUP_POLICIES,
        help="for a group of three servers: whether they work alone or share their load",
    )
    arguments = parser.parse_args()
    try:
        experiment = load_experiment(arguments.scenario, arguments.policy)
    except ExperimentError as error:
        sys.exit(f"{arguments.scenario}: {error}")
    if experiment.networked_servers and arguments.speed > 1:
        sys.exit("several servers run only in real time: --speed cannot reach the timers of TCP")
    if (arguments.folder / "events.tsv").exists():
        sys.exit(f"{arguments.folder} already holds a recording; name another folder")
    if os.geteuid() != 0:
        sys.exit("the rig needs root, to create its namespaces")
    if missing := [package for tool, package in TOOLS.items() if not shutil.which(tool)]:
        sys.exit(f"install these packages first: {' '.join(missing)}")
    unpacked = TARGET / ("hylafax-pair" if experiment.is_pair else "hylafax")
    unpack_packages(PACKAGES + KEEPALIVED_PACKAGES if experiment.is_pair else PACKAGES, unpacked)

    # However this process ends, the kernel then kills `unshare`, with it process 1 of the new
    # namespace, and with that every daemon and mount.
    supervise = ["setpriv", "--pdeathsig=KILL", "unshare", "--kill-child"]
    namespaces = ["--net", "--mount", "--pid", "--uts", "--ipc", "--mount-proc"]
    paths = [path.resolve() for path in (arguments.scenario, arguments.folder, unpacked)]
    options = [str(arguments.speed), arguments.policy or ""]
    lab: list[str | Path] = [sys.executable, "-B", RIG / "lab.py", *paths, *options]
    try:
        sys.exit(subprocess.call([*supervise, *namespaces, "--propagation=private", *lab]))
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
