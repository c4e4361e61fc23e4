"""The receiver that the webhook and purge targets of the samples name."""

import base64
import hmac
import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ADDRESS = ("127.0.0.1", 15090)
SECRET = b"sample-secret-of-the-webhook"


class Handler(BaseHTTPRequestHandler):
    def do_PURGE(self):
        self.record(f"PURGE {self.path}", self.headers["Host"], 200)

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        record = json.loads(body).get("Records", [{"s3": {"object": {"key": "(test)"}}}])[0]
        key = record["s3"]["object"]["key"]
        event = {field: record.get(field) for field in ("eventName", "eventTime", "s3")}
        event |= {"id": self.headers["webhook-id"], "token": self.headers["Authorization"], "isSigned": self.is_signed(body)}
        self.record(f"{self.path} {key}", event, 422 if "rejected" in key else 200)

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

    def __init__(self):
        super().__init__(ADDRESS, Handler)
        self.events = {}


@contextmanager
def receiving():
    """Yields the events of each path and key, in the order of their arrival."""
    with Receiver() as receiver:
        threading.Thread(target=receiver.serve_forever, args=[0.05]).start()
        try:
            yield receiver.events
        finally:
            receiver.shutdown()
