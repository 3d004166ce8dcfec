"""A cluster of `lockstep demo` with accounts, and what its first data node uses."""

import json
import os
import re
import signal
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .connection import Connection
from .processes import RUN_SECONDS, output, running
from .run import Failure

PORT_OFFSET = 19900
GATEWAY_PORT = 8080 + PORT_OFFSET
METRICS_PORT = 7201 + PORT_OFFSET
# The metric tells of the last step of the index, and an unused index takes a step only every 10 s.
INDEX_STEP_SECONDS = 12
INDEX_IS_CURRENT = re.compile(rb"^lockstep_search_index_behind(\{.*\})? 0(\.0)?$", re.MULTILINE)


@dataclass(frozen=True)
class Demo:
    program: Path
    home: Path
    data_nodes: int
    # It stops the data nodes that were restarted.
    stack: ExitStack

    def command(self, *words: object, codes: Sequence[int] = (0,)) -> str:
        """The output of a command for operators."""
        return output(self.program, *words, "--config", self.home / "config/node-1.toml", codes=codes)

    def import_slack(self, export: Path, messages: int) -> None:
        new = json.loads(self.command("import", "slack", export, "--json"))["new"]
        if new != messages:
            raise Failure(f"the import has stored {new} of {messages} messages")

    def pid(self, node: int) -> int:
        return int((self.home / f"node-{node}/pid").read_text())

    def view(self) -> dict[str, Any]:
        return json.loads(self.command("status", "--json", codes=(0, 1, 2))).get("view") or {}

    def node(self, is_primary: bool) -> int:
        """Returns the id of the primary, or of a secondary."""
        view = self.view()
        return min(node for node in view["replicas"] if (node == view["primary"]) == is_primary)

    def kill(self, node: int) -> None:
        os.kill(self.pid(node), signal.SIGKILL)

    def restart(self, node: int) -> None:
        """Starts a killed data node, and waits until it is in the view. After a second crash, its probation takes 30 s."""

        def is_whole() -> bool:
            if process.poll() is not None:
                raise Failure(f"data node {node} has exited:\n{log.read_text()}")
            return len(self.view().get("replicas", [])) == self.data_nodes

        log = self.home / f"node-{node}/log"
        files = [f"--config={self.home}/config/node-{node}.toml", f"--pid-file={log.with_name('pid')}"]
        file = self.stack.enter_context(log.open("a"))
        process = self.stack.enter_context(running([self.program, "node", *files], file, stderr=file))
        wait_for(f"data node {node}", is_whole)

    def wait_for_index(self) -> None:
        time.sleep(INDEX_STEP_SECONDS)
        wait_for("the search index", lambda: is_index_current(METRICS_PORT))

    def memory_mib(self) -> float:
        return int(Path(f"/proc/{self.pid(1)}/status").read_text().partition("VmRSS:")[2].split()[0]) / 1024

    def disk_mib(self, folder: str = "") -> float:
        """Of the data directory, or of a folder in it. The reserve holds no data, and does not count."""
        blocks = 0
        for path in (self.home / "node-1/data" / folder).rglob("*"):
            with suppress(FileNotFoundError):
                blocks += 0 if path.name == "RESERVE" else path.stat().st_blocks
        return blocks * 512 / 2**20


@contextmanager
def serving(program: Path, folder: Path, data_nodes: int = 1) -> Iterator[Demo]:
    home = folder / "demo"
    log = folder / "demo.log"
    options = [f"--dir={home}", f"--data-nodes={data_nodes}", f"--port-offset={PORT_OFFSET}", "--accounts"]
    # One client in a loop exceeds the usual limit. Its requests are still counted.
    env = {"LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX": "1000000"}

    with log.open("w") as file, running([program, "demo", *options], file, env) as process, ExitStack() as stack:
        wait_for("the demo", lambda: process.poll() is not None or "Lockstep serves" in log.read_text())
        if process.poll() is not None:
            raise Failure(f"the demo has ended:\n{log.read_text()}")
        yield Demo(program, home, data_nodes, stack)


def is_index_current(metrics_port: int) -> bool:
    with closing(Connection(metrics_port)) as connection:
        return bool(INDEX_IS_CURRENT.search(connection.get("/metrics")[1]))


def wait_for(what: str, is_ready: Callable[[], bool]) -> None:
    deadline = time.monotonic() + RUN_SECONDS
    while not is_ready():
        if time.monotonic() > deadline:
            raise Failure(f"{what} is not ready after {RUN_SECONDS} s")
        time.sleep(0.2)
