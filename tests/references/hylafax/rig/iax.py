"""The part of IAX2 (RFC 5456) that an exchange needs to talk to iaxmodem on loopback."""

import socket
import struct
from dataclasses import dataclass

HOST = "127.0.0.1"
EXCHANGE_PORT = 4569

# A frame's type and subclass (sections 8.2 to 8.4).
Kind = tuple[int, int]
NEW = (6, 1)
ACK = (6, 4)
HANGUP = (6, 5)
REJECT = (6, 6)
ACCEPT = (6, 7)
INVAL = (6, 10)
VNAK = (6, 18)
RINGING = (4, 3)
ANSWER = (4, 4)
BUSY = (4, 5)
LINEAR_AUDIO = (2, 0x40)

# Information elements (section 8.6).
CALLED_NUMBER = 1
FORMAT_LINEAR = b"\x09\x04\x00\x00\x00\x40"

FULL_HEADER = struct.Struct("!HHIBBBB")
MINI_HEADER = struct.Struct("!HH")
# Marks a full frame in the source call number, and a retransmission in the destination's.
FLAG = 0x8000
MAX_CALL_NUMBER = 0x7FFF

AUDIO_FRAME_MS = 20
# Mini frames have 16-bit timestamps. Without a full frame now and then, iaxmodem misreads them
# after 50 s and spins.
FULL_AUDIO_FRAME_EVERY = 250


@dataclass(frozen=True)
class MiniFrame:
    source: int
    audio: bytes


@dataclass(frozen=True)
class FullFrame:
    source: int
    destination: int
    is_retransmission: bool
    timestamp: int
    out_sequence: int
    in_sequence: int
    kind: Kind
    payload: bytes

    def called_number(self) -> str:
        rest = self.payload
        while rest[0] != CALLED_NUMBER:
            rest = rest[2 + rest[1] :]
        return rest[2 : 2 + rest[1]].decode()


def parse(packet: bytes) -> MiniFrame | FullFrame:
    source, _ = MINI_HEADER.unpack_from(packet)
    if not source & FLAG:
        return MiniFrame(source, packet[MINI_HEADER.size :])
    _, destination, timestamp, out_sequence, in_sequence, *kind = FULL_HEADER.unpack_from(packet)
    return FullFrame(
        source=source & MAX_CALL_NUMBER,
        destination=destination & MAX_CALL_NUMBER,
        is_retransmission=bool(destination & FLAG),
        timestamp=timestamp,
        out_sequence=out_sequence,
        in_sequence=in_sequence,
        kind=(kind[0], kind[1]),
        payload=packet[FULL_HEADER.size :],
    )


@dataclass
class Leg:
    """The exchange's end of a call with one modem. Loopback loses nothing, so nothing is resent."""

    udp: socket.socket
    port: int
    our_number: int
    # Unknown until a modem that is being called replies.
    their_number: int = 0
    out_sequence: int = 0
    in_sequence: int = 0
    timestamp: int = 1
    audio_frames: int = 0

    def send(self, kind: Kind, payload: bytes = b"", timestamp: int | None = None) -> None:
        self.timestamp = timestamp or self.timestamp + 1
        self._send_full(kind, self.timestamp, payload)
        self.out_sequence += 1

    def send_audio(self, audio: bytes) -> None:
        timestamp = AUDIO_FRAME_MS * (self.audio_frames + 1)
        if self.audio_frames % FULL_AUDIO_FRAME_EVERY == 0:
            self.send(LINEAR_AUDIO, audio, timestamp)
        else:
            header = MINI_HEADER.pack(self.our_number, timestamp & 0xFFFF)
            self.udp.sendto(header + audio, (HOST, self.port))
        self.audio_frames += 1

    def acknowledge(self, frame: FullFrame) -> bool:
        """Acknowledges `frame`, and returns whether it is new rather than a repetition."""
        self.their_number = frame.source
        is_new = (frame.out_sequence - self.in_sequence) % 256 < 128
        if is_new:
            self.in_sequence = frame.out_sequence + 1
        self._send_full(ACK, frame.timestamp, b"")
        return is_new

    def _send_full(self, kind: Kind, timestamp: int, payload: bytes) -> None:
        numbers = FLAG | self.our_number, self.their_number
        sequences = self.out_sequence % 256, self.in_sequence % 256
        header = FULL_HEADER.pack(*numbers, timestamp, *sequences, *kind)
        self.udp.sendto(header + payload, (HOST, self.port))


def acknowledge_stray(udp: socket.socket, port: int, frame: FullFrame) -> None:
    """Acknowledges a frame of a call that has ended, so that the modem stops resending it."""
    leg = Leg(udp, port, frame.destination, frame.source, frame.in_sequence, frame.out_sequence)
    leg.acknowledge(frame)
