"""Changes the disk key with the real commands. The argument chooses the case:

  two-machines   a host writes, the command is killed, a machine is reinstalled before its turn, and ZooKeeper is lost
  system-disk    the only system disk is lost halfway, and later gets a key file from before the change

Each machine has its own mounts, its own /etc, and loop devices on image files.
"""

import contextlib
import gzip
import io
import json
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
import zipfile
from pathlib import Path

from cluster import JAVA, MiB, tmp, until
from drives import run
from initiator import Session, read, write
from luks import CRYPTSETUP, QUICK, accepts, boots, interrupt_after, interruptible, without_device_mapper

OWN_ETC = 'mount -t overlay -o "lowerdir=/etc,upperdir=$0/etc,workdir=$0/work" etc /etc && echo && exec cat'
machines, transcript = [], []


class Machine:
    def __init__(self, name, address, disk_count):
        self.name, self.address, self.home = name, address, Path(tmp, name)
        self.etc, self.cluster, self.devices = self.home / "etc", self.home / "cluster", []
        self.mounts = None
        machines.append(self)
        for _ in range(disk_count):
            self.plug_in()
        self.install()

    def plug_in(self):
        image = f"{tmp}/{self.name}{len(self.devices)}.image"
        run("truncate", "--size=2G", image)
        self.devices.append(run("losetup", "--find", "--show", image))
        return self.devices[-1]

    def install(self):
        for folder in self.etc, self.home / "work":
            folder.mkdir(parents=True)
        for table in "fstab", "crypttab":
            (self.etc / table).touch()
        self.variables = without_device_mapper(self.home / "mappings", self.devices) | {
            "SANDRIFT_CLUSTER_DIR": str(self.cluster),
            "SANDRIFT_DATA_DIR": f"{self.home}/data",
            "SANDRIFT_STORE_DISKS": f"{self.home}/disks",
            "XDG_STATE_HOME": str(self.home),
        }
        self.mounts = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", OWN_ETC, self.home],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self.mounts.stdout.readline(), "the machine has no /etc of its own"

    def enter(self, *command, variables=None):
        return subprocess.run(
            ["nsenter", f"--target={self.mounts.pid}", "--mount", f"--wd={os.getcwd()}", *command],
            env=self.variables | (variables or {}),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            start_new_session=True,
            check=False,
        )

    def attempt(self, words, variables=None):
        return self.enter(*JAVA, "io.sandrift.deploy.Sandrift", *words.split(), variables=variables)

    def run(self, words, code=0, variables=None):
        """Gives the standard output of a command that succeeds, or else its errors."""
        done = self.attempt(words, variables)
        if words != "disk key":
            transcript.append(done.stdout + done.stderr)
            print(f"{self.name}# sandrift {words[:60]}\n{transcript[-1][:1500]}", end="", flush=True)
        assert done.returncode == code, f"exit code {done.returncode}"
        return done.stderr if code else done.stdout

    def ask(self, words, code=0):
        access = f"--admin-ca {self.cluster}/authority.pem --token-file {self.cluster}/admin-token"
        return self.run(f"{words} --admin https://{self.address}:8480 {access}", code)

    def set_up(self, words):
        self.run(
            f"cluster {words} --name {self.name} --address {self.address} --disks {','.join(self.devices)} -y"
        )

    def reinstall(self):
        self.switch_off()
        shutil.rmtree(self.home)
        self.install()

    def unmount(self, disk):
        assert self.enter("umount", "--lazy", f"{self.home}/disks/{disk}").returncode == 0
        until(lambda: "missing: is" in self.ask("disk list"), 120, "the release of the disk")

    def stored_keys(self):
        return [line for line in (self.cluster / "disk-keys").read_text().split() if line[0] != "{"]

    def accepts(self, key):
        return [accepts(device, key) for device in self.devices]

    def switch_off(self):
        for file in self.cluster.glob("*.pid"):
            with contextlib.suppress(OSError):
                process = Path("/proc", file.read_text().strip())
                if str(self.cluster) in (process / "cmdline").read_text():
                    os.kill(int(process.name), signal.SIGKILL)
                    until(lambda process=process: not list(process.glob("task/*/fd/*")), 60)
        if self.mounts:
            self.mounts.communicate()
        for mapping in self.home.glob("mappings/*"):
            run("losetup", "--detach", mapping.read_text().split()[0])
            mapping.unlink()
        self.mounts = None


class Host(threading.Thread):
    """Writes numbered blocks over one session, and reads each one back."""

    def __init__(self, target):
        super().__init__(daemon=True)
        self.session, self.count, self.is_stopped, self.has_passed = Session(target, "a"), 0, False, False
        self.start()

    def run(self):
        while not self.is_stopped:
            at, block = self.count % 256 * 4096, self.count.to_bytes(8, "big") * 512
            assert self.session.run(write(at, block, fua=True))[0] is None
            assert self.session.run(read(at, 4096)) == (None, block)
            self.count += 1
            time.sleep(0.1)
        self.has_passed = self.count > 0

    def stop(self):
        self.is_stopped = True
        self.join()
        print("the host has written", self.count, "blocks")
        assert self.has_passed, "the host was disturbed"


def status(machine):
    return json.loads(machine.ask("disk key-status -o json"))


def join(machine, a):
    machine.set_up("join " + json.loads(a.run("cluster token -o json"))["token"])


def save(name, keys):
    Path(tmp, name).write_text(keys)
    Path(tmp, name).chmod(0o600)


def return_old_disk(machine, old, new):
    """Makes the machine's disk one that was away during the rotation, and mounts it again."""
    (key_file,) = machine.etc.glob("sandrift/disks/*.key")
    assert key_file.read_text() == new
    run(CRYPTSETUP, "luksChangeKey", *QUICK, f"--key-file={key_file}", *machine.devices, f"{tmp}/old.key")
    assert machine.accepts(old) == [True]
    machine.unmount("d1")
    machine.run(f"disk mount {machine.devices[0]} --key-file {tmp}/old.key")


def contents(data):
    """All that an archive or a plain file holds."""
    if data.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            return b"".join(contents(archive.read(name)) for name in archive.namelist())
    return gzip.decompress(data) if data.startswith(b"\x1f\x8b") else data


def two_machines():
    a, b = Machine("a", "127.0.0.1", 2), Machine("b", "127.0.0.2", 1)
    a.set_up("init --encrypt")
    host = Host(json.loads(a.ask(f"volume create db --size {4 * MiB} --replicas 1 --open -o json"))["target"])
    join(b, a)
    (old,) = a.stored_keys()

    assert "save the new disk key" in a.run("disk rotate-key", 4)
    assert status(a)["state"] == "unsaved"
    spare = a.plug_in()
    assert "save the new disk key" in a.ask(f"disk add {spare} -y", 4)
    new, kept = a.run("disk key").split()
    assert kept == old and not any(a.accepts(new))
    save("old.key", old)
    a.ask(f"disk add {spare} -y --key-file {tmp}/old.key")
    assert a.accepts(new) == [False, False, True] and a.accepts(old) == [True, True, False]

    for steps in 17, 24:
        interrupt_after(steps)
        a.run("disk rotate-key", -signal.SIGKILL, interruptible())
        assert boots(a.etc, a.devices)
    assert "on b" in a.run("disk rotate-key")
    assert boots(a.etc, a.devices) and not any(a.accepts(old))
    assert status(a)["servers"][1] == {"name": "b", "rotated": False, "oldKeyDisks": ["d1"]}
    until(lambda: "DiskKeyOld" in a.ask("cluster alerts"), 120, "the alert")

    b.reinstall()
    until(lambda: " down " in a.ask("cluster members"), 120, "the loss of b")
    assert "all machines must run" in a.run("disk rotate-key --new", 4)
    join(b, a)
    assert b.accepts(old) == [True] and boots(b.etc, b.devices)
    unfinished = (b.cluster / "disk-keys").read_text()
    assert "may know the key" in b.run("disk rotate-key", 4) and b.accepts(old) == [True]
    assert json.loads(b.run("disk rotate-key --keep-key -o json"))["finished"]
    assert b.accepts(old) == [False] and boots(b.etc, b.devices)
    assert "add --new" in a.run("disk rotate-key", 4)
    assert "State rotated" in a.ask("disk key-status")
    until(lambda: "DiskKeyOld" not in a.ask("cluster alerts"), 120, "the end of the alert")
    host.stop()

    (b.cluster / "disk-keys").write_text(unfinished)
    until(lambda: a.stored_keys() == b.stored_keys() == [new], 60, "the retirement of the old key")

    return_old_disk(b, old, new)
    until(lambda: status(a)["servers"][1]["oldKeyDisks"] == ["d1"], 60, "the report of the old disk")
    until(lambda: b.attempt("disk rotate-key").returncode == 0, 120, "the change of the old disk")
    assert b.accepts(old) == [False] and a.stored_keys() == [new] and status(a)["state"] == "rotated"

    a.ask("disk remove a:d3")
    a.ask(f"disk add {spare} --wipe -y")
    assert "Overwriting" in transcript[-1] and all(a.accepts(new))

    assert "cluster rotate-keys" in a.run("disk rotate-key --new", 4)
    a.run("cluster rotate-keys")
    assert "save the new disk key" in a.run("disk rotate-key --new", 4)
    newest = a.run("disk key").split()[0]
    a.ask(f"support-bundle {tmp}/bundle")
    audits = Path(tmp).glob("?/data/audit/**/*.json*")
    records = [Path(tmp, "bundle"), *Path(tmp).glob("?/cluster/*.log"), *audits]
    text = b"".join(contents(file.read_bytes()) for file in records) + "".join(transcript).encode()
    assert not any(key.encode() in text for key in (old, new, newest)), "a key was logged"

    b.switch_off()
    os.kill(int((a.cluster / "zookeeper.pid").read_text()), signal.SIGKILL)
    shutil.rmtree(a.cluster / "zookeeper")
    a.run("cluster recover --new-ensemble --yes")
    # Without the catalog, nothing says that b exists and needs the old key.
    for words in "disk rotate-key", "disk rotate-key --new":
        assert "cluster recover" in a.run(words, 1) and a.stored_keys() == [newest, new]
    a.ask("cluster recover --yes --is-off b")
    until(lambda: a.attempt("disk key-status").returncode == 0, 180, "the restart of a")
    assert a.stored_keys() == [newest, new]
    assert "may know the key" in a.run("disk rotate-key", 4)
    assert json.loads(a.run("disk rotate-key --keep-key -o json"))["waitingServers"] == ["b"]
    assert a.stored_keys() == [newest, new] and all(a.accepts(newest)) and boots(a.etc, a.devices)


def system_disk():
    a = Machine("a", "127.0.0.1", 2)
    a.set_up("init --encrypt")
    a.ask(f"volume create db --size {4 * MiB} --replicas 1")
    spare = Path(f"/proc/{a.mounts.pid}/root{a.home}/disks/d1/sandrift/saved-catalog.v1")
    until(lambda: b"/volumes/" in gzip.decompress(spare.read_bytes()), 60, "the saved catalog")
    a.run("disk rotate-key", 4)
    save("both.key", a.run("disk key"))
    new, old = a.stored_keys()
    crypttab = a.etc / "crypttab"
    crypttab.write_text(crypttab.read_text().rstrip() + ",key-slot=0\n")
    assert "the boot may need its old key" in a.run("disk rotate-key", 1)
    assert a.accepts(new) == [True, False] and a.accepts(old) == [False, True]

    a.reinstall()
    init = f"cluster init --name a --address {a.address}"
    assert "earlier installation" in a.run(f"{init} --disks {a.plug_in()} -y", 4)
    run("losetup", "--detach", a.devices.pop())
    a.run(f"disk mount {' '.join(a.devices)} --force --key-file {tmp}/both.key")
    assert "earlier installation" in a.run(init, 4)
    a.run(f"{init} --new-cluster")
    a.ask("cluster recover --accept-loss --yes")
    assert "Recovered 1 volume" in transcript[-1]
    until(lambda: a.attempt("disk key-status").returncode == 0, 180, "the restart of a")
    assert status(a)["state"] == "original"
    a.run("disk rotate-key", 4)
    a.run("disk key")
    assert "Done" in a.run("disk rotate-key")
    until(lambda: len(a.stored_keys()) == 1, 60, "the retirement of the old keys")
    (newest,) = a.run("disk key").split()
    assert all(a.accepts(newest)) and not any(a.accepts(new) + a.accepts(old))

    save("newest.key", newest)
    for key_file in a.etc.glob("sandrift/disks/*.key"):
        key_file.write_text(old)
    a.unmount("d1")
    assert not boots(a.etc, a.devices)
    a.run(f"disk mount --key-file {tmp}/newest.key")
    assert boots(a.etc, a.devices) and a.stored_keys() == [newest]


print("logs and images:", tmp, flush=True)
try:
    {"two-machines": two_machines, "system-disk": system_disk}[sys.argv[1]]()
finally:
    for each in machines:
        each.switch_off()
        run("losetup", "--detach", *each.devices)
shutil.rmtree(tmp)
