"""The people as Matrix clients, each with one long poll of `/sync`."""

import asyncio
import json
import re
import uuid
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import aiohttp

from ..company import Conversation, handle
from .ledger import Ledger
from .plan import NUMBER, Post
from .synapse import PORT

API = f"http://127.0.0.1:{PORT}/_matrix/client/v3"


def _filter(messages: int) -> str:
    return json.dumps({"room": {"state": {"lazy_load_members": True}, "timeline": {"limit": messages}}})


class MatrixPeople:
    def __init__(self, session: aiohttp.ClientSession, group: asyncio.TaskGroup, known: dict[str, str]) -> None:
        self.session, self.group = session, group
        # The token of each handle, and the id of each filled room.
        self.known = known
        self.ledger = Ledger()
        self.tasks: list[asyncio.Task[object]] = []

    async def _call(self, person: int, method: str, path: str, body: object = None, **query: str) -> dict[str, Any]:
        token = self.known.get(handle(person))
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        async with self.session.request(method, API + path, json=body, params=query, headers=headers) as response:
            answer: dict[str, Any] = await response.json()
            if not response.ok:
                raise RuntimeError(f"{method} {path}: {answer}")
            return answer

    async def register(self, person: int) -> None:
        if handle(person) not in self.known:
            account = {"username": handle(person), "password": "password", "auth": {"type": "m.login.dummy"}}
            self.known[handle(person)] = (await self._call(person, "POST", "/register", account))["access_token"]

    async def fill(self, conversation: Conversation) -> None:
        """All rooms are open to join, because invitations would double the set-up."""
        if conversation.name in self.known:
            return
        creator, *others = conversation.members
        room = (await self._call(creator, "POST", "/createRoom", {"preset": "public_chat"}))["room_id"]
        for person in others:
            await self._call(person, "POST", f"/rooms/{room}/join", {})
        self.known[conversation.name] = room

    async def connect(self, person: int) -> None:
        first = await self._call(person, "GET", "/sync", filter=_filter(1))
        self.tasks.append(self.group.create_task(self._follow(person, first["next_batch"])))

    async def _follow(self, person: int, since: str) -> None:
        while True:
            news = await self._call(person, "GET", "/sync", filter=_filter(100), since=since, timeout="30000")
            since = news["next_batch"]
            for room, changes in news.get("rooms", {}).get("join", {}).items():
                signals = changes.get("ephemeral", {}).get("events", [])
                self.ledger.typing_delivered += sum(signal["type"] == "m.typing" for signal in signals)
                for event in changes.get("timeline", {}).get("events", []):
                    number = re.match(NUMBER, event["content"].get("body", ""))
                    if number and self.ledger.arrived(int(number[1]), person):
                        self.tasks.append(self.group.create_task(self._read(person, room, event["event_id"])))

    async def _read(self, person: int, room: str, event: str) -> None:
        await self._call(person, "POST", f"/rooms/{room}/receipt/m.read.private/{event}", {})
        self.ledger.reads_confirmed += 1

    def receivers(self, post: Post) -> Iterable[int]:
        return post.conversation.members

    async def announce_typing(self, post: Post) -> None:
        path = f"/rooms/{self.known[post.conversation.name]}/typing/@{handle(post.author)}:localhost"
        await self._call(post.author, "PUT", path, {"typing": True, "timeout": 5000})

    async def post(self, post: Post) -> None:
        path = f"/rooms/{self.known[post.conversation.name]}/send/m.room.message/{uuid.uuid4()}"
        await self._call(post.author, "PUT", path, {"msgtype": "m.text", "body": post.text})


@asynccontextmanager
async def people(memory: Path) -> AsyncIterator[MatrixPeople]:
    """The file `memory` keeps accounts and rooms for the next run. A failed request ends the run."""
    known = json.loads(memory.read_text()) if memory.exists() else {}
    try:
        async with (
            aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0)) as session,
            asyncio.TaskGroup() as group,
        ):
            clients = MatrixPeople(session, group, known)
            yield clients
            for task in clients.tasks:
                task.cancel()
    finally:
        memory.write_text(json.dumps(known))
