"""`calls.py IP:PORT` checks that a gateway names this address to browsers, and answers there over UDP and TCP."""

import hmac
import json
import os
import re
import socket
import struct
import sys
import zlib
from typing import Any
from urllib.request import Request, urlopen

from load import TLS

OFFER = f"""v=0
o=- 1 1 IN IP4 0.0.0.0
s=-
t=0 0
a=group:BUNDLE 0
m=application 9 UDP/DTLS/SCTP webrtc-datachannel
c=IN IP4 0.0.0.0
a=mid:0
a=ice-ufrag:test
a=ice-pwd:{"p" * 22}
a=fingerprint:sha-256 {":".join(["00"] * 32)}
a=setup:actpass
a=sctp-port:5000
"""
# The numbers of STUN (RFC 8489) and of ICE (RFC 8445).
BINDING, SUCCESS, COOKIE = 0x0001, 0x0101, 0x2112A442
USERNAME, INTEGRITY, PRIORITY, FINGERPRINT, CONTROLLING = 0x0006, 0x0008, 0x0024, 0x8028, 0x802A


def call(method: str, path: str, body: dict[str, str] | None = None) -> dict[str, Any]:
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}", "Content-Type": "application/json"}
    request = Request(f"https://chat.example.test{path}", body and json.dumps(body).encode(), headers, method=method)
    with urlopen(request, timeout=60, context=TLS) as answer:
        return json.load(answer)


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("!HH", kind, len(value)) + value + bytes(-len(value) % 4)


def binding_request(answer: str) -> bytes:
    """The first packet of a browser, which proves the password in the answer."""
    ice = dict(re.findall(r"a=ice-(ufrag|pwd):(\S+)", answer))
    transaction = os.urandom(12)
    body = attribute(USERNAME, f"{ice['ufrag']}:test".encode())
    body += attribute(PRIORITY, struct.pack("!I", 1 << 30))
    body += attribute(CONTROLLING, os.urandom(8))

    def packet(added_bytes: int) -> bytes:
        return struct.pack("!HHI", BINDING, len(body) + added_bytes, COOKIE) + transaction + body

    body += attribute(INTEGRITY, hmac.digest(ice["pwd"].encode(), packet(24), "sha1"))
    body += attribute(FINGERPRINT, struct.pack("!I", zlib.crc32(packet(8)) ^ 0x5354554E))
    return packet(0)


def check(address: str) -> None:
    call("PATCH", "/v1/team", {"calls": "built_in"})
    server = call("POST", "/v1/calls/servers")["servers"][0]["name"]
    ip, port = address.split(":")
    for kind in (socket.SOCK_DGRAM, socket.SOCK_STREAM):
        tested = call("POST", "/v1/calls/test", {"server": server, "offer": OFFER})
        if tested["addresses"] != [address] or not tested["in_container"]:
            sys.exit(f"the gateway does not name {address}, or its container: {tested}")
        request = binding_request(tested["answer"])
        length = struct.pack("!H", len(request)) if kind == socket.SOCK_STREAM else b""
        with socket.socket(type=kind) as connection:
            connection.settimeout(5)
            connection.connect((ip, int(port)))
            connection.sendall(length + request)
            answer = connection.recv(2000)[len(length) :]
        if answer[:2] != struct.pack("!H", SUCCESS):
            sys.exit(f"{kind.name}: the answer is no success: {answer.hex()}")


if __name__ == "__main__":
    check(sys.argv[1])
