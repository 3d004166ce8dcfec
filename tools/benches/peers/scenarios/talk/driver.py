"""Plays the posts in an open loop, and measures the servers meanwhile."""

import asyncio
import gc
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Protocol, TypeVar

from ..processes import Figures, cpu_seconds, memory_mib, say
from .ledger import Ledger
from .plan import Post

TYPING_SECONDS = 0.5
DRAIN_SECONDS = 30

Item = TypeVar("Item")


class People(Protocol):
    """The connected clients of all people."""

    ledger: Ledger

    def receivers(self, post: Post) -> Iterable[int]: ...

    async def announce_typing(self, post: Post) -> None: ...

    async def post(self, post: Post) -> None: ...


async def for_each(items: Iterable[Item], work: Callable[[Item], Awaitable[None]], at_once: int) -> None:
    remaining = iter(items)

    async def worker() -> None:
        for item in remaining:
            await work(item)

    await asyncio.gather(*(worker() for _ in range(at_once)))


async def measure(
    people: People, posts: Sequence[Post], servers: Mapping[str, int], *, warm_up_s: float, typing: bool
) -> Figures:
    ledger = people.ledger
    gc.freeze()
    say("warms up")
    warm_up = [replace(post, number=len(posts) + post.number) for post in posts if post.second < warm_up_s]
    await _play(people, warm_up, typing=typing)
    await _until_quiet(*servers.values())
    ledger.end_warm_up()

    say("measures")
    before = {name: cpu_seconds(pid) for name, pid in servers.items()}
    begun, own = time.monotonic(), time.process_time()
    await _play(people, posts, typing=typing)
    seconds, own = time.monotonic() - begun, time.process_time() - own
    cpu = {name: round(cpu_seconds(pid) - before[name], 2) for name, pid in servers.items()}
    return {
        "posts": len(posts),
        "measured_s": round(seconds, 1),
        **ledger.figures(),
        "server_cpu_us_per_delivery": round(sum(cpu.values()) * 1e6 / ledger.delivered) if ledger.delivered else None,
        "server_cpu_s": cpu,
        "server_cores": round(sum(cpu.values()) / seconds, 2),
        "generator_cores": round(own / seconds, 2),
        "memory_mib": memory_mib(*servers.values()),
        "correct": ledger.is_settled() and not ledger.unexpected,
    }


async def _play(people: People, posts: Sequence[Post], *, typing: bool) -> None:
    """A latency begins when the post is due, so a slow server cannot hide behind a late sender."""

    async def send(post: Post, due: float) -> None:
        await asyncio.sleep(due - time.monotonic())
        await people.post(post)

    begun = time.monotonic()
    async with asyncio.TaskGroup() as group:
        requests = []
        for post in posts:
            await asyncio.sleep(begun + post.second - time.monotonic())
            due = begun + post.second + TYPING_SECONDS
            people.ledger.expect(post, due, people.receivers(post))
            if typing:
                requests.append(group.create_task(people.announce_typing(post)))
            requests.append(group.create_task(send(post, due)))
        deadline = time.monotonic() + DRAIN_SECONDS
        while not people.ledger.is_settled() and time.monotonic() < deadline:
            await asyncio.sleep(0.05)
        for request in requests:
            request.cancel()


async def _until_quiet(*pids: int) -> None:
    """Waits for background work of the set-up, which must not count."""
    for _ in range(DRAIN_SECONDS):
        before = cpu_seconds(*pids)
        await asyncio.sleep(1)
        if cpu_seconds(*pids) - before < 0.1:
            return
    say("warning: the servers are still busy")
