"""The parts `rates` and `failover`: Lockstep beside etcd and PostgreSQL, by `tools/benches/peers`."""

import json
from statistics import median
from typing import Any

from .page import number, spread, table
from .processes import BUILD_SECONDS, install, output
from .run import ROOT, Failure, Run, say

PEERS = ROOT / "tools/benches/peers"
COMPARE_SECONDS = 3600
SYSTEMS = {
    "lockstep": "**Lockstep**",
    "unkept": "**Lockstep**, uncached",
    "sockets": "**Lockstep**, 4 WebSockets",
    "etcd": "etcd",
    "postgres": "PostgreSQL",
}
# By kind, number of clients, and case.
WORKS = {
    ("post", 256, ""): "post, 256 clients",
    ("post", 64, ""): "post, 64 clients",
    ("post", 1, ""): "post, 1 client",
    ("post", 1, "after a burst"): "the same, right after a burst",
    ("star", 256, ""): "star, 256 clients",
    ("star", 64, ""): "star, 64 clients",
    ("newest", 64, ""): "newest 100, 64 clients",
    ("starred", 64, ""): "starred list of 100, 64 clients",
    ("one", 64, ""): "one message by id, 64 clients",
    ("one", 1, "slow flushes"): "the same, 1 client, flushes of 40 ms",
    ("one", 1, "slow flushes beside posts"): "the same, while others post",
}


def rates(run: Run) -> str:
    rounds, window_ms, channels = (1, 500, 10) if run.is_quick else (3, 4_000, 1_000)
    install("postgresql")
    figures = _compare(run, "rates", rounds, window_ms, channels)
    if idle := [one["target"] for one in figures if not one["ops_per_s"]]:
        raise Failure(f"{idle[0]} has answered no request in {window_ms} ms. Repeat the part while nothing else runs")

    rows = []
    for work, title in WORKS.items():
        of_work = [one for one in figures if (one["work"], one["clients"], one["case"]) == work]
        for place, (system, ones) in enumerate(_by_system(of_work).items()):
            medians = [number(median(one[key] for one in ones)) for key in ("p50_ms", "p99_ms", "server_cpu_s")]
            rows.append(["" if place else title, system, spread([one["ops_per_s"] for one in ones]), *medians])

    index_cpu_s = median(one["index_cpu_s"] for one in figures if one["index_cpu_s"] is not None)
    rows.append(["search indexing, per post", SYSTEMS["lockstep"], "", "", "", number(index_cpu_s)])

    head = ["work", "system", "requests/s", "p50 ms", "p99 ms", "server CPU ms/request"]
    sizes = f"Each system begins with {channels:,} channels of 300 messages."
    return f"{table(head, rows)}\n\nMedians of {rounds} rounds of {window_ms / 1000:g} s. {sizes}"


def failover(run: Run) -> str:
    systems = _by_system(_compare(run, "failover", 1 if run.is_quick else 5))
    rows = [[name, spread([one["failover_ms"] / 1000 for one in ones]), len(ones)] for name, ones in systems.items()]
    return table(["system", "seconds", "failovers"], rows)


def _compare(run: Run, *arguments: object) -> list[Any]:
    install("etcd-server", "protobuf-compiler", "libprotobuf-dev")
    say("builds the load generator")
    places = ["--manifest-path", PEERS / "load/Cargo.toml", "--target-dir", ROOT / "target/peers"]
    output("cargo", "build", "--quiet", "--release", "--locked", *places, limit_s=BUILD_SECONDS)

    lines = output(PEERS / "run.sh", run.program, run.folder, *arguments, limit_s=COMPARE_SECONDS).splitlines()
    return [json.loads(line) for line in lines]


def _by_system(figures: list[Any]) -> dict[str, list[Any]]:
    systems: dict[str, list[Any]] = {}
    for one in figures:
        systems.setdefault(SYSTEMS[one["target"]], []).append(one)
    return systems
