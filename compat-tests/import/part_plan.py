"""The plan says what the run does, clients do not wait for the copy, and a problem holds only its own bucket."""

import os
import shutil

import accounts
from checks import check, long_check
from client import tagging
from drives import NO_ROOM, Owner, Successor
from launcher import until
from sources import mc
from target import Ambry
from uploads import KIB, MIB, content, delete, make_bucket, put, put_parts

BODY = content("body", 200 * KIB)
EXPIRY = ("<LifecycleConfiguration><Rule><ID>old</ID><Status>Enabled</Status><Filter><Prefix>old</Prefix></Filter>"
          "<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>")


def problems_in(text):
    return sorted(line.strip() for line in text.splitlines() if line.strip().startswith("problem: "))


def held(ambry):
    return [bucket for line in ambry.ask("/imports")["imports"] for bucket in line["buckets"]]


def damaged(name):
    """A stopped MinIO whose bucket `bad` has lost one file, and the end of another."""
    with Owner(name, "data") as minio:
        for bucket in ("good", "bad"):
            make_bucket(minio.s3, bucket)
            mc(minio, f"quota set s3/{bucket} --size 1GiB")
            for key in ("lost", "old", "short"):
                put(minio.s3, bucket, key, BODY)
        mc(minio, "admin user add s3 'ann#1' a-long-password")
    next(minio.folder.glob("data/bad/lost/*/part.1")).unlink()
    os.truncate(next(minio.folder.glob("data/bad/short/*/part.1")), 1000)
    minio.retire()
    return minio


@check
def the_check_the_dry_run_and_the_run_name_the_same_problems_which_hold_only_their_bucket():
    ambry = Successor("on-same", damaged("same"))
    plan = ambry.prints(0, "--check")
    assert plan.splitlines()[-1].startswith("The check found 3 problems on MinIO's drives"), plan[-2000:]
    assert plan.splitlines()[-2] == "  problems: 3" and not ambry.folder.exists(), plan[-2000:]
    with ambry:
        assert sorted(problems := ambry.settle()) == problems_in(plan), (problems, problems_in(plan))
        assert sorted(ambry.ctl("import", "start", "--from", "drives", "--dry-run", "--json").exits(1).problems()) == problems_in(plan)
        ambry.ctl("import", "status").exits(1)
        assert held(ambry) == ["bad"] and accounts.quota(ambry, "good") == 1024 * MIB and not accounts.quota(ambry, "bad")


@long_check
def a_complete_bucket_expires_its_objects_and_is_imported_again_only_after_MinIO_has_run():
    minio = damaged("again")
    with Successor("on-again", minio) as ambry:
        problems = ambry.settle()
        for bucket in ("good", "bad"):
            ambry.s3.put_document(bucket, "lifecycle", EXPIRY).expect()
        until(lambda: not ambry.s3.send("HEAD", "good", "old").ok, "the rule applies")
    with ambry:
        assert ambry.settle() == problems
        assert [ambry.s3.send("HEAD", bucket, "old").ok for bucket in ("good", "bad")] == [False, True]
    with minio:
        put(minio.s3, "good", "later", BODY)
    minio.retire()
    with ambry:
        assert ambry.s3.send("GET", "good", "later").expect().body == BODY
        assert not any("good" in line for line in ambry.settle()) and held(ambry) == ["bad"]
        assert ambry.s3.send("GET", "good", "later").expect().body == BODY


@long_check
def in_another_store_too_a_problem_holds_only_its_bucket():
    minio = damaged("other")
    for name, flags in [("plain", []), ("falling-back", ["--fallback"])]:
        with Ambry("--import-folder", minio.folder, name=name) as ambry:
            ambry.start_import(minio.drives()[0], "--wait", *flags).exits(1)
            assert accounts.quota(ambry, "good") == 1024 * MIB
            if flags:
                assert held(ambry) == ["bad", "good"]
                ambry.ctl("import", "finish", "data").exits(1)
            assert held(ambry) == ["bad"]


@long_check
def the_freeing_ends_although_clients_replaced_renumbered_keys_before_their_copy():
    keys = [f"key-{number}" for number in range(6)]
    with Owner("replaced", "d{1...4}") as minio:
        make_bucket(minio.s3, "media")
        for key in keys:
            put(minio.s3, "media", key, BODY)
            headers = {"x-amz-copy-source": f"media/{key}", "x-amz-metadata-directive": "REPLACE"}
            minio.s3.send("PUT", "media", key, headers=headers).expect()
    minio.retire()
    with Successor("before-room", minio, NO_ROOM) as ambry:
        for deleted, overwritten in zip(keys[:3], keys[3:], strict=True):
            delete(ambry.s3, "media", deleted)
            put(ambry.s3, "media", overwritten, b"new")
    with Successor("on-replaced", minio) as ambry:
        assert not (problems := ambry.settle()), problems
        ambry.free().succeeds()
        assert not minio.object_folders()


@check
def clients_change_keys_that_have_not_arrived_while_the_copy_waits():
    with Owner("waiting", "data") as minio:
        make_bucket(minio.s3, "media", "Enabled")
        ids = {key: put(minio.s3, "media", key, BODY) for key in ("copied", "matched", "tagged", "deleted", "untouched")}
        put_parts(minio.s3, "media", "parts", {1: content(1, 5 * MIB), 2: BODY})
        make_bucket(minio.s3, "dropped")
        put(minio.s3, "dropped", "key", BODY)
    minio.retire()
    with Successor("on-waiting", minio, NO_ROOM) as ambry:
        s3 = ambry.s3
        assert "waits for room" in until(ambry.hindrance, "the copy waits")
        s3.send("PUT", "media", "copy", headers={"x-amz-copy-source": "media/copied"}).expect()
        put(s3, "media", "matched", b"new", {"if-match": s3.send("HEAD", "media", "matched").headers["etag"]})
        s3.put_document("media", "tagging", tagging({"a": "1"}), "tagged").expect()
        delete(s3, "media", "deleted", ids["deleted"])
        assert s3.send("GET", "media", "parts", {"partNumber": 2}).expect().body == BODY
        s3.send("DELETE", "dropped").expect(409)
        delete(s3, "dropped", "key")
        s3.send("DELETE", "dropped").expect()
        digest = minio.digest()
        ambry.free().fails_with("the freeing cannot end")
        assert minio.digest() == digest and not (ambry.folder / ".minio-freed").exists()
    with Successor("with-room", minio) as ambry:
        assert not (problems := ambry.settle()) and ambry.open_imports() == [], problems
        shutil.rmtree(minio.folder / "data/media")
        assert ambry.s3.buckets() == ["media"]
        assert [one.key for one in ambry.s3.listing("media", "v2")] == ["copied", "copy", "matched", "parts", "tagged", "untouched"]
        assert [ambry.s3.send("GET", "media", key).body for key in ("copy", "matched", "untouched")] == [BODY, b"new", BODY]


def with_kms(name):
    minio = Owner(name, "data")
    minio.variables |= minio.kms
    with minio:
        make_bucket(minio.s3, "media")
        put(minio.s3, "media", "key", BODY)
        mc(minio, "admin user add s3 ann a-long-password")
        mc(minio, "admin policy attach s3 readonly --user ann")
        mc(minio, "admin group add s3 staff ann")
        mc(minio, "admin config set s3 api cors_allow_origin=https://shop.example")
    minio.retire()
    return minio


@long_check
def the_key_of_the_KMS_opens_users_and_stored_settings():
    minio = with_kms("key")
    ambry = Successor("on-key", minio)
    ambry.variables |= minio.kms
    plan = ambry.prints(0, "--check")
    assert "shop.example" in plan and "1 group" in plan and minio.kms["MINIO_KMS_SECRET_KEY"][-20:] not in plan, plan[-1500:]
    with ambry:
        assert ambry.s3.with_keys(("ann", "a-long-password")).send("GET", "media", "key").expect().body == BODY


@long_check
def with_another_key_the_status_names_the_users_and_listings_work_until_they_have_arrived():
    minio = with_kms("kms")
    ambry = Successor("on-kms", minio)
    ambry.variables["MINIO_KMS_SECRET_KEY"] = f"other:{'A' * 43}="
    with ambry:
        assert len(ambry.settle()) == 1 and held(ambry) == []
        assert "get 403" in ambry.ctl("status").exits(1).output() and "get 403" in ambry.log.read_text()
        with minio:
            until(ambry.hindrance, "MinIO is noticed")
            assert len(list(ambry.s3.listing("media"))) == 1
            delete(ambry.s3, "media", "key")
            ambry.run_import(minio, "--name", "drives")
            ambry.ctl("import", "finish", "drives").exits(0)
        assert ambry.open_imports() == [] and len(mc(ambry, "admin user list s3")) == 1 and not list(ambry.s3.listing("media"))
