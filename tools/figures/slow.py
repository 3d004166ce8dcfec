"""The part `slow`: one slow machine of three, beside etcd, by `tools/benches/slow`."""

import sys

from .page import table
from .processes import install, output
from .run import Failure, Run

ROLES = {"backup": "secondary", "primary": "primary"}
FAULTS = {"loss": "5 % loss", "delay": "300 ms of delay", "flush": "flushes of 200 ms", "freeze": "freezes of 3 s"}
COLUMNS = ["posts", "longest post", "failed", "etcd: posts", "etcd: failed"]


def measure(run: Run) -> str:
    install("etcd-server", "iproute2")
    seconds = 2 if run.is_quick else 45
    batches = [["backup-flush"]] if run.is_quick else [[f"{role}-{fault}" for fault in FAULTS] for role in ROLES]

    rows = []
    for names in batches:
        options = [f"--lockstep={run.program}", f"--seconds={seconds}", "--return-seconds=0", f"--jobs={len(names)}"]
        rows += rows_of(output(sys.executable, "-m", "tools.benches.slow", *options, *names))

    return f"{table(['fault', 'at', *COLUMNS], rows)}\n\nEach fault lasts {seconds} s."


def rows_of(printed: str) -> list[list[str]]:
    head, _, *lines = ([cell.strip() for cell in line.strip("|").split("|")] for line in printed.splitlines())
    rows = []
    for line in lines:
        cells = dict(zip(head, line, strict=True))
        if cells["check"] != "ok":
            raise Failure(f"the posts of {cells['row']}: {cells['check']}")
        role, fault = cells["row"].split("-")
        rows.append([FAULTS[fault], ROLES[role], *(cells[column] for column in COLUMNS)])
    return rows
