"""Builds and serves the teams of the part `lists`. One process of `lockstep serve` holds each team."""

import json
import random
import shutil
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

from .connection import Connection
from .corpus import FIRST_DAY, endless_texts
from .demo import INDEX_STEP_SECONDS, is_index_current, wait_for
from .processes import output, running
from .run import Failure, say

USUAL = {"people": 200, "channels": 50, "conversations": 30, "messages": 5_000, "stars": 300, "deleted": 200}
SUSPENDED = 5
DAYS = 100
MIDDLE = time.strftime("%FT%TZ", time.gmtime(FIRST_DAY + DAYS // 2 * 86_400))
CONNECTIONS = 8
# The metrics have the first port for peers plus 100.
METRICS_OFFSET = 101

Json = dict[str, Any]


class Client(Connection):
    def ask(self, method: str, path: str, fields: Json | None = None) -> Json:
        return self.timed(method, path, fields)[1]

    def timed(self, method: str, path: str, fields: Json | None = None) -> tuple[float, Json]:
        """Returns the time of the request in ms, and the response."""
        body = "" if fields is None else json.dumps(fields)
        rest = f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        seconds, response = self._ask(f"{method} {path}", rest)
        return seconds * 1000, json.loads(response)

    def all_messages(self, path: str) -> list[Json]:
        """Reads all pages of a list. The path must already have a query."""
        pages = [self.ask("GET", path)]
        while pages[-1]["has_more"]:
            pages.append(self.ask("GET", f"{path}&cursor={quote(pages[-1]['next'])}"))
        return [message for page in pages for message in page["messages"]]

    def write(self, channel: str, text: str, **fields: str) -> str:
        """Posts a message, and returns its id."""
        return self.ask("POST", f"/v1/channels/{channel}/messages", {"text": text, **fields})["message"]["id"]


@dataclass
class Team:
    program: Path
    folder: Path
    port: int
    scale: float
    pid: int = 0
    # The tokens by their roles, and the ids that the requests need.
    facts: dict[str, str] = field(default_factory=dict)

    def size(self, what: str) -> int:
        return round(USUAL[what] * self.scale)

    def command(self, *words: object) -> str:
        return output(self.program, *words, "--config", self.folder / "lockstep.toml")

    def connect(self, role: str) -> closing[Client]:
        return closing(Client(self.port, self.facts[role]))

    def cpu_seconds(self) -> float:
        """Reads the clock that `clock_getcpuclockid` names, because the ticks of `/proc` are longer than a request."""
        return time.clock_gettime(~self.pid << 3 | 2)

    def each(self, role: str, items: Iterable[Any], step: Callable[[Client, Any], object]) -> None:
        """Shares the items among several connections."""

        def work(share: list[Any]) -> None:
            with self.connect(role) as client:
                for item in share:
                    step(client, item)

        listed = list(items)
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(work, [listed[first::CONNECTIONS] for first in range(CONNECTIONS)]))

    @contextmanager
    def serving(self) -> Iterator[None]:
        log = self.folder.with_suffix(".log")
        ports = [f"--listen=127.0.0.1:{self.port}", "--address=127.0.0.1", f"--peer-port={self.port + 1}"]
        env = {"LOCKSTEP__LOGGER__LEVEL": "warn", "LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX": "1000000"}
        command = [self.program, "serve", f"--dir={self.folder}", "--no-link", *ports]
        with log.open("w") as file, running(command, file, env) as process:
            wait_for("the server", lambda: process.poll() is not None or "Lockstep serves" in log.read_text())
            if process.poll() is not None:
                raise Failure(f"the server has ended:\n{log.read_text()}")
            self.pid = process.pid
            yield

    def prepare(self, page: int) -> None:
        """Builds the team unless it was kept. The server gets a copy, so each run begins with the same data."""
        kept = self.folder.with_name(f"{self.folder.name}-page-{page}")
        facts = kept / "facts.json"
        if not facts.exists():
            say(f"builds a team of {self.size('people'):,} people")
            for folder in (self.folder, kept):
                shutil.rmtree(folder, ignore_errors=True)
            with self.serving():
                _add_people(self)
                _import(self)
                _add_own(self)
                _add_deleted(self, page)
                wait_for_indexes(self)
            self.folder.rename(kept)
            facts.write_text(json.dumps(self.facts))

        self.facts = json.loads(facts.read_text())
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(kept, self.folder, ignore=shutil.ignore_patterns("RESERVE"))


def wait_for_indexes(*teams: Team) -> None:
    time.sleep(INDEX_STEP_SECONDS)
    wait_for("the search index", lambda: all(is_index_current(team.port + METRICS_OFFSET) for team in teams))


def patch(operation: str, path: str, value: object) -> Json:
    """The body of a PATCH of SCIM."""
    schemas = ["urn:ietf:params:scim:api:messages:2.0:PatchOp"]
    return {"schemas": schemas, "Operations": [{"op": operation, "path": path, "value": value}]}


def _add_people(team: Team) -> None:
    """The suspended people come first, so that their audit entries lie behind those of all others."""

    def add(client: Client, handle: str) -> None:
        client.ask("POST", "/scim/v2/Users", {"userName": f"{handle}@example.com", "externalId": handle})

    team.command("user", "add", "admin", "--admin")
    team.facts["scim"] = team.command("set", "scim").partition("Token:")[2].split()[0]
    with team.connect("scim") as client:
        for number in range(SUSPENDED):
            add(client, f"leaver{number}")
            client.ask("PATCH", f"/scim/v2/Users/leaver{number}", patch("replace", "active", False))

    handles = [f"person{number}" for number in range(team.size("people"))]
    team.each("scim", handles, add)
    with team.connect("scim") as client:
        group = {"displayName": "Staff", "members": [{"value": handle} for handle in handles]}
        team.facts["group"] = client.ask("POST", "/scim/v2/Groups?excludedAttributes=members", group)["id"]
    for role, handle in {"admin": "admin", "reader": "person0", "writer": "person1"}.items():
        team.facts[role] = team.command("token", "create", handle, "lists")


def _import(team: Team) -> None:
    """The channel `archive` has everybody, and half of the messages. The reader's stars lie in all channels."""
    export = team.folder.with_name("export")
    shutil.rmtree(export, ignore_errors=True)
    chance = random.Random(1)
    texts = endless_texts(chance)
    ids = [f"U{number:08}" for number in range(team.size("people"))]
    members = {"archive": ids}
    for number in range(team.size("channels")):
        is_own = number < team.size("conversations") // 2
        members[f"channel-{number}"] = ids[0 if is_own else 1 : 2] + chance.sample(ids[2:], 10)

    count = team.size("messages")
    starred = set(chance.sample(range(count), team.size("stars")))
    records = defaultdict(list)
    for number in range(count):
        name = "archive" if number % 2 else f"channel-{number // 2 % team.size('channels')}"
        text = next(texts) + (" migration" if number % 49 == 0 else "")
        moment = f"{FIRST_DAY + number * DAYS * 86_400 / count:.6f}"
        record = {"type": "message", "user": chance.choice(members[name]), "ts": moment, "text": text}
        records[name].append(record | {"is_starred": number in starred})

    files: dict[str, list[Json]] = {f"{name}/2020-01-01": own for name, own in records.items()}
    files["users"] = [
        {"id": key, "team_id": "T0COMPANY", "name": f"person{n}", "profile": {"email": f"person{n}@example.com"}}
        for n, key in enumerate(ids)
    ]
    files["channels"] = [
        {"id": f"C{number:08}", "name": name, "created": FIRST_DAY, "members": own}
        for number, (name, own) in enumerate(members.items())
    ]
    for name, content in files.items():
        (export / name).parent.mkdir(parents=True, exist_ok=True)
        (export / f"{name}.json").write_text(json.dumps(content))

    report = json.loads(team.command("import", "slack", export, "--match-handles", "--stars-of=person0", "--json"))
    if report["new"] != count:
        raise Failure(f"the import has stored {report['new']} of {count} messages")
    shutil.rmtree(export)


def _add_own(team: Team) -> None:
    """Gives the reader an unread mention or direct message in each conversation, and saves the starred messages."""

    def address(client: Client, number: int) -> None:
        if number % 2:
            client.write(f"channel-{number // 2}", "Please look at this, @person0")
        else:
            opened = client.ask("POST", "/v1/conversations", {"members": ["person0", f"person{number + 2}"]})
            client.write(opened["channel"]["name"], "Please look at this")

    team.each("writer", range(team.size("conversations")), address)
    # Otherwise the list of suspensions would name each unused account that has a direct conversation.
    team.command("user", "confirm", "--unused")

    with team.connect("reader") as client:
        ids = [message["id"] for message in client.all_messages("/v1/stars?limit=1000")]
    if len(ids) != team.size("stars"):
        raise Failure(f"the import has stored {len(ids)} of {team.size('stars')} stars")
    team.each("reader", ids, lambda client, key: client.put(f"/v1/messages/{key}/saved"))


def _add_deleted(team: Team, page: int) -> None:
    """Slack's history begins with the newest message, and a thread with the oldest. Both first meet the deleted ones."""

    def add(count: int, channel: str, is_deleted: bool, **fields: str) -> None:
        def step(client: Client, number: int) -> None:
            key = client.write(channel, f"Note {number}", **fields)
            if is_deleted:
                client.ask("DELETE", f"/v1/messages/{key}")

        team.each("writer", range(count), step)

    with team.connect("writer") as client:
        for name in ("cleared", "thread", "today"):
            client.put(f"/v1/channels/{name}")
            team.facts[name] = client.ask("GET", f"/v1/directory/channels?names={name}")["channels"][0]["slack_id"]
        team.facts["root"] = client.write("thread", "A question")
        team.facts["note"] = client.write("today", "A note")

    add(2 * page, "cleared", False)
    add(team.size("deleted"), "cleared", True)
    add(team.size("deleted"), "thread", True, thread=team.facts["root"])
    add(2 * page, "thread", False, thread=team.facts["root"])
