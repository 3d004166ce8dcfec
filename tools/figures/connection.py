"""A minimal HTTP client, because the time of `http.client` would be a large part of a fast answer."""

import json
import re
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager

from .run import Failure

LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)", re.IGNORECASE)


class Connection:
    def __init__(self, port: int, token: str | None = None) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.headers = f"Host: 127.0.0.1:{port}\r\n" + (f"Authorization: Bearer {token}\r\n" if token else "")

    def get(self, path: str) -> tuple[float, bytes]:
        """The seconds until the last byte of the answer, and its body."""
        return self._ask(f"GET {path}", "\r\n")

    def post(self, path: str, fields: dict[str, str]) -> float:
        body = json.dumps(fields)
        rest = f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        return self._ask(f"POST {path}", rest)[0]

    def put(self, path: str) -> None:
        self._ask(f"PUT {path}", "Content-Length: 0\r\n\r\n")

    def status(self, path: str) -> int:
        """Returns the status code of a GET, which may be that of an error."""
        return self._exchange(f"GET {path}", "\r\n")[1]

    def _ask(self, line: str, rest: str) -> tuple[float, bytes]:
        seconds, status, body = self._exchange(line, rest)
        if status // 100 != 2:
            raise RuntimeError(f"{line}: {status} {body[:2000]!r}")
        return seconds, body

    def _exchange(self, line: str, rest: str) -> tuple[float, int, bytes]:
        request = f"{line} HTTP/1.1\r\n{self.headers}{rest}".encode()
        received = b""
        begun = time.perf_counter()
        self.socket.sendall(request)
        while b"\r\n\r\n" not in received:
            received += self._receive()
        head, _, body = received.partition(b"\r\n\r\n")
        length = LENGTH.search(head)
        if not length:
            raise RuntimeError(f"{line}: {received[:2000]!r}")
        while len(body) < int(length[1]):
            body += self._receive()
        return time.perf_counter() - begun, int(head.split()[1]), body

    def _receive(self) -> bytes:
        if data := self.socket.recv(65536):
            return data
        raise ConnectionError("the server has closed the connection")

    def close(self) -> None:
        self.socket.close()


@contextmanager
def repeating(
    connect: Callable[[], closing[Connection]], pause_s: float, step: Callable[[Connection], None]
) -> Iterator[None]:
    """Runs the step on a thread. Its first failure fails the part."""
    is_over = threading.Event()
    failures: list[Exception] = []

    def repeat() -> None:
        try:
            with connect() as connection:
                step(connection)
                while not is_over.wait(pause_s):
                    step(connection)
        except (OSError, RuntimeError, Failure) as failure:
            failures.append(failure)

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    if failures:
        raise Failure(str(failures[0]))
