"""Writes figures into the page. A part owns its section from the first table on; people write the text above it."""

import re
import statistics
from collections.abc import Iterable, Sequence
from pathlib import Path

from .run import Failure


def locate(text: str, heading: str) -> tuple[int, int]:
    """The span from the section's first table to its last character."""
    section = re.search(rf"^## {re.escape(heading)}\n.*?(?=\n+## |\n*\Z)", text, re.MULTILINE | re.DOTALL)
    if not section or "\n|" not in section[0]:
        raise Failure(f'the page needs a section "{heading}" with a table')
    return section.start() + section[0].index("\n|") + 1, section.end()


def rewrite(path: Path, heading: str, figures: str) -> None:
    text = path.read_text()
    start, end = locate(text, heading)
    path.write_text(text[:start] + figures + text[end:])


def table(head: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    return "\n".join(f"| {' | '.join(map(str, row))} |" for row in [head, ["---"] * len(head), *rows])


def number(value: float) -> str:
    """Two significant digits, or all digits before the point."""
    return f"{value:,.0f}" if abs(value) >= 10 else f"{value:.2g}"


def duration(ms: float) -> str:
    return f"{number(ms / 1000)} s" if ms >= 1000 else f"{number(ms)} ms"


def spread(values: Sequence[float]) -> str:
    return f"{number(statistics.median(values))} ({number(min(values))}-{number(max(values))})"
