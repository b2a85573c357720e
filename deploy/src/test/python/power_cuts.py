"""Cuts the power of a busy cluster, whose drives lose any part of what wasn't flushed.

Three servers have a system drive and two data drives each, and ZooKeeper has a drive. In each round,
hosts scatter changes over thin volumes of 1 TiB, beside snapshots, rebuilds and drains, until a fault
comes. The hosts die with it, or stay and repeat their commands. Then all servers must start, every
durable write must be there, snapshots must be unchanged, and a scrub must find nothing.
The seed decides the choices, but not the timing.

    python3 power_cuts.py --seed 7 --file-system ext4 all one
    python3 power_cuts.py --skip-syncs '*/write-log' rewritten    # a control, which must fail
"""

import argparse
import contextlib
import itertools
import json
import random
import re
import struct
import threading
import time
import traceback
from pathlib import Path

import initiator as scsi
from cluster import (
    SERVERS,
    KiB,
    MiB,
    alerts,
    boot,
    do,
    is_whole,
    kill,
    processes,
    reap,
    scrub,
    settings,
    tmp,
    until,
    variables,
)
from drives import Drive, built, cleaning_up, drives, power_cut, run
from hosts import ZONES, Disk, Over, Volume, clock, order, resting, troubled
from model import counts, fail, failures, log, say, spelled

FAULTS = "all one again chain killed two lone rewritten checkpoint replay".split()
parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
parser.add_argument("faults", nargs="+", choices=FAULTS, help="a round for each")
parser.add_argument("--seed", type=int, default=0)
parser.add_argument("--work", default="8,8,75", help="seconds before each fault; marks are cleared after 60")
parser.add_argument("--file-system", choices=["xfs", "ext4"], default="xfs")
parser.add_argument("--sector", type=int, choices=[512, 4096], default=4096, help="what a drive writes whole")
parser.add_argument(
    "--skip-syncs", metavar="PATTERN", help="the servers skip these files' syncs in lone commands"
)
args = parser.parse_args()
rng = random.Random(args.seed)
skipping = Path(tmp, "skipping")  # see skip-syncs.c


def administer(rng, fault_at):
    """Data begin to move only shortly before the fault, since marks aren't cleared meanwhile."""
    while not troubled.wait(rng.uniform(0.2, 1) * (0.5 if time.time() > fault_at - 15 else 6)):
        volume, n, kind = (
            rng.choice(volumes),
            rng.choice(SERVERS),
            rng.choice(["snapshot"] + ["rebuild", "drain"] * (time.time() > fault_at - 5)),
        )
        if kind == "rebuild":
            counts["changes of copies"] += order(
                "PATCH", "volumes/" + volume.name, {"replicas": rng.choice(volume.copies)}
            )
        elif kind == "drain":
            one, other = rng.sample(["d1", "d2"], 2)
            counts["drains"] += order("POST", f"disks/{n}/{other}/undrain", {}) and order(
                "POST", f"disks/{n}/{one}/drain", {}
            )
        elif len(volume.snapshots) > 1:
            volume.unanswered.add(name := rng.choice(sorted(volume.snapshots)))
            if order("DELETE", f"snapshots/{name}?force=true"):
                del volume.snapshots[name]
                counts["snapshots deleted"] += 1
        elif volume.has_snapshots and not volume.cutting:
            volume.snapshot()


def cut(*machines, hosts_stay=False, **how):
    how = how or dict(
        percent=rng.choice([0, 20, 50, 50, 80]),
        **rng.choice([dict(hold=None), dict(hold=None), dict(hold=0.3, writes=2), dict(hold=1, writes=6)]),
    )
    if not hosts_stay:
        threading.Timer((how["hold"] or 0) + 0.2, resting.set).start()
    kept, lost = power_cut(machines, rng=random.Random(rng.random()), sector=args.sector, **how)
    counts.update({"cuts": 1, "sectors kept": kept, "sectors lost": lost})
    say(f"cut {' '.join(machines)} {how}: {kept} unflushed sectors are kept, {lost} lost")


def flow(writes):
    """Waits until the hosts, if they live, have written so often."""
    goal = counts["write"] + writes
    until(lambda: resting.is_set() or counts["write"] > goal, 180, f"{writes} writes")


def cut_after_lone_commands(rewrites):
    """Under load, any other flush of the drive hides a missing one. So one host works alone, and the cut follows its last answer."""
    locks, own = [lock for volume in volumes for _, _, lock in volume.zones], random.Random(rng.random())
    for lock in locks:
        lock.acquire()
    volume = own.choice([volume for volume in volumes if not volume.is_cached])
    identity, zones = volume.disk.run(scsi.IDENTIFY)[1], own.sample(volume.zones, 12)

    def change_each():
        for zone, cells, _ in zones:
            if rewrites:
                new = [struct.pack(">II", next(clock), 0)] * 8
                volume.change("write", scsi.write(cells[0].at, spelled(new)), (cells[0], 0, new))
            else:
                volume.command(own, zone, cells, identity)

    change_each()
    skipping.touch()
    change_each()
    cut(*SERVERS, "zk", percent=0 if rewrites else 20, hold=0)
    skipping.unlink()
    resting.set()
    for lock in locks:
        lock.release()


def cut_when_changed(sign):
    """Cuts all machines as soon as one server's sign changes. Its drives end no more flushes, so its work can't end."""
    before, last = {server: sign(server) for server in SERVERS}, time.monotonic() + 120
    while not (changed := [server for server in SERVERS if sign(server) != before[server]]):
        assert time.monotonic() < last, f"no change of {sign.__name__}"
        time.sleep(0.002)
    time.sleep(rng.uniform(0, 0.02))
    for drive in drives[changed[0]]:
        drive.hold()
    cut(*SERVERS, "zk", percent=50, hold=0.1)


def checkpoint_times(server):
    """The processor time of the threads that make checkpoints."""
    times = []
    for thread in Path(f"/proc/{processes[server].pid}/task").iterdir():
        with contextlib.suppress(OSError):
            if (thread / "comm").read_text().startswith("store-checkpoin"):
                times.append((thread / "schedstat").read_text())
    return times


def replays(server):
    return len(re.findall("Recovering [1-9]", Path(tmp, server + ".log").read_text()))


def strike(fault):
    (one, other), everything, stay = rng.sample(SERVERS, 2), [*SERVERS, "zk"], rng.random() < 0.5
    if fault == "all":
        cut(*everything, hosts_stay=stay)
    if fault in ("lone", "rewritten"):
        cut_after_lone_commands(fault == "rewritten")
    if fault == "one":
        cut(one, hosts_stay=stay)
    if fault == "two":
        cut(one, other, hosts_stay=stay)
    if fault == "again":
        cut(*everything, hosts_stay=stay)
        boot(SERVERS, wait=rng.random() < 0.6)
        time.sleep(rng.uniform(2, 8))
        cut(*everything)  # during the recovery
    if fault in ("checkpoint", "replay"):
        cut_when_changed(checkpoint_times)
    if fault == "replay":
        boot(SERVERS, wait=False)
        cut_when_changed(replays)
    if fault == "chain":
        cut(one, hosts_stay=True)
        boot(SERVERS)
        time.sleep(rng.uniform(0, 4))
        cut(*everything)  # while the first catches up
    if fault == "killed":
        kill(SERVERS)
        reap(SERVERS)
        boot(SERVERS)
        flow(rng.choice([5, 200]))
        cut(*everything)  # the page cache is inherited
    boot(SERVERS)
    flow(100)


def scrub_all():
    """Whether a scrub has compared all partitions; it skips those that move."""
    log(text := json.dumps(scrub()))
    if re.search(r'"(foundBlocks|damagedBlocks|differingBytes)": [1-9]', text):
        fail("the scrub says " + text)
    return not re.search(r'"skippedPartitions": [1-9]', text)


def check():
    if not until(lambda: all(is_whole(volume.name) for volume in volumes), 180):
        fail(f"not whole: {do('GET', 'cluster').get('problems')}")
        raise SystemExit(1)
    for volume in volumes:
        volume.check()
    until(scrub_all, 180, "a scrub of all partitions")
    if false := [
        a
        for a in alerts()
        if re.search("Checksum|Damaged|Differ|Restored|Outdated|DiskFailed|DiskMissing", a)
    ]:
        fail(f"alerts: {false}")


def in_thread(work, *arguments):
    def guarded():
        try:
            work(random.Random(seed), *arguments)
        except Over:
            pass
        except Exception:
            fail(traceback.format_exc())

    seed, thread = rng.random(), threading.Thread(target=guarded, daemon=True)
    thread.start()
    return thread


def set_up():
    if args.skip_syncs:
        library = built("skip-syncs", "-shared", "-fPIC")
        variables.update(LD_PRELOAD=library, SKIP_SYNCS=args.skip_syncs, SKIP_SYNCS_IF=str(skipping))
    for machine in [*SERVERS, "zk"]:
        Drive(machine, machine, args.file_system)
    # The default of leases depends on the machine.
    settings.extend(["--replication-lease", ["on", "off"][args.seed % 2], "--store-scrub-rate", "64GiB"])
    boot(SERVERS)
    for server in SERVERS:
        paths = [Drive(server, f"{server}-disks/{name}", args.file_system).path for name in ("d1", "d2")]
        do("POST", "disks", {"server": server, "paths": paths})
        # A data directory has other code than an added disk.
        do("POST", f"disks/{server}/data-dir/" + ("undrain" if server == "a" else "drain"), {})
    run("sync", "-f", tmp + "/zk")  # this ZooKeeper's first start isn't under test
    return [
        Volume(rng, "through", [2, 3], "write-through"),
        Volume(rng, "back", [2, 3], "write-back", stripeUnitBytes=rng.choice([256 * KiB, MiB])),
        Volume(rng, "plain", [2, 3], "write-through", False, locality="local"),
        Volume(rng, "single", [1, 1, 2], rng.choice(["write-through", "write-back"])),
    ]


def play_round(fault, seconds):
    resting.clear()
    troubled.clear()
    counts["rounds"] += 1
    say(f"round {counts['rounds']}: {fault}")
    threads, in_use = [], []
    for volume in volumes:
        volume.disk, zones = Disk(volume.target, resting.is_set), rng.sample(volume.zones, ZONES // 3)
        threads += [in_thread(volume.work, zones) for _ in range(rng.choice([2, 8]))]
        in_use.append(zones)
    flow(200)
    if not counts["snapshots"]:
        volumes[0].snapshot()
        assert counts["snapshots"], "a healthy cluster has refused a snapshot"
    threads.append(in_thread(administer, time.time() + seconds))
    time.sleep(seconds)
    for volume, zones in zip(volumes, in_use):
        zones += volume.zones  # the cut meets first writes to places that were at rest
    flow(40)
    troubled.set()
    strike(fault)
    resting.set()
    for volume in volumes:
        volume.disk.close()
    for t in threads:
        t.join()
    say("all servers run")
    check()


with cleaning_up():
    volumes = set_up()
    for fault, seconds in zip(args.faults, itertools.cycle(args.work.split(","))):
        play_round(fault, float(seconds))
        if failures:
            raise SystemExit(f"{len(failures)} checks have failed")
    print(dict(sorted(counts.items())))
