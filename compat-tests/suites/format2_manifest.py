"""Asks a server for every fact in the manifest on standard input, and prints those that differ.

    format2_manifest.py ADMIN_URL [HANDLE_URL]

An answer may have more fields than the manifest, but no longer or shorter list. The last part changes the store.
"""

import json
import os
import sys

from format2_answers import Answers, http, sha256

compared, different = [], []


def expect(where, recorded, actual):
    if isinstance(recorded, dict) and isinstance(actual, dict):
        for name in {"error", *recorded}:
            expect(f"{where}/{name}", recorded.get(name), actual.get(name))
    elif isinstance(recorded, list) and isinstance(actual, list) and len(recorded) == len(actual):
        for place, pair in enumerate(zip(recorded, actual, strict=True)):
            expect(f"{where}/{place}", *pair)
    elif recorded != actual:
        different.append(f"{where}: {actual!r:.120} instead of {recorded!r:.120}")
    elif recorded is not None:
        compared.append(where)


def drop_unrequested_checksums(buckets):
    """The release that wrote the manifest listed checksums for uploads without an algorithm."""
    for bucket in buckets.values():
        for one in bucket["uploads"]:
            if "ChecksumAlgorithm" not in one:
                one["parts"] = [{name: value for name, value in part.items() if not name.startswith("Checksum")} for part in one["parts"]]


def handle(url, recorded):
    answer = http(url)
    headers = [[name, answer.headers[name]] for name, _ in recorded["headers"]]
    return {"status": answer.status, "sha256": sha256(answer), "headers": headers}


def usage(answers):
    report = answers.admin("/usage")
    return {f"{kind} {row['bucket'] or row['owner']}": [row["bytes"], row["objects"]]
            for kind in ("buckets", "owners") for row in report[kind]}


def main(admin, handles=None):
    manifest = json.load(sys.stdin)
    drop_unrequested_checksums(manifest["buckets"])
    root_keys = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
    answers = Answers(manifest.pop("given"), os.environ["AWS_ENDPOINT_URL"], root_keys, admin, os.environ.get("AMBRY_ADMIN_TOKEN"))
    found = {
        "admin": {path: answers.admin(path) for path in manifest["admin"]},
        **answers.identities(),
        "buckets": {name: answers.bucket(name) for name in manifest["buckets"]},
        "handles": {path: handle(handles + path, recorded) for path, recorded in manifest.get("handles", {}).items()},
    }
    found["finished"] = answers.finish(found["buckets"]) | {"usage": usage(answers)}
    expect("", manifest, found)
    print(*different[:10], f"{len(compared)} facts are equal, {len(different)} differ", sep="\n")
    return 1 if different else 0


sys.exit(main(*sys.argv[1:]))
