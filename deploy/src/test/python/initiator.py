"""A small iSCSI initiator (RFC 7143) that sends any command, many at once, and hides no status."""

import contextlib
import itertools
import queue
import re
import socket
import struct
import threading
from typing import NamedTuple

from cluster import ISCSI, SERVERS, KiB, port

NOP_OUT, SCSI_COMMAND, LOGIN, DATA_OUT = 0x40, 0x01, 0x43, 0x05
NOP_IN, SCSI_RESPONSE, DATA_IN, R2T, ASYNC_MESSAGE = 0x20, 0x21, 0x25, 0x31, 0x32
CHECK_CONDITION, UNIT_ATTENTION = 2, 6
NO_TAG, SEGMENT = b"\xff" * 4, 256 * KiB
WRITES_LOST = "sense 3/1400"
PATIENCE = 240  # seconds for a command, even across a power cut
isids = itertools.count(1)


class Command(NamedTuple):
    cdb: bytes
    data: bytes = b""
    bytes_in: int = 0


# Offsets and lengths are in bytes, and blocks have 512.
FLUSH = Command(b"\x35")
IDENTIFY = Command(b"\x12\x01\x83\x00\xff", bytes_in=255)


def read(at, length):
    return Command(struct.pack(">BxQI", 0x88, at // 512, length // 512), bytes_in=length)


def write(at, data, fua=False):
    return Command(struct.pack(">BBQI", 0x8A, 8 * fua, at // 512, len(data) // 512), data)


def write_same(at, length, block):
    return Command(struct.pack(">BxQI", 0x93, at // 512, length // 512), block)


def unmap(at, length):
    return Command(struct.pack(">B6xH", 0x42, 24), struct.pack(">HH4xQI4x", 22, 16, at // 512, length // 512))


def compare_and_write(at, old, new):
    return Command(struct.pack(">BxQI", 0x89, at // 512, len(new) // 512), old + new)


def extended_copy(identity, source, to, length):
    """Within the disk that has answered IDENTIFY with `identity`."""
    disk = (b"\xe4\0\0\0\x01\x03\0" + identity[7 : 8 + identity[7]]).ljust(28, b"\0") + struct.pack(">I", 512)
    segment = struct.pack(">BxHHHxxHQQ", 2, 24, 0, 1, length // 512, source // 512, to // 512)
    data = struct.pack(">BBH4xII", 0, 0x18, 64, 28, 0) + 2 * disk + segment
    return Command(b"\x83" + bytes(9) + struct.pack(">I", len(data)), data)


class Session:
    """Threads share it. It never reads the disk's size, like a host that only reconnects."""

    def __init__(self, target, server, isid=None):
        self.server, self.lock, self.cmd_sn, self.is_open = server, threading.RLock(), 1, True
        self.waiting = {}  # by task tag, a queue of its PDUs
        self.window, self.max_cmd_sn, self.admitted = threading.Condition(), 0, 0
        isid = isid or next(isids)
        if not any(self.log_in(target, isid) for _ in range(6)):
            raise ConnectionError("too many redirects")
        self.socket.settimeout(None)
        threading.Thread(target=self.listen, daemon=True).start()

    def log_in(self, target, isid):
        """False after a redirect."""
        self.socket = socket.create_connection(("127.0.0.1", port(ISCSI, self.server)), 20)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        keys = (
            f"InitiatorName=iqn.2026-11.org.example:host\0TargetName={target}\0SessionType=Normal\0"
            f"MaxRecvDataSegmentLength={SEGMENT}\0FirstBurstLength={SEGMENT}\0"
            "MaxBurstLength=1048576\0ImmediateData=Yes\0"
        )
        self.send(LOGIN, 0x87, struct.pack(">BxI10xI", 0x80, isid, self.cmd_sn), keys.encode())
        header, text = self.receive()
        if header[36] == 0:
            return True
        self.socket.close()
        if header[36] != 1:
            raise ConnectionError("login refused: " + header[36:38].hex())
        self.server = SERVERS[int(re.search(rb"TargetAddress=[\d.]+:(\d+)", text)[1]) - ISCSI]
        return False

    def send(self, opcode, flags, fields, data=b""):
        header = (struct.pack(">BBxxI", opcode, flags, len(data)) + fields).ljust(48, b"\0")
        with self.lock:
            self.socket.sendall(header + data + bytes(-len(data) % 4))

    def take(self, length):
        got = bytearray()
        while len(got) < length:
            if not (part := self.socket.recv(length - len(got))):
                raise ConnectionError("closed by the target")
            got += part
        return bytes(got)

    def receive(self):
        header = self.take(48)
        with self.window:
            self.max_cmd_sn = int.from_bytes(header[32:36], "big")
            self.window.notify_all()
        length = int.from_bytes(header[5:8], "big")
        return header, self.take(length + -length % 4)[:length]

    def listen(self):
        with contextlib.suppress(OSError):
            while True:
                header, data = self.receive()
                if header[0] == NOP_IN and header[20:24] != NO_TAG:
                    self.send(
                        NOP_OUT, 0x80, header[8:16] + NO_TAG + header[20:24] + struct.pack(">I", self.cmd_sn)
                    )
                elif header[0] == ASYNC_MESSAGE and header[36]:
                    break  # the session is to move
                elif header[16:20] in self.waiting:
                    self.waiting[header[16:20]].put((header, data))
        self.close()
        with self.lock:
            for answers in list(self.waiting.values()):
                answers.put((None, None))

    def close(self):
        with self.window:
            self.is_open = False
            self.window.notify_all()
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)

    def await_window(self):
        """A target ignores commands beyond its MaxCmdSN, and a lagging server keeps that window small."""
        with self.window:
            has_opened = self.window.wait_for(
                lambda: self.admitted < self.max_cmd_sn or not self.is_open, PATIENCE
            )
            assert has_opened, "the command window stays closed"
            self.admitted += 1

    def run(self, command, before_burst=lambda: None):
        """Gives None or the error, and the data. Repeats the command only after a unit attention."""
        answers, parts = queue.SimpleQueue(), []
        flags = 0x81 | (0x40 if command.bytes_in else 0x20 if command.data else 0)
        length = struct.pack(">I", command.bytes_in or len(command.data))
        self.await_window()
        with self.lock:
            tag = struct.pack(">I", self.cmd_sn)
            self.waiting[tag] = answers
            self.cmd_sn += 1
            fields = bytes(8) + tag + length + tag + bytes(4) + command.cdb
            self.send(SCSI_COMMAND, flags, fields, command.data[:SEGMENT])
        while True:
            header, data = answers.get(timeout=PATIENCE)
            if header is None:
                raise ConnectionError("the session has ended")
            if header[0] == R2T:
                before_burst()
                self.send_burst(header, command.data)
            if header[0] == DATA_IN:
                parts.append(data)
            if header[0] == SCSI_RESPONSE or header[0] == DATA_IN and header[1] & 1:
                break
        del self.waiting[tag]
        if header[3] != CHECK_CONDITION:
            return {0: None, 8: "BUSY"}.get(header[3], f"status {header[3]}"), b"".join(parts)
        key = data[4] & 15
        return (
            self.run(command, before_burst)
            if key == UNIT_ATTENTION
            else (f"sense {key:x}/{data[14:16].hex()}", b"")
        )

    def send_burst(self, r2t, data):
        first, length = struct.unpack(">II", r2t[40:48])
        for number, at in enumerate(range(first, first + length, SEGMENT)):
            end = min(at + SEGMENT, first + length)
            fields = r2t[8:24] + struct.pack(">12xII", number, at)
            self.send(DATA_OUT, 0x80 * (end == first + length), fields, data[at:end])
