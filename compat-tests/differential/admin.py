"""Users, groups, policies, service accounts and quotas, through `mc admin` and as their keys then work."""
import json
import re
from datetime import UTC, datetime, timedelta

from steps import Step, case, covers
from stores import allow, policy

ALICE, BOB = ("alice", "alicesecret"), ("bob", "bobsecret")


def expect(s3, script, **how):
    """Each line is a command of mc, then `=>` and a text that its outcome must have."""
    for line in script.strip().splitlines():
        command, expected = line.strip().split(" => ")
        yield s3.mc(command, **how).gives(expected)


def assume_role(s3, keys):
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    return s3.send("POST", "/", keys, body="Action=AssumeRole&Version=2011-06-15", headers=form, service="sts")


def probe(s3, keys, *requests):
    for request in requests:
        method, path = request.split()
        yield s3.request(method, path, keys)


@case
def users(s3):
    s3.prepare("mb s3/media s3/other")
    s3.send("PUT", "/media/key", body="text")
    yield from expect(s3, """
        admin user add s3 alice alicesecret => ok
        admin user add s3 bob bobsecret => ok
        admin user add s3 carol short => XMinioAdminInvalidSecretKey
        admin user add s3 rootuser longenough => XMinioInvalidIAMCredentials
        admin user info s3 nobody => XMinioAdminNoSuchUser
        admin user info s3 Alice => XMinioAdminNoSuchUser
        admin user remove s3 nobody => XMinioAdminNoSuchUser
        admin policy attach s3 readonly writeonly --user alice => policiesAttached
        admin policy attach s3 missing --user alice => XMinioAdminNoSuchPolicy
        admin policy attach s3 readonly --user nobody => XMinioAdminNoSuchUser
        admin policy detach s3 writeonly --user alice => policiesDetached
        admin user info s3 alice => readonly
        admin user policy s3 alice => s3:GetObject
        admin user list s3 => bob
    """)
    yield s3.mc("admin policy attach s3 readonly --user alice")
    yield s3.request("GET", "/media/key", ALICE).gives("ok")
    yield from probe(s3, ALICE, "PUT /media/key", "GET /media", "GET /")
    yield from probe(s3, BOB, "GET /media/key", "GET /")
    yield from expect(s3, """
        admin user list s3 => AccessDenied
        admin user add s3 bob stolensecret => AccessDenied
        admin policy attach s3 readwrite --user alice => AccessDenied
        admin user info s3 alice => readonly
        admin user add s3 alice changedsecret => ok
    """, keys=ALICE)
    yield s3.request("GET", "/media/key", ALICE).gives("SignatureDoesNotMatch")
    s3.prepare("admin user add s3 alice alicesecret", "admin user disable s3 alice")
    yield s3.request("GET", "/media/key", ALICE).gives("403")
    yield s3.mc("admin user info s3 alice").gives("disabled")
    yield s3.mc("admin user enable s3 alice").gives("ok")
    yield s3.request("GET", "/media/key", ALICE).gives("ok")
    s3.prepare("admin user remove s3 alice", "admin user add s3 alice alicesecret")
    yield s3.request("GET", "/media/key", ALICE).gives("403")
    yield s3.mc("admin user add s3 ALICE alicesecret").differs("Users", "EntityAlreadyExists")
    s3.mc("admin user remove s3 ALICE")


@covers("Attachments")
def groups(s3):
    yield from expect(s3, """
        admin group add s3 team alice bob => ok
        admin group add s3 team nobody => XMinioAdminNoSuchUser
        admin policy attach s3 readwrite --group team => ok
        admin group list s3 => team
        admin group info s3 team => readwrite
        admin group info s3 none => XMinioAdminNoSuchGroup
        admin user info s3 bob => team
        admin policy entities s3 => policyMappings
        admin policy entities s3 --user bob --user alice --group team --policy readwrite => memberOfMappings
        admin group remove s3 team => XMinioAdminGroupNotEmpty
    """)
    yield s3.request("PUT", "/media/key", BOB).gives("ok")
    yield s3.mc("admin group disable s3 team").gives("ok")
    yield s3.request("PUT", "/media/key", BOB).gives("403")
    yield from expect(s3, """
        admin group enable s3 team => ok
        admin group remove s3 team alice bob => ok
        admin group remove s3 team => ok
        admin group list s3 => ok
    """)


@case
def policies(s3):
    yield s3.mc("admin policy list s3", lambda rows: [row["policy"] for row in rows]).gives("consoleAdmin")
    media = allow("s3:*", "media/*")
    s3.prepare("mb --with-versioning s3/kept")
    version = s3.send("PUT", "/kept/key", body="text")[1]["x-amz-version-id"]
    for number, (name, document) in enumerate({
        "objects of one bucket": policy(media),
        "a denied folder": policy(media, allow("s3:GetObject", "media/k*", Effect="Deny")),
        "all but one bucket": policy(allow("s3:*", "*"), allow("s3:*", "media/*", Effect="Deny")),
        "versions": policy(allow("s3:GetObject s3:ListBucket", "kept/*")),
        "a home folder": policy(allow("s3:*Object", "media/${aws:username}/*"), allow("s3:GetBucketLocation", "media")),
        "not an action": policy({"Effect": "Allow", "NotAction": ["s3:PutObject"], "Resource": ["arn:aws:s3:::media/*"]}),
        "own actions, an id and the same sid": {"ID": "x"} | policy(media | {"Sid": "a"}, allow("s3:HeadBucket", "other", Sid="a")),
        "lower case": {"version": "2012-10-17", "statement": [{key.lower(): value for key, value in media.items()}]},
        "a principal": policy(media | {"Principal": "*"}),
        "administration without a resource": policy(allow("admin:ListUsers"), allow("kms:Status")),
    }.items()):
        keys = (f"user{number}", "longenough")
        s3.write("policy.json", document)
        s3.prepare(f"admin user add s3 {' '.join(keys)}")
        yield Step(name, s3.mc(f"admin policy create s3 p{number} policy.json").outcome).gives("ok")
        s3.prepare(f"admin policy attach s3 p{number} --user {keys[0]}")
        yield from probe(s3, keys, "GET /media/key", "GET /media/none", "GET /media", "HEAD /media", "GET /media?location=",
                         "PUT /media/new", f"PUT /media/{keys[0]}/new", "GET /other", "GET /kept?versions=")
        yield Step("a version", s3.request("GET", f"/kept/key?versionId={version}", keys).outcome)
        yield s3.request("PUT", f"/media/{keys[0]}/tagged", keys, headers={"x-amz-acl": "public-read", "x-amz-tagging": "a=b"})
        yield s3.mc("ls s3", keys=keys)
        yield s3.mc("admin user list s3", len, keys=keys)
    for name, document in {
        "unknown action": policy(allow("s3:GetObjekt", "media/*")),
        "no resource": policy(allow("s3:GetObject")),
        "effect in capitals": policy(media | {"Effect": "ALLOW"}),
        "no JSON": "{",
    }.items():
        s3.write("policy.json", document)
        yield Step(name, s3.mc("admin policy create s3 refused policy.json").outcome).roughly().gives("refused")
    for name, statement in {
        "a key that no request has": media | {"Condition": {"StringEquals": {"aws:groups": "team"}}},
        "a misspelt field": media | {"Condtion": {"Bool": {"aws:SecureTransport": "true"}}},
    }.items():
        s3.write("policy.json", policy(statement))
        yield Step(name, s3.mc("admin policy create s3 refused policy.json").outcome).differs("Policies", "Malformed")
    yield from expect(s3, """
        admin policy remove s3 refused => ok
        admin policy info s3 p0 => media/*
        admin policy info s3 readonly => s3:GetBucketLocation
        admin policy info s3 writeonly => s3:PutObject
        admin policy info s3 readwrite => s3:*
        admin policy info s3 diagnostics => admin:ServerInfo
        admin policy info s3 consoleAdmin => admin:*
        admin policy info s3 none => XMinioAdminNoSuchPolicy
        admin policy remove s3 p0 => XMinioIAMPolicyInUse
        admin user remove s3 user0 => ok
        admin policy remove s3 p0 => ok
    """)
    yield s3.mc("admin policy remove s3 readonly").roughly().gives("refused")


@case
def service_accounts(s3):
    wide, narrow = ("wide", "widesecret"), ("narrow", "narrowsecret")
    s3.write("read.json", policy(allow("s3:GetObject", "media/*")))
    s3.prepare("admin policy attach s3 readwrite --user alice")
    yield from expect(s3, """
        admin user svcacct add s3 alice --access-key wide --secret-key widesecret => ok
        admin user svcacct add s3 alice --access-key narrow --secret-key narrowsecret --policy read.json --name n --description d => ok
        admin user svcacct add s3 rootuser --access-key ofroot --secret-key ofrootsecret --policy read.json => ok
        admin user svcacct add s3 bob --access-key wide --secret-key othersecret => XMinioIAMServiceAccountNotAllowed
        admin user svcacct add s3 alice --access-key bob --secret-key othersecret => fails
        admin user svcacct add s3 nobody => XMinioAdminNoSuchUser
        admin user add s3 wide longenough => fails
        admin user svcacct list s3 alice => narrow
        admin user svcacct info s3 narrow => media/*
        admin accesskey remove s3 none => XMinioInvalidIAMCredentials
    """)
    yield s3.mc("admin accesskey list s3 bob alice", lambda rows: [row["user"] for row in rows]).gives("bob")
    yield s3.mc("admin accesskey info s3 narrow").differs("Service accounts", "media/*")
    for keys in wide, narrow, ("ofroot", "ofrootsecret"):
        yield s3.request("GET", "/media/key", keys).gives("ok")
        yield from probe(s3, keys, "PUT /media/new", "GET /other")
        yield s3.mc("admin user list s3", keys=keys).gives("AccessDenied")
    yield Step("a session of a service account", str(assume_role(s3, narrow)[0] == 200)).gives("False")
    yield s3.mc("admin accesskey create s3", len, keys=ALICE).gives("ok")
    yield s3.mc("admin accesskey create s3", len, keys=narrow).differs("Service accounts", "AccessDenied")
    yield s3.mc("admin user svcacct remove s3 wide", keys=BOB).roughly().gives("refused")
    for change, keys, expected in [
        ("user svcacct disable s3 wide", wide, "403"), ("accesskey enable s3 wide", wide, "ok"),
        ("user svcacct edit s3 narrow --secret-key changedsecret", narrow, "403"),
        ("user svcacct edit s3 narrow --secret-key narrowsecret", narrow, "ok"),
        ("user disable s3 alice", wide, "403"), ("user enable s3 alice", wide, "ok"),
        ("accesskey remove s3 narrow", narrow, "403"), ("user remove s3 alice", wide, "403"),
    ]:
        yield s3.mc(f"admin {change}").gives("ok")
        yield Step(f"a GET by {keys[0]}", s3.request("GET", "/media/key", keys).outcome[:3]).gives(expected)


@case
def administrators(s3):
    s3.prepare("admin policy attach s3 consoleAdmin --user bob")
    yield from expect(s3, """
        admin user add s3 dora dorasecret => ok
        admin policy attach s3 readonly --user dora => ok
        admin user svcacct add s3 dora --access-key ofdora --secret-key ofdorasecret => ok
        admin user remove s3 dora => ok
    """, keys=BOB)
    session = re.findall(r"<(?:AccessKeyId|SecretAccessKey|SessionToken)>(.*?)<", assume_role(s3, BOB)[2])
    yield Step("a GET by a session", s3.request("GET", "/media/key", session).outcome).gives("ok")
    yield s3.mc("admin group list s3", keys=session).differs("Administration", "AccessDenied")
    yield s3.mc("admin user remove s3 bob", keys=BOB).roughly().gives("refused")
    yield s3.mc("admin user svcacct add s3 rootuser", len, keys=BOB).differs("Service accounts", "AccessDenied")


@covers("Quota")
def quotas_and_the_server(s3):
    s3.prepare("mb s3/small")
    yield from expect(s3, """
        quota info s3/small => ok
        quota set s3/small --size 1KiB => ok
        quota info s3/small => 1024
        quota info s3/none => NoSuchBucket
    """)
    yield s3.request("PUT", "/small/key", body="x" * 2000).roughly().gives("refused")
    yield s3.mc("quota clear s3/small").gives("ok")
    yield s3.request("PUT", "/small/key", body="x" * 2000).gives("ok")
    info = json.loads(s3.run(["mc", "--json", "admin", "info", "s3"])[1])["info"]
    yield Step("info", str([info["mode"], info["backend"]["onlineDisks"], info["servers"][0]["drives"][0]["state"]])).gives("online")
    yield Step("info as text", str("1 drive online" in s3.run(["mc", "admin", "info", "s3"])[1])).gives("True")


@covers("Access keys", "Lists of keys")
def flags_of_access_keys(s3):
    erin = ("erin", "erinsecret")
    s3.write("write.json", policy(allow("s3:PutObject", "media/*")))
    s3.prepare("admin user add s3 erin erinsecret", "admin policy attach s3 readonly --user erin")
    soon, later = (datetime.now(UTC).date() + timedelta(days) for days in (30, 60))
    for number, (verb, add) in enumerate([("user svcacct", "add"), ("accesskey", "create")]):
        key = f"key{number}"
        yield from expect(s3, f"""
            admin {verb} {add} s3 erin --access-key {key} --secret-key longenough --name n --description d --expiry {soon} => {soon}
            admin user svcacct info s3 {key} => s3:GetBucketLocation
            admin user svcacct info s3 {key} --policy => s3:GetBucketLocation
            admin {verb} edit s3 {key} --policy write.json --name m --description e --expiry {later} => ok
            admin user svcacct info s3 {key} => {later}
        """)
    yield s3.mc("admin accesskey edit s3 key1 --expiry-duration 2h").gives("ok")
    yield s3.mc("admin user svcacct info s3 key1", lambda rows: rows[0]["expiration"] < str(soon)).gives("true")

    def keys_of(rows):
        return [row["svcaccs"] and [one["accessKey"] for one in row["svcaccs"]] for row in rows if row["user"] == "erin"]

    for flags, expected in ("erin", "key0"), ("--all", "key0"), ("erin --svcacc-only", "key0"), ("erin --users-only", "[null]"):
        yield s3.mc(f"admin accesskey list s3 {flags}", keys_of).gives(expected)
    yield s3.mc("admin accesskey list s3 --self", keys_of, keys=erin).gives("key0")
    assume_role(s3, erin)
    yield s3.mc("admin accesskey list s3 erin --temp-only", len).differs("Lists of keys", "NotImplemented")


@covers("Trace")
def a_trace_of_another_type_is_refused(s3):
    yield s3.mc("admin trace s3 --call ilm", seconds=3).differs("Trace", "fails")
