"""boto3 against object lock."""

import time
from datetime import datetime, timedelta, timezone

from checks import check, client, long_check, refused, run, unique_bucket

BUCKET = unique_bucket("objectlock")
s3 = client()
s3.create_bucket(Bucket=BUCKET, ObjectLockEnabledForBucket=True)


def after(**span):
    return datetime.now(timezone.utc).replace(microsecond=0) + timedelta(**span)


def put(key, **lock):
    return {"Bucket": BUCKET, "Key": key, "VersionId": s3.put_object(Bucket=BUCKET, Key=key, Body=b"kept", **lock)["VersionId"]}


@check
def a_locked_bucket_has_versioning_for_good():
    assert s3.get_object_lock_configuration(Bucket=BUCKET)["ObjectLockConfiguration"] == {"ObjectLockEnabled": "Enabled"}
    assert s3.get_bucket_versioning(Bucket=BUCKET)["Status"] == "Enabled"
    refused("InvalidBucketState", s3.put_bucket_versioning, Bucket=BUCKET, VersioningConfiguration={"Status": "Suspended"})


@long_check
def compliance_binds_the_root_owner_until_its_date():
    until = after(seconds=20)
    version = put("compliance", ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=until)
    refused("AccessDenied", s3.delete_object, **version, BypassGovernanceRetention=True)
    assert s3.head_object(**version)["ObjectLockRetainUntilDate"] == until
    time.sleep(max(0, until.timestamp() - time.time()) + 0.1)
    s3.delete_object(**version)


@check
def a_legal_hold_ignores_the_bypass():
    version = put("held", ObjectLockLegalHoldStatus="ON")
    assert s3.get_object_legal_hold(**version)["LegalHold"] == {"Status": "ON"}
    refused("AccessDenied", s3.delete_object, **version, BypassGovernanceRetention=True)
    s3.put_object_legal_hold(**version, LegalHold={"Status": "OFF"})
    s3.delete_object(**version)


@check
def a_default_retention_is_extended_and_bypassed():
    configuration = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 1}}}
    s3.put_object_lock_configuration(Bucket=BUCKET, ObjectLockConfiguration=configuration)
    assert s3.get_object_lock_configuration(Bucket=BUCKET)["ObjectLockConfiguration"] == configuration
    version = put("default")
    first = s3.get_object_retention(**version)["Retention"]
    s3.put_object_retention(**version, Retention=first)
    s3.put_object_retention(**version, Retention={**first, "RetainUntilDate": after(days=2)})
    refused("AccessDenied", s3.put_object_retention, **version, Retention=first)
    objects = {"Objects": [{"Key": "default", "VersionId": version["VersionId"]}]}
    assert s3.delete_objects(Bucket=BUCKET, Delete=objects)["Errors"][0]["Code"] == "AccessDenied"
    refused("BucketNotEmpty", s3.delete_bucket, Bucket=BUCKET)
    s3.delete_objects(Bucket=BUCKET, Delete=objects, BypassGovernanceRetention=True)
    s3.delete_bucket(Bucket=BUCKET)


run()
