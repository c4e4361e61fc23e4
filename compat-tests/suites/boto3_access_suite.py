"""boto3 against bucket policies and public access blocks."""

import json

import boto3
from botocore import UNSIGNED

from checks import ENDPOINT, check, client, refused, run, unique_bucket

ACCOUNT = "000000000000"
BUCKET = unique_bucket("access")
POLICY = json.dumps({
    "Version": "2012-10-17",
    "Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{BUCKET}/*"},
})
s3 = client()
anonymous = client(signature_version=UNSIGNED)
s3.create_bucket(Bucket=BUCKET)
s3.put_object(Bucket=BUCKET, Key="page", Body=b"public")


@check
def a_policy_opens_a_bucket():
    refused("MalformedPolicy", s3.put_bucket_policy, Bucket=BUCKET, Policy=POLICY.replace("GetObject", "ListBucket"))
    s3.put_bucket_policy(Bucket=BUCKET, Policy=POLICY)
    assert s3.get_bucket_policy(Bucket=BUCKET)["Policy"] == POLICY
    assert s3.get_bucket_policy_status(Bucket=BUCKET)["PolicyStatus"]["IsPublic"]
    assert anonymous.get_object(Bucket=BUCKET, Key="page")["Body"].read() == b"public"
    refused("AccessDenied", anonymous.get_object, Bucket=BUCKET, Key="missing")


@check
def the_public_access_block_of_a_bucket():
    s3.put_public_access_block(Bucket=BUCKET, PublicAccessBlockConfiguration={"RestrictPublicBuckets": True})
    assert s3.get_public_access_block(Bucket=BUCKET)["PublicAccessBlockConfiguration"]["RestrictPublicBuckets"]
    refused("AccessDenied", anonymous.get_object, Bucket=BUCKET, Key="page")
    s3.delete_public_access_block(Bucket=BUCKET)


@check
def the_public_access_block_of_an_account():
    def without_host_prefix(request, **_):
        """The client puts the account before the host name, which would need a DNS record."""
        request.url = request.url.replace(f"//{ACCOUNT}.", "//")

    control = boto3.client("s3control", endpoint_url=ENDPOINT)
    control.meta.events.register("before-sign", without_host_prefix)
    control.put_public_access_block(AccountId=ACCOUNT, PublicAccessBlockConfiguration={"BlockPublicPolicy": True})
    try:
        assert control.get_public_access_block(AccountId=ACCOUNT)["PublicAccessBlockConfiguration"]["BlockPublicPolicy"]
        refused("AccessDenied", s3.put_bucket_policy, Bucket=BUCKET, Policy=POLICY)
    finally:
        control.delete_public_access_block(AccountId=ACCOUNT)
    refused("NoSuchPublicAccessBlockConfiguration", control.get_public_access_block, AccountId=ACCOUNT)


run()
s3.delete_object(Bucket=BUCKET, Key="page")
s3.delete_bucket(Bucket=BUCKET)
