"""The people as XMPP clients. They match patterns instead of parsing XML, to leave the CPU to the server."""

import asyncio
import base64
import re
from collections.abc import Iterable
from typing import cast

from ..company import Conversation, handle
from .ejabberd import PASSWORD, PORT
from .ledger import Ledger
from .plan import NUMBER, Post

STREAM = (
    "<stream:stream to='localhost' version='1.0' xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>"
)
POST_NUMBER = re.compile(NUMBER.encode())
ANSWER_SECONDS = 120


def _room(conversation: Conversation) -> str:
    return f"{conversation.name}@conference.localhost"


class Client(asyncio.Protocol):
    transport: asyncio.Transport

    def __init__(self, person: int, ledger: Ledger) -> None:
        self.person, self.ledger = person, ledger
        self.rest = b""
        self.errors: list[str] = []
        self.questions: dict[bytes, asyncio.Future[bytes]] = {}

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast("asyncio.Transport", transport)

    def data_received(self, data: bytes) -> None:
        # No pattern spans the end of a tag, so it is safe to cut there.
        data, _, self.rest = (self.rest + data).rpartition(b">")
        if b"type='error'" in data or b"<stream:error" in data or b"<failure" in data:
            self.errors.append(data.decode()[:500])
        self.ledger.typing_delivered += data.count(b"<composing")
        self.ledger.reads_confirmed += data.count(b"id='read'")
        for number in POST_NUMBER.findall(data):
            if post := self.ledger.arrived(int(number), self.person):
                position = f"<read xmlns='read:{post.conversation.name}' upto='{post.number}'/>"
                self.send(f"<iq type='set' id='read'><query xmlns='jabber:iq:private'>{position}</query></iq>")
        for sign in [sign for sign in self.questions if sign in data]:
            self.questions.pop(sign).set_result(data)

    def send(self, xml: str) -> None:
        self.transport.write(xml.encode())

    async def ask(self, xml: str, sign: str) -> bytes:
        """Sends `xml`, and returns the next bytes that contain `sign`."""
        answer: asyncio.Future[bytes] = asyncio.Future()
        self.questions[sign.encode()] = answer
        self.send(xml)
        async with asyncio.timeout(ANSWER_SECONDS):
            return await answer


class XmppPeople:
    def __init__(self, people: int) -> None:
        self.ledger = Ledger()
        self.clients = [Client(person, self.ledger) for person in range(people)]

    async def connect(self, person: int) -> None:
        client = self.clients[person]
        await asyncio.get_running_loop().create_connection(lambda: client, "127.0.0.1", PORT)
        secret = base64.b64encode(f"\0{handle(person)}\0{PASSWORD}".encode()).decode()
        await client.ask(STREAM, "</stream:features")
        await client.ask(
            f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{secret}</auth>", "<success"
        )
        await client.ask(STREAM, "</stream:features")
        await client.ask("<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", "</jid")
        await client.ask("<presence/>", "<presence")

    async def fill(self, conversation: Conversation) -> None:
        async def join(person: int) -> None:
            occupant = f"{_room(conversation)}/{handle(person)}"
            presence = f"<presence to='{occupant}'><x xmlns='http://jabber.org/protocol/muc'/></presence>"
            # The room's subject is the last part of its welcome.
            await self.clients[person].ask(presence, f"from='{_room(conversation)}'")

        for first in range(0, len(conversation.members), 100):
            await asyncio.gather(*map(join, conversation.members[first : first + 100]))

    def receivers(self, post: Post) -> Iterable[int]:
        """A room also sends a post to its author. A direct message has no such echo."""
        members = post.conversation.members
        return set(members) - {post.author} if post.conversation.kind == "direct" else members

    async def announce_typing(self, post: Post) -> None:
        self._message(post, "<composing xmlns='http://jabber.org/protocol/chatstates'/>")

    async def post(self, post: Post) -> None:
        self._message(post, f"<body>{post.text}</body>")

    def _message(self, post: Post, content: str) -> None:
        if post.conversation.kind == "direct":
            (other,) = self.receivers(post)
            address = f"to='{handle(other)}@localhost' type='chat'"
        else:
            address = f"to='{_room(post.conversation)}' type='groupchat'"
        self.clients[post.author].send(f"<message {address}>{content}</message>")

    async def has_archive(self, post: Post) -> bool:
        """Whether the archive of the post's room, or else of its author, has messages."""
        address = "" if post.conversation.kind == "direct" else f"to='{_room(post.conversation)}'"
        query = "<query xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'><max>0</max></set></query>"
        answer = await self.clients[post.author].ask(f"<iq type='set' id='count' {address}>{query}</iq>", "</count")
        return re.search(rb"[1-9]\d*</count", answer) is not None
