"""Versions of every kind and a user, which must be the same after a loss."""

import hashlib
import itertools
import os
import time

from checks import MIB, check, content, refused
from load import BUCKET, KINDS, connect

HEADERS = ("ETag", "Metadata", "ServerSideEncryption", "ObjectLockMode", "ObjectLockRetainUntilDate", "ObjectLockLegalHoldStatus")

# Small objects and lists of chunks have copies, and each lands on one of several partitions. So there are many.
SIZES = [0, *[900, 60_000] * 6, MIB, MIB, 5 * MIB]


class Contents:
    def __init__(self, endpoint):
        s3, iam = connect(endpoint), connect(endpoint, "iam")
        s3.create_bucket(Bucket=BUCKET, ObjectLockEnabledForBucket=True)
        self._digests = {}
        for kind, settings in (KINDS | {"held": {"ObjectLockLegalHoldStatus": "ON"}}).items():
            for number, size in enumerate(SIZES):
                key, body = f"{kind}/{number // 2}", content(size, f"{kind}{number}")
                self._note(key, s3.put_object(Bucket=BUCKET, Key=key, Body=body, Metadata={"number": str(number)}, **settings), body)
            s3.delete_object(Bucket=BUCKET, Key=f"{kind}/1")
        self._put_parts(s3, "plain/parts", {})
        self._put_parts(s3, "locked/parts", KINDS["encrypted"] | KINDS["locked"])

        iam.create_user(UserName="reader")
        iam.attach_user_policy(UserName="reader", PolicyArn="arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess")
        key = iam.create_access_key(UserName="reader")["AccessKey"]
        self._keys = {"aws_access_key_id": key["AccessKeyId"], "aws_secret_access_key": key["SecretAccessKey"]}
        self._listing, self._headers = self._list(s3), self._read([s3])
        assert [len(entries) for entries in self._listing] == [len(self._digests), 4]
        assert all(any(headers[name] for headers in self._headers.values()) for name in HEADERS)

    def verify(self, endpoints):
        """Compares everything, and then writes through each machine."""
        clients = [connect(endpoint) for endpoint in endpoints]
        assert self._list(clients[0]) == self._listing, "the versions or delete markers differ"
        assert self._read(clients) == self._headers, "the encryption, retention or legal holds differ"
        for key, version in self._digests:
            if key in ("locked/0", "held/0"):
                refused("AccessDenied", clients[0].delete_object, Bucket=BUCKET, Key=key, VersionId=version)
        connect(endpoints[-1], **self._keys).get_object(Bucket=BUCKET, Key="encrypted/0")["Body"].read()
        for number, (s3, size) in enumerate(itertools.product(clients, (900, MIB))):
            body = content(size, number)
            s3.put_object(Bucket=BUCKET, Key="new", Body=body)
            assert clients[0].get_object(Bucket=BUCKET, Key="new")["Body"].read() == body

    def _note(self, key, answer, body):
        self._digests[key, answer["VersionId"]] = hashlib.sha256(body).digest()

    def _put_parts(self, s3, key, settings):
        upload = {"Bucket": BUCKET, "Key": key, "UploadId": s3.create_multipart_upload(Bucket=BUCKET, Key=key, **settings)["UploadId"]}
        bodies = [content(5 * MIB, key), content(1000, key)]
        parts = [{"PartNumber": number, "ETag": s3.upload_part(**upload, PartNumber=number, Body=body)["ETag"]}
                 for number, body in enumerate(bodies, 1)]
        self._note(key, s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts}), b"".join(bodies))

    @staticmethod
    def _list(s3):
        page = s3.list_object_versions(Bucket=BUCKET)
        return [[entry for entry in page.get(part, []) if entry["Key"] != "new"] for part in ("Versions", "DeleteMarkers")]

    def _read(self, clients):
        headers = {}
        for s3, ((key, version), digest) in zip(itertools.cycle(clients), self._digests.items()):
            answer = s3.get_object(Bucket=BUCKET, Key=key, VersionId=version)
            assert hashlib.sha256(answer["Body"].read()).digest() == digest, f"{key} has other bytes"
            headers[key, version] = {name: answer.get(name) for name in HEADERS}
        return headers


def fill(store, **tolerance):
    """Returns the contents of a store that was saved in sync."""
    store.start()
    contents = Contents(store.endpoints()[0])
    store.servers[0].wait_in_sync(**tolerance)
    store.save()
    return contents


def check_each(choices):
    """Makes a check of a function for each choice of disks. COMPAT_DISKS="1,3 2,4" runs only those of them."""
    wanted = os.environ.get("COMPAT_DISKS", "").split()

    def add(function):
        for disks in choices:
            def case(disks=disks):
                start = time.monotonic()
                function(disks)
                print(f"# {time.monotonic() - start:.0f} s", flush=True)

            name = ",".join(map(str, disks))
            case.__name__ = f"{function.__name__} {name}"
            if not wanted or name in wanted:
                check(case)
    return add
