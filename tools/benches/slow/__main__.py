"""Runs the rows, and prints the table."""

import argparse
import multiprocessing
import os
import shutil
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from .faults import ROWS
from .measure import HEAD, run


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m tools.benches.slow")
    parser.add_argument("rows", nargs="*", help=f"beginnings of names; there are: {' '.join(row.name for row in ROWS)}")
    program = os.environ.get("LOCKSTEP", "target/release/lockstep")
    parser.add_argument("--lockstep", type=Path, default=program, help="the program (%(default)s)")
    parser.add_argument("--etcd", type=Path, default="etcd", help="the program (%(default)s)")
    parser.add_argument("--seconds", type=int, default=300, help="of each fault (%(default)s)")
    parser.add_argument("--return-seconds", type=int, default=300, help="to wait for the whole view (%(default)s)")
    parser.add_argument("--jobs", type=int, default=1, help="rows at once (%(default)s)")
    parser.add_argument("--folder", default="/dev/shm", help="for the data (%(default)s)")
    options = parser.parse_args()
    names = [row.name for row in ROWS if row.name.startswith(tuple(options.rows or [""]))]
    if not names:
        parser.error("no row begins with these names; --help lists the rows")
    for needed in (options.lockstep, options.etcd, "ip"):
        if shutil.which(needed) is None:
            parser.error(f"{needed} is missing; see tools/benches/slow/README.md")
    if os.geteuid() != 0:
        parser.error("network namespaces need root; run this with sudo")
    print(HEAD, "| --- " * (HEAD.count("|") - 1) + "|", sep="\n", flush=True)
    # Each row gets a new process, because it moves its thread to a namespace and starts a router.
    with ProcessPoolExecutor(options.jobs, multiprocessing.get_context("spawn"), max_tasks_per_child=1) as pool:
        for line in pool.map(partial(run, options), names):
            print(line, flush=True)


if __name__ == "__main__":
    main()
