"""boto3 against the running store. Prints one "ok" or "not ok" line a check; the runner counts them."""

import base64
import hashlib
import io
import os
import random
import urllib.parse
import urllib.request
import zlib
from concurrent.futures import ThreadPoolExecutor

import boto3
from boto3.s3.transfer import TransferConfig
from botocore.client import Config
from botocore.exceptions import ClientError

from checks import ENDPOINT, MIB, check, client, content, refused, run, unique_bucket

BUCKET = unique_bucket("boto3")
s3 = client()


@check
def create_and_head_bucket():
    s3.create_bucket(Bucket=BUCKET)
    head = s3.head_bucket(Bucket=BUCKET)
    assert head["ResponseMetadata"]["HTTPHeaders"]["x-amz-bucket-region"] == os.environ["AWS_REGION"]
    assert BUCKET in [bucket["Name"] for bucket in s3.list_buckets()["Buckets"]]
    assert s3.get_bucket_location(Bucket=BUCKET)["LocationConstraint"] in (None, os.environ["AWS_REGION"])
    refused("NoSuchBucket", s3.list_objects_v2, Bucket=BUCKET + "-not")


@check
def put_get_head_with_everything():
    body = content(100_000, 1)
    put = s3.put_object(
        Bucket=BUCKET, Key="full", Body=body, ContentType="text/x-thing", CacheControl="max-age=5",
        ContentDisposition="attachment", ContentEncoding="identity", ContentLanguage="de",
        Metadata={"shape": "round", "note": "a  b"})
    assert put["ETag"] == f'"{hashlib.md5(body).hexdigest()}"'
    got = s3.get_object(Bucket=BUCKET, Key="full")
    assert got["Body"].read() == body
    head = s3.head_object(Bucket=BUCKET, Key="full")
    for answer in (got, head):
        assert answer["ContentType"] == "text/x-thing" and answer["CacheControl"] == "max-age=5"
        assert answer["ContentDisposition"] == "attachment" and answer["ContentLanguage"] == "de"
        assert answer["Metadata"] == {"shape": "round", "note": "a  b"}, answer["Metadata"]
        assert answer["ContentLength"] == len(body) and answer["ETag"] == put["ETag"]
        assert answer["AcceptRanges"] == "bytes"


@check
def empty_object_and_folder_key():
    for key in ("empty", "dir/", "dir/sub//x", "a", "a/b"):
        s3.put_object(Bucket=BUCKET, Key=key, Body=b"")
        assert s3.head_object(Bucket=BUCKET, Key=key)["ContentLength"] == 0


@check
def odd_keys_are_never_normalised():
    keys = [
        "odd/a//b", "odd/./c", "odd/../d", "odd/%2F", "odd/plus+plus", "odd/space ", "odd/ä", "odd/a\u0308", "odd/日本語",
        "odd/\U0001F600", "odd/\uff5e", "odd/&<>\"'", "odd/tab\there", "odd/=?#", "odd/" + "x" * 1019,
    ]
    for key in keys:
        s3.put_object(Bucket=BUCKET, Key=key, Body=key.encode())
    for key in keys:
        assert s3.get_object(Bucket=BUCKET, Key=key)["Body"].read() == key.encode(), key
    listed = [item["Key"] for item in s3.list_objects_v2(Bucket=BUCKET, Prefix="odd/")["Contents"]]
    assert listed == sorted(keys, key=lambda key: key.encode()), listed
    refused("KeyTooLongError", s3.put_object, Bucket=BUCKET, Key="k" * 1025, Body=b"")


@check
def empty_object_does_not_stall_the_next_request():
    impatient = client(read_timeout=60, retries={"max_attempts": 0})
    for number in range(3):
        impatient.put_object(Bucket=BUCKET, Key="nothing", Body=b"")
        impatient.put_object(Bucket=BUCKET, Key="something", Body=b"x" * (number + 1))
    assert impatient.get_object(Bucket=BUCKET, Key="something")["Body"].read() == b"xxx"


@check
def ranges_and_conditions():
    body = content(50_000, 2)
    tag = s3.put_object(Bucket=BUCKET, Key="range", Body=body)["ETag"]
    for text, wanted in (("bytes=0-0", body[:1]), ("bytes=100-199", body[100:200]), ("bytes=49990-60000", body[49990:]),
                         ("bytes=-10", body[-10:]), ("bytes=0-", body)):
        got = s3.get_object(Bucket=BUCKET, Key="range", Range=text)
        assert got["Body"].read() == wanted and got["ResponseMetadata"]["HTTPStatusCode"] == 206, text
        assert s3.head_object(Bucket=BUCKET, Key="range", Range=text)["ContentLength"] == len(wanted)
    answer = refused("InvalidRange", s3.get_object, Bucket=BUCKET, Key="range", Range="bytes=50000-")
    assert answer["ResponseMetadata"]["HTTPHeaders"]["content-range"] == "bytes */50000"
    refused("304", s3.get_object, Bucket=BUCKET, Key="range", IfNoneMatch=tag)
    refused("PreconditionFailed", s3.get_object, Bucket=BUCKET, Key="range", IfMatch='"other"')
    assert s3.get_object(Bucket=BUCKET, Key="range", IfMatch=tag)["ContentLength"] == len(body)


@check
def conditional_put_has_one_winner():
    def attempt(number):
        try:
            s3.put_object(Bucket=BUCKET, Key="lock", Body=str(number).encode(), IfNoneMatch="*")
            return number
        except ClientError as error:
            assert error.response["Error"]["Code"] in ("PreconditionFailed", "ConditionalRequestConflict"), error
            return None

    with ThreadPoolExecutor(16) as pool:
        winners = [number for number in pool.map(attempt, range(48)) if number is not None]
    assert len(winners) == 1, winners
    assert s3.get_object(Bucket=BUCKET, Key="lock")["Body"].read() == str(winners[0]).encode()
    tag = s3.head_object(Bucket=BUCKET, Key="lock")["ETag"]
    s3.put_object(Bucket=BUCKET, Key="lock", Body=b"next", IfMatch=tag)
    refused("PreconditionFailed", s3.put_object, Bucket=BUCKET, Key="lock", Body=b"late", IfMatch=tag)
    refused("NoSuchKey", s3.put_object, Bucket=BUCKET, Key="no-lock", Body=b"x", IfMatch=tag)


def reflected_crc(bits, polynomial):
    def digest(body):
        value = (1 << bits) - 1
        for byte in body:
            value ^= byte
            for _ in range(8):
                value = value >> 1 ^ (polynomial if value & 1 else 0)
        return (value ^ (1 << bits) - 1).to_bytes(bits // 8, "big")
    return digest


# Computed here, so that nothing depends on which of them this boto3 can compute itself.
DIGESTS = {
    "CRC32": lambda body: zlib.crc32(body).to_bytes(4, "big"),
    "CRC32C": reflected_crc(32, 0x82F63B78),
    "CRC64NVME": reflected_crc(64, 0x9A6C9329AC4BC9B5),
    "SHA1": lambda body: hashlib.sha1(body).digest(),
    "SHA256": lambda body: hashlib.sha256(body).digest(),
    "SHA512": lambda body: hashlib.sha512(body).digest(),
    "MD5": lambda body: hashlib.md5(body).digest(),
}
KNOWN_ALGORITHMS = s3.meta.service_model.shape_for("ChecksumAlgorithm").enum


def checksum(algorithm, body):
    return base64.b64encode(DIGESTS[algorithm](body)).decode()


@check
def checksums_are_verified_and_returned():
    body = content(10_000, 3)
    # Otherwise boto3 sends again, after a pause, what was refused with BadDigest.
    put_once = client(retries={"max_attempts": 0}).put_object
    for algorithm in DIGESTS.keys() & set(KNOWN_ALGORITHMS):
        key, field = f"sum-{algorithm}", f"Checksum{algorithm}"
        put = s3.put_object(Bucket=BUCKET, Key=key, Body=body, **{field: checksum(algorithm, body)})
        got = s3.get_object(Bucket=BUCKET, Key=key, ChecksumMode="ENABLED")
        assert got["Body"].read() == body
        assert got[field] == put[field] == checksum(algorithm, body), algorithm
        refused("BadDigest", put_once, Bucket=BUCKET, Key="bad", Body=body, **{field: checksum(algorithm, b"other")})
    refused("BadDigest", put_once, Bucket=BUCKET, Key="bad", Body=body, ContentMD5="1B2M2Y8AsgTpgAmY7PhCfg==")
    refused("404", s3.head_object, Bucket=BUCKET, Key="bad")


@check
def checksums_of_multipart_uploads_are_of_the_parts_or_of_the_whole():
    parts = [content(5 * MIB, 13), content(1000, 14)]
    for algorithm, kind in (("SHA256", "COMPOSITE"), ("CRC32", "FULL_OBJECT")):
        key, field = f"sums-{algorithm}", f"Checksum{algorithm}"
        upload = s3.create_multipart_upload(
            Bucket=BUCKET, Key=key, ChecksumAlgorithm=algorithm, ChecksumType=kind)["UploadId"]
        manifest = []
        for number, part in enumerate(parts, 1):
            sent = s3.upload_part(
                Bucket=BUCKET, Key=key, UploadId=upload, PartNumber=number, Body=part, ChecksumAlgorithm=algorithm)
            manifest.append({"PartNumber": number, "ETag": sent["ETag"], field: sent[field]})
        if kind == "COMPOSITE":
            wanted = checksum(algorithm, b"".join(DIGESTS[algorithm](part) for part in parts)) + "-2"
        else:
            wanted = checksum(algorithm, b"".join(parts))
        done = s3.complete_multipart_upload(
            Bucket=BUCKET, Key=key, UploadId=upload, MultipartUpload={"Parts": manifest}, ChecksumType=kind)
        head = s3.head_object(Bucket=BUCKET, Key=key, ChecksumMode="ENABLED")
        assert (done[field], head[field], head["ChecksumType"]) == (wanted, wanted, kind), (done, head)


@check
def multipart_in_any_order():
    parts = [content(5 * MIB, 10), content(5 * MIB + 1, 11), content(123, 12)]
    upload = s3.create_multipart_upload(Bucket=BUCKET, Key="parts", ContentType="x/y", Metadata={"made": "inparts"})["UploadId"]
    tags = {}
    for number in (3, 1, 2):
        tags[number] = s3.upload_part(
            Bucket=BUCKET, Key="parts", UploadId=upload, PartNumber=number, Body=parts[number - 1])["ETag"]
    listed = s3.list_parts(Bucket=BUCKET, Key="parts", UploadId=upload)
    assert [part["PartNumber"] for part in listed["Parts"]] == [1, 2, 3]
    assert upload in [item["UploadId"] for item in s3.list_multipart_uploads(Bucket=BUCKET)["Uploads"]]
    manifest = {"Parts": [{"PartNumber": number, "ETag": tags[number]} for number in (1, 2, 3)]}
    done = s3.complete_multipart_upload(Bucket=BUCKET, Key="parts", UploadId=upload, MultipartUpload=manifest)
    wanted = hashlib.md5(b"".join(hashlib.md5(part).digest() for part in parts)).hexdigest()
    assert done["ETag"] == f'"{wanted}-3"', done["ETag"]
    again = s3.complete_multipart_upload(Bucket=BUCKET, Key="parts", UploadId=upload, MultipartUpload=manifest)
    assert again["ETag"] == done["ETag"]
    got = s3.get_object(Bucket=BUCKET, Key="parts")
    assert got["Body"].read() == b"".join(parts) and got["Metadata"] == {"made": "inparts"}
    second = s3.get_object(Bucket=BUCKET, Key="parts", PartNumber=2)
    assert second["Body"].read() == parts[1] and second["PartsCount"] == 3
    across = s3.get_object(Bucket=BUCKET, Key="parts", Range=f"bytes={5 * MIB - 5}-{5 * MIB + 4}")
    assert across["Body"].read() == parts[0][-5:] + parts[1][:5]


@check
def multipart_faults():
    upload = s3.create_multipart_upload(Bucket=BUCKET, Key="faulty")["UploadId"]
    one = s3.upload_part(Bucket=BUCKET, Key="faulty", UploadId=upload, PartNumber=1, Body=b"small")["ETag"]
    two = s3.upload_part(Bucket=BUCKET, Key="faulty", UploadId=upload, PartNumber=2, Body=b"tiny")["ETag"]

    def complete(*pairs):
        manifest = {"Parts": [{"PartNumber": number, "ETag": tag} for number, tag in pairs]}
        return lambda: s3.complete_multipart_upload(Bucket=BUCKET, Key="faulty", UploadId=upload, MultipartUpload=manifest)

    refused("EntityTooSmall", complete((1, one), (2, two)))
    refused("InvalidPartOrder", complete((2, two), (1, one)))
    refused("InvalidPart", complete((1, one), (3, one)))
    refused("InvalidPart", complete((1, two)))
    s3.abort_multipart_upload(Bucket=BUCKET, Key="faulty", UploadId=upload)
    refused("NoSuchUpload", complete((1, one)))
    refused("NoSuchUpload", s3.list_parts, Bucket=BUCKET, Key="faulty", UploadId=upload)
    refused("404", s3.head_object, Bucket=BUCKET, Key="faulty")


@check
def upload_part_copy():
    body = content(12 * MIB, 20)
    s3.put_object(Bucket=BUCKET, Key="source", Body=body)
    upload = s3.create_multipart_upload(Bucket=BUCKET, Key="assembled")["UploadId"]
    parts = []
    for number, (first, last) in enumerate(((0, 6 * MIB - 1), (6 * MIB, 12 * MIB - 1)), 1):
        copied = s3.upload_part_copy(
            Bucket=BUCKET, Key="assembled", UploadId=upload, PartNumber=number,
            CopySource={"Bucket": BUCKET, "Key": "source"}, CopySourceRange=f"bytes={first}-{last}")
        parts.append({"PartNumber": number, "ETag": copied["CopyPartResult"]["ETag"]})
    s3.complete_multipart_upload(Bucket=BUCKET, Key="assembled", UploadId=upload, MultipartUpload={"Parts": parts})
    assert s3.get_object(Bucket=BUCKET, Key="assembled")["Body"].read() == body


@check
def copies_survive_their_source():
    body = content(9 * MIB, 21)
    s3.put_object(Bucket=BUCKET, Key="copy/source", Body=body, Metadata={"a": "1"}, ContentType="x/source")
    s3.copy_object(Bucket=BUCKET, Key="copy/kept", CopySource={"Bucket": BUCKET, "Key": "copy/source"})
    s3.copy_object(Bucket=BUCKET, Key="copy/again", CopySource={"Bucket": BUCKET, "Key": "copy/kept"},
                   MetadataDirective="REPLACE", Metadata={"b": "2"}, ContentType="x/new")
    s3.delete_object(Bucket=BUCKET, Key="copy/source")
    kept = s3.get_object(Bucket=BUCKET, Key="copy/kept")
    assert kept["Body"].read() == body and kept["Metadata"] == {"a": "1"} and kept["ContentType"] == "x/source"
    s3.put_object(Bucket=BUCKET, Key="copy/kept", Body=b"overwritten")
    again = s3.get_object(Bucket=BUCKET, Key="copy/again")
    assert again["Body"].read() == body and again["Metadata"] == {"b": "2"} and again["ContentType"] == "x/new"
    refused("InvalidRequest", s3.copy_object, Bucket=BUCKET, Key="copy/again", CopySource={"Bucket": BUCKET, "Key": "copy/again"})
    s3.copy_object(Bucket=BUCKET, Key="copy/again", CopySource={"Bucket": BUCKET, "Key": "copy/again"},
                   MetadataDirective="REPLACE", Metadata={"c": "3"})
    assert s3.get_object(Bucket=BUCKET, Key="copy/again")["Body"].read() == body
    refused("PreconditionFailed", s3.copy_object, Bucket=BUCKET, Key="copy/x",
            CopySource={"Bucket": BUCKET, "Key": "copy/again"}, CopySourceIfMatch='"nothing"')


@check
def listing_pages_agree_with_a_model():
    chance = random.Random(5)
    keys = sorted({"list/" + "/".join(chance.choice(("a", "b", "a-", "ä", "zz")) for _ in range(chance.randrange(1, 5)))
                   + str(chance.randrange(40)) for _ in range(300)}, key=lambda key: key.encode())
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda key: s3.put_object(Bucket=BUCKET, Key=key, Body=b"x"), keys))
    for delimiter in ("", "/", "a", "a/", "b/zz"):
        for size in (1, 7, 1000) if delimiter else (7, 1000):
            wanted = []
            for key in keys:
                at = key.find(delimiter, len("list/")) if delimiter else -1
                item = key[:at + len(delimiter)] if at >= 0 else key
                if not wanted or wanted[-1] != item:
                    wanted.append(item)
            for operation in ("list_objects_v2", "list_objects"):
                found = []
                paginator = s3.get_paginator(operation)
                for page in paginator.paginate(Bucket=BUCKET, Prefix="list/", Delimiter=delimiter,
                                               PaginationConfig={"PageSize": size}):
                    page_items = [item["Key"] for item in page.get("Contents", [])]
                    page_items += [item["Prefix"] for item in page.get("CommonPrefixes", [])]
                    assert len(page_items) <= size
                    found += sorted(page_items, key=lambda key: key.encode())
                assert found == wanted, (operation, delimiter, size)
    assert s3.list_objects_v2(Bucket=BUCKET, Prefix="list/", MaxKeys=0)["KeyCount"] == 0
    after = s3.list_objects_v2(Bucket=BUCKET, Prefix="list/", StartAfter=keys[10], MaxKeys=1)
    assert after["Contents"][0]["Key"] == keys[11]


@check
def delete_many():
    keys = [f"many/{number}" for number in range(60)]
    for key in keys:
        s3.put_object(Bucket=BUCKET, Key=key, Body=b"x")
    answer = s3.delete_objects(Bucket=BUCKET, Delete={"Objects": [{"Key": key} for key in keys + ["many/absent"]]})
    assert len(answer["Deleted"]) == 61 and "Errors" not in answer
    assert s3.list_objects_v2(Bucket=BUCKET, Prefix="many/")["KeyCount"] == 0
    quiet = s3.delete_objects(Bucket=BUCKET, Delete={"Objects": [{"Key": "many/0"}], "Quiet": True})
    assert "Deleted" not in quiet
    s3.delete_object(Bucket=BUCKET, Key="never-there")


@check
def presigned_urls_of_version_4():
    presigned_urls(client(signature_version="s3v4"))


@check
def presigned_urls_of_version_2():
    presigned_urls(client(signature_version="s3"))


def presigned_urls(s3):
    body = content(2000, 30)
    url = s3.generate_presigned_url("put_object", Params={
        "Bucket": BUCKET, "Key": "signed url+é", "ContentType": "application/octet-stream"})
    request = urllib.request.Request(url, data=body, method="PUT", headers={"Content-Type": "application/octet-stream"})
    assert urllib.request.urlopen(request).status == 200
    url = s3.generate_presigned_url("get_object", Params={
        "Bucket": BUCKET, "Key": "signed url+é", "ResponseContentType": "text/odd", "ResponseCacheControl": "no-cache"})
    with urllib.request.urlopen(url) as answer:
        assert answer.read() == body
        assert answer.headers["Content-Type"] == "text/odd" and answer.headers["Cache-Control"] == "no-cache"
    with urllib.request.urlopen(s3.generate_presigned_url("list_objects_v2", Params={"Bucket": BUCKET})) as answer:
        assert b"<ListBucketResult" in answer.read()
    try:
        urllib.request.urlopen(url.replace("odd", "even"))
        raise AssertionError("a tampered URL was served")
    except urllib.error.HTTPError as error:
        assert error.code == 403 and b"SignatureDoesNotMatch" in error.read()
    try:
        urllib.request.urlopen(f"{ENDPOINT}/{BUCKET}/full")
        raise AssertionError("an anonymous request was served")
    except urllib.error.HTTPError as error:
        assert error.code == 403 and b"AccessDenied" in error.read()


@check
def forms_of_browsers():
    body = content(3000, 31)
    for version in ("s3v4", "s3"):
        form = client(signature_version=version).generate_presigned_post(
            BUCKET, "form/${filename}", Fields={"x-amz-meta-by": version},
            Conditions=[{"x-amz-meta-by": version}, ["content-length-range", 1, 3000]])
        assert post_form(form, "photo é.png", body) == (204, b"")
        got = s3.get_object(Bucket=BUCKET, Key="form/photo é.png")
        assert got["Body"].read() == body and got["Metadata"] == {"by": version}
        status, answer = post_form(form, "long.png", body + b"x")
        assert status == 400 and b"<Code>EntityTooLarge</Code>" in answer, answer
        form["fields"]["x-amz-meta-by"] = "another"
        status, answer = post_form(form, "photo.png", body)
        assert status == 403 and b"Policy Condition failed" in answer, answer


def post_form(form, name, body):
    head = "".join(
        f'--edge\r\nContent-Disposition: form-data; name="{field}"\r\n\r\n{value}\r\n'
        for field, value in form["fields"].items())
    head += f'--edge\r\nContent-Disposition: form-data; name="file"; filename="{name}"\r\n\r\n'
    request = urllib.request.Request(
        form["url"], data=head.encode() + body + b"\r\n--edge--\r\n",
        headers={"Content-Type": "multipart/form-data; boundary=edge"})
    try:
        with urllib.request.urlopen(request) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


@check
def transfer_manager_with_many_parts():
    body = content(40 * MIB + 17, 40)
    config = TransferConfig(multipart_threshold=5 * MIB, multipart_chunksize=5 * MIB, max_concurrency=8)
    s3.upload_fileobj(io.BytesIO(body), BUCKET, "transfer", Config=config)
    target = io.BytesIO()
    s3.download_fileobj(BUCKET, "transfer", target, Config=config)
    assert target.getvalue() == body
    s3.copy({"Bucket": BUCKET, "Key": "transfer"}, BUCKET, "transfer-copy", Config=config)
    target = io.BytesIO()
    s3.download_fileobj(BUCKET, "transfer-copy", target, Config=config)
    assert target.getvalue() == body


@check
def virtual_host_style():
    if urllib.parse.urlparse(ENDPOINT).hostname != "127.0.0.1":
        return
    request = urllib.request.Request(
        client(signature_version="s3v4").generate_presigned_url("get_object", Params={"Bucket": BUCKET, "Key": "full"}))
    with urllib.request.urlopen(request) as answer:
        wanted = answer.read()
    scheme, port = urllib.parse.urlparse(ENDPOINT).scheme, urllib.parse.urlparse(ENDPOINT).port
    virtual = boto3.client("s3", endpoint_url=f"{scheme}://s3.localhost:{port}",
                           config=Config(signature_version="s3v4", s3={"addressing_style": "virtual"}))
    url = virtual.generate_presigned_url("get_object", Params={"Bucket": BUCKET, "Key": "full"})
    parsed = urllib.parse.urlparse(url)
    assert parsed.hostname == f"{BUCKET}.s3.localhost", url
    direct = urllib.request.Request(
        url.replace(parsed.netloc, f"127.0.0.1:{port}"), headers={"Host": parsed.netloc})
    with urllib.request.urlopen(direct) as answer:
        assert answer.read() == wanted


@check
def unbuilt_operations_say_so():
    payment = {"Payer": "Requester"}
    refused("NotImplemented", s3.put_bucket_request_payment, Bucket=BUCKET, RequestPaymentConfiguration=payment)
    refused("NoSuchWebsiteConfiguration", s3.get_bucket_website, Bucket=BUCKET)
    refused("NoSuchBucketPolicy", s3.get_bucket_policy, Bucket=BUCKET)
    refused("NoSuchCORSConfiguration", s3.get_bucket_cors, Bucket=BUCKET)


@check
def versions_are_kept_listed_and_deleted():
    bucket = BUCKET + "-versions"
    s3.create_bucket(Bucket=bucket)
    assert "Status" not in s3.get_bucket_versioning(Bucket=bucket)
    s3.put_object(Bucket=bucket, Key="k", Body=b"0")
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    assert s3.get_bucket_versioning(Bucket=bucket)["Status"] == "Enabled"
    ids = ["null"] + [s3.put_object(Bucket=bucket, Key="k", Body=b"%d" % i)["VersionId"] for i in (1, 2)]
    for i, version in enumerate(ids):
        got = s3.get_object(Bucket=bucket, Key="k", VersionId=version)
        assert (got["Body"].read(), got["VersionId"]) == (b"%d" % i, version)
    marker = s3.delete_object(Bucket=bucket, Key="k")
    assert marker["DeleteMarker"]
    assert refused("NoSuchKey", s3.get_object, Bucket=bucket, Key="k")["ResponseMetadata"]["HTTPHeaders"][
        "x-amz-delete-marker"] == "true"
    refused("MethodNotAllowed", s3.get_object, Bucket=bucket, Key="k", VersionId=marker["VersionId"])
    pages = list(s3.get_paginator("list_object_versions").paginate(
        Bucket=bucket, PaginationConfig={"PageSize": 1}))
    listed = [version["VersionId"] for page in pages for version in page.get("Versions", [])]
    assert listed == ids[::-1], listed
    assert [m["IsLatest"] for page in pages for m in page.get("DeleteMarkers", [])] == [True]
    source = {"Bucket": bucket, "Key": "k", "VersionId": ids[1]}
    copied = s3.copy_object(Bucket=bucket, Key="k", CopySource=source)
    assert copied["CopySourceVersionId"] == ids[1]
    assert s3.get_object(Bucket=bucket, Key="k")["Body"].read() == b"1"
    refused("BucketNotEmpty", s3.delete_bucket, Bucket=bucket)
    boto3.resource("s3", endpoint_url=ENDPOINT).Bucket(bucket).object_versions.delete()
    s3.delete_bucket(Bucket=bucket)


@check
def content_encoding_keeps_its_spelling():
    s3.put_object(Bucket=BUCKET, Key="encoded", Body=b"123456789", ContentEncoding="deflate, gzip")
    assert s3.head_object(Bucket=BUCKET, Key="encoded")["ContentEncoding"] == "deflate, gzip"


@check
def unusable_digests_are_refused():
    put = {"Bucket": BUCKET, "Key": "digests", "Body": b"123456789"}
    refused("InvalidDigest", s3.put_object, ContentMD5="", **put)
    refused("InvalidRequest", s3.put_object, ChecksumCRC32="y/Q5Jh==", **put)
    refused("InvalidRequest", s3.put_object, ChecksumCRC32="y/Q5Jg==", ChecksumAlgorithm="SHA1", **put)


@check
def delete_bucket_only_when_empty():
    refused("BucketNotEmpty", s3.delete_bucket, Bucket=BUCKET)
    while True:
        page = s3.list_objects_v2(Bucket=BUCKET)
        if not page.get("Contents"):
            break
        s3.delete_objects(Bucket=BUCKET, Delete={"Objects": [{"Key": item["Key"]} for item in page["Contents"]]})
    s3.create_multipart_upload(Bucket=BUCKET, Key="left behind")
    s3.delete_bucket(Bucket=BUCKET)
    refused("404", s3.head_bucket, Bucket=BUCKET)


run()
