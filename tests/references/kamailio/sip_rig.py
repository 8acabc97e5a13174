"""Runs Kamailio and SIPp on loopback, and answers their requests."""

import re
import selectors
import socket
import subprocess
from contextlib import ExitStack
from pathlib import Path

HOST = "127.0.0.1"
CONFIG_START = f"""#!KAMAILIO
debug=0
children=1
disable_tcp=yes
auto_aliases=no
dns=no
rev_dns=no
listen=udp:{HOST}:PORT
loadmodule "tm.so"
loadmodule "sl.so"
loadmodule "pv.so"
loadmodule "siputils.so"
loadmodule "dispatcher.so"
modparam("dispatcher", "list_file", "LIST")"""


def request(method: str, uri: str, sequence: int, branch: str, to_tag: str) -> str:
    return f"""<![CDATA[
{method} {uri} SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=z9hG4bK-[pid]-[call_number]-{branch}
From: <sip:caller@[local_ip]>;tag=[call_number]
To: <sip:[service]@[remote_ip]>{to_tag}
Call-ID: [call_id]
CSeq: {sequence} {method}
Max-Forwards: 70
Content-Length: 0

]]>"""


NUMBER = "sip:[service]@[remote_ip]:[remote_port]"
CALLER = f"""<?xml version="1.0"?>
<scenario name="caller">
<send>{request("INVITE", NUMBER, 1, "invite", "")}</send>
<recv response="100" optional="true"/>
<recv response="408" optional="true" next="failed"/>
<recv response="486" optional="true" next="failed"/>
<recv response="500" optional="true" next="failed"/>
<recv response="200" rrs="true"><action>
<assignstr assign_to="text" value="[field0]"/><todouble assign_to="ms" variable="text"/>
</action></recv>
<pause variable="ms"/>
<send>{request("BYE", "[next_url]", 2, "bye", "[peer_tag_param]")}</send>
<recv response="408" optional="true" next="end"/>
<recv response="200" next="end"/>
<label id="failed"/>
<send>{request("ACK", NUMBER, 1, "invite", "[peer_tag_param]")}</send>
<label id="end"/>
</scenario>
"""


def response(message: str, status: int, contact: str) -> str:
    lines = [f"SIP/2.0 {status} Reply"]
    for header in re.findall(r"^(?:Via|From|To|Call-ID|CSeq):[^\r]*", message, re.MULTILINE):
        needs_tag = header.startswith("To:") and "tag=" not in header
        lines.append(f"{header};tag=1" if needs_tag else header)
    return "\r\n".join([*lines, f"Contact: <{contact}>", "Content-Length: 0", "", ""])


def answer_requests(selector: selectors.BaseSelector, timeout_s: float) -> None:
    """Each key's data must be its socket and an object with a `reply` method."""
    for key, _ in selector.select(timeout_s):
        listener, server = key.data
        message, sender = listener.recvfrom(65535)
        if reply := server.reply(message.decode()):
            listener.sendto(reply.encode(), sender)


def open_socket() -> socket.socket:
    opened = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    opened.bind((HOST, 0))
    return opened


def free_port() -> int:
    with open_socket() as probe:
        return int(probe.getsockname()[1])


def start(stack: ExitStack, folder: Path, command: str) -> subprocess.Popen[bytes]:
    """Starts a process, which is stopped when `stack` closes."""
    process = subprocess.Popen(command.split(), cwd=folder, stdout=subprocess.DEVNULL)
    stack.enter_context(process)
    stack.callback(process.terminate)
    return process


def start_proxy(
    stack: ExitStack, folder: Path, config: str, destinations: list[str]
) -> tuple[subprocess.Popen[bytes], int]:
    """Starts Kamailio, and returns its process and port."""
    port = free_port()
    (folder / "list").write_text("".join(destinations))
    config = config.replace("PORT", str(port)).replace("LIST", f"{folder}/list")
    (folder / "config").write_text(config)
    return start(stack, folder, f"kamailio -DD -E -f {folder}/config -Y {folder}"), port


def write_calls(folder: Path, durations_ms: list[int]) -> None:
    """Writes the files that `start_caller` needs."""
    (folder / "caller.xml").write_text(CALLER)
    rows = "".join(f"{duration}\n" for duration in durations_ms)
    (folder / "durations").write_text(f"SEQUENTIAL\n{rows}")


def start_caller(
    stack: ExitStack, folder: Path, proxy_port: int, options: str
) -> subprocess.Popen[bytes]:
    command = (
        f"sipp {HOST}:{proxy_port} -sf caller.xml -inf durations {options} "
        f"-i {HOST} -p {free_port()} -bind_local -ci {HOST} -mi {HOST} -nostdin"
    )
    return start(stack, folder, command)


def kamailio_version() -> str:
    return subprocess.check_output(["kamailio", "-v"], text=True).split()[2]
