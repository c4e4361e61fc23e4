"""`mc replicate` from each program to a MinIO and to an Ambry.S3, whose key has the policy of MinIO's guide."""
import atexit
import json
import re
import sys
import tempfile
import threading
import time
from contextlib import suppress
from functools import cache
from urllib.parse import quote

from steps import Step, covers
from stores import ROOT, Program, allow, policy

COPIER = ("copier", "copiersecret")
OF_THE_GUIDE = policy(
    allow("s3:GetReplicationConfiguration s3:ListBucket s3:ListBucketMultipartUploads s3:GetBucketLocation s3:GetBucketVersioning "
          "s3:GetBucketObjectLockConfiguration s3:GetEncryptionConfiguration", "*"),
    allow("s3:GetReplicationConfiguration s3:ReplicateTags s3:AbortMultipartUpload s3:GetObject s3:GetObjectVersion "
          "s3:GetObjectVersionTagging s3:PutObject s3:PutObjectRetention s3:PutBucketObjectLockConfiguration s3:PutObjectLegalHold "
          "s3:DeleteObject s3:ReplicateObject s3:ReplicateDelete", "*"))
STARTING = threading.Lock()
ODD = "a b+ü"


@cache
def destination(name, scratch):
    binary, port = {"MinIO": ("minio", 19700), "Ambry": (sys.argv[1], 19800)}[name]
    store = Program(name, binary, tempfile.mkdtemp(dir=scratch), port)
    atexit.register(store.stop)
    store.write("guide.json", OF_THE_GUIDE)
    store.prepare("admin policy create s3 guide guide.json", f"admin user add s3 {' '.join(COPIER)}",
                  "admin policy attach s3 guide --user copier")
    return store


def settles(label, observe, expected, seconds=20):
    seen, deadline = "no answer", time.monotonic() + seconds
    while time.monotonic() < deadline:
        with suppress(ConnectionError):
            if (seen := observe()) == expected:
                break
        time.sleep(0.2)
    return Step(label, repr(seen)).gives(repr(expected))


class Bucket:
    def __init__(self, store, name, flags="--with-versioning"):
        self.store, self.name = store, name
        store.prepare(f"mb {flags} s3/{name}")

    def url(self, keys=ROOT):
        return self.store.url.replace("//", f"//{':'.join(keys)}@") + f"/{self.name}"

    def send(self, method, key, query="", **how):
        return self.store.send(method, f"/{self.name}/{quote(key)}?{query}", **how)

    def put(self, key, text, **how):
        return self.send("PUT", key, body=text, **how)[1]["x-amz-version-id"]

    def delete(self, key, version=None):
        return self.send("DELETE", key, f"versionId={version}" if version else "")[1]["x-amz-version-id"]

    def ids(self, key):
        return re.findall(r"<VersionId>(.+?)<", self.send("GET", "", f"prefix={quote(key, safe='')}&versions=")[2])

    def history(self, key):
        answers = [self.send("GET", key, f"versionId={one}") for one in self.ids(key)]
        return [text if status == 200 else "marker" for status, _, text in answers]

    def has(self, key, *history):
        return settles(f"the versions of {key}", lambda: self.history(key), list(history))

    def shows(self, key, status):
        return settles(f"the status of {key}", lambda: self.send("HEAD", key)[1]["x-amz-replication-status"], status)

    def mc(self, verb, flags="", pick=len, below="", **how):
        outcome = self.store.mc(f"replicate {verb} s3/{self.name}{below} {flags}", pick, **how).outcome
        return Step(f"mc replicate {verb} {re.sub('(http|arn):[^ ]+', '…', flags)}", outcome)

    def read(self, verb):
        return json.loads(self.store.run(["mc", "--json", "replicate", *verb.split(), f"s3/{self.name}"])[1])

    def arn(self):
        return self.read("export")["config"]["Rules"][0]["Destination"]["Bucket"]


def pair(s3, name, kind=None, flags="--with-versioning"):
    """By default the destination is of the source's kind."""
    with STARTING:
        store = destination(kind or s3.name, s3.folder.parent)
    name = f"{name}-{s3.name}-{store.name}-{s3.machines}".lower()
    return Bucket(s3, name), Bucket(store, name, flags)


@covers("Replication rules", "Deletions of versions", "Remote targets")
def the_defaults_send_versions_markers_and_deletions(s3):
    for kind in "MinIO", "Ambry":
        here, there = pair(s3, "plain", kind)
        yield here.mc("add", f"--remote-bucket {there.url(COPIER)}").gives("ok")
        first, second = here.put(ODD, "one"), here.put(ODD, "two")
        third = here.put(ODD, "one", headers={"x-amz-tagging": "a=b"})
        yield there.has(ODD, "one", "two", "one")
        yield here.shows(ODD, "COMPLETED")
        yield there.shows(ODD, "REPLICA")
        here.delete(ODD, first)
        yield there.has(ODD, "one", "two")
        marker = here.delete(ODD)
        yield there.has(ODD, "marker", "one", "two")
        here.delete(ODD, marker)
        yield there.has(ODD, "one", "two")
        there.put(ODD, "one")
        here.delete(ODD, third)
        here.delete(ODD, second)
        yield there.has(ODD, "one")
        s3.write("parts", "x" * (17 << 20))
        s3.prepare(f"cp parts s3/{here.name}/")
        yield there.shows("parts", "REPLICA")


@covers("Replication rules", "Remote targets", "Modes of a target")
def rules_and_their_flags(s3):
    here, there = pair(s3, "rules", "MinIO")
    remote, flat = f"--remote-bucket {there.url()}", pair(s3, "flat", flags="")[1]
    for url in flat.url(), here.url():
        yield here.mc("add", f"--remote-bucket {url}").roughly().gives("refused")
    yield here.mc("add", f"{remote} --id tagged --priority 1 --tags a=b&c=d --replicate existing-objects "
                  "--storage-class REDUCED_REDUNDANCY --path on --region us-east-1 --healthcheck-seconds 30 --disable-proxy",
                  below="/in/").gives("ok")
    other = pair(s3, "other", "Ambry")[1]
    yield here.mc("add", f"--remote-bucket {other.url()} --id off --priority 2 --disable").gives("ok")
    yield here.mc("list", pick=lambda rows: [row["rule"] | {"Destination": None} for row in rows]).gives("tagged")
    target = next(one for one in here.read("status")["remoteTargets"] if one["targetbucket"] == there.name)
    shown = ("credentials", "path", "region", "healthCheckDuration", "disableProxy", "replicationSync", "secure", "type", "api")
    yield Step("the target", str([target[name] for name in shown])).gives("us-east-1")
    tags = {"headers": {"x-amz-tagging": "a=b&c=d"}}
    here.put("in/plain", "no")
    here.put("out", "no", **tags)
    version = here.put("in/key", "one", **tags)
    yield there.has("in/key", "one")
    here.delete("in/key", version)
    here.put("in/key", "two", **tags)
    yield there.has("in/key", "two", "one")
    yield Step("nothing else", str((len(there.ids("")), other.ids("")))).gives("(2, [])")
    yield Step("the class", str(there.send("HEAD", "in/key")[1]["x-amz-storage-class"])).differs("Replication rules", "REDUCED")
    yield here.mc("update", f"--id off --state enable --priority 3 --remote-bucket {other.url(COPIER)} --path on").gives("ok")
    here.put("late", "yes")
    yield other.has("late", "yes")
    for flag in "--sync enable", "--bandwidth 1G", "--proxy enable":
        yield here.mc("update", f"--id tagged {remote} {flag}").differs("Modes of a target", "NotImplemented")
    exported = here.read("export")["config"]
    yield here.mc("update", "--id off --state disable").gives("ok")
    yield here.mc("import", stdin=json.dumps(exported)).gives("ok")
    yield Step("imported", str(here.read("export")["config"] == exported)).gives("True")
    yield here.mc("remove", "--id off").gives("ok")
    yield Step("its target", str(other.name in str(here.read("status")["remoteTargets"]))).gives("False")
    yield here.mc("remove", "--all --force").gives("ok")
    yield here.mc("list").roughly().gives("refused")
    yield here.mc("add", f"{remote} --tags a=b").roughly().gives("refused")


@covers("Remote targets")
def a_target_needs_the_rights_of_its_rules(s3):
    here, there = pair(s3, "rights")
    remote = f"--id one --remote-bucket {there.url()}"
    targets = allow("admin:SetBucketTarget admin:GetBucketTarget")
    for name, statements in {"writer": [allow("s3:*", "*")], "keeper": [allow("s3:*", "*"), targets],
                             "blind": [allow("s3:*", "*"), targets, allow("s3:GetObject", "*", Effect="Deny")]}.items():
        s3.write("policy.json", policy(*statements))
        s3.prepare(f"admin policy create s3 {name} policy.json", f"admin user add s3 {name} longenough",
                   f"admin policy attach s3 {name} --user {name}")
    yield here.mc("add", remote, keys=("writer", "longenough")).gives("AccessDenied")
    yield here.mc("add", remote, keys=("keeper", "longenough")).gives("ok")
    yield here.mc("update", remote, keys=("blind", "longenough")).differs("Remote targets", "AccessDenied")
    yield Step("a stranger", s3.request("GET", f"/{here.name}?replication-metrics=2", None).outcome).gives("403")


@covers("Changes of replicas", "Deletions of versions")
def both_directions(s3):
    here, there = pair(s3, "both")
    yield here.mc("add", f"--remote-bucket {there.url()}").gives("ok")
    yield there.mc("add", f"--remote-bucket {here.url()}").gives("ok")
    here.put("key", "one")
    here.put("key", "two")
    yield there.has("key", "two", "one")
    yield here.shows("key", "COMPLETED")
    there.store.prepare(f"tag set s3/{there.name}/key set=there")
    yield settles("the tag of the original", lambda: "there" in here.send("GET", "key", "tagging=")[2], True)
    yield settles("nothing is pending", lambda: here.send("HEAD", "key")[1]["x-amz-replication-status"] == "PENDING", False)
    there.delete("key", there.ids("key")[1])
    yield here.has("key", "two")


@covers("Resync", "Replication status")
def status_backlog_and_resync(s3):
    here, there = pair(s3, "resync", "MinIO")
    yield here.mc("add", f"--remote-bucket {there.url()}").gives("ok")
    for key, text in ("kept", "one"), ("lost", "one"), ("lost", "two"), ("half", "one"), ("half", "two"):
        here.put(key, text)
    yield there.has("lost", "two", "one")

    def counts():
        stats = here.read("status")["replicationstats"]["currStats"]
        return stats.get("replicationCount"), stats.get("completedReplicationSize"), stats["failed"]["totals"]["count"]

    yield settles("the counts", counts, (5, 15, 0))
    for flags, text in ([], "5 objects"), (["--nodes"], f":{s3.port}"):
        yield Step(f"as text {flags}", str(text in s3.run(["mc", "replicate", "status", f"s3/{here.name}", *flags])[1])).gives("True")
    yield here.mc("backlog").gives("ok 0")
    if s3.name == "Ambry":
        # This MinIO never ends the stream.
        assert here.mc("backlog", f"--full --verbose --arn {here.arn()}", below="/lost").outcome == "ok 2"
    there.delete("half", there.ids("half")[1])
    for version in there.ids("lost"):
        there.delete("lost", version)
    yield here.mc("resync start", f"--remote-bucket {here.arn()}").gives("ok")
    yield there.has("lost", "two", "one")
    yield settles("its end", lambda: here.read("resync status")["resyncInfo"]["target"][0]["resyncStatus"], "Completed")
    yield there.has("kept", "one")
    yield Step("a lost older version", str(there.history("half"))).differs("Resync", "['two', 'one', 'two']")


@covers("Resync", "Deletions of versions")
def a_deletion_uncovers_no_version_that_was_sent_late(s3):
    here, there = pair(s3, "late", "MinIO")
    yield here.mc("add", f"--remote-bucket {there.url()}").gives("ok")
    newest = {}
    for key, second in ("live", "two"), ("gone", "marker"):
        here.put(key, "one")
        yield there.has(key, "one")
        _ = here.delete(key) if second == "marker" else here.put(key, second)
        newest[key] = here.put(key, "three")
        yield there.has(key, "three", second, "one")
        there.delete(key, there.ids(key)[-1])
    yield here.mc("resync start", f"--remote-bucket {here.arn()}").gives("ok")
    yield settles("its end", lambda: here.read("resync status")["resyncInfo"]["target"][0]["resyncStatus"], "Completed")
    for key, version in newest.items():
        here.delete(key, version)
    yield settles("the current ones", lambda: [there.history(key)[0] for key in newest], ["two", "marker"])


@covers("Resync", "Deletions of versions")
def an_undeleted_object_shows_after_a_resync(s3):
    here, there = pair(s3, "spare", "MinIO")
    yield here.mc("add", f"--remote-bucket {there.url()}").gives("ok")
    old, _ = here.put("key", "one"), here.put("key", "two")
    yield there.has("key", "two", "one")
    marker = here.delete("key")
    yield there.has("key", "marker", "two", "one")
    there.delete("key", there.ids("key")[-1])
    yield here.mc("resync start", f"--remote-bucket {here.arn()}").gives("ok")
    yield settles("its end", lambda: here.read("resync status")["resyncInfo"]["target"][0]["resyncStatus"], "Completed")
    here.delete("key", old)
    here.delete("key", marker)
    yield settles("the current one", lambda: there.history("key")[0], "two")


@covers("Replication status")
def a_waiting_deletion_is_counted(s3):
    here, there = pair(s3, "waits")
    keys = (there.name, "waitingsecret")
    there.store.prepare(f"admin user add s3 {' '.join(keys)}", f"admin policy attach s3 guide --user {keys[0]}")
    yield here.mc("add", f"--remote-bucket {there.url(keys)}").gives("ok")
    version = here.put("key", "one")
    yield here.shows("key", "COMPLETED")
    # MinIO counts only what its workers have in hand.
    if s3.name == "Ambry":
        there.store.prepare(f"admin user disable s3 {keys[0]}")
        here.delete("key", version)
        assert here.read("status")["replicationstats"]["currStats"]["queued"]["curr"]["count"] == 1
        there.store.prepare(f"admin user enable s3 {keys[0]}")
        assert settles("", lambda: here.mc("backlog", "--full").outcome, "ok 0", seconds=60).outcome == "'ok 0'"
        assert there.history("key") == []


@covers("Resync")
def a_resync_brings_replicas_back(s3):
    here, there = pair(s3, "back")
    yield there.mc("add", f"--remote-bucket {here.url()} --replicate delete-marker").gives("ok")
    there.put("kept", "one")
    versions = [there.put("lost", "one"), there.put("lost", "two")]
    yield here.has("lost", "two", "one")
    for version in versions:
        there.delete("lost", version)
    yield here.mc("add", f"--remote-bucket {there.url()}").gives("ok")
    yield here.mc("resync start", f"--remote-bucket {here.arn()}").gives("ok")
    yield there.has("lost", "two", "one")
    yield there.has("kept", "one")
