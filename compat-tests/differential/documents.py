"""Policies, lifecycle rules, names and headers as MinIO's tools and users write them."""
import json
import re

from steps import Step, case
from stores import allow, policy

EVERYBODY = {"AWS": ["*"]}


@case
def bucket_policies(s3):
    s3.prepare("mb s3/site")
    s3.send("PUT", "/site/page", body="text")
    read = allow("s3:GetObject", "site/*", Principal=EVERYBODY)
    lower_case = {"version": "2012-10-17", "statement": [{key.lower(): value for key, value in read.items()}]}
    for name, document in {
        "as mc writes it": policy(read | {"Sid": ""}),
        "single values": policy({"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::site/*"}),
        "bucket action on objects": policy(read, allow("s3:ListBucketMultipartUploads", "site/*", Principal=EVERYBODY)),
        "other bucket": policy(allow("s3:GetObject", "elsewhere/*", Principal="*")),
        "unknown action": policy(allow("s3:GetObjekt", "site/*", Principal="*")),
        "no principal": policy(allow("s3:GetObject", "site/*")),
    }.items():
        s3.send("DELETE", "/site?policy=")
        yield Step(name, s3.request("PUT", "/site?policy=", body=json.dumps(document)).outcome).roughly()
        yield Step(f"{name}, then a GET", s3.request("GET", "/site/page", None).outcome)
    for name, document in {
        "own actions": policy(read, allow("s3:ListenBucketNotification s3:HeadBucket", "site", Principal=EVERYBODY)),
        "every bucket": policy(allow("s3:GetObject", "*", Principal="*")),
        "id and same sid": {"ID": "mine"} | policy(read | {"Sid": "a"}, allow("s3:PutObject", "site/in/*", Principal="*", Sid="a")),
        "lower case": lower_case,
    }.items():
        yield Step(name, s3.request("PUT", "/site?policy=", body=json.dumps(document)).outcome).differs("Bucket policies", "Malformed")
    s3.send("PUT", "/site?policy=", body=json.dumps(policy(read, allow("s3:ListBucket", "site", Principal="*", Effect="Deny"))))
    yield s3.request("GET", "/site?list-type=2").differs("Bucket policies", "403")


@case
def lifecycle_rules(s3):
    s3.prepare("mb --with-versioning s3/rules s3/copy")
    for flags in ["--expire-days 30", "--expire-days 7 --prefix logs/ --tags a=b", "--expire-days 1 --size-gt 1MiB --size-lt 1GiB",
                  "--noncurrent-expire-days 3 --noncurrent-expire-newer 2", "--expire-delete-marker"]:
        yield s3.mc(f"ilm rule add {flags} s3/rules", len).gives("ok")
    exported = s3.run(["mc", "ilm", "rule", "export", "s3/rules"])[1]
    yield Step("export", re.sub(r'"ID": ?"\w+"|\s|,?"updatedAt".*', "", exported)).gives("logs/")
    yield s3.mc("ilm rule import s3/copy", stdin=exported).gives("ok")
    yield s3.mc("ilm rule add --expire-days 1 --expire-all-object-versions s3/rules", len).differs("Lifecycle", "NotImplemented")
    yield s3.mc("ilm rule add --noncurrent-expire-newer 2 s3/rules", len).differs("Lifecycle", "fails")
    days = "<Status>Enabled</Status><Expiration><Days>9</Days></Expiration>"
    for name, rules in {
        "neither filter nor prefix": f"<Rule>{days}</Rule>",
        "both forms in one document": f"<Rule><Prefix>a/</Prefix>{days}</Rule><Rule><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "a prefix and an empty filter": f"<Rule><Prefix>a/</Prefix><Filter></Filter>{days}</Rule>",
        "an empty prefix and a filter": f"<Rule><Prefix></Prefix><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "a prefix and a filter": f"<Rule><Prefix>a/</Prefix><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "the time of the last change": f"<Rule><Filter/>{days}</Rule><ExpiryUpdatedAt>2025-01-01T00:00:00Z</ExpiryUpdatedAt>",
        "no action": "<Rule><Filter/><Status>Enabled</Status></Rule>",
    }.items():
        s3.send("DELETE", "/copy?lifecycle=")
        body = f"<LifecycleConfiguration>{rules}</LifecycleConfiguration>"
        yield Step(name, s3.request("PUT", "/copy?lifecycle=", body=body).outcome).roughly()
        expiring = [key for key in "abc" if s3.send("PUT", f"/copy/{key}/1", body="text")[1]["x-amz-expiration"]]
        yield Step(f"{name}: the folders that expire", str(expiring))


@case
def bucket_names(s3):
    for name in ["lake--table-s3", "xn--bucher", "files-s3alias", "a.b-c", "ab", "Upper", "under_score", "192.168.1.1", "a..b"]:
        yield s3.request("PUT", f"/{name}").roughly()
    yield s3.request("PUT", "/lake--table-s3/key").gives("ok")
    yield s3.request("PUT", "/minio").roughly().differs("Buckets", "ok")
    yield s3.request("PUT", "/a.b-c").differs("Buckets", "ok")


@case
def public_acls(s3):
    public = {"x-amz-acl": "public-read"}
    yield s3.request("PUT", "/acls", headers=public).gives("ok")
    yield s3.request("PUT", "/acls/key", headers=public).gives("ok")
    yield s3.request("PUT", "/acls/copy", headers=public | {"x-amz-copy-source": "/acls/key"}).gives("ok")
    yield s3.request("POST", "/acls/large?uploads=", headers=public).gives("ok")
    yield s3.request("PUT", "/acls/key?acl=", headers=public).roughly().gives("refused")
    for path in ["/acls", "/acls/key", "/acls/copy"]:
        yield s3.request("GET", path, None).gives("403")
