"""MinIO's users, groups, policies and service accounts, and the requests that show their rights."""

import json
from datetime import date, timedelta
from pathlib import Path

from client import in_parallel, tagging
from sources import mc
from uploads import make_bucket, put

USERS = ("alice", "bob", "carol", "dave", "erin", "disabled", "nobody")
SERVICE_ACCOUNTS = ("of-alice", "of-carol", "of-dave", "of-root", "of-disabled", "switched-off")
# MinIO denies everything to a member of a disabled group, also what its own policies and its other groups allow.
IN_DISABLED_GROUP = {"frank", "grace"}
# These keys may do nothing. Each of the others may make some of the requests, and not all.
WITHOUT_RIGHTS = {"disabled", "nobody", "of-disabled", "switched-off"}
BUCKETS = {"shop": None, "archive": "Enabled"}
FOLDERS = ("home/carol", "home/dave", "reports", "reports/secret")


def statement(effect, actions, resource, **more):
    return {"Effect": effect, "Action": actions.split(), "Resource": [f"arn:aws:s3:::{resource}"]} | more


POLICIES = {
    "home": [statement("Allow", "s3:GetObject s3:PutObject s3:DeleteObject", "shop/home/${aws:username}/*"),
             statement("Allow", "s3:ListBucket", "shop", Condition={"StringLike": {"s3:prefix": ["home/${aws:username}/*"]}})],
    "reports": [statement("Allow", "s3:*", "archive/*"), statement("Allow", "s3:GetObject", "shop/reports/*")],
    "no-secrets": [statement("Deny", "s3:GetObject s3:PutObject", "*/reports/secret/*")],
    "shop-reader": [statement("Allow", "s3:GetObject s3:GetObjectTagging", "shop/*")],
}


def keys_of(name):
    return name, f"the+secret/of-{name}"


def seed(server):
    for bucket, versioning in BUCKETS.items():
        make_bucket(server.s3, bucket, versioning)
        for folder in FOLDERS:
            put(server.s3, bucket, f"{folder}/file", folder.encode())
    for name, statements in POLICIES.items():
        Path(f"{name}.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))

    def service_account(name, user, flags=""):
        return f"user svcacct add s3 {user} --access-key {name} --secret-key {keys_of(name)[1]} {flags}"

    for line in [
        *(f"policy create s3 {name} {name}.json" for name in POLICIES),
        *(f"user add s3 {' '.join(keys_of(name))}" for name in USERS),
        "group add s3 analysts dave erin",
        "policy attach s3 readwrite no-secrets --user alice", "policy attach s3 readonly --user bob", "policy attach s3 home --user carol",
        "policy attach s3 home --user dave", "policy attach s3 readwrite --user disabled",
        "policy attach s3 reports no-secrets --group analysts",
        service_account("of-alice", "alice", "--policy shop-reader.json"),
        service_account("of-carol", "carol"),
        # MinIO refuses an expiry that is more than a year away.
        service_account("of-dave", "dave", f"--expiry {date.today() + timedelta(days=30)}T23:59:59Z"),
        service_account("of-root", server.s3.keys[0], "--policy reports.json"),
        service_account("of-disabled", "disabled"),
        service_account("switched-off", "alice"),
        "user svcacct disable s3 switched-off", "user disable s3 disabled",
    ]:
        mc(server, f"admin {line}")
    mc(server, "quota set s3/shop --size 3GiB")


def seed_disabled_group(server):
    for line in [
        *(f"user add s3 {' '.join(keys_of(name))}" for name in sorted(IN_DISABLED_GROUP)),
        "group add s3 former frank grace", "group add s3 analysts grace", "policy attach s3 shop-reader --user frank",
        "policy attach s3 readwrite --group former", "group disable s3 former",
    ]:
        mc(server, f"admin {line}")


def quota(server, bucket):
    return mc(server, f"quota info s3/{bucket}")[0].get("quota", 0)


def _requests():
    """Their order does not affect their outcomes."""
    for bucket in BUCKETS:
        for folder in FOLDERS:
            yield "GET", bucket, f"{folder}/file"
            yield "PUT", bucket, f"{folder}/new", None, b"new"
            yield "DELETE", bucket, f"{folder}/gone"
            yield "GET", bucket, "", {"list-type": 2, "prefix": f"{folder}/"}
            yield "GET", bucket, f"{folder}/file", {"tagging": ""}
        yield "HEAD", bucket, "reports/file"
        yield "PUT", bucket, "reports/file", {"tagging": ""}, tagging({"seen": "yes"}).encode()
        for name in ("location", "versions", "versioning"):
            yield "GET", bucket, "", {name: ""}


def _outcome(response):
    return "allowed" if response.ok else "denied" if response.status == 403 else response.status


def decisions(server, names=USERS + SERVICE_ACCOUNTS):
    """Maps each key to its 50 requests, and these to `allowed`, `denied` or an unexpected status."""
    def decide(name):
        s3 = server.s3.with_keys(keys_of(name))
        responses = [s3.send(*request) for request in _requests()]
        return {response.request.replace(server.url, ""): _outcome(response) for response in responses}

    return dict(zip(names, in_parallel(decide, names, threads=4), strict=True))


def assert_telling(decided):
    for name, outcomes in decided.items():
        assert len(outcomes) == 50
        assert set(outcomes.values()) == ({"denied"} if name in WITHOUT_RIGHTS else {"allowed", "denied"}), f"{name}: {outcomes}"


def decision_differences(old, new):
    return {f"{name} {request}": f"{old[name][request]} became {outcome}"
            for name, outcomes in new.items() for request, outcome in outcomes.items() if old[name][request] != outcome}
