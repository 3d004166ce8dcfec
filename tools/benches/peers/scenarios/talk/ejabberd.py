"""One ejabberd with an account for each person."""

import json
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .. import postgres
from ..processes import TOOLS, server

PORT = 27070
PASSWORD = "password"
PACKAGES = TOOLS / "ejabberd/usr"
# Idle schedulers would spin, and that would count as work.
NO_SPINNING = ["+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none"]
# Each join scans this table of all occupants, for a limit on a person's rooms. No post needs the table.
FAST_JOINS = "spawn(fun Loop() -> ets:delete_all_objects(muc_online_users), timer:sleep(100), Loop() end)"


def _settings(people: int, store: str) -> dict[str, object]:
    stored = {"db_type": "sql" if store == "postgres" else "mnesia"}
    room = {"mam": True, "max_users": people + 1, "presence_broadcast": []}
    return {
        "hosts": ["localhost"],
        "loglevel": "warning",
        "acme": {"auto": False},
        "s2s_access": "none",
        "listen": [{"port": PORT, "ip": "127.0.0.1", "module": "ejabberd_c2s", "backlog": 1024}],
        "sql_type": "pgsql",
        "sql_server": "127.0.0.1",
        "sql_port": postgres.PORT,
        "sql_database": "postgres",
        "sql_username": "postgres",
        "modules": {
            "mod_mam": {"default": "always", **stored},
            "mod_private": stored,
            "mod_muc": {"default_room_options": room, "max_users": people + 1, "history_size": 0},
        },
    }


@contextmanager
def running(home: Path, people: int, store: str) -> Iterator[dict[str, int]]:
    """Yields the process ids by name."""
    settings, log = home / "ejabberd.yml", home / "ejabberd.out"
    settings.write_text(json.dumps(_settings(people, store)))
    programs = next(PACKAGES.glob("lib/erlang/erts-*/bin"))
    libraries = next(PACKAGES.glob("lib/*-linux-gnu"))
    env = {
        "ROOTDIR": str(PACKAGES / "lib/erlang"),
        "BINDIR": str(programs),
        "EMU": "beam",
        "PROGNAME": "erl",
        "HOME": str(home),
        "ERL_LIBS": str(libraries),
        "LD_LIBRARY_PATH": str(libraries),
        "EJABBERD_CONFIG_PATH": str(settings),
        "EJABBERD_LOG_PATH": str(home / "ejabberd.log"),
    }
    register = (
        f'[ok = ejabberd_auth:try_register(<<"person", (integer_to_binary(N))/binary>>, <<"localhost">>, '
        f'<<"{PASSWORD}">>) || N <- lists:seq(0, {people - 1})], io:format("all registered~n")'
    )
    command = [str(programs / "erlexec"), *NO_SPINNING, "-noinput", "-s", "ejabberd", "-eval", register]
    command += ["-eval", FAST_JOINS]
    with ExitStack() as stack:
        pids = {}
        if store == "postgres":
            pids["postgres"] = stack.enter_context(postgres.running(home))
            with postgres.connect() as database:
                database.execute((PACKAGES / "share/ejabberd/sql/pg.sql").read_bytes())
        # An orderly stop would take each person out of each room, and the data is not needed again.
        started = server(command, log, lambda: "all registered\n" in log.read_text(), env=env, stop=signal.SIGKILL)
        yield {"ejabberd": stack.enter_context(started), **pids}
