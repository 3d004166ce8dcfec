"""One PostgreSQL server."""

import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psycopg
from psycopg.rows import TupleRow

from .processes import server

PORT = 27050
SETTINGS = [
    "listen_addresses=127.0.0.1",
    "unix_socket_directories=",
    "shared_buffers=512MB",
    "max_wal_size=8GB",
    "wal_level=minimal",
    "max_wal_senders=0",
]


@contextmanager
def running(home: Path) -> Iterator[int]:
    """Serves the database in `home/postgres`, which is created if it is missing. Yields the process id."""
    programs = max(Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent
    data, log = home / "postgres", home / "postgres.log"
    if not (data / "PG_VERSION").exists():
        data.mkdir(exist_ok=True)
        shutil.chown(data, "postgres")
        create = [str(programs / "initdb"), "-D", str(data), "-E", "UTF8", "--locale=C", "-A", "trust", "--no-sync"]
        subprocess.run(create, user="postgres", cwd=data, stdout=subprocess.DEVNULL, check=True)
    command = [str(programs / "postgres"), "-D", str(data), "-p", str(PORT), *(f"--{one}" for one in SETTINGS)]
    with server(command, log, lambda: "ready to accept" in log.read_text(), user="postgres", stop=signal.SIGINT) as pid:
        yield pid


def connect() -> psycopg.Connection[TupleRow]:
    return psycopg.connect(host="127.0.0.1", port=PORT, user="postgres", autocommit=True)
