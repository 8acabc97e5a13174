"""Two servers that share keepalived's floating address, with their network and their client.

Each server has a network namespace, with a cable to a switch in the rig's own namespace, where the
client runs. Nothing tells keepalived or the client of a fault: they have to detect it.
"""

import shutil
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

import network
import sites
from clock import Clock, EventLog
from exchange import Exchange
from experiment import Fax, Outage, Part
from sandbox import WORK, run
from sites import BACKUP, PRIMARY, Daemons, Modems, Site

FLOATING_ADDRESS = "192.0.2.10"
# The backup has the priority of the example in keepalived.conf(5), which sets its skew time.
PRIORITIES = {PRIMARY: 150, BACKUP: 100}
TRACKING_SCRIPT = WORK / "check_service"

# sendfax does not retry, and can wait for ever for a server that vanished. These are assumed.
SUBMIT_TIMEOUT_SECONDS = 10
RESUBMIT_SECONDS = 1


def configure(modems: Modems) -> None:
    network.connect_servers(modems.servers())
    network.name_host(FLOATING_ADDRESS, "fax")
    # keepalived rejects a script in a folder that anyone but root can change.
    shutil.copyfile(Path(__file__).with_name(TRACKING_SCRIPT.name), TRACKING_SCRIPT)
    TRACKING_SCRIPT.chmod(0o755)
    for site in modems.servers():
        configure_keepalived(site, modems)


def configure_keepalived(site: Site, modems: Modems) -> None:
    devices = " ".join(modem.device for modem in modems.of(site))
    (WORK / f"{site.name}.conf").write_text(f"""\
global_defs {{
    script_user root
    enable_script_security
}}
vrrp_script service {{
    script "{TRACKING_SCRIPT} {devices}"
}}
vrrp_instance {site.name} {{
    interface eth0
    virtual_router_id 1
    priority {PRIORITIES[site]}
    virtual_ipaddress {{
        {FLOATING_ADDRESS}
    }}
    track_script {{
        service
    }}
}}
""")


def watch_address(site: Site, events: EventLog) -> None:
    """Logs each time that the site takes or drops the floating address."""
    command = site.command("ip", "-oneline", "monitor", "address")
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as monitor:
        assert monitor.stdout
        for change in monitor.stdout:
            if f" {FLOATING_ADDRESS}/" in change:
                event = "drops-address" if change.startswith("Deleted") else "takes-address"
                events.write(event, site.name)


def submit(job: int, fax: Fax, file: Path, events: EventLog) -> None:
    """Offers `fax` to the floating address until a server accepts it."""
    number = fax.machine.number
    command = sites.sendfax(fax, number, file, "-h", FLOATING_ADDRESS)
    while True:
        try:
            subprocess.run(
                command, check=True, capture_output=True, text=True, timeout=SUBMIT_TIMEOUT_SECONDS
            )
        except subprocess.CalledProcessError as error:
            events.write("submit-fails", job, number, " ".join(error.stderr.split()))
        except subprocess.TimeoutExpired:
            events.write("submit-fails", job, number, "no reply")
        else:
            events.write("submit", job, number, fax.document)
            return
        time.sleep(RESUBMIT_SECONDS)


def set_primary_link(state: str) -> None:
    run("ip", "link", "set", "dev", PRIMARY.name, state)


@dataclass
class Pair:
    modems: Modems
    daemons: dict[Site, Daemons]
    exchange: Exchange
    output: Path

    def start_keepalived(self, site: Site) -> None:
        options = ["--dont-fork", "--vrrp", f"--use-file={WORK / site.name}.conf"]
        for option in "pid", "vrrp_pid":
            pid_file = WORK / f"{site.name}.{option}"
            pid_file.unlink(missing_ok=True)
            options.append(f"--{option}={pid_file}")
        process = sites.spawn(site.command("keepalived", *options), self.output)
        self.daemons[site].services.append(process)

    def stage(self, outage: Outage, clock: Clock, events: EventLog) -> None:
        clock.sleep_until(outage.at)
        self.fail(outage.part)
        events.write("fault", outage.part.value)
        clock.sleep_until(outage.at + outage.duration)
        events.write("repair", outage.part.value)
        self.repair(outage.part)

    def fail(self, part: Part) -> None:
        match part:
            case Part.LINK:
                set_primary_link("down")
            case Part.SERVER:
                sites.kill_daemons(self.modems, PRIMARY, self.daemons[PRIMARY])
                # The kernel lives on, but a dead machine sends no resets and keeps no address.
                set_primary_link("down")
                run(*PRIMARY.command("ip", "address", "flush", "to", FLOATING_ADDRESS))
            case Part.MODEMS:
                sites.kill_processes(self.daemons[PRIMARY].modems)
        if part is not Part.LINK:
            self.exchange.dead_ports = {modem.port for modem in self.modems.of(PRIMARY)}

    def repair(self, part: Part) -> None:
        self.exchange.dead_ports = set()
        match part:
            case Part.LINK:
                set_primary_link("up")
            case Part.SERVER:
                set_primary_link("up")
                self.daemons |= sites.start_daemons(self.modems, [PRIMARY], self.output)
                self.start_keepalived(PRIMARY)
            case Part.MODEMS:
                sites.replace_modems(self.modems.of(PRIMARY), self.daemons[PRIMARY], self.output)
