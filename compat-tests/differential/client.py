"""The image's own mc against both servers. MinIO's client judges what it has done."""
import shlex
from pathlib import Path

from steps import Step, case
from stores import ROOT, allow, policy

OWN = str(Path(__file__).resolve().parents[2] / "tools/mc/bin/Release/net10.0/mc")


def own(s3, *lines):
    for line in lines:
        code, text = s3.run([OWN, *shlex.split(line)])
        yield Step(f"the image's mc {line.replace(s3.url, '')}", text if code else "ok").gives("ok")


def keys_of(rows):
    return [row["key"] for row in rows]


@case
def copies_arrive_where_minios_client_puts_them(s3):
    s3.write("tree/a b+ü.txt", "one\n")
    s3.write("tree/sub/large.bin", "0123456789" * 2_000_000)
    yield from own(s3, f"alias set other {s3.url} {' '.join(ROOT)}", "mb --with-versioning other/own")
    s3.prepare("mb other/theirs")
    for line in ["cp -r tree s3/BUCKET/named", "cp --recursive tree/ s3/BUCKET/content/", "cp 'tree/a b+ü.txt' s3/BUCKET",
                 "cp -r s3/BUCKET/content s3/BUCKET/copy", "rm -r --force s3/BUCKET/content/sub", "mb -p s3/BUCKET/empty"]:
        yield from own(s3, line.replace("BUCKET", "own"))
        s3.prepare(line.replace("BUCKET", "theirs"))
        made, wanted = (s3.mc(f"ls -r s3/{bucket}", keys_of).outcome for bucket in ("own", "theirs"))
        yield Step(f"after {line}", "same" if made == wanted else f"{made} is not {wanted}").gives("same")
    yield from own(s3, "cp -r s3/own/named/tree/ back", "ls s3 s3/own/named")
    yield Step("the download", str(s3.run(["diff", "-r", "tree", "back"]))).gives("(0, '')")
    yield s3.mc("version info s3/own").gives("Enabled")


@case
def access_levels_are_those_of_minios_client(s3):
    for level, target in [("download", "/pub"), ("upload", "/in"), ("none", "/pub"), ("public", ""), ("none", ""), ("none", "/in")]:
        yield from own(s3, f"anonymous set {level} s3/own{target}")
        s3.prepare(f"anonymous set {level} s3/theirs{target}")
        made, wanted = (s3.mc(f"anonymous list s3/{bucket}").outcome.replace(bucket, "") for bucket in ("own", "theirs"))
        yield Step(f"after {level} {target}", "same" if made == wanted else f"{made} is not {wanted}").gives("same")
    yield s3.request("GET", "/own?policy=").gives("NoSuchBucketPolicy")


@case
def users_and_policies_work(s3):
    s3.write("read.json", policy(allow("s3:GetObject", "own/*")))
    yield from own(s3, "admin user add s3 erin erinsecret", "admin policy add s3 read read.json", "admin policy set s3 read user=erin",
                   "admin policy attach s3 writeonly --user erin", "admin policy attach s3 writeonly --user=erin", "admin user ls s3",
                   "admin user svcacct add s3 erin --access-key oferin --secret-key oferinsecret --policy read.json")
    yield s3.mc("admin user info s3 erin").gives("read,writeonly")
    yield s3.request("PUT", "/own/new", ("erin", "erinsecret")).gives("ok")
    yield s3.request("GET", "/own/new", ("oferin", "oferinsecret")).gives("ok")
    yield s3.request("PUT", "/own/new", ("oferin", "oferinsecret")).gives("403")
