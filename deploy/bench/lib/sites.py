"""Clusters on loopback whose servers can all be replaced, since ZooKeeper is a process of its own."""

import contextlib
import json
import os
import socket
import subprocess
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from lib.programs import SANDRIFT, fail, java, run, until

# Below the ports of outgoing connections, which could take that of a stopped server.
PORTS = iter(range(10000 + os.getpid() % 200 * 100, 32000))


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def free_port() -> int:
    for port in PORTS:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    fail("no port is free")


class Server:
    """A server with added disks, which keeps its addresses when it restarts."""

    def __init__(self, site: "Site", name: str) -> None:
        self.site, self.name, self.home = site, name, site.home / name
        self.admin, self.portal, self.peer = (f"127.0.0.1:{free_port()}" for _ in range(3))
        self.disks: list[str] = []
        self.start()

    def start(self) -> None:
        settings = {
            "server-id": self.name,
            "data-dir": self.home / "data",
            "store-disks": self.home / "disks",
            "portals": self.portal,
            "admin-address": self.admin,
            "peer-address": self.peer,
            "zookeeper-connect": self.site.zookeeper,
            "access-open": "true",
            "admin-require-token": "false",
        }
        options = [f"--{name}={value}" for name, value in settings.items()]
        self.process = self.site.spawn(self.name, [SANDRIFT, "server", *options])
        until(f"the start of {self.name}", self.is_ready, pause=0.05)

    def is_ready(self) -> bool:
        if self.process.poll() is not None:
            fail(f"{self.name} has ended: {(self.site.home / f'{self.name}.log').read_text()[-2000:]}")
        with (
            contextlib.suppress(OSError),
            urllib.request.urlopen(f"http://{self.admin}/health/ready", timeout=10),
        ):
            return True
        return False

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def ask(self, path: str, body: object = None, method: str | None = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json"}
        request = urllib.request.Request(f"http://{self.admin}/v1/{path}", data, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=300) as answer:
                return json.loads(answer.read() or "null")
        except urllib.error.HTTPError as refusal:
            fail(f"{request.get_method()} {path}: {refusal.read().decode()}")

    def command(self, *words: str) -> str:
        return run(SANDRIFT, *words, f"--admin={self.admin}")

    def add_disk(self) -> None:
        self.disks.append(f"d{len(list(self.home.glob('disks/d*'))) + 1}")
        path = self.home / "disks" / self.disks[-1]
        path.mkdir(parents=True)
        self.ask("disks", {"server": self.name, "paths": [str(path)], "directory": True})

    def processor_seconds(self) -> float:
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class Site(contextlib.ExitStack):
    """A cluster. Leaving it ends all its processes."""

    def __init__(self, home: Path) -> None:
        super().__init__()
        self.home, self.port = home, free_port()
        self.zookeeper = f"127.0.0.1:{self.port}"
        self.servers: list[Server] = []

    def start(self, *names: str) -> None:
        self.home.mkdir()
        settings = self.home / "zoo.cfg"
        settings.write_text(
            f"dataDir={self.home}/zookeeper\nclientPort={self.port}\nclientPortAddress=127.0.0.1\n"
            "tickTime=1000\nadmin.enableServer=false\n"
        )
        self.spawn("zookeeper", java("org.apache.zookeeper.server.ZooKeeperServerMain", str(settings)))
        until("ZooKeeper", lambda: is_listening(self.port))
        for name in names:
            self.add_server(name)

    def spawn(self, name: str, command: list[str]) -> subprocess.Popen[bytes]:
        with (self.home / f"{name}.log").open("a") as log:
            process = self.enter_context(subprocess.Popen(command, stdout=log, stderr=subprocess.STDOUT))
        self.callback(process.kill)
        return process

    def add_server(self, name: str) -> None:
        server = Server(self, name)
        server.add_disk()
        server.add_disk()
        server.ask(f"disks/{name}/data-dir/drain", {})
        self.servers.append(server)

    def ask(self, path: str, body: object = None, method: str | None = None) -> Any:
        return self.servers[0].ask(path, body, method)

    def processor_seconds(self) -> float:
        return sum(server.processor_seconds() for server in self.servers)
