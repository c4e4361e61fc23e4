"""A reverse proxy on the loopback that lets a source behave as other stores and proxies do."""

import http.client
import threading
from contextlib import suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@dataclass
class Exchange:
    """A request with the source's response, which a rewrite may change. Without a length, the body ends with the connection."""

    method: str
    target: str
    accepts_gzip: bool
    status: int
    headers: dict
    body: bytes

    def reads(self, path):
        return self.method == "GET" and "etag" in self.headers and self.target.partition("?")[0] == path

    def refuse(self, status, code):
        self.status, self.headers, self.body = status, {}, f"<Error><Code>{code}</Code><Message>No.</Message></Error>".encode()


class Proxy(ThreadingHTTPServer):
    """Like nginx, it replaces the header Server."""

    request_queue_size = 128

    def __init__(self, source):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.name, self.url, self.s3, self.port = "proxy", f"http://127.0.0.1:{self.server_port}", source.s3, source.port
        self.rewrite = lambda _: None
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.server.port)
        connection.request(self.command, self.path, headers=dict(self.headers))
        response = connection.getresponse()
        headers = {name.lower(): value for name, value in response.getheaders() if name not in ("Server", "Date", "Transfer-Encoding")}
        accepts_gzip = "gzip" in self.headers.get("accept-encoding", "")
        exchange = Exchange(self.command, self.path, accepts_gzip, response.status, headers, response.read())
        connection.close()
        self.server.rewrite(exchange)
        self.send_response(exchange.status)
        for name, value in (exchange.headers | {"connection": "close"}).items():
            self.send_header(name, value)
        # The importer drops a response whose headers it rejects.
        with suppress(ConnectionError):
            self.end_headers()
            self.wfile.write(exchange.body if self.command == "GET" else b"")

    def do_HEAD(self):
        self.do_GET()

    def log_message(self, *_):
        pass
