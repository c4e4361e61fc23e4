"""AssumeRole without a real role, as Iceberg catalogs call it for every table."""
import json
import re
from urllib.parse import urlencode

from steps import Step, case
from stores import ROOT, allow, outcome_of, policy

FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def assume(s3, keys, **parameters):
    """Returns the step and the session's keys."""
    body = urlencode({"Action": "AssumeRole", "Version": "2011-06-15"} | parameters)
    status, _, text = s3.send("POST", "/", keys, body=body, service="sts", headers=FORM)
    found = [re.search(f"<{name}>(.*?)<", text) for name in ("AccessKeyId", "SecretAccessKey", "SessionToken")]
    return Step(f"AssumeRole {parameters}", outcome_of(status, text)), tuple(match[1] for match in found if match)


def add_user(s3, name, document):
    """Creates a user in the store's own way, and returns its keys."""
    if s3.name == "MinIO":
        s3.write("policy.json", document)
        s3.prepare(f"admin policy create s3 {name} policy.json", f"admin user add s3 {name} {name}-secret",
                   f"admin policy attach s3 {name} --user {name}")
        return name, f"{name}-secret"
    inline = {"PolicyName": name, "PolicyDocument": json.dumps(document)}
    for action, more in [("CreateUser", {}), ("PutUserPolicy", inline), ("CreateAccessKey", {})]:
        body = urlencode({"Action": action, "Version": "2010-05-08", "UserName": name} | more)
        text = s3.send("POST", "/", body=body, service="iam", headers=FORM)[2]
    return tuple(re.search(f"<{field}>(.*?)<", text)[1] for field in ("AccessKeyId", "SecretAccessKey"))


@case
def assume_role(s3):
    s3.prepare("mb s3/lake s3/private")
    user = add_user(s3, "catalog", policy(allow("s3:*", "lake/*")))
    table = {"Policy": json.dumps(policy(allow("s3:PutObject", "lake/table/*", "private/*")))}
    for keys, parameters, allowed in [
        (ROOT, {}, "lake/table lake/other private"),
        (ROOT, table, "lake/table private"),
        (user, {"DurationSeconds": 604800}, "lake/table lake/other"),
        (user, {"RoleArn": "arn:aws:iam::123456789012:role/any", "RoleSessionName": "any"} | table, "lake/table"),
        (user, {"RoleArn": "arn:xxx:xxx:xxx:xxxx", "RoleSessionName": "x"}, "lake/table lake/other"),
    ]:
        step, session = assume(s3, keys, **parameters)
        yield step.gives("ok")
        for folder in ["lake/table", "lake/other", "private"]:
            outcome = s3.request("PUT", f"/{folder}/1", session).outcome
            yield Step(f"a PUT into {folder}", outcome).gives("ok" if folder in allowed.split() else "403")
    yield assume(s3, session)[0].roughly().gives("refused")
    yield assume(s3, user, Policy="{")[0].roughly().gives("refused")
    yield assume(s3, user, RoleArn="arn:aws:iam::000000000000:role/any", RoleSessionName="any")[0].differs("Sessions", "403")

    # MinIO's policies cannot name this action.
    denials = [] if s3.name == "MinIO" else [allow("sts:AssumeRole", "*", Effect="Deny")]
    yield assume(s3, add_user(s3, "barred", policy(allow("s3:*", "lake/*"), *denials)))[0].differs("Sessions", "403")
