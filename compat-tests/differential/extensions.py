"""MinIO's own headers, parameters and elements for objects and buckets."""
import io
import json
import re
import shutil
import tarfile
import threading
import zipfile
from unittest.mock import patch
from xml.etree import ElementTree

from steps import Step, covers
from stores import allow, policy

FORCE = {"x-minio-force-delete": "true"}
EXTRACT = {"x-minio-extract": "true"}
UNPACK = {"x-amz-meta-snowball-auto-extract": "true"}
LARGE = "".join(f"{number}\n" for number in range(900_000))
# Both stores run a case at the same time, and a patch of zipfile holds for the whole process.
PATCHING = threading.Lock()


def put(s3, bucket, *keys, **how):
    for key in keys:
        assert s3.send("PUT", f"/{bucket}/{key}", **how)[0] == 200


def versions(s3, bucket):
    return Step(f"the versions of {bucket}", str(re.findall("<Key>(.*?)</Key>", s3.send("GET", f"/{bucket}?versions=")[2])))


def details(s3, path, **how):
    entries = [(entry.findtext("{*}Key"), entry.findtext("{*}UserTags"),
                sorted((field.tag.partition("}")[2], field.text) for field in entry.findall("{*}UserMetadata/*")))
               for entry in ElementTree.fromstring(s3.send("GET", path, **how)[2]).findall("*[{*}Key]")]
    return Step(f"GET {path}", str(entries))


def user(s3, name, *statements):
    s3.write("policy.json", policy(*statements))
    s3.prepare(f"admin user add s3 {name} {name}-secret", f"admin policy create s3 {name} policy.json",
               f"admin policy attach s3 {name} --user {name}")
    return name, f"{name}-secret"


def tar_of(files, mode="w", form=tarfile.PAX_FORMAT, records=None):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode=mode, format=form) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mtime, entry.pax_headers = len(content), 1_000_000_000, records or {}
            entry.type = tarfile.DIRTYPE if name.endswith("/") else tarfile.SYMTYPE if name == "link" else tarfile.REGTYPE
            archive.addfile(entry, io.BytesIO(content.encode()))
    return packed.getvalue()


@covers("Listings with metadata")
def find_sees_tags_and_metadata(s3):
    s3.write("f", "one\n")
    s3.prepare("mb s3/found s3/mirror", "cp --tags keep=yes --attr job=33 f s3/found/kept", "cp f s3/found/plain",
               f"cp --tags keep=yes --attr long={'x' * 1500} f s3/found/long")
    for search in ["--tags keep=yes", "--metadata X-Amz-Meta-Job=33", "--metadata job=33", "--versions --tags keep=y"]:
        yield s3.mc(f"find s3/found {search}").gives("kept")
    s3.prepare("find s3/found --tags keep= --exec 'mc rm {}'")
    yield versions(s3, "found").gives("['kept', 'long']")
    for job in (34, 35):
        s3.write("f", "x" * job)
        s3.prepare(f"cp --attr job={job} f s3/found/kept", "mirror --preserve --overwrite s3/found s3/mirror")
        yield details(s3, "/mirror?list-type=2&metadata=true&prefix=kept").gives(str(job))


@covers("Listings with metadata")
def listings_show_what_the_caller_may_read(s3):
    s3.prepare("mb --with-lock s3/shown")
    put(s3, "shown", "a", "d/b", "gone", body="x", headers={
        "x-amz-tagging": "k=a%20b%2B", "x-amz-meta-job-id": "<&>", "x-amz-meta-a_b": "c", "Cache-Control": "no-cache",
        "x-amz-storage-class": "REDUCED_REDUNDANCY", "x-amz-server-side-encryption": "AES256", "x-amz-object-lock-legal-hold": "ON",
        "x-amz-object-lock-mode": "GOVERNANCE", "x-amz-object-lock-retain-until-date": "2099-01-01T00:00:00.123Z"})
    s3.prepare("rm s3/shown/gone")
    lister = user(s3, "lister", allow("s3:ListBucket", "shown"))
    for query in ["list-type=2&metadata=true", "delimiter=%2F&list-type=2&metadata=true", "metadata=true&versions="]:
        yield details(s3, f"/shown?{query}").gives("X-Amz-Meta-Job-Id")
        yield details(s3, f"/shown?{query}", keys=lister).gives("('a', None, [])")
    cleaner = user(s3, "cleaner", allow("s3:ListBucket s3:GetBucketLocation s3:GetObject s3:DeleteObject", "shown", "shown/*"))
    # Versioning can bring a deletion back, so the search gets MinIO's answer, but without the locks that it may not read.
    yield s3.mc("find s3/shown --tags k=", keys=cleaner).differs("Listings with metadata", '"key": "s3/shown/a"')


@covers("Listings with metadata")
def a_mirror_copies_what_its_user_may_read(s3):
    s3.prepare("mb s3/partly")
    put(s3, "partly", "open", "shut", body="x", headers={"x-amz-tagging": "k=v", "x-amz-meta-job": "1"})
    reads = [allow("s3:ListBucket s3:GetBucketLocation", "partly"), allow("s3:GetObject", "partly/open")]

    def mirror(name, *more):
        shutil.rmtree(s3.folder / name, ignore_errors=True)
        (s3.folder / name).mkdir()
        s3.run(["mc", "mirror", "--preserve", "--exclude", "shut", "s3/partly", name], keys=user(s3, name, *reads, *more))
        return Step(f"the mirror of {name}", str([path.name for path in (s3.folder / name).iterdir()]))

    yield mirror("fetcher").gives("['open']")
    yield mirror("mover", allow("s3:DeleteObject", "partly/open")).gives("['open']")
    yield mirror("tagmover", allow("s3:DeleteObject s3:GetObjectTagging", "partly/open")).gives("['open']")


@covers("Forced deletion of a prefix", "Forced deletion of a bucket")
def forced_deletions_remove_every_version(s3):
    s3.prepare("mb s3/flat", "mb --with-versioning s3/deep", "mb --with-lock s3/held")
    for bucket in ["flat", "deep"]:
        put(s3, bucket, "d/", "d/a", "d/s/b", "dx", "e/a", "ex", "f", "f", *[f"e/{number % 2}" for number in range(260)])
        yield s3.request("DELETE", f"/{bucket}/d/", headers=FORCE).gives("ok")
        yield s3.mc(f"rm --force --purge s3/{bucket}/e s3/{bucket}/f s3/{bucket}/absent").gives("ok")
        yield versions(s3, bucket).gives("['dx', 'ex']")
        s3.send("POST", f"/{bucket}/unfinished?uploads=")
        yield s3.request("DELETE", f"/{bucket}", headers=FORCE).gives("ok")
        yield s3.request("HEAD", f"/{bucket}").gives("404")
    put(s3, "held", "d/a")
    for path in ["/held/d/", "/held"]:
        yield s3.request("DELETE", path, headers=FORCE).roughly().gives("refused")
    yield versions(s3, "held").gives("d/a")


@covers("Forced creation")
def a_forced_creation_keeps_the_objects(s3):
    s3.prepare("mb --with-versioning s3/twice")
    put(s3, "twice", "a")
    yield s3.request("PUT", "/twice", headers={"x-minio-force-create": "true"}).gives("ok")
    yield versions(s3, "twice").gives("['a']")
    yield s3.mc("version info s3/twice").differs("Forced creation", "Enabled")


@covers("ZIP archives")
def a_zip_is_a_folder(s3):
    s3.prepare("mb s3/zips")
    for name, method, limit in [("plain", zipfile.ZIP_STORED, 1 << 30), ("zip64", zipfile.ZIP_DEFLATED, 100)]:
        packed, folder = io.BytesIO(), f"s3/zips/{name}.zip/"
        with PATCHING, patch("zipfile.ZIP64_LIMIT", limit), zipfile.ZipFile(packed, "w", method) as archive:
            archive.comment = b"a comment"
            files = {"z.txt": "one\ntwo\n", "d/": "", "d/large": LARGE, "d/ü +": ""} | {f"many/{number}": "" for number in range(1100)}
            for file, content in files.items():
                archive.writestr(file, content)
        put(s3, "zips", f"{name}.zip", body=packed.getvalue())
        yield s3.mc(f"ls --zip {folder}").gives("z.txt")
        yield s3.mc(f"ls --zip --recursive {folder}").gives("many/999")
        yield s3.mc(f"cat --zip {folder}z.txt").gives("two")
        yield s3.mc(f"head --zip -n 1 {folder}z.txt").gives("one")
        yield s3.mc(f"cp --zip --recursive {folder}d/ {name}").gives("ok")
        yield Step("the copy", str((s3.folder / name / "large").read_text() == LARGE)).gives("True")
    yield s3.request("HEAD", "/zips/plain.zip/absent", headers=EXTRACT).gives("404")
    yield s3.request("GET", "/zips/plain.zip/z.txt", headers=EXTRACT | {"Range": "bytes=1-2"}).gives("416")
    yield s3.request("GET", "/zips/plain.zip/z.txt", None, headers=EXTRACT).gives("403")
    yield s3.mc("ls --zip s3/zips/absent.zip/").differs("ZIP archives", "fails")


@covers("Tar uploads")
def a_tar_is_unpacked(s3):
    s3.prepare("mb s3/tars")
    files = {"./": "", "./a": "one", "folder/": "", "link": "", "large": LARGE, "long/" * 30 + "ü": "two"}
    files |= {f"many/{number}": str(number) for number in range(40)}
    for form, mode in [(tarfile.USTAR_FORMAT, "w"), (tarfile.GNU_FORMAT, "w:gz"), (tarfile.PAX_FORMAT, "w")]:
        options = {"x-amz-meta-minio-snowball-prefix": f"in{form}", "x-amz-meta-minio-snowball-ignore-dirs": json.dumps(mode != "w")}
        yield s3.request("PUT", "/tars/a.tar", body=tar_of(files, mode, form), headers=UNPACK | options).gives("ok")
    yield s3.mc("ls --recursive s3/tars").gives("in2/many/39")
    records = {"minio.metadata.Content-Type": "a/b", "minio.metadata.X-Amz-Meta-Job": "33"}
    (s3.folder / "own.tar").write_bytes(tar_of({"own": "x"}, records=records))
    s3.prepare("cp --disable-multipart --attr X-Amz-Meta-Snowball-Auto-Extract=true own.tar s3/tars")
    yield s3.mc("stat s3/tars/own", lambda rows: rows[0]["metadata"]).gives("33")
    yield Step("the file's time", str("2001" in s3.send("HEAD", "/tars/own")[1]["Last-Modified"])).differs("Tar uploads", "False")
    yield s3.request("PUT", "/tars/a.tar", body=tar_of({"b": "x"}, "w:bz2"), headers=UNPACK).differs("Tar uploads", "400")
    yield Step("an upload is left", str("a.tar" in s3.send("GET", "/tars?uploads=")[2])).gives("False")


@covers("Appends")
def an_append_extends_the_object(s3):
    s3.prepare("mb s3/logs")
    put(s3, "logs", "a", body="one")
    put(s3, "logs", "a", body="two", headers={"x-amz-write-offset-bytes": "3", "x-amz-checksum-type": "FULL_OBJECT"})
    yield s3.mc("cat s3/logs/a").differs("Appends", "onetwo")


@covers("Fan-out")
def a_fan_out_is_refused(s3):
    s3.prepare("mb s3/fan")
    shared = json.loads(s3.run(["mc", "--json", "share", "upload", "s3/fan/one"])[1])["share"]
    fields = dict(re.findall(r"-F (?!file)(\S+?)=(\S+)", shared)) | {"x-minio-fanout-list": '{"key":"other"}\n', "file": "x"}
    form = "".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n' for name, value in fields.items())
    headers = {"Content-Type": "multipart/form-data; boundary=b"}
    yield s3.request("POST", "/fan/", None, body=form + "--b--\r\n", headers=headers).differs("Fan-out", "501")
    yield versions(s3, "fan").differs("Fan-out", "[]")


@covers("Source time and ETag", "Versioning exceptions", "Object Lambda", "Queries", "Other names")
def extensions_that_are_not_served_are_refused(s3):
    s3.prepare("mb s3/rest")
    put(s3, "rest", "a.csv", body="a,b\n1,2\n")
    for header in [{"x-minio-source-mtime": "2020-01-01T00:00:00Z"}, {"x-minio-source-etag": "abc"}]:
        yield s3.request("PUT", "/rest/new", headers=header).differs("Source time and ETag", "501")
    yield s3.request("PUT", "/rest/new", headers={"x-minio-meta-a": "b"}).differs("Other names", "501")
    yield s3.request("HEAD", "/rest/new").differs("Other names", "404")
    for name in ["qos", "minio-inventory"]:
        yield s3.request("GET", f"/rest?{name}=").differs("Other names", "501")
    for flag in ["--excluded-prefixes tmp/", "--exclude-folders"]:
        yield s3.mc(f"version enable {flag} s3/rest").differs("Versioning exceptions", "fails NotImplemented")
    yield s3.request("GET", "/rest/a.csv?lambdaArn=a").differs("Object Lambda", "501")
    yield s3.request("POST", "/rest/a.csv?lambdaArn=a").roughly().gives("refused")
    yield s3.mc("sql s3/rest/a.csv").differs("Queries", "fails")


@covers("Hints", "Readiness")
def hints_change_nothing(s3):
    s3.prepare("mb s3/hints")
    put(s3, "hints", "a", body="one")
    yield s3.mc("cat --custom-header x-minio-source-proxy-request:false s3/hints/a").gives("one")
    yield s3.mc("cat --zip s3/hints/a").gives("one")
    yield s3.request("DELETE", "/hints", headers={"x-minio-force-delete": "false"}).gives("BucketNotEmpty")
    for flag in ["--cluster-read", "--maintenance"] if s3.peers else ["--cluster-read"]:
        yield s3.mc(f"ready {flag} s3", lambda rows: rows[-1]["healthy"]).gives("ok true")
