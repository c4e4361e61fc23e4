"""Notification rules, their messages, and the verbs that listen."""
import json
import re
import shlex
import subprocess
import threading
import time
from contextlib import contextmanager
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote

from launcher import QUIET
from steps import Step, covers
from stores import ROOT, allow, policy

ARN = "arn:minio:sqs::hook:webhook"
KEYS = ["a.json", "a.txt", "users/7/in/a", "users/7/out/a", "v1/a", "v12/a", "a b/c", "a+b/c", "a%20b/c"]

# Fields that differ between any two stores or requests.
VARYING = {"eventTime", "sequencer", "versionId", "x-amz-request-id", "x-amz-id-2", "x-minio-origin-endpoint"}

# Fields that the manual lists as different.
LISTED = {"awsRegion", "region", "configurationId", "ownerIdentity", "content-length", "x-minio-deployment-id"}


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.is_open.wait()
        self.server.messages.append(message)
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


@cache
def hook_of(_program):
    hook = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    hook.messages, hook.is_open = [], threading.Event()
    hook.is_open.set()
    threading.Thread(target=hook.serve_forever, daemon=True).start()
    return hook


def start(s3, *lines):
    """Returns the emptied webhook of a server that has run these lines."""
    hook = hook_of(s3)
    if not s3.server:
        s3.start({"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_BROWSER": "off",
                  "MINIO_NOTIFY_WEBHOOK_ENABLE_hook": "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_hook": f"http://127.0.0.1:{hook.server_port}"})
    s3.prepare(*lines)
    hook.messages.clear()
    return hook


def wait(condition):
    """Does not fail: the next step shows what is missing."""
    deadline = time.monotonic() + 15
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.1)


def comparable(value):
    if isinstance(value, dict):
        return {name: bool(item) if name in VARYING else comparable(item) for name, item in sorted(value.items()) if name not in LISTED}
    return [comparable(item) for item in value] if isinstance(value, list) else value


@contextmanager
def running(s3, line):
    """Yields a function that returns the output so far."""
    host = s3.url.replace("//", f"//{':'.join(ROOT)}@")
    variables = QUIET | {"HOME": str(s3.folder), "MC_HOST_s3": host, "MC_HOST_far": host}
    path = s3.folder / f"output-{abs(hash(line))}"
    with path.open("w") as file, subprocess.Popen(shlex.split(line), env=variables, cwd=s3.folder, stdout=file, stderr=file) as process:
        try:
            yield path.read_text
        finally:
            process.kill()


@covers("Event rules")
def rules_are_added_listed_and_removed(s3):
    def listed():
        return s3.mc("event ls s3/rules", lambda rows: [row | {"id": ""} for row in rows])

    start(s3, "mb s3/rules")
    for flags in ["", "--ignore-existing", "--event put --prefix a/ --suffix .b", "--event ilm,scanner --prefix c"]:
        yield s3.mc(f"event add s3/rules {ARN} {flags}").gives("ok")
    yield listed().gives("ObjectAccessed")
    yield s3.mc(f"event rm s3/rules {ARN} --event put --prefix a/ --suffix .b").gives("ok")
    yield listed()
    yield s3.mc("event rm s3/rules --force").gives("ok")
    yield listed().gives("[]")


@covers("Event filters")
def filters_have_wildcards_and_no_escapes(s3):
    filters = ["--suffix '*.json'", "--prefix 'users/*/in/'", "--prefix 'v?/'", "--prefix a+b", "--prefix a%20b",
               "--prefix 'u*' --suffix t/a"]
    hook = start(s3, *(line for n, flags in enumerate(filters) for line in (f"mb s3/filter{n}", f"event add s3/filter{n} {ARN} {flags}")))
    for number in range(len(filters)):
        for key in KEYS:
            s3.send("PUT", f"/filter{number}/{quote(key)}")
    wait(lambda: len(hook.messages) >= len(filters))
    for number, flags in enumerate(filters):
        yield Step(flags, str([one["Key"] for one in hook.messages if one["Key"].startswith(f"filter{number}/")])).gives("filter")


@covers("Event messages")
def messages_have_the_same_fields(s3):
    hook = start(s3, "mb --with-lock s3/fields", f"event add s3/fields {ARN} --event put,delete")
    path = "/fields/" + quote("dir/a b+é*~")
    headers = {"x-amz-meta-a_b-c": "1", "cache-control": "no-cache", "x-amz-tagging": "a=1", "x-amz-storage-class": "REDUCED_REDUNDANCY"}
    retention = "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>2099-01-01T00:00:00Z</RetainUntilDate></Retention>"
    upload = re.search("<UploadId>(.*?)<", s3.send("POST", "/fields/parts?uploads=", headers=headers)[2])[1]
    etag = s3.send("PUT", f"/fields/parts?partNumber=1&uploadId={upload}", body="x")[1]["ETag"]
    parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
    for name, method, target, how in [
        ("Put", "PUT", path, {"body": "x", "headers": headers | {"User-Agent": "an agent"}}),
        ("CompleteMultipartUpload", "POST", f"/fields/parts?uploadId={upload}", {"body": parts}),
        ("Copy", "PUT", "/fields/copy", {"headers": {"x-amz-copy-source": path, "x-amz-storage-class": "REDUCED_REDUNDANCY"}}),
        ("PutTagging", "PUT", f"{path}?tagging=", {"body": "<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>"}),
        ("DeleteTagging", "DELETE", f"{path}?tagging=", {}),
        ("PutLegalHold", "PUT", f"{path}?legal-hold=", {"body": "<LegalHold><Status>ON</Status></LegalHold>"}),
        ("PutRetention", "PUT", f"{path}?retention=", {"body": retention}),
        ("DeleteMarkerCreated", "DELETE", path, {}),
    ]:
        s3.send(method, target, **how)
        wait(lambda: hook.messages)
        yield Step(name, str(comparable(hook.messages.pop()))).gives(f":{name}'")


@covers("Event messages")
def the_metadata_outlives_its_object(s3):
    hook = start(s3, "mb s3/brief", f"event add s3/brief {ARN} --event put")
    hook.is_open.clear()
    for job in "12":
        s3.send("PUT", "/brief/a", body="x", headers={"x-amz-meta-job": job})
    s3.send("DELETE", "/brief/a")
    hook.is_open.set()
    wait(lambda: len(hook.messages) >= 2)
    yield Step("the jobs", str(sorted(re.findall(r"Meta-Job': '(\d)", str(hook.messages))))).gives("['1', '2']")


@covers("Events without a change")
def other_events_are_refused_or_warned_of(s3):
    row = "Events without a change"
    start(s3, "mb s3/reads", f"event add s3/reads {ARN} --event get")
    yield s3.mc(f"event add s3/reads {ARN} --event replica").differs("Events", "InvalidArgument")
    for kind in ("get", "replica", "scanner"):
        _, text = s3.run(["mc", "watch", "--events", kind, "s3/reads"], seconds=3)
        yield Step(f"mc watch --events {kind}", text).differs(row, "not supported")
    yield Step("the warning", str(re.findall("rules of reads .*", s3.log.read_text()))).differs(row, "never sends: s3:ObjectAccessed:*")


@covers("Listening")
def watching_shows_the_chosen_changes(s3):
    start(s3, "mb s3/watched")
    with running(s3, "mc --json watch --recursive --events put --prefix 'u*/in' --suffix a s3/watched") as output:
        wait(lambda: [s3.send(method, f"/watched/{quote(key)}") for key in KEYS for method in ("PUT", "DELETE")] and output())
        yield Step("mc watch", str(set(re.findall(r'watched/(.*?)","type":"(.*?)"', output())))).gives("users/7/in/a")
    with running(s3, "mc --json watch --events bucket-creation,bucket-removal s3") as output:
        wait(lambda: s3.send("PUT", "/passing") and s3.send("DELETE", "/passing") and "Created" in output() and "Removed" in output())
        yield Step("mc watch of buckets", str(sorted(set(re.findall(r"s3:Bucket\w+", output()))))).gives("Removed")
    with running(s3, "mc find s3/watched --watch --name '*.png'") as output:
        wait(lambda: s3.send("PUT", "/watched/a.png") and output().count("a.png") > 1)
        yield Step("mc find --watch", str(output().count("a.png") > 1)).gives("True")


@covers("Listening")
def a_listener_sees_the_metadata_that_it_may_read(s3):
    start(s3, "mb s3/heard", f"event add s3/heard {ARN} --event delete")
    rights = policy(allow("s3:ListenBucketNotification", "heard", Principal="*"), allow("s3:GetObject", "heard/open", Principal="*"))
    yield s3.request("PUT", "/heard?policy=", body=json.dumps(rights)).gives("ok")
    for key in ("open", "closed"):
        with running(s3, f"curl -sN {s3.url}/heard?events=s3:ObjectCreated:*&prefix={key}") as output:
            wait(lambda key=key: s3.send("PUT", f"/heard/{key}", body="x", headers={"x-amz-meta-job": "7"}) and "}\n" in output())
            step = Step(key, str(comparable(json.loads(output().splitlines()[0]))))
        yield step.gives("X-Amz-Meta-Job") if key == "open" else Step(key, str("Job" in step.outcome)).differs("Listening", "False")


@covers("Continuous mirrors")
def mirrors_in_both_directions_do_not_echo(s3):
    def versions(bucket):
        return re.findall("<(Version|DeleteMarker)>", s3.send("GET", f"/{bucket}?prefix=key&versions=")[2])

    def pass_through(name):
        for source, copy in [("left", "right"), ("right", "left")]:
            key = f"{name}-{source}"
            wait(lambda a=source, b=copy, key=key: s3.send("HEAD", f"/{b}/{key}")[0] == 200 or not s3.send("PUT", f"/{a}/{key}"))

    start(s3, "mb --with-versioning s3/left", "mb --with-versioning s3/right")
    mirror = "mc mirror --watch --active-active --remove"
    with running(s3, f"{mirror} s3/left far/right"), running(s3, f"{mirror} far/right s3/left"):
        pass_through("first")
        pass_through("second")
        for count, method in enumerate(("PUT", "DELETE"), 1):
            s3.send(method, "/left/key")
            wait(lambda count=count: len(versions("right")) >= count)
            pass_through(method)
            yield Step(f"the versions after {method}", f"{len(versions('left'))} {len(versions('right'))}").gives(f"{count} {count}")
