"""Who is in which conversation of a made-up company."""

import random
from dataclasses import dataclass
from typing import Literal

Kind = Literal["public", "private", "direct", "everybody"]


@dataclass(frozen=True)
class Conversation:
    name: str
    kind: Kind
    members: tuple[int, ...]


def handle(person: int) -> str:
    return f"person{person}"


def conversations(people: int, private_size: int, seed: int) -> list[Conversation]:
    """20 public channels of about 80, 10 private ones and 30 direct conversations for each person."""
    chance = random.Random(seed)
    pairs = {
        tuple(sorted((person, (person + distance) % people)))
        for person in range(people)
        for distance in range(1, min(16, people))
    }
    return [
        *_channels("public", people, 20, 80, chance),
        *_channels("private", people, 10, private_size, chance),
        *(Conversation(f"direct-{pair[0]}-{pair[1]}", "direct", pair) for pair in sorted(pairs)),
    ]


def _channels(kind: Kind, people: int, per_person: int, size: int, chance: random.Random) -> list[Conversation]:
    """Deals all people into channels of about `size`, `per_person` times."""
    count = max(1, round(people / size))
    deals = [chance.sample(range(people), people) for _ in range(per_person)]
    groups = (tuple(deal[first::count]) for deal in deals for first in range(count))
    return [Conversation(f"{kind}-{number}", kind, group) for number, group in enumerate(groups)]
