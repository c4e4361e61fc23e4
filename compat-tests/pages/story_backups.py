"""A backup of the whole store, into a folder. The suite backup runs the same commands against MinIO."""

import re

from reader import buckets, get, keys, put, reads, run, serve, sh

FOLDER = {"https://s3.example.com/vault/store1 --access-key KEY --secret-key @FILE": "/mnt/nas/ambry"}
NAME = {"NAME": "offsite"}


@reads("backup")
def a_prefix_and_then_a_lost_store_are_restored():
    sh("mkdir -p /mnt/nas")
    with serve("ambry server /data --backup-folder /mnt/nas"):
        buckets("photos")
        put("photos/2027/a")
        run("backup add offsite", swap=FOLDER)
        run("backup run offsite")
        run("backup list", "good")
        run("backup drill", "has passed", FOLDER)
        sh("aws s3 rm s3://photos/2027/a")
        run("2027/ --dry-run", "1 versions .* would")
        run("offsite photos/2027/$")
        assert get("photos/2027/a") == b"content"
        run("--to photos-then", "only the root", {"2027-01-31": "2999-01-31"})
        assert keys("photos-then") == ["2027/a"]
        run("--compact", swap=NAME, page="undo")
        run("verify offsite", "is intact")
        newest = re.findall(r"^ *(\d+) .* good", sh("ambryctl backup list"), re.M)[0]
        run("forget NAME", "newest", NAME | {"RUN": newest}, exits=1)
        run("remove NAME", swap=NAME)
        run("backup add nas", "is added", {"/mnt/nas/ambry": "/mnt/nas/second"}, page="backup-targets")
        sh("(printf '# created: today\\n\\n'; cat backup.key) | ambryctl backup add nas /mnt/nas/second --key -", "is changed")
    with serve("ambry server /disk1 --backup-folder /mnt/nas"):
        run("--key @backup.key --all", "everything is restored", FOLDER)
        run("finish restore$")
        run("finish restore --force", "no incomplete import", exits=1)
        sh("aws s3 sync s3://photos photos && cat photos/2027/a", "content")
