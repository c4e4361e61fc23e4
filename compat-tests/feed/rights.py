"""Work that the store does for a user has that user's rights. The targets lead back to the store's other buckets."""

import json
import os
import uuid

import boto3
from checks import check, long_check
from client import tagging
from launcher import until
from outside import store
from ports import hold_port
from receivers import Webhook
from sources import mc
from store import Store, create_versioned

MARK, STATUS = {"x-ambry-replica": "1"}, "x-amz-replication-status"
USE_TARGETS = {"Effect": "Allow", "Action": "admin:SetBucketTarget"}
# The programs of 0.3.0, whose rules have no author.
RELEASE = os.environ.get("AMBRY_TEST_RELEASE_3")
root = store.s3


def statement(action, *resources, effect="Allow", field="Resource", **conditions):
    return {"Effect": effect, "Action": action, field: [f"arn:aws:s3:::{one}" for one in resources]} | (
        {"Condition": conditions} if conditions else {})


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def grant(name, *statements, server=store):
    server.s3.send("PUT", "minio", "admin/v3/add-canned-policy", {"name": name}, policy(*statements).encode()).expect()


def add_user(name, *statements, server=store):
    grant(name, *statements, server=server)
    mc(server, f"admin user add s3 {name} a-password")
    mc(server, f"admin policy attach s3 {name} --user {name}")
    return server.s3.with_keys((name, "a-password"))


def connect(name, s3, server=store, **settings):
    server.add_target(name, "s3", endpoint=s3.url, access_key=s3.keys[0], secret_key=s3.keys[1], **settings)


def replicate(s3, bucket, *destinations, target="backup", prefix="", status="Enabled"):
    rules = "".join(
        f"<Rule><Status>{status}</Status><Prefix>{prefix}</Prefix><Destination><Bucket>arn:aws:s3:::{one}</Bucket></Destination></Rule>"
        for one in destinations)
    return s3.put_document(bucket, "replication", f"<ReplicationConfiguration><Role>{target}</Role>{rules}</ReplicationConfiguration>")


def create(*buckets, s3=root):
    for bucket in buckets:
        create_versioned(s3, bucket)


def warnings(bucket, server=store):
    return " ".join(server.ask(f"/buckets/{bucket}/replication").get("warnings") or [])


def wait_for(status, bucket, key, s3=root):
    until(lambda: s3.send("HEAD", bucket, key).headers.get(STATUS) == status, f"{bucket}/{key} is {status}", 20)


def service(name, keys=root.keys, token=None):
    return boto3.client(name, "us-east-1", endpoint_url=store.url, aws_access_key_id=keys[0], aws_secret_access_key=keys[1],
                        aws_session_token=token)


def assert_no_echo(left, right):
    """A key's versions are sent in order, so an echo would arrive before the next write has."""
    key = uuid.uuid4().hex
    for s3, bucket in (left, right, left):
        s3.send("DELETE", bucket, key).expect()
        s3.send("PUT", bucket, key, body=b"x").expect()
        s3.put_document(bucket, "tagging", tagging({"a": "b"}), key).expect()
        wait_for("COMPLETED", bucket, key, s3)
    assert [len(list(s3.listing(bucket, prefix=key))) for s3, bucket in (left, right)] == [6, 5]


OWN = statement("s3:*", "own/*")
create("own", "own-copy", "payroll", "payroll-copy")
connect("backup", root, accounts="*")
replicate(root, "payroll", "payroll-copy").expect()
ann = add_user("ann", OWN)


@check
def a_user_of_one_bucket_cannot_write_with_the_keys_of_a_target():
    assert b"iam:PassRole" in replicate(ann, "own", "payroll-copy").expect(403).body
    replicate(ann, "own", "no-such-bucket", status="Disabled").expect(403)
    grant("ann", OWN, USE_TARGETS | {"Condition": {"StringEquals": {"ambry:Target": "backup", "ambry:DestinationBucket": "own-copy"}}})
    replicate(ann, "own", "own-copy", "payroll-copy").expect(403)
    replicate(ann, "own", "own-copy").expect()


@check
def a_rule_outlives_its_right_and_the_status_names_it():
    grant("ann", OWN, USE_TARGETS)
    replicate(ann, "own", "own-copy").expect()
    assert not warnings("own")
    grant("ann", OWN)
    for s3 in (ann, root):
        replicate(s3, "own", "own-copy").expect()
    assert "user/ann, which now lacks iam:PassRole" in warnings("own")
    ann.send("PUT", "own", "later").expect()
    wait_for("COMPLETED", "own", "later")
    until(lambda: store.targets()["backup"].get("deniedRules"), "the target names the rule", 20)
    assert "replication confirm own" in store.ctl("status").exits(1).output()
    store.ctl("replication", "confirm", "own").exits(0)
    assert not warnings("own") and not store.targets()["backup"].get("deniedRules")
    replicate(ann, "own", "own-copy", status="Disabled").expect()
    replicate(ann, "own", "own-copy").expect(403)


@check
def a_rule_sends_nothing_that_its_author_may_not_read():
    root.send("DELETE", "own", query={"replication": ""}).expect()
    denial = statement("s3:GetObject*", "own/hr/*", effect="Deny")
    grant("ann", OWN, USE_TARGETS, denial)
    assert b"own/hr/*" in replicate(ann, "own", "own-copy").expect(403).body
    replicate(ann, "own", "own-copy", prefix="public/").expect()
    grant("ann", OWN, USE_TARGETS)
    # A denial for everybody also stops the copier.
    for principal, status in (("arn:aws:iam::000000000000:user/ann", 403), ("*", 200)):
        root.put_document("own", "policy", policy(denial | {"Principal": {"AWS": principal}})).expect()
        replicate(ann, "own", "own-copy").expect(status)
    root.send("DELETE", "own", query={"policy": ""}).expect()


@check
def a_writer_cannot_skip_events_or_the_backup():
    hook = Webhook().start()
    store.add_target("watcher", "webhook", **hook.settings)
    create("unsent")
    replicate(root, "own", "own-copy").expect()
    grant("ann", OWN, statement("s3:*", "unsent/in/*"), statement("s3:Replicate*", "own/replicas/*"))
    ann.put_document("own", "policy", policy(statement("s3:ReplicateObject", "own/*") | {"Principal": "*"})).expect()
    for bucket in ("own", "unsent"):
        root.put_document(bucket, "notification", (
            "<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::watcher:webhook</Queue>"
            "<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")).expect()
    for path, headers in (("own/replicas/a", MARK), ("own/a", MARK), ("own/b", {STATUS: "REPLICA"}), ("unsent/in/a", MARK)):
        ann.send("PUT", *path.split("/", 1), headers=headers).expect()
    for path, status in (("own/a", "COMPLETED"), ("own/b", "COMPLETED"), ("own/replicas/a", "REPLICA"), ("unsent/in/a", "REPLICA")):
        wait_for(status, *path.split("/", 1))
    until(lambda: {one["Key"] for one in hook.read()} == {"own/a", "own/b", "unsent/in/a"}, "the events arrive", 20)


@check
def a_writer_cannot_set_the_time_of_a_version():
    ann.send("PUT", "own", "old", {"versionId": uuid.uuid4()}, headers={
        "x-minio-source-replication-request": "true", "x-minio-source-mtime": "2020-01-01T00:00:00Z"}).expect(403)


@check
def buckets_that_replicate_to_each_other_take_only_the_marks_of_replicators():
    create("left", "right")
    grant("ann", statement(["s3:*", "s3:Replicate*"], "left/*", "right/*"))
    connect("as-ann", ann)
    replicate(root, "left", "right", target="as-ann").expect()
    replicate(root, "right", "left", target="as-ann").expect()
    assert_no_echo((root, "left"), (root, "right"))
    grant("ann", statement("s3:*", "left/*"))
    ann.send("PUT", "left", "hidden", headers=MARK).expect(403)


@check
def keys_with_a_mere_wildcard_replicate_in_both_directions_but_cannot_make_up_a_mark():
    create("east", "west")
    grant("ann", statement("s3:*", "east", "east/*", "west", "west/*"))
    connect("wildcard", ann)
    replicate(root, "east", "west", target="wildcard").expect()
    replicate(root, "west", "east", target="wildcard").expect()
    assert_no_echo((root, "east"), (root, "west"))
    ann.send("PUT", "east", "hidden", headers={"x-ambry-replica": f"wildcard/{uuid.uuid4().hex}"}).expect(403)


@check
def a_rule_into_a_bucket_without_object_lock_gets_a_warning():
    create_versioned(root, "held", locks=True)
    create("unheld")
    replicate(root, "held", "unheld").expect()
    until(lambda: "Locked versions of held cannot arrive" in store.log.read_text(), "the log has the warning")


@check
def a_stream_obeys_a_condition_on_its_prefix():
    grant("ann", statement("s3:*", "own", StringNotLike={"s3:prefix": "hr/*"}))
    for prefix, status in (("hr/", 403), ("public/", 200)):
        ann.send("GET", "own", query={"events": "feed", "follow": "false", "prefix": prefix}).expect(status)


@check
def the_stream_of_all_buckets_has_only_the_allowed_ones():
    grant("ann", statement("s3:*", "payroll", "payroll/*", field="NotResource"))
    root.send("PUT", "payroll", "watched").expect()
    wait_for("COMPLETED", "payroll", "watched")
    buckets = []
    for line in ann.lines({"events": "s3:ObjectCreated:*", "cursor": "oldest", "prefix": "watched", "ping": 1}):
        buckets += [record["s3"]["bucket"]["name"] for record in json.loads(line)["Records"] or []]
        if buckets[-1:] == ["own"]:
            break
        root.send("PUT", "own", "watched").expect()
    assert "payroll" not in buckets, buckets


@long_check
def users_and_roles_of_iam_pass_a_target_like_a_role():
    iam = service("iam")
    create("of-iam")
    own = statement("s3:*", "of-iam", "of-iam/*")
    passing = {"Effect": "Allow", "Action": "iam:PassRole", "Resource": "arn:aws:iam::000000000000:role/backup"}
    arn = iam.create_user(UserName="bob")["User"]["Arn"]
    key = iam.create_access_key(UserName="bob")["AccessKey"]
    bob = root.with_keys((key["AccessKeyId"], key["SecretAccessKey"]))
    for statements, status in (([own], 403), ([{"Effect": "Allow", "NotAction": "iam:*", "Resource": "*"}], 403), ([own, passing], 200)):
        iam.put_user_policy(UserName="bob", PolicyName="p", PolicyDocument=policy(*statements))
        replicate(bob, "of-iam", "own-copy").expect(status)
    replicate(bob, "of-iam", "left", target="as-ann").expect(403)
    trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": arn}})
    role = iam.create_role(RoleName="copier", AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    iam.put_role_policy(RoleName="copier", PolicyName="p", PolicyDocument=policy(own, passing))
    session = service("sts", bob.keys).assume_role(RoleArn=role, RoleSessionName="one")["Credentials"]
    iam.update_user(UserName="bob", NewUserName="robert")
    assert not warnings("of-iam")
    service("s3", (session["AccessKeyId"], session["SecretAccessKey"]), session["SessionToken"]).put_bucket_replication(
        Bucket="of-iam", ReplicationConfiguration={
            "Role": "backup", "Rules": [{"Status": "Enabled", "Prefix": "a/", "Destination": {"Bucket": "arn:aws:s3:::own-copy"}}]})
    assert not warnings("of-iam")
    iam.delete_role_policy(RoleName="copier", PolicyName="p")
    iam.delete_role(RoleName="copier")
    iam.create_role(RoleName="copier", AssumeRolePolicyDocument=trust.replace("bob", "robert"))
    assert "role/copier, which no longer exists" in warnings("of-iam")


@long_check
def an_account_cannot_overwrite_the_copies_of_another():
    store.ctl("user", "add", "--id", "tenant", "--name", "tenant", "--access-key", "tenant-key", "--secret-key", "a-password").exits(0)
    tenant = root.with_keys(("tenant-key", "a-password"))
    create("rented", s3=tenant)
    create("rented-copy")
    assert b"Another account" in replicate(tenant, "rented", "payroll-copy", prefix="a/").expect(403).body
    replicate(tenant, "rented", "rented-copy").expect()
    assert not warnings("rented")
    store.ctl("user", "disable", "tenant").exits(0)
    assert "which is disabled" in warnings("rented")


def join(east, west):
    west.ctl("site", "join", east.ctl("site", "add", "west").exits(0).output().split()[0]).exits(0)


def new_site(name):
    return Store("--site-listen", f"127.0.0.1:{hold_port()}", name=name)


@long_check
def a_peer_site_is_no_destination_and_no_way_around_the_backup():
    with new_site("first") as east, new_site("second") as west:
        join(east, west)
        create("shared", s3=west.s3)
        writer = add_user("writer", statement("s3:*", "shared/*"), server=east)
        connect("east", east.s3, west)
        assert b"same as the source" in replicate(west.s3, "shared", "shared", target="east").expect(400).body
        connect("backup", root, west)
        replicate(west.s3, "shared", "own-copy").expect()
        until(lambda: writer.send("PUT", "shared", "a", headers=MARK).status == 403, "the peer knows of the rule", 20)
        east.ctl("site", "verify").exits(0)
        west.s3.send("DELETE", "shared", query={"replication": ""}).expect()
        until(lambda: writer.send("PUT", "shared", "a", headers=MARK).ok, "the peer knows of its removal", 20)


def restart(server, program):
    server.kill()
    server.command[0] = program
    server.start()


def rules_without_an_author_keep_running_in_both_directions():
    near, far = Store(name="near"), Store(name="far")
    near.command[0] = far.command[0] = f"{RELEASE}/ambry"
    with near, far:
        for server in (near, far):
            create("both", "private", "plain", s3=server.s3)
        for server, other in ((near, far), (far, near)):
            connect("backup", add_user("peer", statement("s3:*", "both/*", "plain/*"), server=other), server)
            replicate(server.s3, "both", "both").expect()
        for bucket in ("private", "plain"):
            replicate(near.s3, bucket, "plain").expect()
        for server in (near, far):
            restart(server, os.environ["AMBRY"])
            assert_no_echo((near.s3, "both"), (far.s3, "both"))
        assert not warnings("private", near)
        assert "user/peer could have set it" in warnings("plain", near)
        assert "user/peer marked as replicas" in warnings("both", near)
        near.s3.with_keys(("peer", "a-password")).send("PUT", "plain", "a", headers=MARK).expect()
        wait_for("COMPLETED", "plain", "a", near.s3)
        near.ctl("replication", "confirm", "both").exits(1)
        grant("peer", statement(["s3:*", "s3:Replicate*"], "both/*"), server=near)
        near.ctl("replication", "confirm", "both", "--force").exits(0)
        assert not warnings("both", near)
        assert_no_echo((near.s3, "both"), (far.s3, "both"))
        restart(near, f"{RELEASE}/ambry")
        assert_no_echo((near.s3, "both"), (far.s3, "both"))


if RELEASE:
    long_check(rules_without_an_author_keep_running_in_both_directions)
