"""A real MinIO replicates into the store."""

import json
import time
import uuid
from dataclasses import replace
from pathlib import Path

from checks import MIB, check, content, long_check
from client import md5_header, tagging
from launcher import until
from outside import minio, store, upload
from ports import hold_port
from replicas import LATER, UNTIL, assert_equal, list_versions
from sources import KMS_KEY, mc
from store import VERSIONING, Store, create_versioned

BUCKET = "inbound"
SSE = "x-amz-server-side-encryption"
old, new = minio.s3, store.s3


def replicate(bucket, server=store, keys=new.keys):
    mc(minio, f"replicate add s3/{bucket} --remote-bucket http://{':'.join(keys)}@127.0.0.1:{server.port}/{bucket}")


def wait_until_equal(bucket=BUCKET, s3=new):
    """Entries compare by id, time, ETag, size and whether they are current. The store lists whole seconds."""
    def differences():
        there, here = ({replace(one, modified_ms=one.modified_ms // 1000) for one in side.listing(bucket)} for side in (old, s3))
        return there ^ here

    until(lambda: not differences(), lambda: f"the listings are equal: {differences()}", 30)


def send_replica(key, when, body=b"", s3=new, method="PUT", version=None, **headers):
    return s3.send(method, "by-hand", key, {"versionId": version or uuid.uuid4()}, body, {
        "x-minio-source-replication-request": "true", "x-minio-source-mtime": when,
        **{name.replace("_", "-"): value for name, value in headers.items()}})


@check
def versions_of_minio_arrive_with_their_ids_and_times():
    for s3 in (old, new):
        create_versioned(s3, BUCKET, locks=True)
    replicate(BUCKET)
    for body in (b"", b"one", b"two"):
        old.send("PUT", BUCKET, "a b+ü", body=body, headers={"x-amz-tagging": "a=b", "x-amz-meta-note": "n"}).expect()
    old.send("PUT", BUCKET, "encrypted", body=b"secret", headers={SSE: "AES256"}).expect()
    old.send("PUT", BUCKET, "locked", body=b"kept", headers=md5_header(b"kept") | {
        "x-amz-object-lock-mode": "GOVERNANCE", "x-amz-object-lock-retain-until-date": UNTIL}).expect()
    upload(old, BUCKET, "parts/plain", [content(5 * MIB, 1), b"end"], {"content-type": "a/b"})
    upload(old, BUCKET, "parts/encrypted", [content(5 * MIB, 2), b"end"], {"content-type": "a/b", SSE: "AES256"})
    old.send("DELETE", BUCKET, "a b+ü").expect()
    wait_until_equal()
    assert_equal(old, list_versions(old, BUCKET), new, BUCKET)
    part = new.send("GET", BUCKET, "parts/encrypted", {"partNumber": 2}).expect()
    assert (part.body, part.headers["x-amz-replication-status"]) == (b"end", "REPLICA")
    until(lambda: old.send("HEAD", BUCKET, "parts/plain").headers["x-amz-replication-status"] == "COMPLETED", "MinIO has the outcome", 30)
    until(lambda: b"<Upload>" not in new.send("GET", BUCKET, query={"uploads": ""}).body, "no upload is left", 30)


@check
def later_tags_locks_and_deletions_at_minio_follow():
    old.put_document(BUCKET, "tagging", tagging({"c": "d"}), "parts/plain").expect()
    retention = f"<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>{LATER}</RetainUntilDate></Retention>"
    old.put_document(BUCKET, "retention", retention, "locked").expect()
    for entry in list_versions(old, BUCKET)["a b+ü"][:2]:
        old.send("DELETE", BUCKET, entry.key, {"versionId": entry.version}).expect()
    wait_until_equal()
    until(lambda: new.tags(BUCKET, "parts/plain") == {"c": "d"}, "the tags follow", 30)
    until(lambda: LATER[:-1].encode() in new.send("GET", BUCKET, "locked", {"retention": ""}).body, "the retention follows", 30)
    assert new.send("GET", BUCKET, "a b+ü").body == b"one"


@check
def replicas_take_their_place_by_time_once_and_only_intact():
    create_versioned(new, "by-hand")
    first = send_replica("a", "2020-01-01T00:00:00.0000009Z", b"newer").expect().version
    send_replica("a", "2020-01-01T00:00:00.0000009Z", b"newer", version=first).expect()
    send_replica("a", "2020-01-01T00:00:00.0000001Z", b"older").expect()
    assert send_replica("a", UNTIL, b"damaged", x_minio_source_etag="0" * 32).code == "BadDigest"
    send_replica("a", UNTIL, b"other", version=first).expect(400)
    send_replica("a", "soon").expect(400)
    send_replica("a", UNTIL, x_minio_replication_server_side_encryption_iv="sealed").expect(501)
    assert (new.send("GET", "by-hand", "a").body, len(list(new.listing("by-hand")))) == (b"newer", 2)
    new.send("PUT", "by-hand", "a", body=b"written here").expect()
    assert b"would hide it" in send_replica("a", UNTIL).expect(400).body


@long_check
def replicas_need_their_rights_and_the_policy_of_minio_gives_them():
    def user(name, *actions):
        Path("policy.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [{
            "Effect": "Allow", "Action": ["s3:Get*", "s3:List*", "s3:PutObject", "s3:DeleteObject", *actions],
            "Resource": ["arn:aws:s3:::*"]}]}))
        for line in (f"user add s3 {name} a-password", f"policy create s3 {name} policy.json", f"policy attach s3 {name} --user {name}"):
            mc(store, f"admin {line}")
        return new.with_keys((name, "a-password"))

    writer = user("writer", "s3:DeleteObjectVersion")
    assert b"s3:ReplicateObject" in send_replica("b", UNTIL, s3=writer).expect(403).body
    assert b"s3:ReplicateDelete" in send_replica("b", UNTIL, s3=writer, method="DELETE").expect(403).body
    old.send("PUT", "existing").expect()
    old.send("PUT", "existing", "null", body=b"from before").expect()
    old.put_document("existing", "versioning", VERSIONING).expect()
    create_versioned(new, "existing")
    replicate("existing", keys=user("replicator", "s3:ReplicateObject", "s3:ReplicateDelete").keys)
    # A change saves the wait for MinIO's scanner.
    old.put_document("existing", "tagging", tagging({"a": "b"}), "null").expect()
    wait_until_equal("existing")
    old.send("DELETE", "existing", "null").expect()
    wait_until_equal("existing")


@long_check
def objects_under_a_kms_key_arrive():
    store.ctl("kms", "create", KMS_KEY).exits(0)
    headers = {SSE: "aws:kms", f"{SSE}-aws-kms-key-id": KMS_KEY}
    old.send("PUT", BUCKET, "kms/whole", body=b"secret", headers=headers).expect()
    upload(old, BUCKET, "kms/parts", [b"secret"], headers)
    for key in ("kms/whole", "kms/parts"):
        until(lambda key=key: new.send("GET", BUCKET, key).body == b"secret", f"{key} arrives", 30)


@long_check
def a_store_that_is_not_started_like_minio_takes_replicas_also_after_its_rules_ran():
    plain = Store(name="plain")
    plain.command[1:] = ["dev", "--data", plain.folder, "--listen", f"127.0.0.1:{plain.port}", "--admin", plain.admin,
                         "--lifecycle-day", "2s"]
    plain.variables = {"AMBRY_ACCESS_KEY": new.keys[0], "AMBRY_SECRET_KEY": new.keys[1]}
    with plain:
        for s3 in (old, plain.s3):
            create_versioned(s3, "expiring")
        plain.s3.put_document("expiring", "lifecycle", (
            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><ObjectSizeLessThan>4</ObjectSizeLessThan></Filter>"
            "<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>")).expect()
        replicate("expiring", plain)
        old.send("PUT", "expiring", "a", body=b"old").expect()
        until(lambda: any(entry.is_marker for entry in plain.s3.listing("expiring")), "the replica expires", 30)
        # MinIO probes the health of its targets every five seconds.
        time.sleep(6)
        old.send("PUT", "expiring", "a", body=b"newer").expect()
        wait_until_equal("expiring", plain.s3)


@long_check
def a_site_refuses_replicas():
    with Store("--site-listen", f"127.0.0.1:{hold_port()}", name="east") as east:
        create_versioned(east.s3, "by-hand")
        send_replica("a", UNTIL, s3=east.s3).expect()
        east.ctl("site", "add", "west", "--own-name", "east").exits(0)
        assert b"A site takes no replicas" in send_replica("b", UNTIL, s3=east.s3).expect(400).body
