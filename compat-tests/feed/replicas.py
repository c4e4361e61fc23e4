"""Writes the objects of the suite `replication`, and compares two buckets."""

import random
from email.header import decode_header, make_header
from time import gmtime, strftime, time

from client import in_parallel, md5_header, milliseconds, tagging

# Of each 100 keys, the first ones have a feature each. The others are plain, so that a large run measures the copying.
VERSIONS, DELETED, RECREATED, TAGGED, LOCKED, ENCRYPTED, ODD, DESCRIBED = range(8)
ODD_NAMES = ["a b+c", "ü/日本語 🙂", "100%25 & <more>", "q?x=1#y", "it's \"so\"", "~!*(),;=@$", "back\\slash", "trailing "]
UNTIL = strftime("%Y-%m-%dT%H:%M:%SZ", gmtime(time() + 86400))
LATER = strftime("%Y-%m-%dT%H:%M:%SZ", gmtime(time() + 2 * 86400))
SAMPLE = 200

MARKS = ("x-amz-meta-ambry-source", "x-amz-meta-ambry-repeat")
HEADERS = ("content-type", "cache-control", "content-disposition", "x-amz-server-side-encryption", "x-amz-object-lock-mode",
           "x-amz-object-lock-legal-hold")


class Writer:
    def __init__(self, s3, bucket, prefix=""):
        self._s3, self._bucket, self._prefix = s3, bucket, prefix
        self.done, self.versions, self._changeable = [], [], []

    def write_all(self, numbers):
        in_parallel(self._write, numbers, 16)

    def write_parts(self, key, headers):
        created = self._s3.send("POST", self._bucket, key, {"uploads": ""}, headers=headers).expect()
        upload, rows = {"uploadId": created.xml().findtext("UploadId")}, ""
        for number, size in enumerate([5 << 20, 1000], 1):
            part = self._s3.send("PUT", self._bucket, key, upload | {"partNumber": number}, random.Random(key).randbytes(size)).expect()
            rows += f"<Part><PartNumber>{number}</PartNumber><ETag>{part.headers['etag']}</ETag></Part>"
        body = f"<CompleteMultipartUpload>{rows}</CompleteMultipartUpload>".encode()
        self.versions.append(self._s3.send("POST", self._bucket, key, upload, body).expect().version)

    def change_attributes(self):
        """Changes the tags and locks of all versions that have some, among them older ones."""
        def change(key, version, kind):
            if kind == TAGGED:
                self._s3.put_document(self._bucket, "tagging", tagging({"changed": "later"}), key, version).expect()
                return
            retention = f"<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>{LATER}</RetainUntilDate></Retention>"
            self._s3.put_document(self._bucket, "retention", retention, key, version).expect()
            self._s3.put_document(self._bucket, "legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>", key, version).expect()

        in_parallel(lambda row: change(*row), self._changeable)

    def _write(self, number):
        kind = number % 100
        key = f"{self._prefix}{number // 1000:03}/{number:07}" + (f"-{ODD_NAMES[number // 100 % len(ODD_NAMES)]}" if kind == ODD else "")
        headers = {
            TAGGED: {"x-amz-tagging": "color=red&two%20words=a%2Bb"},
            LOCKED: {"x-amz-object-lock-mode": "GOVERNANCE", "x-amz-object-lock-retain-until-date": UNTIL,
                     "x-amz-object-lock-legal-hold": "ON"},
            ENCRYPTED: {"x-amz-server-side-encryption": "AES256"},
            DESCRIBED: {"x-amz-meta-city": "Zürich 東京", "x-amz-meta-plain": "a, b", "cache-control": "max-age=60",
                        "content-disposition": 'attachment; filename="a.txt"'},
        }.get(kind, {}) | {"content-type": "text/plain"}
        steps = {VERSIONS: "PPPP", DELETED: "PD", RECREATED: "PDP", TAGGED: "PP"}.get(kind, "P")
        for index, step in enumerate(steps):
            body = f"{key} {index}".encode()
            response = self._s3.send("DELETE", self._bucket, key) if step == "D" else (
                self._s3.send("PUT", self._bucket, key, body=body, headers=headers | md5_header(body)))
            self.versions.append(response.expect().version)
            if kind in (TAGGED, LOCKED):
                self._changeable.append((key, response.version, kind))
        self.done.append(number)


def list_versions(s3, bucket):
    """Returns the entries of each key, newest first."""
    keys = {}
    for entry in s3.listing(bucket):
        keys.setdefault(entry.key, []).append(entry)
    return keys


def count_versions(keys):
    return sum(map(len, keys.values()))


def assert_equal(source, keys, target, bucket):
    """Compares all of `keys`, the listing of `source`, with that of `target`, and the content and attributes of a sample."""
    def outline(entries):
        return [(entry.is_latest, "marker") if entry.is_marker else (entry.is_latest, entry.size, entry.etag) for entry in entries]

    def compare(key):
        for ours, theirs in zip(keys[key], copies[key], strict=True):
            if not ours.is_marker:
                wanted, found = _describe(source, bucket, ours), _describe(target, bucket, theirs)
                differing = {name: (str(wanted.get(name))[:80], str(found.get(name))[:80])
                             for name in wanted | found if wanted.get(name) != found.get(name)}
                assert not differing, f"{key}: {differing}"

    copies = list_versions(target, bucket)
    wrong = sorted(key for key in keys.keys() | copies.keys() if outline(keys.get(key, [])) != outline(copies.get(key, [])))
    assert not wrong, f"{len(wrong)} keys differ: {[(key, outline(keys.get(key, [])), outline(copies.get(key, []))) for key in wrong[:3]]}"
    featured = [key for key in sorted(keys) if _has_feature(key)]
    chance = random.Random(1)
    sample = {*chance.sample(featured, min(len(featured), 2 * SAMPLE)), *chance.sample(sorted(keys), min(len(keys), SAMPLE)),
              *(key for key in keys if key.startswith("parts/"))}
    in_parallel(compare, sample)
    print(f"# {count_versions(copies)} versions of {len(copies)} keys are listed equally; {len(sample)} keys were compared in full")


def _has_feature(key):
    digits = next((word[:7] for word in key.split("/") if len(word) >= 7 and word[:7].isdigit()), None)
    return digits is not None and int(digits) % 100 <= DESCRIBED


def _describe(s3, bucket, entry):
    response = s3.send("GET", bucket, entry.key, {"versionId": entry.version}).expect()
    headers = response.headers
    until = headers.get("x-amz-object-lock-retain-until-date")
    # Metadata that is not ASCII travels in the encoding of RFC 2047. The replica's mark is no metadata of the user.
    metadata = {name: str(make_header(decode_header(value))) if value.startswith("=?") else value
                for name, value in headers.items() if name.startswith("x-amz-meta-") and name not in MARKS}
    return {name: headers.get(name) for name in HEADERS} | metadata | {
        "body": response.body, "until": until and milliseconds(until), "tags": s3.tags(bucket, entry.key, entry.version)}
