"""The plan's final fill is the real one, and work that cannot end does not begin. Needs root and loop devices."""

import contextlib
import os
import random
import shutil
from concurrent.futures import ThreadPoolExecutor

from checks import check
from drives import Owner, Successor, planned
from launcher import until
from processes import run
from scale import SEED
from uploads import KIB, MIB, content, make_bucket, put
from volumes import Volume

TINY, SMALL, LARGE = (1, 8 * KIB), (100_000, 125_000), (MIB, 20 * MIB)


@contextlib.contextmanager
def filled(name, count, sizes, share, parity=None, size="800M"):
    """Yields a stopped MinIO, its successor, and a function for the fill of the fullest drive in per cent."""
    def fill():
        run("sync", "-f", *(volume.folder for volume in volumes))
        return 100 * max(volume.used() for volume in volumes)

    def write(writer):
        chance = random.Random(f"{SEED} {writer}")
        while volumes[0].used() < share:
            put(minio.s3, "media", f"photos/{chance.getrandbits(64):x}.jpg", chance.randbytes(chance.randint(*sizes)))

    minio = Owner(name, "d1" if count == 1 else f"d{{1...{count}}}")
    variables = {"MINIO_STORAGE_CLASS_STANDARD": f"EC:{parity}"} if parity else {}
    minio.variables |= variables
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, minio.folder)
        volumes = [stack.enter_context(Volume(minio.folder / f"d{number + 1}", size)) for number in range(count)]
        with minio, ThreadPoolExecutor() as pool:
            make_bucket(minio.s3, "media")
            list(pool.map(write, range(4)))
        minio.retire()
        ambry = Successor(f"on-{name}", minio, reserve="0")
        ambry.variables |= variables
        stack.callback(ambry.kill)
        yield minio, ambry, fill


def measure(name, *case, **more):
    with filled(name, *case, **more) as (_, ambry, fill):
        before, plan = fill(), planned(ambry.prints(0, "--check"))
        assert not ambry.start().settle()
        real = [fill()]
        count = ambry.free().succeeds()["versions freed"]
        real.append(fill())
        print(f"# {name}: {count} objects fill {before:.0f} %; planned {plan}, real {[round(one, 1) for one in real]}", flush=True)
        assert all(abs(one - other) <= other / 10 for one, other in zip(plan, real, strict=True))


@check
def the_plan_holds_for_tiny_objects_on_one_drive():
    measure("one-tiny", 1, TINY, 0.25, size="300M")


@check
def the_plan_holds_for_small_objects_on_one_drive():
    measure("one-small", 1, SMALL, 0.35)


@check
def the_plan_holds_for_large_objects_on_one_drive():
    measure("one-large", 1, LARGE, 0.3)


@check
def the_plan_holds_for_small_objects_on_four_drives():
    measure("four-small", 4, SMALL, 0.28)


@check
def the_plan_holds_for_large_objects_on_four_drives():
    measure("four-large", 4, LARGE, 0.3)


@check
def the_plan_holds_for_small_objects_with_one_parity():
    measure("ec1-small", 4, SMALL, 0.2, parity=1)


@check
def the_plan_holds_for_large_objects_with_one_parity():
    measure("ec1-large", 4, LARGE, 0.3, parity=1)


@check
def the_plan_holds_for_a_freeing_that_takes_more_than_it_gives_back():
    with filled("growing", 4, SMALL, 0.48) as (_, ambry, fill):
        plan = planned(ambry.prints(0, "--check"))[1]
        ambry.start().free().succeeds()
        print(f"# growing: planned {plan}, real {fill():.1f}", flush=True)
        assert abs(plan - fill()) <= fill() / 10
        put(ambry.s3, "media", "new", content("new", 20 * MIB))


@check
def a_freeing_that_cannot_end_removes_nothing_and_coding_lets_it_end():
    with filled("overfull", 4, SMALL, 0.48, parity=1) as (minio, ambry, fill):
        digest, plan = minio.digest(), ambry.prints(0, "--check")
        assert planned(plan)[1] > 100 and "would not suffice" in plan, plan
        with ambry:
            assert "import free" not in until(ambry.hindrance, "the copy waits")
            ambry.free().fails_with("the freeing cannot end")
            assert minio.digest() == digest and not (ambry.folder / ".minio-freed").exists() and fill() < 60
            for number in range(20):
                put(ambry.s3, "media", f"new/{number}", content(number, MIB))
        ambry.command += ["--router-code-from", "16KiB"]
        with ambry:
            ambry.free("--detach").exits(0)
            until(lambda: not any(minio.folder.glob("d*/media/*")), "all files are freed", 900, pause=1)
            assert not ambry.settle()


@check
def a_freeing_without_room_for_its_first_copy_does_not_begin():
    with filled("stuck", 4, (MIB, 2 * MIB), 0.6, size="400M") as (minio, ambry, _):
        ambry.command += ["--parity", "1"]
        free = shutil.disk_usage(minio.drives()[0]).free
        ambry.command[ambry.command.index("--import-reserve") + 1] = f"{3 * free // MIB}MiB"
        assert "would not suffice" in until(ambry.start().hindrance, "the copy waits"), ambry.hindrance()
        ambry.free().fails_with("the freeing cannot end")
        assert not (ambry.folder / ".minio-freed").exists()


@check
def a_copy_that_cannot_end_takes_no_space_and_begins_once_there_is_room():
    with filled("half", 1, (MIB, 6 * MIB), 0.3) as (minio, ambry, fill):
        ballast = minio.drives()[0] / ".ballast"
        with ballast.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, 260 * MIB)
        assert "import free" in until(ambry.start().hindrance, "the copy waits")
        before = fill()
        for entry in ambry.s3.listing("media"):
            assert len(ambry.s3.send("GET", "media", entry.key).expect().body) == entry.size
        assert fill() < before + 1
        ballast.unlink()
        assert not ambry.settle() and ambry.open_imports() == []
