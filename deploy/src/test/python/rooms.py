"""One cluster in two rooms, set up by the commands of docs/tasks/zones.md.

    rooms.py STEP...

The servers a and b and the host h are in the east, c, d and g in the west, and a witness in the office.
A step is one of the STEPS below, with its arguments: cuts:office:10 cuts the link ten times, while
ZooKeeper's leader is in the office. The east has the leader only at the start.
"""

import re
import sys
import time

import machines as m

ZONES = {"east": "abh", "west": "cdg", "office": "w"}
LONGEST_PAUSE = 20


def zone_of(machine):
    return next(name for name, its in ZONES.items() if machine in its)


def hosts_in(zone):
    return [host for host in m.hosts if zone_of(host.machine) == zone]


def cut(some, others):
    m.drop(*[rule for one in some for other in others for rule in m.between(one, other, "lan")])


def build():
    """The manual gives each command's machine in its prompt."""
    page = (m.DEPLOY.parent / "docs/tasks/zones.md").read_text()
    commands = re.findall(r"(?m)^    (\w)# sandrift (cluster .*)", page)
    for machine in "".join(ZONES.values()):
        m.plug(machine, "lan")

    def run(command):
        machine, words = command
        words = words.replace("join", f"join {m.token()}", 1) if words.startswith("cluster join") else words
        is_new = "--zone" in words
        said = m.must(machine, f"{words} --name {machine}" if is_new else words)
        is_new or m.log(words + "\n" + said)

    run(commands[0])
    m.together(run, commands[1:4])
    run(commands[4])
    m.servers.extend("abcd")
    m.until(lambda: m.is_well() and m.api("ensemble")["spareVoters"] == 2, 180, "a healthy cluster")
    for command in commands[5:]:
        run(command)
    for number, machine in enumerate("hghg"):
        m.Host(m.create(f"{machine}{number}"), machine)
    m.until(lambda: m.all_work() and m.is_well(), 120, "working hosts")


def go_on(what, *sides):
    """Waits until the hosts of one of these sides have outlasted a fault that has just begun."""
    for host in m.hosts:
        host.pause = 0
    time.sleep(5)

    def working():
        return next(hosts for hosts in sides if all(host.waits() < 1 for host in hosts))

    hosts = m.until(working, 6 * LONGEST_PAUSE) or sides[0]
    pauses = [round(max(host.pause, host.waits()), 1) for host in hosts]
    m.log(f"RESULT {what}: the hosts on {[host.machine for host in hosts]} paused for {pauses} s")
    if max(pauses) > (6 if "any-pause" in steps else 1) * LONGEST_PAUSE:
        m.wrong("the hosts wait too long: " + m.told())


def heal():
    m.drop()
    if not m.until(lambda: m.all_work() and m.is_well() and m.api("ensemble")["spareVoters"] == 2, 240):
        m.wrong("it doesn't heal: " + m.told())


def lead_from(zone):
    """ZooKeeper elects the machine that has joined last, so this stops up to two leaders."""
    stopped = []
    while zone_of(leader := m.until(m.leader, 60, "a leader")) != zone:
        if len(stopped) == 2:
            m.give_up(f"no leader comes from the {zone}")
        m.stop(leader, "zookeeper")
        stopped.append(leader)
        m.until(lambda: m.leader() not in stopped, 90, "another leader")
    for machine in stopped:
        m.start(machine, "zookeeper")
    if stopped:
        time.sleep(15)  # ZooKeeper lists a former process until its session has expired
        heal()


def cuts(leader, count):
    for _ in range(int(count)):
        lead_from(leader)
        cut(ZONES["east"], ZONES["west"])
        # The east loses its turn if it is slow to find the west's leader again.
        rooms = ["east", "west"] if leader == "west" else ["east"]
        go_on(f"a cut, with the leader in the {leader}", *map(hosts_in, rooms))
        # Under another leader, one room has no ZooKeeper, and the other takes it for lost.
        words = "keeps serving with zone east (a, b), and without zone west (c, d)"
        if leader == "office" and not m.until(lambda: words in m.told("a"), 60):
            m.wrong("the status doesn't name the link: " + m.told("a"))
        if "volume recover" in (told := m.told("a")):
            m.wrong("the status advises a recovery: " + told)
        heal()


def west_is_cut_off():
    """Only its servers are, and they lose ZooKeeper. All hosts still reach all servers."""
    cut("abw", "cd")
    go_on("the west cut off", m.hosts)
    heal()


def zone_fails(zone):
    """Leaves the cluster without it."""
    if not all(each["mayFail"] for each in m.api("zones")["zones"]):
        m.wrong(f"a zone may not fail: {m.api('zones')}")
    for machine in ZONES[zone][:2]:
        m.power_off(machine)
    go_on(f"the {zone} lost", m.hosts)
    if not m.until(
        lambda: [each["name"] for each in m.api("zones")["zones"] if each["mayFail"]] == [zone], 60
    ):
        m.wrong(f"only the lost zone may fail now: {m.api('zones')}")


def crossing_in(seconds):
    """The bytes that pass between the rooms."""

    def counted():
        return sum(map(int, re.findall(r"bytes (\d+)", m.sh("nft list table bridge crossing"))))

    before = counted()
    time.sleep(seconds)
    return counted() - before


def guest_migrates():
    if astray := [host.volume for host in m.hosts if zone_of(host.at) != zone_of(host.machine)]:
        m.wrong(f"the hosts of {astray} are served in the other zone")
    rules = [rule for x in ZONES["east"] for y in ZONES["west"] for rule in m.between(x, y, "lan")]
    counters = "".join(rule + " counter\n" for rule in rules)
    m.sh(
        "nft -f -",
        f"table bridge crossing {{ chain counted {{ type filter hook forward priority 1;\n{counters} }}; }}",
    )
    others = list(m.hosts)
    guest = m.Host(m.create("guest"), "h", rate=100, writes=0, blocks=512)
    guest.fill()
    m.until(lambda: not guest.todo, 120, "the guest's data")
    copies = [sorted(each["replicas"]) for each in m.partitions("guest")]
    for host in [guest, *others]:
        host.end()
    pings = crossing_in(10)
    guest = m.Host("guest", "g", rate=100, writes=0, blocks=512, versions=guest.versions)
    time.sleep(110)
    done = guest.done
    share = (crossing_in(10) - pings) / ((guest.done - done) * m.BLOCK)
    m.log(
        f"RESULT two minutes after a migration, {share:.3f} of the reads cross; pings take {pings // 10} B/s"
    )
    m.log(m.must("a", "volume why guest"))
    if share > 0.05 or copies != [sorted(each["replicas"]) for each in m.partitions("guest")]:
        m.wrong(f"the volume hasn't followed its guest at {guest.at}: {m.in_sync('guest')}")
    guest.end()
    for host in others:
        m.Host(host.volume, host.machine, versions=host.versions)
    m.until(m.all_work, 60, "the other hosts")


STEPS = {
    "any-pause": lambda: None,
    "cuts": cuts,
    "west-is-cut-off": west_is_cut_off,
    "zone-fails": zone_fails,
    "guest-migrates": guest_migrates,
}

steps = sys.argv[1:]
build()
for step in steps:
    name, *arguments = step.split(":")
    STEPS[name](*arguments)
m.check_data()
m.verdict(" ".join(steps))
