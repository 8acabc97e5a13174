"""A telephone exchange for iaxmodems, which also stages busy, unanswered and cut calls.

The exchange does the signalling of both legs itself and passes on only the audio. A plain relay
that delays a call's setup loses the answer.
"""

import itertools
import os
import random
import select
import socket
from dataclasses import dataclass, field

import iax
from clock import Clock, EventLog
from experiment import SETUP_SECONDS, Answer, Experiment
from sites import Modem, Modems, inbound_number

# A person listens to the calling tone for this long, and hangs up.
LISTENING_SECONDS = 10.0
# iaxmodem stops calling after this time, without telling the exchange.
RINGING_SECONDS = 45.0
# A remote modem rejects calls while it resets. Another is tried after this pause.
REOFFER_SECONDS = 0.2
TICK_SECONDS = 0.04
# The share of 20 ms audio packets that is lost in each direction, and what is played in their place.
LOSS = float(os.environ.get("RIG_LOSS", "0"))
REPEATS_LAST_PACKET = os.environ.get("RIG_CONCEALMENT") == "repeat"


@dataclass(eq=False)
class Call:
    caller: iax.Leg
    number: str
    is_inbound: bool
    # The information elements of the caller's NEW frame, which are passed on.
    offer: bytes
    # When the call counts as dialled. An inbound call is held until its time in the experiment.
    dial_at: float
    # The server's line. An inbound call has none until it is offered to one.
    line: int | None
    # When the exchange next acts on the call.
    due: float | None
    is_dialled: bool = False
    is_answered: bool = False
    callee: iax.Leg | None = None
    tried_lines: set[int] = field(default_factory=set)
    last_audio: dict[int, bytes] = field(default_factory=dict)

    def legs(self) -> list[iax.Leg]:
        return [self.caller, self.callee] if self.callee else [self.caller]


class Exchange:
    def __init__(
        self, experiment: Experiment, modems: Modems, clock: Clock, events: EventLog
    ) -> None:
        self.modems = modems
        self.clock = clock
        self.events = events
        self.machines = {fax.machine.number: fax.machine for fax in experiment.outbound}
        self.inbound_times = {
            inbound_number(index): fax.at for index, fax in enumerate(experiment.inbound)
        }
        self.cuts = sorted(experiment.cuts, key=lambda cut: cut.at)
        self.line_at_port = {modem.port: line for line, modem in enumerate(modems.lines)}
        # A modem has one call at a time, so its port identifies the call.
        self.call_at_port: dict[int, Call] = {}
        self.idle_since: dict[int, float] = {}
        # The modems of a crashed site. Their calls drop, and new calls to them ring unanswered.
        self.dead_ports: set[int] = set()
        self.call_numbers = itertools.cycle(range(1, iax.MAX_CALL_NUMBER))
        self.udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.udp.bind((iax.HOST, iax.EXCHANGE_PORT))

    def is_idle(self) -> bool:
        return not self.call_at_port

    def run(self) -> None:
        while True:
            if select.select([self.udp], [], [], TICK_SECONDS / self.clock.speed)[0]:
                packet, (_, port) = self.udp.recvfrom(2000)
                self.on_frame(iax.parse(packet), port)
            self.on_tick(self.clock.now())

    def log(self, call: Call, event: str) -> None:
        line = "-" if call.line is None else call.line
        self.events.write(f"in-{event}" if call.is_inbound else event, line, call.number)

    def on_frame(self, frame: iax.MiniFrame | iax.FullFrame, port: int) -> None:
        call = self.call_at_port.get(port)
        leg = next(leg for leg in call.legs() if leg.port == port) if call else None
        if isinstance(frame, iax.MiniFrame):
            if call and leg and frame.source == leg.their_number:
                relay_audio(call, leg, frame.audio)
        elif frame.kind in (iax.ACK, iax.INVAL, iax.VNAK):
            pass
        elif frame.kind == iax.NEW:
            if not frame.is_retransmission:
                if call:
                    self.end(call, "glare", leg)
                self.on_new_call(frame, port)
        elif not call or not leg or frame.destination != leg.our_number:
            iax.acknowledge_stray(self.udp, port, frame)
        elif leg.acknowledge(frame):
            self.on_signal(call, leg, frame)

    def on_new_call(self, frame: iax.FullFrame, port: int) -> None:
        caller = iax.Leg(self.udp, port, next(self.call_numbers), frame.source, in_sequence=1)
        caller.send(iax.ACCEPT, iax.FORMAT_LINEAR)
        number = frame.called_number()[-7:]
        line = self.line_at_port.get(port)
        now = self.clock.now()
        dial_at = max(now, self.inbound_times[number]) if line is None else now
        self.call_at_port[port] = Call(
            caller, number, line is None, frame.payload, dial_at, line, dial_at + SETUP_SECONDS
        )

    def on_signal(self, call: Call, leg: iax.Leg, frame: iax.FullFrame) -> None:
        if frame.kind == iax.REJECT:
            self.release(leg)
            call.callee = None
            call.due = self.clock.now() + (0 if call.is_inbound else REOFFER_SECONDS)
        elif frame.kind == iax.ACCEPT:
            self.log(call, "rings")
        elif frame.kind == iax.ANSWER:
            call.caller.send(iax.ANSWER)
            call.is_answered, call.due = True, None
            self.log(call, "answer")
        elif frame.kind == iax.HANGUP:
            self.end(call, "end", leg)
        elif frame.kind == iax.LINEAR_AUDIO:
            relay_audio(call, leg, frame.payload)

    def on_tick(self, now: float) -> None:
        while self.cuts and self.cuts[0].at <= now:
            number = self.cuts.pop(0).number
            for call in self.calls():
                if number in (None, call.number):
                    self.end(call, "cut")
        for call in self.calls():
            is_up = call.is_answered or call.caller.port in self.dead_ports
            if is_up and any(leg.port in self.dead_ports for leg in call.legs()):
                self.end(call, "cut")
        for call in self.calls():
            if not call.is_dialled and call.dial_at <= now:
                call.is_dialled = True
                self.log(call, "dial")
            if call.due is not None and call.due <= now:
                self.on_due(call, now)

    def on_due(self, call: Call, now: float) -> None:
        if call.is_answered:
            # Only a person's call has a deadline after the answer.
            self.end(call, "end")
        elif call.callee:
            self.end(call, "unanswered")
        elif call.is_inbound:
            self.hunt(call, now)
        else:
            self.connect_outbound(call, now)

    def connect_outbound(self, call: Call, now: float) -> None:
        machine = self.machines[call.number]
        match machine.answer:
            case Answer.BUSY:
                self.signal_busy(call)
            case Answer.NONE:
                call.caller.send(iax.RINGING)
                # The caller gives up without a word, so there is nothing more to record.
                self.end(call, "ring", call.caller)
            case Answer.PERSON:
                call.caller.send(iax.ANSWER)
                call.is_answered, call.due = True, now + LISTENING_SECONDS
                self.log(call, "voice")
            case Answer.FAX:
                pool = self.modems.receivers[machine.capabilities]
                idle = [modem for modem in pool if modem.port not in self.call_at_port]
                # The modem that has been idle longest is the most likely to have finished its reset.
                rested = min(idle, key=lambda modem: self.idle_since.get(modem.port, 0.0))
                self.offer(call, rested, now)

    def hunt(self, call: Call, now: float) -> None:
        """Offers an inbound call to each of the server's lines once, in order."""
        for line, modem in enumerate(self.modems.lines):
            if line not in call.tried_lines and modem.port not in self.call_at_port:
                call.tried_lines.add(line)
                call.line = line
                self.offer(call, modem, now)
                return
        call.line = None
        self.signal_busy(call)

    def offer(self, call: Call, modem: Modem, now: float) -> None:
        call.callee = iax.Leg(self.udp, modem.port, next(self.call_numbers))
        call.callee.send(iax.NEW, call.offer)
        call.due = now + RINGING_SECONDS
        self.call_at_port[modem.port] = call

    def signal_busy(self, call: Call) -> None:
        call.caller.send(iax.BUSY)
        self.end(call, "busy", call.caller)

    def end(self, call: Call, event: str, aware: iax.Leg | None = None) -> None:
        """Ends `call`, and hangs up on each modem except the one that is `aware` of the end."""
        self.log(call, event)
        for leg in call.legs():
            if leg is not aware:
                leg.send(iax.HANGUP)
            self.release(leg)

    def release(self, leg: iax.Leg) -> None:
        del self.call_at_port[leg.port]
        self.idle_since[leg.port] = self.clock.now()

    def calls(self) -> list[Call]:
        return list(dict.fromkeys(self.call_at_port.values()))


def relay_audio(call: Call, source: iax.Leg, audio: bytes) -> None:
    if random.random() < LOSS:
        silence = bytes(len(audio))
        audio = call.last_audio.get(source.port, silence) if REPEATS_LAST_PACKET else silence
    call.last_audio[source.port] = audio
    for leg in call.legs():
        if leg is not source:
            leg.send_audio(audio)
