"""Starts and stops servers, and measures what they use."""

import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

Figures = dict[str, object]

TOOLS = Path(os.environ.get("PEERS_TOOLS", "target/peers"))
START_SECONDS = 180
STOP_SECONDS = 30


def say(progress: str) -> None:
    print(f"--- {time.strftime('%T')} {progress}", file=sys.stderr)


@contextmanager
def directory(kept: Path | None) -> Iterator[Path]:
    """The given directory, or else a temporary one that the user postgres can enter."""
    if kept:
        kept.mkdir(parents=True, exist_ok=True)
        yield kept.resolve()
        return
    with tempfile.TemporaryDirectory(prefix="peers.", dir=os.environ.get("PEERS_DIR", "/var/tmp")) as name:
        Path(name).chmod(0o755)
        yield Path(name).resolve()


@contextmanager
def server(
    command: Sequence[str | Path],
    log: Path,
    is_ready: Callable[[], bool],
    *,
    env: Mapping[str, str] | None = None,
    user: str | None = None,
    stop: signal.Signals = signal.SIGTERM,
) -> Iterator[int]:
    """Runs a server in the directory of its log, and yields its process id once it is ready."""
    with log.open("w") as output:
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            cwd=log.parent,
            env={**os.environ, **(env or {})},
            user=user,
            process_group=0,
        )
    try:
        deadline = time.monotonic() + START_SECONDS
        while not is_ready():
            if process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"{command[0]} did not start:\n{log.read_text()[-2000:]}")
            time.sleep(0.1)
        yield process.pid
    finally:
        process.send_signal(stop)
        try:
            process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            for pid in _family([process.pid]):
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            process.wait()


def _family(roots: Iterable[int]) -> dict[int, list[str]]:
    """These processes and their descendants, each with the fields of its `stat` that follow the name."""
    stats = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            stats[int(name)] = Path(f"/proc/{name}/stat").read_text().rpartition(")")[2].split()
    family, waiting = {}, list(roots)
    while waiting:
        parent = waiting.pop()
        family[parent] = stats[parent]
        waiting += [pid for pid, fields in stats.items() if int(fields[1]) == parent]
    return family


def cpu_seconds(*roots: int) -> float:
    """The CPU time of these processes and their descendants, also of those that have ended."""
    ticks = sum(int(field) for fields in _family(roots).values() for field in fields[11:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def memory_mib(*roots: int, kind: str = "Pss") -> float:
    """The memory of these processes and their descendants. Shared pages count once."""
    kib = 0
    for pid in _family(roots):
        with suppress(OSError):
            lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
            kib += sum(int(line.split()[1]) for line in lines if line.startswith(f"{kind}:"))
    return round(kib / 1024, 1)


def disk_mib(folder: Path) -> float:
    size = 0
    for path in folder.rglob("*"):
        with suppress(FileNotFoundError):
            size += 0 if path.name == "RESERVE" else path.stat().st_size  # The reserve holds no data.
    return round(size / 2**20, 1)
