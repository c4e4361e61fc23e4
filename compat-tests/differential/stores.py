"""Starts MinIO or Ambry, and observes it through MinIO's client and through plain HTTP."""
import base64
import contextlib
import hashlib
import http.client
import json
import re
import shlex
import shutil
import ssl
import subprocess
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

from botocore.auth import S3SigV4Auth, SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from launcher import QUIET, Launcher
from steps import Step

ROOT = ("rootuser", "the-root-password")

# Times, ids and addresses in the output of `mc --json`.
VOLATILE = {"lastModified", "url", "versionId", "versionID", "VersionID", "CreateDate", "UpdateDate", "timestamp", "updatedAt",
            "duration", "speed", "totalCount", "totalSize", "storageClass"}


def send(url, method="GET", keys=None, body=b"", headers=None, region="us-east-1", service="s3"):
    """Returns status, headers and body. `keys` is (access key, secret) with an optional token, or None for unsigned."""
    body = body.encode() if isinstance(body, str) else body
    headers = dict(headers or {})
    if body:
        headers["Content-MD5"] = base64.b64encode(hashlib.md5(body).digest()).decode()
    if keys:
        request = AWSRequest(method, url, headers, body)
        (S3SigV4Auth if service == "s3" else SigV4Auth)(Credentials(*keys), service, region).add_auth(request)
        headers = dict(request.headers)
    parts = urlsplit(url)
    if parts.scheme == "https":
        connection = http.client.HTTPSConnection(parts.netloc, timeout=30, context=ssl._create_unverified_context())
    else:
        connection = http.client.HTTPConnection(parts.netloc, timeout=30)
    try:
        connection.request(method, parts.path + (f"?{parts.query}" if parts.query else ""), body, headers)
        response = connection.getresponse()
        return response.status, response.headers, response.read().decode(errors="replace")
    finally:
        connection.close()


def outcome_of(status, text):
    code = re.search(r"<Code>(.*?)</Code>", text)
    return "ok" if status < 300 else f"{status} {code[1] if code else ''}".strip()


def stable(value):
    """Drops what varies between runs, the order of lists, and empty statement ids."""
    if isinstance(value, dict):
        return {key: stable(item) for key, item in value.items() if key not in VOLATILE and (key, item) != ("Sid", "")}
    return sorted(map(stable, value), key=lambda item: json.dumps(item, sort_keys=True)) if isinstance(value, list) else value


class Program:
    """MinIO or Ambry. The shared server starts on first use, and `mc` knows it as the alias `s3`."""

    def __init__(self, name, binary, scratch, port):
        self.name, self.binary, self.port = name, binary, port
        self.folder = Path(scratch) / name
        self.folder.mkdir()
        self.server = None
        self.machines, self.peers, self.data = 1, [], None
        self.log = self.folder / "log"

    def launch(self, arguments, variables, folder):
        if not self.peers:
            self.log.write_bytes(b"")
        self.server = Launcher(self.name, [self.binary, *arguments], self.log, {"HOME": str(folder)} | variables)
        self.server.environment, self.server.directory = QUIET, folder
        self.server.start()

    def serves(self, url):
        """Waits until the server takes writes at this address. False if it exits."""
        def takes_writes():
            with contextlib.suppress(OSError, http.client.HTTPException):
                return self.server.is_alive() and send(f"{url}/minio/health/cluster")[0] == 200

        return self.server.reaches(takes_writes, pause=0.05)

    def stop(self):
        for server in filter(None, [self.server, *self.peers]):
            server.kill()
        if self.data:
            shutil.rmtree(self.data, ignore_errors=True)
        self.server, self.peers, self.data = None, [], None

    def start(self, variables):
        """In a cluster, `server` is the machine that clients ask, and `peers` are the others."""
        data, ports = tempfile.mkdtemp(dir=self.folder), [self.port + 10 * number for number in range(self.machines)]
        self.data, drives, host = data, [data], "127.0.0.1"
        if self.machines > 1:
            # In a container, MinIO takes no loopback address for a peer. This one exists only in the suite's namespace.
            subprocess.run(["ip", "address", "replace", "10.64.0.1/32", "dev", "lo"], check=True)
            drives, host = [f"http://10.64.0.1:{port}{data}/{port}" for port in ports], ""
            # Otherwise MinIO refuses drives on the root file system.
            variables = variables | {"MINIO_CI_CD": "on"}
        for port in reversed(ports):
            self.peers += [self.server] if self.server else []
            self.launch(["server", *drives, "--address", f"{host}:{port}"], variables, self.folder)
        assert all(self.serves(f"http://127.0.0.1:{port}") for port in ports), self.log.read_text()

    @property
    def url(self):
        url = f"http://127.0.0.1:{self.port}"
        if not self.server:
            variables = {"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_BROWSER": "off",
                         "MINIO_KMS_SECRET_KEY": "key:" + base64.b64encode(bytes(32)).decode()}
            self.start(variables)
        return url

    def write(self, name, content):
        """Saves a file for `mc`; a dictionary becomes JSON."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")

    def run(self, command, keys=ROOT, stdin="", seconds=60, variables=None):
        """Returns the exit code, or None after the time is up, and the output."""
        host = self.url.replace("//", f"//{':'.join(keys)}@")
        variables = QUIET | {"HOME": str(self.folder), "MC_HOST_s3": host} | (variables or {})
        try:
            done = subprocess.run(command, env=variables, cwd=self.folder, input=stdin.encode(), timeout=seconds,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
            return done.returncode, done.stdout.decode(errors="replace")
        except subprocess.TimeoutExpired as late:
            return None, (late.stdout or b"").decode(errors="replace")

    def mc(self, line, pick=None, **how):
        """The outcome is `ok` with the stable output, or the server's error code. `pick` reduces the output's objects."""
        code, text = self.run(["mc", "--json", *shlex.split(line)], **how)
        text = text.replace(str(self.folder), "").replace(str(self.port), "PORT")
        if code or '"status":"error"' in text:
            error = re.search(r'"Code":"(\w+)"', text)
            return Step(f"mc {line}", f"fails {error[1] if error else ''}".strip())
        try:
            # mc prints a policy as one indented document, with its actions in a random order.
            rows = [text] if text.startswith("{\n") else text.splitlines()
            output = [json.loads(row) for row in rows if row.strip()]
            text = json.dumps(stable(pick(output) if pick else output), sort_keys=True, ensure_ascii=False)
        except json.JSONDecodeError:
            text = text.strip()
        return Step(f"mc {line}", f"{'waits' if code is None else 'ok'} {text}")

    def prepare(self, *lines):
        for line in lines:
            code, text = self.run(["mc", *shlex.split(line)])
            assert code == 0, f"mc {line}: {text}"

    def send(self, method, path, keys=ROOT, **how):
        return send(self.url + path, method, keys, **how)

    def request(self, method, path, keys=ROOT, **how):
        status, _, text = self.send(method, path, keys, **how)
        return Step(f"{method} {path} {how.get('headers') or ''} by {keys[0][:4] if keys else 'anybody'}", outcome_of(status, text))


def policy(*statements):
    return {"Version": "2012-10-17", "Statement": list(statements)}


def allow(actions, *resources, **more):
    """A statement on S3 resources that are named without their ARN's beginning."""
    statement = {"Effect": "Allow", "Action": actions.split()}
    return statement | ({"Resource": [f"arn:aws:s3:::{name}" for name in resources]} if resources else {}) | more
