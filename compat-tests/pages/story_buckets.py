"""The features of buckets, on one `ambry dev`."""

import re
import shutil
import time
from datetime import UTC, datetime
from pathlib import Path

from checks import MIB, content, refused
from commands import ROOT
from launcher import until
from reader import HERE, KEY, S3, SECRET, Process, buckets, export, get, keys, place, put, reads, run, s3, sh, start, text, write

VARNISH = "127.0.0.1:6081"


@reads("websites")
def a_site_is_served_with_its_cache_defaults():
    start("--website-listen", add="--access-log-delivery-interval 1s")
    buckets("blog", "media", "photos", "logs", "reports", "first", "scratch")
    for key in ("index.html", "error.html", "assets/a.css"):
        put(f"blog/{key}", f"this is {key}")
    run("put-bucket-policy", swap={"media/public": "blog", "media": "blog"}, page="access")
    run("aws s3 website")
    run('cache set --bucket blog "')
    run("cache set --bucket blog --prefix")
    run("cache list", "immutable")
    visit = "curl -si -H 'Host: blog.web.localhost' 127.0.0.1:8080"
    sh(f"{visit}/", "s-maxage=86400.*this is index.html")
    sh(f"{visit}/none", "404.*this is error.html")
    sh(f"{visit}/assets/a.css", "immutable")
    run("cache remove")
    sh(f"{visit}/assets/a.css", "s-maxage=86400")


@reads("websites")
def varnish_is_purged():
    modules = next(Path(shutil.which("varnishd")).resolve().parents[1].glob("lib/*/varnish/vmods"))
    visit = f"curl -si -H 'Host: blog.web.localhost' {VARNISH}/"
    with Process(f"varnishd -F -j none -T none -n {HERE}/varnish -a {VARNISH} -f {ROOT}/docs/websites.vcl -p vmod_path={modules}"):
        sh(visit, "X-Cache: hit", wait=True)
        run("curl -X PURGE", swap={"varnish:6081": VARNISH})
        sh(visit, "X-Cache: miss")
        run("add cdn purge", swap={"varnish:6081": VARNISH, "blog.example.com": "blog.web.localhost"})
        run("target test cdn")
        put("blog/index.html", "second edition")
        sh(visit, "second edition", wait=True)
        sh("ambryctl target remove cdn")


@reads("access")
def a_prefix_is_opened_and_blocked():
    put("media/public/a")
    run("put-bucket-policy")
    sh(f"curl -fs {S3}/media/public/a", "content")
    run("access explain", "denied because no resource-based policy")
    run("access who", "root because.*1 allowed")
    run("put-bucket-ownership-controls")
    put("media/shared", ACL="public-read")
    sh(f"curl -fs {S3}/media/shared", "content")
    sh("aws s3api put-public-access-block --bucket media --public-access-block-configuration IgnorePublicAcls=true")
    sh(f"curl -s {S3}/media/shared", "AccessDenied")
    write("hosts", "127.0.0.1 localhost 000000000000.localhost\n")
    sh("mount --bind hosts /etc/hosts")
    run("s3control", swap={"https://s3.example.com": "http://localhost:9000"})
    sh(f"curl -s {S3}/media/public/a", "AccessDenied")
    sh("aws s3control delete-public-access-block --endpoint-url http://localhost:9000 --account-id 000000000000")


@reads("access-log")
def requests_are_shown_and_delivered():
    run("put-bucket-policy")
    run("put-bucket-logging")
    s3.delete_object(**place("media/cat.jpg"))
    run("ambryctl log", "DeleteObject.*cat.jpg", wait=True)
    with Process(text("ambryctl top")) as top, Process(text("ambryctl trace")) as trace:
        for process, pattern in ((top, "root"), (trace, "absent")):
            process.prints(pattern, lambda: refused("NoSuchKey", get, path="media/absent"))
    until(lambda: any(b"cat.jpg" in get(f"logs/{key}") for key in keys("logs")), "the log is delivered")
    s3.put_bucket_logging(Bucket="media", BucketLoggingStatus={})


@reads("monitoring")
def prometheus_starts():
    Path("tools").symlink_to(ROOT / "tools")
    Process(text("prometheus --config.file")).prints("ready to receive")


@reads("browser-uploads")
def an_origin_is_allowed():
    preflight = f"curl -si -X OPTIONS -H 'Origin: https://app.example' -H 'Access-Control-Request-Method: PUT' {S3}/photos/a"
    write("cors.json", {"CORSRules": [{"AllowedOrigins": ["*"], "AllowedMethods": ["GET"]}]})
    sh("aws s3api put-bucket-cors --bucket photos --cors-configuration file://cors.json")
    sh(preflight, "^HTTP/1.1 403")
    run("cors allow-uploads")
    sh(preflight, "Allow-Origin: https://app.example")


@reads("canary")
def the_canary_passes():
    export(text("export", {"ID=…": f"ID={KEY}", "KEY=…": f"KEY={SECRET}"}))
    run(":9000$", "canary: pass", {"gateway1": "127.0.0.1"})
    run("--remove-leftovers", swap={"gateway1": "127.0.0.1"})


@reads("change-feed")
def three_readers_see_a_change():
    sh("ambryctl feed enable")
    write("indexer", "#!/bin/sh\nexec cat\n")
    for command in (text("tail --bucket"), text("--cursor-file"), text("mc watch", {"ALIAS": "s3"})):
        with Process(command) as reader:
            reader.prints("watched", lambda: put("photos/watched"))
            if "--cursor-file" in command:
                reader.until(Path("indexer.cursor").exists)
    put("photos/meanwhile")
    Process(text("--cursor-file")).prints("meanwhile").stop()
    sh("ambryctl feed status", "feed is on")


@reads("encryption")
def objects_are_encrypted_and_keys_are_managed():
    write("file", "content")
    run("aws s3 cp")
    run("head-object", '^"AES256"')
    run("put-bucket-encryption")
    assert put("first/other")["ServerSideEncryption"] == "AES256"
    run("create finance", "finance created")
    name = {"NAME": "mine"}
    run("kms create NAME", swap=name | {"[--vault-key K]": ""})
    run("kms schedule-deletion NAME", swap=name | {"[--days N]": "--days 7"})
    run("kms cancel-deletion NAME", swap=name)
    run("kms enable NAME", swap=name)
    put("first/named", ServerSideEncryption="aws:kms", SSEKMSKeyId="mine")
    run("kms rotate NAME", swap=name)
    run("kms export", add="> exported")
    run("kms import FILE", swap={"FILE": "exported"})
    run("kms list", "finance +enabled.*mine")
    assert get("first/named") == b"content"
    run("kms disable NAME", swap=name)
    refused("KMS.DisabledException", get, path="first/named")


@reads("inventory")
def reports_are_written():
    def files():
        return sum(key.endswith(".parquet") for key in keys("reports"))

    run("put-bucket-policy")
    run("put-bucket-inventory-configuration")
    run("inventory status", "manifest.json", wait=True)
    before = files()
    run("inventory run")
    until(lambda: files() > before > 0, "a second report is written")


@reads("lifecycle")
def a_rule_is_tried():
    put("logs/app/old")
    run("put-bucket-lifecycle-configuration")
    run("--disabled$", "'old-logs': nothing")
    run("--days 40", "objects: 1, .*app/old")
    run("put-bucket-lifecycle-configuration", swap={"Disabled": "Enabled", "30": "3"})
    sh("ambryctl lifecycle dry-run --bucket logs --days 7", "app/old")
    run("lifecycle report", "has read 1 ", wait=True)


@reads("object-lock")
def a_version_is_locked():
    run("create-bucket")
    run("put-object-lock-configuration")
    version = put("backups/db/older")["VersionId"]
    run("get-object-retention", "COMPLIANCE", {"db.dump": "db/older"})
    run("delete-object", "AccessDenied.*object lock", {"db.dump": "db/older", "ID": version}, exits=None)
    sh("aws s3api list-object-versions --bucket backups", re.escape(version))


@reads("search")
def objects_are_found():
    put("backups/db/younger")
    put("media/photos/Report.pdf", "x" * 777, Tagging="keep=yes", Metadata={"camera": "a"})
    put("media/film", content(2 * MIB, 1), ContentType="video/mp4")
    assert "film" not in run("--name", "Report.pdf")
    assert "older" not in run("--sort newest", "younger")
    assert "film" not in run("--until") + run("--until", swap={"1.5GiB": "1.5MiB"})
    run("--until", "film", {"1.5GiB": "1.5MiB", "90d": "2999-01-01"})
    run("--tag", '"matched": ?1,')
    run("--summary", "777")


@reads("verify")
def a_sound_store_is_inspected():
    put("photos/cat.jpg")
    folder = {"DIR": "ambry-data"}
    run("ambryctl audit$", "on all its replicas")
    run("audit --bucket", "disk0")
    run("verify /data", "partitions/0: right", {"/data": "ambry-data"})
    run("dump log", "log of disk0", folder)
    records = sh("ambryctl dump log ambry-data/disk0/partitions/0 --json")
    blob = re.search(r'"blob":"([^"]+)"', records)[1]
    run("dump index", re.escape(blob), folder | {"BLOB": blob})
    run("dump tokens", swap=folder)


@reads("undo")
def deletions_and_overwrites_are_undone():
    put("photos/2027/a")
    put("photos/a.jpg", "first")
    run("s3 rm --recursive", "delete:")
    run("list photos/2027/", "deleted +root .*2027/a")
    run("1h --dry-run", "would be restored: 2027/a")
    assert "2027/a" not in keys("photos")
    run("--since 1h$", "restored 1")
    assert get("photos/2027/a") == b"content"
    moment = datetime.now(UTC).strftime("%FT%T.%fZ")
    until(lambda: time.strftime("%FT%T", time.gmtime()) > moment, "the moment is past")
    put("photos/a.jpg", "second")
    run("restore photos --at", swap={"2027-01-31T12:00:00Z": moment})
    assert get("photos/a.jpg") == b"first"
    run("list photos/cat.jpg", "overwritten .*a.jpg", {"cat.jpg": "a.jpg"})
    newest = re.search(r'"id": ?"([^"]+)"', sh("ambryctl undo list photos/a.jpg --json"))[1]
    run("cat.jpg --id", "restored 1", {"cat.jpg": "a.jpg", "280000": newest})
    assert get("photos/a.jpg") == b"second"
    run("s3 rb", "remove_bucket")
    deleted = re.search(r"photos@\S+", run("undo buckets"))[0]
    run("NAME@ID", swap={"NAME@ID": deleted, "BUCKET": "scratch"})
    run("restore-bucket photos")
    assert get("photos/a.jpg") == get("scratch/a.jpg") == b"second"


@reads("undo")
def kept_objects_are_erased():
    sh("ambryctl undo enable")
    run("undo status", "kept for undo.*Undo reaches back to")
    run("undo retain", "scratch.*1h")
    put("photos/private/a", "a confidential text")
    for path in ("photos/private/a", "scratch/a.jpg"):
        s3.delete_object(**place(path))
    search = "grep -rq 'a confidential text' ambry-data/disk0"
    sh(search)
    run("--overwrite")
    sh(search, exits=1)
    sh("ambryctl undo list scratch", "a.jpg")
    run("erase --all")
    assert "a.jpg" not in sh("ambryctl undo list scratch")
    sh("ambryctl compact")


@reads("monitoring")
def both_queries_have_results():
    for query, label in ((text("ambry_store_used_bytes"), "mount="), (text("topk", page="access-log"), "name=")):
        sh(f"promtool query instant http://127.0.0.1:9090 '{query}'", label, wait=True)
