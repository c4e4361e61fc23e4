"""Every way into a bucket refuses a marked file and leaves no key, with clamd and with ICAP."""

import io
import json
import os
import signal
import subprocess
import sys
import zipfile

import urllib3
from botocore.exceptions import ClientError
from checks import MIB, check, client, content, refused, run

AMBRYCTL, ADMIN, HANDLES, CLAMD_PID = sys.argv[1:]
MARK = os.environ["SCAN_MARK"].encode()
CLEAN = content(5 * MIB, 1), content(70_000, 2)
MARKED = CLEAN[0] + MARK[:20], MARK[20:] + CLEAN[1]
CUSTOMER = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
MANAGED = {"ServerSideEncryption": "AES256"}
OPEN = "unchecked"
s3 = client(retries={"total_max_attempts": 1}, signature_version="s3v4")
http = urllib3.PoolManager(ca_certs=os.environ["AWS_CA_BUNDLE"], retries=False)
s3.create_bucket(Bucket=OPEN)


def ctl(*words):
    return subprocess.run([AMBRYCTL, "scan", *words, "--admin", ADMIN], text=True, capture_output=True)


def checked(bucket, scanner, *flags):
    s3.create_bucket(Bucket=bucket)
    return enable(bucket, scanner, *flags)


def enable(bucket, scanner, *flags):
    done = ctl("enable", "--bucket", bucket, "--scanner", scanner, *flags)
    assert done.returncode == 0, done
    return bucket


def keys(bucket):
    return [item["Key"] for item in s3.list_object_versions(Bucket=bucket).get("Versions", [])]


def customer(sse):
    return sse if sse is CUSTOMER else {}


def put(at, halves, sse):
    s3.put_object(**at, Body=b"".join(halves), **sse)


def form(at, halves, _):
    post = s3.generate_presigned_post(**at)
    answer = http.request("POST", post["url"], fields={**post["fields"], "file": ("name", b"".join(halves))})
    if answer.status != 204:
        text = answer.data.decode()
        raise ClientError({"Error": {"Code": text.split("Code>")[1][:-2], "Message": text}}, "PostObject")


def complete(at, upload, etags, sse):
    parts = [{"PartNumber": number, "ETag": etag} for number, etag in sorted(etags.items())]
    s3.complete_multipart_upload(**at, UploadId=upload, MultipartUpload={"Parts": parts}, **customer(sse))


def multipart(at, halves, sse, last=None):
    upload = s3.create_multipart_upload(**at, **sse)["UploadId"]
    etags = {n: s3.upload_part(**at, UploadId=upload, PartNumber=n, Body=halves[n - 1], **customer(sse))["ETag"] for n in (2, 1)}
    complete(at, upload, etags, sse if last is None else last)


def part_copy(at, halves, sse):
    upload, etags = s3.create_multipart_upload(**at, **sse)["UploadId"], {}
    for n, half in enumerate(halves, 1):
        s3.put_object(Bucket=OPEN, Key=f"half{n}", Body=half)
        etags[n] = s3.upload_part_copy(**at, UploadId=upload, PartNumber=n, CopySource=f"{OPEN}/half{n}")["CopyPartResult"]["ETag"]
    complete(at, upload, etags, sse)


def copy(at, halves, sse):
    put({"Bucket": OPEN, "Key": "source"}, halves, {})
    s3.copy_object(**at, CopySource=f"{OPEN}/source", **sse)


def append(at, halves, sse):
    s3.put_object(**at, Body=halves[0], **sse)
    try:
        s3.put_object(**at, Body=halves[1], WriteOffsetBytes=len(halves[0]), **customer(sse))
    except ClientError:
        assert s3.get_object(**at, **customer(sse))["Body"].read() == halves[0]
        s3.delete_object(**at)
        raise


def rename(at, halves, sse):
    """The source is older than the check. The bucket has its scanner's name."""
    source = {**at, "Key": "older"}
    ctl("disable", "--bucket", at["Bucket"])
    put(source, halves, sse)
    enable(at["Bucket"], at["Bucket"])
    try:
        s3.rename_object(**at, RenameSource="older")
    except ClientError:
        s3.head_object(**source)
        s3.delete_object(**source)
        raise


def add_way(bucket, way, sse, how=""):
    def attempt():
        at = {"Bucket": bucket, "Key": "key"}
        answer = refused("ContentRejected", lambda: way(at, MARKED, sse))
        assert "Ambry.Mark" in answer["Error"]["Message"], answer
        assert keys(bucket) == []
        way(at, CLEAN, sse)
        assert s3.get_object(**at, **customer(sse))["Body"].read() == b"".join(CLEAN)
        s3.delete_object(**at)

    attempt.__name__ = f"{bucket} refuses only the marked {way.__name__}{how}"
    check(attempt)


for name in "clamd", "icap":
    checked(name, name)
    for each in put, form, multipart, part_copy, copy, append, rename:
        add_way(name, each, {})
for each in put, multipart, copy, append, rename:
    add_way("clamd", each, MANAGED, " with SSE-S3")
for each in put, multipart, append:
    add_way("clamd", each, CUSTOMER, " with SSE-C")


@check
def a_withheld_customer_key_is_no_way_around_the_check():
    refused("InvalidRequest", lambda: multipart({"Bucket": "clamd", "Key": "key"}, MARKED, CUSTOMER, last={}))


@check
def empty_content_passes_and_a_marked_archive_replaces_nothing():
    with zipfile.ZipFile(archive := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as packed:
        packed.writestr("inner", MARK * 9)
    for bucket in "clamd", "icap":
        s3.put_object(Bucket=bucket, Key="empty")
        refused("ContentRejected", s3.put_object, Bucket=bucket, Key="empty", Body=archive.getvalue())
        assert s3.head_object(Bucket=bucket, Key="empty")["ContentLength"] == 0


@check
def an_ICAP_service_may_return_the_content_unchanged():
    put({"Bucket": checked("echo", "echo"), "Key": "key"}, CLEAN, {})
    assert keys("echo") == ["key"]


def post(body, path="/", **fields):
    fields = {"service_id": "suite", "content_type": "application/octet-stream", **fields}
    headers = {"x-ambry-" + name.replace("_", "-"): value for name, value in fields.items()}
    return http.request("POST", HANDLES + path, body=body, headers=headers)


def stitch(halves):
    chunks = [post(half, chunk_upload="true", session="one").headers["Location"] for half in halves]
    return post(json.dumps({"signedChunkIds": chunks}), "/stitch")


@check
def the_handle_API_refuses_only_marked_blobs_chunks_and_stitches():
    for way in lambda both: post(b"".join(both)), lambda both: post(b"".join(both), chunk_upload="true", session="one"), stitch:
        answer = way(MARKED)
        assert (answer.status, answer.headers["x-ambry-failure-reason"]) == (403, "ContentRejected"), answer.data
        assert "Location" not in answer.headers
        assert http.request("GET", HANDLES + way(CLEAN).headers["Location"]).data == b"".join(CLEAN)


@check
def each_size_limit_refuses_unless_the_operator_accepts():
    strict, lenient = checked("sizes", "clamd", "--accept-unavailable"), checked("any-size", "clamd", "--accept-too-large")
    for size, limit in (13, "MaxFileSize"), (19, "StreamMaxLength"), (21, str(20 * MIB)):
        halves = CLEAN[0], content((size - 5) * MIB, 3)
        for way in put, multipart:
            answer = refused("EntityTooLarge", way, at={"Bucket": strict, "Key": "key"}, halves=halves, sse={})
            assert limit in answer["Error"]["Message"], answer
            way({"Bucket": lenient, "Key": "key"}, halves, {})
            assert s3.get_object(Bucket=lenient, Key="key")["Body"].read() == b"".join(halves)
    assert keys(strict) == []
    refused("ContentRejected", s3.put_object, Bucket=lenient, Key="key", Body=MARK)


@check
def a_limit_of_the_scanner_behind_ICAP_refuses():
    for size in 13, 19:
        refused("EntityTooLarge", s3.put_object, Bucket="icap", Key="large", Body=content(size * MIB, 4) + MARK)


@check
def an_absent_scanner_refuses_unless_the_operator_accepts():
    for scanner in "away", "misspelt":
        refused("ServiceUnavailable", s3.put_object, Bucket=checked(scanner, scanner, "--accept-too-large"), Key="refused", Body=b"x")
        s3.put_object(Bucket=enable(scanner, scanner, "--accept-unavailable"), Key="accepted", Body=b"x")
        assert keys(scanner) == ["accepted"]


@check
def ambryctl_and_the_metrics_name_the_faults():
    status = ctl("status")
    assert status.returncode == 1, status
    for line in ("scanner clamd: ok", "scanner socket: ok", "scanner icap: ok", "scanner away: FAILED: The socket does not exist",
                 'scanner misspelt: FAILED: the answer is "ICAP/1.0 404', "bucket away: away; unavailable: accept; too large: refuse"):
        assert line in status.stdout, status
    assert "must be one of clamd, socket" in ctl("enable", "--bucket", OPEN, "--scanner", "other").stderr
    series = [line for line in http.request("GET", f"http://{ADMIN}/metrics").data.decode().splitlines() if 'scanner="away"' in line]
    series.remove('ambry_gateway_scanner_broken{scanner="away"} 0')
    assert [line.startswith("ambry_gateway_scans_total{") and line.endswith(" 1") for line in series] == [True, True], series


@check
def a_hung_scanner_refuses_and_then_serves_again():
    os.kill(int(CLAMD_PID), signal.SIGSTOP)
    try:
        refused("ServiceUnavailable", s3.put_object, Bucket="clamd", Key="hung", Body=b"x")
    finally:
        os.kill(int(CLAMD_PID), signal.SIGCONT)
    assert "hung" not in keys("clamd")
    s3.put_object(Bucket="clamd", Key="hung", Body=b"x")


run()
