"""The scenario `search`. A finished step leaves its figures in `STEP.json`, and is not repeated."""

import argparse
import json
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from .. import cluster
from ..processes import Figures, directory, say
from . import corpus, fts5, gin, lockstep, timing

SYSTEMS = ["fts5", "postgres", "lockstep"]


def declare(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("step", choices=["generate", "load", "measure"], help="missing earlier steps run first")
    parser.add_argument("--dir", type=Path, required=True, help="keeps the data")
    parser.add_argument("--messages", type=int, help="needed for a new directory")
    parser.add_argument("--seed", type=int, default=1, help="of a new directory")
    parser.add_argument("--only", nargs="+", choices=SYSTEMS, default=SYSTEMS)
    cluster.declare(parser)
    parser.set_defaults(run=run)


def run(options: argparse.Namespace) -> Figures:
    with directory(options.dir) as home:
        generated = _once(home, "generate", partial(_generate, home, options))
        if options.messages not in (None, generated["messages"]):
            raise SystemExit(f"{home} has {generated['messages']} messages; use another directory")
        figures: Figures = {"generate": generated}
        if options.step != "generate":
            for system in options.only:
                figures[f"load-{system}"] = _once(home, f"load-{system}", partial(_load, home, system, options))
        return figures | _measure(home, options) if options.step == "measure" else figures


def _once(home: Path, step: str, work: Callable[[], Figures]) -> Figures:
    record = home / f"{step}.json"
    if not record.exists():
        say(step)
        begun = time.monotonic()
        record.write_text(json.dumps(work() | {"seconds": round(time.monotonic() - begun, 1)}))
    return dict(json.loads(record.read_text()))


def _generate(home: Path, options: argparse.Namespace) -> Figures:
    least = corpus.CHANNELS * corpus.HITS
    if (options.messages or 0) < least:
        raise SystemExit(f"a new directory needs --messages, with at least {least}")
    corpus.generate(home, options.messages, options.seed)
    matches = {query.name: query.matches for query in corpus.queries(home)}
    return {"messages": options.messages, "seed": options.seed, "matches": matches}


def _load(home: Path, system: str, options: argparse.Namespace) -> Figures:
    if system != "lockstep":
        return fts5.load(home) if system == "fts5" else gin.load(home)
    with cluster.running(options.lockstep, home, options.data_nodes) as running:
        return lockstep.load(home, running)


def _measure(home: Path, options: argparse.Namespace) -> Figures:
    say("measure")
    figures: Figures = {}
    table: timing.Table = {}
    if "fts5" in options.only:
        table |= fts5.measure(home)
    if "postgres" in options.only:
        table |= gin.measure(home)
    if "lockstep" in options.only:
        with cluster.running(options.lockstep, home, options.data_nodes) as running:
            waited = lockstep.wait_for_index(running)
            table |= lockstep.measure(home, running)
            figures["lockstep"] = waited | lockstep.usage(running)
    medians = {system: {name: one.median_ms for name, one in row.items()} for system, row in table.items()}
    wrong = [f"{system}: {name}" for system, row in table.items() for name, one in row.items() if not one.is_right]
    return figures | {"median_ms": medians, "wrong_answers": wrong, "correct": not wrong}
