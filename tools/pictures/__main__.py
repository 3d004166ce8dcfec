"""Starts the cluster and the browser, takes the pictures, and writes them."""

import argparse
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryDirectory

from . import manual, recording, scenes
from .browser import Browser, chromium
from .cluster import Cluster, demo
from .common import Failure

PACKAGES = "chromium chromium-driver fonts-noto-color-emoji pngquant"
# The pictures show this hour of the day.
HOUR = 11
PICTURES = Path(__file__).parents[2] / "docs/pictures"


def main() -> None:
    about = f"Makes the screenshots of the README and the manual. It needs these Debian packages: {PACKAGES}"
    parser = argparse.ArgumentParser(prog="python3 -m tools.pictures", description=about)
    parser.add_argument("lockstep", type=Path, help="the program, such as target/debug/lockstep")
    parser.add_argument("--folder", type=Path, default=PICTURES, help="for the pictures (docs/pictures)")
    options = parser.parse_args()
    if shutil.which(options.lockstep.absolute()) is None:
        parser.error(f"{options.lockstep} is no program; build it with `cargo build`")
    for needed in ("chromedriver", "pngquant"):
        if shutil.which(needed) is None:
            parser.error(f"{needed} is missing; install {PACKAGES}")
    # An exception stops the cluster and the browser on its way out.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        pictures = take_for_readme(options.lockstep.absolute()) | take_for_manual(options.lockstep.absolute())
        failover = record(options.lockstep.absolute())
    except Failure as failure:
        sys.exit(f"pictures: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
    for name, png in pictures.items():
        write(options.folder / f"{name}.png", png)
    (options.folder / "failover.svg").write_text(failover)


@contextmanager
def sample_team(program: Path) -> Iterator[tuple[Browser, Cluster]]:
    """Starts a new demo with the sample team, and a browser in which its admin is signed in."""
    with (
        TemporaryDirectory(prefix="lockstep-pictures-") as folder,
        demo(program, Path(folder, "demo"), "--sample") as cluster,
        chromium(Path(folder, "browser")) as browser,
    ):
        # The names of these zones have the opposite sign.
        browser.devtools("Emulation.setTimezoneOverride", timezoneId=f"Etc/GMT{datetime.now(UTC).hour - HOUR:+}")
        scenes.sign_in(browser, cluster)
        with cluster.active(scenes.ACTIVE):
            yield browser, cluster


def take_for_readme(program: Path) -> dict[str, bytes]:
    with sample_team(program) as (browser, cluster):
        both = scenes.side_by_side(browser, scenes.conversation(browser, cluster), scenes.alert(browser, cluster))
        return {"conversation": both, "election": scenes.election(browser, cluster)}


def take_for_manual(program: Path) -> dict[str, bytes]:
    """These need a demo of their own, because both sets of scenes change what is unread."""
    with sample_team(program) as (browser, cluster):
        return manual.pictures(browser, cluster)


def record(program: Path) -> str:
    with TemporaryDirectory(prefix="lockstep-pictures-") as folder, demo(program, Path(folder, "lockstep-data")) as cluster:
        return recording.failover(cluster)


def write(path: Path, png: bytes) -> None:
    line = ["pngquant", "--speed=1", "--nofs", "--strip", "-"]
    small = subprocess.run(line, input=png, stdout=subprocess.PIPE, check=True).stdout
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(small)
    print(f"{path}: {len(small) // 1000} kB")


if __name__ == "__main__":
    main()
