"""A tree of files becomes buckets."""

import os
import shutil
import subprocess
from pathlib import Path

from checks import check, long_check
from launcher import QUIET, until
from processes import run
from target import Ambry
from uploads import MIB, content

MODIFIED_MS = 1_557_126_489_123
allowed, outside = Path("allowed").resolve(), Path("allowed-not").resolve()
tree = allowed / "tree"
files = {name: content(name, size) for name, size in {
    "photos/2019/a b+c%.jpg": 70_000, "photos/2019/grüße": 10, "photos/empty": 0, "photos/.hidden": 5, "photos/large": 9 * MIB,
    # A walk of the folders meets these in another order than that of their keys.
    "papers/order/a": 1, "papers/order-b": 2, "papers/order.c/d": 3, "papers/order0": 4}.items()}


def write(path, body, modified_ms=MODIFIED_MS):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(body)
    os.utime(path, ns=(modified_ms * 1_000_000,) * 2)


def assert_holds(bucket, prefix):
    """The bucket has exactly the files whose names have the prefix."""
    wanted = {name.removeprefix(prefix): body for name, body in files.items() if name.startswith(prefix)}
    entries = list(ambry.s3.listing(bucket, "v2"))
    assert [entry.key for entry in entries] == sorted(wanted), entries
    for entry in entries:
        assert ambry.s3.send("GET", bucket, entry.key).expect().body == wanted[entry.key], f"{entry.key} has other content"
        assert entry.modified_ms == (tree / (prefix + entry.key)).stat().st_mtime_ns // 1_000_000_000 * 1000, entry


for name, body in files.items():
    write(tree / name, body)
write(outside / "private/file", b"outside the allowed folder")
ambry = Ambry("--import-folder", allowed).start()


@check
def subfolders_become_buckets():
    assert ambry.run_import(tree)["versions copied"] == len(files)
    assert ambry.s3.buckets() == ["papers", "photos"]
    for bucket in ambry.s3.buckets():
        assert_holds(bucket, f"{bucket}/")


@check
def a_repeated_run_copies_only_changed_files():
    assert ambry.run_import(tree)["versions copied"] == 0
    for name in ("papers/order0", "papers/new"):
        files[name] = b"anew"
        write(tree / name, files[name], MODIFIED_MS + 60_000)
    assert ambry.run_import(tree)["versions copied"] == 2
    assert_holds("papers", "papers/")


@check
def a_whole_folder_goes_into_one_bucket():
    ambry.run_import(tree, "--into", "everything", "--name", "everything")
    assert_holds("everything", "")


@check
def nothing_outside_the_allowed_folder_is_read():
    for path in (outside, allowed / ".." / outside.name):
        ambry.start_import(path, "--wait").exits(1, 2)
    assert "private" not in ambry.s3.buckets()
    write(allowed / "links/file", b"inside")
    (allowed / "links/to-a-file").symlink_to(outside / "private/file")
    (allowed / "links/to-a-folder").symlink_to(outside)
    ambry.start_import(allowed / "links", "--wait", "--into", "links").exits(0, 1)
    assert [entry.key for entry in ambry.s3.listing("links", "v2")] == ["file"]


@check
def the_folders_of_the_file_system_are_left_out_and_named():
    for path in ("lost+found/#12", "shared/.snapshot/hourly/file", "shared/file"):
        write(allowed / "disk" / path, b"text")
    assert ambry.run_import(allowed / "disk")["left out"] == 2
    assert [entry.key for entry in ambry.s3.listing("shared", "v2")] == ["file"]


@long_check
def one_source_neither_removes_nor_replaces_the_objects_of_another():
    for source in ("first", "second"):
        for key in (source, "both"):
            write(allowed / source / key, source.encode())
    ambry.run_import(allowed / "first", "--into", "merged")
    ambry.start_import(allowed / "second", "--into", "merged", "--remove", "--wait").fails_with("merged/both: an object of another source")
    assert [ambry.s3.send("GET", "merged", key).body for key in ("both", "first", "second")] == [b"first", b"first", b"second"]


def a_mount_that_ignores_case_serves_a_file_only_under_its_stored_name():
    write(Path("filer/private/a.txt"), b"secret")
    mount = allowed / "mounted"
    mount.mkdir()
    with subprocess.Popen(["rclone", "-q", "mount", "--vfs-case-insensitive", "--read-only", "filer", mount], env=QUIET) as rclone:
        try:
            until((mount / "PRIVATE/A.TXT").exists, "the folder is mounted")
            ambry.run_import(mount, "--into", "cased", "--name", "cased", "--fallback")
            for key, status in {"private/a.txt": 200, "PRIVATE/a.txt": 404, "private/A.TXT": 404}.items():
                ambry.s3.send("GET", "cased", key).expect(status)
        finally:
            if os.path.ismount(mount):
                run("fusermount", "-uz", mount)
            rclone.kill()


if os.access("/dev/fuse", os.W_OK) and shutil.which("rclone") and shutil.which("fusermount"):
    check(a_mount_that_ignores_case_serves_a_file_only_under_its_stored_name)
else:
    print("skip a mount that ignores case: it needs FUSE and rclone")
