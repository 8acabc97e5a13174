"""The protocol of patent JP H07-131571 A, as a node that does not use the spooler.

A server that is short of disk space (embodiment 1), has no idle line (embodiment 2) or has a failed
modem (embodiment 3) polls its peers, and hands the fax to the first one that offers to take it. So
does a server whose rendering is slow (paragraph [0008]). If the LAN is congested, the fax moves over
the PSTN (embodiment 4). docs/patent.md explains the message letters, and docs/node-format.md the
requests and replies.

    faxsim trace scenarios/patent/claim-4.toml --node "mine=python3 examples/patent.py" --policy mine

The program is written from the documentation alone, so it is an independent check of the built-in
`patent` policy; tests/references/patent/messages.py compares the two. Do not copy from the built-in code.
Like the patent, it does not survive lost messages, and a crash can duplicate a fax. Every request
carries its whole state, so a backlog of several hundred faxes takes about a minute to simulate.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Literal

Json = dict[str, Any]
Network = Literal["lan", "pstn"]
Phase = Literal[
    # Outgoing faxes.
    "scheduled",  # Waits for its send time or for a retry.
    "choosing-sender",  # Waits for this server's diagnosis or for the peers' replies.
    "rendering",  # Is being rendered for a call from this server.
    "rendering-for-peer",  # Is being rendered before its transfer.
    "waiting",  # Waits for a line or modem.
    "calling",
    # Incoming faxes.
    "receiving",
    "stored",
    "stored-at-peer",
    "delivering",  # Is being rendered for its client, or sent there.
    # Both directions. An outgoing fax stays in this phase until the peer reports its result.
    "handing-over",
]
PageStatus = Literal["diagnosing", "waiting-for-space"]
DiagnosisPurpose = Literal["send", "store-page", "reply", "not-dialled", "unconfirmed"]

DECLARATION: Json = {
    "version": 1,
    "state": {"faxes": {}, "diagnoses": [], "congested": False},
    "settings": {"answer-time": "30 s", "when-congested": "everything"},
    "load_sharing": {"peers": "all", "rendered_by": "either", "shares_disks": True},
    "diagnoses_slow_rendering": True,
}

ANSWER_TIMER = "answers"
DIAL_TIMER = "fax:dial"
EXPIRY_TIMER = "fax:expiry"

# Claim 5 moves diagnoses and requests to the PSTN, but not these notices of completion.
LAN_ONLY_LETTERS = ("d", "h", "m")

RETRY_INTERVAL_KEYS = {
    "busy": "seconds_after_busy",
    "no-answer": "seconds_after_no_answer",
    "dropped": "seconds_after_drop",
}


@dataclass(frozen=True)
class Exchange:
    """The letters with which servers negotiate for a resource, and the parts that a peer checks."""

    request: str
    offer: str
    refusal: str
    parts: tuple[str, ...]


# The exchange for each resource that a server can need from a peer.
EXCHANGES = {
    # Embodiment 1.
    "disk": Exchange(request="b", offer="c", refusal="b", parts=("disk",)),
    # Embodiment 2.
    "line": Exchange(request="i", offer="j", refusal="i", parts=("line", "modem")),
    # Embodiment 3.
    "modem": Exchange(request="n", offer="p", refusal="q", parts=("line", "modem")),
    # Paragraph [0008]: like a failed modem, except that the peer also renders.
    "renderer": Exchange(request="n", offer="p", refusal="q", parts=("line", "modem", "renderer")),
    # Embodiment 4: a call that carries the fax to the peer.
    "call": Exchange(request="n", offer="j", refusal="i", parts=("line", "modem")),
}


@dataclass
class Poll:
    """A request to peers for one of the resources in EXCHANGES, with the replies so far."""

    resource: str
    pending_peers: list[int]
    offers: list[int] = field(default_factory=list)


@dataclass
class Handover:
    """The plan for moving a fax to a peer, after at least one has offered to take it."""

    unusable_part: str
    peer: int
    uncalled_offers: list[int]  # The peers not yet asked for a transfer over the PSTN.
    via: Network = "lan"


@dataclass
class Diagnosis:
    """A diagnosis in progress. Its result names only the job, so the purpose is kept here."""

    job: int
    purpose: DiagnosisPurpose
    requester: int | None = None  # For a reply: the server that asked.
    resource: str | None = None  # For a reply: what it asked for.


@dataclass
class Fax:
    """A server's record of one fax."""

    job: int
    header: Json  # The node format's `Fax`: client, number, priority and so on.
    phase: Phase = "receiving"
    owner: int | None = None  # The server that handed the fax over to this one.
    rendered: bool = False
    rendering_failed: bool = False
    expired: bool = False
    attempts: int = 0
    dropped_calls: int = 0
    caller_connected: bool = False
    unconfirmed_page: PageStatus | None = None
    peers_polled: bool = False
    poll: Poll | None = None
    handover: Handover | None = None

    @classmethod
    def from_json(cls, fields: Json) -> Fax:
        """Restores a record from the server's state."""
        fax = cls(**fields)
        if fields["poll"] is not None:
            fax.poll = Poll(**fields["poll"])
        if fields["handover"] is not None:
            fax.handover = Handover(**fields["handover"])
        return fax

    @property
    def is_outgoing(self) -> bool:
        """Whether the fax is for a remote fax machine rather than for a client."""
        return self.header["number"] is not None

    @property
    def peer(self) -> int:
        """The peer that was chosen to take the fax."""
        assert self.handover is not None
        return self.handover.peer


class Server:
    """One server during one step: it loads its state, handles an input and collects outputs."""

    def __init__(self, request: Json) -> None:
        state = request["state"]
        self.peers: list[int] = request["server"]["peers"]
        self.retries: Json = request["server"]["retries"]
        self.settings: Json = request["settings"]
        self.faxes = {int(job): Fax.from_json(fields) for job, fields in state["faxes"].items()}
        self.diagnoses = [Diagnosis(**fields) for fields in state["diagnoses"]]
        self.congested: bool = state["congested"]
        self.outputs: list[Json] = []

    def step(self, event: Json) -> Json:
        """Handles one input and returns the reply. Inputs without a handler are ignored."""
        kind = event["type"]
        if kind in SERVER_HANDLERS:
            SERVER_HANDLERS[kind](self, event)
        elif kind in FAX_HANDLERS and event.get("job") in self.faxes:
            FAX_HANDLERS[kind](self, self.faxes[event["job"]], event)
        state = {"faxes": self.faxes, "diagnoses": self.diagnoses, "congested": self.congested}
        return {
            "state": state,
            "outputs": self.outputs,
            "jobs": len(self.faxes),
            "waiting": len(self.waiting_faxes()),
        }

    def faxes_by_job(self) -> list[Fax]:
        """Returns all faxes in job order. The state's keys come back sorted as text instead."""
        return [self.faxes[job] for job in sorted(self.faxes)]

    def waiting_faxes(self) -> list[Fax]:
        """Returns the faxes that wait for a line or modem, in job order."""
        return [fax for fax in self.faxes_by_job() if fax.phase == "waiting"]

    # Outputs

    def emit(self, kind: str, job: int, **fields: object) -> None:
        """Adds an output to the reply."""
        self.outputs.append({"type": kind, "job": job, **fields})

    def send_message(self, peer: int, letter: str, job: int, body: Json | None = None) -> None:
        """Sends a message to a peer, over the PSTN where claim 5 applies."""
        avoids_lan = self.congested and self.settings["when-congested"] == "everything"
        via = "pstn" if avoids_lan and letter not in LAN_ONLY_LETTERS else "lan"
        self.emit("send", job, to=peer, name=letter, body=body, via=via)

    def delete(self, fax: Fax) -> None:
        """Deletes a fax and its record."""
        del self.faxes[fax.job]
        self.emit("delete", fax.job)

    # Self-diagnosis (claims 2 and 3)

    def diagnose(self, diagnosis: Diagnosis, parts: tuple[str, ...]) -> None:
        """Starts a diagnosis of this server's parts."""
        self.diagnoses.append(diagnosis)
        self.emit("diagnose", diagnosis.job, parts=parts)

    def on_diagnosed(self, event: Json) -> None:
        """Continues the work that started the job's oldest diagnosis."""
        diagnosis = next(pending for pending in self.diagnoses if pending.job == event["job"])
        self.diagnoses.remove(diagnosis)
        if diagnosis.purpose == "reply":
            self.reply_to_poll(diagnosis, able=not event["unusable"])
            return
        fax = self.faxes.get(diagnosis.job)
        if fax is None:
            return
        if diagnosis.purpose == "send":
            self.send_or_poll(fax, event["unusable"])
        elif diagnosis.purpose != "store-page":
            self.try_again(fax, "modem-failed" if event["unusable"] else diagnosis.purpose)
        elif fax.unconfirmed_page is not None:
            self.store_page_or_poll(fax, event)

    # Polling the peers

    def start_poll(self, fax: Fax, resource: str, peers: list[int]) -> None:
        """Asks all the given peers at once for a resource (b, i or n)."""
        fax.peers_polled = True
        fax.poll = Poll(resource, pending_peers=list(peers))
        for peer in peers:
            self.send_message(peer, EXCHANGES[resource].request, fax.job, {"ask": resource})
        self.emit("set-timer", fax.job, name=ANSWER_TIMER, delay=self.settings["answer-time"])
        if not peers:
            self.end_poll(fax, fax.poll)

    def on_poll_request(self, event: Json) -> None:
        """Diagnoses the parts that a peer's request (b, i or n) needs."""
        resource = event["body"]["ask"]
        diagnosis = Diagnosis(event["job"], "reply", requester=event["from"], resource=resource)
        self.diagnose(diagnosis, EXCHANGES[resource].parts)

    def reply_to_poll(self, diagnosis: Diagnosis, *, able: bool) -> None:
        """Sends an offer (c, j or p) or a refusal (b, i or q) to the server that asked."""
        assert diagnosis.requester is not None
        assert diagnosis.resource is not None
        exchange = EXCHANGES[diagnosis.resource]
        letter = exchange.offer if able else exchange.refusal
        body = {"reply": diagnosis.resource, "able": able}
        self.send_message(diagnosis.requester, letter, diagnosis.job, body)

    def on_poll_reply(self, fax: Fax, peer: int, body: Json) -> None:
        """Records an offer or refusal for the current poll, which ends with the last reply."""
        poll = fax.poll
        if poll is None or poll.resource != body["reply"] or peer not in poll.pending_peers:
            return
        poll.pending_peers.remove(peer)
        if body["able"]:
            poll.offers.append(peer)
        if not poll.pending_peers:
            self.end_poll(fax, poll)

    def end_poll(self, fax: Fax, poll: Poll) -> None:
        """Takes the first offer, once all peers have replied or `answer-time` has passed."""
        self.emit("cancel-timer", fax.job, name=ANSWER_TIMER)
        fax.poll = None
        if poll.resource == "call" and poll.offers:
            self.hand_over(fax, poll.offers[0], "pstn")
        elif poll.resource == "call":
            self.choose_network(fax)
        elif poll.offers:
            fax.handover = Handover(poll.resource, poll.offers[0], uncalled_offers=poll.offers)
            self.choose_network(fax)
        else:
            self.continue_without_peer(fax)

    def continue_without_peer(self, fax: Fax) -> None:
        """Handles a fax here after all, because no peer has offered to. A slow renderer works."""
        self.emit("record-no-peer", fax.job)
        if fax.is_outgoing:
            self.send_locally(fax)
        else:
            self.notify_if_received(fax)

    # Handovers

    def choose_network(self, fax: Fax) -> None:
        """Asks the next peer for a call (n) if the LAN is congested, as in embodiment 4.

        The fax moves over the LAN otherwise, or once every peer that made an offer has refused.
        """
        assert fax.handover is not None
        if self.congested and fax.handover.uncalled_offers:
            peer = fax.handover.uncalled_offers.pop(0)
            self.start_poll(fax, "call", [peer])
        else:
            self.hand_over(fax, fax.peer, "lan")

    def hand_over(self, fax: Fax, peer: int, via: Network) -> None:
        """Transfers a fax to a peer, rendered (k) in embodiments 2 and 3, else as an image (a)."""
        handover = fax.handover
        assert handover is not None
        handover.peer = peer
        handover.via = via
        if handover.unusable_part in ("line", "modem") and not fax.rendered:
            fax.phase = "rendering-for-peer"
            self.emit("render", fax.job)
            return
        fax.phase = "handing-over"
        self.emit(
            "transfer",
            fax.job,
            to=peer,
            fax=fax.header,
            rendered=fax.rendered,
            lacking=handover.unusable_part,
            via=via,
        )
        if fax.unconfirmed_page == "waiting-for-space":
            self.process_page(fax)

    def on_fax_transferred(self, event: Json) -> None:
        """Takes over a peer's fax: sends an outgoing one, or confirms an incoming one (d)."""
        owner = event["from"]
        fax = Fax(event["job"], event["fax"], "stored", owner=owner, rendered=event["rendered"])
        self.faxes[fax.job] = fax
        if fax.is_outgoing:
            self.start_sending(fax)
        else:
            self.send_message(owner, "d", fax.job)

    def on_transfer_ended(self, fax: Fax, event: Json) -> None:
        """Recovers from a failed transfer: sends an outgoing fax here, or drops an incoming one."""
        if event["role"] != "sender" or event["complete"] or fax.phase != "handing-over":
            return
        if fax.is_outgoing:
            self.send_locally(fax)
        else:
            self.emit("hang-up", fax.job)
            self.delete(fax)

    def on_message(self, event: Json) -> None:
        """Handles a peer's message. Polls go by their body, as b, i and n have several meanings."""
        body = event["body"] or {}
        if "ask" in body:
            self.on_poll_request(event)
            return
        fax = self.faxes.get(event["job"])
        if fax is None:
            return
        if "reply" in body:
            self.on_poll_reply(fax, event["from"], body)
        else:
            self.on_handover_message(fax, event["name"], body)

    def on_handover_message(self, fax: Fax, letter: str, body: Json) -> None:
        """Handles a message about a fax that has moved to a peer (m, d, g or h)."""
        if letter == "m" and fax.phase == "handing-over":
            self.report_result(fax, body["result"])
        elif letter == "d" and fax.phase == "handing-over":
            self.on_stored_at_peer(fax)
        elif letter == "g":
            self.start_delivery(fax)
        elif letter == "h":
            del self.faxes[fax.job]

    # Outgoing faxes (embodiments 2 and 3)

    def on_fax_submitted(self, event: Json) -> None:
        """Accepts a client's fax (a). A repeated submission is only acknowledged."""
        job = event["job"]
        self.emit("accept", job)
        if job in self.faxes:
            return
        fax = Fax(job, event["fax"])
        self.faxes[job] = fax
        if fax.is_outgoing:
            self.start_sending(fax)
        else:
            self.notify_if_received(fax)

    def start_sending(self, fax: Fax) -> None:
        """Starts a fax's expiry timer and its first attempt on this server."""
        if fax.header["expires"]:
            self.emit("set-timer", fax.job, name=EXPIRY_TIMER)
        self.start_attempt(fax)

    def start_attempt(self, fax: Fax) -> None:
        """Starts an attempt to send a fax once it is due. A peer's fax is never passed on."""
        fax.peers_polled = False
        if fax.header["deferred"]:
            fax.phase = "scheduled"
            self.emit("set-timer", fax.job, name=DIAL_TIMER)
        elif fax.owner is not None:
            self.send_locally(fax)
        else:
            fax.phase = "choosing-sender"
            parts = ("line", "modem") if fax.rendered else ("line", "modem", "renderer")
            self.diagnose(Diagnosis(fax.job, "send"), parts)

    def send_or_poll(self, fax: Fax, unusable_parts: list[str]) -> None:
        """Sends a fax from here, or polls the peers (i or n) for the first unusable part."""
        for part in ("renderer", "modem", "line"):
            if part in unusable_parts:
                self.start_poll(fax, part, self.peers)
                return
        self.send_locally(fax)

    def send_locally(self, fax: Fax) -> None:
        """Sends a fax to its remote fax machine (k), after rendering it if necessary."""
        if fax.expired:
            self.report_result(fax, "expired")
        elif fax.rendered:
            fax.phase = "calling"
            self.emit("dial", fax.job, number=fax.header["number"])
        else:
            fax.phase = "rendering"
            self.emit("render", fax.job)

    def on_outgoing_call_ended(self, fax: Fax, outcome: str) -> None:
        """Reports a sent fax, or tries again. Two outcomes can hide a failure of the modem."""
        if outcome == "complete":
            self.report_result(fax, "sent")
        elif outcome == "unconfirmed":
            self.emit("record-in-doubt", fax.job)
            self.diagnose(Diagnosis(fax.job, "unconfirmed"), ("modem",))
        elif outcome == "not-dialled" and fax.owner is None and not fax.peers_polled:
            self.diagnose(Diagnosis(fax.job, "not-dialled"), ("modem",))
        else:
            self.try_again(fax, outcome)

    def try_again(self, fax: Fax, outcome: str) -> None:
        """Decides how to go on after a call that has not sent the fax."""
        if fax.expired:
            self.report_result(fax, "expired")
        elif outcome in ("not-dialled", "modem-failed"):
            self.poll_or_queue(fax, outcome)
        elif outcome == "unconfirmed":
            self.retry_or_fail(fax, "dropped")
        else:
            self.retry_or_fail(fax, outcome)

    def poll_or_queue(self, fax: Fax, outcome: str) -> None:
        """Handles a line or modem that was unusable at the time of the call.

        A fax that finds no line polls the peers only once in each attempt, and then waits.
        """
        if fax.owner is None and outcome == "modem-failed":
            fax.phase = "choosing-sender"
            self.start_poll(fax, "modem", self.peers)
        elif fax.owner is None and not fax.peers_polled:
            fax.phase = "choosing-sender"
            self.start_poll(fax, "line", self.peers)
        else:
            fax.phase = "waiting"

    def retry_or_fail(self, fax: Fax, outcome: str) -> None:
        """Schedules a retry after a failed call, or reports the failure at the retry limits."""
        fax.attempts += 1
        if outcome == "dropped":
            fax.dropped_calls += 1
        too_many_attempts = fax.attempts >= self.retries["max_attempts"]
        too_many_drops = fax.dropped_calls >= self.retries["max_dropped_calls"]
        if too_many_attempts or too_many_drops:
            self.report_result(fax, outcome)
            return
        fax.phase = "scheduled"
        interval_seconds = self.retries[RETRY_INTERVAL_KEYS[outcome]]
        self.emit("set-timer", fax.job, name=DIAL_TIMER, delay=interval_seconds)

    def report_result(self, fax: Fax, result: str) -> None:
        """Reports a fax's result (m) to its client or its owner, and deletes the fax."""
        if fax.owner is None:
            self.emit("report-result", fax.job, client=fax.header["client"], result=result)
        else:
            self.send_message(fax.owner, "m", fax.job, {"result": result})
        self.emit("cancel-timer", fax.job, name=EXPIRY_TIMER)
        self.delete(fax)

    # Incoming faxes (embodiment 1)

    def on_incoming_call(self, event: Json) -> None:
        """Answers a remote fax machine, which then sends its pages (a)."""
        job = event["job"]
        header = {"client": event["client"], "number": None}
        self.faxes[job] = Fax(job, header, caller_connected=True)
        self.emit("answer", job)

    def on_page_received(self, fax: Fax, _event: Json) -> None:
        """Handles a new page, whose caller waits until it is confirmed."""
        self.process_page(fax)

    def process_page(self, fax: Fax) -> None:
        """Relays the unconfirmed page during a handover, or else diagnoses the disk for it."""
        if fax.phase == "handing-over":
            fax.unconfirmed_page = None
            self.emit("relay-page", fax.job, confirm=True)
        else:
            fax.unconfirmed_page = "diagnosing"
            self.diagnose(Diagnosis(fax.job, "store-page"), ("disk",))

    def store_page_or_poll(self, fax: Fax, diagnosed: Json) -> None:
        """Stores the unconfirmed page if it fits, and polls the peers (b) once if space is low."""
        if fax.phase == "handing-over":
            # The handover began during the diagnosis.
            self.process_page(fax)
            return
        if diagnosed["page_fits"]:
            fax.unconfirmed_page = None
            self.emit("store-page", fax.job, confirm=True)
        else:
            fax.unconfirmed_page = "waiting-for-space"
        short_of_space = diagnosed["unusable"] or not diagnosed["page_fits"]
        if short_of_space and not fax.peers_polled:
            self.start_poll(fax, "disk", self.peers)

    def on_incoming_call_ended(self, fax: Fax, outcome: str) -> None:
        """Keeps a complete fax, and discards a partial one."""
        if outcome == "complete":
            fax.caller_connected = False
            self.notify_if_received(fax)
            return
        if fax.phase == "handing-over":
            self.emit("abort-transfer", fax.job, to=fax.peer)
        self.delete(fax)

    def notify_if_received(self, fax: Fax) -> None:
        """Notifies the client (e) if the fax is complete and will stay on this server."""
        if fax.phase == "receiving" and not fax.caller_connected and fax.poll is None:
            fax.phase = "stored"
            self.emit("notify-received", fax.job, client=fax.header["client"])

    def on_stored_at_peer(self, fax: Fax) -> None:
        """Frees the disk and notifies the client (e) once the peer has the whole fax (d)."""
        fax.phase = "stored-at-peer"
        self.emit("delete", fax.job)
        self.emit("notify-received", fax.job, client=fax.header["client"])

    def on_image_requested(self, fax: Fax, _event: Json) -> None:
        """Serves a client's request (f), or forwards it to the peer that has the fax (g)."""
        if fax.phase == "stored-at-peer":
            self.send_message(fax.peer, "g", fax.job)
        else:
            self.start_delivery(fax)

    def start_delivery(self, fax: Fax) -> None:
        """Renders a received fax, which then goes to its client as an image (a)."""
        fax.phase = "delivering"
        self.emit("render", fax.job)

    def on_image_delivered(self, fax: Fax, _event: Json) -> None:
        """Deletes a fax that its client has retrieved, and tells the owner of a peer's fax (h)."""
        if fax.owner is not None:
            self.send_message(fax.owner, "h", fax.job)
        self.delete(fax)

    # Inputs for faxes in either direction

    def on_timer(self, fax: Fax, event: Json) -> None:
        """Ends a poll, starts an attempt or expires a fax, unless the timer is out of date."""
        name = event["name"]
        if name == ANSWER_TIMER and fax.poll is not None:
            self.end_poll(fax, fax.poll)
        elif name == DIAL_TIMER and fax.phase == "scheduled":
            fax.header["deferred"] = False
            self.start_attempt(fax)
        elif name == EXPIRY_TIMER:
            self.on_expired(fax)

    def on_expired(self, fax: Fax) -> None:
        """Ends a fax, unless it is in a call or has reached a peer, whose own timer ends it."""
        fax.expired = True
        if fax.phase == "handing-over":
            # If the transfer is still in progress, its failure ends the fax.
            self.emit("abort-transfer", fax.job, to=fax.peer)
        elif fax.phase != "calling":
            self.report_result(fax, "expired")

    def on_rendered(self, fax: Fax, _event: Json) -> None:
        """Passes a rendered fax to its client (a), or to a peer or remote fax machine (k)."""
        if fax.phase == "delivering":
            self.emit("deliver-image", fax.job, client=fax.header["client"])
            return
        fax.rendered = True
        if fax.phase == "rendering-for-peer":
            assert fax.handover is not None
            self.hand_over(fax, fax.peer, fax.handover.via)
        else:
            self.send_locally(fax)

    def on_rendering_failed(self, fax: Fax, _event: Json) -> None:
        """Marks a fax to be rendered again after the repair."""
        fax.rendering_failed = True

    def on_call_ended(self, fax: Fax, event: Json) -> None:
        """Handles the end of a call with a remote fax machine."""
        if fax.is_outgoing:
            self.on_outgoing_call_ended(fax, event["outcome"])
        else:
            self.on_incoming_call_ended(fax, event["outcome"])

    # Changes in the server's condition

    def on_congestion(self, event: Json) -> None:
        """Records whether the LAN is congested (embodiment 4 and claim 5)."""
        self.congested = event["active"]

    def on_available(self, event: Json) -> None:
        """Resumes the work that waits for a part."""
        part = event["part"]
        if part in ("line", "modem"):
            self.send_next_waiting_fax()
        elif part == "disk":
            self.retry_waiting_pages()
        elif part == "renderer":
            self.retry_failed_rendering()

    def send_next_waiting_fax(self) -> None:
        """Sends the oldest of the most urgent faxes that wait for a line or modem."""
        waiting = self.waiting_faxes()
        if waiting:
            self.send_locally(min(waiting, key=lambda fax: fax.header["priority"]))

    def retry_waiting_pages(self) -> None:
        """Tries again to store each page that did not fit on the disk."""
        for fax in self.faxes_by_job():
            if fax.unconfirmed_page == "waiting-for-space":
                self.process_page(fax)

    def retry_failed_rendering(self) -> None:
        """Renders each fax again whose rendering failed."""
        for fax in self.faxes_by_job():
            if fax.rendering_failed:
                fax.rendering_failed = False
                self.emit("render", fax.job)

    def on_start(self, _event: Json) -> None:
        """Resumes each fax after a crash, which ended all calls, timers and diagnoses."""
        self.diagnoses = []
        for fax in self.faxes_by_job():
            fax.poll = None
            if fax.is_outgoing:
                self.start_sending(fax)
            elif fax.caller_connected:
                self.delete(fax)
            elif fax.owner is None and fax.phase != "stored-at-peer":
                # The crash may have come before the notification (e), so it is repeated.
                fax.phase = "receiving"
                self.notify_if_received(fax)

    def on_disk_failed(self, _event: Json) -> None:
        """Ends all calls and discards every fax, except those that a peer has or is getting."""
        for fax in self.faxes_by_job():
            if fax.phase == "calling" or fax.caller_connected:
                self.emit("hang-up", fax.job)
            if fax.phase in ("handing-over", "stored-at-peer"):
                continue
            if fax.is_outgoing:
                self.report_result(fax, "disk-failed")
            else:
                self.delete(fax)


# The inputs that do not need the record of a fax.
SERVER_HANDLERS: dict[str, Callable[[Server, Json], None]] = {
    "available": Server.on_available,
    "congestion": Server.on_congestion,
    "diagnosed": Server.on_diagnosed,
    "disk-failed": Server.on_disk_failed,
    "fax-submitted": Server.on_fax_submitted,
    "fax-transferred": Server.on_fax_transferred,
    "incoming-call": Server.on_incoming_call,
    "message": Server.on_message,
    "start": Server.on_start,
}

# The inputs about one fax. They are ignored once its record has been deleted.
FAX_HANDLERS: dict[str, Callable[[Server, Fax, Json], None]] = {
    "call-ended": Server.on_call_ended,
    "image-delivered": Server.on_image_delivered,
    "image-requested": Server.on_image_requested,
    "page-received": Server.on_page_received,
    "rendered": Server.on_rendered,
    "rendering-failed": Server.on_rendering_failed,
    "timer": Server.on_timer,
    "transfer-ended": Server.on_transfer_ended,
}


def reply(request: Json) -> Json:
    """Returns the reply to a request. No properties are declared, so all but `hello` are steps."""
    if request["type"] == "hello":
        return DECLARATION
    return Server(request).step(request["input"])


def main() -> None:
    """Answers each line of the standard input with one line."""
    for line in sys.stdin:
        request = json.loads(line)
        # `vars` turns the dataclasses in the state into JSON objects.
        print(json.dumps({"id": request["id"], **reply(request)}, default=vars), flush=True)


if __name__ == "__main__":
    main()
