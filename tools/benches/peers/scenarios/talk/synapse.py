"""One Synapse on PostgreSQL."""

import base64
import json
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .. import postgres
from ..processes import TOOLS, server

PORT = 27051
FREE = {"per_second": 100_000, "burst_count": 100_000}
DATABASE = {"host": "127.0.0.1", "port": postgres.PORT, "user": "postgres", "cp_min": 5, "cp_max": 10}
SETTINGS = {
    "server_name": "localhost",
    "signing_key_path": "signing.key",
    "log_config": "logging.yaml",
    "listeners": [
        {"port": PORT, "bind_addresses": ["127.0.0.1"], "type": "http", "resources": [{"names": ["client"]}]}
    ],
    "database": {"name": "psycopg2", "args": DATABASE},
    "caches": {"global_factor": 10},
    "background_updates": {"sleep_enabled": False},
    "trusted_key_servers": [],
    "federation_domain_whitelist": [],
    "report_stats": False,
    "enable_registration": True,
    "enable_registration_without_verification": True,
    "bcrypt_rounds": 4,
    "rc_message": FREE,
    "rc_registration": FREE,
    "rc_room_creation": FREE,
    "rc_joins": {"local": FREE},
    "rc_joins_per_room": FREE,
}
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"level": "WARNING", "handlers": ["console"]},
}


def _listens() -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", PORT)) == 0


@contextmanager
def running(home: Path) -> Iterator[dict[str, int]]:
    """Yields the process ids by name."""
    (home / "synapse.yaml").write_text(json.dumps(SETTINGS))
    (home / "logging.yaml").write_text(json.dumps(LOGGING))
    if not (key := home / "signing.key").exists():
        key.write_text(f"ed25519 a {base64.b64encode(os.urandom(32)).decode().rstrip('=')}\n")
    command = [str(TOOLS / "synapse/bin/python"), "-m", "synapse.app.homeserver", "-c", "synapse.yaml"]
    with postgres.running(home) as database, server(command, home / "synapse.log", _listens) as synapse:
        yield {"synapse": synapse, "postgres": database}


def is_updating() -> bool:
    """Whether a new database still has updates of its schema to run in the background."""
    with postgres.connect() as database:
        return database.execute("SELECT 1 FROM background_updates").fetchone() is not None
