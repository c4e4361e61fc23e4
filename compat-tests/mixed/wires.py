"""What lies between the servers: a slow link that can be cut, and targets that are away or reject some keys."""

import contextlib
import http.client
import json
import socket
import socketserver
import threading
import time
from http.server import BaseHTTPRequestHandler
from urllib.parse import unquote_plus

REJECTED = "rejected"
DELAY_SECONDS = 0.015


class Listener(socketserver.ThreadingTCPServer):
    daemon_threads, request_queue_size = True, 256

    def __init__(self, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.is_away, self.rejects = False, True
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def finish_request(self, request, client_address):
        request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError):  # Servers are killed in the middle of their requests.
            super().finish_request(request, client_address)


class Link(Listener):
    """Leads to a site listener."""

    def __init__(self, port):
        self._port = port
        super().__init__(self._relay)

    def _relay(self, near, *_):
        with socket.create_connection(("127.0.0.1", self._port)) as far:
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            back = threading.Thread(target=self._pump, args=(far, near), daemon=True)
            back.start()
            self._pump(near, far)
            back.join()

    def _pump(self, source, sink):
        with contextlib.suppress(OSError):
            while (data := source.recv(1 << 20)) and not self.is_away:
                time.sleep(DELAY_SECONDS)
                sink.sendall(data)
        for end in (source, sink):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self):
        length = int(self.headers.get("content-length", 0))
        if len(body := self.rfile.read(length)) < length:
            raise ConnectionError
        status, headers, content = (503, {}, b"") if self.server.is_away else self.server.take(self, body)
        self.send_response_only(status)
        for name, value in ({"content-length": len(content)} | headers).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = answer


class Webhook(Listener):
    def __init__(self):
        self.events = set()
        super().__init__(Handler)

    def take(self, _, body):
        for record in json.loads(body or "{}").get("Records", []):
            key = unquote_plus(record["s3"]["object"]["key"])
            if self.rejects and REJECTED in key:
                return 500, {}, b""
            self.events.add((record["s3"]["bucket"]["name"], key, record["s3"]["object"].get("eTag")))
        return 200, {}, b""


class Archive(Listener):
    """Leads to an S3 server."""

    def __init__(self, port):
        self._port = port
        super().__init__(Handler)

    def take(self, request, body):
        if self.rejects and REJECTED in request.path and request.command == "PUT":
            return 403, {}, b"<Error><Code>SignatureDoesNotMatch</Code></Error>"
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._port)) as connection:
            connection.request(request.command, request.path, body, dict(request.headers))
            response = connection.getresponse()
            headers = {name.lower(): value for name, value in response.getheaders() if name.lower() != "transfer-encoding"}
            return response.status, headers, response.read()
