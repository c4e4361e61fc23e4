"""Asks a server the questions of a sample's manifest, through S3, IAM and the admin API.

The manifests of format 2 and of later releases have one shape, so the suites `format2`, `release3` and `release4` share this module.
"""

import base64
import hashlib
import json
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from http.client import HTTPConnection
from urllib.parse import unquote, urlsplit
from xml.etree import ElementTree

import boto3
from botocore import UNSIGNED
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError

REGION = "us-east-1"
CHECKSUMS = [f"Checksum{name}" for name in "CRC32 CRC32C CRC64NVME SHA1 SHA256 SHA512 MD5 XXHASH64 XXHASH3 XXHASH128 Type".split()]
# The headers that a new write has in every run, and then those that depend on its time.
REPEATABLE_HEADERS = CHECKSUMS + """
    ETag ContentLength ContentType ContentEncoding ContentLanguage ContentDisposition CacheControl ExpiresString Metadata TagCount
    MissingMeta StorageClass WebsiteRedirectLocation ServerSideEncryption SSEKMSKeyId BucketKeyEnabled SSECustomerAlgorithm
    SSECustomerKeyMD5 ObjectLockMode ObjectLockLegalHoldStatus ReplicationStatus""".split()
HEADERS = REPEATABLE_HEADERS + ["LastModified", "VersionId", "Expiration", "ObjectLockRetainUntilDate"]
ATTRIBUTES = ["ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"]
BUCKET_SETTINGS = {
    "acl": ("get_bucket_acl", "Owner", "Grants"),
    "block": ("get_public_access_block", "PublicAccessBlockConfiguration"),
    "cors": ("get_bucket_cors", "CORSRules"),
    "encryption": ("get_bucket_encryption", "ServerSideEncryptionConfiguration"),
    "inventories": ("list_bucket_inventory_configurations", "InventoryConfigurationList"),
    "lifecycle": ("get_bucket_lifecycle_configuration", "Rules"),
    "lock": ("get_object_lock_configuration", "ObjectLockConfiguration"),
    "logging": ("get_bucket_logging", "LoggingEnabled"),
    "notification": ("get_bucket_notification_configuration", "QueueConfigurations", "TopicConfigurations", "LambdaFunctionConfigurations"),
    "ownership": ("get_bucket_ownership_controls", "OwnershipControls"),
    "policy": ("get_bucket_policy", "Policy"),
    "public": ("get_bucket_policy_status", "PolicyStatus"),
    "region": ("get_bucket_location", "LocationConstraint"),
    "replication": ("get_bucket_replication", "ReplicationConfiguration"),
    "tags": ("get_bucket_tagging", "TagSet"),
    "versioning": ("get_bucket_versioning", "Status", "MFADelete"),
    "website": ("get_bucket_website", "IndexDocument", "ErrorDocument", "RoutingRules", "RedirectAllRequestsTo"),
}


def encode(text):
    return base64.b64encode(text.encode()).decode()


def decode(text):
    return base64.b64decode(text).decode()


def sha256(stream):
    return hashlib.sha256(stream.read()).hexdigest()


def as_json(value):
    """Times have whole seconds, because their precision may change between releases."""
    return json.loads(json.dumps(value, default=lambda time: f"{time:%Y-%m-%dT%H:%M:%SZ}"))


def pick(answer, *fields):
    return as_json({field: answer[field] for field in fields if field in answer})


def refusal(error):
    return {"error": error.response["Error"]["Code"], "status": error.response["ResponseMetadata"]["HTTPStatusCode"]}


def ask(call, *fields, **arguments):
    """Returns these fields of the answer, or the refusal. Without fields, a success is empty."""
    try:
        return pick(call(**arguments), *fields)
    except ClientError as error:
        return refusal(error)


def pages(client, operation, size=None, **arguments):
    return list(client.get_paginator(operation).paginate(PaginationConfig={"PageSize": size}, **arguments))


def rows(field, answers):
    return [row for page in answers for row in page.get(field, [])]


def http(url, method="GET", headers=None, body=None):
    """Uses no proxy and follows no redirect."""
    host = urlsplit(url).netloc
    connection = HTTPConnection(host, timeout=60)
    connection.request(method, url.partition(host)[2], body, headers or {})
    return connection.getresponse()


def customer_key(secret):
    digest = base64.b64encode(hashlib.md5(secret.encode()).digest()).decode()
    return {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": encode(secret), "SSECustomerKeyMD5": digest}


def address(path):
    bucket, key = path.split("/", 1)
    return {"Bucket": bucket, "Key": key}


def local_name(element):
    return element.tag.rpartition("}")[2]


def keep_version_order(response_dict, customized_response_dict, **_):
    """Adds `Rows` to a listing: versions and delete markers in their common order, which boto3 loses."""
    if response_dict["status_code"] == 200:
        customized_response_dict["Rows"] = [
            {"key": encode(unquote(row.findtext("{*}Key"))), "version": row.findtext("{*}VersionId"), "latest": row.findtext("{*}IsLatest"),
             "marker": local_name(row) == "DeleteMarker", "owner": [field.text for field in row.findall("{*}Owner/*")]}
            for row in ElementTree.fromstring(response_dict["body"]) if local_name(row) in ("Version", "DeleteMarker")]


@cache
def connect(endpoint, service, access_key=None, secret_key=None, token=None):
    config = Config(signature_version=None if access_key else UNSIGNED, s3={"addressing_style": "path"}, proxies={},
                    request_checksum_calculation="when_required", response_checksum_validation="when_required")
    client = boto3.client(service, REGION, endpoint_url=endpoint, config=config,
                          aws_access_key_id=access_key, aws_secret_access_key=secret_key, aws_session_token=token)
    client.meta.events.register("before-parse.s3.ListObjectVersions", keep_version_order)
    return client


class Answers:
    """The answers of one server to the questions in `given`. Only `finish` changes the store."""

    def __init__(self, given, endpoint, root_keys, admin_url, admin_token):
        self.given = given
        self.endpoint = endpoint
        self.keys = {name: (name, secret) for name, secret in given["keys"].items()} | {"root": root_keys, "anonymous": ()}
        self.admin_url = admin_url
        self.admin_headers = {"Authorization": f"Bearer {admin_token}"} if admin_token else {}
        self.s3 = self.client("s3")
        # The objects of other accounts. boto3 cannot create clients in several threads.
        self.readers = {path: self.client("s3", user) for path, user in given["readers"].items()}

    def client(self, service, user="root"):
        return connect(self.endpoint, service, *self.keys[user])

    def admin(self, path, method="GET"):
        with http(self.admin_url + path, method, self.admin_headers) as answer:
            return json.load(answer) if answer.status == 200 and method == "GET" else {"status": answer.status}

    def identities(self):
        return {
            "rights": {user: self.rights(keys) for user, keys in self.keys.items()},
            "roles": [self._role(*role) for role in self.given["roles"]],
            "sessions": [self._session(keys) for keys in self.given["sessions"]],
            "accounts": {user: self.account(user) for user in self.given["accounts"]},
        }

    def rights(self, keys):
        """The identity of a caller, its buckets, and the results of the reads and listings in `probes`."""
        s3 = connect(self.endpoint, "s3", *keys)
        own = ask(s3.list_buckets, "Buckets", "Owner")
        facts = {"owner": own.get("Owner"), "error": own.get("error"),
                 "buckets": [[row["Name"], row["CreationDate"]] for row in own.get("Buckets", [])]}
        if keys:
            facts["caller"] = ask(connect(self.endpoint, "sts", *keys).get_caller_identity, "Arn", "UserId", "Account")
        for path in self.given["probes"]:
            answer = ask(s3.get_object, **address(path)) if "/" in path else ask(s3.list_objects_v2, Bucket=path, MaxKeys=1)
            facts[path] = answer.get("error", "allowed")
        return facts

    def account(self, user):
        """Leaves out the built-in policies, which belong to the release."""
        iam = self.client("iam", user)
        details = pages(iam, "get_account_authorization_details", Filter=["User", "Group", "Role", "LocalManagedPolicy"])
        entities = {row["Arn"]: row for row in rows("GroupDetailList", details)}
        for row in rows("UserDetailList", details):
            entities[row["Arn"]] = row | {"keys": ask(iam.list_access_keys, "AccessKeyMetadata", UserName=row["UserName"])}
        for row in rows("RoleDetailList", details):
            entities[row["Arn"]] = row | ask(iam.get_role, "Role", RoleName=row["RoleName"])
        for row in rows("Policies", details):
            entities[row["Arn"]] = row | ask(iam.get_policy, "Policy", PolicyArn=row["Arn"])
        for row in iam.list_open_id_connect_providers()["OpenIDConnectProviderList"]:
            entities[row["Arn"]] = ask(iam.get_open_id_connect_provider, "Url", "ClientIDList", "ThumbprintList", "CreateDate", "Tags",
                                       OpenIDConnectProviderArn=row["Arn"])
        return {"entities": [as_json(entities[arn]) for arn in sorted(entities)], "block": self._public_access_block(user)}

    def bucket(self, bucket):
        s3 = self.s3
        facts = {name: ask(getattr(s3, call), *fields, Bucket=bucket) for name, (call, *fields) in BUCKET_SETTINGS.items()}
        # The store itself adds objects to such a bucket, or its listing needs an import's source.
        if bucket in self.given.get("unlisted", {}):
            named = {key: self._content(s3, f"{bucket}/{key}", HEADERS) for key in self.given["unlisted"][bucket]}
            return facts | {"versions": [], "uploads": [], "named": named}
        versions = rows("Rows", pages(s3, "list_object_versions", 50, Bucket=bucket))
        objects = as_json(rows("Contents", pages(s3, "list_objects_v2", 50, Bucket=bucket)))
        folders = rows("CommonPrefixes", pages(s3, "list_objects_v2", Bucket=bucket, Delimiter="/"))
        uploads = rows("Uploads", pages(s3, "list_multipart_uploads", 2, Bucket=bucket))
        with ThreadPoolExecutor(4) as pool:
            return facts | {
                "versions": list(pool.map(lambda row: row | self._version(bucket, row, "error" not in facts["lock"]), versions)),
                "listing": [[encode(row["Key"]), row["Size"], row["ETag"], row["LastModified"], row.get("StorageClass")]
                            for row in objects],
                "folders": [encode(row["Prefix"]) for row in folders],
                "uploads": [self._upload(bucket, row) for row in uploads],
            }

    def finish(self, buckets):
        """Makes the changes that reveal what reads cannot: the content of parts, and the effect of locks, quotas and defaults."""
        facts = {}
        for bucket, found in buckets.items():
            facts.update(self._complete_uploads(bucket, found["uploads"]))
            facts.update(self._delete_locked(bucket, found["versions"]))
        for path in self.given["appends"]:
            facts[f"append {path}"] = self._append(path)
        for user, path, size in self.given["writes"]:
            facts[f"put {path}"] = self._put(user, path, size)
        for key, path in self.given["disabled"].items():
            self.admin(f"/kms/keys/{key}/enable", "POST")
            facts[f"enable {key}"] = self._new_content(path)
        for user in self.given["declared"]:
            facts[f"change the declared user {user}"] = ask(self.client("iam").tag_user, UserName=user, Tags=[{"Key": "a", "Value": "b"}])
        return facts

    def _role(self, user, arn, arguments):
        answer = ask(self.client("sts", user).assume_role, "Credentials", RoleArn=arn, RoleSessionName="sample", **arguments)
        keys = answer.get("Credentials")
        return self.rights([keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]]) if keys else answer

    def _session(self, keys):
        """Only a server that can still open the token knows that it has expired."""
        error = ask(connect(self.endpoint, "s3", *keys).list_buckets).get("error")
        return "its token opens" if error in (None, "AccessDenied", "ExpiredToken") else error

    def _public_access_block(self, user):
        """boto3 would put the account's number into the host name."""
        url = f"{self.endpoint}/v20180820/configuration/publicAccessBlock"
        request = AWSRequest("GET", url, {"x-amz-account-id": self.given["accounts"][user]})
        S3SigV4Auth(Credentials(*self.keys[user]), "s3", REGION).add_auth(request)
        with http(url, headers=dict(request.headers)) as answer:
            return {local_name(flag): flag.text for flag in ElementTree.parse(answer).getroot()} if answer.status == 200 else answer.status

    def _secret(self, path):
        """The arguments that decrypt an object."""
        secret = self.given["customerKeys"].get(path)
        return customer_key(secret) if secret else {}

    def _content(self, s3, path, headers, **version):
        name = address(path) | self._secret(path) | version
        try:
            whole = s3.get_object(ChecksumMode="ENABLED", **name)
        except ClientError as error:
            return refusal(error) | {"head": ask(s3.head_object, *headers, **name)}
        facts = {"headers": pick(whole, *headers), "sha256": sha256(whole["Body"])}
        # The range crosses the end of the first frame of encrypted content.
        if whole["ContentLength"] > 65540:
            facts["range"] = sha256(s3.get_object(Range="bytes=65530-65540", **name)["Body"])
        return facts

    def _new_content(self, path):
        return self._content(self.s3, path, REPEATABLE_HEADERS)

    def _version(self, bucket, row, has_object_lock):
        path = f"{bucket}/{decode(row['key'])}"
        name, secret = address(path) | {"VersionId": row["version"]}, self._secret(path)
        if row["marker"]:
            return {"head": ask(self.s3.head_object, **name)}
        s3 = self.readers.get(path, self.s3)
        attributes = ask(s3.get_object_attributes, *ATTRIBUTES, ObjectAttributes=ATTRIBUTES, **name, **secret)
        if "ObjectParts" in attributes:
            attributes["ObjectParts"] = pick(attributes["ObjectParts"], "TotalPartsCount", "Parts")
        facts = self._content(s3, path, HEADERS, VersionId=row["version"]) | {
            "attributes": attributes,
            "tags": ask(s3.get_object_tagging, "TagSet", **name),
            "acl": ask(s3.get_object_acl, "Owner", "Grants", **name),
        }
        if secret:
            facts["withoutKey"] = ask(s3.get_object, **name)
            facts["wrongKey"] = ask(s3.get_object, **name, **customer_key("w" * 32))
        if has_object_lock:
            facts["retention"] = ask(s3.get_object_retention, "Retention", **name)
            facts["hold"] = ask(s3.get_object_legal_hold, "LegalHold", **name)
        return facts

    def _upload(self, bucket, row):
        path = f"{bucket}/{row['Key']}"
        listed = pages(self.s3, "list_parts", UploadId=row["UploadId"], **address(path), **self._secret(path))
        return {
            "key": encode(row["Key"]),
            "parts": [pick(part, "PartNumber", "Size", "ETag", "LastModified", *CHECKSUMS) for part in rows("Parts", listed)],
            **pick(listed[0], "AbortDate", "AbortRuleId"),
            **pick(row, "UploadId", "Initiated", "StorageClass", "Owner", "Initiator", "ChecksumAlgorithm", "ChecksumType"),
        }

    def _complete_uploads(self, bucket, uploads):
        for upload in uploads:
            path = f"{bucket}/{decode(upload['key'])}"
            if parts := [pick(part, "PartNumber", "ETag", *CHECKSUMS) for part in upload["parts"]]:
                refused = ask(self.s3.complete_multipart_upload, UploadId=upload["UploadId"], MultipartUpload={"Parts": parts},
                              **address(path), **self._secret(path))
                yield f"complete {path} {upload['UploadId']}", refused or self._new_content(path)

    def _delete_locked(self, bucket, versions):
        """Bypasses governance unless that is the only protection."""
        for row in versions:
            path = f"{bucket}/{decode(row['key'])}"
            mode = row.get("retention", {}).get("Retention", {}).get("Mode")
            is_held = row.get("hold", {}).get("LegalHold", {}).get("Status") == "ON"
            if mode or is_held:
                bypass = is_held or mode == "COMPLIANCE"
                answer = ask(self.s3.delete_object, VersionId=row["version"], BypassGovernanceRetention=bypass, **address(path))
                yield f"delete {path} {row['version']}", answer

    def _append(self, path):
        name = address(path) | self._secret(path)
        size = ask(self.s3.head_object, "ContentLength", **name).get("ContentLength", 0)
        refused = ask(self.s3.put_object, Body=b" and more", WriteOffsetBytes=size, **name)
        return refused or self._new_content(path).get("sha256")

    def _put(self, user, path, size):
        if refused := ask(self.client("s3", user).put_object, Body=b"n" * size, **address(path)):
            return refused
        return pick(self._new_content(path).get("headers", {}), "ContentLength", "ServerSideEncryption", "SSEKMSKeyId", "ObjectLockMode")
