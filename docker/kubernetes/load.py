"""Posts through the Ingress without retries, and checks that each post is stored once and in order.

`load.py post` runs until SIGTERM, and writes the confirmed texts to a file. `load.py check` reads them back.
"""

import json
import os
import signal
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import Request, urlopen

URL = "https://chat.example.test/v1/channels/load/messages"
CLIENTS = 4
PAUSE_S = 0.2
CONFIRMED = Path("confirmed.json")
TLS = ssl.create_default_context(cafile="chat.pem")


def call(url: str, body: bytes | None = None, method: str | None = None) -> dict[str, Any]:
    request = Request(url, body, {"Authorization": f"Bearer {os.environ['TOKEN']}"}, method=method)
    with urlopen(request, timeout=60, context=TLS) as answer:
        return json.load(answer)


def post() -> None:
    call(URL.removesuffix("/messages"), method="PUT")
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    failures: list[str] = []
    waits: list[float] = []

    def client(name: int) -> list[str]:
        texts: list[str] = []
        while not stop.wait(PAUSE_S):
            text, begin = f"{name} {len(texts)}", time.monotonic()
            try:
                call(URL, urlencode({"text": text}).encode())
                texts.append(text)
            except (OSError, HTTPException) as error:
                failures.append(f"{time.strftime('%X')} post {text}: {error}")
            waits.append(time.monotonic() - begin)
        return texts

    with ThreadPoolExecutor(CLIENTS) as pool:
        confirmed = [text for texts in pool.map(client, range(CLIENTS)) for text in texts]
    CONFIRMED.write_text(json.dumps(confirmed))
    print(f"{len(waits)} posts, {len(failures)} failed; the slowest took {max(waits):.1f} s")
    if failures:
        sys.exit("\n".join(failures[:20]))


def check() -> None:
    stored: list[str] = []
    query = {"order": "asc", "limit": "1000"}
    while True:
        page = call(f"{URL}?{urlencode(query)}")
        stored += [message["text"] for message in page["messages"]]
        if not page["has_more"]:
            break
        query["cursor"] = page["next"]
    confirmed = json.loads(CONFIRMED.read_text())
    print(f"{len(stored)} stored, {len(set(confirmed) - set(stored))} lost, {len(stored) - len(set(stored))} doubled")
    # The sort is stable, so it keeps the order of each client's posts.
    if not confirmed or sorted(stored, key=lambda text: int(text.split()[0])) != confirmed:
        sys.exit("the stored posts are not the confirmed ones, in their order")


if __name__ == "__main__":
    {"post": post, "check": check}[sys.argv[1]]()
