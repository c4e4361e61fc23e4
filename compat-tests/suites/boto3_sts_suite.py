"""boto3 with temporary credentials from AssumeRole."""

import json
import urllib.error
import urllib.request

import boto3
from botocore.client import Config
from botocore.credentials import AssumeRoleCredentialFetcher, DeferredRefreshableCredentials

from checks import ENDPOINT, check, client, refused, run, unique_bucket

BUCKET = ROLE = unique_bucket("sts")


def policy(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


def assume(version="s3v4", **more):
    keys = sts.assume_role(RoleArn=ROLE_ARN, RoleSessionName="work", **more)["Credentials"]
    config = Config(signature_version=version, s3={"addressing_style": "path"})
    return boto3.client("s3", endpoint_url=ENDPOINT, config=config, aws_access_key_id=keys["AccessKeyId"],
                        aws_secret_access_key=keys["SecretAccessKey"], aws_session_token=keys["SessionToken"])


def status(url, form=None):
    try:
        return urllib.request.urlopen(urllib.request.Request(url, *(form or ()))).status
    except urllib.error.HTTPError as error:
        return error.code


def multipart(fields):
    parts = [f'name="{name}"\r\n\r\n{value}' for name, value in fields.items()] + ['name="file"; filename="f"\r\n\r\nform']
    body = "".join(f"--b\r\nContent-Disposition: form-data; {part}\r\n" for part in parts) + "--b--\r\n"
    return body.encode(), {"Content-Type": "multipart/form-data; boundary=b"}


s3, iam, sts = client(), boto3.client("iam", endpoint_url=ENDPOINT), boto3.client("sts", endpoint_url=ENDPOINT)
s3.create_bucket(Bucket=BUCKET)
s3.put_object(Bucket=BUCKET, Key="table/data", Body=b"rows")
TRUST = policy(Principal={"AWS": sts.get_caller_identity()["Account"]}, Action="sts:AssumeRole")
ROLE_ARN = iam.create_role(RoleName=ROLE, AssumeRolePolicyDocument=TRUST)["Role"]["Arn"]
iam.put_role_policy(RoleName=ROLE, PolicyName="p", PolicyDocument=policy(Action="s3:*", Resource=f"arn:aws:s3:::{BUCKET}*"))


@check
def the_sdk_assumes_a_role_by_itself():
    def create_client(service, **arguments):
        return boto3.client(service, endpoint_url=ENDPOINT, **arguments)

    fetcher = AssumeRoleCredentialFetcher(create_client, boto3.DEFAULT_SESSION.get_credentials(), ROLE_ARN)
    keys = DeferredRefreshableCredentials(fetcher.fetch_credentials, "assume-role").get_frozen_credentials()
    role = create_client("sts", aws_access_key_id=keys.access_key, aws_secret_access_key=keys.secret_key, aws_session_token=keys.token)
    assert f":assumed-role/{ROLE}/botocore-session-" in role.get_caller_identity()["Arn"]


@check
def a_session_policy_limits_a_session_to_one_prefix():
    narrow = assume(Policy=json.dumps({"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{BUCKET}/table/*"},
        {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{BUCKET}",
         "Condition": {"StringLike": {"s3:prefix": "table/*"}}},
    ]}))
    assert narrow.get_object(Bucket=BUCKET, Key="table/data")["Body"].read() == b"rows"
    assert narrow.list_objects_v2(Bucket=BUCKET, Prefix="table/")["KeyCount"] == 1
    refused("AccessDenied", narrow.list_objects_v2, Bucket=BUCKET)
    refused("AccessDenied", narrow.put_object, Bucket=BUCKET, Key="table/more", Body=b"")


@check
def urls_and_forms_of_a_session_end_with_its_role():
    signers = [assume("s3v4"), assume("s3")]
    urls = [one.generate_presigned_url("get_object", {"Bucket": BUCKET, "Key": "table/data"}) for one in signers]
    forms = [one.generate_presigned_post(BUCKET, "table/data") for one in signers]

    def statuses():
        return [status(url) for url in urls] + [status(form["url"], multipart(form["fields"])) for form in forms]

    try:
        assert (seen := statuses()) == [200, 200, 204, 204], seen
    finally:
        iam.delete_role_policy(RoleName=ROLE, PolicyName="p")
        iam.delete_role(RoleName=ROLE)
    assert (seen := statuses()) == [400] * 4, seen
    refused("InvalidToken", signers[0].list_objects_v2, Bucket=BUCKET)


run()
s3.delete_object(Bucket=BUCKET, Key="table/data")
s3.delete_bucket(Bucket=BUCKET)
