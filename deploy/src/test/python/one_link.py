"""Writers crowd on one server, whose only link carries their traffic and that to the other servers.

They must be moved, their data must follow, and no alert may take the full link for a fault.
"""

import machines as m

MBIT, HOSTS, MIB = 24, 6, 4
FALSE_ALERTS = {"ServerSlow", "ServerImpaired", "LinkFaulty"}
# Longer than a server takes to find a fault, and its alert to open.
ALERT_SECONDS = 40

false_alerts = {}


def note_alerts():
    for alert in m.api("alerts")["alerts"]:
        # Tests that run beside this one may really take a server's processors.
        if alert["name"] in FALSE_ALERTS and "processor" not in alert["summary"]:
            false_alerts[alert["name"]] = alert["summary"]


def watch_alerts():
    m.until(note_alerts, ALERT_SECONDS)


def primaries(host):
    return {each["replicas"][0] for each in m.partitions(host.volume)}


def are_spread():
    return {host.at for host in m.hosts} == set(m.servers)


def have_their_data():
    return all(primaries(host) == {host.at} for host in m.hosts)


def expect(what, condition, seconds):
    if not m.until(lambda: note_alerts() or condition(), seconds):
        m.wrong(f"not within {seconds} s: {what}")
    m.log(what + ":", *(f"{host.at} has {'+'.join(sorted(primaries(host)))}," for host in m.hosts))


m.settings["all"]["load.network-speed"] = str(MBIT)
m.build("abc")
volumes = [m.create(f"v{number}", MIB) for number in range(HOSTS)]
for server in "bc":
    m.must("a", f"server drain {server} --no-move-data")
for server in m.servers:
    m.limit_link(server, f"{MBIT}mbit")
for volume in volumes:
    m.Host(volume, rate=0, writes=1, blocks=MIB * m.MiB // m.BLOCK)
m.until(lambda: all(host.at == "a" and host.done for host in m.hosts), 90, "all hosts at one server")
watch_alerts()

for server in "bc":
    m.must("a", f"server undrain {server}")
expect("each server has hosts", are_spread, 120)
expect("each host's server leads all of its volume", lambda: are_spread() and have_their_data(), 300)
watch_alerts()

m.check_data()
for name, summary in false_alerts.items():
    m.wrong(f"{name}: {summary}")
for host in m.hosts:
    if host.errors:
        m.wrong(f"{host.volume}: {dict(host.errors)}")
m.verdict("crowded writers are moved, and their data follow")
