"""A fax that finds no idle line overflows to the next server in a ring.

faxsim sends one request per line and reads one reply. It keeps each server's state and does the
ordinary fax handling. `faxsim schema --node-format` describes every key. There is one deliberate
bug, which `faxsim test` finds.
"""

import json
import sys
from typing import Any

Json = dict[str, Any]

DECLARATION = {
    "version": 1,
    "description": "a fax that finds no idle line overflows to the next server in a ring",
    "spooler": True,
    "inputs": ["fax-blocked", "timer", "message", "transfer-ended"],
    "state": {},  # Whatever a server remembers goes here, never into a global variable.
    "settings": {"ask-again": "1 min", "queue": 0},
    # A backlog stays cheap if requests list only its oldest faxes, and count the others.
    "max_faxes": {"waiting": 1, "rendering": 0, "scheduled": 0, "calling": 0, "received": 0},
    "messages": ["Request", "Offer"],
    "timers": ["AskAgain"],
    "invariants": ["a fax is handed over only once"],  # Must hold after every event.
    "sometimes": ["a fax is handed over"],  # Some run must get there.
    "eventually": [],  # Must hold once faults have ended and the system has settled.
    "load_sharing": {"peers": "proxy"},
}


def step(request: Json) -> list[Json]:
    """Returns the outputs for one input. It may also change request["state"]."""
    event = request["input"]
    kind, job = event["type"], event["job"]
    if kind in ("fax-blocked", "timer"):
        return ask_next(request)
    if kind == "transfer-ended":
        action = "finish-handover"
        return [{"type": action, "job": job}, *ask_next(request)]
    if event["name"] == "Offer":
        return [{"type": "hand-over", "job": job, "to": event["from"]}]
    if request["counts"]["waiting"] <= request["settings"]["queue"]:
        return [{"type": "send", "to": event["from"], "name": "Offer", "job": job}]
    return []


def ask_next(request: Json) -> list[Json]:
    """Asks the next server to take the oldest waiting fax that did not come from a peer."""
    next_server = request["server"]["proxy"]
    waiting = [fax["job"] for fax in request["faxes"] if fax["status"] == "waiting" and fax["from"] is None]
    if next_server is None or not waiting:
        return []
    return [
        {"type": "send", "to": next_server, "name": "Request", "job": waiting[0]},
        {"type": "set-timer", "name": "AskAgain", "delay": request["settings"]["ask-again"]},
    ]


def check_property(request: Json) -> Json:
    """Tests the declared property request["name"] on all servers."""
    moving = [fax for node in request["nodes"] for fax in node["faxes"] if fax["status"] == "handing-over"]
    if request["name"] == "a fax is handed over":
        return {"reached": bool(moving)}
    if request["name"] == "a fax is handed over only once":
        again = [fax["job"] for fax in moving if fax["from"] is not None]
        return {"violations": [f"job {job} is handed over a second time" for job in again]}
    raise ValueError(f"no code tests the property {request['name']!r}")


def reply(request: Json) -> Json:
    if request["type"] == "step":
        return {"outputs": step(request), "state": request["state"]}
    return DECLARATION if request["type"] == "hello" else check_property(request)


for line in sys.stdin:
    received = json.loads(line)
    print(json.dumps({"id": received["id"], **reply(received)}), flush=True)
