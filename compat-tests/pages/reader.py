"""
Types the commands of a page. A story is a list of checks that share their servers. compat-tests/manual gives each story
namespaces of its own, whose network has only the loopback, so the pages' ports are free, and its processes end with it.
"""

import itertools
import json
import os
import re
import shlex
import subprocess
import time
from functools import wraps
from pathlib import Path

import boto3
from checks import check, client
from commands import ROOT, find
from launcher import Launcher

HERE = Path.cwd()
PATIENCE_SECONDS = 180
KEY, SECRET = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
S3 = os.environ["AWS_ENDPOINT_URL"]

# A path begins a word, or follows a range of hosts in a URL. The test's own paths stay as they are.
PATH_START = r"((?<=[ '\"=])|(?<=\.\.\.\d}))" + f"(?!{re.escape(str(ROOT))}|{re.escape(str(HERE))})"
# The pages' machines get addresses of the loopback, and their absolute paths lie below the folder "root".
EXAMPLES = {
    r"\b10\.0\.0\.|\bnode(?=[\d{])": "127.0.0.",
    rf"{PATH_START}(?=/(data|disk|hdd|ssd|mnt|etc/ambry|var/lib|run/|tmp/ambry-prom))": f"{HERE}/root",
}

s3 = client(retries={"max_attempts": 8})
_page, _numbers = None, itertools.count()


def reads(page):
    """Declares a check whose `text`, `run` and `start` look in this page. account.py needs their first argument as a literal."""
    def declare(function):
        @wraps(function)
        def on_page():
            global _page
            _page = page
            function()
        on_page.__name__ = f"{page}.md: {function.__name__}"
        return check(on_page)
    return declare


def localize(line):
    for example, local in EXAMPLES.items():
        line = re.sub(example, local, line)
    return line


def text(part, swap=None, add="", page=None):
    """The page's command that contains `part`, with the placeholders of `swap` filled in, and further words."""
    command = find(page or _page, part)
    if swap:
        assert all(old in command for old in swap), f"{command} lacks one of {list(swap)}"
        command = re.sub("|".join(map(re.escape, swap)), lambda found: swap[found[0]], command)
    return f"{command} {add}".strip()


def sh(command, prints="", exits=0, wait=False):
    """Returns the standard output. `prints` is a pattern for both streams. With `wait` it repeats the command until all fits."""
    end = time.monotonic() + PATIENCE_SECONDS
    while True:
        done = subprocess.run(["bash", "-eo", "pipefail", "-c", localize(command)], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, errors="replace", timeout=300)
        output = done.stdout + done.stderr
        with open("transcript", "a") as transcript:
            print(f"{time.strftime('%T')} $ {command}\n{output}", file=transcript, end="")
        if exits in (None, done.returncode) and re.search(prints, output, re.S):
            return done.stdout
        assert wait and time.monotonic() < end, f"{command!r} should print {prints!r}, and exits with {done.returncode}: {output[-900:]!r}"
        time.sleep(1)


def run(part, prints="", swap=None, add="", page=None, **expected):
    return sh(text(part, swap, add, page), prints, **expected)


def export(*lines):
    """The variables hold for all later commands."""
    os.environ.update(pair.split("=", 1) for pair in sh("\n".join(["set -a", *lines, "env -0"])).split("\0") if pair)


class Process(Launcher):
    """A command that runs until it is stopped. On a `machine`, the folder of that name takes the place of "root"."""

    has_group = True

    def __init__(self, line, machine=None):
        super().__init__(repr(line), ["bash", "-c", localize(on(machine, line) if machine else line)], f"{next(_numbers)}.log")
        self.line, self.machine = line, machine
        self.start()

    def __exit__(self, *_):
        self.stop()

    def stop(self):
        super().stop(whole_group=True)

    def until(self, condition):
        return self.wait_for(condition, "does what the page says", seconds=PATIENCE_SECONDS, pause=0.2)

    def prints(self, pattern, meanwhile=lambda: None):
        return self.until(lambda: (meanwhile(), re.search(pattern, self.log.read_text(), re.S))[1])

    def ready(self, admin="127.0.0.1:9001"):
        return self.until(lambda: subprocess.run(["curl", "-fsm5", f"http://{admin}/health/ready"], capture_output=True).returncode == 0)


def on(machine, command):
    return "unshare --mount bash -ec " + shlex.quote(f"mount --rbind {machine} root; exec {command}")


def serve(command, admin="127.0.0.1:9001"):
    return Process(command).ready(admin)


def start(part, swap=None, add="", page=None, admin="127.0.0.1:9001"):
    return serve(text(part, swap, add, page), admin)


def disks(folders):
    """Mounts an empty file system on each folder, so that it counts as a disk of its own."""
    sh(f"for folder in {folders}; do mkdir -p $folder; mount -t tmpfs -o size=4g none $folder; done")


def write(path, content):
    path = Path(localize(f" {path}").strip())
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content if isinstance(content, str) else json.dumps(content))
    path.chmod(0o700)


def buckets(*names, versioned=False, at=s3):
    for name in names:
        at.create_bucket(Bucket=name)
        if versioned:
            at.put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})


def place(path):
    return dict(zip(("Bucket", "Key"), path.split("/", 1), strict=True))


def put(path, body=b"content", at=s3, **more):
    return at.put_object(**place(path), Body=body, **more)


def get(path, at=s3):
    return at.get_object(**place(path))["Body"].read()


def keys(bucket, at=s3):
    return [item["Key"] for item in at.list_objects_v2(Bucket=bucket).get("Contents", [])]


def connect(url=S3, key=KEY, secret=SECRET, token=None):
    return boto3.client("s3", endpoint_url=url, aws_access_key_id=key, aws_secret_access_key=secret, aws_session_token=token)


def signed_by(answer):
    """A client with the credentials in an answer of IAM or STS, which is JSON or XML."""
    found = (re.search(rf'{name}(?:>|": ")([^<"]+)', answer) for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
    return connect(S3, *(one and one[1] for one in found))
