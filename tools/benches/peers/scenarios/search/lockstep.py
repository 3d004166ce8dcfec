"""The messages in Lockstep."""

import json
import re
import time
from contextlib import closing
from functools import partial
from pathlib import Path
from urllib.parse import quote

from ..cluster import FIRST_METRICS_PORT, GATEWAY_PORT, Cluster
from ..company import handle
from ..processes import Figures, disk_mib, memory_mib, say
from . import corpus, timing
from .connection import Connection

BEHIND = re.compile(rb"^lockstep_search_index_behind(?:\{.*\})? (\S+)", re.MULTILINE)


def load(home: Path, cluster: Cluster) -> Figures:
    return cluster.import_slack(home / "export") | wait_for_index(cluster) | usage(cluster)


def wait_for_index(cluster: Cluster) -> Figures:
    """Returns at once if the program has no index."""
    begun = said = time.monotonic()
    while behind := max(_behind(FIRST_METRICS_PORT + node) for node in range(cluster.data_nodes)):
        if time.monotonic() - said > 10:
            said = time.monotonic()
            say(f"the index is {behind:.0f} behind")
        time.sleep(0.2)
    return {"index_wait_s": round(time.monotonic() - begun, 1)}


def _behind(port: int) -> float:
    with closing(Connection(port)) as connection:
        gauge = BEHIND.search(connection.get("/metrics")[1])
    return float(gauge[1]) if gauge else 0


def usage(cluster: Cluster) -> Figures:
    """Of the data node with the highest id, which is the primary."""
    node = cluster.home / f"node-{cluster.data_nodes}"
    pid = int((node / "pid").read_text())
    return {
        "data_nodes": cluster.data_nodes,
        "index_mib": disk_mib(node / "data/search"),
        "data_with_index_mib": disk_mib(node / "data"),
        "node_memory_mib": memory_mib(pid),
        "node_memory_without_files_mib": memory_mib(pid, kind="Anonymous"),
    }


def measure(home: Path, cluster: Cluster) -> timing.Table:
    row = {}
    for reader, person in corpus.READERS.items():
        token = cluster.home / f"{reader}.token"
        if not token.exists():
            token.write_text(cluster.command("token", "create", handle(person), "search"))
        with closing(Connection(GATEWAY_PORT, token.read_text())) as connection:
            page = partial(_newest, connection, f"/v1/channels/{corpus.PUBLIC_CHANNEL}/messages?order=desc")
            row[f"{reader}.plain_page"] = timing.repeat(page, lambda texts: len(texts) == corpus.HITS)
            for query in corpus.queries(home):
                if query.reader == reader:
                    search = partial(_newest, connection, f"/v1/search?q={query.word}")
                    row[query.name] = timing.repeat(search, query.newest.__eq__)
    return {"lockstep": row}


def _newest(connection: Connection, path: str) -> tuple[float, list[str]]:
    """Follows `next` until there are enough messages. The time leaves out the parsing of JSON."""
    total, cursor = 0.0, ""
    texts: list[str] = []
    while True:
        seconds, body = connection.get(f"{path}&limit={corpus.HITS}{cursor}")
        page = json.loads(body)
        total += seconds
        texts += [message["text"] for message in page["messages"]]
        if len(texts) >= corpus.HITS or not page["has_more"]:
            return total, texts[: corpus.HITS]
        cursor = f"&cursor={quote(page['next'])}"
