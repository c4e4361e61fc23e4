"""Items that a target rejects, outages that look the same, and versions that must wait for their copy."""

import itertools
import json
import os
import time

from checks import IS_SHORT, check
from client import in_parallel
from faulty import HANG, RESET, Faulty
from launcher import until
from ports import hold_port
from replicas import count_versions, list_versions
from sources import Minio
from store import Store, create_versioned

PARTS = os.environ.get("COMPAT_PARTS", "webhook minio skip" + ("" if IS_SHORT else " events run versions existing waits")).split()
ITEMS = int(os.environ.get("COMPAT_OBJECTS", 300 if IS_SHORT else 10_000))
FAULTS = [500, 403, RESET, 400, 401, 404, 429, 502, 503]
SHORT_DAY = ["--lifecycle-day", "1s"]

# Without it, an item is set aside after a minute.
QUICK = {"attempts": 3}

store, minio = in_parallel(lambda server: server.start(), [Store(*SHORT_DAY), Minio()])


def part(name):
    return check if name in PARTS else lambda function: function


def put(bucket, *keys, body=b"x", at=store):
    in_parallel(lambda key: at.s3.send("PUT", bucket, key, body=body).expect(), keys, 16)


def numbered(prefix, count):
    return [f"{prefix}{number:05}" for number in range(count)]


def hook_for(*buckets, **settings):
    """The target has the name of the first bucket, here and in `copy_for`."""
    hook = Faulty()
    store.add_target(buckets[0], "webhook", endpoint=hook.url, **settings)
    for bucket in buckets:
        store.s3.send("PUT", bucket).expect()
        store.s3.put_document(bucket, "notification", (
            f"<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::{buckets[0]}:webhook</Queue>"
            "<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>")).expect()
    return hook


def copy_for(*buckets, at=store, **settings):
    proxy = Faulty(minio)
    at.add_target(buckets[0], "s3", endpoint=proxy.url, access_key=minio.s3.keys[0], secret_key=minio.s3.keys[1], **settings)
    for bucket in buckets:
        for s3, name in ((at.s3, bucket), (minio.s3, f"{bucket}-copy")):
            if name not in s3.buckets():
                create_versioned(s3, name)
        at.s3.put_document(bucket, "replication", (
            f"<ReplicationConfiguration><Role>arn:aws:iam::000000000000:role/{buckets[0]}</Role><Rule><Status>Enabled</Status><Filter/>"
            "<DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>"
            "<ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>"
            f"<Destination><Bucket>arn:aws:s3:::{bucket}-copy</Bucket></Destination></Rule></ReplicationConfiguration>")).expect()
    return proxy


def expire_all(bucket, at=store):
    at.s3.put_document(bucket, "lifecycle", (
        "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration>"
        "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>"
    )).expect()


def history(s3, bucket):
    return {key: [entry.is_marker or entry.etag for entry in entries] for key, entries in list_versions(s3, bucket).items()}


def items(target):
    return store.ctl("target", "items", target, "--json").exits(0, 1).json()["items"]


def wait_for_target(name, **wanted):
    until(lambda: wanted.items() <= store.targets()[name].items(), lambda: f"{wanted}: {store.targets()[name]}", pause=0.3)


def wait_for_counts(bucket, **wanted):
    def counts():
        return store.ask(f"/buckets/{bucket}/replication")

    until(lambda: wanted.items() <= counts().items(), lambda: f"{wanted}: {str(counts())[:500]}", pause=0.5)


def wait_for_names(hook, names):
    until(lambda: names <= hook.names(), lambda: f"all arrive: {len(names & hook.names())} of {len(names)}", pause=0.3)


@part("webhook")
def a_webhook_that_rejects_one_in_a_hundred_gets_all_others():
    hook, keys = hook_for("events", **QUICK if IS_SHORT else {"timeout": 5}), numbered("k", ITEMS)
    bad = dict(zip(keys[::100], itertools.cycle([*FAULTS, HANG]), strict=False))
    hook.fault, began = lambda name, _: bad.get(name.partition("/")[2]), time.monotonic()
    put("events", *keys)
    written = time.monotonic()
    wait_for_names(hook, {f"events/{key}" for key in keys if key not in bad})
    arrived = time.monotonic()
    wait_for_target("events", backlog=0, setAside=len(bad))
    print(f"# {len(hook.taken)} of {ITEMS} events arrived by {arrived - written:.1f} s after {written - began:.1f} s of writes; "
          f"{len(bad)} were set aside after {time.monotonic() - written:.0f} s and {hook.refused.total()} attempts")
    assert sorted(item["key"] for item in items("events")) == sorted(bad)
    hook.fault = lambda *_: None
    store.ctl("target", "retry", "events").exits(0)
    assert len(hook.names()) == ITEMS and not store.targets()["events"]["setAside"]


@part("skip")
def a_skip_holds_however_soon_it_follows_the_refusal():
    def skip_after(refusals):
        name = f"skipped-{refusals}"
        hook = hook_for(name)
        hook.fault = lambda _, body: b"ObjectCreated" in body and 422
        put(name, "bad")
        until(lambda: hook.refused.total() >= refusals, "the event is refused", pause=0.02)
        # Without ambryctl, whose start gives the worker time to store its queue.
        page = store.ask(f"/targets/{name}/skip", "POST", {"bucket": name, "key": "bad"})
        assert {item["state"] for item in json.loads(page)["items"]} == {"skipped"}, page
        attempts = hook.refused.total()
        # A key's events keep their order, so the skipped one would come first.
        store.s3.send("DELETE", name, "bad").expect()
        wait_for_names(hook, {f"{name}/bad"})
        wait_for_target(name, backlog=0)
        assert hook.refused.total() == attempts and not items(name), (refusals, hook.refused, items(name))

    list(in_parallel(skip_after, [1, 3] if IS_SHORT else [1, 2, 3, 4, 5]))


@part("minio")
def minio_that_rejects_one_in_a_hundred_gets_all_others():
    # MinIO itself refuses a name with two slashes, and the proxy refuses the other half.
    keys = [f"{key}//x" if at % 200 == 100 else key for at, key in enumerate(numbered("k", ITEMS))]
    proxy, bad = copy_for("objects", **QUICK if IS_SHORT else {}), keys[::100]
    faults = dict(zip(keys[::200], itertools.cycle(FAULTS), strict=False))
    proxy.fault, began = lambda name, _: faults.get(name.partition("/")[2]), time.monotonic()
    put("objects", *keys)
    written = time.monotonic()
    wait_for_counts("objects", completed=ITEMS - len(bad))
    arrived = time.monotonic()
    wait_for_counts("objects", failed=len(bad))
    print(f"# {ITEMS - len(bad)} of {ITEMS} versions arrived by {arrived - written:.1f} s after {written - began:.1f} s of writes; "
          f"{len(bad)} were set aside after {time.monotonic() - written:.0f} s")
    assert history(minio.s3, "objects-copy") == {key: one for key, one in history(store.s3, "objects").items() if key not in bad}
    assert sorted(item["key"] for item in items("objects")) == bad


@part("events")
def an_outage_with_any_answer_loses_no_event_and_keeps_the_order_through_a_kill():
    hooks = {f"away-{fault}": (hook_for(f"away-{fault}", **QUICK), fault) for fault in (400, 401, 403, 404, 500, RESET)}
    for bucket, (hook, fault) in hooks.items():
        hook.fault = lambda *_, fault=fault: fault
        for size in (1, 2, 3):
            put(bucket, *numbered("k", 20), body=b"x" * size)
    time.sleep(8)
    assert all(backlog >= 60 and fault for name, (backlog, fault) in store.backlogs().items() if name in hooks), store.backlogs()
    store.kill()
    store.start()
    time.sleep(4)
    for hook, _ in hooks.values():
        hook.fault = lambda *_: None
    for bucket, (hook, _) in hooks.items():
        wait_for_target(bucket, backlog=0, retrying=0, setAside=0)
        assert [event["s3"]["object"]["size"] for _, event in sorted(hook.taken, key=lambda pair: pair[0])] == [1, 2, 3] * 20, bucket


@part("events")
def an_event_keeps_its_place_through_a_kill_and_no_other_is_sent_again():
    hook = hook_for("placed", attempts=1000)
    hook.fault = lambda name, body: name == "placed/bad" and b"ObjectCreated" in body and 500
    put("placed", "bad")
    store.s3.send("DELETE", "placed", "bad").expect()
    put("placed", *numbered("k", 50))
    until(lambda: len(hook.taken) == 50, "the others arrive")
    wait_for_target("placed", backlog=2, retrying=1)
    until(lambda: "placed/bad" in store.log.read_text(), "the log names the key")
    store.kill()
    hook.fault = lambda *_: None
    store.start()
    wait_for_target("placed", backlog=0)
    assert [event["eventName"] for _, event in hook.taken[50:]] == ["s3:ObjectCreated:Put", "s3:ObjectRemoved:Delete"]


@part("events")
def a_hundred_events_that_hang_hold_up_no_other():
    hook = hook_for("hanging", timeout=3600)
    hook.fault = lambda name, _: "/bad" in name and HANG
    put("hanging", *numbered("bad", 100))
    put("hanging", *numbered("k", 20))
    until(lambda: len(hook.taken) == 20, "the others arrive")
    assert "is dropped" in store.ctl("target", "remove", "hanging").exits(0).output()


@part("events")
def an_overloaded_webhook_gets_every_event():
    hook, turns = hook_for("busy"), itertools.count()
    hook.fault = lambda *_: next(turns) % 3 and 429
    put("busy", *numbered("k", 200))
    wait_for_names(hook, set(numbered("busy/k", 200)))


@part("events")
def a_rejected_purge_is_named_and_retried():
    cache = Faulty()
    cache.fault = lambda name, _: name == "bad page" and 500
    store.add_target("cache", "purge", endpoint=cache.url, buckets="pages", **QUICK)
    store.s3.send("PUT", "pages").expect()
    put("pages", "bad page")
    until(lambda: cache.refused, "the purge fails")
    put("pages", *numbered("k", 20))
    wait_for_target("cache", backlog=0, setAside=1)
    assert len(cache.names()) == 20
    assert [(item["key"], item["cause"]) for item in items("cache")] == [("bad page", "the cache answered 500")]
    cache.fault = lambda *_: None
    store.ctl("target", "retry", "cache").exits(0)
    assert "bad page" in cache.names()


@part("run")
def more_rejected_events_in_a_row_than_the_queues_hold_block_no_later_one():
    hook, before = hook_for("bad-run", "good-run"), store.memory_mib()
    hook.fault = lambda name, _: name.startswith("bad") and 500
    put("bad-run", *numbered("k", 24_000))
    began = time.monotonic()
    put("good-run", *numbered("k", 20))
    wait_for_names(hook, set(numbered("good-run/k", 20)))
    print(f"# they arrived after {time.monotonic() - began:.0f} s; memory grew from {before} to {store.memory_mib()} MiB")
    store.ctl("target", "remove", "bad-run").exits(0)


@part("versions")
def an_outage_with_any_answer_loses_no_version_and_no_marker():
    proxies = {f"down-{fault}": (copy_for(f"down-{fault}", **QUICK), fault) for fault in (400, 401, 403, 404, 500)}
    for bucket, (proxy, fault) in proxies.items():
        put(bucket, "deleted")
        wait_for_counts(bucket, completed=1)
        proxy.fault = lambda *_, fault=fault: fault
        store.s3.send("DELETE", bucket, "deleted").expect()
        for size in (1, 2, 3):
            put(bucket, *numbered("k", 10), body=b"x" * size)
    time.sleep(8)
    for proxy, _ in proxies.values():
        proxy.fault = lambda *_: None
    for bucket in proxies:
        wait_for_counts(bucket, completed=32)
        assert history(minio.s3, f"{bucket}-copy") == history(store.s3, bucket), bucket
        wait_for_target(bucket, backlog=0, retrying=0, setAside=0)


@part("versions")
def a_destination_that_is_gone_holds_up_no_other_and_gets_everything_when_it_is_back():
    copy_for("gone", "stays")
    minio.s3.send("DELETE", "gone-copy").expect()
    for size in (1, 2):
        put("gone", *numbered("k", 20), body=b"x" * size)
    wait_for_target("gone", setAside=20)
    put("stays", *numbered("k", 20))
    wait_for_counts("stays", completed=20)
    wait_for_counts("gone", failed=40)
    wait_for_target("gone", backlog=0)
    create_versioned(minio.s3, "gone-copy")
    put("gone", "k00000", body=b"third")
    wait_for_counts("gone", completed=41)
    assert history(minio.s3, "gone-copy") == history(store.s3, "gone")
    wait_for_target("gone", setAside=0)


@part("versions")
def a_rejected_version_lets_the_next_pass_never_hides_it_and_expires_only_after_a_skip():
    proxy = copy_for("single", **QUICK)
    proxy.fault = lambda _, body: body == b"bad" and 503
    put("single", "key", body=b"bad")
    put("single", "key", body=b"good")
    wait_for_counts("single", completed=1, failed=1)
    expire_all("single")
    wait_for_counts("single", completed=0, failed=1)
    proxy.fault = lambda *_: None
    store.ctl("target", "retry", "single").exits(1)
    time.sleep(4)
    assert minio.s3.send("GET", "single-copy", "key").body == b"good"
    store.ctl("target", "skip", "single", "--bucket", "single", "--key", "key").exits(0)
    until(lambda: not history(store.s3, "single"), "the version expires")
    wait_for_target("single", setAside=0)


@part("versions")
def a_retry_sends_a_passed_version_and_then_the_newest_again():
    proxy = copy_for("passed", **QUICK)
    proxy.fault = lambda _, body: body == b"bad" and 503
    put("passed", "key", "deleted", body=b"bad")
    put("passed", "key", "other", body=b"good")
    store.s3.send("DELETE", "passed", "deleted").expect()
    until(lambda: str(items("passed")).count("a newer version") == 2, lambda: f"both are passed: {items('passed')}", pause=1)
    proxy.fault = lambda *_: None
    store.ctl("target", "retry", "passed").exits(0)
    wait_for_counts("passed", pending=0, failed=0)
    sizes = [(entry.key, entry.size) for entry in minio.s3.listing("passed-copy")]
    assert sizes == [("deleted", 0), ("deleted", 3), ("key", 4), ("key", 3), ("key", 4), ("other", 4)], sizes


@part("existing")
def existing_objects_arrive_behind_a_run_of_rejected_ones():
    create_versioned(store.s3, "existing")
    put("existing", *numbered("a//", 4500), *numbered("k", 20))
    copy_for("existing")
    wait_for_counts("existing", completed=20, failed=4500)
    store.s3.send("DELETE", "existing", query={"replication": ""}).expect()
    wait_for_counts("existing", uncovered=4500)


def assert_expiry_waits(bucket, primary, sender):
    proxy = copy_for(bucket, at=sender)
    proxy.fault = lambda name, _: "/held" in name and 503
    put(bucket, "held", "held-deleted", "sent", at=primary)
    put(bucket, "held", body=b"second", at=primary)
    primary.s3.send("DELETE", bucket, "held-deleted").expect()
    written = history(primary.s3, bucket)
    expire_all(bucket, at=primary)
    until(lambda: "sent" not in history(primary.s3, bucket), "the replicated key expires")
    assert history(primary.s3, bucket) == {key: one for key, one in written.items() if key != "sent"}
    proxy.fault = lambda *_: None
    until(lambda: not history(primary.s3, bucket), "all keys expire")
    assert history(minio.s3, f"{bucket}-copy") == written


@part("waits")
def lifecycle_waits_for_the_copies():
    assert_expiry_waits("expiring", store, store)


@part("waits")
def lifecycle_waits_for_the_copies_of_another_site():
    east, west = (Store(*SHORT_DAY, "--site-listen", f"127.0.0.1:{hold_port()}", name=name) for name in ("east", "west"))
    with east, west:
        invitation = west.folder.with_name("invitation")
        invitation.write_text(east.ctl("site", "add", "west", "--own-name", "east").exits(0).output())
        create_versioned(east.s3, "shared")
        west.ctl("site", "join", f"@{invitation}").exits(0)
        until(lambda: west.s3.send("GET", "shared").ok, "the bucket arrives")
        assert_expiry_waits("shared", east, west)


@part("waits")
def imported_versions_all_arrive_in_their_order():
    create_versioned(minio.s3, "imported")
    for size in range(8):
        put("imported", *numbered("k", 5), body=b"x" * size, at=minio)
    copy_for("imported")
    store.run_import(minio, "--bucket", "imported")
    wait_for_counts("imported", completed=count_versions(list_versions(minio.s3, "imported")))
    assert history(minio.s3, "imported-copy") == history(minio.s3, "imported")


@part("waits")
def the_status_warns_of_a_destination_without_versioning_and_of_a_removed_target():
    minio.s3.send("PUT", "plain-copy").expect()
    copy_for("plain")
    assert "keeps no history" in store.ctl("replication", "status", "plain").exits(0).output()
    store.ctl("target", "remove", "plain").exits(0)
    assert "is not defined" in store.ctl("replication", "status", "plain").exits(0).output()
