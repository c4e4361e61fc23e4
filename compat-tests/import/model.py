"""What a bucket must hold under one prefix, and the answers that follow from it."""

import hashlib
from dataclasses import dataclass, field, replace


@dataclass(frozen=True)
class Version:
    """A delete marker has no body. The id is None until the store has named it."""

    id: str | None
    body: bytes | None = field(repr=False)
    tags: dict = field(default_factory=dict)

    @property
    def etag(self):
        return "" if self.body is None else hashlib.md5(self.body).hexdigest()


class Model:
    def __init__(self, bucket, versioned, prefix):
        self.bucket, self.versioned, self.prefix = bucket, versioned, prefix
        # Each key's versions, newest first.
        self.keys = {}
        # For a key whose last change got a 503, its versions if the change was applied all the same.
        self.possible = {}

    def versions(self, key):
        return self.keys.get(key, ())

    def current(self, key):
        versions = self.versions(key)
        return versions[0] if versions and versions[0].body is not None else None

    def after_write(self, key, body, tags=None):
        """The key's versions after a PUT, or after a DELETE if there is no body."""
        if self.versioned:
            return Version(None, body, tags or {}), *self.versions(key)
        return () if body is None else (Version("null", body, tags or {}),)

    def apply(self, key, versions, new_id):
        if versions and versions[0].id is None:
            assert new_id not in ("null", *(version.id for version in versions)), f"a new version of {key} has the id {new_id}"
            versions = (replace(versions[0], id=new_id), *versions[1:])
        self.keys[key] = versions

    def listing(self, kind, prefix, delimiter, after):
        """Returns the rows in the form of `row_of`, and the common prefixes."""
        rows, prefixes = [], set()
        for key in sorted(key for key in self.keys if key.startswith(prefix) and key > (after or "")):
            versions = self.versions(key) if kind == "versions" else [version for version in [self.current(key)] if version]
            folder, cut, _ = key[len(prefix):].partition("/")
            if versions and delimiter and cut:
                prefixes.add(f"{prefix}{folder}/")
                continue
            rows += [(key, version.id if kind == "versions" else None, version.body is None, age == 0, version.etag,
                      len(version.body or b"")) for age, version in enumerate(versions)]
        return rows, sorted(prefixes)

    def settle(self, s3):
        """Reads which of its two outcomes each uncertain change had."""
        for key, changed in list(self.possible.items()):
            found = self._read(s3, key)
            if found != self.versions(key):
                self.apply(key, changed, found[0].id if found else None)
                assert found == self.versions(key), f"{self.bucket}/{key} is {found}, which is neither the old nor the new state"
            del self.possible[key]

    def verify(self, s3):
        """Reads every version with its tags, and every key without a version id."""
        self.settle(s3)
        for kind in ("v2", "versions"):
            found = [row_of(entry) for entry in s3.listing(self.bucket, kind, prefix=self.prefix)]
            assert_rows(found, self.listing(kind, self.prefix, None, None)[0], f"the listing {kind} of {self.bucket}/{self.prefix}")
        for key, versions in self.keys.items():
            assert (found := self._read(s3, key)) == versions, f"{self.bucket}/{key} is {found}, not {versions}"
            current = self.current(key)
            response = s3.send("GET", self.bucket, key).expect(200 if current else 404)
            assert not current or response.body == current.body, f"{response.request} has other content"

    def _read(self, s3, key):
        def version(entry):
            if entry.is_marker:
                return Version(entry.version, None)
            body = s3.send("GET", self.bucket, key, {"versionId": entry.version}).expect().body
            return Version(entry.version, body, s3.tags(self.bucket, key, entry.version))

        return tuple(version(entry) for entry in s3.listing(self.bucket, prefix=key) if entry.key == key)


def row_of(entry):
    return entry.key, entry.version, entry.is_marker, entry.is_latest, entry.etag, entry.size


def assert_rows(found, wanted, what):
    assert found == wanted, (f"{what} lacks {[row for row in wanted if row not in found][:3]} and should not have "
                             f"{[row for row in found if row not in wanted][:3]}; it has {len(found)} rows for {len(wanted)}")
