"""A volume that MinIO has filled to 80 % moves through kills and power cuts. Needs root and loop devices."""

import contextlib
import random
import time

from checks import check
from drives import Owner, Successor, planned
from launcher import until
from processes import run
from scale import SEED
from uploads import KIB, MIB, content, delete, make_bucket, put
from volumes import Volume


def fill(minio, volume, chance):
    """Returns the size of each version."""
    sizes = {}
    with minio:
        make_bucket(minio.s3, "media", "Enabled")
        while volume.used() < 0.8:
            key, size = f"k{chance.randrange(800):03}", chance.randint(1, chance.choice([KIB, 100 * KIB, MIB, 12 * MIB]))
            sizes[key, put(minio.s3, "media", key, content(size, size))] = size
    minio.retire()
    return sizes


def compare(ambry, sizes, sample):
    assert {(entry.key, entry.version): entry.size for entry in ambry.s3.listing("media")} == sizes
    for key, version in sample:
        size = sizes[key, version]
        assert ambry.s3.send("GET", "media", key, {"versionId": version}).expect().body == content(size, size), key


def crash(ambry, volumes):
    for volume in volumes:
        volume.cut_power()
    ambry.kill()
    for volume in volumes:
        volume.__exit__()
        volume.__enter__()
    ambry.start()


def move(name, count, size):
    chance = random.Random(SEED)
    minio = Owner(name, "d1" if count == 1 else f"d{{1...{count}}}")
    with contextlib.ExitStack() as stack:
        volumes = [stack.enter_context(Volume(minio.folder / f"d{number + 1}", size)) for number in range(count)]
        sizes = fill(minio, volumes[0], chance)
        run("sync", "-f", *(volume.folder for volume in volumes))
        digest, ambry = minio.digest(), Successor(f"on-{name}", minio, reserve="0")
        stack.callback(ambry.kill)
        assert "waits for room" in (plan := ambry.prints(0, "--check")) and "not suffice" not in plan, plan[-1000:]
        crash(ambry.start(), volumes)
        until(lambda: "import free" in ambry.hindrance(), "the copy waits")
        print(f"# {name}: {len(sizes)} versions; the copy waits at {max(volume.used() for volume in volumes):.0%}", flush=True)
        sizes["new", put(ambry.s3, "media", "new", content(MIB, MIB))] = MIB
        gone = min(sizes)
        delete(ambry.s3, "media", *gone)
        del sizes[gone]
        assert minio.digest() == digest
        total = len(minio.object_folders())
        ambry.free("--detach").exits(0)
        for turn in range(1, 7):
            def has_advanced(goal=total * (1 - turn / 8)):
                compare(ambry, sizes, chance.sample(sorted(sizes), 3))
                assert ambry.ask("/jobs")["kind"] == "import free", ambry.ask("/jobs/all")
                return len(minio.object_folders()) < goal

            until(has_advanced, "files are freed", 600, pause=0.3)
            time.sleep(chance.random() / 5)
            crash(ambry, volumes if turn % 2 else [])
        until(lambda: ambry.ask("/jobs")["kind"] != "import free", "the freeing ends", 900, pause=1)
        assert not minio.object_folders(), ambry.ask("/jobs/all")
        assert not (problems := ambry.settle()), problems
        crash(ambry, volumes)
        assert not minio.object_folders() and ambry.open_imports() == []
        compare(ambry, sizes, sizes)
        print(f"# {name}: {max(volume.used() for volume in volumes):.0%} are used after the move, planned {planned(plan)[1]}%", flush=True)


@check
def one_full_drive_moves_with_nothing_lost():
    move("one", 1, "1G")


@check
def four_full_drives_move_with_nothing_lost():
    move("four", 4, "1500M")
