"""A witness behind a slow link, and a catalog that takes it much longer than ZooKeeper's initLimit.

    slow_witness.py MEGABYTES MBIT STEP...

The catalog grows to that size beside two servers. Each of the STEPS below then makes a witness receive it.
"""

import os
import re
import signal
import sys
import time

import machines as m

MEGABYTES, MBIT = int(sys.argv[1]), int(sys.argv[2])
TIMEOUT = 60 + 2 * MEGABYTES * 8 // MBIT


def grow_catalog(prefix):
    """Labels stand in for years of snapshots. Each call adds 32 kB."""
    names = [f"{prefix}{n}" for n in range(16)]
    for day in range(MEGABYTES * 1000 // 32):
        labels = {f"note{n}": os.urandom(110).hex() for n in range(8)}
        if day % 200 == 0:
            names = [m.create(f"{name}x", partitions=1, replicas=1) for name in names]
        m.api("snapshots", {"names": [f"{name}:day{day}" for name in names], "labels": labels})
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
    pid = int(m.Path("w/cluster/zookeeper.pid").read_text())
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
    m.start("w", "zookeeper")
    await_vote(then)


STEPS = {each.__name__.replace("_", "-"): each for each in (joins, returns, freezes, is_needed)}

m.build("ab")
grow_catalog("v")
for step in sys.argv[3:]:
    m.log(step)
    STEPS[step]()
m.verdict("the witness has caught up")
