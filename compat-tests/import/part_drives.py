"""Ambry starts on the drives that a MinIO has filled, and answers as that MinIO did."""

import functools
import shutil
import time

import accounts
import seed
from checks import IS_SHORT, check, long_check
from client import prefixes_in, tagging
from compare import assert_none, hidden_differences, inventory, object_differences, setting_differences
from drives import NO_ROOM, OWN, Owner, Successor
from scale import VERSIONS
from target import Ambry
from uploads import KIB, MIB, content, delete, make_bucket, put

# The passes beside the main comparison would multiply the time of a large run.
IS_LARGE = VERSIONS > 10_000


class Filled:
    """A stopped MinIO, with a copy of its last drive from before most writes."""

    def __init__(self, name, *patterns):
        self.minio = minio = Owner(name, *patterns).start()
        s3 = minio.s3
        for feature, write in seed.FEATURES.items():
            if not feature.startswith(("CORS", "SSE")):
                write(s3)
        self._outdate_copy()
        seed.one_millisecond(s3)
        seed.bulk(s3, "plain", VERSIONS // 10, size_max=KIB)
        seed.bulk(s3, "versioned", VERSIONS - VERSIONS // 10, versioned=True, size_max=KIB)
        accounts.seed(minio)
        self.decided = accounts.decisions(minio)
        accounts.assert_telling(self.decided)
        self.buckets = s3.buckets()
        make_bucket(s3, "hidden", "Enabled")
        self.hidden = [(key, put(s3, "hidden", key, content(key, 300 * KIB))) for key in ("a", "a/b", "a/b", "a/b/c", "a!", "a/part.1")]
        # MinIO hides a key only in the erasure set of the object above it, and each deployment spreads its keys differently.
        while len(list(s3.listing("hidden"))) == len(self.hidden) < 100:
            key = f"a/{len(self.hidden)}"
            self.hidden.append((key, put(s3, "hidden", key, content(key, 300 * KIB))))
        assert len(list(s3.listing("hidden"))) < len(self.hidden)
        self.answers = minio.recorded()
        self.compare(self.answers)
        self.count = sum(map(len, inventory(self.answers, self.buckets).values())) + len(self.hidden)
        minio.retire()

    def _outdate_copy(self):
        s3 = self.minio.s3
        make_bucket(s3, "removed")
        for key in ("replaced", "deleted", "tagged"):
            put(s3, "plain", f"stale/{key}", content(key, 300 * KIB))
        version = put(s3, "versioned", "stale", b"removed later")
        self.stale = shutil.copytree(self.minio.drives()[-1], f"{self.minio.name}-stale", ignore=shutil.ignore_patterns("tmp", ".*cache*"))
        s3.send("DELETE", "removed").expect()
        put(s3, "plain", "stale/replaced", content("new", 300 * KIB))
        delete(s3, "plain", "stale/deleted")
        s3.put_document("plain", "tagging", tagging({"a": "1", "A": "2"}), "stale/tagged").expect()
        put(s3, "versioned", "stale", b"stays")
        delete(s3, "versioned", "stale", version)

    def compare(self, server):
        assert server.s3.buckets() == self.answers.s3.buckets()
        assert_none(object_differences(self.answers, server, self.buckets))
        assert_none(hidden_differences(self.answers, server, "hidden", self.hidden))
        assert_none(setting_differences(self.answers, server))

    def serve_without_copies(self, name):
        with Successor(f"{name}-paused", self.minio, NO_ROOM) as ambry:
            for bucket in self.buckets:
                old = inventory(self.answers, [bucket])[bucket]
                assert [(one.key, one.version) for one in ambry.s3.listing(bucket, max_keys=37)] == [(one.key, one.version) for one in old]
            pages = ambry.s3.pages("plain", "v2", prefix="keys/order", delimiter="/", max_keys=1)
            assert [name for page in pages for name in prefixes_in(page.xml())] == ["keys/order!/", "keys/order.c/", "keys/order/"]
            whole = content(1, 5 * MIB + 1) + content(2, 6 * MIB) + content(3, 17)
            for first, last in [(0, len(whole) - 1), (MIB - 1, MIB), (5 * MIB - 7, 7 * MIB), (len(whole) - 20, len(whole) - 1)]:
                body = ambry.s3.send("GET", "plain", "parts/uneven", headers={"range": f"bytes={first}-{last}"}).expect().body
                assert body == whole[first:last + 1]
            ambry.s3.send("GET", "plain", "stale/deleted").expect(404)

    def take_over(self, name, stays=frozenset()):
        minio = self.minio
        for drive in minio.drives():
            shutil.rmtree(drive / OWN, ignore_errors=True)
        digest = minio.digest()
        if not IS_LARGE:
            self.serve_without_copies(name)
        ambry, started = Successor(name, minio), time.monotonic()
        with ambry:
            assert ambry.s3.with_keys(accounts.keys_of("bob")).send("GET", "website", "public/index.html").expect().body == b"for anybody"
            first = time.monotonic() - started
            assert not (problems := ambry.settle()), problems
            print(f"# {name}: first GET after {first:.1f} s; {self.count} versions after {time.monotonic() - started:.0f} s", flush=True)
            assert minio.digest() == digest
            if stays and not IS_LARGE:
                assert ambry.free().succeeds()["versions freed"] == self.count
                assert {"/".join(folder.split("/")[:4]) for folder in minio.object_folders()} == stays
                assert "only copies" in str(ambry.ctl("import", "start", "--from", "drives", "--remove").exits(1, 2))
            self.compare(ambry)
            assert {(one.key, one.version) for one in ambry.s3.listing("hidden")} == set(self.hidden)
            assert accounts.quota(ambry, "shop") == 3 * 1024 * MIB
            assert_none(accounts.decision_differences(self.decided, accounts.decisions(ambry)))

    def go_back(self):
        with self.minio:
            assert self.minio.s3.buckets() == self.answers.s3.buckets()
            assert_none(object_differences(self.answers, self.minio, ["plain", "locked", "shop"], read_bulk=False))
        self.minio.retire()


@functools.cache
def four():
    return Filled("four", "d{1...4}")


@long_check
def one_drive_gives_the_same_answers_and_MinIO_starts_on_it_again():
    filled = Filled("one", "data")
    filled.take_over("on-one")
    filled.go_back()


@long_check
def so_do_four_drives():
    four().take_over("on-four")
    four().go_back()


@check
def four_drives_with_one_missing_and_one_stale_give_the_same_answers():
    _, missing, _, stale = four().minio.drives()
    shutil.rmtree(missing)
    shutil.rmtree(stale)
    shutil.move(four().stale, stale)
    four().take_over("on-degraded", stays={"d4/plain/stale/deleted"})


@long_check
def an_erasure_names_the_files_of_MinIO_until_they_are_freed():
    minio = Owner("erased", "data").start()
    make_bucket(minio.s3, "plain")
    for key in ("kept", "secret"):
        put(minio.s3, "plain", key, content(key, 300 * KIB))
    minio.retire()
    with Successor("on-erased", minio) as ambry:
        assert not ambry.settle()
        erase = functools.partial(ambry.ctl, "undo", "erase", "plain", "--overwrite", "--yes")
        erase().exits(0)
        delete(ambry.s3, "plain", "secret")
        said = erase().exits(1).output()
        assert "MinIO's files still hold plain/secret" in said and "plain/kept" not in said, said
        ambry.free().succeeds()
        erase().exits(0)


def another_store_imports_two_pools_with_three_sets_and_refuses_a_part_of_them():
    filled = Filled("pools", "a{1...18}", "b{1...9}")
    minio = filled.minio
    assert "2 pools" in Successor("one-pool", minio, patterns=minio.patterns[:1]).prints(1)
    assert "other machines" in Successor("few", minio, patterns=[minio.folder / "a{1...4}"]).prints(1)
    assert not list(minio.folder.glob(f"*/{OWN}"))
    # MinIO chooses the set of the object with reduced redundancy, which survives the loss of only one drive.
    first = 10 if (minio.folder / "a1/plain/class/reduced").exists() else 1
    for name in (*(f"a{first + offset}" for offset in (0, 1, 4, 8)), "b3"):
        shutil.rmtree(minio.folder / name)
    with Ambry("--import-folder", minio.folder) as ambry:
        ambry.ctl("import", "start", "--from", " ".join(minio.patterns), "--wait", "--json").fails_with("of-root")
        filled.compare(ambry)


if not IS_SHORT and not IS_LARGE:
    check(another_store_imports_two_pools_with_three_sets_and_refuses_a_part_of_them)
