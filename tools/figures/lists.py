"""The part `lists`: the server's CPU time for the same page in a usual team, and in one of ten times its size."""

import json
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from statistics import median
from urllib.parse import quote

from . import cli
from .page import number, table
from .run import Failure, Run, say
from .teams import MIDDLE, SUSPENDED, Client, Json, Team, patch, wait_for_indexes

PORT = 28_100
PAGE = 20
BAR = 2.5
ROUNDS = 5
ROUND_SECONDS = 0.15
QUICK_SCALE = 0.1
# The server gets this time to finish the work that a preparation has caused.
SETTLE_SECONDS = 0.005
NAMES = (f"Admin {serial}" for serial in count())

# Takes the size of a page and a cursor. Returns the items, and the cursor of the next page.
Fetch = Callable[[Client, Team, int, object], tuple[Sequence[object], object]]


@dataclass(frozen=True)
class Row:
    fetch: Fetch
    role: str = "reader"
    # The expected number of items, unless it is a whole page.
    items: int | None = None
    # Runs before each page, and its CPU time does not count.
    prepare: Callable[[Client, Team], object] | None = None


def get(path: str, key: str = "messages") -> Fetch:
    """Reads a page of `/v1` or of Slack's API. Braces in the path name the facts of the team."""

    def fetch(client: Client, team: Team, limit: int, cursor: object) -> tuple[Sequence[object], object]:
        paging = f"{'&' if '?' in path else '?'}limit={limit}" + (f"&cursor={quote(str(cursor))}" if cursor else "")
        page = client.ask("GET", path.format_map(team.facts) + paging)
        if page.get("ok") is False:
            raise Failure(f"{path}: {page}")
        return page[key], page.get("next") or page.get("response_metadata", {}).get("next_cursor")

    return fetch


def tool(name: str, key: str) -> Fetch:
    def fetch(client: Client, _: Team, limit: int, cursor: object) -> tuple[Sequence[object], object]:
        call = {"name": name, "arguments": {"limit": limit, "cursor": cursor}}
        response = client.ask("POST", "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})
        if "error" in response or response["result"]["isError"]:
            raise Failure(f"{name}: {response}")
        text = response["result"]["content"][-1]["text"]
        page = json.loads(text[text.index("{") :])
        return page[key], page.get("next_cursor")

    return fetch


def once(ask: Callable[[Client, Team], Sequence[object]]) -> Fetch:
    """Wraps a request that has no pages."""
    return lambda client, team, _limit, _cursor: (ask(client, team), None)


def _suspensions(client: Client, _: Team) -> list[object]:
    lists = client.ask("GET", "/v1/suspensions")
    return lists["accounts"] + lists["tokens"] + lists["unconfirmed"]


def _sources(client: Client, team: Team) -> list[Json]:
    return [one for one in client.ask("GET", "/v1/team/directory")["sources"] if one["people"] == team.size("people")]


def _rename(client: Client, _: Team) -> None:
    client.ask("PATCH", "/v1/me", {"display_name": next(NAMES)})


def _member(operation: str, query: str = "?excludedAttributes=members") -> Callable[[Client, Team], list[Json]]:
    def change(client: Client, team: Team) -> list[Json]:
        body = patch(operation, "members", [{"value": "person3"}])
        group = client.ask("PATCH", f"/scim/v2/Groups/{team.facts['group']}{query}", body)
        return [group] if query or len(group["members"]) == team.size("people") else []

    return change


def _star(method: str) -> Callable[[Client, Team], list[str]]:
    return lambda client, team: client.ask(method, f"/v1/messages/{team.facts['note']}/star")["message"]["starred_by"]


# The rows that write come last, so that they change nothing for the others.
ROWS = {
    "core-history": Row(get("/v1/channels/archive/messages")),
    "core-stars": Row(get("/v1/channels/archive/stars")),
    "inbox": Row(get("/v1/inbox", "items")),
    "mcp-conversations": Row(tool("list_conversations", "conversations")),
    "mcp-inbox": Row(tool("read_inbox", "messages")),
    "suspensions": Row(once(_suspensions), "admin", SUSPENDED),
    "audit-type": Row(get("/v1/audit?types=user_suspended", "entries"), "admin", SUSPENDED),
    "audit-user": Row(get("/v1/audit?user=leaver0", "entries"), "admin", 3),
    "search-star": Row(get("/v1/search?q=has:star")),
    "search-saved": Row(get("/v1/search?q=is:saved")),
    "search-prefix": Row(get("/v1/search?q=migr")),
    "search-short-prefix": Row(get("/v1/search?q=ka")),
    "search-loose": Row(get("/v1/search?q=migrations&words=loose&language=en&sort=newest&time_zone=Europe/Berlin")),
    "history-before": Row(get(f"/v1/channels/archive/messages?before={MIDDLE}")),
    "history-after": Row(get(f"/v1/channels/archive/messages?after={MIDDLE}&order=asc")),
    "people-channel": Row(get("/v1/directory/users?q=pers&channel=archive", "users")),
    "team-directory": Row(once(_sources), "admin", 1),
    "slack-history": Row(get("/api/conversations.history?channel={cleared}")),
    "slack-replies": Row(get("/api/conversations.replies?channel={thread}&ts={root}")),
    "slack-stars": Row(get("/api/stars.list", "items")),
    "people-after-change": Row(get("/v1/directory/users?q=admin", "users"), "admin", 1, _rename),
    "scim-add": Row(once(_member("add")), "scim", 1, _member("remove")),
    "scim-add-all-members": Row(once(_member("add", "")), "scim", 1, _member("remove")),
    "core-star": Row(once(_star("PUT")), "reader", 1, _star("DELETE")),
    "core-post": Row(once(lambda client, _: [client.write("today", "Hello")]), "writer", 1),
}


def _fill(row: Row, client: Client, team: Team, page: int) -> int:
    """Follows the cursors until the page is full, and returns the number of requests."""
    expected = row.items or page
    found, requests, cursor = 0, 0, None
    while found < expected and (cursor or not requests):
        items, cursor = row.fetch(client, team, page - found if row.items is None else PAGE, cursor)
        found += len(items)
        requests += 1
    if found != expected:
        raise Failure(f"the team of {team.size('people'):,} people gave {found} items instead of {expected}")
    return requests


def _round(row: Row, team: Team, page: int, seconds: float) -> tuple[float, int]:
    """Returns the mean CPU time of a page in ms, and the number of its requests."""
    spent, pages = 0.0, 0
    with team.connect(row.role) as client:
        client.get("/healthz")  # The cost of a new connection does not count.
        deadline = time.monotonic() + seconds
        mark = team.cpu_seconds()
        while pages < 3 or time.monotonic() < deadline:
            if row.prepare:
                row.prepare(client, team)
                time.sleep(SETTLE_SECONDS)
                mark = team.cpu_seconds()
            requests = _fill(row, client, team, page)
            pages += 1
            if row.prepare:
                time.sleep(SETTLE_SECONDS)  # The kernel adds a thread's time only once the thread rests.
            before, mark = mark, team.cpu_seconds()
            spent += mark - before
    return spent / pages * 1000, requests


def _compare(name: str, teams: list[Team], page: int, seconds: float) -> list[str]:
    try:
        rounds = [[_round(ROWS[name], team, page, seconds) for team in teams] for _ in range(1 + ROUNDS)][1:]
    except (Failure, RuntimeError) as failure:
        raise Failure(f"{name}: {failure}") from None
    usual, large = (median(ms for ms, _ in own) for own in zip(*rounds, strict=True))
    ratio = f"**{large / usual:.1f}**" if large / usual > BAR else f"{large / usual:.1f}"
    requests = " / ".join(str(requests) for _, requests in rounds[-1])
    line = [f"`{name}`", f"{number(usual)} ms", f"{number(large)} ms", ratio, requests]
    say(", ".join(line))
    return line


def compare(program: Path, folder: Path, scale: float, names: Sequence[str], seconds: float) -> str:
    page = max(2, round(PAGE * min(scale, 1)))
    folder.mkdir(parents=True, exist_ok=True)
    teams = [
        Team(program, folder / f"team-{round(100 * size)}", PORT + 10 * place, size)
        for place, size in enumerate((scale, 10 * scale))
    ]
    for team in teams:
        team.prepare(page)

    with ExitStack() as stack:
        for team in teams:
            stack.enter_context(team.serving())
            say(f"the team of {team.size('people'):,} people has the process {team.pid}")
        wait_for_indexes(*teams)
        lines = [_compare(name, teams, page, seconds) for name in names]
    sizes = [f"{team.size('people'):,} people" for team in teams]
    return table([f"CPU time for a page of {page}", *sizes, "ratio", "requests"], lines)


def measure(run: Run) -> str:
    return compare(run.program, run.folder, QUICK_SCALE if run.is_quick else 1, list(ROWS), ROUND_SECONDS)


def main() -> None:
    parser = cli.part_parser("lists", QUICK_SCALE, 2)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"a prefix of {', '.join(ROWS)} (all)")
    parser.add_argument("--keep", type=Path, help="keeps the teams for later runs (a temporary folder)")
    parser.add_argument("--seconds", type=float, default=ROUND_SECONDS, help="the length of a round (%(default)s)")
    options = parser.parse_intermixed_args()
    if unknown := [row for row in options.rows if not any(name.startswith(row) for name in ROWS)]:
        parser.error(f"no row begins with {unknown[0]}. The rows are: {', '.join(ROWS)}")

    names = [name for name in ROWS if name.startswith(tuple(options.rows) or "")]
    with cli.temporary_folder() as temporary:
        folder = (options.keep or temporary).resolve()
        print(compare(options.program, folder, options.scale, names, options.seconds))


if __name__ == "__main__":
    cli.execute(main)
