"""Targets that fail for chosen keys."""

import contextlib
import http.client
import json
import socket
import struct
import threading
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, unquote_plus

RESET, HANG = "reset", "hang"
CODES = {400: "InvalidRequest", 403: "SignatureDoesNotMatch", 500: "InternalError", 503: "ServiceUnavailable"}


class Faulty:
    """
    A webhook and a cache, or with `store` a proxy in front of that. `fault` gets "bucket/key" and the body, and returns
    None, a status, RESET or HANG.
    """

    def __init__(self, store=None):
        self.fault, self.taken, self.refused = lambda *_: None, [], Counter()
        server = _Listener(("127.0.0.1", 0), _Handler)
        server.owner, server.store = self, store
        self.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def names(self):
        return {name for name, _ in list(self.taken)}


class _Listener(ThreadingHTTPServer):
    request_queue_size = 512


class _Handler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm, upstream = "HTTP/1.1", True, None

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        owner, body = self.server.owner, self.rfile.read(int(self.headers.get("content-length", 0)))
        name, event = unquote(self.path[1:].partition("?")[0]), None
        if self.command == "POST" and not self.server.store:
            [event] = json.loads(body)["Records"]
            name = f"{event['s3']['bucket']['name']}/{unquote_plus(event['s3']['object']['key'])}"
        if fault := owner.fault(name, body):
            owner.refused[name] += 1
            self._fail(fault)
        elif self.server.store:
            self._forward(body)
        else:
            owner.taken.append((name, event))
            self._answer(200, b"")

    do_GET = do_HEAD = do_PUT = do_DELETE = do_PURGE = do_POST

    def log_message(self, *_):
        pass

    def _fail(self, fault):
        self.close_connection = fault in (RESET, HANG)
        if fault == HANG:
            self.rfile.read(1)
        elif fault == RESET:
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        else:
            self._answer(fault, f"<Error><Code>{CODES[fault]}</Code><Message>no</Message></Error>".encode() if fault in CODES else b"")

    def _forward(self, body):
        self.upstream = self.upstream or http.client.HTTPConnection("127.0.0.1", self.server.store.port)
        self.upstream.request(self.command, self.path, body, dict(self.headers))
        response = self.upstream.getresponse()
        headers = [pair for pair in response.getheaders() if pair[0].lower().startswith(("x-amz-", "etag"))]
        self._answer(response.status, response.read(), headers)
        # MinIO may close the connection without notice after a refusal.
        if response.status >= 400:
            self.upstream.close()

    def _answer(self, status, body, headers=()):
        self.send_response(status)
        for name, value in [*headers, ("content-length", len(body))]:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)
