"""The image's own mc against both servers. MinIO's client judges what it has done."""
import json
import re
import shlex
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from starts import eventually
from steps import Step, case
from stores import ROOT, allow, policy, send, stable

OWN = str(Path(__file__).resolve().parents[2] / "tools/mc/bin/Release/net11.0/mc")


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


def alike(s3, *lines, only=lambda row: row, stdin=""):
    """Runs each line with both clients, each with its own word for NAME. Compares the exit codes and the JSON."""
    def outcome(client, word, line):
        code, text = s3.run([client, "--json", *shlex.split(line.replace("NAME", word))], stdin=stdin)
        text = re.sub(r'"(id|ID)":"[\w-]+"', r'"\1":""', text.replace(word, "NAME"))
        rows = [json.loads(row) for row in text.splitlines() if row]
        return code, "fails" if code else stable([only(row) if row["status"] == "success" else "error" for row in rows])

    for line in lines:
        made, wanted = outcome(OWN, "by-ours", line), outcome("mc", "by-real", line)
        yield Step(line.replace(s3.url, ""), f"same, exit {made[0]}" if made == wanted else f"{made} is not {wanted}").gives("same, ")


@case
def json_has_the_fields_of_minios_client(s3):
    s3.write("one.txt", "one\n")
    s3.write("all.json", policy(allow("s3:GetObject", "*")))
    yield from alike(
        s3, f"alias set NAME {s3.url} {' '.join(ROOT)}", "alias ls NAME", "alias rm NAME", "alias ls NAME", "mb s3/NAME",
        "version enable s3/NAME", "version info s3/NAME", "cp one.txt s3/NAME/dir/", "cp one.txt s3/NAME/a+%ü", "ls s3/NAME",
        "rm s3/NAME/a+%ü", "anonymous get s3/NAME", "anonymous set download s3/NAME", "rb s3/NAME", "rb --force s3/NAME", "ls s3/NAME",
        "rb s3/NAME", "rb --force s3/NAME", "admin user add s3 NAME a-long-secret", "admin policy create s3 NAME all.json",
        "admin policy attach s3 NAME --user NAME", "admin user info s3 NAME", "admin policy info s3 NAME",
        "admin policy detach s3 NAME --user NAME", "admin user rm s3 NAME", "admin policy rm s3 NAME")
    yield from alike(s3, "admin info s3", only=lambda row: [row["info"]["mode"], row["info"]["backend"]["onlineDisks"]])
    yield Step("admin info", s3.run([OWN, "admin", "info", "s3"])[1].splitlines()[-1]).gives("1 drive online, 0 drives offline, EC:0")


@case
def mirrors_are_those_of_minios_client(s3):
    def mirror(*lines):
        for line in lines:
            yield from alike(s3, f"mirror {line}", "ls -r s3/NAME-m")

    for name in ["a.txt", ".hidden", "sub/b +ü.txt", "sub/c.tmp", "d.log"]:
        s3.write(f"seed/{name}", name)
    yield from alike(s3, "mirror seed s3/NAME-m", "mb s3/NAME-m")
    yield from mirror("--exclude *.tmp --exclude *.log seed s3/NAME-m/in", "seed/ s3/NAME-m/in/", "s3/NAME-m/in s3/NAME-m/in2")
    s3.write("seed/a.txt", "A.TXT")
    for name in ["d.log", "sub/c.tmp"]:
        (s3.folder / "seed" / name).unlink()
    yield from own(s3, "mirror --dry-run --overwrite --remove seed s3/by-ours-m/in")
    yield from mirror("seed s3/NAME-m/in", "--overwrite --remove --exclude *.log seed s3/NAME-m/in", "--remove none s3/NAME-m",
                      "--remove s3/NAME-m/none s3/NAME-m/in", "--remove seed s3/NAME-m/in")
    s3.write("down/extra", "extra")
    yield from own(s3, "mirror --remove s3/by-ours-m/in down")
    yield Step("the download", str(s3.run(["diff", "-r", "seed", "down"]))).gives("(0, '')")
    s3.write("buckets/seeded/key", "content")
    yield from own(s3, "mirror buckets s3")
    yield Step("a folder becomes a bucket", s3.send("GET", "/seeded/key")[2]).gives("content")


@case
def shared_links_work(s3):
    def share(*words):
        return json.loads(s3.run([OWN, "--json", "share", *words])[1])["share"]

    s3.write("shared.txt", "shared")
    s3.prepare("mb s3/links")
    for words, key in [(["s3/links/it's a+ü;"], "it's a+ü;"), (["-r", "-T", "text/plain", "s3/links/in/"], "in/new")]:
        s3.run(["sh", "-c", share("upload", *words).replace("<FILE>", "shared.txt").replace("<NAME>", "new")])
        yield Step(key, send(share("download", "--expire", "1h30m", f"s3/links/{key}"))[2]).gives("shared")
    yield from alike(s3, "share download -r -E 90m s3/links", "share download s3/links/none", "share upload -T a/b s3/links/key",
                     "share download -E 169h s3/links/in/new", only=lambda row: row | {"share": ""})


@case
def lifecycle_rules_are_those_of_minios_client(s3):
    yield from alike(
        s3, "mb s3/NAME-l", "ilm rule ls s3/NAME-l", "ilm rule add --expire-days 3 s3/NAME-l/7", "ilm add --expiry-days 1 s3/NAME-l",
        "ilm rule add --prefix a/ --tags a=b&c=d --size-gt 1MB --size-lt 1.5GiB --noncurrent-expire-days 2 s3/NAME-l",
        "ilm rule add --noncurrent-expire-newer 2 --expire-delete-marker s3/NAME-l", "ilm rule add s3/NAME-l", "ilm rule ls s3/NAME-l")
    yield from alike(s3, "ilm rule rm --id none s3/NAME-l", "ilm rule rm --all --force s3/NAME-l", "ilm import s3/NAME-l",
                     "ilm rule export s3/NAME-l", stdin=s3.run(["mc", "ilm", "export", "s3/by-real-l"])[1])


@case
def a_script_connects_a_bucket_to_a_webhook(s3):
    arrived, arn = threading.Event(), "arn:minio:sqs::script:webhook"

    class Hook(BaseHTTPRequestHandler):
        def do_POST(self):
            if b"by-ours-e/a.txt" in self.rfile.read(int(self.headers["Content-Length"])):
                arrived.set()
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            """Keeps the requests out of the suite's output."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Hook) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        done = s3.run([OWN, "admin", "config", "set", "s3", "notify_webhook:script", f"endpoint=http://127.0.0.1:{server.server_port}"])
        assert done[0] == 0, done
        yield from own(s3, "admin service restart --wait s3")
        assert eventually(lambda: arn in s3.run([OWN, "--json", "admin", "info", "s3"])[1])
        yield from alike(
            s3, "admin config get s3 notify_webhook:script", "mb s3/NAME-e", f"event add s3/NAME-e {arn} --suffix .txt",
            f"event add -p s3/NAME-e {arn} --suffix .txt",
            f"event add s3/NAME-e {arn} --event put --prefix in/", "event ls s3/NAME-e", f"event rm s3/NAME-e {arn}",
            f"event rm s3/NAME-e {arn} --event put --prefix in/", "event rm s3/NAME-e", f"event ls s3/NAME-e {arn}")
        s3.send("PUT", "/by-ours-e/a.txt", body="text")
        yield Step("the event arrives", str(arrived.wait(60))).gives("True")
        yield from alike(s3, "event rm --force s3/NAME-e", "event ls s3/NAME-e")
        yield from own(s3, "admin config reset s3 notify_webhook:script")
        server.shutdown()
