"""A fax that finds no idle line overflows to the next server in a ring.

faxsim sends one request per line and reads one reply. It keeps each server's state and does the
ordinary fax handling. `faxsim schema --node-format` describes every key. There is one deliberate
bug, which `faxsim check` finds.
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
    "invariants": ["a fax is handed over only once"],
    "load_sharing": {"peers": "proxy"},
}


def step(request: Json) -> list[Json]:
    """Returns the outputs for one input. It may also change request["state"]."""
    event, settings, next_server = request["input"], request["settings"], request["server"]["proxy"]
    kind, job = event["type"], event["job"]
    waiting = {fax["job"]: fax for fax in request["faxes"] if fax["status"] == "waiting"}
    if kind in ("fax-blocked", "timer"):
        if next_server is None or job not in waiting or waiting[job]["from"] is not None:
            return []
        return [
            {"type": "send", "to": next_server, "name": "Request", "job": job},
            {"type": "set-timer", "name": "AskAgain", "job": job, "delay": settings["ask-again"]},
        ]
    if kind == "transfer-ended":
        return [{"type": "finish-handover", "job": job}]
    if event["name"] == "Offer":
        return [{"type": "hand-over", "job": job, "to": event["from"]}]
    if len(waiting) <= settings["queue"]:
        return [{"type": "send", "to": event["from"], "name": "Offer", "job": job}]
    return []


def violations(request: Json) -> list[str]:
    """Checks the invariant on all servers."""
    return [
        f"job {fax['job']} is handed over a second time"
        for node in request["nodes"]
        for fax in node["faxes"]
        if fax["status"] == "handing-over" and fax["from"] is not None
    ]


def reply(request: Json) -> Json:
    if request["type"] == "step":
        return {"outputs": step(request), "state": request["state"]}
    return DECLARATION if request["type"] == "hello" else {"violations": violations(request)}


for line in sys.stdin:
    received = json.loads(line)
    print(json.dumps({"id": received["id"], **reply(received)}), flush=True)
