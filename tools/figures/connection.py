"""A minimal HTTP client, because the time of `http.client` would be a large part of a fast answer."""

import re
import socket
import time

LENGTH = re.compile(rb"\r\ncontent-length: *(\d+)", re.IGNORECASE)


class Connection:
    def __init__(self, port: int, token: str | None = None) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.headers = f"Host: 127.0.0.1:{port}\r\n" + (f"Authorization: Bearer {token}\r\n" if token else "")

    def get(self, path: str) -> tuple[float, bytes]:
        """The seconds until the last byte of the answer, and its body."""
        request, received = f"GET {path} HTTP/1.1\r\n{self.headers}\r\n".encode(), b""
        begun = time.perf_counter()
        self.socket.sendall(request)
        while b"\r\n\r\n" not in received:
            received += self._receive()
        head, _, body = received.partition(b"\r\n\r\n")
        length = LENGTH.search(head)
        if not length or not head.startswith(b"HTTP/1.1 200"):
            raise RuntimeError(f"GET {path}: {received[:2000]!r}")
        while len(body) < int(length[1]):
            body += self._receive()
        return time.perf_counter() - begun, body

    def _receive(self) -> bytes:
        if data := self.socket.recv(65536):
            return data
        raise ConnectionError("the server has closed the connection")

    def close(self) -> None:
        self.socket.close()
