"""A witness behind a slow link, and a catalog that takes it much longer than ZooKeeper's initLimit.

    slow_witness.py MEGABYTES MBIT STEP...

The catalog grows to that size beside two servers. Each of the STEPS below then makes a witness receive it.
"""

import os
import re
import signal
import ssl
import struct
import sys
import time
from pathlib import Path

import machines as m

MEGABYTES, MBIT = int(sys.argv[1]), int(sys.argv[2])
TIMEOUT = 120 + 4 * MEGABYTES * 8 // MBIT
CREATE, SET_DATA = 1, 5


def framed(data):
    return struct.pack(">i", len(data)) + data


def grow_catalog(prefix):
    """Adds znodes of 100 kB, and rewrites each three times, as years of snapshots would.

    It speaks ZooKeeper's protocol, since 10,000 snapshots through the admin API take many minutes.
    """
    tls = ssl.create_default_context(cafile="a/cluster/authority.pem")
    tls.load_cert_chain("a/cluster/machine.pem")
    address = m.address("a")
    with tls.wrap_socket(m.connect("a", address, 3262, 60), server_hostname=address) as link:
        answers = link.makefile("rb")

        def ask(request):
            link.sendall(framed(request))
            return answers.read(struct.unpack(">i", answers.read(4))[0])

        def change(operation, path, rest):
            answer = ask(struct.pack(">ii", 1, operation) + framed(path) + framed(os.urandom(100_000)) + rest)
            assert answer[12:16] == bytes(4), answer

        ask(struct.pack(">iqiq", 0, 0, 60_000, 0) + framed(bytes(16)) + b"\0")
        open_and_persistent = struct.pack(">ii", 1, 31) + framed(b"world") + framed(b"anyone") + bytes(4)
        for n in range(MEGABYTES * 10):
            path = f"/{prefix}{n}".encode()
            change(CREATE, path, open_and_persistent)
            for _ in range(3):
                change(SET_DATA, path, struct.pack(">i", -1))
    m.log("grown")


def witness():
    return next(each for each in m.api("ensemble")["machines"] if each["name"] == "w")


def await_vote(then):
    if not m.until(lambda: witness()["running"] and witness()["role"] != "observer", TIMEOUT):
        m.leave("FAIL: the witness doesn't vote; " + m.told(), 1)
    m.log(f"the witness votes after {time.time() - then:.0f} s")


def start_without_data():
    """As after a long absence, it needs the whole catalog."""
    m.stop("w", "zookeeper")
    m.until(lambda: not witness()["running"], 60, "the end of its session")
    m.sh("rm -r w/cluster/zookeeper/data")
    m.start("w", "zookeeper")


def joins():
    m.plug("w", "lan")
    m.limit_towards("w", f"{MBIT}mbit")
    then = time.time()
    code, said = m.on("w", f"cluster join {m.token()} --witness --name w --address {m.address('w')}", TIMEOUT)
    m.log(said)
    if code or "Receiving the catalog" not in said:
        m.wrong("the join fails, or shows no progress")
    await_vote(then)


def returns():
    then = time.time()
    start_without_data()
    first = m.until(lambda: witness()["catchUp"], 60, "a transfer")
    if not m.until(lambda: witness()["catchUp"]["sentBytes"] > first["sentBytes"], 20):
        m.wrong("the progress doesn't advance")
    said = m.must("a", "cluster members")
    m.log(said)
    if not re.search(r"catching up, \d+%", said) or "start sandrift-zookeeper" in said:
        m.wrong("the status doesn't say that the witness is catching up")
    await_vote(then)


def freezes():
    """The leader abandons a transfer that doesn't advance, and the next one succeeds."""
    start_without_data()
    m.until(lambda: witness()["catchUp"], 60, "a transfer")
    pid = int(Path("w/cluster/zookeeper.pid").read_text())
    os.kill(pid, signal.SIGSTOP)
    if not m.until(lambda: witness()["catchUp"]["stalled"], 60):
        m.wrong("the status doesn't say that the transfer has stopped")
    if not m.until(lambda: "catchUp" not in witness(), 90):
        m.wrong("the leader keeps the connection")
    os.kill(pid, signal.SIGCONT)
    await_vote(time.time())


def is_needed():
    """With one server lost, there is no majority until the witness has caught up."""
    m.stop("w", "zookeeper")
    m.until(lambda: m.leader() != "w" and not witness()["running"], 60, "a majority of the servers")
    grow_catalog("later")
    m.power_off("b")
    then = time.time()
    before = m.received("w")
    m.start("w", "zookeeper")
    await_vote(then)
    # The missed changes are twice as large as the catalog, which has doubled.
    if (megabytes := (m.received("w") - before) / 1e6) > 3 * MEGABYTES:
        m.wrong(f"the witness was sent {megabytes:.0f} MB")


STEPS = {each.__name__.replace("_", "-"): each for each in (joins, returns, freezes, is_needed)}

m.build("ab")
grow_catalog("v")
for step in sys.argv[3:]:
    m.log(step)
    STEPS[step]()
m.verdict("the witness has caught up")
