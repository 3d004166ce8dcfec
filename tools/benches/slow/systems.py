"""Lockstep and etcd on the three machines. Machine 3 leads at first, and the client is at machine 2."""

import base64
import http.client
import json
import secrets
import subprocess
import threading
import time
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from .disk import Disk
from .network import MACHINES, Network, address

CLIENT = 2
CALL_TIMEOUT_S = 30
CALL_ERRORS = (OSError, http.client.HTTPException)


def wait_until(is_done: Callable[[], bool], limit_s: float) -> float | None:
    """The time that it took, or None."""
    begun = time.monotonic()
    while time.monotonic() - begun < limit_s:
        with suppress(*CALL_ERRORS):
            if is_done():
                return time.monotonic() - begun
        time.sleep(0.25)
    return None


class System(ABC):
    port: int

    def __init__(self, program: Path, folder: Path, network: Network, disks: dict[int, Disk]) -> None:
        self.program = str(program)
        self.folder = folder
        self.network = network
        self.disks = disks
        # By machine. The first one of a machine holds the data.
        self.processes: dict[int, list[subprocess.Popen[bytes]]] = {}
        self.connections = threading.local()

    @abstractmethod
    def commands(self, machine: int) -> list[list[str]]: ...

    @abstractmethod
    def is_whole(self) -> bool: ...

    @abstractmethod
    def is_ready(self) -> bool: ...

    @abstractmethod
    def post(self, number: int) -> None: ...

    @abstractmethod
    def read(self) -> None: ...

    @abstractmethod
    def term(self) -> int:
        """The number of the view, or of the election."""

    def launch(self, machine: int, command: list[str]) -> subprocess.Popen[bytes]:
        with (self.folder / f"{type(self).__name__}-{machine}.log").open("ab") as log:
            return self.disks[machine].start(["ip", "netns", "exec", self.network.namespace(machine), *command], log)

    def start(self) -> None:
        for machine in MACHINES:
            self.processes[machine] = [self.launch(machine, command) for command in self.commands(machine)]

    def crash(self, machine: int) -> None:
        self.processes[machine][0].kill()
        self.processes[machine][0].wait()

    def restart(self, machine: int) -> None:
        self.processes[machine][0] = self.launch(machine, self.commands(machine)[0])

    def signal(self, machine: int, number: int) -> None:
        for process in self.processes[machine]:
            process.send_signal(number)

    def stop(self) -> None:
        for process in (process for processes in self.processes.values() for process in processes):
            process.kill()
            process.wait()

    def call(self, path: str, body: object = None) -> tuple[Any, http.client.HTTPMessage]:
        """Each thread keeps its connection while it is in use. No call is repeated."""
        connection, used_at = getattr(self.connections, "last", (None, 0.0))
        if connection is None or time.monotonic() - used_at > 2:
            connection = http.client.HTTPConnection(address(CLIENT), self.port, timeout=CALL_TIMEOUT_S)
        self.connections.last = (None, 0.0)
        method = "GET" if body is None else "POST"
        text = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        connection.request(method, path, text, {"Content-Type": "application/json", "Lockstep-User": "ada"})
        response = connection.getresponse()
        answer = response.read()
        self.connections.last = (connection, time.monotonic())
        if response.status >= 300:
            raise http.client.HTTPException(f"{response.status} {answer[:200]!r}")
        return json.loads(answer), response.headers


class Lockstep(System):
    port = 8080

    def __init__(self, program: Path, folder: Path, network: Network, disks: dict[int, Disk], nodes: tuple[int, ...]) -> None:
        super().__init__(program, folder, network, disks)
        # The machines with a data node.
        self.nodes = nodes
        self.copies: dict[int, int] = {}
        (folder / "secret").touch(0o600)
        (folder / "secret").write_text(secrets.token_hex(16))

    def commands(self, machine: int) -> list[list[str]]:
        host, config = address(machine), self.folder / f"{machine}.toml"
        seeds = json.dumps([f"{address(seed)}:7101" for seed in self.nodes])
        config.write_text(
            f'[node]\nid = {machine}\ndata_dir = "{self.folder}/node-{machine}"\nlisten = "{host}:7101"\n'
            f'[gateway]\nname = "gateway-{machine}"\nlisten = "{host}:{self.port}"\n'
            "allow_remote_without_accounts = true\n"
            f'[witness]\ndata_dir = "{self.folder}/witness-{machine}"\nlisten = "{host}:7102"\n'
            f'[cluster]\nseeds = {seeds}\nsecret_file = "{self.folder}/secret"\n'
            "allow_remote_without_tls = true\n"
        )
        roles = ["node", "gateway"] if machine in self.nodes else ["gateway"]
        return [[self.program, role, "--config", str(config)] for role in roles]

    def state(self) -> Any:
        return self.call("/v1/cluster")[0]

    def is_whole(self) -> bool:
        view = self.state()["view"]
        return view is not None and len(view["replicas"]) == len(view["witnesses"]) + 1 == len(self.nodes)

    def is_ready(self) -> bool:
        return self.is_whole() and self.state()["view"]["primary"] == 3

    def post(self, number: int) -> None:
        _, headers = self.call("/v1/channels/busy/messages", {"text": str(number)})
        self.copies[number] = int(headers["Lockstep-Copies"])

    def read(self) -> None:
        self.call("/v1/channels/busy/messages?limit=20")

    def term(self) -> int:
        return int(self.state()["view"]["number"])

    def changes(self, after: int) -> list[Any]:
        changes = self.call("/v1/cluster/changes?limit=1000")[0]["changes"]
        return [change for change in reversed(changes) if change["view"] > after]

    def check(self) -> str:
        """Reads all posts back."""
        stored: Counter[int] = Counter()
        before = ""
        while messages := self.call(f"/v1/channels/busy/messages?limit=1000{before}")[0]["messages"]:
            stored.update(int(message["text"]) for message in messages)
            before = f"&before={min(message['id'] for message in messages)}"
        counts = {
            "LOST": sum(number not in stored for number in self.copies),
            "DOUBLED": sum(count > 1 for count in stored.values()),
            "WITH ONE COPY": sum(copies < 2 for copies in self.copies.values()),
        }
        return ", ".join(f"{count} {name}" for name, count in counts.items() if count) or "ok"


class Etcd(System):
    port = 2379
    key = base64.b64encode(b"busy").decode()

    def commands(self, machine: int) -> list[list[str]]:
        host = address(machine)
        members = ",".join(f"m{member}=http://{address(member)}:2380" for member in MACHINES)
        urls = {
            "listen-peer": 2380,
            "initial-advertise-peer": 2380,
            "listen-client": self.port,
            "advertise-client": self.port,
        }
        flags = [f"--{name}-urls=http://{host}:{port}" for name, port in urls.items()]
        data = f"--data-dir={self.folder}/etcd-{machine}"
        return [[self.program, f"--name=m{machine}", data, f"--initial-cluster={members}", "--pre-vote", *flags]]

    def status(self) -> Any:
        return self.call("/v3/maintenance/status", {})[0]

    def is_whole(self) -> bool:
        return "leader" in self.status()

    def is_ready(self) -> bool:
        members = self.call("/v3/cluster/member/list", {})[0]["members"]
        wanted = next((member["ID"] for member in members if member.get("name") == "m3"), None)
        leader = next((member for member in members if member["ID"] == self.status().get("leader")), None)
        if leader is not None and wanted is not None and leader["ID"] != wanted:
            connection = http.client.HTTPConnection(address(int(leader["name"][1:])), self.port, timeout=5)
            connection.request("POST", "/v3/maintenance/transfer-leadership", json.dumps({"targetID": wanted}))
            connection.getresponse().read()
        return leader is not None and leader["ID"] == wanted

    def post(self, number: int) -> None:
        self.call("/v3/kv/put", {"key": self.key, "value": base64.b64encode(str(number).encode()).decode()})

    def read(self) -> None:
        self.call("/v3/kv/range", {"key": self.key})

    def term(self) -> int:
        return int(self.status()["raftTerm"])
