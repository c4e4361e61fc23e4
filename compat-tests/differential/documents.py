"""Policies, lifecycle rules, names and headers as MinIO's tools and users write them."""
import json
import re

from starts import eventually
from steps import Step, case, covers
from stores import ROOT, allow, policy

EVERYBODY = {"AWS": ["*"]}


@case
def bucket_policies(s3):
    s3.prepare("mb s3/site s3/site2")
    s3.send("PUT", "/site2/page", body="text")
    s3.send("PUT", "/site/other", body="text")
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
        "a pattern of buckets": policy(allow("s3:GetObject", "si*/pa*", Principal={"aws": "*"})),
        "empty fields": {"ID": ""} | policy(read | {"Sid": None}),
        "no statements": policy(),
    }.items():
        yield Step(name, s3.request("PUT", "/site?policy=", body=json.dumps(document)).outcome).gives("ok")
        for method, path in [("GET", "/site/page"), ("GET", "/site/other"), ("PUT", "/site/page"), ("GET", "/site2/page")]:
            yield Step(f"{name}, then {method} {path}", s3.request(method, path, None).outcome)
    for cause, statement in {
        "Condtion, in statement 2": read | {"Condtion": {"Bool": {"aws:SecureTransport": "true"}}},
        "s3:HeadBucket, in statement 2 with the Sid: no": allow("s3:HeadBucket", "site", Principal="*", Effect="Deny", Sid="no"),
    }.items():
        yield Step(cause, s3.send("PUT", "/site?policy=", body=json.dumps(policy(read, statement)))[2]).differs("Bucket policies", cause)
    s3.send("PUT", "/site?policy=", body=json.dumps(policy(read, allow("s3:ListBucket", "site", Principal="*", Effect="Deny"))))
    yield s3.request("GET", "/site?list-type=2").differs("Bucket policies", "403")


@covers("Rules of `mc`", "Loose forms")
def lifecycle_rules(s3):
    s3.prepare("mb --with-versioning s3/rules s3/copy")
    for flags in ["--expire-days 30", "--expire-days 7 --prefix logs/ --tags a=b", "--expire-days 1 --size-gt 1MiB --size-lt 1GiB",
                  "--noncurrent-expire-days 3 --noncurrent-expire-newer 2", "--expire-delete-marker", "--noncurrent-expire-newer 2"]:
        yield s3.mc(f"ilm rule add {flags} s3/rules", len).gives("ok")
    exported = s3.run(["mc", "ilm", "rule", "export", "s3/rules"])[1]
    yield Step("export", re.sub(r'"ID": ?"\w+"|\s|,?"updatedAt".*', "", exported)).gives("logs/")
    yield s3.mc("ilm rule import s3/copy", stdin=exported).gives("ok")
    first = json.loads(exported)["Rules"][0]["ID"]
    for flags in ["--disable", "--enable --expire-days 2 --prefix a/ --tags c=d", "--size-gt 1KiB --size-lt 2KiB",
                  "--noncurrent-expire-newer 4", "--noncurrent-expire-days 5"]:
        s3.prepare(f"ilm rule edit --id {first} {flags} s3/rules")
        yield Step(flags, s3.mc("ilm rule ls s3/rules", lambda rows: rows[0]["config"]["Rules"][0] | {"ID": ""}).outcome).gives("Days")
    s3.prepare(f"ilm rule rm --id {first} s3/rules")
    yield s3.mc("ilm rule ls s3/rules", lambda rows: len(rows[0]["config"]["Rules"])).gives("ok 5")
    days = "<Status>Enabled</Status><Expiration><Days>9</Days></Expiration>"
    for name, rules in {
        "neither filter nor prefix": f"<Rule>{days}</Rule>",
        "both forms in one document": f"<Rule><Prefix>a/</Prefix>{days}</Rule><Rule><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "a prefix and an empty filter": f"<Rule><Prefix>a/</Prefix><Filter></Filter>{days}</Rule>",
        "an empty prefix and a filter": f"<Rule><Prefix></Prefix><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "a prefix and a filter": f"<Rule><Prefix>a/</Prefix><Filter><Prefix>b/</Prefix></Filter>{days}</Rule>",
        "the time of the last change": f"<Rule><Filter/>{days}</Rule><ExpiryUpdatedAt>2025-01-01T00:00:00Z</ExpiryUpdatedAt>",
        "a number beside a prefix": f"<Rule><Prefix>a/</Prefix>{days}{noncurrent('NewerNoncurrentVersions', 1)}</Rule>",
        "the older name of the number": f"<Rule><Filter/>{days}{noncurrent('MaxNoncurrentVersions', 1)}</Rule>",
        "not all versions": f"<Rule>{days.replace('</Days>', '</Days><ExpiredObjectAllVersions>false</ExpiredObjectAllVersions>')}</Rule>",
        "no action": "<Rule><Filter/><Status>Enabled</Status></Rule>",
    }.items():
        s3.send("DELETE", "/copy?lifecycle=")
        body = f"<LifecycleConfiguration>{rules}</LifecycleConfiguration>"
        yield Step(name, s3.request("PUT", "/copy?lifecycle=", body=body).outcome).roughly()
        expiring = [key for key in "abc" if s3.send("PUT", f"/copy/{key}/1", body="text")[1]["x-amz-expiration"]]
        yield Step(f"{name}: the folders that expire", str(expiring))


def noncurrent(name, number):
    return f"<NoncurrentVersionExpiration><{name}>{number}</{name}></NoncurrentVersionExpiration>"


@covers("Number of versions")
def a_number_of_versions_without_days(s3):
    def kept():
        return re.findall(r"<Key>(.*?)</Key>.*?<Size>(\d)<", s3.send("GET", "/counted?versions=")[2])

    s3.stop()
    s3.start({"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_BROWSER": "off", "MINIO_SCANNER_SPEED": "fastest"})
    s3.prepare("mb --with-versioning s3/counted")
    for size in range(1, 6):
        for key in ("many", "one"):
            s3.send("PUT", f"/counted/{key}", body="x" * size)
    s3.prepare("ilm rule add --prefix many --noncurrent-expire-newer 3 s3/counted", "ilm rule add --noncurrent-expire-newer 1 s3/counted")
    eventually(lambda: len(kept()) <= 6)
    yield Step("the versions that stay", " ".join(map("".join, kept()))).gives("many5 many4 many3 many2 one5 one4")
    yield s3.mc("ilm rule add --noncurrent-expire-newer 101 s3/counted", len).differs("Number of versions", "InvalidArgument")


@covers("All versions", "Tiers")
def lifecycle_actions_that_are_refused(s3):
    s3.prepare("mb --with-versioning s3/refused")
    s3.send("PUT", "/refused/key", body="text")
    yield s3.mc("ilm rule add --expire-days 1 --expire-all-object-versions s3/refused", len).differs("All versions", "NotImplemented")
    yield s3.mc("ilm rule add --size-gt 1 --expire-delete-marker s3/refused", len).differs("Rules of `mc`", "InvalidRequest")
    for name in ["DelMarkerExpiration", "AllVersionsExpiration"]:
        body = f"<LifecycleConfiguration><Rule><ID>a</ID><Status>Enabled</Status><{name}><Days>1</Days></{name}></Rule>"
        text = s3.send("PUT", "/refused?lifecycle=", body=f"{body}</LifecycleConfiguration>")[2]
        yield Step(name, text).differs("All versions", f"{name} is not implemented. Use NoncurrentVersionExpiration (rule 1, ")
    for line in ["rule add --transition-days 1 --transition-tier COLD s3/refused", "restore --days 1 s3/refused/key",
                 "rule add --noncurrent-transition-days 1 --noncurrent-transition-tier COLD s3/refused"]:
        yield s3.mc(f"ilm {line}").roughly().gives("refused")
    yield s3.mc("ilm tier list s3").differs("Tiers", "fails")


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
