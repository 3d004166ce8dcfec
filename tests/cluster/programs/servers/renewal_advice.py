"""Pebble's directory at port 14001, with advice for renewals (RFC 9773). Debian's Pebble gives none.

The advice is "renew now" for each certificate.
"""

import json
import ssl
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen

HOST = "10.0.0.100"
PAST = {"suggestedWindow": {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        answer = PAST
        if self.path == "/dir":
            with urlopen(f"https://{HOST}:14000/dir", context=ssl.create_default_context(cafile="certificate.pem")) as real:
                answer = json.load(real) | {"renewalInfo": f"https://{HOST}:14001/advice"}
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Retry-After", "21600")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("certificate.pem", "key.pem")
server = HTTPServer((HOST, 14001), Handler)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
