"""Conducts one experiment, as process 1 of the namespaces that record.py has created."""

import itertools
import os
import shutil
import socket
import sys
import threading
import traceback
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pair
import sandbox
import sites
from clock import Clock, EventLog
from exchange import Exchange
from experiment import Experiment, ExperimentError, Page, load_experiment
from group import GroupServers, describe_deliveries
from pages import draw_documents

# The modems need 10 s for their first reset, and an inbound call at second 0 starts early.
WARM_UP_SECONDS = 30
# A remote modem dials about 11 s after a submission. The exchange holds the call for the rest.
INBOUND_LEAD_SECONDS = 14
# After the last fax, both sites get this long to finish their logs.
COOL_DOWN_SECONDS = 10
POLL_SECONDS = 0.1
# sites.MODEM_PRIORITY lies between these.
DAEMON_PRIORITY = 5
EXCHANGE_PRIORITY = 11


def in_background(task: Callable[[], None]) -> None:
    """Runs `task` in a thread. If it fails, so does the experiment."""

    def run() -> None:
        try:
            task()
        except Exception:  # noqa: BLE001 - any failure must end the experiment
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=run, daemon=True).start()


def start_syslog(log: EventLog) -> None:
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    listener.bind("/dev/log")
    os.chmod("/dev/log", 0o666)

    def copy_messages() -> None:
        while True:
            message = listener.recv(4000).decode("latin1").partition(">")[2]
            log.write(message[len("Jan  1 00:00:00 ") :].strip())

    in_background(copy_messages)


class Lab:
    def __init__(
        self,
        experiment: Experiment,
        modems: sites.Modems,
        files: dict[tuple[Page, ...], Path],
        clock: Clock,
        events: EventLog,
        group: GroupServers | None,
    ) -> None:
        self.experiment = experiment
        self.modems = modems
        self.files = files
        self.clock = clock
        self.events = events
        self.group = group
        self.exchange = Exchange(experiment, modems, clock, events)

    def run_exchange(self) -> None:
        sandbox.set_priority(EXCHANGE_PRIORITY)
        self.exchange.run()

    def submit_outbound(self) -> None:
        for job, fax in enumerate(self.experiment.outbound, 1):
            self.clock.sleep_until(fax.at)
            # A submission that waits for a server must not delay the next.
            if self.group:
                file = self.files[fax.pages]
                in_background(partial(self.group.submit, job, fax, file, self.events))
            elif self.experiment.is_pair:
                in_background(partial(pair.submit, job, fax, self.files[fax.pages], self.events))
            else:
                sites.submit(sites.SERVER, fax, fax.machine.number, self.files[fax.pages])
                self.events.write("submit", job, fax.machine.number, fax.document)

    def submit_inbound(self) -> None:
        callers = {kind: itertools.cycle(pool) for kind, pool in self.modems.callers.items()}
        for index, fax in enumerate(self.experiment.inbound):
            self.clock.sleep_until(fax.at - INBOUND_LEAD_SECONDS)
            caller = next(callers[fax.machine.capabilities])
            number = sites.inbound_number(index)
            sites.submit(sites.REMOTE, fax, number, self.files[fax.pages], caller)

    def stage_crashes(self, daemons: dict[sites.Site, sites.Daemons], logs: Path) -> None:
        for index, crash in enumerate(self.experiment.crashes, 1):
            site = sites.REMOTE if crash.is_remote else sites.SERVER
            self.clock.sleep_until(crash.at)
            killed = sites.kill_daemons(self.modems, site, daemons[site])
            self.events.write("crash", site.name, " ".join(killed))
            self.exchange.dead_ports = {modem.port for modem in self.modems.of(site)}
            sites.save_queues(site, logs / f"crash{index}")
            self.clock.sleep_until(crash.at + crash.duration)
            self.events.write("restart", site.name)
            self.exchange.dead_ports = set()
            daemons |= sites.start_daemons(self.modems, [site], logs / "daemons")

    def unfinished_faxes(self) -> int:
        """Returns the number of outbound faxes that no server has sent or given up."""
        finished = sum(map(sites.finished_jobs, self.modems.servers()))
        return max(0, len(self.experiment.outbound) - finished)

    def is_finished(self) -> bool:
        now = self.clock.now()
        outage = self.experiment.outage
        return (
            all(now > c.at + c.duration + WARM_UP_SECONDS for c in self.experiment.crashes)
            and (outage is None or now > outage.at + outage.duration + WARM_UP_SECONDS)
            and self.unfinished_faxes() == 0
            and sites.finished_jobs(sites.REMOTE) >= len(self.experiment.inbound)
            and self.exchange.is_idle()
        )

    def wait_for_end(self) -> float:
        """Returns the longest delay in waking up, which shows whether the rig lacked CPU time."""
        end = self.experiment.length
        longest_delay = 0.0
        self.clock.sleep_until(0)
        while (wake_at := self.clock.now() + POLL_SECONDS) < end:
            self.clock.sleep_until(wake_at)
            longest_delay = max(longest_delay, self.clock.now() - wake_at)
            if self.is_finished():
                end = min(end, wake_at + COOL_DOWN_SECONDS)
        return longest_delay


def save_server(site: sites.Site, folder: Path, logs: Path) -> None:
    folder.mkdir(exist_ok=True)
    (folder / "xferfaxlog").write_bytes(sites.activity_log(site))
    (folder / "states.tsv").write_text(sites.job_states(site))
    shutil.copytree(site.spool / "log", logs / "sessions", dirs_exist_ok=True)
    sites.save_queues(site, logs / "queues")


def record(scenario: Path, folder: Path, unpacked: Path, speed: int, policy: str | None) -> None:
    experiment = load_experiment(scenario, policy)
    sandbox.enter(unpacked)
    documents = {fax.pages for fax in experiment.outbound + experiment.inbound}
    files = draw_documents(documents, sandbox.WORK)
    modems = sites.plan_modems(experiment)
    sites.configure(modems, sandbox.PACKAGES)
    if experiment.is_pair:
        pair.configure(modems)
    group = GroupServers(experiment.group, modems) if experiment.group else None
    fast_clock = sandbox.build_fast_clock() if speed > 1 else None
    logs = folder / "logs"
    logs.mkdir(parents=True, exist_ok=True)

    sandbox.set_priority(DAEMON_PRIORITY)
    clock = Clock(speed, WARM_UP_SECONDS)
    if fast_clock:
        sandbox.preload_fast_clock(fast_clock, clock)
    # Only a complete recording gets its final name.
    unfinished = logs / "events.tsv"
    events = EventLog(unfinished, clock)
    events.write("zero", clock.zero, speed)
    for package in (sandbox.PACKAGES / "versions").read_text().splitlines():
        events.write("package", package)
    start_syslog(EventLog(logs / "syslog", clock))
    lab = Lab(experiment, modems, files, clock, events, group)
    in_background(lab.run_exchange)
    daemons = sites.start_daemons(modems, [*modems.servers(), sites.REMOTE], logs / "daemons")
    if experiment.outage:
        servers = pair.Pair(modems, daemons, lab.exchange, logs / "daemons")
        for site in modems.servers():
            in_background(partial(pair.watch_address, site, events))
            servers.start_keepalived(site)
        in_background(partial(servers.stage, experiment.outage, clock, events))
    if group:
        for task in group.tasks(daemons, lab.exchange, logs / "daemons"):
            in_background(task)
    in_background(lambda: lab.stage_crashes(daemons, logs))
    in_background(lab.submit_outbound)
    in_background(lab.submit_inbound)
    longest_delay = lab.wait_for_end()
    events.write("stop", "longest delay", f"{longest_delay:.3f}")

    for site in modems.servers():
        subfolder = site.name if experiment.networked_servers else ""
        save_server(site, folder / subfolder, logs / subfolder)
    (logs / "remote.xferfaxlog").write_bytes(sites.activity_log(sites.REMOTE))
    shutil.copytree(sites.REMOTE.spool / "log", logs / "remote-sessions", dirs_exist_ok=True)
    sites.save_queues(sites.REMOTE, logs / "remote-queues")
    unfinished.rename(folder / "events.tsv")
    print(f"Recorded {clock.now():.0f} s in {folder}. Longest delay: {longest_delay:.3f} s.")
    if unfinished_faxes := lab.unfinished_faxes():
        print(f"Faxes that were unfinished at the end: {unfinished_faxes}. Raise `length`.")
    if group:
        print(describe_deliveries(experiment, folder))


def main() -> None:
    scenario, folder, unpacked, speed, policy = sys.argv[1:]
    try:
        record(Path(scenario), Path(folder), Path(unpacked), int(speed), policy or None)
    except ExperimentError as error:
        sys.exit(f"{scenario}: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
