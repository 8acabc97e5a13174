"""A primary and a backup with a lease, as a node program for exactly two servers.

    faxsim test gate.toml --node "backup=python3 backup.py"

Both servers store each fax before it is accepted. Server 0 dials only while it holds a lease from server 1,
which takes the faxes over when the renewals stop. A lease ends well before a takeover begins, and each grant
lists the faxes that were taken over, so that a returning primary leaves them alone (fencing).
The price is that the primary sends nothing while the backup is down.
"""
from __future__ import annotations

import json
import sys
from typing import Any

Json = dict[str, Any]

# In seconds.
TICK, LEASE, TAKEOVER = 20, 50, 120
FINISHED = ("lost", "reporting", "done")
ONE_PRIMARY = "the primary has no lease on a fax that the backup has taken"


class Server:
    """One step of one server. The "owner" of a fax is "primary" until a takeover makes it "me" or "peer"."""

    def __init__(self, request: Json) -> None:
        self.state: Json = request["state"]
        self.out: list[Json] = []
        self.faxes: dict[int, Json] = {int(job): fax for job, fax in self.state["faxes"].items()}
        self.is_primary = request["server"]["id"] == 0
        self.peer = 1 - request["server"]["id"]
        self.retries = request["server"]["retries"]

    def emit(self, kind: str, job: int | None = None, **keys: Any) -> None:
        self.out.append({"type": kind, "job": job, **keys})

    def send(self, name: str, job: int | None = None, body: Any = None) -> None:
        self.emit("send", job, to=self.peer, name=name, body=body)

    def jobs(self, *phases: str) -> list[int]:
        return sorted(job for job, fax in self.faxes.items() if fax["phase"] in phases)

    def add(self, job: int, header: Json, phase: str) -> None:
        self.faxes[job] = {"header": header, "phase": phase, "owner": "primary", "calls": 0}

    def may_act(self, fax: Json) -> bool:
        has_lease = self.state["lease"] is not None
        return bool(fax["owner"] == "me" or fax["owner"] == "primary" and self.is_primary and has_lease)

    def enter(self, job: int, phase: str) -> None:
        """Moves a fax to a phase, and emits what begins that phase. Repeating it is a retry."""
        fax = self.faxes[job]
        header = fax["header"]
        if phase == "calling" and not self.may_act(fax):
            phase = "stored"
        fax["phase"] = phase
        if header["expires"] and phase in ("waiting", "notifying"):
            self.emit("set-timer", job, name="fax:expiry")
        if phase == "copying":
            self.emit("transfer", job, to=self.peer, fax=header, rendered=header["number"] is None, transfer=0, purpose="replica")
        elif phase == "rendering":
            self.emit("render", job)
        elif phase == "calling":
            self.emit("dial", job, number=header["number"])
        elif phase == "storing":
            self.emit("diagnose", job, parts=["disk"])
        elif phase == "reporting":
            self.emit("report-result", job, client=header["client"], result=fax["result"])
        elif phase == "notifying":
            self.emit("notify-received", job, client=header["client"])
        elif phase in ("done", "lost"):
            if phase == "done":
                # The peer may never answer, so only the record waits for it.
                self.emit("delete", job)
            self.send(phase.title(), job)

    def finish(self, job: int, result: str) -> None:
        self.faxes[job]["result"] = result
        self.enter(job, "reporting")

    def delete(self, job: int) -> None:
        if self.faxes.pop(job)["phase"] in ("calling", "receiving", "storing"):
            self.emit("hang-up", job)
        self.emit("delete", job)

    def doubt(self, job: int) -> None:
        if self.faxes[job]["header"]["number"] is not None:
            self.emit("record-in-doubt", job)

    def take(self, job: int) -> None:
        """Takes a fax over. The other server may have sent it already."""
        self.faxes[job]["owner"] = "me"
        self.emit("record-takeover", job)
        self.doubt(job)

    def acknowledge(self, job: int) -> None:
        if self.faxes[job].pop("awaited", False):
            self.emit("confirm-page" if self.faxes[job].get("last") else "accept", job)

    def renew(self) -> None:
        """The lease counts from the request, so a slow grant cannot prolong it. Numbers wrap, to keep the states finite."""
        number = self.state["asked"] = (self.state["asked"] + 1) % 8
        self.state["open"] = sorted({*self.state["open"], number})
        self.emit("set-timer", name="Expire", body=number, delay=LEASE)
        self.send("Renew", body=number)

    def on_timer(self, name: str, job: int, body: Any) -> None:
        state = self.state
        if name == "Tick":
            state["ticking"] = False
            for each in self.jobs("reporting", "notifying", "lost", "done"):
                self.enter(each, self.faxes[each]["phase"])
            for each in self.jobs("uncopied"):
                self.enter(each, "copying")
        elif name == "Expire":
            state["open"] = [number for number in state["open"] if number != body]
            if state["lease"] == body:
                state["lease"] = None
        elif name == "Takeover":
            state["watching"] = False
            for each in self.jobs("stored"):
                if self.faxes[each]["owner"] == "primary":
                    self.take(each)
        elif name == "fax:expiry" and job in self.jobs("waiting"):
            self.finish(job, "expired")
        elif name == "fax:expiry" and job in self.jobs("notifying"):
            self.emit("record-expired", job)
            self.enter(job, "done")
        elif name == "fax:dial" and job in self.jobs("scheduled"):
            self.faxes[job].update(phase="stored", due=True)

    def on_message(self, name: str, job: int, body: Any) -> None:
        fax = self.faxes.get(job, {})
        if name == "Renew":
            self.state["watching"] = True
            self.emit("set-timer", name="Takeover", delay=TAKEOVER)
            self.send("Grant", body=[body, sorted(each for each, held in self.faxes.items() if held["owner"] == "me")])
        elif name == "Grant" and body[0] in self.state["open"]:
            self.state["lease"] = body[0]
            for each in body[1]:
                if each in self.faxes and self.faxes[each]["owner"] == "primary":
                    self.faxes[each]["owner"] = "peer"
        elif name == "Done":
            if fax and fax["phase"] not in ("copying", "calling"):
                self.delete(job)
            if job not in self.faxes:
                self.send("Forgotten", job)
        elif name == "Forgotten" and job in self.jobs("done"):
            self.delete(job)
        elif name == "Lost" and not fax:
            self.send("Done", job)
        elif name == "Lost" and fax["phase"] == "lost":
            if fax["header"]["number"] is None:
                self.enter(job, "done")
            else:
                self.finish(job, "unknown")
        elif name == "Lost" and fax["owner"] != "me" and fax["phase"] not in ("done", "reporting"):
            self.take(job)

    def on_call_ended(self, job: int, outcome: str) -> None:
        fax = self.faxes[job]
        if outcome in ("not-dialled", "modem-failed"):
            return self.enter(job, "waiting")
        if outcome == "complete":
            return self.finish(job, "sent")
        if outcome == "unconfirmed":
            self.doubt(job)
        fax["calls"] += 1
        if fax["calls"] >= min(self.retries["max_attempts"], self.retries["max_dropped_calls"]):
            return self.finish(job, "unknown")
        fax["phase"] = "scheduled"
        self.emit("set-timer", job, name="fax:dial", delay=self.retries["seconds_after_busy"])

    def on_job_input(self, job: int, event: Json) -> None:
        fax, kind = self.faxes[job], event["type"]
        phase, is_outbound = fax["phase"], fax["header"]["number"] is not None
        if kind == "transfer-ended" and event["role"] == "sender" and phase == "copying":
            fax["phase"] = "stored" if event["complete"] else "uncopied"
            if event["complete"]:
                self.acknowledge(job)
        elif kind == "accept-interrupted":
            self.doubt(job)
        elif kind == "rendered" and phase == "rendering":
            if is_outbound:
                fax["rendered"] = True
                self.enter(job, "calling")
            else:
                fax["phase"] = "notifying"
                self.emit("deliver-image", job, client=fax["header"]["client"])
        elif kind == "rendering-failed" and phase == "rendering":
            fax["phase"] = "no-renderer"
        elif kind == "call-ended" and phase == "calling":
            self.on_call_ended(job, event["outcome"])
        elif kind == "call-ended" and phase in ("receiving", "storing"):
            fax["phase"] = "done"
            self.delete(job)
        elif kind == "page-received" and phase in ("receiving", "storing"):
            fax["last"] = fax["awaited"] = event["last"]
            self.enter(job, "storing")
        elif kind == "diagnosed" and phase == "storing" and event["page_fits"]:
            self.emit("store-page", job, confirm=not fax["last"])
            self.enter(job, "copying" if fax["last"] else "receiving")
        elif kind == "notification-acknowledged" and phase == "reporting" or kind == "image-delivered":
            self.enter(job, "done")
        elif kind == "image-requested" and phase in ("stored", "notifying"):
            self.enter(job, "rendering")

    def on_start(self) -> None:
        """The state survives a restart, but timers and calls do not."""
        self.state.update(open=[], watching=False, lease=None, ticking=False)
        for job in self.jobs("calling", "copying", "uncopied"):
            self.faxes[job].pop("awaited", None)
            self.doubt(job)
        for job in self.jobs("receiving", "storing"):
            self.delete(job)
        for job in self.jobs("copying"):
            self.faxes[job]["phase"] = "uncopied"
        for job in self.jobs("calling", "rendering", "waiting", "scheduled", "no-renderer"):
            self.faxes[job]["phase"] = "stored"

    def step(self, event: Json) -> Json:
        kind, job = event["type"], event.get("job") or 0
        is_new = job not in self.faxes or job in self.jobs("lost")
        if kind == "timer":
            self.on_timer(event["name"], job, event["body"])
        elif kind == "message":
            self.on_message(event["name"], job, event["body"])
        elif kind == "start":
            self.on_start()
        elif kind == "fax-submitted" and is_new:
            self.add(job, event["fax"], "")
            self.faxes[job]["awaited"] = True
            self.enter(job, "copying")
        elif kind == "fax-submitted":
            self.faxes[job]["awaited"] = True
            if job not in self.jobs("copying", "uncopied"):
                self.acknowledge(job)
        elif kind == "fax-transferred" and is_new:
            self.add(job, event["fax"], "stored")
        elif kind == "incoming-call" and not is_new:
            self.emit("hang-up", job)
        elif kind == "incoming-call":
            self.add(job, {"client": event["client"], "number": None, "priority": 127, "deferred": False, "expires": False}, "receiving")
            self.emit("answer", job)
        elif kind == "disk-failed":
            for each in self.jobs("receiving", "storing"):
                self.delete(each)
            for each in sorted(set(self.faxes) - set(self.jobs("done", "reporting"))):
                self.emit("hang-up", each)
                self.enter(each, "lost")
        elif kind == "available":
            for each in self.jobs({"disk": "storing", "renderer": "no-renderer"}.get(event["part"], "waiting")):
                self.enter(each, "storing" if event["part"] == "disk" else "stored")
        elif job in self.faxes:
            self.on_job_input(job, event)
        return self.proceed()

    def proceed(self) -> Json:
        """Starts the faxes that this server may act on, keeps the timers running, and returns the reply."""
        state = self.state
        for each in self.jobs("stored"):
            fax = self.faxes[each]
            if not self.may_act(fax):
                continue
            if fax["header"]["number"] is None:
                self.enter(each, "notifying")
            elif fax["header"]["deferred"] and not fax.get("due"):
                fax["phase"] = "scheduled"
                self.emit("set-timer", each, name="fax:dial")
            else:
                self.enter(each, "calling" if fax.get("rendered") else "rendering")
        if self.faxes and not state["ticking"]:
            state["ticking"] = True
            self.emit("set-timer", name="Tick", delay=TICK)
            if self.is_primary:
                self.renew()
        if self.faxes and not self.is_primary and not state["watching"]:
            state["watching"] = True
            self.emit("set-timer", name="Takeover", delay=TAKEOVER)
        owned = [{"job": each, "replica": self.peer} for each, fax in sorted(self.faxes.items())
                 if fax["owner"] == "me" or self.is_primary and fax["owner"] == "primary"]
        return {"state": {**state, "faxes": self.faxes}, "outputs": self.out, "jobs": len(self.faxes),
                "waiting": len(self.jobs("waiting")), "owned": owned}


def reply(request: Json) -> Json:
    if request["type"] == "hello":
        return {"version": 1, "copies": 2, "tolerates_message_loss": True, "load_sharing": {"peers": "none"},
                "state": {"faxes": {}, "lease": None, "asked": 0, "open": [], "ticking": False, "watching": False},
                "invariants": [ONE_PRIMARY]}
    if request["type"] == "step":
        return Server(request).step(request["input"])
    primary, backup = request["nodes"]
    leased = primary["state"]["faxes"] if primary["up"] and not primary["paused"] and primary["state"]["lease"] is not None else {}
    return {"violations": [f"both servers may send job {job}" for job, fax in backup["state"]["faxes"].items()
                           if fax["owner"] == "me" and job in leased and leased[job]["owner"] == "primary" and leased[job]["phase"] not in FINISHED]}


for line in sys.stdin:
    received = json.loads(line)
    print(json.dumps({"id": received["id"], **reply(received)}), flush=True)
