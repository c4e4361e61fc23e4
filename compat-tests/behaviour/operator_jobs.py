"""The jobs of operators and their scripts."""

import os
import shutil
import socketserver
import threading

from builds import PASSWORD, add_user, contents, exit_of, settled
from launcher import until
from ports import hold_port
from receivers import Webhook
from sources import Minio
from store import VERSIONING, create_versioned

REPLICATION = ("<ReplicationConfiguration><Role>other</Role><Rule><Status>Enabled</Status><Prefix></Prefix>"
               "<Destination><Bucket>arn:aws:s3:::both</Bucket></Destination></Rule></ReplicationConfiguration>")
RETENTION = ("<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
             "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>")
NOTIFICATION = ("<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue>"
                "<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")


def fill(s3, bucket, objects):
    s3.send("PUT", bucket).expect()
    for key, body in objects.items():
        s3.send("PUT", bucket, key, body=body).expect()


def two_way_replication(build):
    def write(store, key):
        store.s3.send("PUT", "both", key, body=b"x").expect()
        return settled(lambda: store.s3.send("HEAD", "both", key).headers.get("x-amz-replication-status"), "PENDING")

    with build.new_store("near") as near, build.new_store("far") as far:
        for store, other in ((near, far), (far, near)):
            create_versioned(other.s3, "both")
            add_user(other, "peer", "*", "both")
            store.add_target("other", "s3", endpoint=other.url, access_key="peer", secret_key=PASSWORD)
        yield "rules", [store.s3.put_document("both", "replication", REPLICATION).status for store in (near, far)], [200, 200]
        yield "one way", write(near, "a"), "COMPLETED"
        yield "the other way", write(far, "b"), "COMPLETED"
        yield "versions", [len(list(store.s3.listing("both"))) for store in (near, far)], [2, 2]


def site_away(build):
    east, west = (build.new_store(name, "--site-listen", f"127.0.0.1:{hold_port()}") for name in ("east", "west"))
    with east, west:
        west.ctl("site", "join", east.ctl("site", "add", "west").exits(0).output().split()[0]).exits(0)
        s3 = add_user(east, "app", "CreateBucket PutBucketVersioning PutBucketObjectLockConfiguration PutObject")
        fill(s3, "known", {"a": b"x"})
        until(lambda: west.s3.send("GET", "known", "a").ok, "the second site has the bucket")
        west.kill()
        yield "write", s3.send("PUT", "known", "b").status, 200
        yield "new bucket", s3.send("PUT", "customer").status, 200
        yield "its versioning", s3.put_document("customer", "versioning", VERSIONING).status, 200
        for body in (b"first", b"second"):
            s3.send("PUT", "customer", "a", body=body).expect()
        yield "its versions", len(list(east.s3.listing("customer"))), 2
        yield "new bucket with object lock", s3.send("PUT", "locked", headers={"x-amz-bucket-object-lock-enabled": "true"}).status, 200
        yield "its default retention", s3.put_document("locked", "object-lock", RETENTION).status, 200
        yield "versioning of a bucket that both have", s3.put_document("known", "versioning", VERSIONING).status, 503


def import_from_minio(build):
    objects = {"a": b"first", "d/b": b"second"}
    with Minio(str(build.folder / "minio")) as source, build.new_store("importer") as store:
        for name, admin, code in (("with-search", "*", "exit 0"), ("without-search", "ExportIAM GetBucketQuota", "exit 1")):
            fill(source.s3, name, objects)
            add_user(source, name, "*", admin=admin)
            line = f"import start --from {source.url} --access-key {name} --secret-key {PASSWORD} --wait"
            yield name, store.operate(line), code
            yield f"objects {name}", contents(store.s3, name), objects
            yield f"the user {name}", store.s3.with_keys((name, PASSWORD)).send("GET", name, "a").status, 200
            yield f"status --json {name}", store.operate("import status --json"), "exit 0"
            yield f"status {name}", store.operate("import status"), code


def restore(build):
    backup = build.folder / "metadata.backup"
    with build.new_store("restored") as store:
        fill(store.s3, "data", {"kept": b"good", "changed": b"good"})
        yield "backup", store.operate(f"mapping backup {backup}"), "exit 0"
        store.s3.send("PUT", "data", "changed", body=b"later").expect()
        yield "stop", store.stop(), "exit 0"
        yield "verify", exit_of([build.ambryctl, "verify", store.folder], build.transcript), "exit 0"
        shutil.rmtree(store.folder / "mapping")
        yield "restore", exit_of([build.ambry, "restore", "--data", store.folder, "--file", backup], build.transcript), "exit 0"
        store.start()
        yield "mapping verify", store.operate("mapping verify"), "exit 0"
        for key, body in (("kept", "good"), ("changed", "later")):
            yield f"the {key} key", store.s3.send("GET", "data", key).expect().body.decode(), body


def exit_codes(build):
    lines = {
        "exit 0": ["health", "status", "usage", "workers", "jobs", "audit", "compact", "mapping status", "mapping orphans",
                   "user add --id ann --name Ann", "credential create --user ann", "user list --json", "target list",
                   "cors allow-uploads --bucket data --origin https://app.example", "quota set --bucket data --objects 1"],
        "exit 1": ["user remove nobody", "quota set --bucket missing --objects 1", "target test missing"],
        "exit 2": ["status --no-such-flag"]}
    with build.new_store("operated") as store:
        fill(store.s3, "data", {"a": b"x"})
        for code in lines:
            for line in lines[code]:
                yield line, store.operate(line), code
        yield "a write over the quota succeeds", store.s3.send("PUT", "data", "b").ok, False
    yield "health of a stopped server", store.operate("health"), "exit 1"


def events(build):
    hook = Webhook().start()
    with build.new_store("notifier") as store:
        store.add_target("hook", "webhook", **hook.settings)
        s3 = add_user(store, "app", "CreateBucket PutBucketNotification PutObject", "uploads")
        fill(s3, "uploads", {})
        yield "rule", s3.put_document("uploads", "notification", NOTIFICATION).status, 200
        s3.send("PUT", "uploads", "a b", body=b"x").expect()
        yield "events", settled(lambda: [(one["EventName"], one["Key"]) for one in hook.read()], []), [
            ("s3:ObjectCreated:Put", "uploads/a b")]
        yield "status", store.operate("status"), "exit 0"
    hook.stop()


class Checker(socketserver.StreamRequestHandler):
    """Speaks clamd's protocol, and knows one word but no virus."""

    def handle(self):
        self.rfile.read(len(b"zINSTREAM\0"))
        chunks = iter(lambda: self.rfile.read(int.from_bytes(self.rfile.read(4), "big")), b"")
        self.wfile.write(b"stream: Secret FOUND\0" if b"confidential" in b"".join(chunks) else b"stream: OK\0")


def upload_check(build):
    checker = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Checker)
    threading.Thread(target=checker.serve_forever, daemon=True).start()
    with build.new_store("checked", "--scanner", f"words=clamd://127.0.0.1:{checker.server_address[1]}") as store:
        store.ctl("user", "add", "--id", "tenant", "--name", "tenant", "--access-key", "tenant-key", "--secret-key", PASSWORD).exits(0)
        s3 = store.s3.with_keys(("tenant-key", PASSWORD))
        fill(s3, "inbox", {})
        yield "scan enable", store.operate("scan enable --bucket inbox --scanner words"), "exit 0"
        yield "uploads", [s3.send("PUT", "inbox", "a", body=body).status for body in (b"public", b"confidential")], [200, 403]
        for line in ("scan status", "status"):
            yield line, store.operate(line), "exit 0"
        s3.send("DELETE", "inbox", "a").expect()
        yield "the owner deletes the bucket", s3.send("DELETE", "inbox").status, 204
    checker.shutdown()


def local_scripts(build):
    assert os.getuid() == 0, "this job needs root, to run as other users"
    address = f"127.0.0.1:{hold_port()}"
    upload = ["curl", "-fsS", "-d", "x", "-Hx-ambry-service-id: shop", "-Hx-ambry-content-type: text/plain", f"http://{address}/"]
    with build.new_store("handles", "--handle-listen", address):
        for user, code in (("nobody", "exit 0"), ("www-data", "exit 22")):
            yield f"curl uploads a blob as {user}", exit_of(upload, build.transcript, user=user, cwd="/"), code


JOBS = [two_way_replication, site_away, import_from_minio, restore, exit_codes, events, upload_check, local_scripts]
