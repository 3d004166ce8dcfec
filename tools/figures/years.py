"""The part `years`: the chores of a team with ten years of history, on machines with 1 GiB, while somebody posts."""

import json
import os
import resource
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from . import history
from .cap import Cap, capped
from .connection import Connection, repeating
from .demo import INDEX_STEP_SECONDS, is_index_current, wait_for
from .page import duration, number, table
from .processes import BUILD_SECONDS, output, running
from .run import Failure, Run, say

PORT = 27_980


@dataclass(frozen=True)
class Machine:
    program: Path
    number: int
    folder: Path
    cap: Cap
    pid: int

    def command(self, *words: object) -> str:
        line = self.cap.around(self.program, *words, "--config", self.folder / "lockstep.toml")
        return output(*line, limit_s=BUILD_SECONDS)

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()
        if fields[0] == "Z":
            raise Failure(f"the server of machine {self.number} has ended")
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def wait_for_index(self) -> None:
        time.sleep(INDEX_STEP_SECONDS)
        wait_for("the search index", lambda: is_index_current(PORT + 10 * self.number + 1))


class Team:
    def __init__(self, run: Run, stack: ExitStack) -> None:
        self.run = run
        self.stack = stack
        self.machines: list[Machine] = []
        self.token = ""
        self.rows: list[list[str]] = []

    def start(self, *command: str) -> Machine:
        count = len(self.machines) + 1
        folder = self.run.folder / f"machine-{count}"
        log = folder.with_suffix(".log")
        port = PORT + 10 * count
        place = [f"--dir={folder}", f"--listen=127.0.0.1:{port}", f"--address=127.251.0.{count}"]
        env = {"LOCKSTEP__METRICS__LISTEN": f"127.0.0.1:{port + 1}", "LOCKSTEP__LOGGER__LEVEL": "warn"}

        cap = self.stack.enter_context(capped(folder.name, 1 << 30))
        line = cap.around(self.run.program, *command, *place, f"--peer-port={port + 2}")
        process = self.stack.enter_context(running(line, self.stack.enter_context(log.open("w")), env))
        machine = Machine(self.run.program, count, folder, cap, process.pid)
        self.machines.append(machine)

        last_word = "/invite#" if count == 1 else "Lockstep serves"
        wait_for("the server", lambda: machine.cpu_seconds() >= 0 and last_word in log.read_text())
        return machine

    def connect(self) -> closing[Connection]:
        return closing(Connection(PORT + 10, self.token))

    def cpu_seconds(self) -> float:
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return commands.ru_utime + commands.ru_stime + sum(machine.cpu_seconds() for machine in self.machines)

    @contextmanager
    def chore(self, name: str) -> Iterator[None]:
        """Adds a row. The CPU time includes that of the posts."""
        say(name)
        posts_s: list[float] = []
        heaps_mib: list[float] = []
        cpu_before = self.cpu_seconds()
        with self.connect() as connection:
            connection.put("/v1/channels/today")
        begun = time.monotonic()

        def post(connection: Connection) -> None:
            posts_s.append(connection.post("/v1/channels/today/messages", {"text": "still here"}))
            heaps_mib.extend(machine.cap.heap_mib() for machine in self.machines)

        with repeating(self.connect, 0.2, post):
            yield

        times = [f"{number(time.monotonic() - begun)} s", f"{number(self.cpu_seconds() - cpu_before)} s"]
        self.rows.append([name, *times, f"{number(max(heaps_mib))} MiB", duration(max(posts_s) * 1000)])
        say(", ".join(self.rows[-1]))


def measure(run: Run) -> str:
    messages = run.messages or (5_000 if run.is_quick else 5_000_000)
    export = run.folder / "export"
    history.generate(export, messages, 0.02 if run.is_quick else 1)
    os.sync()

    with ExitStack() as stack:
        team = Team(run, stack)
        first = team.start("serve")
        team.token = first.command("token", "create", "admin", "years")

        with team.chore("import from Slack"):
            new = json.loads(first.command("import", "slack", export, "--json"))["new"]
        if new != messages:
            raise Failure(f"the import has stored {new} of {messages} messages")
        with team.chore("finishing the search index"):
            first.wait_for_index()

        _copy_out(team, first)
        _join(team, first)
        vault_mib = sum(path.stat().st_size for path in (run.folder / "vault").rglob("*")) / 2**20
        sizes = f"The machine holds {number(_disk_mib(first.folder))} MiB, and one backup {number(vault_mib)} MiB."

    return f"{table([f'{messages:,} messages', 'time', 'CPU time', 'memory', 'slowest post'], team.rows)}\n\n{sizes}"


def _copy_out(team: Team, first: Machine) -> None:
    folder = team.run.folder
    for name, words in {
        "nightly backup": ["set", "backups", folder / "vault"],
        "export of one person": ["user", "export", "person7", folder / "person.zip"],
        "export of everything": ["export", "slack", folder / "all.zip", "--private"],
        "erasing one person": ["user", "erase", "person8", "--yes"],
        "erasing deleted data": ["erase"],
    }.items():
        with team.chore(name):
            first.command(*words)


def _join(team: Team, first: Machine) -> None:
    def search(connection: Connection) -> None:
        page = json.loads(connection.get(f"/v1/search?q={history.RARE_WORD}")[1])
        if len(page["messages"]) != history.RARE_HITS:
            raise Failure(f"a search during the join has found {len(page['messages'])} of {history.RARE_HITS} messages")

    def has_taken_over() -> bool:
        with team.connect() as connection, suppress(KeyError, TypeError):
            return json.loads(connection.get("/v1/cluster")[1])["view"]["primary"] == 2
        return False

    first.wait_for_index()
    code = json.loads(first.command("join-code", "--json"))["code"]
    with team.chore("a join, until the new machine leads"), repeating(team.connect, 1, search):
        second = team.start("join", code)
        wait_for("the takeover", has_taken_over)
        second.wait_for_index()


def _disk_mib(folder: Path) -> float:
    return int(output("du", "--summarize", "--exclude=RESERVE", "--block-size=1M", folder, codes=(0, 1)).split()[0])
