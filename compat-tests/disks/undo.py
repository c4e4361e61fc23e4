"""Wrong commands of the aws CLI are undone, erased content leaves the disks, and undo yields to space."""

import json
import shutil
import subprocess
import time
from datetime import UTC, datetime
from pathlib import Path

from checks import MIB, check, content, long_check
from hardware import run
from server import until
from store import Store

BUCKET, MARKER = "tree", b"the marker of erased content"


def aws(store, *words):
    run("aws", "--endpoint-url", store.endpoints()[-1], "s3", *words)


def write_tree(folder, seed):
    files = {"empty": 0, "ä b+c": 900, "deep/coded": 300_000, "deep/er/parts": 9 * MIB, "secret/small": 50, "secret/parts": 9 * MIB}
    for name, size in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_bytes(content(size, f"{seed} {name}"))


def assert_original(store):
    shutil.rmtree("back", ignore_errors=True)
    aws(store, "sync", f"s3://{BUCKET}", "back")
    run("diff", "-r", "original", "back")
    assert store.client().head_object(Bucket=BUCKET, Key="secret/parts")["ServerSideEncryption"] == "AES256"


def space(store):
    return json.loads(store.servers[0].ctl("undo", "status", "--json"))["space"]


def undo_mistakes(store):
    write_tree("original", 1)
    write_tree("other", 2)
    write_tree("wrong/deep", 3)
    url, ctl = f"s3://{BUCKET}", store.servers[0].ctl
    store.client().create_bucket(Bucket=BUCKET)
    aws(store, "sync", "original/secret", f"{url}/secret", "--sse", "AES256")
    aws(store, "sync", "original", url, "--exclude", "secret/*")
    mistakes = [
        (["rm", "--recursive", url], "restore {url} --since {then}"),
        (["sync", "--delete", "wrong", url], "restore {url} --at {then} --delete-newer"),
        (["cp", "--recursive", "other", url], "restore {url} --at {then}"),
        (["rb", "--force", url], "restore-bucket {url} --since {then}")]
    for mistake, remedy in mistakes:
        then = datetime.now(UTC).isoformat()
        aws(store, *mistake)
        assert "restored 6" in ctl("undo", *remedy.format(url=url, then=then).split())
        assert_original(store)


def files_with_marker(store):
    return subprocess.run(["grep", "-rlaF", MARKER, store.root], capture_output=True).stdout.split()


def erase(store):
    """The objects are replicated, coded and chunked. They share their content with the rows of a restore."""
    s3, ctl = store.client(), store.servers[0].ctl
    for times in (10, 10_000, 200_000):
        s3.put_object(Bucket=BUCKET, Key=f"private/{times}", Body=MARKER * times)
        s3.delete_object(Bucket=BUCKET, Key=f"private/{times}")
    ctl("undo", "restore", f"{BUCKET}/private/10000")
    s3.delete_object(Bucket=BUCKET, Key="private/10000")
    assert len(files_with_marker(store)) >= len(store.disks)
    assert "overwritten on every replica" in ctl("undo", "erase", f"{BUCKET}/private/", "--overwrite", "--yes")
    assert not files_with_marker(store), files_with_marker(store)

    before, stored = space(store), store.servers[0].status()["capacity"]["storedBytes"]
    assert 36 * MIB < before["keptBytes"] < 38 * MIB, before
    ctl("undo", "erase", "--all", "--yes")
    print(f"# {before}, and then {space(store)}")
    assert space(store)["keptObjects"] == 0 and store.servers[0].status()["capacity"]["storedBytes"] < stored / 2
    store.kill()
    store.start()
    assert_original(store)


def delete_photos(s3, size):
    s3.create_bucket(Bucket="photos")
    for number in range(20):
        s3.put_object(Bucket="photos", Key=str(number), Body=content(size, number))
        s3.delete_object(Bucket="photos", Key=str(number))


def undo_and_erase(name, disks, machines):
    with Store(name, ["600M"] * disks, machines) as store:
        store.start()
        until(lambda: (store.servers[0].status().get("space") or {}).get("undo") == "on", "undo is on")
        undo_mistakes(store)
        erase(store)


@check
def mistakes_are_undone_and_content_is_erased_on_one_disk():
    undo_and_erase("one", disks=1, machines=1)


@long_check
def mistakes_are_undone_and_content_is_erased_on_a_disk_set():
    undo_and_erase("set", disks=4, machines=1)


@long_check
def mistakes_are_undone_and_content_is_erased_on_three_machines():
    undo_and_erase("cluster", disks=6, machines=3)


@long_check
def a_filling_disk_keeps_a_small_deletion_and_gives_up_a_large_one():
    with Store("filling", ["2G"]) as store:
        store.start()
        s3 = store.client()
        s3.create_bucket(Bucket=BUCKET)
        for key, size in (("small", 100), ("large", 60 * MIB)):
            s3.put_object(Bucket=BUCKET, Key=key, Body=content(size, key))
        store.fill(1, left_bytes=230 * MIB)
        s3.delete_object(Bucket=BUCKET, Key="small")
        until(lambda: space(store).get("affordableSeconds") == 60, lambda: f"the disk counts as filling: {space(store)}")
        time.sleep(65)
        assert space(store)["keptObjects"] == 1
        s3.delete_object(Bucket=BUCKET, Key="large")
        until(lambda: space(store)["keptObjects"] == 0 and store.free_bytes(1) > 250 * MIB, "the space returns", pause=5)


@long_check
def a_busy_bucket_leaves_the_undo_of_a_quiet_one():
    with Store("busy", ["1G"], variables=["AMBRY_DELETED_RETENTION_MIN=5s"]) as store:
        store.start()
        s3, body = store.client(), content(8 * MIB, "log")
        delete_photos(s3, 50_000)
        s3.create_bucket(Bucket="logs")
        for _ in range(250):
            s3.put_object(Bucket="logs", Key="log", Body=body)
        assert [one["bucket"] for one in space(store)["shortened"]["buckets"]] == ["logs"], space(store)
        assert "restored 20" in store.servers[0].ctl("undo", "restore", "photos")


@long_check
def one_full_disk_of_five_leaves_undo_alone():
    with Store("uneven", ["1G"] * 4 + ["400M"]) as store:
        store.start()
        s3 = store.client()
        delete_photos(s3, 2 * MIB)
        store.fill(5, left_bytes=10 * MIB)
        for number in range(90):
            s3.put_object(Bucket="photos", Key=f"new/{number}", Body=content(MIB, number))
            time.sleep(1)
        assert "affordableSeconds" not in space(store), space(store)
        assert "restored 20" in store.servers[0].ctl("undo", "restore", "photos")


@long_check
def a_retention_of_zero_keeps_nothing():
    with Store("zero", ["600M"], variables=["AMBRY_DELETED_RETENTION=0s"]) as store:
        store.start()
        s3 = store.client()
        s3.create_bucket(Bucket=BUCKET)
        for _ in range(2):
            s3.put_object(Bucket=BUCKET, Key="key", Body=b"text")
        assert (space(store)["undo"], space(store)["keptObjects"]) == ("off", 0)
