"""The messages in PostgreSQL, with a GIN index."""

from contextlib import suppress
from pathlib import Path

import psycopg
from psycopg.rows import TupleRow

from .. import postgres
from ..processes import Figures
from . import corpus, timing

SCHEMA = """
    DROP TABLE IF EXISTS messages;
    CREATE TABLE messages (
        id integer, channel integer, text text,
        words tsvector GENERATED ALWAYS AS (to_tsvector('simple', text)) STORED
    )
"""
INDEXES = """
    SET maintenance_work_mem = '1GB';
    ALTER TABLE messages ADD PRIMARY KEY (id);
    CREATE INDEX ON messages (channel, id);
    CREATE INDEX words ON messages USING gin (words);
    ANALYZE messages
"""


def load(home: Path) -> Figures:
    with postgres.running(home), postgres.connect() as database, database.transaction():
        database.execute(SCHEMA)
        with (
            database.cursor().copy("COPY messages FROM STDIN (FREEZE)") as copy,
            (home / corpus.TABLE).open("rb") as table,
        ):
            while block := table.read(2**20):
                copy.write(block)
        database.execute(INDEXES)
        ((size,),) = database.execute("SELECT pg_relation_size('words')")
    return {"index_mib": round(size / 2**20, 1)}


def measure(home: Path) -> timing.Table:
    with postgres.running(home), postgres.connect() as database:
        database.prepare_threshold = 0
        database.execute("SET jit = off; SET work_mem = '64MB'; SET max_parallel_workers_per_gather = 0", prepare=False)
        return {
            name: {query.name: _time(database, query, query.word + ending) for query in corpus.queries(home)}
            for name, ending in (("postgres_word", ""), ("postgres_prefix", ":*"))
        }


def _time(database: psycopg.Connection[TupleRow], query: corpus.Query, term: str) -> timing.Timing:
    """The planner tends to walk back through all messages, even for a rare word. `id + 0` prevents that.

    The faster way counts. The likely one goes first, and the other one is cancelled once it has clearly lost.
    """
    rights = "" if query.reader == "all" else "AND channel = 0"
    timings: list[timing.Timing] = []
    for order in ("id", "id + 0") if query.kind == "common" else ("id + 0", "id"):
        database.execute(f"SET statement_timeout = {round(200 + 3 * timings[0].median_ms) if timings else 0}")
        sql = f"SELECT text FROM messages WHERE words @@ '{term}' {rights} ORDER BY {order} DESC LIMIT {corpus.HITS}"
        with suppress(psycopg.errors.QueryCanceled):
            timings.append(timing.statement(database.execute, sql, query.newest))
    return timing.best(timings)
