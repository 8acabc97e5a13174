"""Embodiments 2 and 3 of the patent, as a program beside one HylaFAX server.

    agent.py OWN_ADDRESS PEER_ADDRESS...

The agent takes its clients' faxes, and diagnoses its server for each. If no line is usable, it asks
all peers, and hands the fax to the first that offers. If none does, the fax waits at home.

It follows docs/patent.md, and has that page's message letters. Each request has a TCP connection
of its own. The agent prints a row for each diagnosis and each handover.
"""

import base64
import json
import re
import socket
import socketserver
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import asdict, dataclass, replace
from enum import StrEnum
from pathlib import Path

PORT = 4560
# The default of `answer-time`.
ANSWER_SECONDS = 30
# No cover page, fine resolution, A4.
SENDFAX = ["sendfax", "-h", "127.0.0.1", "-n", "-m", "-s", "a4", "-f", "clerk@localhost"]


class Letter(StrEnum):
    CLIENT_FAX = "a"
    PEER_FAX = "k"
    RECEIVED = "d"
    # Each of these two is a request for help, and so is answered with a diagnosis.
    NO_IDLE_LINE = "i"
    MODEM_FAILED = "n"
    LINE_AVAILABLE = "j"
    ABLE = "p"
    UNABLE = "q"


@dataclass(frozen=True)
class Message:
    letter: str
    number: str
    # A TIFF file, in Base64.
    document: str = ""

    def encode(self) -> bytes:
        return json.dumps(asdict(self)).encode() + b"\n"

    @staticmethod
    def decode(line: bytes) -> "Message":
        return Message(**json.loads(line))


@dataclass(frozen=True)
class Diagnosis:
    # The status of each modem that works, in faxstat's words.
    modems: list[str]
    # The jobs that are being sent, or that wait for a modem.
    jobs: int

    @property
    def has_usable_line(self) -> bool:
        # A modem's status cannot decide this: tests/references/hylafax/README.md has the measurements.
        return self.jobs < len(self.modems)


def request(address: str, message: Message) -> Message:
    """Sends `message` to the agent at `address`, and returns its reply."""
    with socket.create_connection((address, PORT), ANSWER_SECONDS) as connection:
        connection.sendall(message.encode())
        return Message.decode(connection.makefile("rb").readline())


def submit(address: str, number: str, file: Path) -> None:
    """Gives a fax to the agent at `address`, as a client does."""
    document = base64.b64encode(file.read_bytes()).decode()
    request(address, Message(Letter.CLIENT_FAX, number, document))


def report(*fields: object) -> None:
    # One write keeps the rows of several threads apart.
    sys.stdout.write("\t".join(map(str, fields)) + "\n")
    sys.stdout.flush()


def diagnose(number: str) -> Diagnosis:
    """Asks the server for its modems and its queue, on behalf of the fax to `number`."""
    start = time.monotonic()
    status = subprocess.check_output(["faxstat", "-h", "127.0.0.1", "-s"], text=True)
    listed = re.findall(r"^Modem (\S+) \(.*\): (.*)$", status, re.MULTILINE)
    # faxstat lists a modem while its faxgetty runs, even if the device has gone.
    modems = [text for device, text in listed if Path("/dev", device).is_char_device()]
    # faxstat(1): a job's row starts with its ID, priority and state. R is running, W is waiting.
    jobs = len(re.findall(r"^\d+ +\d+ [RW] ", status, re.MULTILINE))
    seconds = time.monotonic() - start
    report("diagnosis", number, f"{seconds:.3f}", jobs, *modems)
    return Diagnosis(modems, jobs)


def queue_locally(fax: Message) -> None:
    with tempfile.NamedTemporaryFile(suffix=".tif") as file:
        file.write(base64.b64decode(fax.document))
        file.flush()
        command = [*SENDFAX, "-d", fax.number, file.name]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def find_peer(peers: list[str], question: Message) -> str | None:
    """Asks all peers at once. When all have answered or timed out, returns the first that offered."""
    offers = []
    with ThreadPoolExecutor() as pool:
        asked = {pool.submit(request, peer, question): peer for peer in peers}
        for answer in as_completed(asked):
            if answer.exception() is not None:
                continue
            if answer.result().letter in (Letter.LINE_AVAILABLE, Letter.ABLE):
                offers.append(asked[answer])
    return offers[0] if offers else None


def take_from_client(fax: Message, peers: list[str]) -> None:
    diagnosis = diagnose(fax.number)
    if diagnosis.has_usable_line:
        queue_locally(fax)
        return
    letter = Letter.NO_IDLE_LINE if diagnosis.modems else Letter.MODEM_FAILED
    peer = find_peer(peers, Message(letter, fax.number))
    if peer is None:
        queue_locally(fax)
        return
    start = time.monotonic()
    request(peer, replace(fax, letter=Letter.PEER_FAX))
    report("handover", fax.number, f"{time.monotonic() - start:.3f}", peer)


def handle(message: Message, peers: list[str]) -> Letter:
    """Acts on a request, and returns the letter of the reply. An offer reserves nothing."""
    match message.letter:
        case Letter.CLIENT_FAX:
            take_from_client(message, peers)
            return Letter.RECEIVED
        case Letter.PEER_FAX:
            queue_locally(message)
            return Letter.RECEIVED
        case Letter.NO_IDLE_LINE:
            is_able = diagnose(message.number).has_usable_line
            return Letter.LINE_AVAILABLE if is_able else Letter.NO_IDLE_LINE
        case Letter.MODEM_FAILED:
            is_able = diagnose(message.number).has_usable_line
            return Letter.ABLE if is_able else Letter.UNABLE
        case _:
            raise ValueError(f"`{message.letter}` is not the letter of a request")


def main() -> None:
    address, *peers = sys.argv[1:]

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            message = Message.decode(self.rfile.readline())
            self.wfile.write(Message(handle(message, peers), message.number).encode())

    with socketserver.ThreadingTCPServer((address, PORT), Handler) as server:
        server.serve_forever()


if __name__ == "__main__":
    main()
