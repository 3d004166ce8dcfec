"""The long checks: their commands, and the figures that their output gives. The exit code is the verdict."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass

from ..figures.page import duration
from ..figures.run import Failure

CLUSTER_TEST = "cargo test --workspace --test cluster -- --ignored --nocapture"


@dataclass(frozen=True)
class Check:
    # The first cell of its row.
    title: str
    # For a shell in the repository's root. `lockstep` is the optimised program.
    command: str
    describe: Callable[[str], str]


def _all(pattern: str, printed: str) -> list[str]:
    """A check that has run nothing must not count as passed."""
    if found := re.findall(pattern, printed, re.MULTILINE):
        return found
    raise Failure(f"the output has no match for {pattern}")


def _sum(pattern: str, printed: str) -> str:
    return f"{sum(map(int, _all(pattern, printed))):,}"


def _model(printed: str) -> str:
    states = _sum(r": (\d+) states", printed)
    return f"no violation in {states} states"


def _simulation(title: str, flag: str, seeds: int) -> Check:
    command = f"cargo run --release -p lockstep-sim -- {flag}--seeds 0..{seeds}"
    return Check(title, command, lambda _: f"no violation in {seeds:,} seeds")


def _power_cuts(printed: str) -> str:
    images = _sum(r"(\d+) images of", printed)
    errors = _sum(r'"an I/O error: .*": (\d+)', printed)
    full = _sum(r'"no space: .*": (\d+)', printed)
    return f"no finding in {images} images, {errors} I/O errors and {full} full disks"


def _fuzzing(printed: str) -> str:
    counts = [int(count) for count in _all(r"^\| \w+ \| \d+ \| (\d+) \|", printed)]
    return f"no failure in {len(counts)} targets, with {min(counts):,} to {max(counts):,} inputs each"


def _drill(printed: str) -> str:
    report = json.loads(_all(r"(?s)^\{.*^\}|^\{[^\n]*\}$", printed)[-1])
    longest = duration(max(fault["served_ms"] for fault in report["rounds"]))
    counts = f"{len(report['rounds'])} faults and {sum(report['checked'].values()):,} requests"
    return f"nothing lost, doubled, reordered or leaked in {counts}. Service returned within {longest}"


def _failovers(printed: str) -> str:
    posts = _sum(r"(\d+) posts acknowledged", printed)
    number, unit = _all(r"longest stall ([\d.]+)(m?s)", printed)[0]
    longest = duration(float(number) * (1 if unit == "ms" else 1000))
    return f"every replica had each of {posts} posts once. Longest wait: {longest}"


def _pushes(printed: str) -> str:
    mentions = _sum(r"(\d+) mentions,", printed)
    repeats = _sum(r"(\d+) repeats", printed)
    return f"each unread one of {mentions} mentions got a push; {repeats} repeats with equal ids"


def _soak(printed: str) -> str:
    work = _all(r"the soak: (.*)", printed)[0]
    growth = _all(r"the second half: (.*)", printed)[0]
    return f"nothing lost in {work}. In the second half: {growth}"


CHECKS = {
    "model": Check(
        "[model checker](#model-checker)",
        "LOCKSTEP_MODEL_SECONDS=10 cargo test --workspace --test model -- --ignored --nocapture",
        _model,
    ),
    "safety": _simulation("[safety](#simulator)", "", 30_000),
    "operations": _simulation("[every operation](#simulator)", "--operations ", 10_000),
    "people": _simulation("[private channels](#simulator)", "--people ", 10_000),
    "rollback": _simulation("[older disks](#simulator)", "--rollback ", 20_000),
    "liveness": _simulation("[liveness](#simulator)", "--liveness ", 1_500),
    "power": Check(
        "[power cuts and failing disks](#crash-points)",
        "CRASH_PART=0/16 cargo test --workspace --test crash_points -- --ignored --nocapture every_",
        _power_cuts,
    ),
    "fuzz": Check("[fuzzing](#fuzzing)", "tests/fuzz/run.sh --deep --seconds 15", _fuzzing),
    "drill": Check(
        "[drill, with accounts and alerts](#drill)",
        "lockstep drill --alerts 200 --minutes 6 --dir target/drill --json",
        _drill,
    ),
    "failovers": Check(
        "[failovers](#real-processes)",
        f"LOCKSTEP_FAILOVERS=500 {CLUSTER_TEST} faults::crashes::many_forced",
        _failovers,
    ),
    "pushes": Check("push notifications", f"{CLUSTER_TEST} measure::push::no_push_is_lost", _pushes),
    "soak": Check("[soak](#real-processes)", ".ci/full soak", _soak),
}
