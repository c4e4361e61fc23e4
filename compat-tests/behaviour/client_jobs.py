"""The jobs of S3 clients, each as a user with the least rights that it needs."""

import shlex
import subprocess

from builds import add_user, contents, exit_of, settled
from checks import MIB, content
from client import md5_header, tagging
from launcher import QUIET
from released import programs_of
from store import VERSIONING

READ = "ListBucket GetBucketLocation GetObject"
WRITE = f"{READ} PutObject DeleteObject"


class Workplace:
    """A bucket, its user and a folder. Somebody else has tagged one object, as a scanner does."""

    def __init__(self, build, bucket, actions=WRITE, store=None):
        store = store or build.store
        self.bucket, self.root, self._transcript = bucket, store.s3, build.transcript
        self.folder = build.folder / f"{bucket}-files"
        self.folder.mkdir()
        self.root.send("PUT", bucket).expect()
        for key, headers in (("old", None), ("d/a b+ü", None), ("scanned", {"x-amz-tagging": "scan=clean"})):
            self.root.send("PUT", bucket, key, body=key.encode(), headers=headers).expect()
        self.s3 = add_user(store, bucket, actions, bucket)
        key, secret = self.s3.keys
        self.variables = {
            "LANG": "C.UTF-8", "MC_HOST_s3": store.url.replace("//", f"//{key}:{secret}@"),
            "AWS_ACCESS_KEY_ID": key, "AWS_SECRET_ACCESS_KEY": secret, "AWS_DEFAULT_REGION": "us-east-1",
            "AWS_EC2_METADATA_DISABLED": "true", "RESTIC_REPOSITORY": f"s3:{store.url}/{bucket}/repository", "RESTIC_PASSWORD": secret,
            "RCLONE_S3_PROVIDER": "Minio", "RCLONE_S3_ENDPOINT": store.url, "RCLONE_S3_NO_CHECK_BUCKET": "true",
            "RCLONE_S3_ACCESS_KEY_ID": key, "RCLONE_S3_SECRET_ACCESS_KEY": secret}

    def run(self, line):
        return exit_of(shlex.split(line), self._transcript, self.variables, cwd=self.folder)

    def write(self, files):
        for name, body in files.items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_bytes(body)

    def files(self):
        return {str(path.relative_to(self.folder)): path.read_bytes() for path in self.folder.rglob("*") if path.is_file()}

    def copy(self, what, line):
        """The command should make the folder and the bucket equal. An earlier one may have replaced the tagged object."""
        self.root.put_document(self.bucket, "tagging", tagging({"scan": "clean"}), "scanned").expect()
        code, objects = self.run(line), contents(self.root, self.bucket)
        yield what, f"{code}, {'equal' if objects and self.files() == objects else 'not equal'}", "exit 0, equal"

    def round_trip(self, download, upload, removal_flag):
        yield from self.copy("download", download)
        self.write({"d/a b+ü": b"changed content", "empty": b"", "in-parts": content(17 * MIB, 1)})
        yield from self.copy("upload", upload)
        (self.folder / "empty").unlink()
        yield from self.copy("upload with removal", f"{upload} {removal_flag}")


def mc_mirror(build):
    yield from Workplace(build, "mirror").round_trip("mc mirror -a s3/mirror .", "mc mirror -a --overwrite . s3/mirror", "--remove")


def mc_plain_mirror(build):
    yield from Workplace(build, "plain").round_trip("mc mirror s3/plain .", "mc mirror --overwrite . s3/plain", "--remove")


def mc_watch(build):
    place, log = Workplace(build, "watch"), build.transcript
    place.write({"waiting": b"x"})

    def state(key):
        return "arrives" if place.root.send("HEAD", "watch", key).ok else "fails" if "<ERROR>" in log.read_text() else "waits"

    with log.open("a") as output, subprocess.Popen(["mc", "mirror", "--watch", place.folder, "s3/watch"], env=QUIET | place.variables,
                                                   stdin=subprocess.DEVNULL, stdout=output, stderr=output) as mirror:
        try:
            yield "a waiting file", settled(lambda: state("waiting"), "waits"), "arrives"
        finally:
            mirror.kill()


def mc_mirror_without_undo(build):
    """A store that 0.3.0 made has no undo until its operator enables it."""
    store = build.new_store("without-undo")
    store.command[0], _ = programs_of("0.3.0")
    store.start().s3.send("PUT", "first").expect()
    store.stop()
    store.command[0] = build.ambry
    with store:
        yield from Workplace(build, "reader", READ, store).copy("download by a reader", "mc mirror -a s3/reader .")
        place = Workplace(build, "writer", WRITE, store)
        yield "download by a writer", f"{place.run('mc mirror -a s3/writer .')}, {len(place.files())} files", "exit 0, 0 files"
        place.root.put_document("writer", "versioning", VERSIONING).expect()
        yield from place.copy("download with versioning", "mc mirror -a s3/writer .")


def mc_housekeeping(build):
    place = Workplace(build, "house", f"{WRITE} DeleteBucket ListBucketVersions DeleteObjectVersion")
    yield from place.copy("cp -a", "mc cp -a --recursive s3/house/ .")
    for line in ("ls --recursive s3/house", "du s3/house", "stat s3/house/scanned", "find s3/house --name old",
                 "mv s3/house/old s3/house/new", "rm --recursive --force --older-than 1d s3/house", "rm --recursive --force s3/house/d/"):
        yield line, place.run(f"mc {line}"), "exit 0"
    yield "objects", contents(place.root, "house"), {"new": b"old", "scanned": b"scanned"}
    yield "rb --force", (place.run("mc rb --force s3/house"), place.root.send("HEAD", "house").status), ("exit 0", 404)


def aws_sync(build):
    place, sync = Workplace(build, "aws", "ListBucket GetObject PutObject DeleteObject"), f"aws --endpoint-url {build.store.url} s3 sync"
    yield from place.round_trip(f"{sync} s3://aws .", f"{sync} . s3://aws", "--delete")


def rclone(build):
    place = Workplace(build, "rclone", "ListBucket GetObject PutObject DeleteObject")
    yield from place.round_trip("rclone sync :s3:rclone .", "rclone sync --s3-upload-cutoff 8M . :s3:rclone", "--delete-before")
    yield "check", place.run("rclone check . :s3:rclone"), "exit 0"


def s3cmd(build):
    host = f"127.0.0.1:{build.store.port}"
    sync = f"s3cmd --config /dev/null --no-ssl --host {host} --host-bucket {host} sync"
    yield from Workplace(build, "s3cmd").round_trip(f"{sync} s3://s3cmd/ ./", f"{sync} ./ s3://s3cmd/", "--delete-removed")


def restic(build):
    place = Workplace(build, "restic")
    yield "init", place.run("restic init"), "exit 0"
    for night in (1, 2):
        place.write({"file": content(MIB, night)})
        yield f"backup {night}", place.run("restic --no-cache backup ."), "exit 0"
    (place.folder / "file").unlink()
    for line in ("forget --keep-last 1 --prune", "restore latest --target ."):
        yield line, place.run(f"restic --no-cache {line}"), "exit 0"
    yield "the file is back", place.files() == {"file": content(MIB, 2)}, True
    yield "snapshots", len(list(place.root.listing("restic", "v2", prefix="repository/snapshots/"))), 1


def application(build):
    place = Workplace(build, "app", "GetObject PutObject DeleteObject")
    send, batch = place.s3.send, b"<Delete><Object><Key>scanned</Key></Object></Delete>"
    for header in ("x-minio-request-tag", "x-request-id", "x-forwarded-for"):
        yield f"GET with {header}", send("GET", "app", "scanned", headers={header: "192.0.2.1"}).status, 200
    yield "range", send("GET", "app", "scanned", headers={"range": "bytes=0-3"}).body, b"scan"
    yield "GET of a missing key", send("GET", "app", "missing").status, 404
    yield "listing", send("GET", "app").status, 403
    yield "tagging", place.s3.put_document("app", "tagging", tagging({"a": "b"}), "old").status, 403
    yield "two creations", [send("PUT", "app", "lock", headers={"if-none-match": "*"}).status for _ in range(2)], [200, 412]
    yield "PUT with a leading slash", send("PUT", "app", "/old", body=b"other").status, 200
    yield "copy", send("PUT", "app", "copy", headers={"x-amz-copy-source": "app/old"}).status, 200
    yield "deletion", send("DELETE", "app", "d/a b+ü").status, 204
    yield "deletion of a batch", send("POST", "app", "", {"delete": ""}, batch, md5_header(batch)).status, 200
    yield "objects", contents(place.root, "app"), {"/old": b"other", "copy": b"old", "lock": b"", "old": b"old"}


JOBS = [mc_mirror, mc_plain_mirror, mc_watch, mc_mirror_without_undo, mc_housekeeping, aws_sync, rclone, s3cmd, restic, application]
