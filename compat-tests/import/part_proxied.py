"""A MinIO behind a proxy that unpacks, packs, damages and denies."""

import gzip
import json
import re
from collections import Counter
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

import accounts
import seed
from checks import check
from client import NO_ANSWER
from compare import assert_none, object_differences
from proxy import Proxy
from sources import Minio, mc
from target import Ambry
from uploads import MIB, checksum_header, content, make_bucket, put, put_parts

minio, ambry = Minio().start(), Ambry().start()
proxy, old, new = Proxy(minio), minio.s3, ambry.s3
TEXT = content("text", 50_000).hex().encode()


def recode(exchange, body, encoding=None):
    kept = {name: value for name, value in exchange.headers.items() if name not in ("content-length", "content-encoding")}
    exchange.headers, exchange.body = kept | {"etag": "W/" + kept["etag"]} | ({"content-encoding": encoding} if encoding else {}), body


def damage(bucket, keys, times):
    """Damages the first reads of each key. The source shows no parts of the keys that begin with `opaque`."""
    reads = Counter()

    def rewrite(exchange):
        if "/opaque" in exchange.target and "partNumber" in exchange.target:
            exchange.refuse(501, "NotImplemented")
        for key in keys:
            if exchange.reads(f"/{bucket}/{key}") and reads[key] < times:
                reads[key] += 1
                exchange.body = b"!!" + exchange.body[2:]

    proxy.rewrite = rewrite


@check
def objects_arrive_as_stored_although_the_source_unpacks_and_packs():
    def rewrite(exchange):
        if exchange.reads(f"/{bucket}/packed") and not exchange.accepts_gzip:
            recode(exchange, TEXT)
        if exchange.reads(f"/{bucket}/plain") and exchange.accepts_gzip:
            recode(exchange, gzip.compress(TEXT), "gzip")

    proxy.rewrite = rewrite
    for bucket, mode in [("gzip-versions", "Enabled"), ("gzip", None)]:
        make_bucket(old, bucket, mode)
        put(old, bucket, "packed", gzip.compress(TEXT), {"content-encoding": "gzip"})
        put(old, bucket, "plain", TEXT)
        ambry.import_bucket(proxy, bucket, "--verify-content").succeeds()
        assert_none(object_differences(minio, ambry, [bucket]))


@check
def a_source_that_always_unpacks_is_a_problem():
    proxy.rewrite = lambda exchange: exchange.reads("/unpacked/key") and recode(exchange, TEXT)
    make_bucket(old, "unpacked", "Enabled")
    put(old, "unpacked", "key", gzip.compress(TEXT), {"content-encoding": "gzip"})
    ambry.import_bucket(proxy, "unpacked").fails_with("sends more than")
    new.send("GET", "unpacked", "key").expect(404)


@check
def any_digest_finds_one_damaged_read():
    make_bucket(old, "once")
    put(old, "once", "sse-s3", TEXT, seed.SSE_S3)
    put(old, "once", "crc", TEXT, seed.SSE_KMS | checksum_header("crc32", TEXT))
    put_parts(old, "once", "composite", seed.two_parts(1), seed.SSE_KMS, algorithm="sha256")
    put_parts(old, "once", "opaque-even", {1: content(2, 5 * MIB), 2: b"end"})
    put_parts(old, "once", "opaque-odd", seed.two_parts(3))
    keys = [entry.key for entry in old.listing("once")]
    damage("once", keys, times=1)
    counters = ambry.import_bucket(proxy, "once").succeeds()
    assert [key for key in keys if old.send("GET", "once", key).body != new.send("GET", "once", key).body] == []
    assert counters["versions unchecked"] == 1, counters


@check
def lasting_damage_is_named_in_every_run_and_is_repaired_when_it_ends():
    make_bucket(old, "always", "Enabled")
    put(old, "always", "etag", TEXT)
    for key, body in [("crc", TEXT), ("large", TEXT * 50)]:
        put(old, "always", key, body, checksum_header("crc32", body))
    damage("always", ["etag", "crc", "large"], times=1000)
    for _ in range(2):
        ambry.import_bucket(proxy, "always", "--fallback").fails_with("--waive etags", "always/crc", "always/large")
    new.send("GET", "always", "crc", headers={"range": "bytes=0-9"}).expect(503)
    with suppress(*NO_ANSWER):
        new.send("GET", "always", "large").expect(503)
    damage("always", [], times=0)
    assert ambry.import_bucket(proxy, "always").succeeds()["versions repaired"] == 1
    assert_none(object_differences(minio, ambry, ["always"]))


@check
def MinIO_is_recognised_without_its_header():
    make_bucket(old, "denying")
    put(old, "denying", "private/key", b"text")
    statements = [accounts.statement(effect, "s3:GetObject", f"denying/{keys}", Principal="*")
                  for effect, keys in [("Allow", "*"), ("Deny", "private/*")]]
    old.put_document("denying", "policy", json.dumps({"Version": "2012-10-17", "Statement": statements})).expect()
    ambry.import_bucket(proxy, "denying").succeeds()
    assert [s3.send("GET", "denying", "private/key").status for s3 in (new, new.with_keys(None))] == [200, 403]


@check
def keys_that_may_only_list_and_read_bring_the_objects_and_name_the_rest():
    Path("read.json").write_text(json.dumps(
        {"Version": "2012-10-17", "Statement": [accounts.statement("Allow", "s3:ListBucket s3:GetObject", "*")]}))
    for line in ("policy create s3 read read.json", "user add s3 reader secret-of-reader", "policy attach s3 read --user reader"):
        mc(minio, f"admin {line}")
    source = SimpleNamespace(name="reader", url=proxy.url, s3=old.with_keys(("reader", "secret-of-reader")))
    # Unlike MinIO, AWS wants actions of their own for versions.
    proxy.rewrite = lambda one: one.target.startswith("/as-aws") and "version" in one.target and one.refuse(403, "AccessDenied")
    for bucket, count, more in [("as-minio", 2, []), ("as-aws", 1, ["versions"])]:
        make_bucket(old, bucket, "Enabled")
        for key, body in [("key/hidden", b"below"), ("key", b"old"), ("key", b"new")]:
            put(old, bucket, key, body)
        kinds = ["settings", "tags", "hidden-keys", *more]
        ambry.import_bucket(source, bucket).fails_with(*(f"--waive {kind}" for kind in kinds))
        assert (new.send("GET", bucket, "key").body, len(list(new.listing(bucket)))) == (b"new", count)
        command = ambry.import_bucket(source, bucket, "--waive", ",".join(kinds), "--fallback")
        assert command.succeeds()["waived"] and "everything has arrived" not in command.output(), command
        assert new.send("GET", bucket, "key/hidden").body == b"below"
        ambry.ctl("import", "finish", bucket).exits(0)


@check
def minio_can_grant_the_right_that_a_denied_search_names():
    def grant(action):
        statements = [accounts.statement("Allow", "s3:*", "*"), {"Effect": "Allow", "Action": ["admin:GetBucketQuota", action]}]
        Path("search.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
        mc(minio, "admin policy create s3 search search.json")

    grant("admin:ExportIAM")
    for line in ("user add s3 searcher secret-of-searcher", "policy attach s3 search --user searcher"):
        mc(minio, f"admin {line}")
    source = SimpleNamespace(name="searcher", url=minio.url, s3=old.with_keys(("searcher", "secret-of-searcher")))
    make_bucket(old, "searched")
    put(old, "searched", "key", b"text")
    output = ambry.import_bucket(source, "searched").exits(1).output()
    assert "could not be checked" in output, output
    grant(re.search(r"the search needs ([^,]+),", output)[1])
    ambry.import_bucket(source, "searched").succeeds()
