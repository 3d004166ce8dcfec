"""Writes the story as an export of Slack, because only an import can choose the times of messages."""

import json
from collections.abc import Iterator
from datetime import datetime, time
from pathlib import Path

from . import story


def write(folder: Path, now: datetime) -> None:
    """The messages get the date and the time zone of `now`."""
    files = {
        "users.json": [user(handle, name) for handle, name in (story.PEOPLE | story.APPS).items()],
        "channels.json": [channel(name) for name in story.CHANNELS],
        "groups.json": [channel(name) for name in story.PRIVATE_CHANNELS],
        "dms.json": [direct(name) for name in story.DIRECT if "-" not in name],
        "mpims.json": [direct(name) for name in story.DIRECT if "-" in name],
    }
    for name, messages in (story.HISTORY | story.DIRECT).items():
        files[f"{name}/{now.date()}.json"] = list(records(messages, now))
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(content))


def user_id(handle: str) -> str:
    return f"U{handle.upper()}"


def user(handle: str, name: str) -> dict[str, object]:
    return {"id": user_id(handle), "name": handle, "real_name": name}


def channel(name: str) -> dict[str, object]:
    members = [user_id(handle) for handle in story.PEOPLE]
    return {"id": f"C{name.upper()}", "name": name, "members": members, "topic": {"value": story.TOPICS.get(name, "")}}


def direct(name: str) -> dict[str, object]:
    return {"id": name, "name": name, "members": [user_id(handle) for handle in [story.READER, *name.split("-")]]}


def records(messages: list[story.Message], now: datetime, thread: str | None = None) -> Iterator[dict[str, object]]:
    for message in messages:
        ts = f"{datetime.combine(now, time.fromisoformat(message.time), now.tzinfo).timestamp():.6f}"
        reactions = [
            {"name": name, "users": [user_id(handle) for handle in handles.split()]}
            for name, handles in message.reactions.items()
        ]
        content = {"text": message.text, "attachments": message.attachments, "reactions": reactions}
        yield {"type": "message", "ts": ts, "thread_ts": thread, "user": user_id(message.author), **content}
        yield from records(message.replies, now, ts)
