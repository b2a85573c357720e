"""Breaks a cluster's network, and checks that hosts work on and an alert names the link.

    networks.py CLUSTER STEP...

CLUSTER is 'three' servers, a 'pair' with a witness, or a 'direct' pair with a cable for copies.
A step is FAULT:NET:SIDE, such as large:san:leader, or one of the STEPS below.
SIDE says whose port fails: ZooKeeper's 'leader', the group portal's 'holder', an 'other', or a name.
With :restart after it, that server restarts during the fault.
"""

import signal
import sys
import threading
import time
from pathlib import Path

import machines as m

LONGEST_PAUSE = 30


def flap(server, net, mended):
    while not mended.is_set():
        m.cable(server, net, "down")
        mended.wait(3)
        m.cable(server, net, "up")
        mended.wait(7)


def neighbour(server):
    return next(each for each in m.servers if each != server)


def dropping(match):
    return lambda server, net, _: m.drop(*m.at_port(server, net, match))


# How each begins, and what its alert says.
FAULTS = {
    "large": (dropping("meta length gt 1518"), "drops large frames"),
    "silent": (dropping(""), "is down"),
    "lossy": (dropping("numgen random mod 100 lt 5"), "loses packets"),
    "pulled": (lambda server, net, _: m.cable(server, net, "down"), "is down"),
    "cut": (lambda server, net, _: m.drop(*m.between(server, neighbour(server), net)), "is down"),
    "flaps": (flap, "keeps going down"),
}


def server_on(side):
    roles = {"leader": m.leader(), "holder": m.until(m.holders, 30, "the group portal")[0]}
    other = min(m.servers, key=list(roles.values()).count)
    m.log(roles)
    chosen = roles.get(side, side)
    return chosen if chosen in m.servers else other


def link_alerts():
    return [each["summary"] for each in m.api("alerts")["alerts"] if each["name"] == "LinkFaulty"]


def suffer(fault, net, side, restart=None):
    begin, words = FAULTS[fault]
    server, mended = server_on(side), threading.Event()
    if not any(host.at == server for host in m.hosts):
        session = m.api("sessions")["sessions"][0]["id"]
        m.until(lambda: m.api(f"sessions/{session}/move", {"to": server}), 5)
    m.log(f"{fault} at {server}")
    m.off.add(server)
    threading.Thread(target=begin, args=(server, net, mended)).start()
    if restart:
        m.stop(server, "server")
        log = Path(server, "cluster/server.log")
        starts = log.read_text().count("is ready")
        m.start(server, "server")
        m.until(lambda: log.read_text().count("is ready") > starts, 180, "the restart")
    first, then = m.watch(LONGEST_PAUSE + 5), m.watch(20)
    pause, share = max(first.pause, then.pause), then.rate / sum(host.rate for host in m.hosts)
    m.log(f"RESULT {fault}:{net}:{side}: paused {pause} s, then {share:.2f} of the service; {m.told()}")
    least_share = 0.5 if fault == "lossy" else 0.8
    if pause > LONGEST_PAUSE or share < least_share:
        m.wrong(f"the hosts suffer; in sync: {m.in_sync('v1')}")
    if not m.until(lambda: any(words in each for each in link_alerts()), 70):
        m.wrong(f"no alert says that a link {words}")
    mended.set()
    m.drop()
    m.cable(server, net, "up")
    m.off.discard(server)
    m.check_data()
    if not m.until(m.is_well, 180):
        m.wrong("it doesn't heal: " + m.told())


def survivor_reboots():
    """One of a pair is dead, and the witness vouches for ZooKeeper. The cluster stays so."""
    m.power_off("b")
    m.watch(20)
    for unit in m.units("a"):
        m.stop("a", unit, signal.SIGTERM)
    m.boots["a"] += 1
    time.sleep(70)  # longer than a server may be out of touch
    for unit in m.units("a"):
        m.start("a", unit)
    if not m.until(m.all_work, 120):
        m.wrong("the volumes stay closed: " + m.told())


def all_restart():
    """After survivor-reboots. Now nobody can vouch."""
    units = [(machine, unit) for machine in "aw" for unit in m.units(machine)]
    for each in units:
        m.stop(*each)
    for each in units:
        m.start(*each)
    if not m.until(lambda: "cluster recover --is-off b')" in m.told(), 120) or m.all_work():
        m.wrong("the volumes should wait for a recovery: " + m.told())
    m.must("a", "cluster recover --is-off b --yes")
    m.check_data()


def hosts_on_servers():
    near = [m.Host(m.create("near-" + each), each, rate=30, writes=0, blocks=512) for each in m.servers]
    for host in near:
        host.fill()
    for host in near:
        why = f"volumes/{host.volume}/why"
        if not m.until(lambda: m.api(why)["locality"]["networkShare"] < 0.1, 90) or host.at != host.machine:
            m.wrong(f"the host on {host.machine} is at {host.at}: {m.api(why)['locality']}")
    if m.api("volumes/v1/why")["locality"]["networkShare"] != 1:
        m.wrong("all reads of a host on another machine cross the network")
    m.check_data()
    for host in near:
        host.end()


def copies_use_their_cable():
    before = m.sent("a", "san") + m.sent("b", "san")
    written = m.watch(10).rate * 10 * m.BLOCK / 2
    if m.sent("a", "san") + m.sent("b", "san") - before < written / 2:
        m.wrong("the copies take another way")


STEPS = {
    "witness-leads": lambda: m.make_leader("w"),
    "b-leads": lambda: m.make_leader("b"),
    "survivor-reboots": survivor_reboots,
    "all-restart": all_restart,
    "hosts-on-servers": hosts_on_servers,
    "copies": copies_use_their_cable,
}

cluster, *steps = sys.argv[1:]
m.build("abc" if cluster == "three" else "abw", apart=cluster == "three", direct=cluster == "direct")
m.usual_hosts()
for step in steps:
    m.log(step)
    if step in STEPS:
        STEPS[step]()
    else:
        suffer(*step.split(":"))
m.verdict(" ".join(sys.argv[1:]))
