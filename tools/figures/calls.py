"""The part `calls`. Only the tests have callers without a browser, so one of them drives the program."""

import re

from .page import table
from .processes import BUILD_SECONDS, output
from .run import Failure, Run

TEST = "measure::calls::bar_a_full_call_and_a_removal"


def measure(run: Run) -> str:
    command = ["cargo", "test", "--workspace", "--locked", "--test", "cluster", "--", "--ignored", "--nocapture", TEST]
    printed = output(*command, env={"LOCKSTEP_TEST_BINARY": str(run.program)}, limit_s=BUILD_SECONDS)

    found = re.search(r"(\d+ people, .*): ([\d.]+ cores)", printed)
    if not found:
        raise Failure(f"the test {TEST} has printed no figure:\n{printed}")
    return table(["call", "CPU of the media process"], [found.groups()])
