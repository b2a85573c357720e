"""File systems on drives whose caches lose any part of what wasn't flushed; see volatile-drive.c."""

import collections
import contextlib
import ctypes
import errno
import functools
import os
import random
import shutil
import subprocess
import time
from pathlib import Path

from cluster import DEPLOY, GiB, boots, kill, libc, processes, reap, tmp, until

MNT_DETACH = 2
AWAIT_WRITEBACK, BEGIN_WRITEBACK = 1, 2  # flags of sync_file_range
drives = collections.defaultdict(list)  # by machine


def run(*command):
    return subprocess.check_output(command, stdin=subprocess.DEVNULL, text=True).strip()


@functools.cache
def built(name, *flags):
    run("gcc", "-O2", *flags, "-o", f"{tmp}/{name}", f"{DEPLOY}/src/test/c/{name}.c")
    return f"{tmp}/{name}"


class Drive:
    """A file system at tmp/path, on a loop device, on a FUSE file, on an image."""

    def __init__(self, machine, path, kind="xfs"):
        self.path, self.kind, self.process = f"{tmp}/{path}", kind, None
        self.image = f"{tmp}/{path.replace('/', '-')}.image"
        self.file = self.image + ".drive"
        os.makedirs(self.path)
        Path(self.file).touch()
        run("truncate", "-s", str(8 * GiB), self.image)
        run("mkfs." + kind, "-q", *(["-b", "4096", "-N", "8192"] if kind == "ext4" else []), self.image)
        drives[machine].append(self)
        self.on()

    def on(self):
        self.process = subprocess.Popen(
            [built("volatile-drive"), self.image, self.file],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )
        assert self.process.stdout.readline(), "the drive does not start"
        loop = run("losetup", "--find", "--show", self.file)
        try:
            cache = Path("/sys/block", Path(loop).name, "queue/write_cache").read_text()
            assert "back" in cache, "the loop device passes no flushes on"
            options = "noatime,errors=remount-ro" if self.kind == "ext4" else "noatime"
            run("mount", "-t", self.kind, "-o", options, loop, self.path)
        finally:
            run("losetup", "--detach", loop)  # takes effect with the unmounting

    def tell(self, line):
        print(line, file=self.process.stdin, flush=True)
        return self.process.stdout.readline()

    def hold(self, writes=0):
        self.tell(f"hold {writes}")

    def cut(self, percent, seed=1, sector=4096):
        return [int(n) for n in self.tell(f"cut {seed} {percent} {sector}").split()]

    def off(self, seconds=20):
        """After the cut. Waits so long for processes that use it."""
        if not until(
            lambda: not libc.umount2(self.path.encode(), 0) or ctypes.get_errno() != errno.EBUSY, seconds
        ):
            libc.umount2(self.path.encode(), MNT_DETACH)
        libc.umount2(self.file.encode(), MNT_DETACH)
        self.process.stdin.close()
        self.process.wait()
        self.process = None

    def write_back(self, rng):
        """Sends random parts of the page cache to the drive, as Linux may at any time."""
        for path in sorted(filter(Path.is_file, Path(self.path).rglob("*"))):
            with open(path, "rb") as file:
                size, share = os.path.getsize(path), rng.choice([0, 0.5, 0.5, 1])
                step = ((size >> 20) + 1) * 4096
                for at in range(0, size, step):
                    if rng.random() < share:
                        libc.sync_file_range(
                            file.fileno(), ctypes.c_long(at), ctypes.c_long(step), BEGIN_WRITEBACK
                        )
                libc.sync_file_range(file.fileno(), ctypes.c_long(0), ctypes.c_long(0), AWAIT_WRITEBACK)

    def commit(self):
        """Commits the file system's journal, as its timer may at any time."""
        root = os.open(self.path, os.O_RDONLY)
        os.utime(root)
        os.fsync(root)
        os.close(root)


def power_cut(machines, percent, rng=random, sector=4096, hold=None, writes=0):
    """Ends the machines' processes, and mounts what their drives have kept. Gives the sectors kept and lost.

    Each unflushed sector is kept with a chance of `percent`. With `hold`, the cut falls into a flush of at
    least `writes` writes, if one begins within so many seconds. Otherwise Linux writes back what it likes.
    """
    own = [drive for machine in machines for drive in drives[machine]]
    if hold is not None:
        for drive in own:
            drive.hold(writes)
        time.sleep(hold)
    kill(machines)
    if hold is None:
        for machine in machines:
            processes[machine].wait()
        for drive in own:
            if rng.random() < 0.5:
                drive.write_back(rng)
                drive.commit()
            drive.write_back(rng)
    counts = [drive.cut(percent, rng.getrandbits(31), sector) for drive in own]
    reap(machines)
    for drive in own:
        drive.off()
        drive.on()
    for machine in machines:
        boots[machine] = boots.get(machine, 0) + 1
    return [sum(column) for column in zip(*counts)]


@contextlib.contextmanager
def cleaning_up():
    """Ends all processes and drives. After a failure, their logs and images stay."""
    print("logs and images:", tmp, flush=True)
    try:
        yield
    finally:
        running = [drive for own in drives.values() for drive in own if drive.process]
        kill(processes)
        for drive in running:
            drive.cut(percent=100)
        reap(processes)
        for drive in running:
            drive.off()
    shutil.rmtree(tmp)
