"""Machines in network namespaces, for gain, lost-leader and machine-life."""
import contextlib
import http.client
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

LIB = Path(__file__).resolve().parent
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
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(0.5)
    sys.exit(f"FAILED: {what} within {seconds} s")


class Machine:
    """A network namespace on the bridge, with its own host name and directories."""

    def __init__(self, name, address, home):
        self.name, self.address, self.home = name, address, home
        self.cluster, self.data, self.disks = (Path(name, part).resolve() for part in ("cluster", "data", "disks"))
        self.variables = dict(os.environ, SANDRIFT_CLUSTER_DIR=str(self.cluster), SANDRIFT_DATA_DIR=str(self.data),
                              SANDRIFT_STORE_DISKS=str(self.disks))
        shell(f"""ip netns add {name}; ip link add to-{name} up master br0 type veth peer name eth0 netns {name}
            ip -n {name} address add {address}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up""")

    def command(self, *arguments):
        return ["ip", "netns", "exec", self.name, "unshare", "--uts", "sh", "-ec", 'hostname "$0"; exec "$@"',
                self.name, self.home / "bin/sandrift", *arguments]

    def sandrift(self, *arguments, stdin="", exit_code=0):
        """Returns the command's output, or its message if it is expected to fail."""
        done = subprocess.run(self.command(*arguments), env=self.variables, input=stdin, text=True, capture_output=True)
        if done.returncode != exit_code:
            sys.exit(f"FAILED: sandrift {' '.join(map(str, arguments))} on {self.name} ended with {done.returncode}:\n{done.stderr}")
        return done.stderr if exit_code else done.stdout

    def join(self, member, *options):
        return self.sandrift("cluster", "join", "-", *options, stdin=member.sandrift("cluster", "token"))

    def get(self, path):
        return self.call(path, None)

    def post(self, path, body):
        return self.call(path, json.dumps(body).encode())

    def call(self, path, data):
        headers = {"Authorization": f"Bearer {(self.cluster / 'admin-token').read_text().strip()}", "Content-Type": "application/json"}
        request = urllib.request.Request(f"https://{self.address}:8480/v1/{path}", data, headers)
        tls = ssl.create_default_context(cafile=self.cluster / "authority.pem")
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        return json.load(direct.open(request, timeout=30))

    def mount_disk(self, name, size="1G", device=None):
        """Mounts a new file system on a loop device, which goes away with the script. Returns the mount point."""
        mount, image = self.disks / name, Path(self.name, f"{name}.img")
        shell(f"""mkdir -p {mount}; mkfs.ext4 -qF -m0 -E lazy_itable_init=0,lazy_journal_init=0 {image} {size} >/dev/null
            mount -o loop{f"={device}" if device else ""} {image} {mount}""")
        return mount

    def pids(self):
        return [int(pid) for pid in subprocess.check_output(["ip", "netns", "pids", self.name], text=True).split()]

    def signal(self, number):
        for pid in self.pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def switch_off(self):
        """Kills all of the machine's processes, also those that are started meanwhile."""
        while self.pids():
            self.signal(signal.SIGKILL)
            time.sleep(0.05)

    def switch_on(self):
        self.start("zookeeper")
        self.start("server")

    def erase(self):
        self.switch_off()
        for mount in self.disks.glob("*"):
            subprocess.run(["umount", "--lazy", "--quiet", mount])
        shutil.rmtree(self.name, ignore_errors=True)

    def sessions(self):
        return (self.cluster / "server.log").read_text().count("Registered as")

    def fail(self, fault):
        if fault == "unplug":
            shell(f"ip link set to-{self.name} nomaster")
        elif fault == "hang":
            self.signal(signal.SIGSTOP)
        else:
            self.switch_off()

    def come_back(self, fault):
        if fault == "unplug":
            shell(f"ip link set to-{self.name} master br0")
        elif fault == "hang":
            self.signal(signal.SIGCONT)
        else:
            self.switch_on()

    def start(self, service):
        with open(self.cluster / f"{service}.log", "a") as log:
            process = subprocess.Popen(self.command(service, "--cluster-dir", self.cluster), env=self.variables,
                                       stdout=log, stderr=log, start_new_session=True)
        (self.cluster / f"{service}.pid").write_text(str(process.pid))
        return process


def build_cluster(machines, *init_options):
    """Types what the manual says, on machines with two disks each. Creates the volume 'data', and prints how long each step takes."""
    def step(what, command):
        start = time.monotonic()
        command()
        print(f"{time.monotonic() - start:5.1f} s  {what}")

    first = machines[0]
    disks = {machine: [machine.mount_disk(name) for name in ("d1", "d2")] for machine in machines}
    step("init", lambda: first.sandrift("cluster", "init", "--address", first.address, "--group-portal", GROUP_PORTAL, *init_options))
    for machine in machines[1:]:
        step(f"token, and join on {machine.name}", lambda: machine.join(first))
    for machine in machines:
        step(f"disk add on {machine.name}", lambda: machine.sandrift("disk", "add", *disks[machine]))
    step("volume create", lambda: first.sandrift("volume", "create", "data", "--size", "64MiB", "--partitions", "6", "--open"))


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
            shutil.copytree(LIB.parents[1] / "src/dist/bin", "package/usr/share/sandrift/bin")
            shutil.copytree(LIB.parents[1] / "target/sandrift/lib", "package/usr/share/sandrift/lib")
        # Java names its files of statistics by process id, and those repeat in this namespace.
        shell("""mount -t tmpfs run /run; mkdir -p /tmp/hsperfdata_root; mount -t tmpfs -o mode=755 java /tmp/hsperfdata_root
            mount --make-rshared /; ip link set lo up
            ip link add br0 address 02:00:00:00:00:01 up type bridge; ip address add 192.0.2.1/24 dev br0""")
        home = Path("package/usr/share/sandrift").resolve()
        subprocess.run([home / "bin/archive-classes"], check=True)  # as installing the package does
        machines += [Machine(name, f"192.0.2.{11 + index}", home) for index, name in enumerate(names)]
        yield machines
    finally:
        for machine in machines:
            for log in machine.cluster.glob("*.log") if logs else ():
                logs.mkdir(parents=True, exist_ok=True)
                shutil.copy(log, logs / f"{machine.name}-{log.name}")
            machine.erase()
        shutil.rmtree(work, ignore_errors=True)
