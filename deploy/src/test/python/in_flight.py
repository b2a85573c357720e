"""A host has commands of all kinds under way, whose copies lose power between write and flush.

The host's own server keeps running. Each command that ends with GOOD must have taken effect.
"""

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import initiator as scsi
from cluster import KiB, MiB, boot, create, do, is_whole, settings, until
from drives import Drive, cleaning_up, drives, power_cut

PARTITIONS = 6
OLD, NEW = b"o" * 512 * KiB, b"n" * 512 * KiB


def log_in_at_a(target):
    session = scsi.Session(target, "a")
    return session if session.server == "a" else None


def place(name, servers):
    """Makes a volume, and gives its target and a partition that lies on just these servers."""
    target = create(name, 16 * PARTITIONS * MiB, replicas=len(servers), partitions=PARTITIONS)
    sets = [set(each["inSync"]) for each in do("GET", f"volumes/{name}/map")["partitions"]]
    if set(servers) in sets:
        return name, target, sets.index(set(servers))


def try_commands(kind, servers, cut, further_errors=()):
    # A server that has just returned may get no partitions.
    names = (f"{kind}-{attempt}" for attempt in itertools.count())
    name, target, partition = until(lambda: place(next(names), servers), 60, "a placement")
    host = until(lambda: log_in_at_a(target), 60, "a login")
    until(lambda: is_whole(name), 120, "all copies")
    source, *places = [(i * PARTITIONS + partition) * MiB for i in range(12)]
    identity = host.run(scsi.IDENTIFY)[1]
    changes = [
        (scsi.write(places[0], NEW), NEW),
        (scsi.unmap(places[1], 4 * KiB), bytes(4 * KiB)),
        (scsi.write_same(places[2], 4 * KiB, NEW[:512]), NEW[: 4 * KiB]),
        (scsi.extended_copy(identity, source, places[3], 4 * KiB), NEW[: 4 * KiB]),
        (scsi.compare_and_write(places[4], OLD[:512], NEW[:512]), NEW[:512]),
        *[(scsi.write(at, NEW[: 4 * KiB]), NEW[: 4 * KiB]) for at in places[5:]],
    ]
    for at in [source, *places]:
        assert not host.run(scsi.write(at, NEW if at == source else OLD))[0]

    def has(at, data):
        return host.run(scsi.read(at, len(data)))[1] == data

    def is_flushed():
        error = host.run(scsi.FLUSH)[0]
        assert error != scsi.WRITES_LOST, f"{name}: a loss is reported"
        return not error

    # Half of the long write is stored before the cut, whatever the timing. The rest is sent afterwards.
    pool, is_back = ThreadPoolExecutor(len(changes)), threading.Event()
    answers = [pool.submit(host.run, changes[0][0], lambda: is_back.wait(180))]
    until(lambda: has(places[0], NEW[:512]), 60, "the first half")
    for server in servers:
        drives[server][0].hold()
    answers += [pool.submit(host.run, command) for command, _ in changes[1:]]
    assert not until(lambda: any(each.done() for each in answers), 0.5), "an answer before the drive's flush"
    cut()
    until(is_flushed, 120, "the volume")
    is_back.set()

    errors = [answer.result(180)[0] for answer in answers]
    print(f"{name}: the commands end with {[error or 'GOOD' for error in errors]}", flush=True)
    for at, (command, data), error in zip(places, changes, errors):
        assert error in (None, "BUSY", *further_errors) or error.startswith(("sense a/", "sense b/")), error
        assert error or has(at, data), f"{name}: command {command.cdb[0]:#x} is acknowledged and lost"


def reboot(servers):
    power_cut(servers, percent=0, hold=0)
    boot(servers)


def remount(drive):
    drive.cut(percent=0)
    drive.off(seconds=0)
    drive.on()


with cleaning_up():
    added = Drive("b", "b-disks/d1", "ext4")
    for server in "ac":  # of one size, so that all get partitions
        Drive(server, server)
    settings.append("--peer-patience=3m")  # so that the flushes outlast a slow start
    boot("abc")
    do("PUT", "policies/default", {"policy": "round-robin"})  # moves no session, however busy the machine is
    do("POST", "disks", {"server": "b", "paths": [added.path]})
    do("POST", "disks/b/data-dir/drain", {})
    # The drive fails the flush, and the read of a copy's source if that comes late.
    try_commands("remounted", "b", lambda: remount(added), ["sense 3/0c00", "sense 3/1100"])
    try_commands("single", "c", lambda: reboot("c"))
    try_commands("mirrored", "bc", lambda: reboot("bc"))
