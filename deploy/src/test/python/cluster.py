"""Servers and a ZooKeeper as processes, and their REST API.

Importing this gives the script its own mounts and its own loopback network, which needs root.
SANDRIFT_CLASSES has the options that give Java its class path, one on each line.
"""

import ctypes
import http.client
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

KiB, MiB, GiB = 1 << 10, 1 << 20, 1 << 30
DEPLOY = Path(__file__).resolve().parents[3]
CLASSES = os.environ.get("SANDRIFT_CLASSES", f"-cp\n{DEPLOY}/target/sandrift/lib/*").splitlines()
JAVA = [os.environ.get("JAVA", "java"), "-Xmx400m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", *CLASSES]
SERVERS, ISCSI, ADMIN, PEER, ZOOKEEPER = "abc", 3260, 8480, 7480, 2181
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000

libc = ctypes.CDLL(None, use_errno=True)
if libc.unshare(CLONE_NEWNS | CLONE_NEWNET):
    sys.exit("run this as root: it mounts file systems")
subprocess.run(["mount", "--make-rprivate", "/"], check=True)
# Our copy of another test's mount would keep its file system alive after that test has unmounted it.
for mount in reversed(Path("/proc/mounts").read_text().splitlines()):
    if "/junit" in (mount_point := mount.split()[1]):
        subprocess.run(["umount", "--lazy", "--no-canonicalize", mount_point], check=False)
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))

tmp = os.path.realpath(tempfile.mkdtemp(prefix="power-cuts-"))
processes = {}  # by machine
boots = {}  # how often each machine has lost power
settings, variables = [], {}  # of all servers


def until(test, seconds, what=None):
    """The first true result. Without one, gives None, or fails if `what` says what was awaited."""
    last = time.monotonic() + seconds
    while time.monotonic() < last:
        try:
            if found := test():
                return found
        except (OSError, KeyError):
            pass
        time.sleep(0.25)
    if what:
        raise TimeoutError(f"{seconds} s were not enough for {what}")


def port(first, server):
    return first + SERVERS.index(server)


def spawn(machine, *arguments):
    own = {} if machine == "zk" else variables | {"SANDRIFT_BOOT_ID": f"boot{boots.get(machine, 0)}"}
    with open(f"{tmp}/{machine}.log", "a") as log:
        processes[machine] = subprocess.Popen(
            [*JAVA, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=os.environ | own
        )


def start_zookeeper():
    config = Path(tmp, "zoo.cfg")
    config.write_text(f"dataDir={tmp}/zk\nclientPort={ZOOKEEPER}\ntickTime=1000\nadmin.enableServer=false\n")
    spawn(
        "zk",
        "-Dlogback.configurationFile=sandrift-logging.xml",
        "org.apache.zookeeper.server.ZooKeeperServerMain",
        config,
    )


def start_server(name):
    os.makedirs(f"{tmp}/{name}-disks", exist_ok=True)
    spawn(
        name,
        "io.sandrift.deploy.Sandrift",
        "server",
        f"--server-id={name}",
        f"--data-dir={tmp}/{name}",
        f"--store-disks={tmp}/{name}-disks",
        f"--zookeeper-connect=127.0.0.1:{ZOOKEEPER}",
        f"--portals=127.0.0.1:{port(ISCSI, name)}",
        f"--admin-address=127.0.0.1:{port(ADMIN, name)}",
        "--admin-require-token=false",
        f"--peer-address=127.0.0.1:{port(PEER, name)}",
        *settings,
    )


def boot(servers, wait=True):
    """Starts what isn't running."""
    if "zk" not in processes:
        start_zookeeper()
    for name in servers:
        if name not in processes:
            start_server(name)
    if wait:
        until(lambda: all(map(answers, servers)), 180, "the start of the servers")


def answers(server):
    if processes[server].poll() is not None:
        raise RuntimeError(f"{server} has ended: " + Path(tmp, server + ".log").read_text()[-600:])
    return api("GET", "volumes", at=server)[0] == 200


def kill(machines):
    for name in machines:
        processes[name].kill()


def reap(machines):
    for name in list(machines):
        processes.pop(name).wait()


def api(method, path, body=None, at="a"):
    """Status and answer; status 0 if there was none."""
    connection = http.client.HTTPConnection("127.0.0.1", port(ADMIN, at), timeout=200)
    try:
        content = None if body is None else json.dumps(body)
        connection.request(method, "/v1/" + path, content, {"Content-Type": "application/json"})
        response = connection.getresponse()
        return response.status, json.loads(response.read() or "{}")
    except (OSError, http.client.HTTPException, ValueError) as e:
        return 0, {"detail": repr(e)}
    finally:
        connection.close()


def do(method, path, body=None):
    status, answer = api(method, path, body)
    if not 200 <= status < 300:
        raise ConnectionError(f"{method} {path}: {status} {answer.get('detail')}")
    return answer


def create(name, size, **properties):
    """Makes a volume that all hosts may use, and gives its target."""
    return do("POST", "volumes", {"name": name, "sizeBytes": size, "open": True, **properties})["target"]


def snapshots(volume):
    return [each["name"] for each in do("GET", f"snapshots?volume={volume}&sizes=false")["snapshots"]]


def alerts():
    return sorted({each["name"] for each in do("GET", "alerts")["alerts"]})


def is_whole(volume):
    return do("GET", "volumes/" + volume)["redundancy"]["state"] in ("whole", "single-copy")


def scrub():
    """Checks all blocks and compares all copies; gives each server's findings."""

    def at_rest():
        state = do("GET", "scrub")
        return (
            not state["missing"]
            and all(each["state"] == "idle" for each in state["servers"])
            and state["servers"]
        )

    do("POST", "scrub", {"bytesPerSecond": 64 * GiB})
    return until(at_rest, 180, "a scrub")
