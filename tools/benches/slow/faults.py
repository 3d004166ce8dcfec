"""The faults, and the rows of the table. A fault hits both systems at once."""

import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from .disk import Disk
from .network import MACHINES, Network
from .systems import CALL_ERRORS, CLIENT, System


@dataclass(frozen=True)
class Stage:
    network: Network
    disks: dict[int, Disk]
    systems: list[System]
    # Set when the faults must end.
    end: threading.Event


# Runs until the end, and then takes the fault back.
Fault = Callable[[Stage, int], None]


def loss(share: float, after_s: float = 0) -> Fault:
    def run(stage: Stage, machine: int) -> None:
        stage.end.wait(after_s)
        stage.network.loss[machine] = share
        stage.end.wait()
        stage.network.loss[machine] = 0

    return run


def far(round_trip_s: float) -> Fault:
    def run(stage: Stage, machine: int) -> None:
        stage.network.round_trip_s[machine] = round_trip_s
        stage.end.wait()
        stage.network.round_trip_s[machine] = 0

    return run


def uploads(bits_per_s: float) -> Fault:
    """Three people upload 10 MiB each, again and again, over links with this rate."""

    def upload(stage: Stage) -> None:
        while not stage.end.is_set():
            try:
                stage.systems[0].call("/v1/channels/busy/files?name=noise", os.urandom(10 << 20))
            except CALL_ERRORS as error:
                print(f"upload: {error!r}", file=sys.stderr)
                stage.end.wait(1)

    def run(stage: Stage, _: int) -> None:
        for machine in MACHINES:
            stage.network.bits_per_s[machine] = bits_per_s
        with ThreadPoolExecutor() as pool:
            for _ in range(3):
                pool.submit(upload, stage)
            stage.end.wait()
            for machine in MACHINES:
                stage.network.bits_per_s[machine] = 0

    return run


def slow_flushes(stage: Stage, machine: int) -> None:
    stage.disks[machine].flush_s = 0.2
    stage.end.wait()
    stage.disks[machine].flush_s = 0


def hangs(lasts_s: float) -> Fault:
    def run(stage: Stage, machine: int) -> None:
        while not stage.end.is_set():
            stage.disks[machine].hangs_until = time.monotonic() + lasts_s
            stage.end.wait(10)

    return run


def freezes(stage: Stage, machine: int) -> None:
    while not stage.end.is_set():
        for number, pause_s in [(signal.SIGSTOP, 3), (signal.SIGCONT, 7)]:
            for system in stage.systems:
                system.signal(machine, number)
            stage.end.wait(pause_s)


def crashes(every_s: float) -> Fault:
    def run(stage: Stage, machine: int) -> None:
        while not stage.end.is_set():
            for system in stage.systems:
                system.crash(machine)
            stage.end.wait(1)
            for system in stage.systems:
                system.restart(machine)
            stage.end.wait(every_s - 1)

    return run


@dataclass(frozen=True)
class Row:
    name: str
    faults: list[tuple[Fault, int]]
    post_every_s: float = 0.05
    data_nodes: tuple[int, ...] = tuple(MACHINES)


SLOW: dict[str, Fault] = {
    "loss": loss(0.05),
    "delay": far(0.3),
    "flush": slow_flushes,
    "hang-1.5": hangs(1.5),
    "hang-2": hangs(2),
    "freeze": freezes,
}
ROLES = {"backup": 1, "primary": 3}
SINGLE = [(f"{role}-{name}", fault, machine) for role, machine in ROLES.items() for name, fault in SLOW.items()]

ROWS = [
    *(Row(name, [(fault, machine)]) for name, fault, machine in SINGLE),
    *(Row(f"crash-{every_s}", [(crashes(every_s), 3)]) for every_s in (5, 40)),
    *(Row(f"rare-{name}", [(fault, machine)], post_every_s=4) for name, fault, machine in SINGLE),
    Row("aside-then-primary-dies", [(freezes, 1), (loss(1, after_s=21), 3)]),
    Row("aside-then-backup-dies", [(far(0.3), 3), (loss(1, after_s=21), 1)]),
    *(Row(f"all-{name}", [(SLOW[name], machine) for machine in MACHINES]) for name in ("flush", "loss")),
    *(Row(f"two-{name}", [(SLOW[name], 3)], data_nodes=(2, 3)) for name in ("flush", "loss")),
    *(Row(f"far-{role}", [(far(0.08), machine)]) for role, machine in ROLES.items()),
    *(Row(f"uploads-{mbit}", [(uploads(mbit * 1e6), CLIENT)]) for mbit in (20, 5)),
    Row("three-sites", [(far(0.08), machine) for machine in MACHINES]),
]
