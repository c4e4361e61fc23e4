"""What a MinIO did goes on after the start on its drives: stored settings, rules and the keys of OIDC users."""

import base64
import hashlib
import json
import os
import shutil
from pathlib import Path
from types import SimpleNamespace

import slapd
from aging import RELEASES
from checks import check, long_check
from client import tagging
from drives import NO_ROOM, OWN, Owner, Successor
from launcher import until
from neighbours import Neighbour, session_of
from ports import hold_port
from processes import run
from sources import mc
from target import Ambry
from uploads import delete, make_bucket, put

NEIGHBOUR = Neighbour()
STATUS = "x-amz-replication-status"
RELEASE_4 = os.environ.get("AMBRY_RELEASE_4", "") + "/ambry"


def configure(minio, *lines):
    for line in lines:
        mc(minio, f"admin config set s3 {line}")
    minio.kill()
    minio.start()


def replicate(source, replica, bucket, flags=""):
    for server in (source, replica):
        if bucket not in server.s3.buckets():
            make_bucket(server.s3, bucket, "Enabled")
    address = replica.url.replace("//", f"//{':'.join(replica.s3.keys)}@")
    mc(source, f"replicate add s3/{bucket} --remote-bucket {address}/{bucket} {flags}")


def history(server, bucket):
    return [(entry.key, entry.is_marker, entry.etag) for entry in server.s3.listing(bucket)]


def await_history(replica, bucket, wanted):
    until(lambda: history(replica, bucket) == wanted, lambda: f"the replica has {wanted}, not {history(replica, bucket)}", 60)


def await_sent(server, bucket, *keys):
    until(lambda: all(server.s3.send("HEAD", bucket, key).headers.get(STATUS) == "COMPLETED" for key in keys), f"{keys} are sent", 60)


def await_events(bucket, *wanted):
    def seen():
        return sorted({event for event in NEIGHBOUR.events if event[2].startswith(f"{bucket}/")}, key=str)

    until(lambda: seen() == sorted(wanted, key=str), lambda: f"the events are {wanted}, not {seen()}", 60)


def unconfirmed(ambry, *texts):
    """Each text is in one line, and there is no other line."""
    lines = ambry.ask("/imports")["unconfirmed"]
    assert len(lines) == len(texts) and all(any(text in line for line in lines) for text in texts), lines
    return lines


def confirm(ambry):
    return ambry.ctl("import", "confirm", "--yes", "--json").succeeds()


def key_of(minio, session):
    made = mc(SimpleNamespace(url=minio.url, s3=minio.s3.with_keys(session)), f"admin user svcacct add s3 {session[0]}")[0]
    return made["accessKey"], made["secretKey"]


def rights_of(server, keys):
    return [[server.s3.with_keys(one).send("PUT", "home", f"{folder}/1").status for folder in ("ann", "bob")] for one in keys]


def define_home(minio):
    make_bucket(minio.s3, "home")
    statement = {"Effect": "Allow", "Action": ["s3:*"], "Resource": ["arn:aws:s3:::home/${jwt:preferred_username}/*"]}
    Path("home.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    mc(minio, "admin policy create s3 home home.json")


@check
def settings_rules_and_keys_go_on_and_deletions_wait_for_the_confirmation():
    with Owner("replica", "data") as replica:
        with Owner("busy", "d{1...4}") as minio:
            configure(minio, f"notify_webhook:orders endpoint={NEIGHBOUR.url}/orders auth_token=hook-secret",
                      f"audit_webhook:log endpoint={NEIGHBOUR.url}/audit", "api cors_allow_origin=https://app.example",
                      f"identity_openid config_url={NEIGHBOUR.discovery} client_id=store client_secret=oidc-secret")
            define_home(minio)
            keys = [key_of(minio, NEIGHBOUR.sign_in(minio, "1", "store", policy="home", preferred_username="ann"))]
            NEIGHBOUR.sign_in(minio, "2", "store", policy="readonly")
            assert rights_of(minio, keys) == [[200, 403]]
            replicate(minio, replica, "shop")
            ids = {key: put(minio.s3, "shop", key, key.encode()) for key in ("erased", "hidden", "in/old", "rewritten", "tagged")}
            await_sent(minio, "shop", *ids)
            mc(minio, "event add s3/shop arn:minio:sqs::orders:webhook --event put --prefix in/")
        minio.retire()
        ambry = Successor("on-busy", minio)
        plan = ambry.prints(0, "--check")
        assert "5 go on, 1 stop" in plan and "problems: 0" in plan and "oidc.providers = (set)" in plan, plan[-3000:]
        assert not any(secret in plan for secret in ("hook-secret", "oidc-secret", replica.s3.keys[1]))
        with ambry:
            put(ambry.s3, "shop", "in/first", b"at once")
            assert not ambry.settle() and rights_of(ambry, keys) == [[200, 403]]
            assert unconfirmed(ambry, "holds its deletions", "audit_webhook:log")[1] in plan
            assert "audit_webhook:log" in ambry.ctl("status").exits(0, 1).output()
            before = history(ambry, "shop")
            await_history(replica, "shop", before)
            delete(ambry.s3, "shop", "erased", ids["erased"])
            delete(ambry.s3, "shop", "hidden")
            delete(ambry.s3, "shop", "rewritten")
            put(ambry.s3, "shop", "rewritten", b"anew")
            ambry.s3.put_document("shop", "tagging", tagging({"a": "b"}), "tagged").expect()
            await_sent(ambry, "shop", "rewritten", "tagged")
            until(lambda: "ambry-dead-letters" in ambry.s3.buckets() and ambry.s3.listing("ambry-dead-letters"), "the deletion is held")
            ambry.free().succeeds()
        for drive in minio.drives():
            shutil.rmtree(drive / ".minio.sys")
            assert (drive / OWN / ".minio-settings").stat().st_mode & 0o077 == 0
        with ambry:
            NEIGHBOUR.sign_in(ambry, "2", "store", policy="readonly")
            assert rights_of(ambry, keys) == [[200, 403]]
            for origin, allowed in (("https://app.example", True), ("https://other.example", False)):
                assert ("access-control-allow-origin" in ambry.s3.send("GET", "shop", headers={"origin": origin}).headers) == allowed
            unconfirmed(ambry, "holds its deletions", "audit_webhook:log")
            assert sorted(history(replica, "shop")) == sorted([*before, ("rewritten", False, hashlib.md5(b"anew").hexdigest())])
            assert replica.s3.tags("shop", "tagged", ids["tagged"]) == {"a": "b"}
            assert confirm(ambry)["deletions sent"] == 1
            unconfirmed(ambry)
            delete(ambry.s3, "shop", "tagged", ids["tagged"])
            put(ambry.s3, "shop", "in/second", b"later")
            await_history(replica, "shop", [entry for entry in history(ambry, "shop") if entry[:2] != ("rewritten", True)])
            await_events("shop", *(("/orders", "Bearer hook-secret", f"shop/in/{key}") for key in ("first", "second")))


@long_check
def a_disabled_root_stops_the_start_until_a_variable_enables_it():
    with Owner("rootless", "data") as minio:
        mc(minio, "admin config set s3 api root_access=off")
    minio.retire()
    ambry = Successor("on-rootless", minio)
    assert all("root_access=off" in ambry.prints(1, *flags) for flags in ([], ["--check"])) and not ambry.folder.exists()
    ambry.variables["MINIO_API_ROOT_ACCESS"] = "on"
    with ambry:
        unconfirmed(ambry)
    del ambry.variables["MINIO_API_ROOT_ACCESS"]
    shutil.rmtree(minio.folder / "data/.minio.sys")
    assert "root_access=off" in ambry.prints(1)
    (ambry.folder / ".minio-settings").write_text("{}")
    assert ".minio-settings cannot be read" in ambry.prints(1)


@long_check
def the_defaults_of_no_release_count_as_a_setting():
    for program in (Path(shutil.which(name)) for name in RELEASES):
        minio = Owner(program.name, "data")
        minio.command[0] = program
        with minio:
            mc(minio, "admin config set s3 scanner speed=slow")
        minio.retire()
        assert "0 go on, 0 stop" in (plan := Successor(f"on-{program.name}", minio).prints(0, "--check")), plan[-1000:]


@long_check
def a_store_that_is_copied_away_from_the_drives_keeps_the_settings():
    with Owner("left", "data") as minio:
        configure(minio, "api cors_allow_origin=https://app.example",
                  f"identity_openid config_url={NEIGHBOUR.discovery} client_id=store client_secret=secret")
        make_bucket(minio.s3, "home")
        keys = [key_of(minio, NEIGHBOUR.sign_in(minio, "1", "store", policy="readwrite"))]
    minio.retire()
    with Successor("on-left", minio) as ambry:
        assert not ambry.settle()
    ambry.command[2] = ambry.folder = shutil.copytree(ambry.folder, Path("elsewhere").resolve())
    with ambry:
        headers = ambry.s3.send("GET", "home", headers={"origin": "https://other.example"}).headers
        assert (seen := (rights_of(ambry, keys), headers.get("access-control-allow-origin"))) == ([[200, 200]], None), seen


@long_check
def a_service_that_variables_had_set_up_stands_in_the_status():
    variables = {"MINIO_AUDIT_WEBHOOK_ENABLE_log": "on", "MINIO_AUDIT_WEBHOOK_ENDPOINT_log": f"{NEIGHBOUR.url}/audit",
                 "MINIO_COMPRESSION_ENABLE": "off", "MINIO_SCANNER_SPEED": "slow"}
    minio = Owner("audited", "data")
    minio.variables |= variables
    minio.start().retire()
    ambry = Successor("on-audited", minio)
    ambry.variables |= variables
    assert "0 go on, 1 stop" in (plan := ambry.prints(0, "--check")), plan[-1000:]
    with ambry:
        unconfirmed(ambry, "MINIO_AUDIT_WEBHOOK_ENABLE_log")
        confirm(ambry)
    with ambry:
        unconfirmed(ambry)


@long_check
def a_stored_directory_admits_its_people():
    with slapd.Slapd("directory", hold_port()) as directory:
        with Owner("ldap", "data") as minio:
            pairs = (f"'{name.removeprefix('MINIO_IDENTITY_LDAP_').lower()}={value}'" for name, value in directory.variables.items())
            configure(minio, f"identity_ldap {' '.join(pairs)}")
            mc(minio, f"idp ldap policy attach s3 readwrite --group {slapd.group_dn('dev')}")
        minio.retire()
        with Successor("on-ldap", minio) as ambry:
            assert not ambry.settle()
            unconfirmed(ambry)
            session = session_of(ambry, "LDAPIdentity", LDAPUsername="alice", LDAPPassword="alice-password")
            make_bucket(ambry.s3.with_keys(session), "hers", headers={"x-amz-security-token": session[2]})


@long_check
def keys_of_oidc_users_have_the_rights_of_the_last_sign_in_or_of_the_role():
    provider = f"config_url={NEIGHBOUR.discovery} client_secret=secret"
    role = "arn:minio:iam:::role/" + base64.urlsafe_b64encode(hashlib.sha1(b"guests").digest()).decode().rstrip("=")
    with Owner("people", "data") as minio:
        define_home(minio)
        configure(minio, f"identity_openid {provider} client_id=store", f"identity_openid:in {provider} client_id=guests role_policy=home")
        keys = [key_of(minio, NEIGHBOUR.sign_in(minio, "1", "store", policy="readwrite", preferred_username="ann")),
                key_of(minio, NEIGHBOUR.sign_in(minio, "2", "guests", role, policy="readwrite", preferred_username="bob"))]
        NEIGHBOUR.sign_in(minio, "1", "store", policy="home", preferred_username="ann")
        assert (rights := rights_of(minio, keys)) == [[200, 403], [403, 200]], rights
    minio.retire()
    ambry = Successor("on-people", minio)
    ambry.variables["MINIO_IDENTITY_OPENID_ENABLE_in"] = "off"
    assert "problems: 1" in (plan := ambry.prints(0, "--check")) and keys[1][0] in plan, plan[-2000:]
    del ambry.variables["MINIO_IDENTITY_OPENID_ENABLE_in"]
    with ambry:
        assert not ambry.settle() and rights_of(ambry, keys) == rights
    with minio:
        NEIGHBOUR.sign_in(minio, "1", "store", policy="readonly")
    minio.retire()
    with ambry:
        assert not ambry.settle() and rights_of(ambry, keys) == [[403, 403], [403, 200]]
        NEIGHBOUR.sign_in(ambry, "1", "store", policy="readwrite")
        assert rights_of(ambry, keys)[0] == [200, 200]


@long_check
def variables_win_a_missing_target_holds_no_other_rule_and_changes_of_both_sides_stay():
    late = {"MINIO_NOTIFY_WEBHOOK_ENABLE_late": "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_late": f"{NEIGHBOUR.url}/late"}
    minio = Owner("hooks", "data")
    minio.variables |= late
    with minio:
        configure(minio, *(f"notify_webhook:{name} endpoint={NEIGHBOUR.url}/{name}" for name in ("own", "mixed")))
        for bucket, name in (("news", "own"), ("news", "mixed"), ("news", "late"), ("quiet", "own"), ("ended", "own")):
            mc(minio, f"mb -p s3/{bucket}")
            mc(minio, f"event add s3/{bucket} arn:minio:sqs::{name}:webhook {'' if name == 'mixed' else '--event put'}")
        with Ambry(name="beside") as other:
            other.run_import(minio, "--bucket", "news")
            unconfirmed(other, "notification rules that news had")
    minio.retire()
    ambry = Successor("on-hooks", minio)
    ambry.variables["MINIO_NOTIFY_WEBHOOK_ENDPOINT_mixed"] = f"{NEIGHBOUR.url}/variable"
    with ambry:
        assert not ambry.settle()
        unconfirmed(ambry, "late:webhook is not imported", "no events s3:ObjectAccessed")
        mc(ambry, f"admin config set s3 notify_webhook:own endpoint={NEIGHBOUR.url}/changed")
        mc(ambry, "event rm s3/quiet --force")
    ambry.variables |= late
    with ambry:
        put(ambry.s3, "news", "1", b"")
        await_events("news", *((path, None, "news/1") for path in ("/changed", "/variable", "/late")))
        confirm(ambry)
    with minio:
        mc(minio, "event rm s3/ended --force")
        mc(minio, "admin config set s3 api requests_max=99")
    minio.retire()
    with ambry:
        unconfirmed(ambry, "api requests_max")
        assert [len(mc(ambry, f"event ls s3/{bucket}")) for bucket in ("news", "quiet", "ended")] == [3, 0, 0]


@long_check
def only_the_versions_that_minio_owed_are_sent_and_no_replica_goes_back():
    with Owner("peer", "data") as peer, Owner("owing", "data") as minio:
        replicate(minio, peer, "fresh", "--replicate delete-marker --bandwidth 1G")
        replicate(minio, peer, "both")
        replicate(peer, minio, "both")
        put(peer.s3, "both", "theirs", b"1")
        await_sent(peer, "both", "theirs")
        delete(peer.s3, "both", "theirs")
        put(peer.s3, "both", "theirs", b"2")
        await_history(minio, "both", history(peer, "both"))
        put(minio.s3, "fresh", "sent", b"1")
        await_sent(minio, "fresh", "sent")
        peer.kill()
        put(minio.s3, "fresh", "owed", b"2")
        delete(minio.s3, "fresh", "sent")
    minio.retire()
    with Successor("on-owing", minio) as ambry:
        assert not ambry.settle() and ambry.s3.send("HEAD", "fresh", "owed").headers[STATUS] == "PENDING"
        unconfirmed(ambry, "holds its deletions", "no limit of bandwidth")
        with peer:
            await_history(peer, "fresh", history(ambry, "fresh"))
            confirm(ambry)
            put(ambry.s3, "both", "theirs", b"3")
            await_history(peer, "both", history(ambry, "both"))


@long_check
def each_bucket_of_a_site_replication_holds_its_deletions_and_is_named():
    with Owner("other-site", "data") as peer:
        with Owner("site", "data") as minio:
            run("mc", "admin", "replicate", "add", "a", "b", variables={
                f"MC_HOST_{name}": one.url.replace("//", f"//{':'.join(one.s3.keys)}@") for name, one in (("a", minio), ("b", peer))})
            ids = {}
            for bucket in ("first", "second"):
                make_bucket(minio.s3, bucket)
                ids[bucket] = put(minio.s3, bucket, "old", b"1")
                await_sent(minio, bucket, "old")
        minio.retire()
        with Successor("on-site", minio) as ambry:
            ambry.settle()
            unconfirmed(ambry, "buckets first, second came from MinIO", "of first to", "of second to")
            for bucket, version in ids.items():
                delete(ambry.s3, bucket, "old", version)
                put(ambry.s3, bucket, "old", b"2")
                await_sent(ambry, bucket, "old")
                assert len(history(peer, bucket)) == 2
            assert confirm(ambry)["deletions sent"] == 2
            assert all(history(peer, bucket) == history(ambry, bucket) for bucket in ids)


@long_check
def the_deletions_of_a_trial_and_an_imported_target_can_be_dropped():
    with Owner("spared", "data") as replica:
        with Owner("trial", "data") as minio:
            configure(minio, f"notify_webhook:ended endpoint={NEIGHBOUR.url}/ended")
            replicate(minio, replica, "tried")
            version = put(minio.s3, "tried", "1", b"1")
            await_sent(minio, "tried", "1")
        minio.retire()
        with Successor("on-trial", minio) as ambry:
            assert not ambry.settle()
            mc(ambry, "admin config reset s3 notify_webhook:ended")
            delete(ambry.s3, "tried", "1", version)
            until(lambda: "ambry-dead-letters" in ambry.s3.buckets() and ambry.s3.listing("ambry-dead-letters"), "the deletion is held")
        with ambry:
            [target] = ambry.ask("/targets")["targets"]
            ambry.ctl("target", "skip", target["name"], "--all").exits(0)
            assert confirm(ambry)["deletions sent"] == 0 and len(history(replica, "tried")) == 1


@long_check
def keys_that_have_not_arrived_have_their_events_and_replicas():
    with Owner("mirror", "data") as replica:
        with Owner("waiting", "data") as minio:
            configure(minio, f"notify_webhook:gone endpoint={NEIGHBOUR.url}/gone")
            replicate(minio, replica, "kept")
            mc(minio, "ilm rule add s3/kept --expire-days 900 --expire-all-object-versions")
            make_bucket(minio.s3, "plain")
            mc(minio, "event add s3/plain arn:minio:sqs::gone:webhook --event delete")
            put(minio.s3, "plain", "1", b"1")
            ids = {key: put(minio.s3, "kept", key, b"1") for key in "123"}
            await_sent(minio, "kept", *ids)
        minio.retire()
        with Successor("on-waiting", minio, reserve=NO_ROOM) as ambry:
            until(ambry.hindrance, "the copy pauses")
            unconfirmed(ambry, "holds its deletions", "ExpiredObjectAllVersions")
            delete(ambry.s3, "plain", "1")
            await_events("plain", ("/gone", None, "plain/1"))
            put(ambry.s3, "kept", "1", b"2")
            delete(ambry.s3, "kept", "2")
            delete(ambry.s3, "kept", "3", ids["3"])
            until(lambda: "ambry-dead-letters" in ambry.s3.buckets() and ambry.s3.listing("ambry-dead-letters"), "the deletion is held")
            replica.kill()
            ambry.ctl("import", "confirm", "--yes", "--json").fails_with("kept/3")
            replica.start()
            confirm(ambry)
            await_history(replica, "kept", history(ambry, "kept"))


@long_check
def filters_a_region_and_a_deny_of_an_older_minio_keep_their_meaning():
    deny = {"Effect": "Deny", "Principal": "*", "Action": ["s3:GetObject", "s3:PutObject"], "Resource": ["arn:aws:s3:::some/*"]}
    minio = Owner("filtered", "data")
    minio.command[0] = shutil.which("minio-2023.08.23") or "minio"
    with Owner("chosen", "data") as replica:
        with minio:
            configure(minio, "site region=us-east-1", f"notify_webhook endpoint={NEIGHBOUR.url}/some")
            replicate(minio, replica, "some", "--tags a=b --replicate delete")
            mc(minio, "event add s3/some arn:minio:sqs:us-east-1:_:webhook --event put,replica --suffix .jpg")
            minio.s3.put_document("some", "policy", json.dumps({"Version": "2012-10-17", "Statement": [deny]})).expect()
            put(minio.s3, "some", "1", b"1", {"x-amz-tagging": "a=b"})
            await_sent(minio, "some", "1")
        minio.retire()
        with Successor("on-filtered", minio) as ambry:
            assert not ambry.settle()
            unconfirmed(ambry, "holds its deletions", "with its tag filter", "no events s3:Replication")
            put(ambry.s3, "some", "3.jpg", b"3")
            put(ambry.s3, "some", "2", b"2", {"x-amz-tagging": "a=b"})
            await_history(replica, "some", history(ambry, "some")[:2])
            await_events("some", ("/some", None, "some/3.jpg"))
            mc(ambry, "replicate status s3/some")
            mc(ambry, "replicate rm --all --force s3/some")
            unconfirmed(ambry, "with its tag filter", "no events s3:Replication")


@long_check
def encrypted_settings_and_targets_are_named():
    minio = Owner("sealed", "data")
    minio.variables |= minio.kms
    with Owner("open", "data") as replica, minio:
        replicate(minio, replica, "vault")
    minio.retire()
    ambry = Successor("on-sealed", minio)
    plan = ambry.prints(0, "--check")
    with ambry:
        assert all(line in plan for line in unconfirmed(ambry, "MinIO has encrypted them", "remote target is encrypted"))


def a_store_that_release_4_has_moved_is_told_and_not_changed():
    with Owner("copy", "data") as replica:
        with Owner("earlier", "data") as minio:
            configure(minio, f"notify_webhook:old endpoint={NEIGHBOUR.url}/old")
            replicate(minio, replica, "past")
            put(minio.s3, "past", "1", b"1")
            await_sent(minio, "past", "1")
            delete(minio.s3, "past", "1")
            put(minio.s3, "past", "1", b"2")
            await_history(replica, "past", history(minio, "past"))
            mc(minio, "event add s3/past arn:minio:sqs::old:webhook --event put")
            mc(minio, "admin config set s3 api root_access=off")
        minio.retire()
        ambry = Successor("on-earlier", minio)
        ambry.command[0] = RELEASE_4
        with ambry:
            assert not ambry.settle()
            put(ambry.s3, "past", "2", b"since")
        ambry.command[0] = os.environ["AMBRY"]
        with ambry:
            unconfirmed(ambry, "api root_access", "notify_webhook:old", "notification rules", "replication rules")
            assert not mc(ambry, "event ls s3/past") and ambry.s3.send("GET", "past", query={"replication": ""}).status == 404
            replicate(ambry, replica, "past")
            await_sent(ambry, "past", "1", "2")
            await_history(replica, "past", history(ambry, "past"))
            unconfirmed(ambry, "api root_access", "notify_webhook:old", "notification rules")
            confirm(ambry)
        with ambry:
            unconfirmed(ambry)


if Path(RELEASE_4).exists():
    long_check(a_store_that_release_4_has_moved_is_told_and_not_changed)
