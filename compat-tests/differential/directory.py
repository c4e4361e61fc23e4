"""Sign-in by LDAP. Both servers get the same variables, each for its own copy of one directory."""
import json
import re
import tempfile
from contextlib import contextmanager
from urllib.parse import urlencode

import slapd
from steps import Step, covers
from stores import ROOT, allow, outcome_of, policy

SERVER = {"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_BROWSER": "off"}
DEV, ADMINS, INTERNS = map(slapd.group_dn, ["dev", "admins", "interns"])
ALICE, BOB = map(slapd.user_dn, ["alice", "bob"])
JANE = f"cn=Doe\\, Jane (HR),{slapd.PEOPLE}"
MORE = [
    slapd.person("dave"), slapd.person("fred", employeeType="former"), slapd.person("jürgen"), slapd.person("st*r"),
    slapd.person("jane", JANE), slapd.person("gus", f"uid=gus,{slapd.GUESTS}"), slapd.person("out", f"uid=out,{slapd.SUFFIX}"),
    slapd.person("twin"), slapd.person("twin", f"uid=twin,{slapd.GUESTS}"),
    slapd.entry(INTERNS, objectClass="posixGroup", gidNumber="7", memberUid="bob"),
    slapd.replacement(DEV, "member", JANE, f"uid=gus,{slapd.GUESTS}", f"uid=out,{slapd.SUFFIX}",
                      *map(slapd.user_dn, ["alice", "bob", "fred", "jürgen", "st*r", "twin"])),
]
POLICIES = {
    "team": policy(
        allow("s3:*", "data/team/*", "data/home/${ldap:username}/*", "data/aws/${aws:username}/*"),
        allow("s3:*", "data/dn/*", Condition={"StringEquals": {"ldap:user": ALICE}}),
        allow("s3:*", "data/interns/*", Condition={"ForAnyValue:StringEquals": {"ldap:groups": [INTERNS]}})),
    "extra": policy(allow("s3:*", "data/extra/*")),
    "careful": policy(allow("s3:PutObject", "data/team/secret/*", Effect="Deny")),
}


def sign_in(s3, name, password=None, **parameters):
    """Returns the step and the session's keys."""
    given = {"LDAPUsername": name, "LDAPPassword": f"{name}-password" if password is None else password} | parameters
    body = urlencode({"Action": "AssumeRoleWithLDAPIdentity", "Version": "2011-06-15"} | given)
    status, _, text = s3.send("POST", "/", None, body=body, headers={"Content-Type": "application/x-www-form-urlencoded"})
    found = [re.search(f"<{field}>(.*?)<", text) for field in ("AccessKeyId", "SecretAccessKey", "SessionToken")]
    return Step(f"sign-in {given}", outcome_of(status, text)), tuple(match[1] for match in found if match)


def writes(s3, who, keys, allowed="", denied=""):
    for folder in allowed.split() + denied.split():
        outcome = s3.request("PUT", f"/data/{folder}/1", keys).outcome
        yield Step(f"{who} writes into {folder}", outcome).gives("ok" if folder in allowed.split() else "403")


def create_policies(s3):
    s3.prepare("mb s3/data")
    for name, document in POLICIES.items():
        s3.write("policy.json", document)
        s3.prepare(f"admin policy create s3 {name} policy.json")


@contextmanager
def started(s3):
    with slapd.Slapd(tempfile.mkdtemp(dir=s3.folder), s3.port + 89) as directory:
        directory.change(*MORE)
        s3.stop()
        s3.start(SERVER | directory.variables)
        create_policies(s3)
        yield directory


def mappings(s3):
    for line, expected in [
        (f"attach s3 team --group {DEV}", "ok"),
        ("attach s3 careful --group 'CN=Interns, OU=Groups, DC=example, DC=org'", "ok"),
        (f"attach s3 consoleAdmin --group {ADMINS}", "ok"),
        ("attach s3 extra --user alice", "ok"),
        (f"attach s3 extra --user {ALICE}", "AlreadyApplied"),
        (f"attach s3 extra readonly --user '{JANE}'", "ok"),
        (f"attach s3 missing --user {ALICE}", "NoSuchPolicy"),
        (f"attach s3 extra --user {slapd.user_dn('nobody')}", "NoSuchUser"),
        (f"attach s3 extra --user uid=out,{slapd.SUFFIX}", "NoSuchUser"),
        (f"attach s3 extra --group {slapd.group_dn('none')}", "NoSuchGroup"),
        (f"attach s3 extra --group {ALICE}", "NoSuchGroup"),
        (f"detach s3 extra --user {BOB}", "AlreadyApplied"),
        ("entities s3 --policy careful", INTERNS), (f"entities s3 --group {DEV}", "team"),
        (f"entities s3 --user {ALICE}", "extra"), ("entities s3 --user bob", "careful"),
    ]:
        yield s3.mc(f"idp ldap policy {line}").gives(expected)
    yield s3.mc("idp ldap policy entities s3").differs("LDAP", r"cn=Doe\\, Jane")
    yield s3.mc("admin policy rm s3 careful").roughly().gives("refused")
    yield s3.mc("idp ldap list s3").gives("true")


def sign_ins(s3):
    for name in ["alice", "jane", "jürgen", "st*r", "gus"]:
        yield sign_in(s3, name)[0].gives("ok")
    yield sign_in(s3, "ALICE", "alice-password")[0].gives("ok")
    for name in ["nobody", "dave", "fred", "out", "twin"]:
        yield sign_in(s3, name)[0].gives("400 InvalidParameterValue")
    for name in ["bob", "*", "ali*", "alice)(uid=alice", "\\61lice", ALICE]:
        yield sign_in(s3, name, "alice-password")[0].gives("400 InvalidParameterValue")
    for password in ["\0", "gus-password\0more", " "]:
        yield sign_in(s3, "gus", password)[0].gives("400 InvalidParameterValue")
    yield sign_in(s3, "alice", "")[0].gives("400 MissingParameter")
    yield sign_in(s3, "", "alice-password")[0].gives("400 MissingParameter")
    yield sign_in(s3, "alice", DurationSeconds=604800)[0].gives("ok")
    yield sign_in(s3, "alice", DurationSeconds=60)[0].roughly().gives("refused")
    yield sign_in(s3, "alice", Policy="{")[0].roughly().gives("refused")


def rights(s3):
    alice, bob, carol, jane = (sign_in(s3, name)[1] for name in ["alice", "bob", "carol", "jane"])
    yield from writes(s3, "alice", alice, "team team/secret extra home/alice aws/alice dn", "home/bob aws/bob interns other")
    yield from writes(s3, "bob", bob, "team home/bob interns", "team/secret extra dn")
    yield from writes(s3, "jane", jane, "team extra", "other")
    narrow = sign_in(s3, "alice", Policy=json.dumps(policy(allow("s3:PutObject", "data/extra/*", "data/other/*"))))[1]
    yield from writes(s3, "a narrowed session", narrow, "extra", "team other")
    yield s3.mc("idp ldap policy attach s3 extra --user bob", keys=bob).gives("AccessDenied")
    yield s3.mc("idp ldap policy entities s3", keys=bob).gives("AccessDenied")
    yield s3.mc("idp ldap policy attach s3 extra --user bob", keys=carol).gives("ok")
    yield from writes(s3, "bob after the attachment", bob, "extra")
    yield s3.mc(f"idp ldap policy detach s3 extra --user {BOB}").gives("ok")
    yield from writes(s3, "bob after the detachment", bob, "team", "extra")
    query = urlencode({"policyName": "extra", "userOrGroup": BOB, "isGroup": "false"})
    yield s3.request("PUT", f"/minio/admin/v3/set-user-or-group-policy?{query}").gives("ok")
    yield from writes(s3, "bob after the older call", bob, "extra")

    # The group lists names in exact case.
    shouted = sign_in(s3, "BOB", "bob-password")[1]
    yield Step("BOB meets bob's Deny", s3.request("PUT", "/data/team/secret/1", shouted).outcome).differs("LDAP", "403")


def access_keys(s3):
    def create(key, target="", **how):
        return s3.mc(f"idp ldap accesskey create s3 {target} --access-key {key} --secret-key {key}-secret", pick=len, **how)

    def names(output):
        return {row["user"]: [key["accessKey"] for key in row["svcaccs"] or []] for row in output}

    alice, bob = (sign_in(s3, name)[1] for name in ["alice", "bob"])
    yield create("alices", keys=alice).gives("ok")
    yield create("bobs", "bob").gives("ok")
    yield create("foreign", "alice", keys=bob).gives("AccessDenied")
    yield create("daves", "dave").gives("NoSuchUser")
    yield create("nobodys", "nobody").roughly().gives("refused")
    yield create("roots").roughly().gives("refused")
    yield s3.mc("admin user svcacct add s3 gus --access-key guss --secret-key guss-secret", pick=len).gives("ok")
    yield from writes(s3, "alice's key", ("alices", "alices-secret"), "team extra home/alice", "other")
    yield from writes(s3, "bob's key", ("bobs", "bobs-secret"), "team home/bob", "team/secret")
    yield s3.mc("idp ldap accesskey ls s3 --svcacc-only", names).gives("guss")
    yield s3.mc("idp ldap accesskey ls s3 bob --svcacc-only", names).gives("bobs")
    yield s3.mc("idp ldap accesskey ls s3 --svcacc-only", names, keys=alice).gives("alices")
    yield s3.mc("idp ldap accesskey ls s3 alice", keys=bob).gives("AccessDenied")
    yield s3.mc("admin user svcacct info s3 bobs", lambda output: output[0]["parentUser"]).gives(BOB)
    yield s3.mc("idp ldap accesskey rm s3 alices", keys=bob).roughly().gives("refused")
    yield s3.mc("idp ldap accesskey disable s3 bobs").gives("ok")
    yield from (step.roughly().gives("refused") for step in writes(s3, "a disabled key", ("bobs", "bobs-secret"), "team"))
    yield s3.mc("idp ldap accesskey rm s3 guss").gives("ok")
    yield from writes(s3, "a removed key", ("guss", "guss-secret"), denied="team")


def changes(s3, directory):
    directory.change(slapd.deletion(JANE), slapd.replacement(ADMINS, "member", slapd.user_dn("dave")),
                     slapd.replacement(BOB, "userPassword", "changed"))
    for name in ["jane", "carol", "bob"]:
        yield sign_in(s3, name)[0].gives("400")
    yield sign_in(s3, "bob", "changed")[0].gives("ok")
    yield s3.mc(f"idp ldap policy detach s3 extra --user '{JANE}'").gives("ok")
    dave = sign_in(s3, "dave")[1]
    directory.stop()
    yield from writes(s3, "a session without the directory", dave, "other")
    yield from writes(s3, "a key without the directory", ("alices", "alices-secret"), "team")
    yield sign_in(s3, "alice")[0].differs("LDAP", "503")


@covers("LDAP")
def the_same_variables_give_the_same_decisions(s3):
    with started(s3) as directory:
        for part in [mappings, sign_ins, rights, access_keys]:
            yield from part(s3)
        yield from changes(s3, directory)
