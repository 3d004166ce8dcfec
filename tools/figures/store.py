"""The part `store`: imports made-up messages into one data node, searches them, and makes a backup."""

import json
import time
from contextlib import closing
from statistics import median
from urllib.parse import quote

from . import corpus
from .connection import Connection
from .demo import GATEWAY_PORT, Demo, serving
from .page import number, table
from .run import Failure, Run, say

SEARCHES = 21


def measure(run: Run) -> str:
    messages = 2_000 if run.is_quick else 1_000_000
    export = run.folder / "export"
    backup = run.folder / "backup"
    queries = corpus.generate(export, messages)

    with serving(run.program, run.folder) as demo:
        say(f"imports {messages:,} messages")
        begun = time.monotonic()
        demo.import_slack(export, messages)
        import_s = time.monotonic() - begun

        demo.wait_for_index()
        rows = [
            ["import from Slack", f"{number(messages / import_s)} messages a second"],
            ["search for a common / rare / absent word", _searches(demo, corpus.INSIDER, queries)],
            ["the same for a user who may read 1 %", _searches(demo, corpus.OUTSIDER, queries)],
            ["disk space, with the log and the search index", f"{number(demo.disk_mib())} MiB"],
            ["the search index alone", f"{number(demo.disk_mib('search'))} MiB"],
            ["memory of the data node", f"{number(demo.memory_mib())} MiB"],
        ]

        begun = time.monotonic()
        demo.command("backup", backup)
        rows.append(["backup", f"{number(time.monotonic() - begun)} s, {number(backup.stat().st_size / 2**20)} MiB"])

    return table([f"{messages:,} messages", "figure"], rows)


def _searches(demo: Demo, reader: str, queries: list[corpus.Query]) -> str:
    own = [query for query in queries if query.reader == reader]
    with closing(Connection(GATEWAY_PORT, demo.command("token", "create", reader, "search"))) as connection:
        medians = [median(_search(connection, query) for _ in range(SEARCHES)) for query in own]
    return " / ".join(number(seconds * 1000) for seconds in medians) + " ms"


def _search(connection: Connection, query: corpus.Query) -> float:
    """Follows `next` until there are enough hits, and checks them. The seconds leave out the parsing of JSON."""
    total = 0.0
    cursor = ""
    texts: list[str] = []
    while True:
        seconds, body = connection.get(f"/v1/search?q={query.word}&limit={corpus.HITS}{cursor}")
        page = json.loads(body)
        total += seconds
        texts += [message["text"] for message in page["messages"]]
        if len(texts) >= corpus.HITS or not page["has_more"]:
            break
        cursor = f"&cursor={quote(page['next'])}"

    if texts[: corpus.HITS] != query.newest:
        raise Failure(f"the search of {query.reader} for {query.word} has wrong hits")
    return total
