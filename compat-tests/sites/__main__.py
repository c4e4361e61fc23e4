"""The checks of the suite `sites`. Each step builds on the one before."""

import functools
import os
import time

import checks
from checks import IS_SHORT
from client import in_parallel
from link import EAST, WEST, Link
from server import until
from stores import Site, last_warnings
from uploads import make_bucket
from writes import MASTER_KEY, PLAIN, SPECIAL, VERSIONED, Model, assert_read

OBJECTS = int(os.environ.get("COMPAT_OBJECTS", 150 if IS_SHORT else 3000))
CUT_SECONDS_MIN = float(os.environ.get("COMPAT_CUT_SECONDS", 5))
CATCH_UP_SECONDS = 120 + OBJECTS // 50
CUTS = 1 if IS_SHORT else 3
MACHINES = 1 if IS_SHORT else 3

link = Link(round_trip_ms=100)
round_trip_ms = link.round_trip_ms()
east, west = Site("east", EAST[:MACHINES]), Site("west", WEST[:MACHINES])
model = Model()
unfinished = []


def step(function):
    @functools.wraps(function)
    def run():
        assert not unfinished, f"it needs {unfinished[0]}"
        unfinished.append(function.__name__)
        began = time.monotonic()
        try:
            function()
        except Exception:
            print(*(f"    {line}" for line in last_warnings()), sep="\n")
            raise
        print(f"    {time.monotonic() - began:.0f} s")
        unfinished.clear()

    return checks.check(run)


def share(phase):
    """The numbers of the objects of one phase. Cuts are the odd phases."""
    phases = 2 * CUTS + 1
    return range(OBJECTS * phase // phases, OBJECTS * (phase + 1) // phases)


def wait_followed(*sites):
    for site in sites:
        site.wait_followed(CATCH_UP_SECONDS)


def assert_equal(one, other):
    for bucket in (VERSIONED, PLAIN):
        here, there = in_parallel(lambda site, bucket=bucket: list(site.clients[-1].listing(bucket)), (one, other))
        assert here == there, f"{bucket}: {len(here)} and {len(there)} versions; only one site has {list(set(here) ^ set(there))[:3]}"
        model.assert_listed(bucket, here)


def write_on_both_sides_of_the_cut():
    """The sites share a clock here, so the order of the requests is the order of the versions."""
    for bucket in (VERSIONED, PLAIN):
        for number in range(10):
            for site in (east, west) if number % 2 else (west, east):
                model.put(site.clients[number % MACHINES], bucket, f"both/{number}", "contested")
                time.sleep(0.01)
        model.erase(west.clients[0], bucket, "early/erased")
        model.delete(west.clients[1 % MACHINES], bucket, "early/deleted")
        model.rename(west.clients[-1], bucket, "early/renamed", "early/renamed-new")


def write_through_a_cut(number):
    link.cut()
    began = time.monotonic()
    model.write_many((east, west), share(2 * number - 1))
    for site, other in ((east, west), (west, east)):
        key = f"{site.name}/large/{number}"
        model.put_large(site.clients[0], key, ("multipart", "sse-s3", "sse-kms")[number - 1])
        assert_read(site.clients[1 % MACHINES], VERSIONED, key, model.versions[VERSIONED, key][0])
        other.clients[0].send("GET", VERSIONED, key).expect(404)
    if number == min(2, CUTS):
        write_on_both_sides_of_the_cut()
    time.sleep(max(0, began + CUT_SECONDS_MIN - time.monotonic()))
    print(f"    cut {number}: {len(share(2 * number - 1))} objects in {time.monotonic() - began:.0f} s")
    link.heal()


@step
def a_site_joins_another_over_a_round_trip_of_100_ms():
    print(f"    the round trip takes {round_trip_ms:.1f} ms")
    assert 99 <= round_trip_ms < float("inf"), round_trip_ms
    east.wait_ready()
    west.wait_ready()
    east.ctl("kms", "create", MASTER_KEY)
    make_bucket(east.clients[0], VERSIONED, headers={"x-amz-bucket-object-lock-enabled": "true"})
    east.invite(west, "--own-name", east.name)
    wait_followed(east, west)
    make_bucket(west.clients[0], PLAIN)
    for s3 in east.clients + west.clients:
        until(lambda s3=s3: s3.buckets() == [PLAIN, VERSIONED], f"{s3.url} has both buckets")
    for bucket in (VERSIONED, PLAIN):
        for kind in ("erased", "deleted", "renamed"):
            model.put(east.clients[0], bucket, f"early/{kind}", kind)
    wait_followed(east)


@checks.check
def a_write_is_readable_at_the_other_site_at_once():
    assert not unfinished, f"it needs {unfinished[0]}"
    for site, other in ((east, west), (west, east)):
        for turn, kind in enumerate(("small", "sse-s3", "sse-kms", "sse-c") * 2):
            key = f"{site.name}/at-once/{turn}"
            model.put(site.clients[turn % MACHINES], VERSIONED, key, kind)
            assert_read(other.clients[turn % MACHINES], VERSIONED, key, model.versions[VERSIONED, key][0], by_id=turn < 4)


@step
def no_request_fails_on_either_side_of_a_cut():
    model.write_many((east, west), share(0))
    for number in range(1, CUTS + 1):
        write_through_a_cut(number)
        model.write_many((east, west), share(2 * number))


@step
def both_sites_list_exactly_the_written_versions_in_one_order():
    wait_followed(east, west)
    assert_equal(east, west)
    print(f"    {model.count_objects()} objects in {sum(map(len, model.versions.values()))} versions")
    assert model.count_objects() >= OBJECTS


@step
def both_sites_return_the_content_encryption_and_locks():
    for site in (east, west):
        assert model.assert_readable(site) == {*SPECIAL, "small", "contested"}


@step
def site_verify_finds_no_difference():
    east.ctl("site", "verify")
    west.ctl("site", "verify")


@step
def the_runbook_replaces_a_destroyed_primary_site():
    assert west.status()["site"]["primary"] == east.name
    west.ctl("site", "bucket", PLAIN, "--writing-site", east.name)
    east.destroy()
    west.ctl("site", "promote", "--yes")
    west.ctl("site", "remove", east.name, "--yes")
    fresh = Site(east.name, EAST[:1])
    fresh.wait_ready()
    west.invite(fresh)
    wait_followed(west, fresh)
    fresh.ctl("site", "verify")
    assert_equal(west, fresh)
    model.assert_readable(fresh)

    fresh.clients[0].send("PUT", PLAIN, "refused").expect(403)
    fresh.ctl("site", "bucket", PLAIN, "--writing-site", fresh.name)
    model.put(fresh.clients[0], PLAIN, "accepted", "small")
    fresh.ctl("site", "bucket", PLAIN, "--writing-site", "any")
    wait_followed(west, fresh)

    model.write_many((west, fresh), range(OBJECTS, OBJECTS + 200))
    make_bucket(fresh.clients[0], "later")
    wait_followed(west, fresh)
    west.ctl("site", "verify")
    assert_equal(west, fresh)
    assert "later" in west.clients[0].buckets()


checks.run()
