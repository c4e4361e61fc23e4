"""Release 0.4.0 moves keys that MinIO has copied onto themselves, and stores wrong bytes. Today's server takes over."""

import contextlib
import hashlib
import os
import shutil

from checks import check, long_check
from client import tagging
from drives import Owner, Successor
from launcher import until
from target import Ambry
from uploads import KIB, MIB, content, delete, make_bucket, put, put_parts

OLD = os.path.join(os.environ["AMBRY_RELEASE_4"], "ambry")
SIZES = [1, 1000, 1001, 300 * KIB, MIB + 33]
HELD = {"x-amz-object-lock-legal-hold": "ON"}


def copy(s3, bucket, key, source, headers=None):
    headers = {"x-amz-copy-source": source, "x-amz-metadata-directive": "REPLACE", "cache-control": "max-age=60"} | (headers or {})
    return s3.send("PUT", bucket, key, headers=headers)


def put_as_one_piece(s3, bucket, key, parts):
    """So did the replication of older MinIOs. The ETag covers parts that the object no longer has."""
    etag = hashlib.md5(b"".join(hashlib.md5(part).digest() for part in parts)).hexdigest() + f"-{len(parts)}"
    put(s3, bucket, key, b"".join(parts), {"x-minio-source-replication-request": "true", "x-minio-source-etag": etag})
    assert etag in s3.send("HEAD", bucket, key).headers["etag"]
    return b"".join(parts)


class Moved:
    """`sent` has what each key must hold."""

    def __init__(self, name, pattern, is_foreign=False, has_replica=True):
        self.minio, self.sent = Owner(name, pattern).start(), {}
        s3 = self.minio.s3
        make_bucket(s3, "plain")
        make_bucket(s3, "locked", headers={"x-amz-bucket-object-lock-enabled": "true"})
        for number in range(30):
            bucket, key = "plain" if number < 24 else "locked", f"key-{number:02}"
            self.sent[bucket, key] = content(number, SIZES[number % len(SIZES)])
            put(s3, bucket, key, self.sent[bucket, key])
        for key in ("parts-0", "parts-4"):
            parts = {1: content(key, 5 * MIB + 24), 3: content(key, 77)}
            put_parts(s3, "plain", key, parts)
            self.sent["plain", key] = b"".join(parts.values())
        if has_replica:
            self.sent["plain", "one-piece"] = put_as_one_piece(s3, "plain", "one-piece", [content(1, 5 * MIB), content(2, 77)])
        for bucket, key in self.sent:
            version = bucket == "locked" and s3.send("HEAD", bucket, key).version
            copy(s3, bucket, key, f"{bucket}/{key}?versionId={version}" if version else f"{bucket}/{key}", version and HELD).expect()
        self.minio.retire()
        self.ambry = Ambry("--import-folder", self.minio.folder) if is_foreign else Successor(f"on-{name}", self.minio)
        self.s3 = self.ambry.s3

    def run(self, program, *flags):
        self.ambry.command = [program, *self.ambry.command[1:], *flags]
        return self.ambry

    @contextlib.contextmanager
    def misread(self, frees=False):
        """Runs the old release, and yields the keys of the bucket `plain` that it serves with wrong bytes."""
        with self.run(OLD) as ambry:
            assert any("--waive etags" in line for line in ambry.settle())
            if frees:
                ambry.ctl("import", "start", "--from", "drives", "--waive", "etags", "--wait", "--json").succeeds()
                ambry.settle()
                ambry.free().succeeds()
                assert not self.minio.object_folders()
            wrong = self.wrong()
            assert len(wrong) > 15 and {bucket for bucket, _ in wrong} == {"plain", "locked"}, wrong
            yield [key for bucket, key in wrong if bucket == "plain"]

    def wrong(self):
        return [name for name, body in self.sent.items() if self.s3.send("GET", *name).expect().body != body]

    def refused(self):
        """No answer has wrong bytes, also for a range."""
        refused = []
        for name, body in self.sent.items():
            first = self.s3.send("GET", *name, headers={"range": "bytes=0-9"}).expect(206, 503)
            whole = self.s3.send("GET", *name).expect(200, 503)
            assert (not first.ok or first.body == body[:10]) and (not whole.ok or whole.body == body), name
            refused += [] if whole.ok else [name]
        return refused

    def attributes(self):
        names = ("etag", "last-modified", "cache-control", "x-amz-version-id", "x-amz-server-side-encryption", *HELD)
        return [[*map(self.s3.send("HEAD", *name).headers.get, names), self.s3.tags(*name)] for name in self.sent], [
            (one.key, one.version) for bucket in self.s3.buckets() for one in self.s3.listing(bucket)]

    def findings(self):
        status = until(lambda: self.ambry.ask("/status"), "the status answers")
        return [one["problem"] for one in status["findings"] if "minio-repair" in str(one)]

    def await_repair(self):
        until(lambda: not self.refused() and not self.findings(), lambda: f"all is repaired: {self.findings()}", pause=1)


def use(moved, wrong):
    """Clients work with the wrong objects. Returns a deleted key and its bytes."""
    s3, sent = moved.s3, moved.sent
    overwritten, deleted, renamed, touched, tagged = wrong[:5]
    sent["plain", overwritten] = b"a later write"
    put(s3, "plain", overwritten, b"a later write")
    make_bucket(s3, "other")
    copy(s3, "other", "renamed", f"plain/{renamed}", {"x-amz-checksum-algorithm": "CRC32"}).expect()
    sent["other", "renamed"] = sent.pop(("plain", renamed))
    delete(s3, "plain", renamed)
    delete(s3, "plain", deleted)
    copy(s3, "plain", touched, f"plain/{touched}").expect()
    s3.put_document("plain", "tagging", tagging({"set": "later"}), tagged).expect()
    return deleted, sent.pop(("plain", deleted))


def repair(moved, frees):
    with moved.misread(frees) as wrong:
        deleted, body = use(moved, wrong)
        before = moved.attributes()
    with moved.run(os.environ["AMBRY"]) as ambry:
        moved.await_repair()
        assert moved.attributes() == before
        assert "x-amz-checksum-crc32" not in moved.s3.send("HEAD", "other", "renamed", headers={"x-amz-checksum-mode": "ENABLED"}).headers
        ambry.ctl("undo", "restore", f"plain/{deleted}", "--since", "1h").exits(0)
        moved.sent["plain", deleted] = body
        moved.await_repair()
        if not frees:
            assert not (problems := ambry.settle()), problems
            # A copy in parts or an append may have spread the wrong bytes of a version that is gone.
            # Its receipt says that it was wrong, or has no check if the old release's job found the copy first.
            ambry.free().fails_with("was moved, changed or deleted here; see docs/operations/minio-repair.md")
            assert (kept := {folder.split("/")[2] for folder in moved.minio.object_folders()}) == set(wrong[:4]), (kept, wrong)
        ambry.ctl("mapping", "verify").exits(0)
        assert not moved.wrong()


@check
def freed_objects_get_their_fragments_back_in_order_and_later_changes_stay():
    repair(Moved("freed", "d{1...4}"), frees=True)


@long_check
def originals_repair_what_no_order_can():
    repair(Moved("kept", "d{1...6}"), frees=False)


@long_check
def the_order_is_found_in_a_store_that_started_without_one_of_the_drives():
    moved = Moved("dead", "d{1...4}", has_replica=False)
    shutil.rmtree(moved.minio.folder / "d4")
    moved.ambry.command[2] = str(moved.minio.folder / "d{1...3}")
    repair(moved, frees=True)


@long_check
def the_rest_is_refused_and_named_until_it_is_replaced():
    moved = Moved("lost", "d{1...6}", has_replica=False)
    with moved.misread(frees=True) as wrong:
        pass
    with moved.run(os.environ["AMBRY"]) as ambry:
        # The first pass can meet a store that is still starting, and leaves those keys to the second.
        until(lambda: (lines := moved.findings())[1:] and all("no order of its fragments fits" in line for line in lines[1:])
              and "so far" not in lines[0], lambda: f"the check ends: {moved.findings()}", pause=1)
        refused = moved.refused()
        print(f"# six drives: {len(refused)} keys stay wrong", flush=True)
        assert 0 < len(refused) < len(wrong) and len(moved.findings()) == len(refused) + 1
        assert all(f"{bucket}/{key}" in str(moved.findings()) for bucket, key in refused)
        assert "Not repaired" in ambry.ctl("status").exits(1).output()
        copy(moved.s3, "plain", "copy", "/".join(refused[0])).expect(503)
    ambry.variables["AMBRY_IMPORT_SERVE_MISREAD"] = "true"
    with ambry:
        assert moved.wrong() == refused and moved.findings()
        for name in refused:
            if version := name[0] == "locked" and moved.s3.send("HEAD", *name).version:
                moved.s3.put_document(name[0], "legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>", name[1], version).expect()
                delete(moved.s3, *name, version)
            put(moved.s3, *name, moved.sent[name])
        moved.await_repair()


@long_check
def another_store_repairs_encrypted_objects_after_the_drives_have_gone():
    moved = Moved("foreign", "d{1...4}", is_foreign=True)
    with moved.run(OLD) as ambry:
        make_bucket(moved.s3, "plain")
        rule = "<Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
        document = f"<ServerSideEncryptionConfiguration>{rule}</ServerSideEncryptionConfiguration>"
        moved.s3.put_document("plain", "encryption", document).expect()
        ambry.ctl("import", "start", "--from", moved.minio.patterns[0], "--waive", "etags", "--wait", "--json").succeeds()
        before = moved.attributes()
        assert moved.wrong() and "AES256" in str(before)
    shutil.rmtree(moved.minio.folder)
    with moved.run(os.environ["AMBRY"]):
        moved.await_repair()
        assert moved.attributes() == before
