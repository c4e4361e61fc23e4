"""Writes to a source. Content depends only on a label, so a failure can be repeated."""

import hashlib
import zlib
from urllib.parse import urlencode

from client import base64_of, md5_header

KIB, MIB = 1024, 1024 * 1024


def content(label, size):
    return hashlib.shake_128(str(label).encode()).digest(size)


def _reflected_crc(data, polynomial, size):
    value = ones = (1 << 8 * size) - 1
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ (polynomial if value & 1 else 0)
    return (value ^ ones).to_bytes(size, "big")


CHECKSUMS = {
    "crc32": lambda data: zlib.crc32(data).to_bytes(4, "big"),
    "crc32c": lambda data: _reflected_crc(data, 0x82F63B78, 4),
    "crc64nvme": lambda data: _reflected_crc(data, 0x9A6C9329AC4BC9B5, 8),
    "sha1": lambda data: hashlib.sha1(data).digest(),
    "sha256": lambda data: hashlib.sha256(data).digest(),
}


def checksum_header(algorithm, data):
    return {f"x-amz-checksum-{algorithm}": base64_of(CHECKSUMS[algorithm](data))}


def tag_header(tags):
    return {"x-amz-tagging": urlencode(tags).replace("+", "%20")}


def make_bucket(s3, bucket, versioning=None, headers=None):
    s3.send("PUT", bucket, headers=headers).expect()
    if versioning:
        set_versioning(s3, bucket, versioning)


def set_versioning(s3, bucket, status):
    s3.put_document(bucket, "versioning", f"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>").expect()


def put(s3, bucket, key, body, headers=None):
    """Returns the version id."""
    return s3.send("PUT", bucket, key, body=body, headers=md5_header(body) | (headers or {})).expect().version


def delete(s3, bucket, key, version=None):
    return s3.send("DELETE", bucket, key, {"versionId": version}).expect().version


def put_parts(s3, bucket, key, parts, headers=None, algorithm=None, whole=False):
    """`parts` maps numbers to content. With `whole`, the checksum covers the object and not the parts' checksums."""
    kind = {"x-amz-checksum-type": "FULL_OBJECT"} if whole else {}
    headers = (headers or {}) | kind | ({"x-amz-checksum-algorithm": algorithm.upper()} if algorithm else {})
    upload = {"uploadId": s3.send("POST", bucket, key, {"uploads": ""}, headers=headers).expect().xml().findtext("UploadId")}
    rows = ""
    for number, body in parts.items():
        checksum = checksum_header(algorithm, body) if algorithm else {}
        etag = s3.send("PUT", bucket, key, upload | {"partNumber": number}, body, checksum).expect().headers["etag"]
        sums = "".join(f"<Checksum{algorithm.upper()}>{value}</Checksum{algorithm.upper()}>" for value in checksum.values())
        rows += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag>{sums}</Part>"
    total = kind | checksum_header(algorithm, b"".join(parts.values())) if whole else {}
    done = s3.send("POST", bucket, key, upload, f"<CompleteMultipartUpload>{rows}</CompleteMultipartUpload>".encode(), total).expect()
    assert not done.code, done.body
    return done.version


def set_retention(s3, bucket, key, version, mode, date):
    text = f"<Retention><Mode>{mode}</Mode><RetainUntilDate>{date}</RetainUntilDate></Retention>"
    s3.put_document(bucket, "retention", text, key, version).expect()
