"""
Runs the seeds in the current folder. Every tenth is on MinIO's drives, with a replica or at two sites. The seeds of one
kind share their servers. COMPAT_SEEDS names seeds.
"""

import contextlib
import os
import signal
import sys
import traceback

import accidents
import views
from checks import IS_SHORT
from drives import NO_ROOM, Owner, Successor
from launcher import until
from missed import MissedKey
from ports import hold_port
from stores import FLAGS, Store, connect
from target import Ambry
from trips import Trip

# Each of these has found a fault.
SHORT_SEEDS = [4, 6, 99, 130, 140]
SEEDS = [int(seed) for seed in os.environ.get("COMPAT_SEEDS", "").split()] or (SHORT_SEEDS if IS_SHORT else range(1, 201))
WAIT_SECONDS = 60


@contextlib.contextmanager
def judged(what):
    """`what` is a list, to which the block may add."""
    try:
        yield
        print(f"ok {': '.join(map(str, what))}", flush=True)
    except Exception as fault:
        print(f"not ok {': '.join(map(str, what))}", flush=True)
        places = [f"{frame.name}:{frame.lineno}" for frame in traceback.extract_tb(fault.__traceback__)[1:6]]
        for line in [" ".join(places), *f"{type(fault).__name__}: {fault}".splitlines()]:
            print(f"    {line[:900]}", flush=True)


def settles(find_differences):
    found = []
    until(lambda: found.append(find_differences()) or not found[-1], lambda: "\n".join(["these end:", *found[-1][:5]]), WAIT_SECONDS, 0.5)


def on_one_store(seeds):
    store = Store(Ambry(*FLAGS, name="single")).prepare()
    for seed in seeds:
        with judged(what := [f"seed {seed}"]):
            what.append(trip := Trip(seed, store.root))
            trip.bucket.fill(store.callers["user"])
            trip.bucket.configure(store)
            trip.record(store)
            trip.cause(store)
            trip.undo(store)
            trip.compare(store)
    store.server.kill()


def with_a_replica(seeds):
    backup = Store(Ambry(name="backup"))
    store = Store(Ambry(*FLAGS, name="source")).prepare().replicate_to(backup)

    def wait_until_sent():
        until(lambda: all(not line["backlog"] for line in store.admin("GET", "/targets")["targets"]), "all is sent", WAIT_SECONDS)

    for seed in seeds:
        with judged(what := [f"seed {seed} with a replica"]):
            what.append(trip := Trip(seed, store.root, [["Enabled"]]))
            trip.bucket.replicate(backup, sends_deletions=trip.bucket.maybe(0.6))
            trip.bucket.fill(store.callers["user"])
            trip.bucket.configure(store)
            trip.record(store)
            wait_until_sent()
            before = views.contents(backup.root, trip.name)
            assert "a/1" in before["current"], before
            trip.cause(store)
            if trip.bucket.maybe(0.8):
                wait_until_sent()
            trip.undo(store)
            trip.compare(store)
            if trip.accident is accidents.delete_bucket:
                trip.bucket.enable_replication()
            wait_until_sent()
            settles(lambda before=before, trip=trip: trip.differences_at_replica(before, views.contents(backup.root, trip.name)))
    store.server.kill()
    backup.server.kill()


def at_two_sites(seeds):
    east, west = sites = [Store(Ambry(*FLAGS, "--site-listen", f"127.0.0.1:{hold_port()}", name=name)) for name in ("east", "west")]
    west.server.ctl("site", "join", east.server.ctl("site", "add", "west", "--own-name", "east").exits(0).output().strip()).exits(0)
    east.prepare()
    west.count_usage()

    def wait_until_equal():
        until(lambda: all(site.is_followed() for site in sites), "the sites are equal", WAIT_SECONDS)

    for seed in seeds:
        with judged(what := [f"seed {seed} at two sites"]):
            what.append(trip := Trip(seed, east.root))
            trip.bucket.fill(east.callers["user"])
            trip.bucket.configure(east)
            wait_until_equal()
            for site in sites:
                trip.record(site)
            place = east if trip.accident is accidents.delete_bucket else trip.chance.choice(sites)
            trip.cause(place)
            wait_until_equal()
            trip.undo(place)
            wait_until_equal()
            for site in sites:
                settles(lambda site=site, trip=trip: trip.differences(site))
    for site in sites:
        site.server.kill()


def on_minios_drives(seeds):
    """The accidents happen while the copy waits. Some are undone then, and the others after `import free`."""
    with Owner("minio", "d1") as minio:
        trips = [Trip(seed, connect(minio.url, minio.s3.keys), at_minio=True) for seed in seeds]
        for trip in trips:
            trip.bucket.fill()
        missed = MissedKey(minio)
    minio.retire()
    server = Successor("successor", minio, reserve=NO_ROOM)
    server.command += FLAGS
    store = Store(server).prepare()
    until(server.hindrance, "the copy waits")
    missed.delete(store)
    early = trips[::2]
    for trip in trips:
        trip.bucket.s3 = store.root
        trip.bucket.configure(store)
        trip.record(store)
        trip.cause(store)
    for trip in early:
        with judged([f"seed {trip.seed} on MinIO's drives, while the copy waits", trip]):
            trip.undo(store)
            trip.compare(store)
    server.kill()
    server.command[server.command.index(NO_ROOM)] = "1MiB"
    assert not (problems := server.start().settle()), problems
    with judged(["a key of which undo has no copy is named, and the freeing leaves it"]):
        missed.check(store)
    # The freeing leaves the files of a bucket that was deleted here.
    deleted = {trip.name for trip in trips if trip.accident is accidents.delete_bucket}
    server.free().exits(0, 1)
    assert {folder.split("/")[1] for folder in minio.object_folders()} <= deleted, minio.object_folders()
    for trip in trips:
        with judged([f"seed {trip.seed} on MinIO's drives, after the freeing", trip]):
            if trip not in early:
                trip.undo(store)
            trip.compare(store)
    server.kill()


def kind_of(seed):
    return on_one_store if seed % 10 else [on_minios_drives, with_a_replica, at_two_sites][seed // 10 % 3]


# An orderly exit ends the servers.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
for kind in dict.fromkeys(map(kind_of, SEEDS)):
    kind([seed for seed in SEEDS if kind_of(seed) is kind])
