"""The scenarios `synapse` and `ejabberd`."""

import argparse
import asyncio
import math
import time
from collections.abc import Mapping
from pathlib import Path

from .. import company
from ..processes import Figures, directory, say
from . import driver, ejabberd, matrix, plan, synapse
from .xmpp import XmppPeople

# "small" leaves out the room with everybody, which gets no post. Each join costs more in a larger room.
ROOMS = ["all", "small", "used"]


def _declare(parser: argparse.ArgumentParser, rooms: str, warm_up: float) -> None:
    parser.add_argument("--people", type=int, required=True)
    parser.add_argument("--seconds", type=float, default=20, help="(%(default)s)")
    parser.add_argument("--warm-up", type=float, default=warm_up, help="seconds of the talk to rehearse (%(default)s)")
    parser.add_argument("--rate", type=float, help="posts a second (people / 50)")
    parser.add_argument("--rooms", choices=ROOMS, default=rooms, help="which to create (%(default)s)")
    parser.add_argument("--no-typing", dest="typing", action="store_false", help="send no typing notices")
    parser.add_argument("--seed", type=int, default=1)


def declare_synapse(parser: argparse.ArgumentParser) -> None:
    _declare(parser, rooms="used", warm_up=math.inf)
    parser.add_argument("--dir", type=Path, help="keeps accounts and rooms for the next run")
    parser.add_argument("--prepare", action="store_true", help="only create the accounts and rooms in --dir")
    parser.set_defaults(run=lambda options: asyncio.run(_on_synapse(options)))


def declare_ejabberd(parser: argparse.ArgumentParser) -> None:
    _declare(parser, rooms="all", warm_up=3)
    parser.add_argument("--store", choices=["mnesia", "postgres"], default="mnesia", help="(%(default)s)")
    parser.set_defaults(run=lambda options: asyncio.run(_on_ejabberd(options)))


class Talk:
    """The posts and the conversations that the options ask for."""

    def __init__(self, options: argparse.Namespace) -> None:
        rate = options.people / 50 if options.rate is None else options.rate
        if options.people < 2 or rate <= 0:
            raise SystemExit("a talk needs at least 2 people, and a positive rate")
        self.begun = time.monotonic()
        self.warm_up: float = options.warm_up
        self.typing: bool = options.typing
        self.sizes: Figures = {"people": options.people, "rate": rate, "rooms": options.rooms, "typing": self.typing}
        self.conversations = company.conversations(options.people, 8, options.seed)
        self.posts = plan.posts(self.conversations, rate, options.seconds, options.seed)
        if options.rooms == "used":
            self.conversations = list(dict.fromkeys(post.conversation for post in self.posts))
        elif options.rooms == "all":
            self.conversations.insert(0, company.Conversation("everybody", "everybody", tuple(range(options.people))))

    def set_up(self) -> Figures:
        return self.sizes | {"conversations": len(self.conversations), "set_up_s": round(time.monotonic() - self.begun)}

    async def measure(self, people: driver.People, servers: Mapping[str, int]) -> Figures:
        return self.set_up() | await driver.measure(
            people, self.posts, servers, warm_up_s=self.warm_up, typing=self.typing
        )


async def _on_synapse(options: argparse.Namespace) -> Figures:
    if options.prepare and not options.dir:
        raise SystemExit("--prepare needs --dir")
    talk = Talk(options)
    kept = options.dir and options.dir / f"people-{options.people}-seed-{options.seed}"
    with directory(kept) as home, synapse.running(home) as servers:
        while synapse.is_updating():
            await asyncio.sleep(0.5)
        async with matrix.people(home / "known.json") as people:
            say(f"creates the accounts and {len(talk.conversations)} rooms")
            await driver.for_each(range(options.people), people.register, 8)
            await driver.for_each(talk.conversations, people.fill, 8)
            if options.prepare:
                return talk.set_up()
            say("connects")
            await driver.for_each(range(options.people), people.connect, options.people)
            return {"system": "synapse", **await talk.measure(people, servers)}


async def _on_ejabberd(options: argparse.Namespace) -> Figures:
    talk, people = Talk(options), XmppPeople(options.people)
    rooms = [one for one in talk.conversations if one.kind != "direct"]
    with directory(None) as home, ejabberd.running(home, options.people, options.store) as servers:
        say("connects")
        await driver.for_each(range(options.people), people.connect, 64)
        say(f"fills {len(rooms)} rooms")
        await driver.for_each(rooms, people.fill, 8)
        figures = await talk.measure(people, servers)
        errors = [error for client in people.clients for error in client.errors]
        is_correct = figures["correct"] and not errors
        for post in talk.posts[-10:]:
            is_correct = is_correct and await people.has_archive(post)
    return {"system": "ejabberd", "store": options.store, **figures, "errors": errors[:3], "correct": is_correct}
