"""What MinIO's drives cannot supply is named and kept, and a MinIO that runs on them is noticed."""

import random
import shutil

from checks import check
from drives import OWN, Owner, Successor
from launcher import until
from scale import SEED
from seed import SSE_S3
from sources import Minio, mc
from uploads import KIB, content, delete, make_bucket, put


@check
def damaged_files_give_a_named_problem_or_the_right_bytes():
    chance = random.Random(SEED)
    bodies = {f"k{number:03}": content(number, 200 * KIB if number % 10 == 0 else 50) for number in range(400)}
    with Owner("damaged", "data") as minio:
        make_bucket(minio.s3, "media", "Enabled")
        ids = {key: put(minio.s3, "media", key, body) for key, body in bodies.items()}
    minio.retire()
    for key in list(bodies)[20:]:
        path = chance.choice(sorted(path for path in (minio.folder / "data/media" / key).rglob("*") if path.is_file()))
        data = bytearray(path.read_bytes())
        at = chance.randrange(len(data))
        data[at] ^= chance.randrange(1, 256)
        path.write_bytes(data[:at] if chance.random() < 0.3 else data)
    (minio.folder / "data/.minio.sys/buckets/media/.metadata.bin/xl.meta").write_bytes(b"")
    with Successor("on-damaged", minio) as ambry:
        problems, refused = "\n".join(ambry.settle()), set()
        assert "its settings cannot be read" in problems
        for key, body in bodies.items():
            for version in (None, ids[key]):
                response = ambry.s3.send("GET", "media", key, {"versionId": version}).expect(200, 503)
                assert response.body == body if response.ok else b"cannot be imported" in response.body and key in problems, response
                refused |= set() if response.ok else {key}
        assert 300 < len(refused) <= 380 and [entry.key for entry in ambry.s3.listing("media", "v2")] == list(bodies)
        ambry.free().fails_with(*refused)
        assert {folder.split("/")[2] for folder in minio.object_folders()} == refused


@check
def encrypted_compressed_and_tiered_objects_are_named_and_arrive_over_the_network():
    body, causes = b"text " * 9000, {"secret": "encrypted", "packed.txt": "compressed", "cold": "tier"}
    minio = Owner("opaque", "data")
    minio.variables |= minio.kms | {"MINIO_COMPRESSION_ENABLE": "on", "MINIO_COMPRESSION_MIME_TYPES": "text/*"}
    with Minio("tier") as tier:
        make_bucket(tier.s3, "cold")
        with minio:
            make_bucket(minio.s3, "media")
            mc(minio, "admin user add s3 ann a-long-password")
            access, secret = tier.s3.keys
            mc(minio, f"ilm tier add minio s3 COLD --bucket cold --endpoint {tier.url} --access-key {access} --secret-key {secret}")
            mc(minio, "ilm rule add s3/media --prefix cold --transition-days 0 --transition-tier COLD")
            for key in ["plain", *causes]:
                put(minio.s3, "media", key, body, SSE_S3 if key == "secret" else {})
            until(lambda: minio.s3.send("HEAD", "media", "cold").headers.get("x-amz-storage-class") == "COLD", "the object is tiered")
        minio.retire()
        ambry = Successor("on-opaque", minio)
        plan = ambry.prints(0, "--check").splitlines()
        assert not ambry.folder.exists()
        with ambry:
            problems = ambry.settle()
            for key, cause in causes.items():
                error = key + ambry.s3.send("GET", "media", key).expect(503).body.decode()
                for lines in (plan, problems, [error]):
                    assert any(key in line and cause in line and "running MinIO" in line for line in lines), lines
            assert "media/cold" in ambry.ctl("status").exits(1).output()
            ambry.free().fails_with(*causes)
            assert {folder.split("/")[2] for folder in minio.object_folders()} == set(causes)
            ambry.settle()
            with minio:
                until(ambry.hindrance, "MinIO is noticed")
                assert {entry.key for entry in ambry.s3.listing("media")} == {"plain", *causes}
                ambry.run_import(minio, "--name", "drives")
                ambry.ctl("import", "finish", "drives").exits(0)
        with ambry:
            assert ambry.open_imports() == [] and len(mc(ambry, "admin user list s3")) == 1
            assert all(ambry.s3.send("GET", "media", key).body == body for key in ["plain", *causes])


@check
def a_running_MinIO_is_noticed_and_its_later_writes_arrive():
    with Owner("running", "data") as minio:
        for bucket in ("media", "dropped"):
            make_bucket(minio.s3, bucket)
            put(minio.s3, bucket, "first", b"1")
        ambry = Successor("on-running", minio)
        assert f"process {minio.process.pid}" in ambry.prints(1) and not (minio.drives()[0] / OWN).exists()
    minio.retire()
    with ambry:
        assert not ambry.settle()
        delete(ambry.s3, "dropped", "first")
        ambry.s3.send("DELETE", "dropped").expect()
    # Under another name its process is not found, as in another container.
    (minio.folder / "other").symlink_to(shutil.which("minio"))
    minio.command[0] = minio.folder / "other"
    with minio:
        put(minio.s3, "media", "second", b"2")
    with ambry:
        assert ambry.s3.send("GET", "media", "second").expect().body == b"2"
        with minio:
            put(minio.s3, "media", "third", b"3")
            until(lambda: "has just written" in ambry.hindrance(), "MinIO is noticed")
            ambry.s3.send("GET", "media", "third").expect(503)
            ambry.free().exits(1)
        assert not (problems := ambry.settle()), problems
        assert ambry.s3.buckets() == ["media"] and ambry.s3.send("GET", "media", "third").expect().body == b"3"


@check
def after_a_return_from_MinIO_a_conflict_is_kept_and_a_deleted_bucket_stays_empty():
    with Owner("return", "data") as minio:
        for bucket in ("media", "anew"):
            make_bucket(minio.s3, bucket)
            put(minio.s3, bucket, "first", b"1")
    minio.retire()
    with Successor("on-return", minio) as ambry:
        assert not ambry.settle()
        put(ambry.s3, "media", "both", b"earlier")
        delete(ambry.s3, "anew", "first")
        ambry.s3.send("DELETE", "anew").expect()
        make_bucket(ambry.s3, "anew")
    with minio:
        put(minio.s3, "media", "both", b"later")
    minio.retire()
    with ambry:
        assert "media/both" in "".join(ambry.settle())
        assert not list(ambry.s3.listing("anew"))
        ambry.free().fails_with("media/both", "anew/first")
        assert minio.object_folders() == {"data/media/both", "data/anew/first"}
    shutil.rmtree(ambry.folder / "mapping")
    ambry.command += ["--accept-loss", "metadata"]
    with ambry:
        ambry.ctl("mapping", "rebuild", "--yes").exits(0)
        assert ambry.s3.send("GET", "media", "first").expect().body == b"1"
        assert "only copies" in str(ambry.ctl("import", "start", "--from", "drives", "--remove").exits(1, 2))


@check
def a_MinIO_that_formats_the_emptied_drive_takes_no_user_and_no_object():
    with Owner("emptied", "data") as minio:
        make_bucket(minio.s3, "media")
        put(minio.s3, "media", "first", b"1")
        mc(minio, "admin user add s3 ann a-long-password")
    # MinIO has only just stopped, so the import stays open.
    with Successor("on-emptied", minio) as ambry:
        ambry.s3.send("GET", "media", "first").expect()
    for name in (".minio.sys", "media"):
        shutil.rmtree(ambry.folder.parent / name)
    with ambry:
        assert ambry.s3.send("GET", "media", "first").expect().body == b"1" and "--force" in ambry.hindrance()
        ambry.ctl("import", "finish", "drives", "--force").exits(0)
    minio.start().kill()
    with ambry:
        assert "another MinIO" in str(ambry.ctl("import", "start", "--from", "drives").exits(1, 2))
        assert ambry.open_imports() == [] and len(mc(ambry, "admin user list s3")) == 1
