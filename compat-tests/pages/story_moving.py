"""Moving in from a real MinIO, from its drives and from folders."""

import re

from checks import MIB, content, refused
from launcher import until
from reader import KEY, S3, SECRET, Process, buckets, connect, disks, export, get, keys, put, reads, run, sh, start, text, write

OLD = "http://127.0.0.1:9200"
SOURCE = {"http://old-host:9000": OLD, "KEY": KEY, "FILE": "secret"}
old = connect(OLD)


def minio(drives):
    process = Process(f"MINIO_BROWSER=off minio server {drives} --address 127.0.0.1:9200")
    sh(f"mc alias set old {OLD} {KEY} {SECRET} && mc ls old", wait=True)
    return process


@reads("minio")
def mc_administers_a_store_and_minio_replicates_to_it():
    global source
    disks("/mnt/old{1..4} /data")
    export(text("export"))
    source = minio("/mnt/old{1...4}")
    with start("--console-address"):
        sh(f"curl -fs {S3}/assets", "ListBucketResult")
        sh("mc ready s3")
        run("user add")
        run("policy attach")
        shop = connect(S3, "shop", "a-long-random-secret")
        put("uploads/a", at=shop)
        write("read.json", {"Version": "2012-10-17", "Statement": [
            {"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::*"]}]})
        key, secret = re.findall(r"Key: (\S+)", run("svcacct add", swap={"2030-01-31": "$(date -d '30 days' +%F)"}))
        assert get("uploads/a", connect(S3, key, secret)) == b"content"
        refused("AccessDenied", put, path="uploads/b", at=connect(S3, key, secret))
        sh(f"mc admin accesskey info s3 {key}", "shop")
        sh("mc admin accesskey create s3 shop", "Secret Key")
        sh("mc admin user disable s3 shop")
        refused("InvalidAccessKeyId", shop.list_buckets)
        run("quota set")
        sh("mc quota info s3/uploads", "100 GiB")
        sh("mc admin info s3", "1 drive online")
        sh("mc mirror s3/uploads mirrored && cat mirrored/a", "content")
        buckets("photos", versioned=True)
        buckets("photos", versioned=True, at=old)
        run("replicate add", swap={"https://KEY:SECRET@new.example": f"http://{KEY}:{SECRET}@127.0.0.1"})
        put("photos/replicated", at=old)
        until(lambda: keys("photos") == ["replicated"], "the replica arrives")
        sh("mc replicate rm --all --force old/photos; mc rb --force old/photos")


@reads("import")
def folders_and_a_minio_are_imported():
    global server
    disks("/data")
    write("/mnt/filer/exports/letters/a.txt", "a letter")
    write("/mnt/filer/photos/b.jpg", "a photo")
    server = start("--import-folder", add="--import-folder /mnt")
    run("/exports")
    run("--into")
    assert (get("letters/a.txt"), get("photos/b.jpg")) == (b"a letter", b"a photo")
    write("secret", SECRET)
    buckets("moved", at=old)
    put("moved/a", at=old)
    run("--dry-run", "moved", SOURCE)
    refused("NoSuchBucket", keys, bucket="moved")
    run("@FILE --wait", "everything has arrived", SOURCE)
    assert get("moved/a") == b"content"
    put("moved/b", at=old)
    run("--fallback", swap={"…": f"--from {OLD} --access-key {KEY} --secret-key @secret --wait"})
    run("import status", "everything has arrived")
    run("finish NAME$", swap={"NAME": "127.0.0.1-9200"})
    assert keys("moved") == ["a", "b"]


@reads("jobs")
def a_slow_import_is_shown_and_cancelled():
    put("moved/large", content(4 * MIB, 1), at=old)
    started = sh(f"ambryctl import start --from {OLD} --access-key {KEY} --secret-key @secret --bandwidth 1KiB --fallback")
    job = re.search("[0-9a-f]{32}", started)[0]
    run("import status", "clients can switch", page="import", wait=True)
    run("ambryctl jobs", f"{job}[^\n]*running")
    run("job [ID]", "versions", {"[ID]": job}, wait=True)
    run("--cancel", swap={"ID": job}, exits=None)
    run("--wait", "cancelled", {"ID": job}, exits=1)
    run("ambryctl workers", "imports")
    run("finish NAME --force", swap={"NAME": "127.0.0.1-9200"}, page="import")


@reads("minio-drives")
def another_store_reads_the_drives():
    buckets("stopped", at=old)
    put("stopped/a", at=old)
    source.stop()
    with server:
        run("/mnt/old")
        assert get("stopped/a") == b"content"


@reads("minio-drives")
def a_server_starts_on_a_drive_and_frees_it():
    disks("/data")
    with minio("/data"):
        buckets("kept", at=old)
        put("kept/a", at=old)
        run("--check", "kept")
    with start("server /data$"):
        assert get("kept/a") == b"content"
        sh("ambryctl import status", "no import is incomplete", wait=True)
        run("drives --dry-run", "kept")
        run("drives --waive", swap={"KIND": "settings"}, add="--wait")
        run("drives --remove")
        sh("test -e /data/kept/a")
        run("import free")
        sh("test ! -e /data/kept/a")
        assert get("kept/a") == b"content"
