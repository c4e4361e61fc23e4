"""Two sites, damaged content, and the loss of the primary."""

from pathlib import Path

from checks import refused
from launcher import until
from reader import S3, buckets, connect, get, keys, put, reads, run, serve, sh, start

WEST_ADMIN = "127.0.0.1:9201"
AT_WEST = f"--admin {WEST_ADMIN}"
west = connect("http://127.0.0.1:9200")
servers = {}


def damage(marker):
    """Overwrites an object's content on the disk of east."""
    [path] = sh(f"grep -rl '{marker}' /data/disk0").split()
    with Path(path).open("r+b") as segment:
        segment.seek(segment.read().index(marker.encode()))
        segment.write(b"????")


@reads("sites")
def a_second_site_joins():
    servers["east"] = start("east.example", {"east.example.net": "127.0.0.1"})
    servers["west"] = start("west.example", {"west.example.net": "127.0.0.2", "/data": "west"}, "--address :9200", admin=WEST_ADMIN)
    buckets("state", "cache")
    put("state/a", "the first object")
    run("site add")
    run("site join", add=AT_WEST)
    run("site status", "west", wait=True)
    run("site verify")
    assert keys("state", west) == ["a"]
    sh("ambryctl site add north")
    run("site withdraw", swap={"NAME": "north"})
    assert "north" not in run("site status", wait=True)
    run("--writing-site", add=AT_WEST)
    refused("AccessDenied", put, path="state/b", at=west)
    run("--peer-reads", "peer reads off")


@reads("site-recovery")
def a_key_is_blocked():
    sh("ambryctl credential create --access-key leaked --secret-key the-secret-that-leaked")
    leaked = connect(S3, "leaked", "the-secret-that-leaked")
    run("site block", swap={"ACCESSKEY": "leaked"})
    refused("InvalidAccessKeyId", leaked.list_buckets)
    run("site unblock", swap={"ACCESSKEY": "leaked"})
    leaked.list_buckets()


@reads("site-recovery")
def damaged_content_is_repaired():
    damage("the first object")
    run("site repair", " repaired 1", {"[--bucket BUCKET] [--prefix PREFIX]": "--bucket state --prefix a"})
    assert get("state/a") == b"the first object"


@reads("site-recovery")
def both_sites_move_and_a_failed_version_is_given_up():
    servers["west"].stop()
    servers["east"].stop()
    servers["east"] = serve(servers["east"].line.replace(":9100", ":9101"))
    put("cache/b", "the second object")
    damage("the second object")
    servers["west"] = serve(servers["west"].line.replace(":9100", ":9101"), WEST_ADMIN)
    run("site address", swap={"PEER HOST:PORT": "east 127.0.0.1:9101"}, add=AT_WEST)
    sh(f"ambryctl site status {AT_WEST}", "cache/b", exits=1, wait=True)
    run("site give-up", swap={"PEER BUCKET [KEY]": "east cache b"}, add=AT_WEST)
    sh(f"ambryctl site status {AT_WEST}", "skipped|given up", exits=1)
    put("cache/b", "written again")
    run("site retry", swap={"PEER": "east"}, add=AT_WEST)
    run("site compare", add=AT_WEST)
    sh(f"ambryctl site status {AT_WEST}", wait=True)
    assert get("cache/b", west) == b"written again"


@reads("site-recovery")
def a_lost_primary_is_replaced():
    servers["east"].stop()
    run("site status", "east cannot be followed", add=AT_WEST, exits=1, wait=True)
    run("promote --yes", "this site is the primary", add=AT_WEST)
    run("remove east", "the site east is removed", add=AT_WEST)
    run("site add NAME", swap={"NAME": "north"}, add=AT_WEST)
    serve("ambry server north --site-listen 127.0.0.3:9100")
    run("site join")
    sh("ambryctl site status", wait=True)
    run("site verify")
    run("--writing-site", swap={"BUCKET": "state", "NAME": "north"})
    put("state/c")
    until(lambda: keys("state") == keys("state", west) == ["a", "c"], "both sites have both objects")
