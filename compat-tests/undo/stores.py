"""A running store with its three callers, and the services that its buckets name."""

import json
import socketserver
import struct
import threading
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlencode

import boto3
from botocore import UNSIGNED
from botocore.client import Config
from botocore.handlers import add_expect_header
from launcher import until

SESSION = boto3.Session()
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
USER, USER_KEYS = "guest", ("guest-key", "the-secret-of-the-guest")
REPORTS = "reports"


def connect(url, keys):
    config = Config(s3={"addressing_style": "path"}, retries={"max_attempts": 0}, parameter_validation=False,
                    request_checksum_calculation="when_required", response_checksum_validation="when_required",
                    signature_version="s3v4" if keys else UNSIGNED, proxies={})
    access, secret = keys or ("none", "none")
    s3 = SESSION.client("s3", "us-east-1", endpoint_url=url, aws_access_key_id=access, aws_secret_access_key=secret, config=config)
    # After an empty upload with "Expect", boto3 waits for a minute on MinIO's connection.
    s3.meta.events.unregister("before-call.s3", add_expect_header)
    return s3


class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


class Scanner(socketserver.StreamRequestHandler):
    """Passes all content, in clamd's protocol."""

    def handle(self):
        self.rfile.read(len(b"zINSTREAM\0"))
        while len(head := self.rfile.read(4)) == 4 and (size := struct.unpack(">I", head)[0]):
            self.rfile.read(size)
        self.wfile.write(b"stream: OK\0")


def serve(kind, handler):
    server = kind(("127.0.0.1", 0), handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"127.0.0.1:{server.server_address[1]}"


HOOK = serve(ThreadingHTTPServer, Hook)
FLAGS = ["--customer-keys-without-tls", "--scanner", f"av=clamd://{serve(socketserver.ThreadingTCPServer, Scanner)}"]


class Store:
    def __init__(self, server):
        self.server = server.start()
        self.root = connect(server.url, server.s3.keys)
        self.callers = {"root": self.root, "user": connect(server.url, USER_KEYS), "stranger": connect(server.url, None)}
        self.is_site = "--site-listen" in server.command

    def prepare(self):
        self.server.ctl("user", "add", "--id", USER, "--name", USER, "--access-key", USER_KEYS[0], "--secret-key", USER_KEYS[1]).exits(0)
        self.root.create_bucket(Bucket=REPORTS)
        self.root.put_bucket_policy(Bucket=REPORTS, Policy=json.dumps({"Version": "2012-10-17", "Statement": [{
            "Effect": "Allow", "Principal": {"Service": ["s3.amazonaws.com", "logging.s3.amazonaws.com"]},
            "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::{REPORTS}/*"}]}))
        self.admin("POST", "/targets/hook", {"type": "webhook", "settings": {"endpoint": f"http://{HOOK}/"}})
        return self.count_usage()

    def count_usage(self):
        self.admin("POST", "/usage/count")
        until(lambda: self.server.ask("/usage"), "the usage is counted")
        return self

    def replicate_to(self, backup):
        access, secret = backup.server.s3.keys
        settings = {"endpoint": backup.server.url, "access_key": access, "secret_key": secret}
        self.admin("POST", "/targets/backup", {"type": "s3", "settings": settings})
        return self

    def is_followed(self):
        peers = self.admin("GET", "/sites")["peers"]
        return peers and not any(peer["backlog"] or peer["isComparing"] or peer.get("fault") for peer in peers)

    def admin(self, method, path, body=None, **query):
        token = (self.server.folder / "admin-token").read_text().strip()
        headers = {"Authorization": f"Bearer {token}", "Accept": "application/json", "Content-Type": "application/json"}
        url = f"http://{self.server.admin}{path}?{urlencode(query)}"
        try:
            with DIRECT.open(urllib.request.Request(url, body and json.dumps(body).encode(), headers, method=method), timeout=60) as answer:
                text = answer.read().decode()
        except urllib.error.HTTPError as refusal:
            raise AssertionError(f"{method} {path} {query}: {refusal.code} {refusal.read().decode()}") from None
        return json.loads(text) if text.startswith("{") else text

    def undo(self, verb, path, flags, by_command):
        """Runs `ambryctl undo VERB PATH` or its request, which must succeed. Returns all that it has printed."""
        if by_command:
            words = [word for name, value in flags.items() for word in (f"--{name}", value) if word is not True]
            return self.server.ctl("undo", verb, path, *words).exits(0).output()
        bucket, _, prefix = path.partition("/")
        query = {name.replace("-n", "N"): "true" if value is True else value for name, value in flags.items()}
        route = f"/buckets/{bucket}/undo/restore" if verb == "restore" else f"/undo/buckets/{bucket}/restore"
        job = self.admin("POST", route, **query, **({"prefix": prefix} if prefix else {}))
        while job["state"] == "running":
            job = self.admin("GET", "/jobs", id=job["id"], wait="20s")
        assert job["state"] == "done", job
        return "\n".join([*job["findings"], job.get("line", "")])
