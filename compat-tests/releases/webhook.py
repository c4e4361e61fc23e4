"""The receiver that the webhook and purge targets of the samples name."""

import base64
import hmac
import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from servers import PORT

ADDRESS = ("127.0.0.1", PORT + 90)
SECRET = b"sample-secret-of-the-webhook"


class Handler(BaseHTTPRequestHandler):
    def do_PURGE(self):
        self.record(f"PURGE {self.path}", self.headers["Host"], 200)

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path.endswith("/purge_cache"):
            self.purge_at_cloudflare(json.loads(body)["files"])
            return
        record = json.loads(body).get("Records", [{"s3": {"object": {"key": "(test)"}}}])[0]
        key = record["s3"]["object"]["key"]
        event = {field: record.get(field) for field in ("eventName", "eventTime", "s3")}
        event |= {"id": self.headers["webhook-id"], "token": self.headers["Authorization"], "isSigned": self.is_signed(body)}
        self.record(f"{self.path} {key}", event, 422 if "rejected" in key and self.server.rejects else 200)

    def purge_at_cloudflare(self, urls):
        self.server.events.update({f"CDN {url}": [self.headers["Authorization"]] for url in urls})
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"success": true}')

    def is_signed(self, body):
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        return self.headers["webhook-signature"] == "v1," + base64.b64encode(hmac.digest(SECRET, signed, "sha256")).decode()

    def record(self, name, event, status):
        """Drops repetitions, because delivery is at least once."""
        events = self.server.events.setdefault(name, [])
        if event not in events:
            events.append(event)
        self.send_response(status)
        self.end_headers()

    def log_message(self, *_):
        pass


class Receiver(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, rejects):
        super().__init__(ADDRESS, Handler)
        self.events, self.rejects = {}, rejects


@contextmanager
def receiving(rejects=True):
    """Yields the events of each path and key, in the order of their arrival."""
    with Receiver(rejects) as receiver:
        threading.Thread(target=receiver.serve_forever, args=[0.05]).start()
        try:
            yield receiver.events
        finally:
            receiver.shutdown()
