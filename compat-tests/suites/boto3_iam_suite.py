"""boto3 against IAM: a user's key gets exactly the rights of its policies. The suite `iam` covers every action."""

import json
import os
import sys

import boto3

from checks import ENDPOINT, check, client, refused, run, unique_bucket

if "COMPAT_MAY_LACK" in os.environ:
    print("skip IAM: another store may not serve it at this endpoint")
    sys.exit(0)

NAME = unique_bucket("iam")
HOME = {
    "Version": "2012-10-17",
    "Statement": [{"Effect": "Allow", "Action": "s3:*Object", "Resource": f"arn:aws:s3:::{NAME}/${{aws:username}}/*"}],
}
root = client()
iam = boto3.client("iam", endpoint_url=ENDPOINT)
root.create_bucket(Bucket=NAME)
iam.create_user(UserName=NAME)
iam.create_group(GroupName=NAME)
policy = iam.create_policy(PolicyName=NAME, PolicyDocument=json.dumps(HOME))["Policy"]["Arn"]
key = iam.create_access_key(UserName=NAME)["AccessKey"]
user = boto3.client(
    "s3", endpoint_url=ENDPOINT, aws_access_key_id=key["AccessKeyId"], aws_secret_access_key=key["SecretAccessKey"])
OWN = {"Bucket": NAME, "Key": f"{NAME}/note"}


@check
def a_group_gives_its_member_a_home_prefix():
    refused("AccessDenied", user.put_object, **OWN)
    iam.attach_group_policy(GroupName=NAME, PolicyArn=policy)
    iam.add_user_to_group(GroupName=NAME, UserName=NAME)
    user.put_object(**OWN, Body=b"mine")
    refused("AccessDenied", user.put_object, Bucket=NAME, Key="other/note")


@check
def a_boundary_limits_the_user():
    iam.put_user_permissions_boundary(UserName=NAME, PermissionsBoundary="arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess")
    assert user.get_object(**OWN)["Body"].read() == b"mine"
    assert "permissions boundary" in refused("AccessDenied", user.put_object, **OWN)["Error"]["Message"]


@check
def documents_and_pages_come_back_as_boto3_expects():
    assert iam.get_policy_version(PolicyArn=policy, VersionId="v1")["PolicyVersion"]["Document"] == HOME
    pages = iam.get_paginator("list_policies").paginate(PaginationConfig={"PageSize": 3})
    assert [one for page in pages for one in page["Policies"]] == iam.list_policies()["Policies"]


@check
def entities_are_deleted_after_their_uses():
    refused("DeleteConflict", iam.delete_user, UserName=NAME)
    iam.delete_access_key(UserName=NAME, AccessKeyId=key["AccessKeyId"])
    refused("InvalidAccessKeyId", user.get_object, **OWN)
    iam.remove_user_from_group(GroupName=NAME, UserName=NAME)
    iam.detach_group_policy(GroupName=NAME, PolicyArn=policy)
    iam.delete_user(UserName=NAME)
    iam.delete_group(GroupName=NAME)
    iam.delete_policy(PolicyArn=policy)
    refused("NoSuchEntity", iam.get_user, UserName=NAME)


run()
root.delete_object(**OWN)
root.delete_bucket(Bucket=NAME)
