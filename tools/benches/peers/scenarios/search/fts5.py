"""The messages in SQLite's FTS5."""

import sqlite3
from contextlib import closing
from pathlib import Path

from ..processes import Figures
from . import corpus, timing

FILE = "fts5.sqlite"
SCHEMA = """
    PRAGMA journal_mode = OFF;
    PRAGMA synchronous = OFF;
    CREATE TABLE messages (id INTEGER PRIMARY KEY, channel INTEGER, text TEXT);
    CREATE VIRTUAL TABLE words USING fts5(text, channel, content = messages, content_rowid = id, columnsize = 0);
    INSERT INTO words (words, rank) VALUES ('hashsize', 67108864);
"""


def load(home: Path) -> Figures:
    (home / FILE).unlink(missing_ok=True)
    with closing(sqlite3.connect(home / FILE)) as database, (home / corpus.TABLE).open() as table:
        database.executescript(SCHEMA)
        database.executemany("INSERT INTO messages VALUES (?, ?, ?)", (line[:-1].split("\t") for line in table))
        database.executescript("INSERT INTO words (words) VALUES ('rebuild'), ('optimize')")
        (size,) = database.execute("SELECT sum(length(block)) FROM words_data").fetchone()
    return {"index_mib": round(size / 2**20, 1), "version": sqlite3.sqlite_version}


def measure(home: Path) -> timing.Table:
    with closing(sqlite3.connect(home / FILE)) as database:
        database.executescript("PRAGMA cache_size = -524288")
        return {
            name: {query.name: _time(database, query, query.word + ending) for query in corpus.queries(home)}
            for name, ending in (("fts5_word", ""), ("fts5_prefix", "*"))
        }


def _time(database: sqlite3.Connection, query: corpus.Query, term: str) -> timing.Timing:
    """The channel can be checked in the index or in the table. The faster way counts."""
    ways = [f"'{term}'"] if query.reader == "all" else [f"'{term} AND channel:0'", f"'{term}' AND channel = 0"]
    statements = (
        f"SELECT text FROM words WHERE words MATCH {way} ORDER BY rowid DESC LIMIT {corpus.HITS}" for way in ways
    )
    return timing.best([timing.statement(database.execute, sql, query.newest) for sql in statements])
