"""Who posts what and when."""

import random
from collections.abc import Sequence
from dataclasses import dataclass

from ..company import Conversation

MIX = ["public"] * 6 + ["private"] + ["direct"] * 3
# Finds the number of a post in its text.
NUMBER = r"post number (\d+) "


@dataclass(frozen=True)
class Post:
    number: int
    second: float
    conversation: Conversation
    author: int
    readers: frozenset[int]

    @property
    def text(self) -> str:
        return f"post number {self.number} {'and some more words ' * 5}"[:100]


def posts(conversations: Sequence[Conversation], rate: float, seconds: float, seed: int) -> list[Post]:
    """Evenly spaced posts. Every ten of them have the exact mix, so that short runs are comparable."""
    chance = random.Random(seed)
    by_kind = {kind: [one for one in conversations if one.kind == kind] for kind in set(MIX)}
    kinds: list[str] = []
    planned = []
    for number in range(max(1, round(rate * seconds))):
        kinds = kinds or chance.sample(MIX, len(MIX))
        conversation = chance.choice(by_kind[kinds.pop()])
        author = chance.choice(conversation.members)
        readers = frozenset(one for one in conversation.members if one != author and chance.random() < 0.2)
        planned.append(Post(number, number / rate, conversation, author, readers))
    return planned
