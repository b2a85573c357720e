"""Machines in network namespaces, for lost-leader and machine-life."""
import contextlib
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

BENCH = Path(__file__).resolve().parent
GROUP_PORTAL = "192.0.2.100"
URL = "iscsi://{}/iqn.2026-11.io.sandrift:data/0"


def shell(script):
    subprocess.run(["bash", "-ec", script], check=True)


def eventually(what, condition, seconds=300):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if result := condition():
                return result
        except OSError:
            pass
        time.sleep(1)
    sys.exit(f"FAILED: {what} within {seconds} s")


class Machine:
    """A network namespace on the bridge, with its own host name and directories."""

    def __init__(self, name, address, home):
        self.name, self.address, self.home = name, address, home
        self.cluster = Path(name, "cluster").resolve()
        self.variables = dict(os.environ, SANDRIFT_CLUSTER_DIR=str(self.cluster), SANDRIFT_DATA_DIR=str(Path(name, "data").resolve()))
        shell(f"""ip netns add {name}; ip link add to-{name} up master br0 type veth peer name eth0 netns {name}
            ip -n {name} address add {address}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up""")

    def command(self, *arguments):
        return ["ip", "netns", "exec", self.name, "unshare", "--uts", "sh", "-ec", 'hostname "$0"; exec "$@"',
                self.name, self.home / "bin/sandrift", *arguments]

    def sandrift(self, *arguments, stdin=""):
        done = subprocess.run(self.command(*arguments), env=self.variables, input=stdin, text=True, capture_output=True)
        if done.returncode:
            sys.exit(f"FAILED: sandrift {' '.join(arguments)} on {self.name}:\n{done.stderr}")
        return done.stdout

    def get(self, path):
        token = (self.cluster / "admin-token").read_text().strip()
        request = urllib.request.Request(f"https://{self.address}:8480/v1/{path}", headers={"Authorization": f"Bearer {token}"})
        tls = ssl.create_default_context(cafile=self.cluster / "authority.pem")
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        return json.load(direct.open(request, timeout=20))

    def signal(self, number):
        for pid in subprocess.check_output(["ip", "netns", "pids", self.name], text=True).split():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), number)

    def sessions(self):
        return (self.cluster / "server.log").read_text().count("Registered as")

    def fail(self, fault):
        if fault == "unplug":
            shell(f"ip link set to-{self.name} nomaster")
        else:
            self.signal(signal.SIGKILL if fault == "kill" else signal.SIGSTOP)

    def come_back(self, fault):
        if fault == "unplug":
            shell(f"ip link set to-{self.name} master br0")
        elif fault == "hang":
            self.signal(signal.SIGCONT)
        else:
            self.start("zookeeper")
            self.start("server")

    def start(self, service):
        with open(self.cluster / f"{service}.log", "a") as log:
            process = subprocess.Popen(self.command(service, "--cluster-dir", self.cluster), env=self.variables, stdout=log, stderr=log)
        (self.cluster / f"{service}.pid").write_text(str(process.pid))
        return process


def add_options(parser):
    parser.add_argument("--package", type=Path, help="a .deb file to run, instead of this checkout's build")
    parser.add_argument("--logs", type=Path, help="a directory that gets the machines' logs")


@contextlib.contextmanager
def network(names, options):
    """Yields a machine for each name. Starts the script again in namespaces of its own, so that all processes end with it."""
    if os.getpid() != 1:
        os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child", sys.executable, "-u", *sys.argv])
    signal.signal(signal.SIGTERM, lambda *unused: sys.exit(1))
    package, logs = (path and path.resolve() for path in (options.package, options.logs))
    work = tempfile.mkdtemp(prefix="sandrift-bench.")
    os.chdir(work)
    machines = []
    try:
        if package:
            subprocess.run(["dpkg-deb", "--extract", package, "package"], check=True)
        else:
            shutil.copytree(BENCH.parent / "src/dist/bin", "package/usr/share/sandrift/bin")
            shutil.copytree(BENCH.parent / "target/sandrift/lib", "package/usr/share/sandrift/lib")
        shell("""mount -t tmpfs run /run; ip link set lo up
            ip link add br0 address 02:00:00:00:00:01 up type bridge; ip address add 192.0.2.1/24 dev br0""")
        home = Path("package/usr/share/sandrift").resolve()
        machines += [Machine(name, f"192.0.2.{11 + index}", home) for index, name in enumerate(names)]
        yield machines
    finally:
        for machine in machines:
            machine.signal(signal.SIGKILL)
            for log in machine.cluster.glob("*.log") if logs else ():
                logs.mkdir(parents=True, exist_ok=True)
                shutil.copy(log, logs / f"{machine.name}-{log.name}")
        shutil.rmtree(work, ignore_errors=True)
