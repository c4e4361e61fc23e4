"""Replication to imitated clouds and to a real MinIO, the checks of its rules, and targets over HTTP."""

import gzip
import hashlib
import json
import time

import boto3
from checks import IS_SHORT, MIB, check, content, long_check
from client import base64_of, tagging
from imitations import Cloud, serve
from launcher import until
from outside import CLIENT_FILES, ROOT, SERVER, STRANGER, isolated_check, minio, notify, proxied, store, try_target, upload
from store import create_versioned

s3 = store.s3


def set_rule(name, destination="copies", more=""):
    return s3.put_document(name, "replication", (
        f"<ReplicationConfiguration><Role>{name}</Role><Rule><Status>Enabled</Status><Prefix></Prefix>"
        f"<Destination><Bucket>arn:aws:s3:::{destination}</Bucket>{more}</Destination></Rule></ReplicationConfiguration>"))


def connect(name, url, keys=("key", "secret"), **settings):
    """The target and its source bucket have one name."""
    store.add_target(name, "s3", endpoint=url, access_key=keys[0], secret_key=keys[1], **settings)
    if name not in s3.buckets():
        create_versioned(s3, name)


def replicate_to(kind, name, **settings):
    cloud = Cloud(kind)
    connect(name, cloud.url, **settings)
    set_rule(name).expect()
    return cloud


def outcome(bucket, key):
    return until(lambda: s3.send("HEAD", bucket, key).expect().headers["x-amz-replication-status"].replace("PENDING", ""),
                 f"{bucket}/{key} has an outcome", 40)


@check
def objects_arrive_at_r2_b2_and_gcs():
    for kind in ("r2",) if IS_SHORT else ("r2", "b2", "gcs"):
        cloud, bucket = replicate_to(kind, f"to-{kind}"), f"to-{kind}"
        bodies = {"empty": b"", "small": b"small", "streamed": content(MIB, 1), "packed": gzip.compress(b"text" * 100)}
        for key, body in bodies.items():
            s3.send("PUT", bucket, key, body=body, headers={"content-encoding": "gzip"} if key == "packed" else None).expect()
        parts = [content(5 * MIB, 2), content((6 if IS_SHORT else 60) * MIB, 3), b"end"]
        upload(s3, bucket, "uneven", parts)
        for key, body in (bodies | {"uneven": b"".join(parts)}).items():
            assert outcome(bucket, key) == "COMPLETED" and cloud.objects[key][0] == body, (kind, key)
        assert not cloud.uploads


@long_check
def tags_fail_with_a_remedy_that_the_status_shows():
    cloud = replicate_to("b2", "tagged")
    assert "tags=off" in try_target("tagged") and not cloud.objects
    cloud = replicate_to("b2", "untagged", tags="off")
    for bucket in ("tagged", "untagged"):
        s3.send("PUT", bucket, "a", body=b"a", headers={"x-amz-tagging": "a=b"}).expect()
    assert (outcome("tagged", "a"), outcome("untagged", "a"), cloud.objects["a"][0]) == ("FAILED", "COMPLETED", b"a")
    s3.put_document("untagged", "tagging", tagging({"c": "d"}), "a").expect()
    assert outcome("untagged", "a") == "COMPLETED"
    assert "tags=off" in str(store.ctl("replication", "status", "tagged").exits(1))
    assert "tags" in str(store.ctl("replication", "status", "untagged").exits(0))


@check
def a_damaged_copy_is_not_completed_and_a_retry_replaces_it():
    cloud = replicate_to("damaging", "damaged")
    s3.send("PUT", "damaged", "whole", body=b"bytes").expect()
    upload(s3, "damaged", "parts", [b"bytes"])
    assert (outcome("damaged", "whole"), outcome("damaged", "parts")) == ("FAILED", "FAILED")
    assert "other bytes" in try_target("damaged", passes=False)
    if not IS_SHORT:
        cloud.kind = "b2"
        store.ctl("replication", "resync", "damaged").exits(0)
        until(lambda: outcome("damaged", "whole") == outcome("damaged", "parts") == "COMPLETED", "both are sent again")
        assert [body for body, _ in cloud.objects.values()] == [b"bytes"] * 2


@long_check
def keys_that_cannot_write_fail_the_test():
    connect("read-only", Cloud("read-only").url)
    assert "AccessDenied" in try_target("read-only", "--bucket", "copies", passes=False)
    assert "nothing was written" in try_target("read-only")


@isolated_check
def a_store_with_virtual_hosts_and_temporary_keys_is_reached_through_the_proxy():
    connect("to-oss", "http://oss.invalid", session_token="the-token")
    set_rule("to-oss").expect()
    s3.send("PUT", "to-oss", "a/../b c", body=content(MIB, 4)).expect()
    assert outcome("to-oss", "a/../b c") == "COMPLETED" and proxied.objects["a/../b c"][0] == content(MIB, 4)


@check
def white_space_in_headers_passes_from_boto3_to_minio():
    create_versioned(minio.s3, "copies")
    connect("spaces", minio.url, minio.s3.keys)
    set_rule("spaces").expect()
    sdk = boto3.client("s3", endpoint_url=store.url, aws_access_key_id=s3.keys[0], aws_secret_access_key=s3.keys[1])
    for number, space in enumerate(["\t", "\u202f", "\u00a0 \t", "  ", "\u3000", "\u2028"]):
        name = f'inline; filename="9.41{space}AM.png"'
        sdk.put_object(Bucket="spaces", Key=f"{number}", Body=b"a", ContentDisposition=name, Metadata={"note": "a\t b"})
        assert outcome("spaces", f"{number}") == "COMPLETED"
        copy = minio.s3.send("HEAD", "copies", f"{number}").expect().headers
        assert (copy["content-disposition"], copy["x-amz-meta-note"]) == (name, "a\t b"), copy
    # This client folds nothing.
    s3.send("PUT", "spaces", "unfolded", headers={"content-disposition": "a\u202fb\tc"}).expect()


@check
def a_copy_keeps_its_checksum_and_a_test_leaves_nothing():
    checksum = {"x-amz-checksum-sha256": base64_of(hashlib.sha256(b"a").digest())}
    s3.send("PUT", "spaces", "summed", body=b"a", headers=checksum).expect()
    assert outcome("spaces", "summed") == "COMPLETED"
    assert checksum.items() <= minio.s3.send("HEAD", "copies", "summed", headers={"x-amz-checksum-mode": "ENABLED"}).headers.items()
    assert "test object from copies" in try_target("spaces") and not list(minio.s3.listing("copies", prefix="ambry"))


@check
def a_policy_for_the_addresses_of_clients_does_not_stop_replication():
    s3.put_document("spaces", "policy", json.dumps({"Version": "2012-10-17", "Statement": [{
        "Effect": "Deny", "Principal": "*", "Action": "s3:Get*", "Resource": "arn:aws:s3:::spaces/*",
        "Condition": {"NotIpAddress": {"aws:SourceIp": "127.0.0.0/8"}}},
        {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectVersion", "Resource": "arn:aws:s3:::spaces/denied"}]})).expect()
    s3.send("PUT", "spaces", "guarded", body=b"a").expect()
    assert outcome("spaces", "guarded") == "COMPLETED"
    s3.send("PUT", "spaces", "denied", body=b"a").expect()
    assert outcome("spaces", "denied") == "FAILED"


@check
def a_rule_needs_a_class_that_the_destination_has():
    for name, status in (("STANDART", 400), ("GLACIER", 400), ("REDUCED_REDUNDANCY", 200)):
        set_rule("spaces", more=f"<StorageClass>{name}</StorageClass>").expect(status)
    assert b"<Upload>" not in minio.s3.send("GET", "copies", query={"uploads": ""}).expect().body


@long_check
def old_rules_may_overlap_and_send_a_version_once():
    connect("overlap", minio.url, minio.s3.keys)
    create_versioned(minio.s3, "overlap")
    rules = "".join(f"<Rule><Status>Enabled</Status><Prefix>{prefix}</Prefix><Destination><Bucket>arn:aws:s3:::overlap</Bucket>"
                    "</Destination></Rule>" for prefix in ("a", "ab"))
    s3.put_document("overlap", "replication", f"<ReplicationConfiguration><Role>overlap</Role>{rules}</ReplicationConfiguration>").expect()
    s3.send("PUT", "overlap", "abc", body=b"a").expect()
    assert outcome("overlap", "abc") == "COMPLETED"
    assert minio.s3.send("GET", "overlap", query={"versions": ""}).expect().body.count(b"<Version>") == 1


@check
def a_default_retention_needs_a_lock_at_the_destination():
    s3.put_document("spaces", "object-lock", (
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode>"
        "<Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>")).expect()
    create_versioned(minio.s3, "unlocked")
    assert b"Object Lock" in set_rule("spaces", "unlocked").expect(400).body


@check
def a_bucket_is_not_its_own_destination():
    connect("itself", store.url, s3.keys)
    assert b"same as the source" in set_rule("itself", "itself").expect(400).body
    set_rule("itself", "damaged").expect()


@long_check
def a_target_that_comes_to_lead_here_copies_no_bucket_into_itself():
    create_versioned(minio.s3, "moved")
    connect("moved", minio.url, minio.s3.keys)
    set_rule("moved", "moved").expect()
    connect("moved", store.url, s3.keys)
    s3.send("PUT", "moved", "a", body=b"a").expect()
    until(lambda: outcome("moved", "a") == "FAILED", "the version fails", 20)
    assert len(list(s3.listing("moved"))) == 1


@check
def a_webhook_is_trusted_by_certs_cas_and_gets_the_chain_of_the_client():
    url = serve(lambda *_: (200, {}, b""), SERVER, client_authority=ROOT)
    store.add_target("mutual", "webhook", endpoint=url, **CLIENT_FILES)
    try_target("mutual")
    if not IS_SHORT:
        store.add_target("mutual", "webhook", endpoint=url, cert_authority=STRANGER, **CLIENT_FILES)
        assert "certificate" in try_target("mutual", passes=False)


@check
def the_form_of_minio_has_its_fields_and_a_sequencer_above_its_times():
    messages = []
    store.add_target("fields", "webhook", endpoint=serve(lambda _, body: (messages.append(json.loads(body)), (200, {}, b""))[1]))
    notify(store, "fields", "fields", "webhook")
    stored = {"cache-control": "max-age=1", "content-type": "a/b"}
    put = s3.send("PUT", "fields", "a", headers=stored | {"user-agent": "an app/1.0"}).expect()
    [record] = until(lambda: messages, "the event arrives")[0]["Records"]
    assert time.time_ns() < int(record["s3"]["object"]["sequencer"], 16) < 1 << 63, record
    assert (record["source"]["userAgent"], record["s3"]["object"]["userMetadata"]) == ("an app/1.0", stored), record
    ids = {name: put.headers[name] for name in ("x-amz-request-id", "x-amz-id-2")}
    assert record["responseElements"] == ids | {"x-minio-origin-endpoint": store.url}, record


@long_check
def a_purge_target_passes_its_test_only_if_it_purges():
    cached = set()

    def cache(request, _):
        is_known = request.command == "GET" or request.path in cached
        (cached.add if request.command == "GET" else cached.discard)(request.path)
        return 200 if is_known else 404, {}, b""

    for answer, passes in ((lambda *_: (404, {}, b""), False), (cache, True)):
        store.add_target("cache", "purge", endpoint=serve(answer), buckets="site")
        try_target("cache", passes=passes)
