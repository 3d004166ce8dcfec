"""JSON over HTTP, and waiting for a condition."""

import json
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from http.client import HTTPResponse
from typing import Any, TypeVar

T = TypeVar("T")

PATIENCE_S = 60
POLL_S = 0.1
# All servers are on loopback, so a proxy from the environment must not get the requests.
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Failure(Exception):
    """A step has failed. The text is for the user."""


def send(method: str, url: str, body: object = None, token: str = "") -> HTTPResponse:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    data = None if body is None else json.dumps(body).encode()
    try:
        return OPENER.open(urllib.request.Request(url, data, headers, method=method), timeout=PATIENCE_S)
    except urllib.error.HTTPError as error:
        raise Failure(f"{method} {url}: {error.code} {error.read().decode():.500}") from error
    except OSError as error:
        raise Failure(f"{method} {url}: {error}") from error


def ask(method: str, url: str, body: object = None, token: str = "") -> Any:
    with send(method, url, body, token) as response:
        return json.loads(response.read() or "null")


def wait_for(what: str, look: Callable[[], T | None]) -> T:
    """Returns the first true result of `look`. A `Failure` counts as false."""
    deadline = time.monotonic() + PATIENCE_S
    problem = ""
    while time.monotonic() < deadline:
        try:
            if found := look():
                return found
        except Failure as failure:
            problem = f"; the last error: {failure}"
        time.sleep(POLL_S)
    raise Failure(f"waited {PATIENCE_S} s for {what}{problem}")
