"""Blocks of a real ext4 rot, or lose their last write, beside a power cut and beside a stale copy.

Hosts must get the current version of each block or an error, and no good copy may be overwritten.
"""

import os
import re
import subprocess
import uuid
from pathlib import Path

import initiator as scsi
from cluster import KiB, MiB, boot, create, do, is_whole, kill, reap, scrub, tmp, until
from drives import Drive, cleaning_up, power_cut, run

BLOCK, SIZE = 4 * KiB, 4 * MiB


def file_system_before_and_after():
    """Two images, and the offset of a block that has changed and kept its CRC32C: a node of an extent tree."""
    image, file = Path(tmp, "image"), Path(tmp, "file")
    file.write_bytes(os.urandom(MiB))
    run("mkfs.ext4", "-q", "-b", str(BLOCK), "-O", "metadata_csum,^has_journal", image, str(SIZE // BLOCK))

    def edit(*lines):
        command = ["debugfs", "-w", "-f", "-", image]
        return subprocess.run(
            command, input="\n".join(lines), capture_output=True, text=True, check=True
        ).stdout

    said = edit(f"write {file} file", *(f"punch file {n} {n}" for n in range(1, 16, 2)), "stat file")
    before = image.read_bytes()
    edit("punch file 100 120")
    return before, image.read_bytes(), int(re.search(r"\(ETB0\):(\d+)", said)[1]) * BLOCK


def send(target, commands):
    host = until(lambda: scsi.Session(target, "a"), 60, "a login")
    answers = [until(lambda: (x := host.run(each))[0] != "BUSY" and x, 60, "an answer") for each in commands]
    host.close()
    return answers


def store(target, data, offset=0):
    writes = [scsi.write(offset + at, data[at : at + MiB]) for at in range(0, len(data), MiB)]
    assert not any(error for error, _ in send(target, writes))


def content(target):
    return b"".join(data for _, data in send(target, [scsi.read(at, MiB) for at in range(0, SIZE, MiB)]))


def replace(server, block, by):
    """Changes a block behind the server's back. Returns whether the server has it."""
    with open(f"{tmp}/{server}/store/extents-1024k-0", "r+b") as file:
        if (at := file.read().find(block)) >= 0:
            os.pwrite(file.fileno(), by, at)
            os.fsync(file.fileno())
    return at >= 0


def volume(name, data, replicas=2):
    target = create(name, 2 * SIZE, replicas=replicas, partitions=1)
    until(lambda: is_whole(name), 60, "all copies")
    store(target, data)
    return target


def is_sealed(name):
    key = b"k" + uuid.UUID(do("GET", "volumes/" + name)["id"]).bytes
    holder = do("GET", f"volumes/{name}/map")["partitions"][0]["server"]  # others seal their empty stores
    return any(key in log.read_bytes() for log in Path(tmp, holder).glob("store/index/*.log"))


def rot_before_a_power_cut():
    data, lone = os.urandom(SIZE), os.urandom(SIZE)
    mirrored, single = volume("mirrored", data), volume("single", lone, replicas=1)
    plain = volume("plain", own := os.urandom(SIZE))
    for name in ("mirrored", "single"):
        do("POST", "snapshots", {"names": [name + ":before"]})
    until(lambda: is_sealed("single"), 60, "the snapshot's seal")
    for number, server in enumerate("ab"):
        run("sync", "-f", f"{tmp}/{server}")
        for image in (data, own):
            rotten, unwritten = (image[(2 * number + n) * MiB :][:BLOCK] for n in (0, 1))
            assert replace(server, rotten, os.urandom(BLOCK)) and replace(server, unwritten, bytes(BLOCK))
        replace(server, lone[:BLOCK], b"rot")
    store(plain, recent := os.urandom(MiB), SIZE)

    power_cut("ab", percent=0, hold=0)
    boot("ab")

    sector = recent[:512]
    assert send(plain, [scsi.compare_and_write(SIZE, sector, sector)])[0][0] is None, "good data fail"
    assert (content(mirrored), content(plain)) == (data, own), "hosts read rotten blocks"
    assert send(plain, [scsi.read(SIZE, MiB)]) == [(None, recent)], "good data are lost"
    assert send(single, [scsi.read(0, BLOCK)])[0][0].startswith("sense 3/"), "a snapshot's rot is served"
    until(lambda: is_whole("mirrored") and is_whole("plain"), 120, "all copies")
    store(single, lone[:BLOCK])
    assert not any(each["comparison"]["differingBytes"] for each in scrub()), "a copy has kept its rot"


def rot_beside_a_stale_copy():
    old, new, at = file_system_before_and_after()
    target, kept = volume("ext4", old), os.urandom(BLOCK)
    store(target, kept, SIZE)

    assert replace("b", old[at:][:BLOCK], new[at:][:BLOCK])
    scrub()
    until(lambda: replace("b", old[at:][:BLOCK], old[at:][:BLOCK]), 60, "the repair of an equal CRC32C")

    store(target, old)
    kill("b")
    reap("b")
    store(target, new)
    assert replace("a", new[at:][:BLOCK], b"rot") and replace("a", kept, os.urandom(BLOCK))
    boot("ab")
    until(lambda: is_whole("ext4"), 120, "all copies")

    changed, unchanged = send(target, [scsi.read(at, BLOCK), scsi.read(SIZE, BLOCK)])
    assert changed[0], "an outdated block has repaired a newer one"
    assert unchanged == (None, kept), "a block that the stale copy had is lost"


with cleaning_up():
    for machine in "ab":
        Drive(machine, machine)
    boot("ab")
    rot_before_a_power_cut()
    rot_beside_a_stale_copy()
