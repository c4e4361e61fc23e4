"""The objects and settings of a source, by feature. A feature fails if the store refuses it, or accepts and drops it."""

import json
import random
import time

from client import in_parallel, tagging
from sources import KMS_KEY
from uploads import (
    CHECKSUMS,
    KIB,
    MIB,
    checksum_header,
    content,
    delete,
    make_bucket,
    put,
    put_parts,
    set_retention,
    set_versioning,
    tag_header,
)

# Every encrypted object has this text, and no other object has it.
SECRET = b"This sentence is stored only in encrypted form."
# The same for an unencrypted object: it shows that a search of the files finds content.
PUBLIC = b"This sentence is stored as it was sent."

SSE_S3 = {"x-amz-server-side-encryption": "AES256"}
SSE_KMS = {"x-amz-server-side-encryption": "aws:kms", "x-amz-server-side-encryption-aws-kms-key-id": KMS_KEY}
BULK = "bulk/"
YEAR = time.gmtime().tm_year
FEATURES = {}


def feature(function):
    FEATURES[function.__name__.replace("_", " ")] = function
    return function


def put_kept(s3, bucket, key, body, headers):
    """Writes an object whose headers must come back."""
    version = put(s3, bucket, key, body, headers)
    returned = s3.send("HEAD", bucket, key, headers={"x-amz-checksum-mode": "ENABLED"}).expect().headers
    assert headers.keys() <= returned.keys(), f"it drops {sorted(headers.keys() - returned.keys())}"
    return version


def set_kept(s3, bucket, name, text, word):
    s3.put_document(bucket, name, text).expect()
    assert word.encode() in s3.send("GET", bucket, query={name: ""}).expect().body, f"it drops {word}"


def put_listed(s3, bucket, keys):
    for key in keys:
        put(s3, bucket, key, b"" if key.endswith("/") else content(key, 100))
    missing = set(keys) - {entry.key for entry in s3.listing(bucket, "v2")}
    assert not missing, f"it does not list {missing}"


def two_parts(label, text=b""):
    return {1: text + content((label, 1), 5 * MIB + 3), 2: content((label, 2), 70 * KIB) + text}


@feature
def plain_objects(s3):
    make_bucket(s3, "empty")
    make_bucket(s3, "plain")
    for size in (0, 1, 64 * KIB, MIB + 1, 9 * MIB):
        put(s3, "plain", f"sizes/{size}", content(size, size))
    put(s3, "plain", "public/text", PUBLIC * 100)


@feature
def awkward_keys(s3):
    put_listed(s3, "plain", [f"keys/{name}" for name in (
        "a space", " outer spaces ", "a+plus", "100%", "%2F%20", "a&b=c?d#e", "<x>'\"", "tab\there", "~*:;,@$",
        "grüße", "gru\u0308sse", "日本語", "\uff5e", "\U0001f600", "/".join(["long" * 50] * 4),
        # A store that walks folders may list these in another order than that of their bytes.
        "order/a", "order-b", "order.c/d", "order0", "order!/e")])


@feature
def backslashes_in_keys(s3):
    put_listed(s3, "plain", ["keys/back\\slash"])


@feature
def keys_with_a_trailing_slash(s3):
    put_listed(s3, "plain", ["folders/empty/", "folders/full/", "folders/full/file"])


@feature
def content_headers(s3):
    put_kept(s3, "plain", "headers/all", content("headers", 300), {
        "content-type": "text/x-odd; charset=ISO-8859-1", "cache-control": "max-age=60, public", "content-language": "de-CH",
        "content-disposition": 'attachment; filename="a b.txt"', "expires": "Thu, 01 Jan 2099 00:00:00 GMT"})
    # The content is not gzip, so an importer that decodes it fails.
    put_kept(s3, "plain", "headers/encoded", content("encoded", 300), {"content-encoding": "gzip"})


@feature
def user_metadata(s3):
    put_kept(s3, "plain", "metadata/ascii", b"text", {"x-amz-meta-colour": "Dark Red, 50%; a=b", "x-amz-meta-a_b.c": "x" * 1500})


@feature
def metadata_beyond_ASCII(s3):
    put_kept(s3, "plain", "metadata/raw", b"text", {"x-amz-meta-city": "Zürich 東京"})
    put_kept(s3, "plain", "metadata/encoded", b"text", {"x-amz-meta-city": "=?UTF-8?B?WsO8cmljaA==?="})


@feature
def storage_classes(s3):
    put_kept(s3, "plain", "class/reduced", b"text", {"x-amz-storage-class": "REDUCED_REDUNDANCY"})


@feature
def checksums(s3):
    for algorithm in CHECKSUMS:
        body = content(algorithm, 2000)
        put_kept(s3, "plain", f"checksums/{algorithm}", body, checksum_header(algorithm, body))


@feature
def multipart_objects(s3):
    put_parts(s3, "plain", "parts/uneven", {1: content(1, 5 * MIB + 1), 2: content(2, 6 * MIB), 3: content(3, 17)},
              {"content-type": "video/mp4", "x-amz-meta-parts": "three"})
    put_parts(s3, "plain", "parts/single", {1: content("single", 1000)})


@feature
def gaps_in_part_numbers(s3):
    put_parts(s3, "plain", "parts/gaps", dict(zip((2, 7), two_parts("gaps").values(), strict=True)))


@feature
def checksums_of_parts(s3):
    for key, algorithm, whole in [("parts/composite", "sha256", False), ("parts/whole", "crc32", True)]:
        put_parts(s3, "plain", key, two_parts(key), algorithm=algorithm, whole=whole)
        returned = s3.send("HEAD", "plain", key, headers={"x-amz-checksum-mode": "ENABLED"}).expect().headers
        assert f"x-amz-checksum-{algorithm}" in returned, f"it drops the checksum of {key}"


@feature
def object_tags(s3):
    odd = {"a key": "a value", "path": "a/b:c=d+e@f", "empty": ""}
    for key, tags in [("tags/odd", odd), ("tags/ten", {f"t{number}": "v" for number in range(10)})]:
        put(s3, "plain", key, b"tagged", tag_header(tags))
        assert s3.tags("plain", key) == tags, f"it changes the tags to {s3.tags('plain', key)}"
        # The comparison asks for tags only if this header announces them.
        assert "x-amz-tagging-count" in s3.send("GET", "plain", key).headers


@feature
def versions(s3):
    make_bucket(s3, "versioned")
    put(s3, "versioned", "null/only", b"from before versioning")
    put(s3, "versioned", "null/oldest", b"from before versioning")
    set_versioning(s3, "versioned", "Enabled")
    put(s3, "versioned", "null/oldest", b"with an id")
    for number in range(3):
        put(s3, "versioned", "a b+ü%/tagged", content(number, 500), tag_header({"number": number}) | {"x-amz-meta-number": str(number)})
    for bodies in ([b"first"], [b"second", b"third"]):
        for body in bodies:
            put(s3, "versioned", "markers/between", body)
        delete(s3, "versioned", "markers/between")
    version = put(s3, "versioned", "markers/only", b"removed")
    delete(s3, "versioned", "markers/only")
    delete(s3, "versioned", "markers/only", version)
    put_parts(s3, "versioned", "parts", two_parts("noncurrent"))
    put(s3, "versioned", "parts", b"a small successor")


@feature
def suspended_versioning(s3):
    make_bucket(s3, "suspended", "Enabled")
    for key in ("null/newest", "null/between", "null/marker"):
        put(s3, "suspended", key, b"first")
    set_versioning(s3, "suspended", "Suspended")
    put(s3, "suspended", "null/between", b"second")
    set_versioning(s3, "suspended", "Enabled")
    put(s3, "suspended", "null/between", b"third")
    set_versioning(s3, "suspended", "Suspended")
    put(s3, "suspended", "null/newest", b"second")
    delete(s3, "suspended", "null/marker")


@feature
def object_lock(s3):
    make_bucket(s3, "locked", headers={"x-amz-bucket-object-lock-enabled": "true"})
    # The bucket's default comes later, and the import must not apply it to this version.
    put(s3, "locked", "free", b"no retention")
    put_kept(s3, "locked", "held", b"on hold", {"x-amz-object-lock-legal-hold": "ON"})
    for mode in ("GOVERNANCE", "COMPLIANCE"):
        put_kept(s3, "locked", mode.lower(), b"retained", {
            "x-amz-object-lock-mode": mode, "x-amz-object-lock-retain-until-date": f"{YEAR + 2}-03-04T05:06:07Z"})
    delete(s3, "locked", "compliance")
    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 5))
    set_retention(s3, "locked", "lapsed", put(s3, "locked", "lapsed", b"its retention ends before the import"), "COMPLIANCE", soon)
    set_kept(s3, "locked", "object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
             "<Mode>GOVERNANCE</Mode><Days>3</Days></DefaultRetention></Rule></ObjectLockConfiguration>", "GOVERNANCE")
    put(s3, "locked", "default", b"the bucket's retention")


def encrypted(s3, bucket, headers, default):
    make_bucket(s3, bucket)
    # The bucket's default comes later, and this object keeps its ETag.
    put(s3, bucket, "before", b"not encrypted")
    put_kept(s3, bucket, "small", SECRET * 10, headers)
    put(s3, bucket, "large", SECRET * 10_000, headers | checksum_header("crc32", SECRET * 10_000))
    put_parts(s3, bucket, "parts", two_parts(bucket, SECRET * 10), headers)
    set_kept(s3, bucket, "encryption", "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
             f"{default}</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>", "SSEAlgorithm")
    put(s3, bucket, "default", SECRET * 10)


@feature
def SSE_S3_objects(s3):
    encrypted(s3, "sse-s3", SSE_S3, "<SSEAlgorithm>AES256</SSEAlgorithm>")


@feature
def SSE_KMS_objects(s3):
    encrypted(s3, "sse-kms", SSE_KMS, f"<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>{KMS_KEY}</KMSMasterKeyID>")


@feature
def bucket_policies(s3):
    make_bucket(s3, "website")
    put(s3, "website", "public/index.html", b"for anybody")
    put(s3, "website", "private/draft.html", b"for nobody")
    set_kept(s3, "website", "policy", json.dumps({"Version": "2012-10-17", "Statement": [{
        "Effect": "Allow", "Principal": "*", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::website/public/*"]}]}),
        "website/public")


@feature
def CORS_rules(s3):
    set_kept(s3, "plain", "cors", "<CORSConfiguration><CORSRule><AllowedOrigin>https://shop.example</AllowedOrigin>"
             "<AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod><AllowedHeader>*</AllowedHeader>"
             "<ExposeHeader>ETag</ExposeHeader><MaxAgeSeconds>300</MaxAgeSeconds></CORSRule></CORSConfiguration>", "shop.example")


def expire_after(s3, bucket, prefix, days):
    set_kept(s3, bucket, "lifecycle", f"<LifecycleConfiguration><Rule><ID>expiry</ID><Status>Enabled</Status><Filter><Prefix>{prefix}"
             f"</Prefix></Filter><Expiration><Days>{days}</Days></Expiration></Rule></LifecycleConfiguration>", prefix)


@feature
def lifecycle_rules(s3):
    expire_after(s3, "plain", "logs/", 30)


@feature
def bucket_tags(s3):
    set_kept(s3, "plain", "tagging", tagging({"team": "shop", "cost centre": "4711"}), "4711")


def bulk(s3, bucket, count, versioned=False, size_max=8 * KIB):
    """Writes `count` small versions. With `versioned`, a key has one to five, and some are delete markers."""
    def write(first):
        chance = random.Random(first)
        left = min(10, count - first)
        while left:
            key = f"{BULK}{first // 500:04}/{first + left:07}"
            # MinIO adds no delete marker on top of another.
            may_delete = False
            for age in range(min(left, chance.randint(1, 5) if versioned else 1)):
                left -= 1
                if may_delete and chance.random() < 0.2:
                    delete(s3, bucket, key)
                    may_delete = False
                else:
                    headers = {"x-amz-meta-age": str(age)} | (tag_header({"age": age}) if chance.random() < 0.1 else {})
                    put(s3, bucket, key, content((key, age), chance.randint(1, size_max)), headers)
                    may_delete = True

    in_parallel(write, range(0, count, 10))


def one_millisecond(s3):
    """Old versions whose order their listed times do not show. Only MinIO takes the header."""
    for number in range(1, 6):
        put(s3, "versioned", "one millisecond", content(number, 50), {"x-minio-source-mtime": f"2019-05-06T07:08:09.123{number}Z"})
    assert len({entry.modified_ms for entry in s3.listing("versioned", prefix="one millisecond")}) == 1
