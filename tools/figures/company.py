"""The parts `team` and `company`, by `lockstep bench --company`.

A refused request is a figure, or the page would show only lucky runs. Any other fault fails the part.
"""

import json
from typing import Any

from .page import duration, number, table
from .processes import output
from .run import Failure, Run

COSTS = {
    "new_page": "opening the web app in a new browser",
    "returning_page": "opening it again",
    "reconnection": "a reconnection",
    "delivery": "a delivery",
    "read_position": "a read position",
}
# The row, and its phase, times and percentile in the report.
TIMES = [
    ("opening the web app, 167 users a second, p99", "arrival", "open the page", "p99_ms"),
    ("delivery to the last member, p50", "talk", "to the last member", "p50_ms"),
    ("delivery to the last member, p99", "talk", "to the last member", "p99_ms"),
    ("a post to everybody", "talk", "to everybody", "max_ms"),
    ("a gateway dies: until all have reconnected", "a gateway dies", "follow again", "max_ms"),
    ("the primary dies: the slowest post", "the primary dies", "post", "max_ms"),
]
# This answer is a place in the queue of arrivals, and no fault.
WAIT = "429 wait_your_turn"
BENCH_SECONDS = 1800


def small(run: Run) -> str:
    report = _bench(run, 200, "--parts=talk")
    talk = _phases(report)["talk"]
    rows = [
        *_usage(talk),
        ["delivery to the last member, p99", _time(talk, "to the last member", "p99_ms")],
        ["refused requests", _refused(report)],
    ]
    return table([f"{report['people']} people", "figure"], rows)


def large(run: Run) -> str:
    report = _bench(run, 10_000)
    phases = _phases(report)
    rows = [
        *([title, _time(phases[phase], name, key)] for title, phase, name, key in TIMES),
        ["all arrive at once: until all are connected", duration(phases["rush"]["seconds"] * 1000)],
        ["posts meanwhile: p99", _time(phases["rush"], "post", "p99_ms")],
        ["refused requests, which can be retried", number(_refused(report))],
        *_usage(phases["talk"]),
    ]
    costs = [[title, f"{number(report['costs'][name]['net_us'])} µs"] for name, title in COSTS.items()]
    head = [f"{report['people']:,} people", "figure"]
    return f"{table(head, rows)}\n\n{table(['work', 'CPU time of all processes'], costs)}"


def _bench(run: Run, people: int, *options: str) -> Any:
    size = ["--company=40", "--seconds=2", "--rate=20"] if run.is_quick else [f"--company={people}", "--seconds=30"]
    command = [run.program, "bench", *size, *options, f"--dir={run.company_folder}", "--json"]
    printed = output(*command, limit_s=BENCH_SECONDS, codes=(0, 1))
    if not printed:
        raise Failure("the benchmark has printed no report")

    report = json.loads(printed)
    check(report)
    return report


def check(report: Any) -> None:
    refusals = {name for phase in report["phases"] for name in phase["refusals"]}
    if faults := [fault for fault in report["faults"] if not any(name in fault for name in refusals)]:
        raise Failure(f"the benchmark has found faults: {'; '.join(faults)}")
    if unfinished := [phase["name"] for phase in report["phases"] if phase["unfinished"]]:
        raise Failure(f"the benchmark has given up in: {', '.join(unfinished)}")


def _phases(report: Any) -> dict[str, Any]:
    return {phase["name"]: phase for phase in report["phases"]}


def _refused(report: Any) -> int:
    return sum(count for phase in report["phases"] for name, count in phase["refusals"].items() if name != WAIT)


def _time(phase: Any, name: str, key: str) -> str:
    return duration(phase["times"][name][key])


def _usage(talk: Any) -> list[list[str]]:
    rows = []
    for title, prefix in [("the busiest gateway", "gateway-"), ("the busiest data node", "node-")]:
        usages = [usage for name, usage in talk["processes"].items() if name.startswith(prefix)]
        rows.append((title, max(usages, key=lambda usage: usage["cores"])))
    rows.append(("all five processes", talk["servers"]))
    return [[title, f"{number(one['cores'])} cores, up to {one['peak_mib']:,} MiB"] for title, one in rows]
