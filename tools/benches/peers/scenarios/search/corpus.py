"""Made-up messages, as a Slack export and as a table, with the right answer of each search."""

import json
import random
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from itertools import pairwise
from pathlib import Path

import numpy as np

from .. import slack_export
from ..company import Conversation

VOCABULARY = 50_000
RANKS = {"common": 10, "rare": 20_000, "absent": VOCABULARY}
CHANNELS = 100
AUTHORS = 20
MESSAGES_A_DAY = 100_000
HITS = 20
# Message n is in channel n % CHANNELS. Only channel 0 is public, and the last person is in no other.
READERS = {"all": 0, "one_percent": AUTHORS}
PUBLIC_CHANNEL = "channel-0"
TABLE = "messages.tsv"


@dataclass
class Query:
    kind: str
    reader: str
    word: str
    matches: int
    newest: list[str]

    @property
    def name(self) -> str:
        return f"{self.reader}.{self.kind}"


def queries(home: Path) -> list[Query]:
    return [Query(**fields) for fields in json.loads((home / "queries.json").read_text())]


def generate(home: Path, messages: int, seed: int) -> None:
    words = _words(seed)
    asked = [Query(kind, reader, _lone_word(words, rank), 0, []) for reader in READERS for kind, rank in RANKS.items()]
    channels = [Conversation(PUBLIC_CHANNEL, "public", tuple(range(AUTHORS + 1)))]
    channels += [Conversation(f"channel-{number}", "private", tuple(range(AUTHORS))) for number in range(1, CHANNELS)]
    folders = slack_export.write_lists(home / "export", AUTHORS + 1, channels)
    with (home / TABLE).open("w") as table:
        for day, texts in enumerate(_days(words, messages, seed)):
            table.writelines(f"{n}\t{n % CHANNELS}\t{text}\n" for n, text in enumerate(texts, day * MESSAGES_A_DAY))
            for channel, folder in enumerate(folders):
                numbers = range(channel, len(texts), CHANNELS)
                slack_export.write_day(folder, day, ((n * 800, n // CHANNELS % AUTHORS, texts[n]) for n in numbers))
            for query in asked:
                readable = texts if query.reader == "all" else texts[::CHANNELS]
                hits = [text for text in readable if query.word in text and query.word in text.split()]
                query.matches += len(hits)
                query.newest = (hits[::-1] + query.newest)[:HITS]
    (home / "queries.json").write_text(json.dumps([asdict(query) for query in asked]))


def _words(seed: int) -> list[str]:
    """The vocabulary by rank, and then some words that no message has."""
    chance = random.Random(seed)
    syllables = [consonant + vowel for consonant in "bdfghklmnprstvwz" for vowel in "aeiou"]
    words: dict[str, None] = {}
    while len(words) < VOCABULARY + 100:
        words["".join(chance.choices(syllables, k=chance.randint(2, 4)))] = None
    return list(words)


def _lone_word(words: list[str], rank: int) -> str:
    """The first word from this rank on that begins no other one. So it has the same hits as a prefix."""
    return next(word for word in words[rank:] if sum(other.startswith(word) for other in words) == 1)


def _days(words: list[str], messages: int, seed: int) -> Iterator[list[str]]:
    """The texts of each day: 4 to 20 words, by Zipf's law."""
    chance = np.random.default_rng(seed)
    vocabulary = np.array(words[:VOCABULARY], dtype=object)
    weights = 1 / np.arange(1, VOCABULARY + 1)
    for first in range(0, messages, MESSAGES_A_DAY):
        ends = chance.integers(4, 21, min(MESSAGES_A_DAY, messages - first)).cumsum().tolist()
        drawn = chance.choice(vocabulary, ends[-1], p=weights / weights.sum()).tolist()
        yield [" ".join(drawn[start:end]) for start, end in pairwise([0, *ends])]
