"""Hosts that change their volumes at random, and hold each read against the model."""

import itertools
import random
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import initiator as scsi
from cluster import SERVERS, GiB, KiB, MiB, api, create, do, snapshots
from model import NEVER, ZERO, Cell, Doubt, counts, fail, log, spelled

ZONES, ZONE = 100, 128 * MiB  # the places that are written in each volume
clock, model = itertools.count(1), threading.RLock()
troubled = threading.Event()  # this round's fault has begun
resting = threading.Event()  # the hosts have died, or the round is over


class Over(Exception):
    """Ends a host's thread."""


class Disk:
    """Logs in again as the same nexus, and repeats each command until it is decided."""

    def __init__(self, target, gives_up):
        self.target, self.gives_up, self.isid = target, gives_up, next(scsi.isids)
        self.host, self.lock, self.repeats = None, threading.Lock(), 0

    def close(self):
        self.host and self.host.close()

    def run(self, command):
        last = time.monotonic() + scsi.PATIENCE
        while not self.gives_up():
            assert time.monotonic() < last, f"{self.target} decides no command"
            try:
                with self.lock:
                    if not (self.host and self.host.is_open or self.gives_up()):
                        self.host = scsi.Session(self.target, random.choice(SERVERS), isid=self.isid)
                if self.gives_up():
                    break
                error, data = self.host.run(command)
                if error not in ("BUSY", "status 40", "status 64") and not (error or "").startswith(
                    ("sense b/", "sense a/", "sense 2/")
                ):
                    return error, data
                counts[error] += 1
            except OSError:
                pass
            self.repeats += 1
            time.sleep(0.5)
        raise Over


class Volume:
    """A thin volume, its host, and what its cells and those of its snapshots must hold."""

    def __init__(self, rng, name, copies, mode, has_snapshots=True, **more):
        self.name, self.copies = name, copies
        self.is_cached, self.has_snapshots = mode == "write-back", has_snapshots
        self.target = create(
            name, 1024 * GiB, replicas=copies[0], minInSync=1, cacheMode=mode, partitions=6, **more
        )
        self.cells, self.zones, self.snapshots, self.unflushed = {}, [], {}, []
        self.cutting = None  # the cells of the snapshot that is being taken
        self.unanswered = set()  # snapshots that may exist or not
        for zone in rng.sample(range(0, 1024 * GiB, ZONE), ZONES):
            cells = []
            for at in rng.sample(
                range(zone + MiB, zone + ZONE, 4 * MiB), 3
            ):  # some cross a stripe unit, or cover one
                at, n = rng.choices(
                    [(at + rng.randrange(0, MiB, 4 * KiB), 64), (at - 8 * KiB, 192), (at - 4 * KiB, 2064)],
                    [80, 18, 2],
                )[0]
                cells.append(self.cells.setdefault(at, Cell(at, [ZERO] * n)))
            self.zones.append((zone, cells, threading.Lock()))

    def work(self, rng, zones):
        identity = self.disk.run(scsi.IDENTIFY)[1]
        while True:
            zone, cells, lock = rng.choice(zones)
            with lock:
                self.command(rng, zone, cells, identity)
            if self.is_cached and rng.random() < 0.02:
                self.flush()

    def command(self, rng, zone, cells, identity):
        (cell, source), grain, number = rng.sample(cells, 2), rng.choice([1, 8, 8, 8]), next(clock)
        first = rng.randrange(0, len(cell.tokens), grain)
        n = min(len(cell.tokens) - first, grain * rng.choice([1, 1, 2, 5, 16]))
        if rng.random() < 0.25:
            first, n = 0, len(cell.tokens)
        at, new = cell.at + first * 512, [struct.pack(">II", number, first + i) for i in range(n)]
        kind = rng.choices(
            ["write", "fua", "same", "trim", "trim-zone", "compare", "xcopy", "read"],
            [50, 5, 4, 8, 1.5, 4, 3, 12],
        )[0]
        if kind in ("write", "fua"):
            self.change(kind, scsi.write(at, spelled(new), kind == "fua"), (cell, first, new))
        elif kind == "same":
            self.change(kind, scsi.write_same(at, n * 512, new[0] * 64), (cell, first, new[:1] * n))
        elif kind == "trim":
            self.change(kind, scsi.unmap(at, n * 512), (cell, first, [ZERO] * n))
        elif kind == "trim-zone":
            self.change(kind, scsi.unmap(zone, ZONE), *((c, 0, [ZERO] * len(c.tokens)) for c in cells))
        elif kind == "compare" and not cell.doubts:
            self.change(
                kind, scsi.compare_and_write(at, cell.tokens[first] * 64, new[0] * 64), (cell, first, new[:1])
            )
        elif kind == "xcopy" and not source.doubts:
            self.change(
                kind,
                scsi.extended_copy(identity, source.at, at, len(source.tokens[:n]) * 512),
                (cell, first, source.tokens[:n]),
            )
        else:
            with model:
                doubts = [(d.tokens, d.answered) for d in cell.doubts]
            error, data = self.disk.run(scsi.read(cell.at, len(cell.tokens) * 512))
            if error:
                fail(f"{self.name}, cell {cell.at}: a read ends with {error}")
            else:
                cell.judge(
                    self.name + " at work",
                    data,
                    [tokens for tokens, answered in doubts if answered == NEVER or troubled.is_set()],
                )

    def change(self, kind, command, *parts):
        if resting.is_set():
            raise Over
        text = f"{self.name} {kind} " + " ".join(
            f"cell {c.at} {first}+{len(tokens)} {tokens[0].hex()}" for c, first, tokens in parts
        )
        log(text)
        with model:
            doubts = [(cell, cell.change(first, tokens)) for cell, first, tokens in parts]
            for cell, first, tokens in parts if self.cutting else ():
                self.cutting[cell.at].doubts.append(Doubt(dict(enumerate(tokens, first))))
            self.unflushed += doubts if self.is_cached else []
            notices = counts["notices of lost writes"]
        repeats = self.disk.repeats
        error = self.disk.run(command)[0]
        log(f"{text}: {error or 'good'}")
        if (kind, error) == ("compare", "sense e/1d00") and self.disk.repeats > repeats:
            counts["miscompares"] += 1  # a repeated one finds its own write
            return
        if error:
            return self.refused(kind, error)
        with model:
            counts[kind] += 1
            for cell, doubt in (
                doubts if not self.is_cached or notices == counts["notices of lost writes"] else ()
            ):
                if self.is_cached and kind != "fua":
                    doubt.answered = next(clock)
                else:
                    cell.settle(doubt)

    def flush(self):
        asked = next(clock)
        log(f"{self.name} flush {asked}")
        error = self.disk.run(scsi.FLUSH)[0]
        log(f"{self.name} flush {asked}: {error or 'good'}")
        if error:
            return self.refused("flush", error)
        with model:
            for cell, doubt in self.unflushed:
                if doubt.answered < asked:
                    cell.settle(doubt)
            self.unflushed = [x for x in self.unflushed if x[1].tokens]

    def refused(self, kind, error):
        if error == scsi.WRITES_LOST and self.is_cached:
            with model:
                counts["notices of lost writes"] += 1
                for _, doubt in self.unflushed:
                    doubt.answered = NEVER
        else:
            fail(f"{self.name}: {kind} ends with {error}")

    def snapshot(self):
        name = f"{self.name}:s{next(clock)}"
        with model:
            self.cutting = self.snapshots[name] = {
                at: Cell(at, c.tokens, (Doubt(d.tokens) for d in c.doubts if d.answered == NEVER))
                for at, c in self.cells.items()
            }
            cached = [(at, Doubt(d.tokens)) for at, c in self.cells.items() for d in c.doubts]
        if order("POST", "snapshots", {"names": [name]}):
            self.cutting = None
            counts["snapshots"] += 1
        else:
            self.unanswered.add(name)
        for at, doubt in cached if troubled.is_set() else ():
            self.snapshots[name][at].doubts.append(doubt)

    def check(self):
        self.cutting, self.unflushed, listed = None, [], snapshots(self.name)
        read_all(self.name, self.target, self.cells, flushes=True)
        for name, cells in list(self.snapshots.items()):
            if name in listed:
                self.unanswered.discard(name)
                read_all(name, do("PUT", f"snapshots/{name}/target", {})["target"], cells)
            elif self.snapshots.pop(name) and name not in self.unanswered:
                fail(f"the snapshot {name} is gone")


def read_all(name, target, cells, flushes=False):
    """Whatever was in doubt is decided by this reading, and must stay so."""
    last = time.time() + 120
    disk = Disk(target, lambda: time.time() > last)

    def read(cell):
        error, data = disk.run(scsi.read(cell.at, len(cell.tokens) * 512))
        if error:
            fail(f"{name}, cell {cell.at}: a read ends with {error}")
        else:
            cell.tokens, cell.doubts = cell.judge(name, data, [d.tokens for d in cell.doubts]), []

    try:
        if flushes and disk.run(scsi.FLUSH)[0] and (error := disk.run(scsi.FLUSH)[0]):
            fail(f"{name}: a second flush ends with {error}")
        with ThreadPoolExecutor(24) as pool:
            list(pool.map(read, cells.values()))
    except Over:
        fail(f"{name} cannot be read")
        raise SystemExit(1)
    disk.close()


def order(method, path, body=None):
    status, answer = api(method, path, body, random.choice(SERVERS))
    log(f"{method} {path} {body}: {status} {answer.get('detail', '')}")
    return 200 <= status < 300
