"""Everything that a MinIO holds arrives, although both servers are killed on the way."""

import hashlib
import time

import accounts
import seed
from checks import IS_SHORT, check, long_check
from client import base64_of, tagging
from compare import assert_none, inventory, object_differences, setting_differences
from launcher import until
from scale import VERSIONS
from sources import Minio, mc
from target import Ambry
from uploads import KIB, MIB, content, delete, make_bucket, put, set_retention

minio = Minio().start()
ambry = Ambry("--lifecycle-day", "1s").start()

for name, feature in seed.FEATURES.items():
    if name != "CORS rules":  # MinIO has none.
        feature(minio.s3)
seed.one_millisecond(minio.s3)
# In a short run the bulk must not vanish beside the few large objects, or no kill would meet it.
size_max = max(8 * KIB, min(64 * KIB, 96 * MIB // VERSIONS))
seed.bulk(minio.s3, "plain", VERSIONS // 3, size_max=size_max)
seed.bulk(minio.s3, "versioned", VERSIONS - VERSIONS // 3, versioned=True, size_max=size_max)
accounts.seed(minio)
decided = accounts.decisions(minio)
accounts.assert_telling(decided)

before = inventory(minio)
version_count = sum(map(len, before.values()))
byte_count = sum(entry.size for entries in before.values() for entry in entries)
print(f"# MinIO holds {version_count} versions with {byte_count // MIB} MiB", flush=True)


@check
def a_dry_run_counts_everything_and_changes_nothing():
    counters = ambry.run_import(minio, "--dry-run")
    assert (counters["versions"], counters["bytes"], counters["versions copied"]) == (version_count, byte_count, 0), counters
    assert ambry.s3.buckets() == []
    assert mc(ambry, "admin user list s3") == []
    assert ambry.open_imports() == []


@check
def the_import_ends_well_after_kills_of_Ambry_and_of_MinIO():
    seconds = max(20, version_count // 1000)
    command, job = ambry.follow_import(minio, "--bandwidth", f"{byte_count // seconds // KIB}KiB")
    done = 0
    kills = [(ambry, 8), (minio, 18), (ambry, 28), (ambry, 38), (minio, 48)]
    for victim, percent in kills[:2] if IS_SHORT else kills:
        goal = max(done + 1, byte_count * percent // 100)
        job.wait_for(lambda counters, goal=goal: counters["bytes done"] >= goal, f"{goal} bytes are done")
        assert job.is_copying(), job
        victim.kill()
        try:
            if victim is minio:
                time.sleep(2)
                assert job.is_copying(), f"the job does not wait for its source: {job}"
        finally:
            victim.start()
        done = job.counters["bytes done"]
        print(f"# killed {victim.name} at {job.counters['versions done']} versions and {done // MIB} MiB", flush=True)
    counters = command.succeeds()
    assert command.json()["id"] == job.id
    assert counters["versions"] == counters["versions done"] == version_count and counters["versions compared"] >= version_count, counters


@check
def every_version_is_equal_in_bytes_and_attributes():
    assert ambry.s3.buckets() == list(before)
    assert_none(object_differences(minio, ambry))


@check
def bucket_settings_and_quotas_are_equal():
    assert_none(setting_differences(minio, ambry))
    assert [accounts.quota(ambry, bucket) for bucket in ("shop", "archive")] == [3 * 1024 * MIB, 0]
    anybody = ambry.s3.with_keys(None)
    anybody.send("GET", "website", "public/index.html").expect(200)
    anybody.send("GET", "website", "private/draft.html").expect(403)


@check
def locked_versions_cannot_be_deleted():
    locked = [entry for entry in before["locked"] if entry.key in ("held", "governance", "compliance") and not entry.is_marker]
    assert len(locked) == 3
    for entry in locked:
        ambry.s3.send("HEAD", "locked", entry.key, {"versionId": entry.version}).expect(200)
        ambry.s3.send("DELETE", "locked", entry.key, {"versionId": entry.version}).expect(403)


@check
def no_file_has_the_plaintext_of_an_encrypted_object():
    assert seed.SECRET in ambry.s3.send("GET", "sse-kms", "large").expect().body
    assert ambry.files_with(seed.PUBLIC), "the search does not even find unencrypted content"
    assert ambry.files_with(seed.SECRET) == []


@check
def no_file_has_the_secret_key_of_the_source():
    assert ambry.files_with(minio.s3.keys[1].encode()) == []
    assert minio.s3.keys[1] not in ambry.log.read_text()


@check
def a_repeated_run_copies_nothing():
    counters = ambry.run_import(minio)
    assert (counters["versions"], counters["versions copied"]) == (version_count, 0), counters


@check
def the_source_is_unchanged():
    assert inventory(minio) == before


@long_check
def a_run_after_changes_copies_only_them_and_removes_only_when_asked():
    def oldest(bucket, key):
        return [entry.version for entry in before[bucket] if entry.key == key][-1]

    def differing():
        return set(object_differences(minio, ambry, read_bulk=False))

    put(minio.s3, "versioned", "null/oldest", b"a further version")
    put(minio.s3, "plain", "sizes/1", b"!")
    minio.s3.put_document("versioned", "tagging", tagging({"number": "9"}), "a b+ü%/tagged", oldest("versioned", "a b+ü%/tagged")).expect()
    set_retention(minio.s3, "locked", "compliance", oldest("locked", "compliance"), "COMPLIANCE", f"{seed.YEAR + 3}-01-01T00:00:00Z")
    delete(minio.s3, "plain", "keys/100%")
    delete(minio.s3, "versioned", "markers/between", oldest("versioned", "markers/between"))
    removed = {"plain/keys/100%", "versioned/markers/between"}
    # This also shows that the comparison can fail.
    assert differing() == removed | {"versioned/null/oldest", "plain/sizes/1", "versioned/a b+ü%/tagged", "locked/compliance"}, differing()

    counters = ambry.run_import(minio)
    # Two versions have new content. The two with new attributes may count as copied.
    assert 2 <= counters["versions copied"] <= 4, counters
    assert differing() == removed, differing()
    assert ambry.run_import(minio, "--remove")["versions copied"] == 0
    assert_none(object_differences(minio, ambry, read_bulk=False))


# After the comparisons, because these requests write.
@check
def every_key_decides_50_requests_as_at_MinIO():
    assert_none(accounts.decision_differences(decided, accounts.decisions(ambry)))


@long_check
def a_member_of_a_disabled_group_is_reported_and_gains_no_rights():
    accounts.seed_disabled_group(minio)
    members = sorted(accounts.IN_DISABLED_GROUP)
    problems = ambry.start_import(minio, "--wait", "--name", "members", "--bucket", "website", "--users").exits(1).problems()
    assert len(problems) == 2 and all(name in problem for name, problem in zip(members, sorted(problems), strict=True)), problems
    assert_none(accounts.decision_differences(accounts.decisions(minio, members), accounts.decisions(ambry, members)))


@long_check
def lifecycle_rules_wait_until_the_import_is_complete():
    """A day lasts a second at Ambry, so the rule is due there and not at MinIO."""
    def present():
        listing = ambry.s3.send("GET", "expiring", query={"list-type": 2}).expect(200, 404)
        return {key.text for key in listing.xml().iterfind("Contents/Key")}

    make_bucket(minio.s3, "expiring")
    for number in range(80):
        put(minio.s3, "expiring", f"logs/{number:02}", content(number, 64 * KIB))
    seed.expire_after(minio.s3, "expiring", "logs/", 1)
    command, job = ambry.follow_import(minio, "--name", "expiring", "--bucket", "expiring", "--bandwidth", "512KiB", "--parallel", "2")
    job.wait_for(lambda _: present(), "an object arrives")
    arrived, start = set(), time.monotonic()
    while True:
        keys = present()
        if not job.is_copying():
            break
        assert keys >= arrived, f"{sorted(arrived - keys)} expired during the import"
        arrived = keys
        time.sleep(0.2)
    assert time.monotonic() - start > 4, "the import was too short for a pass of the rules"
    assert command.succeeds()["versions copied"] == 80
    if "expiring" in ambry.open_imports():
        ambry.ctl("import", "finish", "expiring").exits(0)
    until(lambda: not present(), "the objects expire", pause=0.3)


@long_check
def an_object_with_a_customer_key_is_named_and_the_exit_code_is_1():
    key = bytes(range(32))
    prefix = "x-amz-server-side-encryption-customer-"
    headers = {f"{prefix}algorithm": "AES256", f"{prefix}key": base64_of(key), f"{prefix}key-md5": base64_of(hashlib.md5(key).digest())}
    with Minio("minio-tls", tls=True) as secure:
        make_bucket(secure.s3, "customers")
        put(secure.s3, "customers", "readable", b"without a key")
        put(secure.s3, "customers", "with-own-key", seed.SECRET, headers)
        command = ambry.start_import(secure, "--wait", "--bucket", "customers", "--source-ca", secure.authority).exits(1)
    assert command.problems() and all("customers/with-own-key" in problem for problem in command.problems()), command
    assert ambry.s3.send("GET", "customers", "readable").expect().body == b"without a key"
    ambry.s3.send("HEAD", "customers", "with-own-key").expect(404)
