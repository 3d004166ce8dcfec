"""Fills a cluster with the story."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from datetime import datetime
from pathlib import Path

from . import export, story
from .cluster import ADMIN, Cluster
from .common import send


def fill(cluster: Cluster, folder: Path, now: datetime) -> None:
    export.write(folder, now)
    cluster.command("import", "slack", folder, "--channel", "general=general")
    cluster.call(ADMIN, "PATCH", "/team", {"name": story.TEAM})
    for app in story.APPS:
        cluster.call(ADMIN, "PATCH", f"/users/{app}", {"kind": "bot"})
    for channel, author, text in story.UNREAD:
        post(cluster, channel, author, text)
    for author, text in story.UNREAD_DIRECT:
        post(cluster, direct(cluster, [author]), author, text)


def direct(cluster: Cluster, members: list[str]) -> str:
    """The name of the reader's conversation with these members."""
    return cluster.call(story.READER, "POST", "/conversations", {"members": members})["channel"]["name"]


def post(cluster: Cluster, channel: str, author: str, text: str) -> None:
    cluster.call(author, "POST", f"/channels/{channel}/messages", {"text": text})


@contextmanager
def active_people(cluster: Cluster) -> Iterator[None]:
    """A person is active only while a stream of events is open."""
    with ExitStack() as streams:
        for client, user in enumerate(story.ACTIVE, 1):
            streams.enter_context(send("GET", f"{cluster.url}/v1/events?signals={client}", token=cluster.token(user)))
            cluster.call(user, "PUT", f"/me/clients/{client}", {"active": True, "lasting": True})
        yield
