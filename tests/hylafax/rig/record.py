#!/usr/bin/env python3
"""Runs a faxsim scenario on a real HylaFAX, and records every call.

    tests/hylafax/rig/record.py tests/hylafax/smoke.toml target/smoke --speed 5

The folder receives events.tsv, states.tsv, the server's xferfaxlog, and logs/ for finding causes.

Needs root on Debian 12, with gcc, iproute2 and libtiff-tools. HylaFAX and iaxmodem are unpacked
into target/hylafax, not installed. They run in namespaces of their own, with no network but
loopback, and end with this command.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from experiment import ExperimentError, load_experiment

RIG = Path(__file__).resolve().parent
UNPACKED = RIG.parents[2] / "target" / "hylafax"
PACKAGES = ["hylafax-server", "hylafax-client", "iaxmodem"]
TOOLS = {
    "apt-get": "apt",
    "gcc": "gcc",
    "ip": "iproute2",
    "ppm2tiff": "libtiff-tools",
    "unshare": "util-linux",
}


def unpack_packages() -> None:
    """Downloads and unpacks the packages, unless an earlier run has done so."""
    if UNPACKED.is_dir():
        return
    UNPACKED.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=UNPACKED.parent) as name:
        downloads = Path(name)
        download = subprocess.run(
            ["apt-get", "download", *PACKAGES], cwd=downloads, capture_output=True, text=True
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
            root.rename(UNPACKED)
        except OSError:
            # A run beside this one may have been faster.
            if not UNPACKED.is_dir():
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
    arguments = parser.parse_args()
    try:
        load_experiment(arguments.scenario)
    except ExperimentError as error:
        sys.exit(f"{arguments.scenario}: {error}")
    if (arguments.folder / "events.tsv").exists():
        sys.exit(f"{arguments.folder} already holds a recording; name another folder")
    if os.geteuid() != 0:
        sys.exit("the rig needs root, to create its namespaces")
    if missing := [package for tool, package in TOOLS.items() if not shutil.which(tool)]:
        sys.exit(f"install these packages first: {' '.join(missing)}")
    unpack_packages()

    # However this process ends, the kernel then kills `unshare`, with it process 1 of the new
    # namespace, and with that every daemon and mount.
    supervise = ["setpriv", "--pdeathsig=KILL", "unshare", "--kill-child"]
    namespaces = ["--net", "--mount", "--pid", "--uts", "--ipc", "--mount-proc"]
    paths = [path.resolve() for path in (arguments.scenario, arguments.folder, UNPACKED)]
    lab: list[str | Path] = [sys.executable, "-B", RIG / "lab.py", *paths, str(arguments.speed)]
    try:
        sys.exit(subprocess.call([*supervise, *namespaces, "--propagation=private", *lab]))
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
