"""MinIO's SDK for Python, with its defaults: objects, administration and sessions."""

import io
import json
import os
import urllib.request

from checks import ENDPOINT, MIB, check, content, run
from minio import Minio, MinioAdmin, S3Error
from minio.commonconfig import ComposeSource, CopySource, Tags
from minio.credentials import AssumeRoleProvider, StaticProvider
from minio.deleteobjects import DeleteObject
from minio.versioningconfig import VersioningConfig

HOST = ENDPOINT.partition("//")[2]
ROOT, ANN = (os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]), ("ann", "a-long-password")
READ = {"Version": "2012-10-17", "Statement": [
    {"Effect": "Allow", "Action": ["s3:GetBucketLocation", "s3:ListBucket", "s3:GetObject"], "Resource": ["arn:aws:s3:::python*"]}]}


def admin_of(keys):
    return MinioAdmin(endpoint=HOST, credentials=StaticProvider(*keys), secure=False)


def may_read(provider):
    try:
        return Minio(HOST, credentials=provider, secure=False).get_object("python", "a b+é").read() == b"small"
    except S3Error as error:
        assert error.code in ("AccessDenied", "InvalidAccessKeyId"), error
        return False


s3, admin = Minio(HOST, *ROOT, secure=False), admin_of(ROOT)


@check
def python_uploads_copies_and_composes():
    large, tags = content(11 * MIB, 1), Tags(for_object=True)
    tags["team"] = "a b"
    s3.make_bucket("python")
    s3.put_object("python", "a b+é", io.BytesIO(b"small"), 5, metadata={"color": "red"}, tags=tags)
    s3.put_object("python", "large", io.BytesIO(large), -1, part_size=5 * MIB)
    s3.copy_object("python", "copy", CopySource("python", "a b+é"))
    s3.compose_object("python", "joined", [ComposeSource("python", "large"), ComposeSource("python", "copy")])
    assert urllib.request.urlopen(s3.presigned_get_object("python", "joined")).read() == large + b"small"
    assert s3.get_object_tags("python", "copy") == tags
    listed = {one.object_name: one.metadata for one in s3.list_objects("python", include_user_meta=True)}
    assert list(listed) == ["a b+é", "copy", "joined", "large"] and listed["copy"]["X-Amz-Meta-Color"] == "red", listed


@check
def python_lists_and_removes_versions():
    s3.make_bucket("versions")
    s3.set_bucket_versioning("versions", VersioningConfig("Enabled"))
    ids = [s3.put_object("versions", "key", io.BytesIO(b"x"), 1).version_id for _ in range(2)]
    assert [one.version_id for one in s3.list_objects("versions", include_version=True)] == ids[::-1]
    assert not list(s3.remove_objects("versions", [DeleteObject("key", one) for one in ids]))
    assert not list(s3.list_objects("versions", include_version=True))


@check
def python_adds_a_user_and_attaches_a_policy():
    admin.user_add(*ANN)
    admin.policy_add("read-python", policy=READ)
    assert not may_read(StaticProvider(*ANN))
    admin.attach_policy(["read-python"], user="ann")
    assert json.loads(admin.user_list())["ann"]["policyName"] == "read-python"
    assert may_read(StaticProvider(*ANN))


@check
def python_describes_the_account_of_its_caller():
    own, whole = (json.loads(admin_of(keys).account_info()) for keys in (ANN, ROOT))
    assert own["AccountName"] == "ann" and own["Policy"]["Statement"][0]["Resource"] == READ["Statement"][0]["Resource"], own
    assert [(one["name"], one["access"]) for one in own["Buckets"]] == [("python", {"read": True, "write": False})], own
    assert {one["name"]: one["details"]["versioning"] for one in whole["Buckets"]} == {"python": False, "versions": True}, whole


@check
def python_manages_service_accounts():
    made = json.loads(admin_of(ANN).add_service_account(name="job"))["credentials"]
    keys = StaticProvider(made["accessKey"], made["secretKey"])
    assert may_read(keys) and json.loads(admin.get_service_account(made["accessKey"]))["parentUser"] == "ann"
    assert [one["accessKey"] for one in json.loads(admin.list_service_account("ann"))["accounts"]] == [made["accessKey"]]
    admin.delete_service_account(made["accessKey"])
    assert not may_read(keys)


@check
def python_assumes_a_role_without_a_region():
    assert may_read(AssumeRoleProvider(sts_endpoint=ENDPOINT, access_key=ANN[0], secret_key=ANN[1]))


@check
def python_detaches_the_policy():
    admin.detach_policy(["read-python"], user="ann")
    assert not may_read(StaticProvider(*ANN))


run()
