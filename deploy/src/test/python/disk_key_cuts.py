"""Interrupts the change of one disk's key before each of its writes, syncs and renamings.

The LUKS header and /etc are on two drives that lose any part of what wasn't flushed. After each interruption,
the disk must unlock as at boot, and a repeated run must leave only the new key and the administrator's passphrase.
"""

import argparse
import os
import random
import subprocess
import uuid
from pathlib import Path

from cluster import JAVA, MiB, libc, processes, tmp
from drives import MNT_DETACH, Drive, built, cleaning_up, drives, run
from luks import (
    CRYPTSETUP,
    QUICK,
    STEPS,
    accepts,
    boots,
    interrupt_after,
    interruptible,
    slot_count,
    without_device_mapper,
)

PASSPHRASE, UUID = "the administrator's own", str(uuid.uuid4())


class DataDrive(Drive):
    """A drive without a file system."""

    def __init__(self):
        self.image, self.file = f"{tmp}/data.image", f"{tmp}/data.drive"
        Path(self.file).touch()
        run("truncate", "-s", str(20 * MiB), self.image)
        drives["data"].append(self)
        self.on()

    def on(self):
        command = [built("volatile-drive"), self.image, self.file]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self.process.stdout.readline(), "the drive does not start"
        self.device = run("losetup", "--find", "--show", self.file)
        # As under a mapping, the device stays open, so that no program's exit flushes it.
        self.holder = os.open(self.device, os.O_RDONLY)
        run("losetup", "--detach", self.device)
        Path(tmp, "mappings", "sandrift-" + UUID).write_text(f"none {self.device}\n")

    def off(self):
        os.close(self.holder)
        libc.umount2(self.file.encode(), MNT_DETACH)
        self.process.stdin.close()
        self.process.wait()
        self.process = None


class Machine:
    def __init__(self, rng):
        self.rng, self.key, self.torn = rng, rng.randbytes(32).hex(), 0
        variables = without_device_mapper(f"{tmp}/mappings") | interruptible() | {"SPARED": "java"}
        self.system, self.data = Drive("system", "system", "ext4"), DataDrive()
        self.etc = Path(self.system.path, "etc")
        self.key_file = self.etc / f"sandrift/disks/{UUID}.key"
        self.key_file.parent.mkdir(parents=True)
        self.key_file.write_text(self.key)
        (self.etc / "crypttab").write_text(f"sandrift-{UUID} UUID={UUID} {self.key_file} luks\n")
        options = [*QUICK, f"--key-file={self.key_file}", self.data.device]
        run(CRYPTSETUP, "luksFormat", "--type=luks2", f"--uuid={UUID}", *options)
        Path(tmp, "passphrase").write_text(PASSPHRASE)
        run(CRYPTSETUP, "luksAddKey", *options, f"{tmp}/passphrase")
        run("sync", "--file-system", self.etc)
        self.java = processes["java"] = subprocess.Popen(
            [*JAVA, "io.sandrift.acceptance.disks.DiskKeyChanger", self.etc, UUID],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env=variables,
        )

    def change(self, key, steps=None):
        """Gives the steps that were begun. The old key is known only from the disk's file."""
        interrupt_after(steps)
        print(key, file=self.java.stdin, flush=True)
        answer = self.java.stdout.readline().strip()
        assert answer == "done" or (answer and steps is not None), answer
        return STEPS.read_text().splitlines()

    def cut_power(self, percent):
        if percent:
            self.system.commit()
        for drive in self.system, self.data:
            kept, lost = drive.cut(percent, self.rng.getrandbits(31), sector=512)
            self.torn += bool(drive is self.data and kept and lost)
            drive.off()
            drive.on()

    def must_boot(self, moment):
        assert boots(self.etc, [self.data.device]), "the disk doesn't unlock after " + moment

    def rotate(self, fault, step, step_count):
        old, self.key = self.key, self.rng.randbytes(32).hex()
        moment = f"'{fault}' before step {step + 1}, {self.change(self.key, step)[-1]}"
        if fault == "killed twice":
            self.change(self.key, self.rng.randrange(step_count))
        # Checking after a kill may repair the header, which would hide it from the faults that follow.
        if fault == "killed":
            self.must_boot(moment)
        elif fault != "repeated":
            self.cut_power(50 if fault == "torn" else 0)
            self.must_boot(moment)
        self.change(self.key)
        self.cut_power(0)
        self.must_boot(moment + ", a repetition and a power cut")
        device = self.data.device
        assert self.key_file.read_text() == self.key, "the key file is old after " + moment
        assert not accepts(device, old), "the old key works after " + moment
        assert accepts(device, PASSPHRASE) and slot_count(device) == 2, "wrong slots after " + moment


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--every", type=int, default=1, help="try only every so many steps")
    parser.add_argument("faults", nargs="+", choices=["killed", "lost", "torn", "repeated", "killed-twice"])
    options = parser.parse_args()
    with cleaning_up():
        machine = Machine(random.Random(options.seed))
        for _ in range(2):  # The second time, the old key's slot comes after the passphrase's.
            machine.key = machine.rng.randbytes(32).hex()
            steps = machine.change(machine.key)
        print(len(steps), "steps:", ", ".join(steps), flush=True)
        assert steps.count("cryptsetup write") >= 10 and "java rename" in steps, "steps go unnoticed"
        for number, fault in enumerate(options.faults):
            tried = range((options.seed + number) % options.every, len(steps), options.every)
            for step in tried:
                machine.rotate(fault.replace("-", " "), step, len(steps))
            print(f"{fault}: {len(tried)} steps passed; {machine.torn} torn headers so far", flush=True)


main()
