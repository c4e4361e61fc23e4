"""Disk sets, with and without SSDs."""

from checks import MIB, content
from reader import buckets, disks, get, put, reads, run, sh, start

LARGE = content(MIB, 1)


def fill():
    buckets("archive")
    put("archive/large", LARGE)


@reads("disk-sets")
def one_disk_grows_to_four():
    disks("/data /disk{2..4}")
    run("chmod", swap={"DIR": "/data"}, page="disks")
    values = {"DIR": "/data", "listen HOST:PORT": "listen node1:9000", "admin HOST:PORT": "admin node1:9001"}
    with start("dev --data", values, page="install"):
        fill()
        sh("stat -c %a /data/disk0", "750")
        sh("ss -ltnp", "ambry")
    with start("/disk{2...4}"):
        run("ambryctl status$", "Protected: 1 disk", page="status", wait=True)
        run("--node", "replication", page="status")
        run("--history", "(?i)requests", page="status")
        run("health$", "ready", page="ambryctl")
        run("health --json", '"ok":true', page="ambryctl")
        run("bucket list", "archive", {"node1": "127.0.0.1", "admin-token": "$(echo /data/admin-token)"}, page="ambryctl")
        run("mapping verify$", "faults 0", page="ambryctl")
        sh("ambryctl undo status --json", '"space"')
        run("/metrics", 'domain="disk"} 1', {"$TOKEN": "$(cat /data/admin-token)"}, page="monitoring", wait=True)
        assert get("archive/large") == LARGE


@reads("disk-sets")
def a_dead_disk_is_replaced():
    disks("/data{1..4}")
    with start("server /data{1...4}"):
        fill()
        run("ambryctl status", "All is well.*Protected: 1 disk, but no machine", wait=True)
        sh("umount --lazy /data2")
        run("ambryctl status", r"Degraded: no disk may fail.*localhost:6668 +unreachable[^\n]*/data2", exits=1, wait=True)
        assert get("archive/large") == LARGE
        disks("/data2")
        run("--survives disk", "Protected: 1 disk")


@reads("disk-sets")
def a_set_is_restored_after_the_loss_of_two_disks():
    sh("for folder in $(ls -d /data?/mapping | head -n 2); do find ${folder%/*} -mindepth 1 -delete; done")
    run("server /data{1...4}", "2 of the 3 disks with the metadata store are lost", exits=1)
    run("ambry restore --data", "Let no clients in.*may be missing")
    with start("server /data{1...4}"):
        run("mapping verify", "every key has its blob", wait=True)
        assert get("archive/large") == LARGE


@reads("verify")
def a_sync_refills_the_keys_that_a_slow_copy_has_lost():
    disks("/data")
    sync = "aws s3 sync files s3://archive"
    with start("server /data{1...4}", {"/data{1...4}": "/data"}, page="disk-sets"):
        fill()
        sh("mkdir early files; cp -a /data/disk0 /data/fence early; echo one > files/a; echo two > files/b")
        sh(f"touch -d yesterday files/*; {sync}", "upload")
    sh("rm -r /data/disk0; cp -a early/* /data")
    with start("server /data{1...4}", {"/data{1...4}": "/data"}, page="disk-sets"):
        sh("ambryctl status", "content of 2 keys is lost", exits=1, wait=True)
        run("mapping lost$", r"archive +a .*archive +b .*lost keys: 2", exits=1)
        run("mapping verify", "archive/a: BlobMissing", exits=1)
        assert not sh(sync)
        run("lost drop", "dropped 2")
        sh(sync, "upload")
        assert (get("archive/a"), get("archive/large")) == (b"one\n", LARGE)
        run("mapping verify", "every key has its blob")
        sh("ambryctl status", wait=True)


@reads("tiers")
def objects_begin_on_the_ssds_and_cool():
    disks("/hdd{1..6} /ssd{1..3}")
    with start("server /hdd"):
        sh("ambryctl health --survives disk --wait 120")
        fill()
        locate = "ambryctl audit --bucket archive --key"
        assert "hdd" not in sh(f"{locate} large", "ssd", wait=True)
        run("tier bucket")
        put("archive/cold", LARGE)
        assert "ssd" not in sh(f"{locate} cold", "hdd", wait=True)
        run("tier status", "(?i)fast.*slow")
        run("tier flush")
        assert "ssd" not in sh(f"{locate} large", "hdd", wait=True)
