"""A closed cluster of `lockstep demo`."""

import argparse
import json
import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .processes import Figures, cpu_seconds, server

PORT_OFFSET = 19900
GATEWAY_PORT = 8080 + PORT_OFFSET
FIRST_METRICS_PORT = 7201 + PORT_OFFSET


@dataclass(frozen=True)
class Cluster:
    program: Path
    home: Path
    data_nodes: int
    pid: int

    def command(self, *words: str) -> str:
        """The output of a command for operators."""
        line = [str(self.program), *words, "--config", str(self.home / "config/node-1.toml")]
        result = subprocess.run(line, stdout=subprocess.PIPE, text=True, check=False)
        if result.returncode != 0:
            raise SystemExit(f"{' '.join(line)} ended with {result.returncode}:\n{result.stdout[:2000]}")
        return result.stdout.strip()

    def import_slack(self, export: Path) -> Figures:
        cpu, begun = cpu_seconds(self.pid), time.monotonic()
        report = json.loads(self.command("import", "slack", str(export), "--json"))
        return {
            "import_s": round(time.monotonic() - begun, 2),
            "server_cpu_s": round(cpu_seconds(self.pid) - cpu, 2),
            "report": {name: count for name, count in report.items() if count and isinstance(count, int)},
        }


def declare(parser: argparse.ArgumentParser) -> None:
    default = os.environ.get("LOCKSTEP", "target/dist/lockstep")
    parser.add_argument("--lockstep", type=Path, default=default, help="the program (%(default)s)")
    parser.add_argument("--data-nodes", type=int, default=3, help="of a new cluster (%(default)s)")


@contextmanager
def running(program: Path, parent: Path, data_nodes: int) -> Iterator[Cluster]:
    """Serves the cluster in `parent/lockstep`. One that exists keeps its number of data nodes."""
    program, home, log = program.resolve(), parent / "lockstep", parent / "lockstep.log"
    data_nodes = len(list(home.glob("node-*"))) or data_nodes
    options = [f"--dir={home}", f"--data-nodes={data_nodes}", f"--port-offset={PORT_OFFSET}", "--accounts"]
    # One client in a loop exceeds the usual limit. Its requests are still counted.
    env = {"LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX": "1000000"}
    with server([program, "demo", *options], log, lambda: "Lockstep serves" in log.read_text(), env=env) as pid:
        if f"with {data_nodes} of {data_nodes}" not in log.read_text():
            raise SystemExit(f"the cluster is not whole:\n{log.read_text()}")
        yield Cluster(program, home, data_nodes, pid)
