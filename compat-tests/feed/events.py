"""Notifications to each type of target, through an outage of all targets and a kill of the server."""

import json
import os
import re
import statistics
import threading
import time
from collections import defaultdict
from datetime import datetime
from pathlib import Path
from urllib.parse import unquote_plus

import boto3
from botocore.client import Config
from checks import IS_SHORT, check, long_check, refused
from client import in_parallel
from launcher import until
from receivers import Kafka, Mosquitto, Nats, Postgres, Rabbit, Redis, Webhook, parse_lines, start_helper
from sources import mc
from store import Store, create_versioned

OUTAGE_SECONDS = int(os.environ.get("COMPAT_OUTAGE_SECONDS", 2 if IS_SHORT else 15))
REQUESTS_PER_SECOND = 20
KEYS = 37
BUCKET = "load"
EVENTS = ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"]


class Load:
    """One writer, so `changes` has the order of each key."""

    def __init__(self):
        self.changes, self.current, self.failures, self.seconds = [], {}, [], []
        self._stopping, self._thread = threading.Event(), None

    def start(self):
        self._stopping.clear()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def stop(self):
        self._stopping.set()
        self._thread.join()

    def measure(self, seconds):
        """Returns the median and the longest time of the requests in the next seconds, in milliseconds."""
        first = len(self.seconds)
        time.sleep(seconds)
        # Writes that waited for a stopped target would never get this far.
        until(lambda: len(self.seconds) >= first + KEYS, lambda: f"each key is written: {self.failures[:3]}")
        return statistics.median(self.seconds[first:]) * 1000, max(self.seconds[first:]) * 1000

    def change(self):
        number, began = len(self.changes), time.monotonic()
        key = f"folder/key {number % KEYS}"
        deletes = number % 7 == 6
        version = store.s3.send("DELETE" if deletes else "PUT", BUCKET, key, body=b"" if deletes else b"%d" % number).expect().version
        self.seconds.append(time.monotonic() - began)
        self.changes.append((key, version))
        self.current[f"{BUCKET}/{key}"] = None if deletes else version

    def _run(self):
        while not self._stopping.wait(1 / REQUESTS_PER_SECOND):
            try:
                self.change()
            except Exception as error:
                self.failures.append(error)


def records_in(message):
    """Redis's format `access` has the records under "Event", and the others under "Records"."""
    if isinstance(message, list):
        return [record for part in message for record in records_in(part)]
    if not isinstance(message, dict):
        return []
    return [message] if "s3" in message else records_in(message.get("Records") or message.get("Event"))


def changes_in(messages, bucket=BUCKET):
    entities = [record["s3"] for record in records_in(messages)]
    return [(unquote_plus(one["object"]["key"]), one["object"].get("versionId")) for one in entities if one["bucket"]["name"] == bucket]


def by_key(changes):
    versions = defaultdict(list)
    for key, version in changes:
        versions[key].append(version)
    return versions


def wait_for_backlogs():
    until(lambda: not any(backlog for backlog, _ in store.backlogs().values()), lambda: f"no backlog is left: {store.backlogs()}", 90, 0.5)


def assert_delivered():
    """Reports every target that is wrong."""
    def compare(receiver):
        deadline = time.monotonic() + 180
        while (missing := set(load.changes) - set(got := changes_in(receiver.read()))) and time.monotonic() < deadline:
            time.sleep(1)
        print(f"# {receiver.kind}: {len(set(got))} of {len(load.changes)} events, {len(got) - len(set(got))} duplicates")
        if missing:
            return f"{receiver.kind} lacks {len(missing)} events: {store.backlogs()[receiver.kind]}"
        return None if by_key(dict.fromkeys(got)) == by_key(load.changes) else f"{receiver.kind} has another order or other events"

    assert load.changes, "nothing was written"
    faults = [fault for fault in map(compare, receivers) if fault]
    assert not faults, faults


def assert_mirrored():
    wait_for_backlogs()
    wanted = {key: version for key, version in load.current.items() if version}
    for receiver in mirrors:
        found = {key: changes_in(message)[0][1] for key, message in receiver.read_namespace().items()}
        assert found == wanted, f"{receiver.kind} differs in {set(found.items()) ^ set(wanted.items())}"


def notify(bucket, *arns, **rule):
    rules = [{"QueueArn": arn, "Events": EVENTS, **rule} for arn in arns]
    sdk.put_bucket_notification_configuration(Bucket=bucket, NotificationConfiguration={"QueueConfigurations": rules})


def wait_for_message(hook, bucket, count=1):
    def find():
        found = [message for message in hook.read() if changes_in(message, bucket)]
        return found if len(found) >= count else None

    return until(find, f"{count} events of {bucket} arrive")


receivers = in_parallel(lambda kind: kind().start(), [Webhook] if IS_SHORT else [Webhook, Kafka, Rabbit, Nats, Mosquitto, Redis, Postgres])
webhook, mirrors = receivers[0], [one for one in receivers if isinstance(one, Redis | Postgres)]
minio_hook = Webhook(token="the-token").start()
store = Store()
store.variables |= {"MINIO_NOTIFY_WEBHOOK_ENABLE_PRIMARY": "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_PRIMARY": minio_hook.url,
                    "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_PRIMARY": "the-token"}
store.start()
sdk = boto3.client("s3", endpoint_url=store.url, aws_access_key_id=store.s3.keys[0], aws_secret_access_key=store.s3.keys[1],
                   region_name="us-east-1", config=Config(s3={"addressing_style": "path"}))
TARGETS = {one.kind: (one.kind, one.settings) for one in receivers} | {
    f"{one.kind}-keys": (one.kind, one.namespace_settings) for one in mirrors}
load = Load()
figures = {}


@check
def each_type_of_target_takes_a_test_event():
    for name, (kind, settings) in TARGETS.items():
        store.add_target(name, kind, **settings)
    create_versioned(store.s3, BUCKET)
    notify(BUCKET, *(f"arn:minio:sqs::{name}:{kind}" for name, (kind, _) in TARGETS.items()))
    for name in TARGETS:
        store.ctl("target", "test", name).exits(0)


@check
def each_target_gets_the_events_of_a_steady_load_in_order():
    load.start()
    try:
        time.sleep(2)
        figures["before"] = load.measure(4)
    finally:
        load.stop()
    assert_delivered()


@check
def target_list_shows_the_lag_and_the_fault_of_stopped_targets():
    def all_fail():
        lines = store.targets()
        return all(lines[name].get("fault") and lines[name]["backlog"] and lines[name]["lagSeconds"] for name in TARGETS)

    figures["memory"] = [store.memory_mib()]
    load.start()
    try:
        in_parallel(lambda receiver: receiver.stop(), receivers)
        figures["during"] = load.measure(OUTAGE_SECONDS)
        figures["memory"].append(store.memory_mib())
        # A client library may wait for its server until the attempt's time limit.
        until(all_fail, lambda: f"each target has a fault: {store.backlogs()}", 120, 0.5)
        shown = store.ctl("target", "list").exits(0).output()
        print(re.sub(r"(?m)^", "# ", shown.rstrip()))
        assert all(name in shown for name in TARGETS) and "refused" in shown, shown
        lags = {name: line["lagSeconds"] for name, line in store.targets().items() if name in TARGETS}
        assert min(lags.values()) >= OUTAGE_SECONDS // 2, lags
    finally:
        try:
            in_parallel(lambda receiver: receiver.start(), receivers)
            time.sleep(2)
        finally:
            load.stop()


@check
def every_event_arrives_after_the_outage_in_the_order_of_its_key():
    assert_delivered()


@long_check
def redis_and_postgresql_mirror_the_keys_in_the_format_namespace():
    assert_mirrored()


@check
def no_write_failed_during_the_outage():
    for phase in ("before", "during"):
        print(f"# writes {phase} the outage: median {figures[phase][0]:.1f} ms, longest {figures[phase][1]:.0f} ms")
    assert not load.failures, load.failures[:3]


@long_check
def memory_and_the_feed_stay_bounded():
    (before, during), feed = figures["memory"], store.ask("/feed")
    print(f"# anonymous memory: {before} MiB before, {during} MiB after {OUTAGE_SECONDS} s of outage, {store.memory_mib()} MiB now")
    print(f"# the feed: {feed['records']} records in {feed['storedBytes']} bytes, for {len(load.changes)} changes")
    assert during < before + 128
    assert feed["records"] < len(load.changes) + 200 and feed["storedBytes"] < 1024 * feed["records"]


@check
def a_backlog_survives_a_kill_of_the_server():
    stopped = [webhook, *mirrors]
    in_parallel(lambda receiver: receiver.stop(), stopped)
    try:
        for _ in range(150):
            load.change()
        assert store.targets()["webhook"]["backlog"] >= 150
        store.kill()
        store.start()
    finally:
        in_parallel(lambda receiver: receiver.start(), stopped)
    assert_delivered()
    assert_mirrored()


@check
def feed_tail_has_each_change_once():
    lines = parse_lines(store.ctl("feed", "tail", "--cursor", "oldest", "--no-follow", "--json").exits(0).output())
    changes = [(line["key"], line["versionId"]) for line in lines if line.get("bucket") == BUCKET and line["kind"] != "bucket"]
    assert by_key(changes) == by_key(load.changes)


@check
def replay_sends_the_events_again():
    before = len(webhook.read())
    store.ctl("target", "replay", "webhook", "--since", f"{10 + OUTAGE_SECONDS // 60}m").exits(0)
    until(lambda: set(changes_in(webhook.read()[before:])) == set(load.changes), "all events arrive again", pause=0.5)
    assert by_key(dict.fromkeys(changes_in(webhook.read()[before:]))) == by_key(load.changes)


@check
def a_configuration_from_boto3_sends_the_test_event_of_aws():
    create_versioned(store.s3, "aws")
    refused("InvalidArgument", lambda: notify("aws", "arn:aws:sqs:us-east-1:000000000000:unknown"))
    rule = {"Id": "pictures", "Filter": {"Key": {"FilterRules": [{"Name": "suffix", "Value": ".jpg"}]}}}
    notify("aws", "arn:aws:sqs:us-east-1:000000000000:webhook", **rule)
    [test] = [message for message in webhook.read() if message.get("Bucket") == "aws"]
    assert list(test) == ["Service", "Event", "Time", "Bucket", "RequestId", "HostId"], test
    assert (test["Service"], test["Event"]) == ("Amazon S3", "s3:TestEvent"), test
    [stored] = sdk.get_bucket_notification_configuration(Bucket="aws")["QueueConfigurations"]
    assert (stored["Id"], stored["Events"]) == ("pictures", EVENTS), stored


@check
def the_message_has_the_fields_of_aws():
    sdk.put_object(Bucket="aws", Key="filtered.txt", Body=b"")
    put = sdk.put_object(Bucket="aws", Key="a folder/é+1.jpg", Body=b"picture")
    delete = sdk.delete_object(Bucket="aws", Key="a folder/é+1.jpg")
    expected = [("ObjectCreated:Put", put, {"size": 7, "eTag": put["ETag"].strip('"')}),
                ("ObjectRemoved:DeleteMarkerCreated", delete, {"eTag": "d41d8cd98f00b204e9800998ecf8427e"})]
    owner, sequencers = sdk.get_bucket_acl(Bucket="aws")["Owner"]["ID"], []
    for message, (name, response, content) in zip(wait_for_message(webhook, "aws", 2), expected, strict=True):
        record, headers = message["Records"][0], response["ResponseMetadata"]["HTTPHeaders"]
        when, principal, sequencer = record["eventTime"], record["userIdentity"]["principalId"], record["s3"]["object"]["sequencer"]
        assert re.fullmatch(r"[-\d]{10}T[:\d]{8}\.\d{3}Z", when), when
        assert abs(datetime.fromisoformat(when.replace("Z", "+00:00")).timestamp() - time.time()) < 60, when
        assert re.fullmatch(r"AWS:.+", principal) and re.fullmatch(r"[0-9A-F]{16}", sequencer), record
        assert message == {"Records": [{
            "eventVersion": "2.1", "eventSource": "aws:s3", "awsRegion": "us-east-1", "eventTime": when, "eventName": name,
            "userIdentity": {"principalId": principal},
            "requestParameters": {"sourceIPAddress": "127.0.0.1"},
            "responseElements": {header: headers[header] for header in ("x-amz-request-id", "x-amz-id-2")},
            "s3": {
                "s3SchemaVersion": "1.0", "configurationId": "pictures",
                "bucket": {"name": "aws", "ownerIdentity": {"principalId": owner}, "arn": "arn:aws:s3:::aws"},
                "object": {"key": "a+folder/%C3%A9%2B1.jpg", **content, "versionId": response["VersionId"], "sequencer": sequencer},
            }}]}, (message, headers, owner)
        sequencers.append(sequencer)
    assert sequencers[0] < sequencers[1], sequencers


@check
def a_rejected_event_goes_to_the_dead_letter_bucket():
    bucket = "ambry-dead-letters"
    sdk.put_object(Bucket="aws", Key="rejected.jpg", Body=b"")
    [letter] = until(lambda: bucket in store.s3.buckets() and list(store.s3.listing(bucket, "v2")), "the event is stored")
    stored = store.s3.send("GET", bucket, letter.key).expect()
    assert letter.key.startswith("webhook/") and "400" in stored.headers["x-amz-meta-reason"], (letter, stored.headers)
    assert changes_in(json.loads(stored.body), "aws")[0][0] == "rejected.jpg"
    sdk.put_object(Bucket="aws", Key="later.jpg", Body=b"")
    wait_for_message(webhook, "aws", 3)


@check
def a_put_under_suspended_versioning_names_no_version():
    sdk.put_bucket_versioning(Bucket="aws", VersioningConfiguration={"Status": "Suspended"})
    sdk.put_object(Bucket="aws", Key="suspended.jpg", Body=b"")
    entity = wait_for_message(webhook, "aws", 4)[-1]["Records"][0]["s3"]["object"]
    assert entity["key"] == "suspended.jpg" and "versionId" not in entity, entity


@check
def a_refusal_names_every_unknown_queue():
    arns = {event: f"arn:aws:sqs:us-east-1:000000000000:no-{event}" for event in ("Created", "Removed")}
    rules = "".join(f"<QueueConfiguration><Queue>{arn}</Queue><Event>s3:Object{event}:*</Event></QueueConfiguration>"
                    for event, arn in arns.items())
    error = store.s3.put_document("aws", "notification", f"<NotificationConfiguration>{rules}</NotificationConfiguration>").expect(400)
    assert [error.xml().findtext(f"ArgumentName{number}") for number in (1, 2)] == list(arns.values()), error


@check
def mc_event_uses_a_target_from_the_variables_of_minio():
    arn = "arn:minio:sqs::PRIMARY:webhook"
    store.s3.send("PUT", "photos").expect()
    mc(store, f"event add s3/photos {arn} --event put,delete --prefix in/")
    assert [rule["arn"] for rule in mc(store, "event ls s3/photos")] == [arn]
    store.s3.send("PUT", "photos", "out/a").expect()
    store.s3.send("PUT", "photos", "in/a b", body=b"a", headers={"content-type": "text/plain", "x-amz-meta-color": "red"}).expect()
    [message] = wait_for_message(minio_hook, "photos")
    [record] = message["Records"]
    assert (message["EventName"], message["Key"], record["eventSource"]) == ("s3:ObjectCreated:Put", "photos/in/a b", "minio:s3"), message
    entity = record["s3"]["object"]
    assert (entity["key"], entity["contentType"], entity["userMetadata"]["X-Amz-Meta-Color"]) == ("in%2Fa+b", "text/plain", "red"), entity
    mc(store, f"event rm s3/photos {arn} --event put,delete --prefix in/")
    assert mc(store, "event ls s3/photos") == []
    store.s3.send("PUT", "photos", "in/late").expect()
    wait_for_backlogs()
    assert len(changes_in(minio_hook.read(), "photos")) == 1


@check
def mc_watch_prints_puts_and_deletes():
    def shows(method, name):
        store.s3.send(method, "watched", "a b").expect()
        lines = parse_lines(output.read_text().rpartition("\n")[0])
        return any(line.get("events", {}).get("type") == name and line["events"]["path"].endswith("watched/a b") for line in lines)

    create_versioned(store.s3, "watched")
    output, host = Path("watch.out"), store.url.replace("//", f"//{':'.join(store.s3.keys)}@")
    with output.open("w") as file:
        watch = start_helper("env", f"MC_HOST_s3={host}", "mc", "--json", "watch", "s3/watched", output=file)
    try:
        until(lambda: shows("PUT", "s3:ObjectCreated:Put"), lambda: f"mc prints a put: {output.read_text()[-500:]}", pause=0.3)
        until(lambda: shows("DELETE", "s3:ObjectRemoved:DeleteMarkerCreated"), "mc prints a delete", pause=0.3)
    finally:
        watch.kill()


@check
def every_request_to_a_webhook_had_its_signature_or_token():
    assert webhook.read() and (webhook.unauthorized, minio_hook.unauthorized) == (0, 0)


@check
def target_remove_drops_a_target():
    name = "webhook" if IS_SHORT else "kafka"
    notify(BUCKET)
    notify("aws")
    store.ctl("target", "remove", name).exits(0)
    until(lambda: name not in store.targets(), "the target is gone")
