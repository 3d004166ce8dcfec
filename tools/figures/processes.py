"""Runs and installs programs. Each program gets a process group, which ends with it."""

import os
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import IO

from .run import ROOT, Failure, say

STOP_SECONDS = 40
RUN_SECONDS = 900
BUILD_SECONDS = 3600
# Debian starts a server as soon as its package is there, unless this script says no.
SERVICE_POLICY = Path("/usr/sbin/policy-rc.d")


@contextmanager
def running(
    command: Sequence[object], stdout: IO[str], env: Mapping[str, str] | None = None, stderr: IO[str] | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    """Ends the program as Ctrl-C does, so that it can clean up. Then kills what is left of its group."""
    process = subprocess.Popen(
        [str(word) for word in command],
        stdin=subprocess.DEVNULL,
        stdout=stdout,
        stderr=stderr,
        cwd=ROOT,
        env={**os.environ, **(env or {})},
        start_new_session=True,
    )
    try:
        yield process
    finally:
        for ending in (signal.SIGINT, signal.SIGKILL):
            with suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(process.pid, ending)
                process.wait(STOP_SECONDS)


def output(
    *command: object, env: Mapping[str, str] | None = None, limit_s: float = RUN_SECONDS, codes: Sequence[int] = (0,)
) -> str:
    """The standard output of a command that must end with one of these exit codes."""
    line = " ".join(map(str, command))
    with tempfile.TemporaryFile("w+") as file, running(command, file, env) as process:
        try:
            code = process.wait(limit_s)
        except subprocess.TimeoutExpired:
            raise Failure(f"`{line}` has not ended within {limit_s} s") from None
        file.seek(0)
        text = file.read().strip()

    if code not in codes:
        raise Failure(f"`{line}` ended with {code}\n{text}")
    return text


def install(*packages: str) -> None:
    """Installs those of Debian's packages that are missing, and starts no service."""
    states = output("dpkg-query", "--show", "--showformat", "${Package} ${db:Status-Status}\n").splitlines()
    missing = [package for package in packages if f"{package} installed" not in states]
    if not missing:
        return
    if os.geteuid() != 0:
        raise Failure(f"these packages are missing, and only root can install them: {' '.join(missing)}")

    say(f"installs {' '.join(missing)}")
    with ExitStack() as stack:
        if not SERVICE_POLICY.exists():
            SERVICE_POLICY.write_text("#!/bin/sh\nexit 101\n")
            stack.callback(SERVICE_POLICY.unlink)
            SERVICE_POLICY.chmod(0o755)
        output("apt-get", "update", "-qq")
        quiet = {"DEBIAN_FRONTEND": "noninteractive"}
        output("apt-get", "install", "-qq", "--no-install-recommends", *missing, env=quiet)
