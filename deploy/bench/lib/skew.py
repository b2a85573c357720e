"""One row of 'gain skew': twelve hosts crowd on one server of a cluster that 'cluster init' has made.

Each host has a default volume of its own. Prints what the hosts get before and after the other servers
admit them. Exits with 1 if they get under 0.85 of what the links allow, if a host gets under half of
the mean, or if an alert takes the full link for a fault.
"""
# mypy: allow-untyped-calls

import argparse
import os
import statistics
import struct
import subprocess
import sys
import time
from pathlib import Path

from machines import LIB, Machine, add_options, eventually, network, shell

MBIT, HOSTS, VOLUME_BYTES = 80, 12, 24 << 20
WINDOW_SECONDS, SETTLED_SECONDS = 5, 25
HOST_NETWORK = "198.51.100"
FALSE_ALERTS = {"ServerSlow", "ServerImpaired", "LinkFaulty"}


class CrowdedCluster:
    def __init__(self, machines: list[Machine], is_apart: bool) -> None:
        self.machines, self.first, self.is_apart = machines, machines[0], is_apart
        self.volumes = [f"v{number}" for number in range(HOSTS)]
        self.alerts: set[str] = set()

    def portal(self, machine: Machine) -> str:
        return f"{HOST_NETWORK}.{machine.address.split('.')[-1]}" if self.is_apart else str(machine.address)

    def url(self, volume: str) -> str:
        return f"iscsi://{self.portal(self.first)}/iqn.2026-11.io.sandrift:{volume}/0"

    def build(self) -> None:
        if self.is_apart:
            shell(f"ip link add br1 up type bridge; ip address add {HOST_NETWORK}.1/24 dev br1")
        for machine in self.machines:
            name = machine.name
            if self.is_apart:
                shell(f"""ip link add hosts-{name} up master br1 type veth peer name eth1 netns {name}
                    ip -n {name} address add {self.portal(machine)}/24 dev eth1
                    ip -n {name} link set eth1 up""")
            addresses = ("--address", machine.address, "--host-address", self.portal(machine))
            if machine is self.first:
                machine.sandrift("cluster", "init", *addresses)
            else:
                machine.join(self.first, *addresses)
        eventually("a healthy cluster", lambda: self.first.get("cluster")["health"] == "ok")
        for volume in self.volumes:
            self.first.post("volumes", {"name": volume, "sizeBytes": VOLUME_BYTES, "open": True})

    def limit_links(self) -> None:
        """In both directions. With separate networks, only the hosts' network is limited."""
        inner, outer = ("eth1", "hosts") if self.is_apart else ("eth0", "to")
        limit = f"root tbf rate {MBIT}mbit burst 128k limit 8m"
        for name in (machine.name for machine in self.machines):
            shell(f"tc -n {name} qdisc add dev {inner} {limit}; tc qdisc add dev {outer}-{name} {limit}")

    def crowd(self, work: str) -> None:
        for machine in self.machines[1:]:
            self.first.sandrift("server", "drain", machine.name, "--no-move-data")
        for volume in self.volumes:
            shell(f"./load {self.url(volume)} {VOLUME_BYTES} 0 fill {1 << 20} 2 >/dev/null")
        self.limit_links()
        for volume in self.volumes:
            Path(volume).write_bytes(bytes(8))
            name = f"iqn.2026-11.com.example:{volume}"
            subprocess.Popen(["./host", self.url(volume), name, volume, work, str(64 << 10), "4", "0", "0"])
        eventually("the logins", lambda: self.places()[0] == HOSTS)

    def admit_everywhere(self) -> None:
        for machine in self.machines[1:]:
            self.first.post(f"servers/{machine.name}/undrain", {})

    def places(self) -> list[int]:
        servers = [each["server"] for each in self.first.get("sessions")["sessions"]]
        return [servers.count(machine.name) for machine in self.machines]

    def moves(self) -> int:
        return sum(each["kind"] == "move" for each in self.first.get("assignments?limit=1000")["assignments"])

    def host_bytes(self) -> list[int]:
        return [struct.unpack("q", Path(volume).read_bytes())[0] for volume in self.volumes]

    def measure(self, seconds: int, is_verbose: bool) -> list[float]:
        """The Mbit/s of all hosts in each window."""
        rates: list[float] = []
        for _ in range(seconds // WINDOW_SECONDS):
            before, began = sum(self.host_bytes()), time.monotonic()
            self.alerts |= {each["name"] for each in self.first.get("alerts")["alerts"]}
            if is_verbose and rates:
                print(f"{rates[-1]:.0f} Mbit/s", self.places(), *sorted(self.alerts), file=sys.stderr)
            time.sleep(max(0, began + WINDOW_SECONDS - time.monotonic()))
            rates.append(8e-6 * (sum(self.host_bytes()) - before) / (time.monotonic() - began))
        return rates


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("networks", choices=("one", "separate"))
    parser.add_argument("work", choices=("read", "write"))
    parser.add_argument("--seconds", type=int, default=120)
    parser.add_argument("--verbose", action="store_true")
    add_options(parser)
    options = parser.parse_args()
    is_apart = options.networks == "separate"
    # Only the links should limit the hosts, and not six optimizing compilers on the same processors.
    os.environ.setdefault("SANDRIFT_JAVA_OPTS", "-Xmx500m -XX:TieredStopAtLevel=1")
    if not is_apart:
        # A virtual interface reports 10 Gbit/s, whatever its limit is.
        os.environ["SANDRIFT_LOAD_NETWORK_SPEED"] = str(MBIT)
    with network("abc", options) as machines:
        shell(f"cc -O2 -o host {LIB}/limit/host.c -liscsi; cc -O2 -o load {LIB}/limit/load.c -liscsi")
        cluster = CrowdedCluster(machines, is_apart)
        cluster.build()
        cluster.crowd(options.work)
        crowded = statistics.median(cluster.measure(30, options.verbose)[-3:])
        cluster.admit_everywhere()
        rates = cluster.measure(options.seconds - SETTLED_SECONDS, options.verbose)
        before = cluster.host_bytes()
        rates += cluster.measure(SETTLED_SECONDS, options.verbose)
        moved = [now - then for now, then in zip(cluster.host_bytes(), before, strict=True)]
        slowest = min(moved) / statistics.mean(moved)
        soon = rates[20 // WINDOW_SECONDS]
        settled = statistics.median(rates[-SETTLED_SECONDS // WINDOW_SECONDS :])
        places, false_alerts = cluster.places(), sorted(cluster.alerts & FALSE_ALERTS)
        # On one link, each write enters two servers.
        limit = len(machines) * MBIT / (2 if options.work == "write" and not is_apart else 1)
        is_well = settled >= 0.85 * limit and slowest >= 0.5 and not false_alerts
        cells = [
            f"{'separate networks' if is_apart else 'one link'}, {options.work}s",
            *(f"{rate:.0f}" for rate in (crowded, soon, settled)),
            f"{settled / crowded:.1f}",
            f"{slowest:.2f}",
            "/".join(map(str, places)),
            " ".join([f"{cluster.moves()} moves", *false_alerts, *([] if is_well else ["**failed**"])]),
        ]
        print("|", " | ".join(cells), "|")
        return is_well


sys.exit(0 if main() else 1)
