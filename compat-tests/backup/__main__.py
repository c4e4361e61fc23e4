"""
The fire drill, with the commands of docs/operations/backup.md: a store is backed up to MinIO under load and with kills,
deleted, and restored. The long form begins with a cluster, and goes on until each shape was restored into the two others.
"""

import itertools
import signal
import sys
import time
import traceback

import views
from checks import IS_SHORT
from contents import Contents, Load, add_repository, restic
from launcher import until
from shapes import Place, Shape
from sources import Minio
from target import Job

SHAPES = ["disk", "disk"] if IS_SHORT else ["cluster", "disk", "set", "cluster", "set", "disk", "cluster"]
SEEDS = [5] if IS_SHORT else range(5, 13)


def step(name, action, *arguments):
    """Each step needs the earlier ones."""
    began = time.monotonic()
    try:
        result = action(*arguments)
    except Exception:
        print(f"not ok {name}", *(f"    {line[:900]}" for line in traceback.format_exc().splitlines()[-14:]), sep="\n", flush=True)
        sys.exit(0)
    print(f"ok {name} ({time.monotonic() - began:.0f} s)", flush=True)
    return result


def compare(expected, found):
    assert not (lines := views.differences(expected, found)), "\n".join(lines[:8])


def count_packs(place):
    prefix = place.url.rpartition("/")[2]
    return sum(1 for _ in place.minio.s3.listing("vault", "v2", prefix=f"{prefix}/packs/"))


def add_and_back_up(store, place):
    store.type("backup add offsite", place).exits(0)
    store.type("backup run", place).exits(0)


def back_up_with_kills(store, place):
    """Returns the keys of the load that were acknowledged before the last run."""
    store.type("backup add offsite", place, add="--bandwidth 8MiB").exits(0)
    for machine in store.machines[:2]:
        before = count_packs(place)
        run = store.type("backup run", place)
        until(lambda before=before, run=run: count_packs(place) > before or run.has_ended(), "a pack is written")
        machine.kill()
        machine.start()
    least = load.count
    until(lambda: store.type("backup run", place).exits(0, 1).code() == 0, "a run succeeds", pause=2)
    return least


def restore_with_a_kill(store, place):
    command = store.type("backup restore https", place, add="--detach --json")
    job = Job(store.server, command.exits(0).json()["id"])
    until(lambda: job.refresh().counters["versions done"] > 0 or job.state != "running", "the restore has begun", pause=0.01)
    was_running = job.state == "running"
    store.server.kill()
    store.server.start()
    assert job.wait_for_end().state == "done" and (was_running or IS_SHORT), job


def restore_with_a_fallback(store, place):
    """The job is stopped at once, so that the comparison reads from the backup."""
    job = Job(store.server, store.type("backup restore https", place, add="--fallback --detach --json").exits(0).json()["id"])
    until(lambda: job.refresh().counters["fallback"], lambda: f"clients can connect: {job}", pause=0.01)
    store.server.ctl("mapping", "job", job.id, "--cancel").exits(0, 1)
    if job.wait_for_end().state == "cancelled":
        print(f"    {job.counters['versions done']} of {job.counters['versions']} versions have arrived", flush=True)
        store.type("import finish", place).exits(1)
    compare(expected_early, contents.record(store.count_usage(), has_rules=False))
    store.type("backup restore https", place).exits(0)


def finish_and_compare(store, place):
    store.count_usage()
    assert not store.admin("GET", "/targets")["targets"], "a target runs before the finish"
    store.type("import finish", place).exits(0)
    until(lambda: store.admin("GET", "/targets")["targets"], "the targets run")
    compare(expected, contents.record(store))
    load.check(store.server.s3, least)
    restic(store, "check", "--read-data")


# An orderly exit ends the servers.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
vault = Minio().start()
vault.s3.send("PUT", "vault").expect()
old = step(f"a {SHAPES[0]} starts", Shape, SHAPES[0], "original")
contents = step("it gets objects, users, keys and every setting", Contents, old, SEEDS, vault)
step("it gets a repository of restic", add_repository, old)
expected, expected_early = contents.record(old), contents.record(old, has_rules=False)
load, place = Load(old.machines[-1].s3), Place(vault, "original")
least = step("it is backed up under load, with kills", back_up_with_kills, old, place)
load.stop()
if not IS_SHORT:
    step("the drill passes without a server", lambda: place.drill().exits(0))
for number, (before, kind) in enumerate(itertools.pairwise(SHAPES)):
    if number > 0:
        place = Place(vault, f"store{number}")
        step(f"the restored {before} starts a new backup", add_and_back_up, old, place)
    old.destroy()
    old = Shape(kind, f"store{number + 1}")
    how, restore = ("with a fall-back", restore_with_a_fallback) if number % 2 else ("through a kill", restore_with_a_kill)
    step(f"the lost {before} is restored into a {kind}, {how}", restore, old, place)
    step(f"the {kind} looks the same to all callers, and restic reads its repository", finish_and_compare, old, place)
old.destroy()
