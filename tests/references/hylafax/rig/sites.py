"""HylaFAX sites: the servers under test, and a remote one that plays every other machine.

A server keeps the packages' defaults, apart from its numbers and its logging.
"""

import contextlib
import itertools
import os
import shutil
import signal
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path

import iax
from experiment import PAIR_SERVERS, Answer, Capabilities, Experiment, Fax

MODEM_PRIORITY = "10"
FIRST_MODEM_PORT = 4600
# faxgetty needs its device, and a scheduler to report to.
GETTY_DELAY_SECONDS = 1

DIALLING = """\
CountryCode: 1
AreaCode: 800
LongDistancePrefix: 1
InternationalPrefix: 011
DialStringRules: etc/dialrules
"""

# The programs that HylaFAX's scripts look up in setup.cache, where `faxsetup` would put them.
SCRIPT_TOOLS = ["awk", "cat", "chgrp", "chmod", "chown", "cp", "echo", "grep", "ln", "mkfifo", "mv", "rm", "sed"]


@dataclass(frozen=True)
class Site:
    spool: Path
    # hfaxd also uses the port below this one, for data.
    hfaxd_port: int
    scheduler_settings: str = ""
    # Without a network namespace of its own, a site listens on the rig's loopback.
    namespace: str | None = None

    @property
    def name(self) -> str:
        return self.spool.name

    def command(self, *words: str | Path) -> list[str | Path]:
        """Returns a command that runs `words` on the site's network."""
        prefix = ["nsenter", f"--net=/run/netns/{self.namespace}"] if self.namespace else []
        return [*prefix, *words]


SERVER = Site(Path("/var/spool/hylafax"), 4559)
# Debian's default command is a wrapper that mounts and unmounts folders in the server's spool.
PLAIN_FAXSEND = "SendFaxCmd: /usr/lib/hylafax/bin/faxsend\n"
REMOTE = Site(Path("/var/spool/remote"), 4549, PLAIN_FAXSEND)


def networked_site(name: str) -> Site:
    """Returns a server of a pair or a group, which has a network namespace of its own."""
    return Site(Path("/var/spool", name), SERVER.hfaxd_port, PLAIN_FAXSEND, name)


PRIMARY, BACKUP = map(networked_site, PAIR_SERVERS)


@dataclass(frozen=True)
class Modem:
    site: Site
    device: str
    port: int
    settings: str


@dataclass(frozen=True)
class Modems:
    lines: list[Modem]
    # Pools of remote modems, for the server's outbound and inbound calls.
    receivers: dict[Capabilities, list[Modem]]
    callers: dict[Capabilities, list[Modem]]

    def all(self) -> list[Modem]:
        return list(itertools.chain(self.lines, *self.receivers.values(), *self.callers.values()))

    def of(self, site: Site) -> list[Modem]:
        return [modem for modem in self.all() if modem.site == site]

    def servers(self) -> list[Site]:
        return list(dict.fromkeys(modem.site for modem in self.lines))


@dataclass
class Daemons:
    """The process IDs of a site."""

    modems: list[int] = field(default_factory=list)
    gettys: list[int] = field(default_factory=list)
    services: list[int] = field(default_factory=list)


def inbound_number(index: int) -> str:
    """Each inbound fax dials its own number, so that the remote site does not batch them."""
    return str(5559000 + index)


def remote_settings(capabilities: Capabilities) -> str:
    settings = ["Class1JBIGSupport: no"]
    if not capabilities.ecm:
        settings.append("Class1ECMSupport: no")
    if capabilities.coding != "MMR":
        settings.append("Class1MMRSupport: no")
    if capabilities.coding == "MH":
        settings.append("Class1MRSupport: no")
    if capabilities.modem == "9600 V.29":
        settings += [f'Class1{way}QueryCmd: "!24,48,72,96"' for way in ("RM", "TM")]
    return "".join(f"{setting}\n" for setting in settings)


def plan_modems(experiment: Experiment) -> Modems:
    servers = [networked_site(name) for name in experiment.networked_servers] or [SERVER]
    lines = [
        Modem(servers[line // experiment.lines], f"ttyIAX{line}", FIRST_MODEM_PORT + line, "")
        for line in range(len(servers) * experiment.lines)
    ]
    ports = itertools.count(FIRST_MODEM_PORT + len(lines))

    def pools(faxes: list[Fax], size: int) -> dict[Capabilities, list[Modem]]:
        kinds = dict.fromkeys(fax.machine.capabilities for fax in faxes)
        return {
            kind: [
                Modem(REMOTE, f"ttyR{port}", port, remote_settings(kind))
                for port in itertools.islice(ports, size)
            ]
            for kind in kinds
        }

    # The pools are large enough that no call waits for a remote modem to finish its reset.
    answered = [fax for fax in experiment.outbound if fax.machine.answer is Answer.FAX]
    receivers = pools(answered, 2 * len(lines))
    return Modems(lines, receivers, callers=pools(experiment.inbound, 2 * experiment.lines + 4))


def configure_site(site: Site, packages: Path) -> None:
    etc = site.spool / "etc"
    subprocess.run(["cp", "-a", packages / "var/spool/hylafax", site.spool], check=True)
    shutil.copytree(packages / "etc/hylafax", etc, symlinks=True, dirs_exist_ok=True)
    shutil.copy(packages / "usr/share/hylafax/pagesizes", etc)
    subprocess.run(["mkfifo", "-m", "600", site.spool / "FIFO"], check=True)
    # Debian's faxsend would create these as root, and lock faxgetty out of them.
    for name, text in ("seqf", "1"), ("xferfaxlog", ""):
        (site.spool / "log" / name).write_text(text)
        (site.spool / "log" / name).chmod(0o600)
    variables = {tool.upper(): shutil.which(tool) for tool in SCRIPT_TOOLS} | {
        "SPOOL": str(site.spool),
        "SBIN": "/usr/lib/hylafax/bin",
        "BIN": "/usr/bin",
        "TIFFBIN": "/usr/bin",
        "LIBDATA": "/etc/hylafax",
        "TTYCMD": "/usr/bin/tty",
        "ENCODING": "base64",
        # Notifications are discarded.
        "SENDMAIL": "/bin/true",
    }
    (etc / "setup.cache").write_text("".join(f"{k}='{v}'\n" for k, v in variables.items()))
    (etc / "config").write_text(f"{DIALLING}ServerTracing: 0x201\n{site.scheduler_settings}")
    (etc / "hosts.hfaxd").write_text(f"localhost\n{iax.HOST}\n")
    (etc / "hosts.hfaxd").chmod(0o600)


def configure_modem(modem: Modem) -> None:
    Path("/etc/iaxmodem", modem.device).write_text(f"""\
device /dev/{modem.device}
owner uucp:uucp
mode 660
port {modem.port}
refresh 0
server {iax.HOST}
peername {modem.device}
secret none
cidname Lab
cidnumber 800555{modem.port}
codec slinear
nojitterbuffer
""")
    prototype = (modem.site.spool / "config/iaxmodem").read_text()
    (modem.site.spool / "etc" / f"config.{modem.device}").write_text(f"""\
{DIALLING}FAXNumber: +1.800.555.{modem.port}
LocalIdentifier: "{modem.device}"
ServerTracing: 0x101
SessionTracing: 0x10b
RingsBeforeAnswer: 1
TagLineFont: etc/lutRS18.pcf
TagLineFormat: "From %%l|%c|Page %%P of %%T"
{prototype}{modem.settings}""")


def configure(modems: Modems, packages: Path) -> None:
    sites = [*modems.servers(), REMOTE]
    for site in sites:
        configure_site(site, packages)
    for folder in "/etc/hylafax", "/etc/iaxmodem":
        Path(folder).mkdir(exist_ok=True)
    subprocess.run(["mount", "--bind", sites[0].spool / "etc", "/etc/hylafax"], check=True)
    for modem in modems.all():
        configure_modem(modem)
    subprocess.run(["chown", "-R", "uucp:uucp", *(site.spool for site in sites)], check=True)


def spawn(command: list[str | Path], output: Path) -> int:
    """Starts a daemon, and returns its process ID. It ends with the namespace at the latest."""
    with output.open("a") as file:
        return subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True
        ).pid


def start_modem(modem: Modem, output: Path) -> int:
    # A modem stays on the exchange's network, because a telephone line does not depend on the LAN.
    return spawn(["chrt", "--rr", MODEM_PRIORITY, "iaxmodem", modem.device], output)


def start_getty(modem: Modem, output: Path) -> int:
    return spawn(modem.site.command("faxgetty", "-q", modem.site.spool, modem.device), output)


def start_daemons(modems: Modems, which: list[Site], output: Path) -> dict[Site, Daemons]:
    started = {site: Daemons() for site in which}
    for site, daemons in started.items():
        daemons.modems = [start_modem(modem, output) for modem in modems.of(site)]
        # A floating address comes and goes, so hfaxd cannot bind to it.
        listen = ["-l", "0.0.0.0" if site.namespace else iax.HOST, "-i", str(site.hfaxd_port)]
        daemons.services = [
            spawn(site.command("faxq", "-D", "-q", site.spool), output),
            spawn(site.command("hfaxd", "-d", "-q", site.spool, *listen), output),
        ]
    time.sleep(GETTY_DELAY_SECONDS)
    for site, daemons in started.items():
        daemons.gettys = [start_getty(modem, output) for modem in modems.of(site)]
    return started


def kill_processes(roots: list[int]) -> list[str]:
    """Kills `roots` and their descendants as a crash would, and returns their names."""
    # All are stopped first, so that none can react to the death of another.
    victims: dict[int, str] = {}
    known = -1
    while known < len(victims):
        known = len(victims)
        for stat in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError):
                head, _, tail = stat.read_text().rpartition(") ")
                pid, _, name = head.partition(" (")
                if int(pid) in roots or int(tail.split()[1]) in victims:
                    os.kill(int(pid), signal.SIGSTOP)
                    victims[int(pid)] = name
    for victim in victims:
        os.kill(victim, signal.SIGKILL)
    for victim in victims:
        with contextlib.suppress(ChildProcessError):
            os.waitpid(victim, 0)
    return sorted(victims.values())


def kill_daemons(modems: Modems, site: Site, daemons: Daemons) -> list[str]:
    """Crashes `site`, and returns the names of its processes."""
    killed = kill_processes(daemons.modems + daemons.gettys + daemons.services)
    # A reboot would clear these.
    for modem in modems.of(site):
        Path("/run/lock", f"LCK..{modem.device}").unlink(missing_ok=True)
        Path("/dev", modem.device).unlink(missing_ok=True)
    return killed


def replace_modems(lines: list[Modem], daemons: Daemons, output: Path) -> None:
    """Starts the modems of a site again, after they were killed."""
    # A faxgetty that has survived may still hold the old device.
    kill_processes(daemons.gettys)
    daemons.modems = [start_modem(modem, output) for modem in lines]
    time.sleep(GETTY_DELAY_SECONDS)
    daemons.gettys = [start_getty(modem, output) for modem in lines]


def save_queues(site: Site, folder: Path) -> None:
    for queue in "sendq", "doneq", "recvq":
        shutil.copytree(site.spool / queue, folder / queue, dirs_exist_ok=True)


def job_states(site: Site) -> str:
    """Returns a line for each outbound job: its ID, and HylaFAX's number for its state."""
    states = {}
    for job in [*site.spool.glob("sendq/q*"), *site.spool.glob("doneq/q*")]:
        fields = dict(line.partition(":")[::2] for line in job.read_text().splitlines())
        states[int(fields["jobid"])] = fields["state"]
    return "".join(f"{job}\t{state}\n" for job, state in sorted(states.items()))


def submit(site: Site, fax: Fax, number: str, file: Path, modem: Modem | None = None) -> None:
    """Queues `fax` at `site`. With a `modem`, it is dialled from that one, and only once."""
    host = f"{iax.HOST}:{site.hfaxd_port}"
    options = ["-h", f"{modem.device}@{host}", "-T", "1"] if modem else ["-h", host]
    subprocess.run(sendfax(fax, number, file, *options), check=True, stdout=subprocess.DEVNULL)


def sendfax(fax: Fax, number: str, file: Path, *server_options: str) -> list[str | Path]:
    """Returns the command that submits `fax`."""
    options = list(server_options)
    if fax.priority is not None:
        options += ["-P", str(fax.priority)]
    if fax.expiry_minutes is not None:
        options += ["-k", f"now + {fax.expiry_minutes} minutes"]
    # No cover page, fine resolution, A4.
    options += ["-n", "-m", "-s", "a4", "-f", "clerk@localhost"]
    return ["sendfax", *options, "-d", number, file]


def finished_jobs(site: Site) -> int:
    return len(list((site.spool / "doneq").glob("q*")))


def activity_log(site: Site) -> bytes:
    return (site.spool / "log/xferfaxlog").read_bytes()
