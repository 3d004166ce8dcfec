"""Repeats a search, and checks each answer."""

import statistics
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass

RUNS_MIN = 3
RUNS_MAX = 301
SECONDS = 0.3


@dataclass(frozen=True)
class Timing:
    median_ms: float
    is_right: bool


# By the name of the row, and then of the column.
Table = dict[str, dict[str, Timing]]


def repeat(search: Callable[[], tuple[float, list[str]]], is_right: Callable[[list[str]], bool]) -> Timing:
    """`search` returns its seconds and its texts. The first run only fills the caches."""
    all_right = is_right(search()[1])
    times: list[float] = []
    while len(times) < RUNS_MIN or (len(times) < RUNS_MAX and sum(times) < SECONDS):
        seconds, texts = search()
        times.append(seconds)
        all_right &= is_right(texts)
    return Timing(round(statistics.median(times) * 1000, 3), all_right)


def statement(execute: Callable[[str], Iterable[tuple[str, ...]]], sql: str, expected: list[str]) -> Timing:
    def search() -> tuple[float, list[str]]:
        begun = time.perf_counter()
        texts = [row[0] for row in execute(sql)]
        return time.perf_counter() - begun, texts

    return repeat(search, expected.__eq__)


def best(timings: list[Timing]) -> Timing:
    return Timing(min(one.median_ms for one in timings), all(one.is_right for one in timings))
