"""Ambry takes over the drives of a MinIO with a random history, and gives that MinIO's answers at each stage of the move."""

import functools
import os
import shutil

from aging import DATA_DRIVES, Aging
from checks import IS_SHORT, check
from compare import inventory, object_differences, range_differences, setting_differences
from drives import NO_ROOM, Successor
from launcher import until

SEEDS = [int(word) for word in os.environ.get("COMPAT_SEEDS", "").split()] or range(1, 2 if IS_SHORT else 21)


def move(seed, drives):
    def compare(server, stage):
        differences = range_differences(answers, server) | object_differences(answers, server) | setting_differences(answers, server)
        for name, how in differences.items():
            print(f"# seed {seed}: {name}: {how}; after {', '.join(aging.history.journal[name])}", flush=True)
        assert not differences, f"{len(differences)} keys differ {stage}; COMPAT_SEEDS={seed} repeats the history"

    aging = Aging(seed, drives)
    minio, answers = aging.minio, aging.minio.recorded()
    # MinIO does not serve an empty last part by its number either.
    answers.serves_parts_with_gaps = False
    try:
        aging.live()
        compare(answers, "at MinIO")
    finally:
        aging.retire()
    versions = [entry for entries in inventory(answers).values() for entry in entries]
    print(f"# seed {seed}: {len(versions)} versions with {sum(entry.size for entry in versions) >> 20} MiB", flush=True)
    digest = minio.digest()
    with Successor(f"paused-{seed}", minio, NO_ROOM) as ambry:
        compare(ambry, "before the copy")
        # After a kill, the copy would wait for the job's lease.
        ambry.stop()
    with Successor(f"ambry-{seed}", minio) as ambry:
        until(lambda: all(line["job"] for line in ambry.ask("/imports")["imports"]), "the copy begins")
        compare(ambry, "during the copy")
        assert not (problems := ambry.settle()), problems
        compare(ambry, "after the copy")
        assert minio.digest() == digest
        freeing = ambry.free()
        while not freeing.has_ended():
            compare(ambry, "during the freeing")
        assert freeing.succeeds()["versions freed"] == len(versions), freeing
        compare(ambry, "after the freeing")
    shutil.rmtree(minio.folder)


for seed in SEEDS:
    drives = list(DATA_DRIVES)[seed % len(DATA_DRIVES)]
    case = functools.partial(move, seed, drives)
    case.__name__ = f"the history of seed {seed} moves whole from {drives} of MinIO's drives"
    check(case)
