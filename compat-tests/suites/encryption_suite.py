"""Server-side encryption with boto3, through the loss and recovery of the metadata. encryption.sh names the phase."""

import io
import os
import sys
import urllib.request

import urllib3

from checks import MIB, check, client, content, refused, run

BUCKET = "encrypted"
SECRET = b"known plaintext that no file may hold;"
SMALL = SECRET * 3
LARGE = SECRET * 1000 + content(9 * MIB, 1) + SECRET
CUSTOMER = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "customer-key-of-thirty-two-bytes"}
KINDS = {
    "s3": ({"ServerSideEncryption": "AES256"}, {}),
    "kms": ({"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "alias/first"}, {}),
    "customer": (CUSTOMER, CUSTOMER),
}
s3 = client(signature_version="s3v4")


def read(key, **more):
    return s3.get_object(Bucket=BUCKET, Key=key, **more)["Body"].read()


def append(key, offset, body, **more):
    """An older boto3 lacks WriteOffsetBytes."""
    def add(request, **_):
        request.headers["x-amz-write-offset-bytes"] = str(offset)

    s3.meta.events.register("before-sign.s3.PutObject", add)
    s3.put_object(Bucket=BUCKET, Key=key, Body=body, **more)
    s3.meta.events.unregister("before-sign.s3.PutObject", add)


def boto3_writes_with_every_kind():
    s3.create_bucket(Bucket=BUCKET)
    for kind, (writing, reading) in KINDS.items():
        s3.put_object(Bucket=BUCKET, Key=f"{kind}/empty", **writing)
        s3.put_object(Bucket=BUCKET, Key=f"{kind}/put", Body=LARGE, **writing)
        s3.upload_fileobj(io.BytesIO(LARGE), BUCKET, f"{kind}/parts", ExtraArgs=dict(writing))
        s3.copy({"Bucket": BUCKET, "Key": "s3/parts"}, BUCKET, f"{kind}/copied", ExtraArgs=dict(writing))

        # The copy makes the second append list the old content as a shared part.
        log = f"{kind}/log"
        s3.put_object(Bucket=BUCKET, Key=log, Body=SECRET, **writing)
        append(log, len(SECRET), SECRET, **reading)
        source = {"CopySource" + name: value for name, value in reading.items()}
        s3.copy_object(Bucket=BUCKET, Key=f"{kind}/shared", CopySource=f"{BUCKET}/{log}", **writing, **source)
        append(log, 2 * len(SECRET), SECRET, **reading)
        assert read(f"{kind}/shared", **reading) == 2 * SECRET

        upload = s3.create_multipart_upload(Bucket=BUCKET, Key="unfinished", **writing)["UploadId"]
        s3.upload_part(Bucket=BUCKET, Key="unfinished", UploadId=upload, PartNumber=1, Body=SMALL, **reading)
    refused("InvalidRequest", s3.get_object, Bucket=BUCKET, Key="customer/put")


def forms_and_presigned_urls_encrypt():
    field = {"x-amz-server-side-encryption": "aws:kms"}
    form = s3.generate_presigned_post(BUCKET, "form", Fields=dict(field), Conditions=[field])
    body, kind = urllib3.encode_multipart_formdata([*form["fields"].items(), ("file", ("f", SMALL))])
    answer = urllib.request.urlopen(urllib.request.Request(form["url"], body, {"Content-Type": kind}))
    assert answer.headers["x-amz-server-side-encryption"] == "aws:kms"

    rules = [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}, "BucketKeyEnabled": False}]
    s3.put_bucket_encryption(Bucket=BUCKET, ServerSideEncryptionConfiguration={"Rules": rules})
    assert s3.get_bucket_encryption(Bucket=BUCKET)["ServerSideEncryptionConfiguration"]["Rules"] == rules
    url = s3.generate_presigned_url("put_object", {"Bucket": BUCKET, "Key": "default"})
    urllib.request.urlopen(urllib.request.Request(url, SMALL, method="PUT"))
    assert s3.head_object(Bucket=BUCKET, Key="default")["ServerSideEncryption"] == "AES256"


def everything_reads_back():
    assert read("form") == read("default") == SMALL
    for kind, (_, reading) in KINDS.items():
        assert read(f"{kind}/empty", **reading) == b""
        assert read(f"{kind}/log", **reading) == SMALL
        for name in ("put", "parts", "copied"):
            assert read(f"{kind}/{name}", **reading) == LARGE
            assert read(f"{kind}/{name}", Range="bytes=8388000-8389000", **reading) == LARGE[8388000:8389001]


def no_file_holds_plaintext_or_the_customers_key():
    s3.delete_bucket_encryption(Bucket=BUCKET)
    s3.put_object(Bucket=BUCKET, Key="control", Body=b"unencrypted control")
    found = set()
    for folder, _, names in os.walk(sys.argv[2]):
        for name in names:
            with open(os.path.join(folder, name), "rb") as file:
                data = file.read()
            found |= {text for text in (SECRET, CUSTOMER["SSECustomerKey"].encode(), b"unencrypted control") if text in data}
    assert found == {b"unencrypted control"}, found


if sys.argv[1] == "write":
    for step in (boto3_writes_with_every_kind, forms_and_presigned_urls_encrypt, everything_reads_back,
                 no_file_holds_plaintext_or_the_customers_key):
        check(step)
    run()
else:
    everything_reads_back()
