"""Random accidents, each of which returns the verb, path and flags that undo it."""

import datetime
import time


def moment():
    """Lies between the requests before and after it, whose times have milliseconds."""
    time.sleep(0.003)
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    time.sleep(0.003)
    return now


def remove(bucket, entries):
    entries = bucket.chance.sample(entries, len(entries))
    bypass = {"BypassGovernanceRetention": True} if bucket.has_lock else {}
    if bucket.maybe(0.5):
        refused = bucket.call("delete_objects", Delete={"Objects": entries}, **bypass).get("Errors")
        assert not refused, refused
    else:
        for entry in entries:
            bucket.call("delete_object", **entry, **bypass)


def remove_versions(bucket, versions):
    remove(bucket, [{"Key": one["Key"]} | ({"VersionId": one["VersionId"]} if bucket.versioning else {}) for one in versions])


def delete_folder(bucket, _):
    """`rm --recursive`."""
    since, prefix = moment(), bucket.chance.choice(["", "a/"])
    remove(bucket, [{"Key": key} for key in bucket.keys(prefix)])
    return "restore", f"{bucket.name}/{prefix}", {"since": since}


def delete_versions(bucket, _):
    """`mc rm --versions`, with `--non-current`, or for some versions."""
    since, prefix = moment(), bucket.chance.choice(["", "a/"])
    found = bucket.versions(prefix)
    choices = [found, [one for one in found if not one["IsLatest"]], [one for one in found if bucket.maybe(0.5)]]
    remove_versions(bucket, bucket.chance.choice(choices) or found)
    return "restore", f"{bucket.name}/{prefix}", {"since": since}


def synchronize(bucket, _):
    """`sync --delete` from a wrong folder. During an import, undo deletes no newer keys, and it never deletes locked versions."""
    at, keys = moment(), bucket.keys()
    for key in ["a/1", *bucket.chance.choices(keys + ([] if bucket.at_minio else ["a/new", "new"]), k=6)]:
        if bucket.maybe():
            bucket.call("delete_object", Key=key)
        else:
            bucket.put(key, is_plain=True)
            if not bucket.at_minio and key != "ab" and not key.endswith("/") and bucket.maybe(0.2):
                bucket.rename(key, "ab")
    return "restore", bucket.name, {"at": at} | ({} if bucket.at_minio or bucket.has_lock or bucket.maybe(0.3) else {"delete-newer": True})


def overwrite(bucket, store):
    since = moment()
    bucket.put("a/1", is_plain=True)
    (row,) = store.admin("GET", f"/buckets/{bucket.name}/undo", since=since)["objects"]
    return "restore", f"{bucket.name}/a/1", {"id": row["id"]}


def delete_bucket(bucket, _):
    """`rb --force`. Without a time, undo would take the deletions of the last minutes for a part of it."""
    since = moment()
    remove_versions(bucket, bucket.versions())
    bucket.call("delete_bucket")
    return "restore-bucket", bucket.name, {"since": since} if bucket.has_lost_versions or bucket.maybe() else {}


def choose(chance, versioning, at_minio):
    """During an import, undo refuses a moment in a bucket with versioning."""
    others = [delete_versions] * 2 + [synchronize] * (0 if at_minio else 2) if versioning[-1] else [synchronize, synchronize, overwrite]
    return chance.choice([delete_folder, delete_folder, delete_bucket, delete_bucket, *others])
