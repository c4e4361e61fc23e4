"""A store on one disk loses one part after the other, is copied while it runs, and fills up."""

from pathlib import Path

from checks import MIB, content
from reader import HERE, buckets, disks, get, keys, put, reads, run, serve, sh, start, text

SERVER = "ambry server /data"
USED = "df -B1 --output=used /disk1 | tail -1"


@reads("missing-parts")
def the_metadata_is_restored():
    disks("/data")
    with serve(SERVER):
        buckets("photos")
        put("photos/early")
        sh("ambryctl credential create --access-key app --secret-key the-secret-of-the-app; ambryctl mapping backups take")
        put("photos/later")
    sh("rm -r /data/mapping")
    sh(SERVER, "the metadata store in .* is missing or empty", exits=1)
    run("restore --data /data", r"Let no clients in.*1 later object\(s\).*every revocation since")
    with serve(SERVER):
        run("mapping verify", "every key has its blob")
        assert get("photos/early") == get("photos/later") == b"content"


@reads("missing-parts")
def the_key_ring_is_put_back():
    sh("mv /data/keys ring")
    sh(SERVER, "the key ring .* is missing.*seals the access key app", exits=1)
    sh("mv ring /data/keys")


@reads("missing-parts")
def a_damaged_end_of_a_log_costs_one_object():
    marker = "the last object"
    with serve(SERVER):
        put("photos/last", marker)
    [path] = sh(f"grep -rl '{marker}' /data/disk0").split()
    with Path(path).open("r+b") as segment:
        segment.seek(segment.read().index(marker.encode()))
        segment.write(b"????")
    sh(SERVER, "the only copy of partition .* is damaged, incomplete or an older copy", exits=1)
    with start("--accept-loss content"):
        sh("ambryctl mapping lost", "photos +last .*lost keys: 1", exits=1, wait=True)
        sh("ambryctl mapping lost drop --yes")
        assert get("photos/early") == b"content"


@reads("copies")
def a_copy_of_the_running_store_is_forked_and_salvaged():
    copy = f"{HERE}/copy"
    with serve(SERVER):
        sh("mkdir copy; cp -a /data/disk0 copy")
        put("photos/meanwhile")
        sh("find /data -mindepth 1 -maxdepth 1 ! -name disk0 -exec cp -a -t copy {} +")
        run("--data /copy --yes", "a fork, with targets and sites switched off", {"/copy": copy})
        run("salvage --data", "missing photos/meanwhile.*The store is salvaged", {"/data": copy}, page="missing-parts")
        with serve(f"ambry server {copy} --address :9100", "127.0.0.1:9101"):
            sh("ambryctl status --admin 127.0.0.1:9101", "content of 1 key is lost.*This store is a fork", exits=1, wait=True)
        assert get("photos/meanwhile") == b"content"


@reads("space")
def a_full_disk_takes_uploads_again():
    large = content(3 * MIB, 1)
    sh("mkdir /disk1; mount -t tmpfs -o size=128m none /disk1")
    Path("large").write_bytes(large)
    with serve("ambry server /disk1"):
        buckets("photos")
        sh("for i in $(seq 50); do ln -f large file$i; done")
        fill = "AWS_MAX_ATTEMPTS=1 aws s3 cp . s3://photos/$RANDOM --recursive --exclude '*' --include 'file*'"
        sh(fill, "The store is full", exits=1)
        status = text("ambryctl status")
        assert status == text("ambryctl status", page="troubleshooting")
        # Compaction frees the remains of refused uploads, so the disk may have room again.
        sh(f"{fill} || {status}", "attention: [^\n]* is full.*space.md#the-disk-is-full.*are kept for undo", exits=1, wait=True)
        assert get(f"photos/{keys('photos')[0]}") == large
        stored, used = len(keys("photos")) * len(large), int(sh(USED))
        sh("aws s3 rm --recursive s3://photos")
        # A compaction in the background may come before the job's own, so the file system is the judge.
        run("erase --all --yes", r"bytes freed \d")
        freed = used - int(sh(USED))
        assert freed > 0.9 * stored, f"{freed} of {stored} bytes have returned"
        put("photos/again", large)
