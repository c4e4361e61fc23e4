"""Asks a server for every fact in the manifest on standard input, and prints those that differ.

    format2_manifest.py ADMIN_URL [HANDLE_URL]

An answer may have more fields than the manifest, but no longer or shorter list. The last part changes the store.
"""

import base64
import hashlib
import json
import os
import sys
import urllib.error
import urllib.request
from datetime import datetime
from functools import cache
from xml.etree import ElementTree

import boto3
from botocore import UNSIGNED
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError

ENDPOINT = os.environ["AWS_ENDPOINT_URL"]
MANIFEST = json.load(sys.stdin)
GIVEN = MANIFEST["given"]
KEYS = {name: (name, secret) for name, secret in GIVEN["keys"].items()}
KEYS |= {"root": (os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]), "anonymous": ()}
OPERATOR = {"Authorization": f"Bearer {os.environ['AMBRY_ADMIN_TOKEN']}"} if "AMBRY_ADMIN_TOKEN" in os.environ else {}
BUCKET_CALLS = {
    "acl": "bucket_acl", "block": "public_access_block", "cors": "bucket_cors", "encryption": "bucket_encryption",
    "lifecycle": "bucket_lifecycle_configuration", "lock": "object_lock_configuration", "ownership": "bucket_ownership_controls",
    "policy": "bucket_policy", "public": "bucket_policy_status", "region": "bucket_location", "tags": "bucket_tagging",
    "versioning": "bucket_versioning",
}
VERSION_CALLS = {"acl": "object_acl", "hold": "object_legal_hold", "retention": "object_retention", "tags": "object_tagging"}
compared, different = [], []


def expect(where, recorded, actual):
    if isinstance(actual, datetime):
        actual = f"{actual:%Y-%m-%dT%H:%M:%SZ}"
    if isinstance(recorded, dict) and isinstance(actual, dict):
        for name in {"error", *recorded}:
            expect(f"{where}/{name}", recorded.get(name), actual.get(name))
    elif isinstance(recorded, list) and isinstance(actual, list) and len(recorded) == len(actual):
        for place, pair in enumerate(zip(recorded, actual, strict=True)):
            expect(f"{where}/{place}", *pair)
    elif recorded != actual:
        different.append(f"{where}: {actual!r:.120} instead of {recorded!r:.120}")
    elif recorded is not None:
        compared.append(where)


class Caller:
    """Calls one service with one set of keys. A refusal is a result, and pages are joined."""

    def __init__(self, service, keys):
        config = Config(signature_version=None if keys else UNSIGNED, s3={"addressing_style": "path"},
                        request_checksum_calculation="when_required", response_checksum_validation="when_required")
        names = ("aws_access_key_id", "aws_secret_access_key", "aws_session_token")
        self.client = boto3.client(service, endpoint_url=ENDPOINT, config=config, **dict(zip(names, keys, strict=False)))

    def __call__(self, operation, **arguments):
        try:
            return getattr(self.client, operation)(**arguments)
        except ClientError as refusal:
            return {"error": refusal.response["Error"]["Code"], "status": refusal.response["ResponseMetadata"]["HTTPStatusCode"]}

    def all(self, operation, **arguments):
        return self.client.get_paginator(operation).paginate(**arguments).build_full_result()


@cache
def caller(service, name="root"):
    return Caller(service, KEYS[name])


def http(url, method="GET", headers=None):
    try:
        return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            urllib.request.Request(url, method=method, headers=headers or {}), timeout=60)
    except urllib.error.HTTPError as refusal:
        return refusal


def encode(text):
    return base64.b64encode(text.encode()).decode()


def sha256(stream):
    return hashlib.sha256(stream.read()).hexdigest()


def customer_key(secret):
    digest = secret and base64.b64encode(hashlib.md5(secret.encode()).digest()).decode()
    return {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": encode(secret), "SSECustomerKeyMD5": digest} if secret else {}


def address(path):
    """The arguments that name an object, and those that decrypt it."""
    bucket, key = path.split("/", 1)
    return {"Bucket": bucket, "Key": key}, customer_key(GIVEN["customerKeys"].get(path))


def content(s3, **arguments):
    whole = s3("get_object", ChecksumMode="ENABLED", **arguments)
    if "error" in whole:
        return whole | {"head": s3("head_object", **arguments)}
    facts = {"headers": whole, "sha256": sha256(whole["Body"])}
    if whole["ContentLength"] > 65540:
        facts["range"] = sha256(s3("get_object", Range="bytes=65530-65540", **arguments)["Body"])
    return facts


def version(bucket, recorded, listed):
    key = base64.b64decode(recorded["key"]).decode()
    row = listed.get((key, recorded["version"]))
    if row is None:
        return None
    s3 = caller("s3", GIVEN["readers"].get(f"{bucket}/{key}", "root"))
    name, secret = address(f"{bucket}/{key}")
    name["VersionId"] = recorded["version"]
    facts = {"key": encode(key), "version": row["VersionId"], "latest": str(row["IsLatest"]).lower(), "marker": "ETag" not in row,
             "owner": [row["Owner"][field] for field in ("ID", "DisplayName") if field in row["Owner"]]}
    if facts["marker"]:
        return facts | {"head": s3("head_object", **name)}
    facts |= content(s3, **name, **secret)
    facts |= {fact: s3(f"get_{call}", **name) for fact, call in VERSION_CALLS.items() if fact in recorded}
    facts["attributes"] = s3(
        "get_object_attributes", ObjectAttributes=["Checksum", "ETag", "ObjectParts", "ObjectSize", "StorageClass"], **name, **secret)
    if secret:
        facts |= {"withoutKey": s3("get_object", **name), "wrongKey": s3("get_object", **name, **customer_key("x" * 32))}
    return facts


def upload(bucket, row):
    name, secret = address(f"{bucket}/{row['Key']}")
    parts = caller("s3")("list_parts", UploadId=row["UploadId"], **name, **secret)
    return parts | row | {"key": encode(row["Key"]), "parts": parts.get("Parts", [])}


def check_bucket(bucket, recorded):
    # The release that wrote the manifest listed checksums for uploads without an algorithm.
    for one in recorded["uploads"]:
        if "ChecksumAlgorithm" not in one:
            one["parts"] = [{name: value for name, value in part.items() if not name.startswith("Checksum")} for part in one["parts"]]
    s3 = caller("s3")
    versions = s3.all("list_object_versions", Bucket=bucket)
    listed = {(row["Key"], row["VersionId"]): row for kind in ("Versions", "DeleteMarkers") for row in versions.get(kind, [])}
    for kind, is_marker in (("Versions", False), ("DeleteMarkers", True)):
        expect(f"{bucket}/order of {kind}", [row["version"] for row in recorded["versions"] if row["marker"] == is_marker],
               [row["VersionId"] for row in versions.get(kind, [])])
    expect(bucket, recorded, {fact: s3(f"get_{call}", Bucket=bucket) for fact, call in BUCKET_CALLS.items()} | {
        "versions": [version(bucket, one, listed) for one in recorded["versions"]],
        "listing": [[encode(row["Key"]), *(row.get(field) for field in ("Size", "ETag", "LastModified", "StorageClass"))]
                    for row in s3.all("list_objects_v2", Bucket=bucket).get("Contents", [])],
        "folders": [encode(row["Prefix"]) for row in s3.all("list_objects_v2", Bucket=bucket, Delimiter="/").get("CommonPrefixes", [])],
        "uploads": [upload(bucket, row) for row in s3.all("list_multipart_uploads", Bucket=bucket).get("Uploads", [])],
    })


def rights(keys):
    s3 = Caller("s3", keys)
    own = s3("list_buckets")
    facts = {"error": own.get("error"), "owner": own.get("Owner"), "caller": keys and Caller("sts", keys)("get_caller_identity"),
             "buckets": [[row["Name"], row["CreationDate"]] for row in own.get("Buckets", [])]}
    for path in GIVEN["probes"]:
        answer = s3("get_object", **address(path)[0]) if "/" in path else s3("list_objects_v2", Bucket=path)
        facts[path] = answer.get("error", "allowed")
    return facts


def role(user, arn, arguments):
    answer = caller("sts", user)("assume_role", RoleArn=arn, RoleSessionName="sample", **arguments)
    keys = answer.get("Credentials")
    return rights([keys[field] for field in ("AccessKeyId", "SecretAccessKey", "SessionToken")]) if keys else answer


def account(user, number):
    iam = caller("iam", user)
    details = iam.all("get_account_authorization_details", Filter=["Group", "LocalManagedPolicy", "Role", "User"])
    entities = {row["Arn"]: row for row in details.get("GroupDetailList", [])}
    entities |= {row["Arn"]: row | {"keys": iam("list_access_keys", UserName=row["UserName"])} for row in details.get("UserDetailList", [])}
    entities |= {row["Arn"]: row | iam("get_role", RoleName=row["RoleName"]) for row in details.get("RoleDetailList", [])}
    entities |= {row["Arn"]: row | iam("get_policy", PolicyArn=row["Arn"]) for row in details.get("Policies", [])}
    entities |= {row["Arn"]: iam("get_open_id_connect_provider", OpenIDConnectProviderArn=row["Arn"])
                 for row in iam("list_open_id_connect_providers")["OpenIDConnectProviderList"]}

    # boto3 would put the account's number into the host name.
    request = AWSRequest("GET", f"{ENDPOINT}/v20180820/configuration/publicAccessBlock", {"x-amz-account-id": number})
    S3SigV4Auth(Credentials(*KEYS[user]), "s3", "us-east-1").add_auth(request)
    answer = http(request.url, headers=dict(request.headers))
    block = {flag.tag.partition("}")[2]: flag.text for flag in ElementTree.parse(answer).getroot()}
    return {"entities": [entity for _, entity in sorted(entities.items())], "block": block if answer.status == 200 else answer.status}


def handle(url, recorded):
    answer = http(url)
    headers = [[name, answer.headers[name]] for name, _ in recorded["headers"]]
    return {"status": answer.status, "sha256": sha256(answer), "headers": headers}


def read(path):
    name, secret = address(path)
    return content(caller("s3"), **name, **secret)


def complete(path, upload_id):
    name, secret = address(path)
    listed = caller("s3")("list_parts", UploadId=upload_id, **name, **secret)["Parts"]
    parts = [{field: value for field, value in part.items() if field not in ("LastModified", "Size")} for part in listed]
    answer = caller("s3")("complete_multipart_upload", UploadId=upload_id, MultipartUpload={"Parts": parts}, **name, **secret)
    return answer if "error" in answer else read(path)


def delete_locked(path, version_id):
    """Bypasses governance unless that is the only protection."""
    name = address(path)[0] | {"VersionId": version_id}
    head = caller("s3")("head_object", **name)
    bypass = head.get("ObjectLockMode") != "GOVERNANCE" or head.get("ObjectLockLegalHoldStatus") == "ON"
    return caller("s3")("delete_object", BypassGovernanceRetention=bypass, **name)


def append(path):
    name, secret = address(path)
    size = caller("s3")("head_object", **name, **secret)["ContentLength"]
    answer = caller("s3")("put_object", Body=b" and more", WriteOffsetBytes=size, **name, **secret)
    return answer if "error" in answer else read(path)["sha256"]


def put(user, path, size):
    answer = caller("s3", user)("put_object", Body=bytes(size), **address(path)[0])
    return answer if "error" in answer else read(path).get("headers", {})


def change(admin):
    facts = {}
    for verb, action in (("complete ", complete), ("delete ", delete_locked)):
        facts |= {step: action(*step.removeprefix(verb).rsplit(" ", 1)) for step in MANIFEST["finished"] if step.startswith(verb)}
    facts |= {f"append {path}": append(path) for path in GIVEN["appends"]}
    facts |= {f"put {write[1]}": put(*write) for write in GIVEN["writes"]}
    for key, path in GIVEN["disabled"].items():
        http(f"{admin}/kms/keys/{key}/enable", "POST", OPERATOR)
        facts[f"enable {key}"] = read(path)
    for user in GIVEN["declared"]:
        facts[f"change the declared user {user}"] = caller("iam")("tag_user", UserName=user, Tags=[{"Key": "new", "Value": "tag"}])
    usage = json.load(http(f"{admin}/usage", headers=OPERATOR))
    facts["usage"] = {f"{kind} {row['bucket'] or row['owner']}": [row["bytes"], row["objects"]]
                      for kind in ("buckets", "owners") for row in usage[kind]}
    return facts


def main(admin, handles=None):
    expect("admin", MANIFEST["admin"], {path: json.load(http(admin + path, headers=OPERATOR)) for path in MANIFEST["admin"]})
    expect("rights", MANIFEST["rights"], {name: rights(keys) for name, keys in KEYS.items()})
    expect("roles", MANIFEST["roles"], [role(*asked) for asked in GIVEN["roles"]])
    expect("accounts", MANIFEST["accounts"], {user: account(user, number) for user, number in GIVEN["accounts"].items()})
    for keys in GIVEN["sessions"]:
        # Only a server that can still open the token knows that it has expired.
        error = Caller("s3", keys)("list_buckets").get("error", "AccessDenied")
        expect(f"session: {error}", True, error in ("ExpiredToken", "AccessDenied"))
    for bucket, recorded in MANIFEST["buckets"].items():
        check_bucket(bucket, recorded)
    for path, recorded in MANIFEST.get("handles", {}).items():
        expect(path, recorded, handle(handles + path, recorded))
    expect("finished", MANIFEST["finished"], change(admin))
    print(*different[:10], f"{len(compared)} facts are equal, {len(different)} differ", sep="\n")
    return 1 if different else 0


sys.exit(main(*sys.argv[1:]))
