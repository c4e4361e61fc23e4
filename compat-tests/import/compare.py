"""Compares two stores as their clients see them, without the importer's own comparison."""

import hashlib
import json
import re
from dataclasses import replace
from email.header import decode_header, make_header
from http.client import IncompleteRead
from itertools import filterfalse

from client import in_parallel, milliseconds
from seed import BULK

HEADERS = ("etag", "last-modified", "content-type", "content-encoding", "content-language", "content-disposition", "cache-control",
           "expires", "x-amz-storage-class", "x-amz-tagging-count", "x-amz-version-id", "x-amz-meta-", "x-amz-checksum-",
           "x-amz-object-lock-", "x-amz-server-side-encryption")
# A store may send these or leave them out.
DEFAULTS = {"content-type": "binary/octet-stream", "x-amz-storage-class": "STANDARD", "x-amz-tagging-count": "0",
            "x-amz-version-id": "null", "x-amz-object-lock-legal-hold": "OFF"}
SETTINGS = ("versioning", "object-lock", "encryption", "policy", "cors", "lifecycle", "tagging")


def inventory(source, buckets=None):
    """Maps each bucket to its versions. In a store without versions, each object is a null version."""
    def listing(bucket):
        if source.lists_versions:
            return list(source.s3.listing(bucket))
        return [replace(entry, version="null") for entry in source.s3.listing(bucket, "v2")]

    return {bucket: listing(bucket) for bucket in buckets or source.s3.buckets()}


def assert_none(differences):
    assert not differences, f"{len(differences)} differ: " + "; ".join(f"{name}: {how}" for name, how in list(differences.items())[:6])


def object_differences(source, target, buckets=None, read_bulk=True):
    """Maps `bucket/key` to its first difference. Without `read_bulk`, only the listed attributes of the bulk are compared."""
    differences = {}
    for bucket, entries in inventory(source, buckets).items():
        listed = list(target.s3.listing(bucket))
        if [entry.key for entry in listed] != sorted(entry.key for entry in listed):
            differences[bucket] = "the keys are not listed in order"
        old, new = _by_key(entries), _by_key(listed)
        keys = sorted(old.keys() | new.keys())

        def compare(key, bucket=bucket, old=old, new=new):
            return _listed_difference(source, old.get(key, []), new.get(key, [])) or (
                (read_bulk or not key.startswith(BULK)) and _read_difference(source, target, bucket, new[key]))

        differences |= {f"{bucket}/{key}": how for key, how in zip(keys, in_parallel(compare, keys), strict=True) if how}
    return differences


def range_differences(source, target):
    """The same for a range in the middle of each version. No digest protects a range."""
    def read(server, bucket, entry):
        span = f"bytes={entry.size // 3}-{min(entry.size // 3 + 100_000, entry.size - 2)}"
        response = server.s3.send("GET", bucket, entry.key, {"versionId": entry.version}, headers={"range": span})
        return response.status, response.body

    versions = [(bucket, entry) for bucket, entries in inventory(source).items() for entry in entries if entry.size > 2]
    equal = in_parallel(lambda one: read(source, *one) == read(target, *one), versions)
    return {f"{bucket}/{entry.key}": f"a range of version {entry.version} differs"
            for (bucket, entry), is_equal in zip(versions, equal, strict=True) if not is_equal}


def hidden_differences(source, target, bucket, versions):
    """The same for pairs of a key and a version that the source does not list."""
    pairs = {one: [_read(server.s3, bucket, *one) for server in (source, target)] for one in versions}
    return {one: f"{old} became {new}" for one, (old, new) in pairs.items() if old != new or old["status"] != 200}


def setting_differences(source, target, buckets=None):
    pairs = {f"{bucket}?{name}": (_setting(source.s3, bucket, name), _setting(target.s3, bucket, name))
             for bucket in buckets or source.s3.buckets() for name in SETTINGS}
    return {name: f"{old} became {new}" for name, (old, new) in pairs.items() if old != new}


def _by_key(entries):
    keys = {}
    for entry in entries:
        keys.setdefault(entry.key, []).append(entry)
    return keys


def _listed_difference(source, old, new):
    def rows(entries):
        if not source.lists_null_in_order:
            entries = sorted(entries, key=lambda entry: entry.version == "null")
        # Like AWS, Ambry shows whole seconds.
        return [(entry.version, "marker" if entry.is_marker else entry.size, entry.modified_ms // 1000) for entry in entries]

    if rows(old) != rows(new):
        return f"the versions {rows(old)} became {rows(new)}"
    if [entry.is_latest for entry in new] != [True] + [False] * (len(new) - 1):
        return f"IsLatest is wrong in {new}"
    return None


def _read_difference(source, target, bucket, entries):
    key = entries[0].key
    for entry in entries:
        if entry.is_marker:
            continue
        old = _read(source.s3, bucket, key, entry.version if source.lists_versions else None)
        assert old["status"] == 200, f"the source answers {old['status']} for {bucket}/{key}"
        new = _read(target.s3, bucket, key, entry.version)
        if new["status"] != 200:
            return f"the answer for version {entry.version} is {new['status']}"
        # SeaweedFS lists other ETags than it sends with the content, so the source's listing is not the measure.
        if entry.etag != old["etag"]:
            return f"version {entry.version} is listed with the ETag {entry.etag}, not {old['etag']}"
        _allow_more_checksums(old, new)
        if any(map(_is_lock, old.items())) and not _setting(source.s3, bucket, "object-lock"):
            # MinIO shows the lock of a copy's source even in a bucket that can have no locks.
            old, new = (DEFAULTS | dict(filterfalse(_is_lock, seen.items())) for seen in (old, new))
        if "parts" not in old and not source.serves_parts_with_gaps:
            new.pop("parts", None)
        if old != new:
            names = [name for name in sorted(old.keys() | new.keys()) if old.get(name) != new.get(name)]
            return f"version {entry.version}: " + ", ".join(f"{name} {old.get(name)!r} became {new.get(name)!r}" for name in names)
    if len(entries) > 1 or entries[0].is_marker:
        old, new = (_current(server.s3, bucket, key) for server in (source, target))
        if old != new:
            return f"the current version {old} became {new}"
    return None


def _is_lock(header):
    return header[0].startswith("x-amz-object-lock-") and header not in DEFAULTS.items()


def _current(s3, bucket, key):
    response = s3.send("HEAD", bucket, key)
    return response.version if response.ok else response.status


def _read(s3, bucket, key, version):
    try:
        response = s3.send("GET", bucket, key, {"versionId": version}, headers={"x-amz-checksum-mode": "ENABLED"})
    except (IncompleteRead, ConnectionResetError):
        return {"status": "broken off"}
    if not response.ok:
        return {"status": response.status}
    seen = DEFAULTS | {name: _plain(name, value) for name, value in response.headers.items() if name.startswith(HEADERS)}
    seen |= {"status": response.status, "content": (len(response.body), hashlib.sha256(response.body).hexdigest())}
    if seen["x-amz-tagging-count"] != "0":
        seen["tags"] = s3.tags(bucket, key, version)
    parts = [s3.send("GET", bucket, key, {"versionId": version, "partNumber": number})
             for number in range(1, int(seen["etag"].partition("-")[2] or 0) + 1)]
    if parts and b"".join(part.body for part in parts) == response.body:
        seen["parts"] = [len(part.body) for part in parts]
    return seen


def _plain(name, value):
    """Removes differences of spelling."""
    if name == "etag":
        return value.strip('"')
    if name.endswith("retain-until-date"):
        return milliseconds(value)
    if name.endswith("kms-key-id"):
        return re.split("[:/]", value)[-1]
    if name.startswith("x-amz-meta-") and value.startswith("=?"):
        return str(make_header(decode_header(value)))
    return value


def _allow_more_checksums(old, new):
    """Ambry may add a checksum, its type, and the number of parts that Garage omits."""
    for name in [name for name in new if name.startswith("x-amz-checksum-")]:
        if name not in old:
            del new[name]
        elif "-" not in old[name]:
            new[name] = new[name].partition("-")[0]


def _setting(s3, bucket, name):
    response = s3.send("GET", bucket, query={name: ""}).expect(200, 404, 501)
    if not response.ok:
        return None
    return _policy(json.loads(response.body)) if name == "policy" else _elements(response.xml()) or None


def _elements(element):
    if len(element) == 0:
        return (element.text or "").strip()
    children = [(child.tag, _elements(child)) for child in element]
    return sorted((child for child in children if child != ("BucketKeyEnabled", "false")), key=str)


def _policy(value):
    """A single value equals a list of one, and lists have no order."""
    if isinstance(value, dict):
        return {name: _policy({"AWS": "*"} if (name, item) == ("Principal", "*") else item) for name, item in sorted(value.items()) if item}
    if isinstance(value, list):
        return _policy(value[0]) if len(value) == 1 else sorted(map(_policy, value), key=str)
    return value
