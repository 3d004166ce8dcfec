"""The part `tidying`: what it costs to move a thread, to make a channel private and to delete one, on three data nodes."""

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from functools import partial
from itertools import count
from pathlib import Path
from statistics import median

from . import cli, history
from .connection import Connection, repeating
from .demo import GATEWAY_PORT, Demo, serving
from .page import duration, number, table
from .run import Failure, Run, say
from .teams import Client

DATA_NODES = 3
MOVES = 5
SAMPLES = 11
QUICK_SCALE = 0.05
# The other client posts for this time before a measurement, and after a kill.
MARGIN_SECONDS = 0.5
LARGE = "channel-0"
CHANNELS = (f"threads-{serial}" for serial in count())


class Thread:
    """A new thread in two channels of its own. A thread that has moved before lies in fewer blocks, and moves faster."""

    def __init__(self, admin: Client, replies: int) -> None:
        self.admin, self.channel, self.other = admin, next(CHANNELS), next(CHANNELS)
        for channel in (self.channel, self.other):
            admin.put(f"/v1/channels/{channel}")
        self.texts = [f"Note {serial}" for serial in range(1 + replies)]
        self.root = admin.write(self.channel, self.texts[0])
        for text in self.texts[1:]:
            admin.write(self.channel, text, thread=self.root)

    def move(self) -> float:
        ms, moved = self.admin.timed("POST", f"/v1/messages/{self.root}/move", {"channel": self.other})
        self.root, self.channel, self.other = moved["id"], self.other, self.channel
        return ms

    def check(self) -> None:
        whole = [(text, self.root) for text in self.texts]
        for channel, expected in {self.channel: whole, self.other: []}.items():
            messages = self.admin.all_messages(f"/v1/channels/{channel}/messages?limit=1000&order=asc")
            if [(message["text"], message.get("thread", message["id"])) for message in messages] != expected:
                raise Failure(f"after a move to {self.channel}, the channel {channel} has the wrong messages")


def _beside_posts(token: str, action: Callable[[], float | None]) -> tuple[float, float]:
    """Returns the action's own time, if it has one, and the longest post that overlapped the action, both in ms."""
    posts_s: list[float] = []

    def post(connection: Connection) -> None:
        posts_s.append(connection.post("/v1/channels/today/messages", {"text": "still here"}))

    with repeating(lambda: closing(Connection(GATEWAY_PORT, token)), 0, post):
        time.sleep(MARGIN_SECONDS)
        first = len(posts_s)
        ms = action() or 0
    return ms, max(posts_s[first:] or posts_s[-1:]) * 1000


def _kill(demo: Demo, node: int, thread: Thread | None = None, delay_ms: float = 0) -> float:
    """Kills the node, during a move if there is a thread. Returns the time of that move in ms."""
    with ThreadPoolExecutor(1) as pool:
        move = pool.submit(thread.move) if thread else None
        if move and wait([move], delay_ms / 1000).done:
            move.result()
            thread.check()
            return _kill(demo, node, thread, delay_ms / 2)  # The move was over too soon, so the next one is used.
        demo.kill(node)
    time.sleep(MARGIN_SECONDS)
    return move.result() if move else 0


def _moves(demo: Demo, new_thread: Callable[[], Thread], token: str) -> list[list[str]]:
    samples = []
    for _ in range(MOVES):
        thread = new_thread()
        move_ms, post_ms = _beside_posts(token, thread.move)
        thread.check()
        samples.append((move_ms, post_ms, _beside_posts(token, partial(time.sleep, move_ms / 1000))[1]))
    columns = list(zip(*samples, strict=True))
    name = f"move {len(thread.texts) - 1:,} replies: median / maximum"
    rows = [[name, *(f"{duration(median(own))} / {duration(max(own))}" for own in columns)]]

    for role, is_primary in {"a secondary": False, "the primary": True}.items():
        say(f"kills {role}")
        thread, node = new_thread(), demo.node(is_primary)
        figures = _beside_posts(token, partial(_kill, demo, node, thread, median(columns[0]) / 2))
        thread.check()
        demo.restart(node)
        thread.check()

        node = demo.node(is_primary)
        control_ms = _beside_posts(token, partial(_kill, demo, node))[1]
        demo.restart(node)
        rows.append([f"the same while {role} is killed", *map(duration, (*figures, control_ms))])
    return rows


def _hide(admin: Client, outsider: Client, channel: str, is_deletion: bool) -> float:
    """Deletes and restores the channel, or makes it private. Returns the time of the first request in ms."""
    path = f"/v1/channels/{channel}"

    def seen() -> tuple[int, int]:
        status = outsider.status(f"{path}/messages?limit=1")
        hits = outsider.all_messages(f"/v1/search?q={history.RARE_WORD}")
        return status, sum(hit["channel"] == channel for hit in hits)

    before = seen()
    ms, _ = admin.timed("POST", f"{path}/delete") if is_deletion else admin.timed("PATCH", path, {"private": True})
    after = seen()
    if (before, after) != ((200, history.RARE_HITS if channel == LARGE else 0), (404, 0)):
        raise Failure(f"an outsider's status and search hits for {channel} were {before} before, and {after} after")
    if is_deletion:
        admin.ask("POST", f"{path}/restore")
    return ms


def _channels(admin: Client, outsider: Client, messages: int) -> list[list[str]]:
    hide = partial(_hide, admin, outsider)
    empties = [f"empty-{serial}" for serial in range(SAMPLES)]
    for channel in empties:
        admin.put(f"/v1/channels/{channel}")
    admin.ask("POST", f"/v1/channels/{LARGE}/members", {"handle": "admin"})

    deletions = zip(*[(hide(channel, True), hide(LARGE, True)) for channel in empties], strict=True)
    privacy = [hide(channel, False) for channel in empties], [hide(LARGE, False)]
    rows = []
    for name, samples in {f"delete {messages:,} messages": deletions, "make them private": privacy}.items():
        empty, large = map(median, samples)
        ratio = f"{duration(large)} / {duration(empty)} = {number(large / empty)}"
        rows.append([f"{name}: large / empty channel", ratio, "", ""])
    return rows


def compare(program: Path, folder: Path, scale: float) -> str:
    fifth = round(25_000 * scale)
    # With this share, the export has only one channel, which gets four fifths of the messages.
    history.generate(folder / "export", 5 * fifth, share=0.002)

    with serving(program, folder, DATA_NODES) as demo:
        demo.command("user", "add", "outsider")
        tokens = [demo.command("token", "create", user, "tidying") for user in ("admin", "outsider")]
        demo.import_slack(folder / "export", 5 * fifth)
        demo.wait_for_index()

        with closing(Client(GATEWAY_PORT, tokens[0])) as admin:
            with closing(Client(GATEWAY_PORT, tokens[1])) as outsider:
                channels = _channels(admin, outsider, 4 * fifth)
            admin.put("/v1/channels/today")
            moves = _moves(demo, partial(Thread, admin, round(1_000 * scale)), tokens[1])
    return table(["request", "time", "longest post meanwhile", "the same without a move"], moves + channels)


def measure(run: Run) -> str:
    return compare(run.program, run.folder, QUICK_SCALE if run.is_quick else 1)


def main() -> None:
    options = cli.part_parser("tidying", 0.01, 1).parse_args()
    with cli.temporary_folder() as folder:
        print(compare(options.program, folder, options.scale))


if __name__ == "__main__":
    cli.execute(main)
