"""Three servers, each with a client of its own, that work alone or share their load.

Under the policy `patent`, a client gives its faxes to the agent beside its server. Under
`conventional` there are no agents, and it runs sendfax. Nothing tells an agent of a fault.
"""

import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from statistics import fmean

import agent
import network
import sites
from clock import EventLog
from exchange import Exchange
from experiment import GROUP_SERVERS, Experiment, Fax, Group, ModemFault
from sites import Daemons, Modems, Site


class GroupServers:
    def __init__(self, group: Group, modems: Modems) -> None:
        self.group = group
        self.modems = modems
        self.addresses = network.connect_servers(modems.servers())
        for site, address in self.addresses.items():
            network.name_host(address, site.name)

    def tasks(
        self, daemons: dict[Site, Daemons], exchange: Exchange, output: Path
    ) -> list[Callable[[], None]]:
        """Returns the tasks that must run beside the experiment: the agents, and the fault."""
        tasks: list[Callable[[], None]] = []
        if self.group.shares_load:
            tasks += [partial(self.run_agent, site, exchange.events) for site in self.addresses]
        if self.group.fault:
            tasks.append(partial(self.stage, self.group.fault, daemons, exchange, output))
        return tasks

    def run_agent(self, site: Site, events: EventLog) -> None:
        """Runs the agent of `site`, and copies its rows into the log. It must not end."""
        peers = [address for other, address in self.addresses.items() if other != site]
        program = [sys.executable, "-B", agent.__file__]
        command = site.command(*program, self.addresses[site], *peers)
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            assert process.stdout
            for row in process.stdout:
                event, *fields = row.rstrip("\n").split("\t")
                events.write(event, site.name, *fields)
        raise RuntimeError(f"the agent of {site.name} has ended")

    def submit(self, job: int, fax: Fax, file: Path, events: EventLog) -> None:
        assert fax.server
        address = self.addresses[sites.networked_site(fax.server)]
        number = fax.machine.number
        if self.group.shares_load:
            agent.submit(address, number, file)
        else:
            command = sites.sendfax(fax, number, file, "-h", address)
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        events.write("submit", job, number, fax.document)

    def stage(
        self, fault: ModemFault, daemons: dict[Site, Daemons], exchange: Exchange, output: Path
    ) -> None:
        clock = exchange.clock
        site = sites.networked_site(fault.server)
        lines = self.modems.of(site)
        clock.sleep_until(fault.at)
        sites.kill_processes(daemons[site].modems)
        exchange.dead_ports = {modem.port for modem in lines}
        exchange.events.write("fault", f"{site.name}.modem")
        clock.sleep_until(fault.at + fault.duration)
        exchange.events.write("repair", f"{site.name}.modem")
        exchange.dead_ports = set()
        sites.replace_modems(lines, daemons[site], output)


def read_rows(path: Path) -> list[list[str]]:
    return [line.split("\t") for line in path.read_text().splitlines()]


def describe_deliveries(experiment: Experiment, folder: Path) -> str:
    """Returns the faxes of each server and their mean completion time, from a recording."""
    submissions = {fax.machine.number: fax.at for fax in experiment.outbound}
    events = read_rows(folder / "events.tsv")
    hang_ups = {row[3]: float(row[0]) for row in events if row[1] == "end"}
    completion_times: list[float] = []
    counts: list[str] = []
    for server in GROUP_SERVERS:
        # xferfaxlog(5): the eighth field is the number, and the fourteenth any error.
        log = read_rows(folder / server / "xferfaxlog")
        numbers = [row[7].strip('"') for row in log if row[1] == "SEND" and row[13] == '""']
        completion_times += [hang_ups[number] - submissions[number] for number in numbers]
        counts.append(f"{server} {len(numbers)}")
    if not completion_times:
        return "No fax was sent."
    mean = fmean(completion_times)
    return f"Faxes sent: {', '.join(counts)}. Mean completion time: {mean:.1f} s."
