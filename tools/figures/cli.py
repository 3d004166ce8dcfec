"""What the main command shares with the parts that have a command of their own."""

import argparse
import os
import resource
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from .run import ROOT, Failure

DATA_FOLDER = "/var/tmp"


def new_parser(module: str, description: str) -> argparse.ArgumentParser:
    """Returns a parser that has the option `--program`."""

    def program(text: str) -> Path:
        path = Path(text).resolve()
        if not shutil.which(path):
            raise argparse.ArgumentTypeError(f"{path} is no program. Build it, or name another one")
        return path

    parser = argparse.ArgumentParser(prog=f"python3 -m {module}", description=description)
    default = str(ROOT / "target/release/lockstep")
    parser.add_argument("--program", type=program, default=default, help="(target/release/lockstep)")
    return parser


def part_parser(part: str, scale_min: float, scale_max: float) -> argparse.ArgumentParser:
    """Returns a parser that has the options `--program` and `--scale`."""
    bounds = f"from {scale_min} to {scale_max}"

    def scale(text: str) -> float:
        if not scale_min <= float(text) <= scale_max:
            raise argparse.ArgumentTypeError(f"it must be {bounds}")
        return float(text)

    parser = new_parser(f"tools.figures.{part}", f"Prints the part {part}.")
    parser.add_argument("--scale", type=scale, default=1, help=f"multiplies all sizes, {bounds} (1)")
    return parser


@contextmanager
def temporary_folder(parent: Path | str = DATA_FOLDER) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="figures.", dir=parent) as name:
        yield Path(name).resolve()


def execute(main: Callable[[], int | None]) -> None:
    """Runs a command, and exits with its code."""
    _prepare_process()
    try:
        sys.exit(main())
    except Failure as failure:
        sys.exit(str(failure))
    except KeyboardInterrupt:
        sys.exit(130)


def _prepare_process() -> None:
    # These variables could change the settings, or lead the load to a real cluster.
    for name in [name for name in os.environ if name.startswith("LOCKSTEP")]:
        del os.environ[name]

    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))

    # These signals unwind the stack, which stops the servers.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.default_int_handler)
