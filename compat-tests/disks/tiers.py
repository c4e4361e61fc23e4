"""Fast disks take new data and the metadata, overflow, and cool to slow disks while disks are wiped."""

import itertools
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

from checks import IS_SHORT, MIB, check, content
from contents import Contents
from server import AMBRY, until
from store import Store

FAST_MIB = 512


def tiered(name, slow, fast, machines=1, **more):
    """The slow disks only claim their size, which their share of small partitions depends on."""
    sizes = (["200G"] * slow + [f"{FAST_MIB}M"] * fast) * machines
    store = Store(name, sizes, machines, fast=[number for number, size in enumerate(sizes, 1) if size.endswith("M")], **more)
    store.start()
    until(lambda: tiers(store).get("takesSmall"), lambda: f"the fast disks take objects: {tiers(store)}")
    store.servers[0].wait_in_sync()
    return store


def tiers(store):
    return store.servers[0].status().get("tiers") or {}


def stored_mib(store):
    store.servers[0].wait_in_sync()
    now = tiers(store)
    return round(now["fast"]["storedBytes"] / MIB), round(now["slow"]["storedBytes"] / MIB)


def has_fast_leaders(store):
    status = store.servers[0].status()
    return all(shard.get("leader") in status["tiers"]["fast"]["nodes"] for shard in status["metadata"]["shards"])


def mib_on_fast_disks(store):
    return sum(file.stat().st_size for disk in store.fast for file in store.disks[disk].glob("disk0/partitions/*/log/*.log")) // MIB


@check
def classes_and_buckets_choose_the_tier_and_a_flush_codes_large_objects():
    with tiered("classes", 4, 3) as store:
        s3, server, body = store.client(), store.servers[0], content(2 * MIB, 1)
        s3.create_bucket(Bucket="media")
        s3.put_object(Bucket="media", Key="new", Body=body)
        assert stored_mib(store) == (6, 0)
        s3.put_object(Bucket="media", Key="rare", Body=body, StorageClass="STANDARD_IA")
        s3.copy_object(Bucket="media", Key="copy", CopySource="media/new", StorageClass="GLACIER_IR")
        s3.copy_object(Bucket="media", Key="shared", CopySource="media/new")
        assert stored_mib(store) == (6, 8)
        assert server.ctl("tier", "bucket", "media", "slow") == "media: slow\n"
        s3.put_object(Bucket="media", Key="slow", Body=body)
        assert stored_mib(store) == (6, 12)
        server.ctl("tier", "flush")
        assert stored_mib(store) == (0, 16) and mib_on_fast_disks(store) == 0
        assert all(s3.get_object(Bucket="media", Key=key)["Body"].read() == body for key in ("new", "rare", "copy", "shared", "slow"))
        s3.create_bucket(Bucket="lists")
        until(lambda: tiers(store)["takesLarge"], "the fast disks take large objects again")
        before = stored_mib(store), tiers(store)["slow"]["storedBytes"]
        s3.put_object(Bucket="lists", Key="two chunks", Body=content(4 * MIB + 1, 2))
        assert stored_mib(store)[0] == before[0][0] + 12 and tiers(store)["slow"]["storedBytes"] > before[1], "the list is slow"
        until(lambda: has_fast_leaders(store), "the leaders are on fast disks")


def overflow():
    # A segment of 8 MiB would hold only seven fragments of 1 MiB.
    with tiered("overflow", 6, 3, flags=["--segment-size", "64MiB", "--deleted-retention", "0s", "--tier-rate", "256MiB"]) as store:
        s3, server, body = store.client(retries=0), store.servers[0], content(4 * MIB, 1)
        s3.create_bucket(Bucket="media")
        keys = [f"{number:08}" for number in range(10 * FAST_MIB // 4)]
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda key: s3.put_object(Bucket="media", Key=key, Body=key.encode() + body[8:]), keys))
        server.ctl("tier", "flush", "--no-wait")
        until(lambda: tiers(store).get("coolingPartitions") == 0, lambda: server.status().get("progress"), 900, 2)
        (fast, slow), cooled = stored_mib(store), tiers(store)["cooledPartitions"]
        print(f"# {cooled} cooled partitions; the objects take {slow / len(keys) / 4:.3f} times their size", flush=True)
        assert fast == 0 and slow <= 1.05 * 1.5 * 4 * len(keys)
        for key in keys:
            assert s3.get_object(Bucket="media", Key=key)["Body"].read() == key.encode() + body[8:]
            s3.delete_object(Bucket="media", Key=key)
        until(lambda: server.ctl("compact", check=False) and tiers(store)["cooledPartitions"] == 0, "empty partitions leave", pause=3)


def wipe_while_cooling(name, slow, fast, machines=1):
    """Every eighth version of the map costs a disk. The simulation wipes each disk at each step."""
    with tiered(name, slow, fast, machines) as store:
        def version():
            return json.loads((store.disks[1] / "cluster-map.json").read_text())["partitionLayout"]["version"]

        contents = Contents(store.endpoints()[0])
        store.servers[0].wait_in_sync(disks=2)
        store.servers[0].ctl("tier", "flush", "--no-wait")
        for wipes, disk in enumerate(itertools.cycle(reversed(store.disks))):
            goal = version() + (8 if wipes else 1)
            until(lambda goal=goal: version() >= goal or tiers(store).get("coolingPartitions") == 0, store.servers[0].status)
            if tiers(store).get("coolingPartitions") == 0:
                print(f"# {name}: {wipes} wipes", flush=True)
                break
            store.empty([disk])
            store.start()
            store.servers[0].wait_tolerance(disks=2)
        until(lambda: mib_on_fast_disks(store) == 0, "the fast disks have dropped their copies", 30)
        store.servers[0].wait_in_sync(disks=2)
        store.destroy([1, store.fast[-1]])
        store.start()
        contents.verify(store.endpoints())


def lose_the_fast_disks_after_an_overflow(name, program):
    """Other files fill the fast disks to 72 %, where they take only small blobs. So all chunks end on the slow disks."""
    with tiered(name, 4, 3, program=program) as store:
        s3, server = store.client(), store.servers[0]
        s3.create_bucket(Bucket="media")
        for disk in store.fast:
            store.fill(disk, int(0.28 * FAST_MIB) * MIB)
        objects = {}
        while len(objects) < 60 or tiers(store)["takesLarge"]:
            size = (9 * MIB, 8 * MIB + 1000)[len(objects) % 2 if program == AMBRY else 0]
            objects[f"{len(objects)}"] = size
            s3.put_object(Bucket="media", Key=f"{len(objects) - 1}", Body=content(size, size))
        if program == AMBRY:
            upload = {"Bucket": "media", "Key": "parts", "UploadId": s3.create_multipart_upload(Bucket="media", Key="parts")["UploadId"]}
            body, objects["parts"] = content(5 * MIB + 9, 5 * MIB + 9), 5 * MIB + 9
            parts = [{"PartNumber": number, "ETag": s3.upload_part(**upload, PartNumber=number, Body=part)["ETag"]}
                     for number, part in enumerate((body[:-9], body[-9:]), 1)]
            s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})
        else:
            store.kill()
            store.program = AMBRY
            store.start()
            server = store.servers[0]
        until(lambda: tiers(store).get("coolingPartitions") == 0 and tiers(store)["fast"]["storedBytes"] < 1024 * len(store.fast),
              lambda: f"all has cooled: {tiers(store)}", 300)
        server.wait_in_sync()
        store.empty(store.fast)
        subprocess.run([AMBRY, "restore", *(f"--data={folder}" for folder in store.disks.values())], check=True, capture_output=True)
        store.flags = [*store.flags, "--accept-loss", "content"]
        store.start()
        for key, size in objects.items():
            assert s3.get_object(Bucket="media", Key=key)["Body"].read() == content(size, size), key


if not IS_SHORT:
    @check
    def objects_that_have_cooled_need_no_fast_disk():
        lose_the_fast_disks_after_an_overflow("lists", AMBRY)

    @check
    def neither_do_those_that_release_0_4_0_has_cooled():
        lose_the_fast_disks_after_an_overflow("old-lists", os.environ["AMBRY_RELEASE_4"] + "/ambry")

    @check
    def ten_times_the_size_of_a_fast_disk_fails_no_request():
        overflow()

    @check
    def disks_are_wiped_while_one_two_and_three_fast_disks_cool():
        for fast in (1, 2, 3):
            wipe_while_cooling(f"fast{fast}", 4, fast)

    @check
    def disks_are_wiped_while_three_machines_cool():
        wipe_while_cooling("machines", 2, 1, machines=3)
