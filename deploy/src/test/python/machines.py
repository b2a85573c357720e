"""Machines in network namespaces, joined into a cluster, and hosts that check what they read.

Importing this restarts the script with its own network, mounts and process ids, so everything ends with it.
That needs root, iproute2 and nftables. The data are in memory.
The switch 'lan' has the hosts. With apart=True, the machines talk over a second switch, 'san'.
SANDRIFT names another launcher, and LOGS a directory that gets the logs.
"""

import collections
import contextlib
import ctypes
import http.client
import itertools
import json
import os
import random
import signal
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time
from pathlib import Path

DEPLOY = Path(__file__).resolve().parents[3]
S = os.environ.get("SANDRIFT", f"{DEPLOY}/bin/sandrift")
KiB, MiB, BLOCK, GROUP, WORK, IQ = (
    1 << 10,
    1 << 20,
    1 << 16,
    "192.0.2.100",
    "/run/machines",
    "iqn.2026-11.io.sandrift",
)
NETS, NUMBERS = (
    {"lan": "192.0.2", "san": "198.51.100"},
    {"a": 11, "b": 12, "c": 13, "d": 14, "w": 19, "h": 50, "g": 70},
)

if os.getpid() != 1:
    if os.geteuid():
        print("NO VERDICT: needs root")
        sys.exit(3)
    os.execvp(
        "unshare",
        [
            "unshare",
            "--net",
            "--pid",
            "--mount-proc",
            "--fork",
            "--kill-child",
            sys.executable,
            "-uB",
            *sys.argv,
        ],
    )

began, libc, ports, servers, off, hosts, wrongs = (
    time.time(),
    ctypes.CDLL(None),
    collections.defaultdict(list),
    [],
    set(),
    [],
    [],
)
boots, settings = collections.Counter(), collections.defaultdict(dict)  # settings: by machine, or for 'all'


def sh(command, text=None):
    return subprocess.run(
        command, shell=True, check=True, text=True, input=text, stdout=subprocess.PIPE
    ).stdout


def log(*words):
    print(f"[{time.time() - began:3.0f}]", *words)


def wrong(what):
    print("  wrong:", what)
    wrongs.append(what)


def verdict(what):
    leave(("FAIL: " if wrongs else "PASS: ") + what, 1 if wrongs else 0)


def give_up(why):
    leave("NO VERDICT: " + why, 3)


def leave(line, code):
    if "LOGS" in os.environ:
        sh(f'mkdir -p "$LOGS"; cd {WORK}; cp --parents */cluster/*.log "$LOGS" || true')
    print(line)
    os._exit(code)


def until(test, seconds, what=None):
    """The first true result. Without one: None, or no verdict if `what` is given."""
    end = time.time() + seconds
    while time.time() < end:
        with contextlib.suppress(OSError, KeyError, StopIteration):
            if found := test():
                return found
        time.sleep(1)
    if what:
        give_up("not in time: " + what)


sys.excepthook = lambda *e: (sys.__excepthook__(*e), give_up("the script has failed"))
signal.signal(signal.SIGTERM, lambda *_: give_up("stopped"))
sh(
    f"mount -t tmpfs memory /run && mkdir {WORK} && ip link add lan up type bridge && ip link add san up type bridge"
)
os.chdir(WORK)
outside = os.open("/proc/self/ns/net", os.O_RDONLY)


# ---- The network.


def address(machine, net="lan"):
    return f"{NETS[net]}.{NUMBERS[machine]}"


def limit_towards(machine, rate):
    """Slows down what the machine receives, to a rate such as 2mbit."""
    sh(f"tc qdisc replace dev {machine}-lan root tbf rate {rate} burst 32k latency 200ms")


def limit_link(machine, rate):
    """Slows down both directions. Packets queue, and aren't dropped."""
    limit = f"root tbf rate {rate} burst 128k limit 8m"
    sh(f"tc qdisc replace dev {machine}-lan {limit} && tc -n {machine} qdisc replace dev lan {limit}")


def cable(machine, net, state):
    sh(f"ip link set {machine}-{net} {state}")


def sent(machine, net):
    return json.loads(sh(f"ip -j -s link show {machine}-{net}"))[0]["stats64"]["rx"]["bytes"]


def received(machine):
    return json.loads(sh(f"ip -j -s link show {machine}-lan"))[0]["stats64"]["tx"]["bytes"]


def plug(machine, net):
    """With jumbo frames, and each frame a packet of its own, as on a wire."""
    if not ports[machine]:
        sh(f"ip netns add {machine} && ip -n {machine} link set lo up && mkdir -p {machine}/disks")
    ports[machine].append(net)
    sh(
        f"ip link add {machine}-{net} mtu 9000 type veth peer name {net} mtu 9000 netns {machine} && ip link set {machine}-{net} master {net} up &&"
        f"ip -n {machine} link set {net} gso_max_segs 1 up && ip -n {machine} address add {address(machine, net)}/24 dev {net}"
    )


def drop(*matches):
    """From now on, the switches drop these packets, and no others."""
    rules = "".join(f"{each} drop\n" for each in matches)
    sh(
        "nft -f -",
        f"table bridge faults\ndelete table bridge faults\ntable bridge faults {{ chain through {{ type filter hook forward priority 0;\n{rules} }}; }}\n",
    )


def between(one, other, net):
    return [f'iifname "{x}-{net}" oifname "{y}-{net}"' for x, y in ((one, other), (other, one))]


def at_port(machine, net, match):
    return [f'{way}ifname "{machine}-{net}" {match}' for way in "io"]


def connect(machine, to, port, timeout):
    with open("/run/netns/" + machine) as space:
        assert libc.setns(space.fileno(), 0) == 0
        try:
            return socket.create_connection((to, port), timeout)
        finally:
            libc.setns(outside, 0)


# ---- The machines.


def environment(m):
    own = {
        "cluster.dir": f"{WORK}/{m}/cluster",
        "data-dir": f"{WORK}/{m}/data",
        "store.disks": f"{WORK}/{m}/disks",
        "boot-id": f"boot{boots[m]}",
        "skip-build": "1",
        "java-opts": "-Xmx500m -XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData",
        **settings["all"],
        **settings[m],
    }
    return {
        **{
            k: v for k, v in os.environ.items() if not k.startswith("SANDRIFT_") or k == "SANDRIFT_FAULT_FILE"
        },
        "XDG_STATE_HOME": WORK,
        **{"SANDRIFT_" + k.upper().replace(".", "_").replace("-", "_"): v for k, v in own.items()},
    }


def on(machine, words, seconds=240):
    """A command's exit code, and all that it printed."""
    done = subprocess.run(
        ["timeout", "--foreground", str(seconds), "ip", "netns", "exec", machine, S, *words.split()],
        env=environment(machine),
        text=True,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    return done.returncode, done.stdout.strip()


def must(machine, words):
    code, said = on(machine, words)
    return give_up(f"{machine}: {words[:12]}: {said[-400:]}") if code else said


def token():
    return json.JSONDecoder().raw_decode((said := must("a", "cluster token -o json"))[said.index("{") :])[0][
        "token"
    ]


def together(job, items):
    threads = [threading.Thread(target=job, args=(each,)) for each in items]
    for each in threads:
        each.start()
    for each in threads:
        each.join()


def add(m, apart=False, direct=False):
    """'a' is the first machine, and 'w' a witness."""
    if direct and m != "w":
        plug(m, "san")
    for net in ["lan", "san"][: 1 + apart]:
        plug(m, net)
    own = f"--name {m} --address {address(m, ports[m][-1])} " + (
        "--witness" if m == "w" else f"--host-address {address(m)}"
    )
    if direct and m == "a":
        own += f" --copy-address {NETS['san']}.0/24"
    said = must(
        m, f"cluster init --group-portal {GROUP} {own}" if m == "a" else f"cluster join {token()} {own}"
    )
    if m != "w":
        servers.append(m)
        servers.sort()
    return said


def build(names, apart=False, direct=False):
    """With direct=True, only the servers are on 'san', and use it only for copies."""
    plug("h", "lan")
    add("a", apart, direct)
    together(lambda m: add(m, apart, direct), names[1:])
    until(lambda: is_well() and (len(names) < 3 or api("ensemble")["spareVoters"]), 120, "a healthy cluster")
    log("built")


def stop(m, unit, how=signal.SIGKILL):
    pid = int(Path(m, "cluster", unit + ".pid").read_text())
    os.kill(pid, how)
    with contextlib.suppress(ChildProcessError):
        os.waitpid(pid, 0)


def start(m, unit):
    with open(f"{m}/cluster/{unit}.log", "a") as out:
        process = subprocess.Popen(
            ["ip", "netns", "exec", m, S, unit, "--cluster-dir", f"{WORK}/{m}/cluster"],
            env=environment(m),
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
        )
    Path(m, "cluster", unit + ".pid").write_text(str(process.pid))


def units(m):
    return ["zookeeper"] if m == "w" else ["server", "zookeeper"]


def power_off(m):
    for net in ports[m]:
        cable(m, net, "down")
    for unit in units(m):
        stop(m, unit)
    off.add(m)
    boots[m] += 1


# ---- The admin API, as root on a machine calls it.


def api(path, body=None, method=None, at=None):
    m = at or next(each for each in servers if each not in off)
    to = address(m, ports[m][-1])
    call = http.client.HTTPConnection(to, 8480)
    try:
        call.sock = ssl.create_default_context(cafile=f"{m}/cluster/authority.pem").wrap_socket(
            connect(m, to, 8480, 40), server_hostname=to
        )
        call.request(
            method or ("GET" if body is None else "POST"),
            "/v1/" + path,
            None if body is None else json.dumps(body),
            {
                "Content-Type": "application/json",
                "Authorization": "Bearer " + Path(m, "cluster/admin-token").read_text().strip(),
            },
        )
        answer = call.getresponse()
        got = json.loads(answer.read() or "{}")
    except http.client.HTTPException as e:
        raise OSError(repr(e))
    finally:
        call.close()
    if answer.status >= 300:
        raise OSError(f"{path}: {answer.status} {got.get('detail')}")
    return got


def create(name, mib=64, **more):
    return api("volumes", {"name": name, "sizeBytes": mib * MiB, "open": True, **more})["name"]


def is_well():
    return (c := api("cluster"))["health"] == "ok" and len(c["servers"]) == len(servers)


def leader():
    return next(each["name"] for each in api("ensemble")["machines"] if each["role"] == "leader")


def holders():
    return [m for m in servers if GROUP + "/" in sh(f"ip -n {m} address")]


def alerts(at=None):
    return sorted({each["name"] for each in api("alerts", at=at)["alerts"]} - {"Overcommitted"})


def partitions(volume):
    return api(f"volumes/{volume}/map")["partitions"]


def tally(items):
    return " ".join(f"{k}:{n}" for k, n in sorted(collections.Counter(items).items()))


def in_sync(volume):
    return tally("+".join(sorted(each["inSync"])) for each in partitions(volume))


def told(at=None):
    """The health, and what the status and the alerts say."""
    try:
        c = api("cluster", at=at)
        return f"health {c['health']}; alerts: {', '.join(alerts(at)) or 'none'}; " + " | ".join(
            c["problems"] + c["warnings"]
        )
    except OSError as e:
        return f"no status: {e}"


def make_leader(m):
    """Restarts ZooKeeper's leader until this machine has the role."""
    for _ in range(5):
        if (now := until(lambda: api("ensemble")["spareVoters"] and leader(), 90, "all voters")) == m:
            return
        stop(now, "zookeeper")
        until(lambda: leader() != now, 30)
        start(now, "zookeeper")
        time.sleep(15)  # ZooKeeper lists the former process until its session has expired
    give_up(m + " doesn't become the leader")


# ---- Hosts.


class Host(threading.Thread):
    """One command of 64 KiB at a time.

    Like Linux, it pings after 5 s of silence, logs in again after 5 more, and repeats the command.
    """

    numbers = itertools.count(1)

    def __init__(self, volume, machine="h", rate=10, writes=0.5, blocks=1024, portal=GROUP, versions=None):
        super().__init__(daemon=True)
        self.volume, self.machine, self.rate, self.writes, self.blocks, self.portal, self.number = (
            volume,
            machine,
            rate,
            writes,
            blocks,
            portal,
            next(Host.numbers),
        )
        self.link, self.at, self.done, self.logins, self.last, self.pause, self.trouble, self.ends = (
            None,
            "-",
            0,
            0,
            time.time(),
            0,
            "",
            False,
        )
        self.versions, self.todo, self.errors = (
            {} if versions is None else versions,
            collections.deque(),
            collections.Counter(),
        )
        hosts.append(self)
        self.start()

    def fill(self, blocks=None):
        self.todo.extend((n, True) for n in range(blocks or self.blocks))

    def check(self):
        self.todo.extend((n, False) for n in list(self.versions))

    def waits(self):
        return time.time() - self.last

    def end(self):
        self.ends = True
        hosts.remove(self)
        self.join(5)

    def data(self, block, version):
        return struct.pack("qq", block, version) * (BLOCK // 16) if version else bytes(BLOCK)

    def send(self, op, lun, rest, d=b""):
        self.link.sendall(
            (op + bytes(3) + len(d).to_bytes(3, "big") + lun + rest).ljust(48, b"\0") + d + bytes(-len(d) % 4)
        )

    def pdu(self):
        h = self.get(48)
        n = int.from_bytes(h[5:8], "big")
        return h, self.get(n + -n % 4)[:n]

    def get(self, n):
        b, has_pinged = b"", False
        while len(b) < n:
            try:
                part = self.link.recv(n - len(b))
            except TimeoutError:
                if has_pinged or self.at == "-":
                    raise
                has_pinged = True
                self.send(b"\x40\x80", bytes(8), struct.pack(">IiI", 1 << 30, -1, self.sn))
                continue
            if not part:
                raise ConnectionError("closed by the target")
            b += part
            has_pinged = False
        return b

    def login(self):
        to = self.portal
        for _ in range(5):
            self.to = to
            self.link, self.sn, self.must_leave = connect(self.machine, to, 3260, 5), 1, False
            self.link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.link.settimeout(15)
            self.send(
                b"\x43\x87",
                b"\x80\0" + self.number.to_bytes(4, "big") + bytes(2),
                struct.pack(">III", 0, 0, 1),
                f"InitiatorName=iqn.2026-11.org.example:{self.machine}{self.number}\0TargetName={IQ}:{self.volume}\0SessionType=Normal\0MaxRecvDataSegmentLength=262144\0ImmediateData=Yes\0".encode(),
            )
            h, d = self.pdu()
            if h[36] == 0:
                self.link.settimeout(5)
                self.logins += 1
                self.at = next((m for m in NUMBERS if address(m) == to), "?")
                return
            self.link.close()
            if h[36] != 1:
                raise ConnectionError("login refused: %02x%02x" % (h[36], h[37]))
            to = d.split(b"TargetAddress=")[1].split(b":")[0].decode()
        raise ConnectionError("too many redirects")

    def logout(self):
        with contextlib.suppress(OSError):
            self.send(b"\x46\x80", bytes(8), struct.pack(">III", self.sn, 0, self.sn))
            while self.pdu()[0][0] & 63 != 0x26:
                pass
        self.link.close()
        self.link, self.at = None, "-"

    def command(self, block, d):
        """None or the error, and the data."""
        self.send(
            bytes([1, 0xA1 if d else 0xC1]),
            bytes(8),
            struct.pack(
                ">IIIIBxQI",
                self.sn,
                BLOCK,
                self.sn,
                0,
                0x8A if d else 0x88,
                block * (BLOCK // 512),
                BLOCK // 512,
            ),
            d,
        )
        self.sn += 1
        got = b""
        while True:
            h, x = self.pdu()
            op = h[0] & 63
            if op == 0x20 and h[20:24] != b"\xff" * 4:
                self.send(b"\x40\x80", h[8:16], b"\xff" * 4 + h[20:24] + struct.pack(">I", self.sn))
            if op == 0x32 and h[36] == 1:
                self.must_leave = True
            if op == 0x25:
                got += x
            if op == 0x21 and h[3] == 2:
                return (
                    self.command(block, d)
                    if x[4] & 15 == 6
                    else ("sense %x/%s" % (x[4] & 15, x[14:16].hex()), b"")
                )
            if op == 0x21 or op == 0x25 and h[1] & 1:
                return {0: None, 8: "BUSY"}.get(h[3], "status %d" % h[3]), got

    def insist(self, block, d):
        while not self.ends:
            try:
                if self.link and self.must_leave:
                    self.logout()
                if not self.link:
                    self.login()
                error, got = self.command(block, d)
                if not error:
                    return got
                self.errors[error] += 1
                self.trouble = error
            except OSError as e:
                if self.link:
                    self.link.close()
                self.link, self.at, self.trouble = None, "-", f"{self.to}: {e}"
            time.sleep(0.5)

    def run(self):
        while not self.ends:
            is_ordered, then = bool(self.todo), time.time()
            block, is_write = (
                self.todo[0] if is_ordered else (random.randrange(self.blocks), random.random() < self.writes)
            )
            version = self.versions.get(block, 0) + is_write
            if (got := self.insist(block, self.data(block, version) if is_write else b"")) is None:
                break
            if is_write:
                self.versions[block] = version
            elif got != self.data(block, version):
                wrong(f"{self.volume}: block {block} has other bytes than were written")
            self.pause, self.last, self.done = max(self.pause, time.time() - then), time.time(), self.done + 1
            if is_ordered:
                self.todo.popleft()
            elif self.rate:
                time.sleep(max(0, then + 1 / self.rate - time.time()))
        if self.link:
            self.logout()


Service = collections.namedtuple("Service", "rate pause stuck")


def watch(seconds):
    """All hosts' commands a second, the longest pause, and those that have waited 20 s at the end."""
    first, then = sum(h.done for h in hosts), time.time()
    for h in hosts:
        h.pause = 0
    while (left := then + seconds - time.time()) > 0.1:
        before = [h.done for h in hosts]
        time.sleep(step := min(10, left))
        log(
            *(
                f"{h.volume}@{h.at} {(h.done - n) / step:.0f}/s"
                + (f" ({h.trouble})" if h.waits() > 5 else "")
                + ","
                for h, n in zip(hosts, before)
            ),
            "portal",
            *holders(),
            f"load {os.getloadavg()[0]:.0f}",
        )
    return Service(
        round((sum(h.done for h in hosts) - first) / (time.time() - then), 1),
        round(max(max(h.pause, h.waits()) for h in hosts), 1),
        [h for h in hosts if h.waits() > 20],
    )


def all_work():
    return all(h.done and h.waits() < 2 and not h.todo for h in hosts)


def usual_hosts(count=4, **spec):
    """Each has a volume of its own, and asks for ten commands a second."""
    for n in range(count):
        Host(create(f"v{n + 1}", **spec))
    until(lambda: all_work() and is_well(), 90, "working hosts")


def check_data():
    for h in hosts:
        h.check()
    if not until(all_work, 90):
        wrong("the hosts can't read their data back")
