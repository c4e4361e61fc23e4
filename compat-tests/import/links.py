"""Requests that boto3 signs and a visitor sends: presigned links and forms."""

import http.client
from contextlib import closing
from urllib.parse import urlsplit

import boto3
from botocore.client import Config
from client import Response


def signer(url, keys):
    return boto3.client("s3", "us-east-1", endpoint_url=url, aws_access_key_id=keys[0], aws_secret_access_key=keys[1],
                        config=Config(signature_version="s3v4", s3={"addressing_style": "path"}))


def visit(url, method="GET", body=None, headers=None):
    """Sends the path as it is."""
    host = urlsplit(url).netloc
    with closing(http.client.HTTPConnection(host, timeout=60)) as connection:
        connection.request(method, url.partition(host)[2], body, headers or {})
        response = connection.getresponse()
        return Response(f"{method} {url}", response.status, response.headers, response.read())


def follow_link(s3, bucket, key):
    return visit(signer(s3.url, s3.keys).generate_presigned_url("get_object", {"Bucket": bucket, "Key": key}))


def post_form(s3, bucket, key):
    wish = {"success_action_status": "201"}
    form = signer(s3.url, s3.keys).generate_presigned_post(bucket, key, dict(wish), [wish])
    fields = [(f'name="{name}"', value) for name, value in form["fields"].items()] + [('name="file"; filename="sent"', "form")]
    body = "".join(f"--next\r\nContent-Disposition: form-data; {name}\r\n\r\n{value}\r\n" for name, value in fields) + "--next--\r\n"
    return visit(form["url"], "POST", body, {"content-type": "multipart/form-data; boundary=next"})
