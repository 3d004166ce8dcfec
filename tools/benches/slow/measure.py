"""Measures one row of the table."""

import argparse
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from pathlib import Path

from .disk import Disk
from .faults import ROWS, Row, Stage
from .network import MACHINES, three_machines
from .systems import CALL_ERRORS, CLIENT, Etcd, Lockstep, System, wait_until

# The highest node asks to take over only every 30 s, and one request may fail.
START_S = 100
BEFORE_S = 8
ADAPT_S = 15
READ_EVERY_S = 0.2
HEAD = (
    "| row | p99 before | posts | reads | longest post | failed | views | first at | takeovers | named | whole after | check "
    "| etcd: posts | etcd: failed | elections |"
)


@dataclass
class Samples:
    """When each call was due, counted from the start of the fault, and how long it took. None if it failed."""

    calls: list[tuple[float, float | None]] = field(default_factory=list)

    def add(self, start: float, due_s: float, call: Callable[[], None]) -> None:
        try:
            call()
            self.calls.append((due_s, time.monotonic() - start - due_s))
        except CALL_ERRORS as error:
            print(f"at {due_s:.1f} s: {error!r}", file=sys.stderr)
            self.calls.append((due_s, None))

    def ms(self, share: float, first_s: float = ADAPT_S, last_s: float = float("inf")) -> str:
        times = sorted(took for due_s, took in self.calls if first_s <= due_s < last_s and took is not None)
        return f"{times[min(int(share * len(times)), len(times) - 1)] * 1000:.0f}" if times else "-"

    def spread(self) -> str:
        return f"{self.ms(0.5)} / {self.ms(0.99)}"

    def failed(self) -> int:
        return sum(took is None for _, took in self.calls)


def load(system: System, row: Row, start: float, seconds: int) -> tuple[Samples, Samples]:
    """Calls are due at fixed times, however long the earlier ones take."""
    posts, reads = Samples(), Samples()

    def times(every_s: float) -> list[float]:
        return [number * every_s - BEFORE_S for number in range(int((BEFORE_S + seconds) / every_s))]

    plan: list[tuple[float, Samples, Callable[[], None]]]
    plan = [(due_s, posts, partial(system.post, number)) for number, due_s in enumerate(times(row.post_every_s), 1)]
    plan += [(due_s + 0.013, reads, system.read) for due_s in times(max(READ_EVERY_S, row.post_every_s))]
    with ThreadPoolExecutor(400) as pool:
        for due_s, samples, call in sorted(plan, key=lambda planned: planned[0]):
            time.sleep(max(0.0, start + due_s - time.monotonic()))
            pool.submit(samples.add, start, due_s, call)
    return posts, reads


def named_as_slow(lockstep: Lockstep) -> str:
    nodes = lockstep.state().get("delays", [])
    return ", ".join(f"{node['node']}: {node['slow']['part']}" for node in nodes if node["slow"]) or "-"


def measure(row: Row, stage: Stage, lockstep: Lockstep, etcd: Etcd, options: argparse.Namespace) -> list[object]:
    view, term = lockstep.term(), etcd.term()
    lockstep.post(0)
    start, wall_start = time.monotonic() + BEFORE_S, time.time() + BEFORE_S
    with ThreadPoolExecutor(len(row.faults) + 2) as pool:
        loads = [pool.submit(load, system, row, start, options.seconds) for system in (lockstep, etcd)]
        try:
            time.sleep(BEFORE_S)
            faults = [pool.submit(fault, stage, machine) for fault, machine in row.faults]
            time.sleep(options.seconds)
            named, changes = named_as_slow(lockstep), lockstep.changes(view)
        finally:
            stage.end.set()
    for fault in faults:
        fault.result()
    (posts, reads), (puts, gets) = (running.result() for running in loads)
    whole_s = wait_until(lockstep.is_whole, options.return_seconds)
    for change in changes:
        print(f"{row.name}: {change['text']}", file=sys.stderr)
    first = f"{datetime.fromisoformat(changes[0]['at']).timestamp() - wall_start:.1f} s" if changes else "-"
    takeovers = sum(reason["kind"] == "took_over" for change in changes for reason in change["cause"]["reasons"])
    waits = [posts.ms(0.99, -BEFORE_S, -1), posts.spread(), reads.spread(), posts.ms(1, 0)]
    views = [len(changes), first, takeovers, named, "not yet" if whole_s is None else f"{whole_s:.0f} s"]
    peer = [puts.spread(), puts.failed() + gets.failed(), etcd.term() - term]
    return [*waits, posts.failed() + reads.failed(), *views, lockstep.check(), *peer]


def run(options: argparse.Namespace, name: str) -> str:
    row = next(row for row in ROWS if row.name == name)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.folder)))
        network = stack.enter_context(three_machines())
        network.enter(CLIENT)
        disks = {machine: Disk() for machine in MACHINES}
        lockstep = Lockstep(options.lockstep, folder, network, disks, row.data_nodes)
        etcd = Etcd(options.etcd, folder, network, disks)
        for system in (lockstep, etcd):
            stack.callback(system.stop)
            system.start()
        if any(wait_until(system.is_ready, START_S) is None for system in (lockstep, etcd)):
            logs = "\n".join(log.read_text()[-1000:] for log in sorted(folder.glob("*.log")))
            raise RuntimeError(f"a cluster has not started:\n{logs}")
        cells = measure(row, Stage(network, disks, [lockstep, etcd], threading.Event()), lockstep, etcd, options)
        return f"| {name} | {' | '.join(map(str, cells))} |"
