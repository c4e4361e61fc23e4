"""Later runs against a MinIO that has changed, and the keys that MinIO hides or cannot have. A day lasts a second at Ambry."""

import json

import accounts
import seed
from checks import check, long_check
from client import tagging
from compare import assert_none, object_differences, setting_differences
from launcher import until
from sources import Minio, mc
from target import Ambry, Job
from uploads import MIB, content, delete, make_bucket, put, set_retention, set_versioning, tag_header

minio = Minio().start()
ambry = Ambry("--lifecycle-day", "1s").start()
old, new = minio.s3, ambry.s3


def status(bucket, key, keys=new.keys):
    return new.with_keys(keys).send("GET", bucket, key).status


def start_slow_fallback(bucket):
    """The job stays at the bucket's first key. Returns a function that cancels it."""
    put(old, bucket, "!ballast", content("ballast", MIB))
    command = ambry.start_import(minio, "--name", bucket, "--bucket", bucket, "--fallback", "--bandwidth", "1KiB")
    job = Job(ambry, command.exits(0).json()["id"])
    job.wait_for(lambda counters: counters["fallback"] == 1, "clients may switch")
    return lambda: (ambry.ask(f"/jobs/{job.id}", "DELETE"), job.wait_for_end())


@check
def a_rule_that_ran_between_two_runs_hides_nothing():
    modes = {"enabled": "Enabled", "suspended": "Suspended", "unversioned": None}
    flags = ["--name", "rules", *(word for bucket in modes for word in ("--bucket", bucket))]
    for bucket, mode in modes.items():
        make_bucket(old, bucket, mode)
        for key in ("logs/latest", "logs/same"):
            put(old, bucket, key, b"old", {"x-minio-source-mtime": "2020-01-01T00:00:00Z"})
        seed.expire_after(old, bucket, "logs/", 36500)
    ambry.run_import(minio, *flags)
    until(lambda: not any(list(new.listing(bucket, "v2")) for bucket in modes), "the objects expire")
    for bucket in modes:
        put(old, bucket, "logs/latest", b"new")
    ambry.run_import(minio, *flags, "--remove", "--verify-content", "--fallback")
    assert_none(object_differences(minio, ambry, list(modes)))
    ambry.ctl("import", "finish", "rules").exits(0)
    assert [new.send("GET", bucket, "logs/latest").body for bucket in modes] == [b"new"] * 3


@check
def hidden_keys_arrive_with_all_their_versions():
    make_bucket(old, "hiding", "Enabled")
    keys = ["out/0", "out/0", "out/1/below", "out/1", "out/d=1/e", "out/f/", "out/gone", "out.txt", "out", "x/[ü*/y", "x/[ü*"]
    bodies = [b"" if key.endswith("/") else content(at, 9) for at, key in enumerate(keys)]
    written = [(key, put(old, "hiding", key, body), body) for key, body in zip(keys, bodies, strict=True)]
    delete(old, "hiding", "out/gone")
    assert len(list(old.listing("hiding"))) == 3, "this MinIO hides nothing"
    counters = ambry.import_bucket(minio, "hiding", "--remove", "--verify-content").succeeds()
    for key, version, body in written:
        assert new.send("GET", "hiding", key, {"versionId": version}).expect().body == body, key
    assert (new.send("GET", "hiding", "out/0").body, status("hiding", "out/gone")) == (content(1, 9), 404)
    assert (counters["versions copied"], counters["versions hidden"]) == (12, 9), counters


@check
def an_import_neither_publishes_nor_expires_nor_locks_what_was_here():
    make_bucket(old, "media", headers={"x-amz-bucket-object-lock-enabled": "true"})
    seed.expire_after(old, "media", "logs/", 1)
    mc(minio, "anonymous set download s3/media")
    make_bucket(new, "media")
    put(new, "media", "private", b"here before")
    ambry.import_bucket(minio, "media").fails_with("would become public", "would expire", "object lock")
    assert set(setting_differences(minio, ambry, ["media"])) == {"media?policy", "media?lifecycle", "media?object-lock"}
    assert status("media", "private", keys=None) == 403
    assert "The import media has 3 problems" in ambry.ctl("status").exits(1).output()
    ambry.import_bucket(minio, "media", "--apply-settings").succeeds()
    assert status("media", "private", keys=None) == 200


@check
def settings_follow_the_source_unless_they_were_changed_here():
    make_bucket(old, "site")
    seed.expire_after(old, "site", "logs/", 1)
    for line in ("anonymous set download s3/site", "tag set s3/site a=b", "quota set s3/site --size 1KiB"):
        mc(minio, line)
    ambry.import_bucket(minio, "site").succeeds()
    new.send("DELETE", "site", query={"tagging": ""}).expect()
    for name in ("policy", "lifecycle"):
        old.send("DELETE", "site", query={name: ""}).expect()
    for line in ("encrypt set sse-s3 s3/site", "quota set s3/site --size 2MiB"):
        mc(minio, line)
    put(old, "site", "above the first quota", content(0, 5000))
    assert ambry.import_bucket(minio, "site").succeeds()["changes kept"] == 1
    assert set(setting_differences(minio, ambry, ["site"])) == {"site?tagging"}
    assert accounts.quota(ambry, "site") == 2 * MIB


@long_check
def revocations_follow_up_to_the_finish():
    keys = {"ann": "a secret with blänks", "bob": "secret-of-bob", "eve": "secret-of-eve", "app": "secret-of-app"}
    make_bucket(old, "people", "Enabled")
    make_bucket(new, "payroll")
    for name in ("ann", "bob", "eve"):
        mc(minio, f"admin user add s3 {name} '{keys[name]}'")
        mc(minio, f"admin policy attach s3 readonly --user {name}")
    mc(minio, f"admin user svcacct add s3 ann --access-key app --secret-key {keys['app']}")
    assert "payroll" in ambry.import_bucket(minio, "people", "--users").exits(0).output()
    assert [status("people", "missing", pair) for pair in keys.items()] == [404] * 4
    for line in ("admin user remove s3 bob", "admin user svcacct rm s3 app", "anonymous set download s3/people"):
        mc(minio, line)
    set_versioning(old, "people", "Suspended")
    ambry.import_bucket(minio, "people", "--users", "--fallback").succeeds()
    assert_none(setting_differences(minio, ambry, ["people"]))
    for line in ("admin user disable s3 eve", "anonymous set none s3/people"):
        mc(minio, line)
    ambry.ctl("import", "finish", "people").exits(0)
    assert [status("people", "missing", pair) for pair in [*keys.items(), None]] == [404, 403, 403, 403, 403]


@long_check
def deletions_and_tags_of_clients_here_stay_until_they_are_restored():
    make_bucket(old, "edited")
    for key in ("deleted", "renewed", "tagged"):
        put(old, "edited", key, b"old", tag_header({"by": "old"}))
    ambry.import_bucket(minio, "edited").succeeds()
    for key in ("deleted", "renewed"):
        delete(new, "edited", key)
    new.put_document("edited", "tagging", tagging({"by": "new"}), "tagged").expect()
    put(old, "edited", "renewed", b"newer than its deletion")
    ambry.kill()
    ambry.start()
    ambry.import_bucket(minio, "edited").fails_with("edited/deleted: it had arrived")
    cancel = start_slow_fallback("edited")
    assert [entry.key for entry in new.listing("edited", "v2")] == ["!ballast", "renewed", "tagged"]
    assert (status("edited", "deleted"), new.tags("edited", "tagged")) == (404, {"by": "new"})
    cancel()
    ambry.import_bucket(minio, "edited", "--restore").succeeds()
    assert_none(object_differences(minio, ambry, ["edited"]))


@long_check
def a_delete_marker_here_over_a_version_that_arrives_later_is_a_problem():
    make_bucket(old, "covered", "Enabled")
    put(old, "covered", "key", b"old")
    ambry.import_bucket(minio, "covered").succeeds()
    put(old, "covered", "key", b"new")
    marker = delete(new, "covered", "key")
    for _ in range(2):
        ambry.import_bucket(minio, "covered").fails_with(f"the delete marker {marker} hides it")


@long_check
def locks_follow_the_source_unless_they_were_set_here():
    def hold(s3, key, state):
        s3.put_document("locks", "legal-hold", f"<LegalHold><Status>{state}</Status></LegalHold>", key).expect()

    make_bucket(old, "locks", headers={"x-amz-bucket-object-lock-enabled": "true"})
    versions = {key: put(old, "locks", key, b"text") for key in ("released there", "released here", "held here", "retained there")}
    for key in ("released there", "released here"):
        hold(old, key, "ON")
    ambry.import_bucket(minio, "locks").succeeds()
    hold(old, "released there", "OFF")
    hold(new, "released here", "OFF")
    hold(new, "held here", "ON")
    set_retention(old, "locks", "retained there", None, "GOVERNANCE", f"{seed.YEAR + 2}-01-01T00:00:00Z")
    ambry.import_bucket(minio, "locks").succeeds()
    assert [new.send("DELETE", "locks", key, {"versionId": version}).status for key, version in versions.items()] == [204, 204, 403, 403]


@long_check
def a_fallback_serves_hidden_keys_and_takes_keys_that_MinIO_cannot_have():
    make_bucket(old, "odd")
    for key in (".dot", "deleted", "n/y", "out/1", "out"):
        put(old, "odd", key, b"text")
    cancel = start_slow_fallback("odd")
    # A bucket from MinIO drops leading slashes, as MinIO does.
    assert old.send("GET", "odd", "/out").status == 200
    found = [status("odd", key) for key in ("out/1", "/out", "out/2", "n//x", "./x", "n/" + "x" * 300)]
    assert found == [200] * 2 + [404] * 4, found
    for key in ("n//x", "./x"):
        put(new, "odd", key, b"here", {"if-none-match": "*"})
    delete(new, "odd", "deleted")
    everything = ["!ballast", "./x", ".dot", "n//x", "n/y", "out", "out/1"]
    for kind in ("v2", "versions"):
        for prefix in ("", ".", "./", "n//"):
            listed = [entry.key for entry in new.listing("odd", kind, prefix=prefix, max_keys=1)]
            assert listed == [key for key in everything if key.startswith(prefix)], (kind, prefix, listed)
    cancel()
    ambry.import_bucket(minio, "odd", "--remove").succeeds()
    ambry.ctl("import", "finish", "odd").exits(0)
    assert ambry.import_bucket(minio, "odd", "--waive", "local-changes").succeeds()["waived"] == 1
    assert [entry.key for entry in new.listing("odd")] == everything


@long_check
def a_policy_in_minios_spelling_arrives_and_automatic_encryption_covers_the_objects():
    make_bucket(old, "spelt")
    put(old, "spelt", "key", b"text")
    read = {"Sid": "a", "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::*"}
    document = {"ID": "mine", "Version": "2012-10-17", "Statement": [read, read | {"Action": ["s3:ListBucket", "s3:HeadBucket"]}]}
    assert old.send("PUT", "spelt", query={"policy": ""}, body=json.dumps(document).encode()).status == 204
    sealing = Ambry("--auto-encryption", name="sealing").start()
    sealing.import_bucket(minio, "spelt").succeeds()
    answer = sealing.s3.with_keys(None).send("GET", "spelt", "key")
    assert (answer.body, answer.headers["x-amz-server-side-encryption"]) == (b"text", "AES256")


@long_check
def a_refused_rule_is_named_in_the_plan_and_a_forced_finish_sets_the_quota():
    make_bucket(old, "kept", "Enabled")
    _, refused, _ = (mc(minio, f"ilm rule add s3/kept --noncurrent-expire-newer {count}")[0]["id"] for count in (5, 500, 2))
    mc(minio, "quota set s3/kept --size 1MiB")
    for flag in ("--dry-run", "--fallback"):
        ambry.import_bucket(minio, "kept", flag).fails_with(f"rule '{refused}' is refused", "an earlier rule keeps")
    rules = new.send("GET", "kept", query={"lifecycle": ""}).body
    assert b"<NewerNoncurrentVersions>5<" in rules and b"<NewerNoncurrentVersions>2<" not in rules, rules
    assert "kept: given up" in ambry.ctl("import", "finish", "kept", "--force").exits(0).output()
    assert accounts.quota(ambry, "kept") == MIB


@long_check
def a_cancelled_run_puts_the_quota_back_or_names_it():
    make_bucket(old, "limited")
    mc(minio, "quota set s3/limited --size 8MiB")
    ambry.import_bucket(minio, "limited").succeeds()
    put(old, "limited", "slow", content("slow", MIB))
    job = Job(ambry, ambry.start_import(minio, "--name", "limited", "--bucket", "limited", "--bandwidth", "1KiB").exits(0).json()["id"])
    until(lambda: accounts.quota(ambry, "limited") == 0, "the quota is lifted")
    ambry.ask(f"/jobs/{job.id}", "DELETE")
    job.wait_for_end()
    assert accounts.quota(ambry, "limited") == 8 * MIB, job
    _, job = start_slow_fallback("limited")()
    assert "the quotas of limited stay lifted" in str(job), job
    assert "has lifted the quota" in ambry.ctl("status").exits(0, 1).output()
    ambry.ctl("import", "finish", "limited", "--force").exits(0)
    assert accounts.quota(ambry, "limited") == 8 * MIB


@long_check
def a_refused_bucket_policy_leaves_nothing_public_that_the_source_has_closed():
    def statement(effect, keys, **more):
        return accounts.statement(effect, "s3:GetObject", f"closing/{keys}", Principal={"AWS": ["*"]}, **more)

    refused = {"StringNotEquals": {"aws:groups": ["staff"]}}
    public, fence = statement("Allow", "*"), statement("Deny", "private/*")
    make_bucket(old, "closing")
    put(old, "closing", "key", b"text")
    for statements, expected in (
        ([public, fence], 200), ([statement("Allow", "other/*", Condition=refused), fence], 403),
        ([public, fence], 200), ([public, fence, statement("Deny", "*", Condition=refused)], 403),
    ):
        old.send("PUT", "closing", "", {"policy": ""}, json.dumps({"Version": "2012-10-17", "Statement": statements}).encode()).expect()
        counters = ambry.import_bucket(minio, "closing", "--waive", "settings").succeeds()
        assert (status("closing", "key", keys=None), counters["waived"]) == (expected, expected == 403), (statements, counters)
        assert b"private/*" in new.send("GET", "closing", query={"policy": ""}).body
