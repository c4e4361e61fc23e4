"""Names with leading slashes get the same answers before and after a move from MinIO."""

import json
import re

from checks import check
from client import md5_header, tagging
from drives import Owner, Successor
from links import follow_link, post_form, visit
from target import Ambry

BUCKET, DOMAIN = "media", {"MINIO_DOMAIN": "s3.test"}


def reads(s3):
    for name in ("/open/a", "//open//a", "/open/a/", "/none"):
        yield s3.send("GET", BUCKET, name)
    yield follow_link(s3, BUCKET, "/open/a")
    for path in ("//open/a", "/%2Fopen/a", "//secret/a", "///secret//a"):
        yield visit(f"{s3.url}/{BUCKET}{path}")
        yield visit(s3.url + path, headers={"host": f"{BUCKET}.s3.test"})
    for kind in ("v1", "v2", "versions"):
        yield from s3.pages(BUCKET, kind, prefix="/open/")
        yield from s3.pages(BUCKET, kind, prefix="/", delimiter="/")


def multipart(s3, name):
    yield (begun := s3.send("POST", BUCKET, name, {"uploads": ""}))
    upload = {"uploadId": begun.xml().findtext("UploadId")}
    yield (part := s3.send("PUT", BUCKET, name, upload | {"partNumber": 1}, b"part"))
    yield s3.send("GET", BUCKET, name, upload)
    yield s3.send("GET", BUCKET, query={"uploads": "", "prefix": name})
    parts = f"<Part><PartNumber>1</PartNumber><ETag>{part.headers['etag']}</ETag></Part>"
    yield s3.send("POST", BUCKET, name, upload, f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode())


def writes(s3):
    """Leaves the bucket as it was."""
    yield s3.send("PUT", BUCKET, "//new//put", body=b"put")
    yield s3.send("PUT", BUCKET, "/folder//")
    yield s3.put_document(BUCKET, "tagging", tagging({"colour": "red"}), "/new/put")
    yield s3.send("GET", BUCKET, "new/put", {"tagging": ""})
    for source in (f"{BUCKET}//open/a", f"/{BUCKET}///open//a", f"{BUCKET}/%2Fopen/a"):
        yield s3.send("PUT", BUCKET, "/new/copy", headers={"x-amz-copy-source": source})
    yield post_form(s3, BUCKET, "/new/${filename}")
    yield from multipart(s3, "/new/parts")
    yield s3.send("GET", BUCKET)
    yield s3.send("DELETE", BUCKET, "/folder/")
    rows = "".join(f"<Object><Key>/new//{name}</Key></Object>" for name in ("put", "copy", "sent", "parts"))
    body = f"<Delete>{rows}</Delete>".encode()
    yield s3.send("POST", BUCKET, query={"delete": ""}, body=body, headers=md5_header(body))
    yield s3.send("GET", BUCKET)


def gist(response):
    is_document = response.body.startswith(b"<")
    return response.status, response.code or (re.findall(rb"<Key>(.*?)</Key>", response.body) if is_document else response.body)


def with_domain(server):
    server.variables |= DOMAIN
    return server


def assert_as_minio(ambry):
    answers = zip([*reads(ambry.s3), *writes(ambry.s3)], expected, strict=True)
    different = [(answer.request, gist(answer), wanted) for answer, wanted in answers if gist(answer) != wanted]
    assert not different, f"{len(different)} of {len(expected)} answers differ: {different[:4]}"


def fill(s3):
    for name in ("/open/a", "/secret/a"):
        s3.send("PUT", BUCKET, name, body=name.encode()).expect()
    rules = [{"Effect": effect, "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{BUCKET}/{keys}"}
             for effect, keys in (("Allow", "*"), ("Deny", "secret/*"))]
    s3.put_document(BUCKET, "policy", json.dumps({"Version": "2012-10-17", "Statement": rules})).expect()


minio = with_domain(Owner("minio", "drive")).start()
minio.s3.send("PUT", BUCKET).expect()
fill(minio.s3)
expected = [gist(answer) for answer in [*reads(minio.s3), *writes(minio.s3)]]


@check
def an_imported_bucket_drops_slashes_until_the_operator_keeps_them():
    with with_domain(Ambry()) as ambry:
        ambry.run_import(minio, "--fallback")
        assert_as_minio(ambry)
        ambry.ctl("bucket", "slashes", BUCKET, "keep").exits(0)
        ambry.run_import(minio, "--fallback")
        assert ambry.ctl("bucket", "slashes", BUCKET, "--json").exits(0).json()["slashes"] == "keep"

        ambry.s3.send("PUT", "own").expect()
        ambry.s3.send("PUT", "own", "a").expect()
        ambry.s3.send("GET", "own", "/a").expect(404)
        ambry.ctl("bucket", "slashes", "own", "maybe").exits(1, 2)
        ambry.ctl("bucket", "slashes", "own", "drop").exits(0)
        ambry.s3.send("GET", "own", "/a").expect(200)

        for server in (minio, ambry):
            server.s3.send("PUT", "shared").expect()
            server.s3.send("PUT", "shared", "/a").expect()
        ambry.import_bucket(minio, "shared").succeeds()
        for _ in range(2):
            ambry.s3.send("DELETE", "shared", "/a").expect()
        ambry.s3.send("GET", "shared", "a").expect(200)


@check
def a_bucket_on_the_drives_drops_slashes_before_and_after_its_copy():
    minio.retire()
    with with_domain(Successor("waiting", minio, reserve="900TiB")) as ambry:
        answers = [gist(answer) for answer in reads(ambry.s3)]
        assert answers == expected[:len(answers)], answers
    with with_domain(Successor("copying", minio)) as ambry:
        assert not ambry.settle()
        assert_as_minio(ambry)
