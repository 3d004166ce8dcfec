"""Measures the parts in turn, and writes each one's section as soon as it has ended.

A failed part keeps its old section, and the others still run. The exit code is then 1.
"""

import argparse
import sys
import time
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from . import (
    calls,
    cli,
    company,
    lists,
    origin,
    page,
    peers,
    slow,
    store,
    tidying,
    years,
)
from .run import ROOT, Failure, Run, say

PAGE = ROOT / "docs/internals/benchmarks.md"
README = ROOT / "tools/figures/README.md"
QUICK_PAGE = ROOT / "target/figures-quick.md"


@dataclass(frozen=True)
class Part:
    heading: str
    # Returns Markdown that begins with a table.
    measure: Callable[[Run], str]
    has_quick_form: bool = True
    # Results that only developers need are written into the README instead of the manual.
    is_for_developers: bool = False

    @property
    def path(self) -> Path:
        return README if self.is_for_developers else PAGE


PARTS = {
    "team": Part("A small team", company.small),
    "company": Part("A large company", company.large),
    "store": Part("Stored messages", store.measure),
    "lists": Part("Long lists", lists.measure, is_for_developers=True),
    "tidying": Part("Tidying up", tidying.measure, is_for_developers=True),
    "years": Part("Ten years on a small machine", years.measure),
    "calls": Part("Calls", calls.measure, has_quick_form=False),
    "rates": Part("Posts and reads", peers.rates),
    "failover": Part("Failover", peers.failover),
    "slow": Part("Slow machines", slow.measure),
}


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = cli.new_parser("tools.figures", f"Renews {PAGE.relative_to(ROOT)}.")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)} (all)")
    parser.add_argument("--commit", help="of the program (HEAD, if it lies in this repository's folder target)")
    parser.add_argument("--profile", help="of the program (its folder below target)")
    parser.add_argument("--dir", type=Path, default=cli.DATA_FOLDER, help="for temporary data, on a disk (%(default)s)")
    parser.add_argument("--company-dir", type=Path, help="keeps the companies for later runs (a temporary folder)")
    parser.add_argument("--messages", type=int, help="the size of the part years (5,000,000)")
    parser.add_argument("--quick", action="store_true", help=f"a smoke run; writes {QUICK_PAGE.relative_to(ROOT)}")
    options = parser.parse_intermixed_args(arguments)

    if unknown := [name for name in options.parts if name not in PARTS]:
        parser.error(f"there is no part {unknown[0]}. The parts are: {', '.join(PARTS)}")
    if not options.dir.is_dir():
        parser.error(f"{options.dir} is no folder. Name another one with --dir")

    options.parts = options.parts or [name for name, part in PARTS.items() if part.has_quick_form or not options.quick]
    return options


def renew(part: Part, options: argparse.Namespace, path: Path, source: str) -> None:
    page.locate(path.read_text(), part.heading)  # Fails before the measurement, and not after it.
    with cli.temporary_folder(options.dir) as folder:
        folder.chmod(0o755)  # The user postgres must enter it.
        company_folder = (options.company_dir or folder / "company").resolve()
        figures = part.measure(Run(options.program, folder, options.quick, company_folder, options.messages))

    print(f"## {part.heading}\n\n{figures}\n", flush=True)
    page.rewrite(path, part.heading, f"{figures}\n\n*{source}*")


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    if options.quick:
        QUICK_PAGE.parent.mkdir(exist_ok=True)
        QUICK_PAGE.write_text(f"{PAGE.read_text()}\n{README.read_text()}")
        source = "A smoke run. Do not quote its figures."
    else:
        source = f"{origin.build(options.program, options.commit, options.profile)} {origin.machine(options.dir)}"

    failed = []
    for name in options.parts:
        say(f"{name} begins")
        begun = time.monotonic()
        path = QUICK_PAGE if options.quick else PARTS[name].path
        try:
            renew(PARTS[name], options, path, source)
            say(f"{name} wrote {path}")
        except Exception as error:  # noqa: BLE001 - No mistake of one part may cost the figures of the next.
            say(f"{name} failed: {error if isinstance(error, Failure) else traceback.format_exc()}")
            failed.append(name)
        say(f"{name} took {time.monotonic() - begun:.0f} s")

    if failed:
        say(f"FAILED, and unchanged: {' '.join(failed)}")
    return 1 if failed else 0


if __name__ == "__main__":
    cli.execute(lambda: main(sys.argv[1:]))
