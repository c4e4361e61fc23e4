"""Records all that the root, a user and a stranger see of a bucket, without ids and times."""

import hashlib
import xml.etree.ElementTree as ElementTree

from botocore.exceptions import ClientError
from buckets import CUSTOMER_KEY, KEYS

DOCUMENTS = {
    "versioning": "get_bucket_versioning", "policy": "get_bucket_policy", "acl": "get_bucket_acl", "cors": "get_bucket_cors",
    "ownership": "get_bucket_ownership_controls", "public access": "get_public_access_block", "tags": "get_bucket_tagging",
    "website": "get_bucket_website", "encryption": "get_bucket_encryption", "lock": "get_object_lock_configuration",
    "lifecycle": "get_bucket_lifecycle_configuration", "logging": "get_bucket_logging", "replication": "get_bucket_replication",
    "notification": "get_bucket_notification_configuration", "inventory": "list_bucket_inventory_configurations"}

# The last two follow from rules and times, and the rules are compared.
CHANGING = {"ResponseMetadata", "LastModified", "VersionId", "Expiration", "ReplicationStatus"}


def answer(s3, operation, **arguments):
    """A refusal is its code."""
    try:
        fields = getattr(s3, operation)(**arguments)
    except ClientError as refusal:
        assert refusal.response["ResponseMetadata"]["HTTPStatusCode"] < 500, refusal
        return refusal.response["Error"]["Code"]
    return {name: hashlib.sha1(value.read()).hexdigest() if name == "Body" else value
            for name, value in fields.items() if name not in CHANGING}


def read(s3, **place):
    found = answer(s3, "get_object", **place, ChecksumMode="ENABLED")
    return answer(s3, "get_object", **place, ChecksumMode="ENABLED", **CUSTOMER_KEY) if found == "InvalidRequest" else found


def histories(s3, bucket):
    """By key, the id of each version and whether it is a marker, newest first. boto3 loses the order between the two kinds."""
    bodies = []

    def keep(http_response, **_):
        bodies.append(http_response.content)

    s3.meta.events.register("after-call.s3.ListObjectVersions", keep)
    page = answer(s3, "list_object_versions", Bucket=bucket)
    s3.meta.events.unregister("after-call.s3.ListObjectVersions", keep)
    if isinstance(page, str):
        return page
    keys = {kind: iter(page.get(field, [])) for kind, field in (("Version", "Versions"), ("DeleteMarker", "DeleteMarkers"))}
    found = {}
    for element in ElementTree.fromstring(bodies[0]):
        if (kind := element.tag.partition("}")[2]) in keys:
            entry = next(keys[kind])
            found.setdefault(entry["Key"], []).append((entry["VersionId"], kind == "DeleteMarker"))
    return found


def listing(s3, bucket):
    page = answer(s3, "list_objects_v2", Bucket=bucket, FetchOwner=True)
    return page if isinstance(page, str) else {
        entry["Key"]: {name: value for name, value in entry.items() if name not in CHANGING} for entry in page.get("Contents", [])}


def settings(store, bucket):
    found = {name: answer(store.root, operation, Bucket=bucket) for name, operation in DOCUMENTS.items()}
    found |= {name: store.admin("GET", f"/buckets/{bucket}/{name}") for name in ("cache-defaults", "tier", "slashes", "scan")}
    found["retention"] = store.admin("POST", f"/buckets/{bucket}/undo/retention")
    found["quota"] = [line["quota"] for line in store.admin("GET", "/usage")["buckets"] if line["bucket"] == bucket]
    found["rate limit"] = [line for line in store.admin("GET", "/rate-limits")["limits"] if line["name"] == bucket]
    found["sites"] = store.is_site and store.admin("GET", f"/sites/buckets/{bucket}")
    return found


def version(store, bucket, key, identifier, is_marker, reads_parts):
    if is_marker:
        return "marker"
    place = {"Bucket": bucket, "Key": key, "VersionId": identifier}
    found = {who: read(s3, **place) for who, s3 in store.callers.items()}
    assert isinstance(found["root"], dict), f"{place} is listed, and a read gets {found['root']}"
    found["tags"] = answer(store.root, "get_object_tagging", **place) if found["root"].get("TagCount") else None
    found["acl"] = answer(store.root, "get_object_acl", **place)
    if reads_parts and "-" in found["root"]["ETag"]:
        found["parts"] = answer(store.root, "get_object_attributes", **place, ObjectAttributes=["ObjectParts", "Checksum"])
    return found


def record(store, bucket, is_imported):
    """Before an object has arrived, a listing lacks the kind of its checksum, and a request for its parts would copy it."""
    view = {"settings": settings(store, bucket), "keys": {}}
    lists = {who: (listing(s3, bucket), histories(s3, bucket)) for who, s3 in store.callers.items()}
    view["settings"]["listings"] = {who: [one if isinstance(one, str) else "allowed" for one in both] for who, both in lists.items()}
    listed, versions = lists["root"]
    for who, (own_listing, own_versions) in lists.items():
        assert isinstance(own_listing, str) or own_listing.keys() == listed.keys(), f"the {who} lists other keys"
        assert isinstance(own_versions, str) or own_versions == versions, f"the {who} lists other versions"
    if is_imported:
        listed = {key: {name: entry[name] for name in entry if not name.startswith("Checksum")} for key, entry in listed.items()}
    for key in {*KEYS, "a/copy", "a/new", "new", *versions}:
        view["keys"][key] = {
            "listed": listed.get(key),
            "current": {who: read(s3, Bucket=bucket, Key=key) for who, s3 in store.callers.items()},
            "history": [version(store, bucket, key, *entry, not is_imported) for entry in versions.get(key, [])]}
    return view


def contents(s3, bucket):
    """What a destination of replication must share with its source: the current objects, and all contents of each key."""
    def essence(key, **place):
        found = read(s3, Bucket=bucket, Key=key, **place)
        return found["Body"], found.get("ContentType"), found.get("TagCount"), found["Metadata"].get("accident")

    return {"current": {key: essence(key) for key in listing(s3, bucket)},
            "versions": {key: objects for key, entries in histories(s3, bucket).items()
                         if (objects := {essence(key, VersionId=identifier) for identifier, is_marker in entries if not is_marker})}}


def differences(expected, found, path=""):
    if isinstance(expected, dict) and isinstance(found, dict):
        return [line for name in sorted(expected.keys() | found.keys())
                for line in differences(expected.get(name), found.get(name), f"{path} {name}")]
    if isinstance(expected, list) and isinstance(found, list) and len(expected) == len(found):
        return [line for at, pair in enumerate(zip(expected, found, strict=True)) for line in differences(*pair, f"{path} {at}")]
    return [] if expected == found else [f"{path.strip()}: expected {brief(expected)}, found {brief(found)}"]


def brief(value):
    if isinstance(value, list):
        return f"[{', '.join(map(brief, value))}]"
    return f"object {value['root']['Body'][:6]}" if isinstance(value, dict) and "acl" in value else f"{value}"[:160]
