"""Writes the files of an unpacked Slack export."""

import json
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

from .company import Conversation, handle

FIRST_DAY = 1_577_836_800  # 2020-01-01
LISTS = {"public": "channels.json", "private": "groups.json", "direct": "dms.json"}


def write_lists(export: Path, people: int, conversations: Sequence[Conversation]) -> list[Path]:
    """Writes the lists of people and conversations. Returns the folder of each conversation."""
    users = [{"id": f"U{person:08}", "team_id": "T0COMPANY", "name": handle(person)} for person in range(people)]
    lists: dict[str, list[object]] = {"users.json": [*users], **{name: [] for name in LISTS.values()}}
    folders = []
    for number, conversation in enumerate(conversations):
        is_direct = conversation.kind == "direct"
        key = f"{'D' if is_direct else 'C'}{number:08}"
        members = [f"U{person:08}" for person in conversation.members]
        named = {} if is_direct else {"name": conversation.name, "creator": members[0]}
        lists[LISTS[conversation.kind]].append({"id": key, "created": FIRST_DAY, "members": members, **named})
        folders.append(export / named.get("name", key))
    export.mkdir(exist_ok=True)
    for name, records in lists.items():
        (export / name).write_text(json.dumps(records))
    return folders


def write_day(folder: Path, day: int, messages: Iterable[tuple[int, int, str]]) -> None:
    """A message is its millisecond of the day, its author, and a text that needs no escapes in JSON."""
    midnight = FIRST_DAY + day * 86_400
    records = ",\n".join(
        f'{{"type":"message","user":"U{author:08}","ts":"{midnight + ms // 1000}.{ms % 1000:03}000","text":"{text}"}}'
        for ms, author, text in messages
    )
    folder.mkdir(exist_ok=True)
    (folder / time.strftime("%Y-%m-%d.json", time.gmtime(midnight))).write_text(f"[{records}]")
