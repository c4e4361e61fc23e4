"""Random requests of a MinIO's clients. Most of them change or copy what earlier ones have written."""

import collections
import io
import os
import re
import tarfile
from pathlib import Path
from urllib.parse import quote

import boto3
from botocore.config import Config
from client import md5_header, tagging
from processes import run
from seed import YEAR
from sources import mc
from uploads import CHECKSUMS, KIB, MIB, checksum_header, content, delete, put, put_parts, set_retention, set_versioning, tag_header

KEYS = [f"{folder}{name}" for folder in ("", "a/", "a/b c/") for name in ("one", "two.txt", "grüße+%", "part.1")]
FAILURES_MAX = 20
STEPS = []


def step(weight):
    """A round takes the step so many times."""
    def add(method):
        STEPS.extend([method] * weight)
        return method

    return add


def source_of(bucket, key, version=None):
    return {"x-amz-copy-source": quote(f"/{bucket}/{key}") + (f"?versionId={version}" if version else "")}


class History:
    """`journal` has the steps that each `bucket/key` has seen. The bucket `locked` has object lock, and `changing` any versioning."""

    def __init__(self, minio, chance, buckets, data_drives):
        self._minio, self._s3, self._chance, self._buckets, self._data_drives = minio, minio.s3, chance, buckets, data_drives
        self.journal = collections.defaultdict(list)
        self.era, self.algorithms = "", list(CHECKSUMS)
        self._step, self._days, self._failures = "", 0, 0

    def take(self, *steps):
        for method in steps:
            self._step = method.__name__
            try:
                method(self)
            except AssertionError as refusal:
                # The releases have faults of their own, and the remains of a failed request belong to a history.
                # They also list versions whose files they have lost, and a step may choose one.
                self._failures += 1
                if not re.search(r"answered (50[03]|404 NoSuchKey) |WORM protected", str(refusal)) or self._failures > FAILURES_MAX:
                    raise
                print(f"# MinIO fails in {self._step} ({self.era}): {refusal!s:.120}", flush=True)

    def take_round(self):
        self.take(*self._chance.sample(STEPS, len(STEPS)))

    @step(12)
    def put(self, bucket=None):
        body = self._body()
        algorithm = self._algorithm(len(body))
        put(self._s3, *self._place(bucket), body, self._headers() | (checksum_header(algorithm, body) if algorithm else {}))

    @step(1)
    def put_folder(self):
        put(self._s3, *self._note(self._chance.choice(self._buckets), self._chance.choice(["a/", "empty/"])), b"")

    @step(2)
    def put_one_part(self):
        self._put_parts([self._body() or b"x"])

    @step(1)
    def put_two_parts(self):
        self._put_parts([self._body(5 * MIB + self._chance.randrange(3)), self._body()])

    @step(1)
    def abandon_upload(self):
        place = self._place()
        self._s3.send("PUT", *place, self._begin_upload(place) | {"partNumber": 1}, self._body()).expect()

    @step(1)
    def post_form(self):
        bucket, key = self._place()
        signer = boto3.client("s3", "us-east-1", endpoint_url=self._s3.url, config=Config(signature_version="s3v4"),
                              aws_access_key_id=self._s3.keys[0], aws_secret_access_key=self._s3.keys[1])
        fields = {"Content-Type": "image/png", "x-amz-meta-sent": "as a form"}
        fields = signer.generate_presigned_post(bucket, key, fields, [{name: value} for name, value in fields.items()])["fields"]
        start = "--boundary\r\nContent-Disposition: form-data; name="
        text = "".join(f'{start}"{name}"\r\n\r\n{value}\r\n' for name, value in fields.items()) + f'{start}"file"; filename="f"\r\n\r\n'
        self._s3.with_keys(None).send("POST", bucket, body=text.encode() + self._body() + b"\r\n--boundary--\r\n",
                                      headers={"content-type": "multipart/form-data; boundary=boundary"}).expect()

    @step(1)
    def unpack_tar(self):
        """A version gets its file's time, so it may be older than the versions before it."""
        bucket, packed = self._chance.choice(self._buckets), io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as archive:
            for key in self._chance.sample(KEYS, 3):
                member, body = tarfile.TarInfo(self._note(bucket, key)[1]), self._body()
                member.size, member.mtime = len(body), self._past()
                archive.addfile(member, io.BytesIO(body))
        put(self._s3, bucket, "files.tar", packed.getvalue(), {"x-amz-meta-snowball-auto-extract": "true"})

    @step(3)
    def copy(self):
        self._copy(self._version(), self._place(), self._replacing() if self._chance.random() < 0.5 else {})

    @step(1)
    def copy_an_upload_with_checksums(self):
        place = self._place()
        self._copy((*place, put_parts(self._s3, *place, {1: self._body() or b"x"}, algorithm="crc32")), self._place(), self._replacing())

    @step(1)
    def copy_across_the_inline_limit(self):
        source = self._place("plain")
        put(self._s3, *source, self._body(20 * KIB * self._data_drives))
        self._copy(source, self._place("versioned"), {})

    @step(1)
    def copy_a_locked_version(self):
        self._copy(self.retain(), self._place(), {})

    @step(6)
    def copy_onto_itself(self):
        place = self._version(is_current=True)[:2]
        self._copy(place, place, self._replacing())

    @step(3)
    def copy_a_version_back(self):
        version = self._version()
        self._copy(version, version[:2], self._replacing())

    @step(1)
    def change_storage_class(self):
        place = self._version(is_current=True)[:2]
        name = self._chance.choice(["STANDARD", "REDUCED_REDUNDANCY"])
        self._copy(place, place, self._replacing() | {"x-amz-storage-class": name})

    @step(1)
    def copy_a_part(self):
        source, place = source_of(*self._version(size_min=100)), self._place()
        source |= self._chance.choice([{}, {"x-amz-copy-source-range": "bytes=7-98"}])
        upload = self._begin_upload(place)
        etag = self._s3.send("PUT", *place, upload | {"partNumber": 3}, headers=source).expect().xml().findtext("ETag")
        text = f"<CompleteMultipartUpload><Part><PartNumber>3</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
        self._s3.send("POST", *place, upload, text.encode()).expect()

    @step(4)
    def tag(self):
        bucket, key, version = self._version()
        self._s3.put_document(bucket, "tagging", tagging({"later": self._chance.randrange(100), "a b": "c/d"}), key, version).expect()

    @step(1)
    def untag(self):
        bucket, key, version = self._version()
        self._s3.send("DELETE", bucket, key, {"tagging": "", "versionId": version}).expect()

    @step(1)
    def retain(self):
        """Each date is later than the last, because a retention may only grow."""
        bucket, key, version = self._version("locked")
        self._days += 1
        date = f"{YEAR + 2}-{1 + self._days // 28:02}-{1 + self._days % 28:02}T05:06:07Z"
        set_retention(self._s3, bucket, key, version, "COMPLIANCE" if "/" in key else "GOVERNANCE", date)
        return bucket, key, version

    @step(2)
    def hold(self):
        bucket, key, version = self._version("locked")
        status = self._chance.choice(["ON", "ON", "OFF"])
        self._s3.put_document(bucket, "legal-hold", f"<LegalHold><Status>{status}</Status></LegalHold>", key, version).expect()

    @step(2)
    def delete(self):
        delete(self._s3, *self._place())

    @step(2)
    def delete_a_version(self):
        bucket = self._chance.choice([name for name in self._buckets if name != "locked"])
        delete(self._s3, *self._version(bucket, with_markers=True))

    @step(1)
    def delete_several(self):
        bucket = self._chance.choice(self._buckets)
        rows = "".join(f"<Object><Key>{self._note(bucket, key)[1]}</Key></Object>" for key in self._chance.sample(KEYS, 2))
        body = f"<Delete>{rows}</Delete>".encode()
        self._s3.send("POST", bucket, query={"delete": ""}, body=body, headers=md5_header(body)).expect()

    @step(2)
    def change_versioning(self):
        set_versioning(self._s3, "changing", self._chance.choice(["Enabled", "Suspended"]))

    def use_rclone(self):
        """A sync after a change of the files' times copies each object onto itself."""
        bucket, folder = self._files("rclone", 3)
        remote = {"TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": self._s3.url, "ACCESS_KEY_ID": self._s3.keys[0],
                  "SECRET_ACCESS_KEY": self._s3.keys[1]}
        for _ in range(2):
            for file in sorted(folder.iterdir()):
                os.utime(file, (self._past(),) * 2)
            run("rclone", "sync", folder, f"s3:{bucket}/rclone", variables={f"RCLONE_CONFIG_S3_{name}": remote[name] for name in remote})

    def use_aws(self):
        """The CLI sends a file above 8 MiB in parts. Their copy in one request keeps the checksum of the parts."""
        bucket, folder = self._files("aws", 3)
        (folder / "0").write_bytes(self._body(8 * MIB + 1))
        variables = {"AWS_ACCESS_KEY_ID": self._s3.keys[0], "AWS_SECRET_ACCESS_KEY": self._s3.keys[1], "AWS_DEFAULT_REGION": "us-east-1",
                     "AWS_EC2_METADATA_DISABLED": "true", "AWS_PAGER": ""}
        command, there = ("aws", "--endpoint-url", self._s3.url, "s3", "cp", "--recursive"), f"s3://{bucket}/aws"
        run(*command, folder, there, variables=variables)
        self._copy((bucket, "aws/0"), self._note(bucket, "aws-copy"), {})
        run(*command, there, there, "--metadata-directive", "REPLACE", "--cache-control", "max-age=5", variables=variables)

    def use_mc(self):
        bucket, folder = self._files("mc", 2)
        mc(self._minio, f"cp --recursive --preserve '{folder}/' s3/{bucket}/mc/")
        mc(self._minio, f"mv s3/{bucket}/mc/0 s3/{bucket}/mc/moved")

    def _note(self, bucket, key):
        self.journal[f"{bucket}/{key}"].append(f"{self._step} ({self.era})")
        return bucket, key

    def _place(self, bucket=None):
        return self._note(bucket or self._chance.choice(self._buckets), self._chance.choice(KEYS))

    def _version(self, bucket=None, is_current=False, with_markers=False, size_min=0):
        """Returns a bucket, a key and a version, which it writes if there is none."""
        def fits(entry):
            return ((entry.is_latest or not is_current) and (with_markers or not entry.is_marker) and size_min <= entry.size < 8 * MIB
                    and not entry.key.endswith("/"))

        bucket = bucket or self._chance.choice(self._buckets)
        while not (entries := list(filter(fits, self._s3.listing(bucket)))):
            self.put(bucket)
        entry = self._chance.choice(entries)
        return *self._note(bucket, entry.key), entry.version

    def _body(self, size=None):
        """MinIO keeps a fragment of up to 128 KiB in xl.meta, or 16 KiB with versioning, and codes blocks of 1 MiB."""
        if size is None:
            limits = [1, self._chance.randint(2, 4000), 16 * KIB * self._data_drives, 128 * KIB * self._data_drives, MIB]
            size = self._chance.choices(limits, [2, 9, 5, 2, 1])[0] + self._chance.choice([-self._data_drives, -1, 0, 1])
        return content(self._chance.random(), max(size, 0))

    def _past(self):
        return self._chance.randrange(1_500_000_000, 1_600_000_000)

    def _algorithm(self, size):
        """Python computes two of the checksums bit by bit."""
        names = [name for name in self.algorithms if size < 5000 or name not in ("crc32c", "crc64nvme")]
        return self._chance.choice(names) if self._chance.random() < 0.5 else None

    def _headers(self):
        number = self._chance.randrange(1000)
        offered = {"content-type": f"text/x-{number}", "cache-control": f"max-age={number}", "content-encoding": "gzip",
                   "content-disposition": f'attachment; filename="{number}"', "expires": "Thu, 01 Jan 2099 00:00:00 GMT",
                   "x-amz-meta-number": str(number), "x-amz-storage-class": "REDUCED_REDUNDANCY"} | tag_header({"first": number})
        return {name: value for name, value in offered.items() if self._chance.random() < 0.2}

    def _replacing(self):
        headers = self._headers() | {"x-amz-metadata-directive": "REPLACE"}
        return headers | ({"x-amz-tagging-directive": "REPLACE"} if "x-amz-tagging" in headers else {})

    def _copy(self, source, place, headers):
        headers = headers or (self._replacing() if source[:2] == place else {})
        assert not (done := self._s3.send("PUT", *place, headers=source_of(*source) | headers).expect()).code, done.body

    def _begin_upload(self, place):
        return {"uploadId": self._s3.send("POST", *place, {"uploads": ""}).expect().xml().findtext("UploadId")}

    def _put_parts(self, bodies):
        numbers = self._chance.choice([(1, 2), (2, 7)])
        algorithm = self._algorithm(sum(map(len, bodies)))
        # Checksums of a whole upload came with CRC64NVME, which has no other kind.
        whole = algorithm == "crc64nvme" or ("crc64nvme" in self.algorithms and algorithm == "crc32" and self._chance.random() < 0.5)
        put_parts(self._s3, *self._place(), dict(zip(numbers, bodies, strict=False)), self._headers(), algorithm, whole)

    def _files(self, name, count):
        bucket, folder = self._chance.choice(self._buckets), Path(self._minio.folder, f"files-of-{name}")
        folder.mkdir()
        for number in range(count):
            self._note(bucket, f"{name}/{number}")
            # After an empty file, the aws CLI misreads MinIO's next response.
            (folder / str(number)).write_bytes(self._body() or b"x")
        return bucket, folder
