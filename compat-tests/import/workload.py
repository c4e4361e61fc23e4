"""A client that makes random requests below a prefix of its own, and holds every answer against a model."""

import math
import random
import threading
import time
import traceback
from collections import Counter, deque
from dataclasses import replace
from urllib.parse import quote

from client import entries_in, md5_header, prefixes_in, tagging, tags_in
from model import Model, assert_rows, row_of
from uploads import KIB, make_bucket, tag_header

BUCKETS = {"flat": False, "history": True}
# With three keys in a folder, deletions often empty one.
NAMES = [f"{folder:02}/{name}" for folder in range(20) for name in ("a b+c", "file", "ü%")] + [f"{number:02}.txt" for number in range(15)]
STEPS = {"read": 4, "read_range": 2, "read_version": 2, "read_tags": 1, "list": 3, "write": 2, "write_if_absent": 1, "write_if_match": 1,
         "delete": 2, "delete_in_batch": 1, "delete_version": 2, "copy": 1, "tag": 1}


def make_buckets(s3):
    for bucket, versioned in BUCKETS.items():
        make_bucket(s3, bucket, "Enabled" if versioned else None)


class Unavailable(Exception):
    """A 503 that the outage excuses."""


class Outage:
    """The time in which the source is away."""

    def __init__(self):
        self.start = self.end = math.inf

    def overlaps(self, since):
        return self.start <= time.monotonic() and since <= self.end

    def is_over(self):
        return self.end < time.monotonic()


class Workload:
    """A step returns False if the key's state does not suit it."""

    def __init__(self, prefix, seed, outage):
        self.models = [Model(bucket, versioned, prefix) for bucket, versioned in BUCKETS.items()]
        self.tally, self.failure = Counter(), None
        self._name, self._chance, self._outage = f"{prefix} with the seed {seed}", random.Random(f"{prefix}{seed}"), outage
        self._s3 = self._model = self._thread = None
        self._removed = {}
        self._recent = deque(maxlen=2000)
        self._stopping = threading.Event()

    def fill(self, s3):
        """Gives most keys a history."""
        self._s3 = s3
        for model in self.models:
            self._model = model
            for name in NAMES:
                for step in self._chance.choice(["", "w", "w", "w", "ww", "wd", "wdw"]):
                    (self.write if step == "w" else self.delete)(model.prefix + name)

    def start(self, s3, pause_seconds=0.04):
        self._s3 = s3
        self._thread = threading.Thread(target=self._run, args=[pause_seconds], daemon=True)
        self._thread.start()

    def stop(self):
        self._stopping.set()
        self._thread.join()

    def _run(self, pause_seconds):
        key = None
        try:
            while not self._stopping.wait(pause_seconds):
                self._model = self._chance.choice(self.models)
                if self._outage.is_over():
                    self._model.settle(self._s3)
                step, key = self._chance.choices(list(STEPS), STEPS.values())[0], self._pick_key()
                try:
                    if key not in self._model.possible and getattr(self, step)(key) is not False:
                        self.tally[step] += 1
                except Unavailable:
                    self.tally["excused 503"] += 1
        except Exception:
            history = [line for bucket, name, line in self._recent if (bucket, name) == (self._model.bucket, key)]
            self.failure = f"{self._name}: {traceback.format_exc(limit=0).strip()}\nrequests for {key}: {history[-8:]}"

    def read(self, key):
        self._expect(self._send(self._chance.choice(["GET", "GET", "HEAD"]), key), self._model.current(key))

    def read_range(self, key):
        if not (version := self._model.current(key)):
            return False
        size = len(version.body)
        first = self._chance.randrange(size)
        last = self._chance.randrange(first, size)
        text, last = self._chance.choice([(f"{first}-{last}", last), (f"{first}-", size - 1), (f"-{size - first}", size - 1)])
        response = self._send("GET", key, headers={"range": f"bytes={text}"}).expect(206)
        assert response.headers["content-range"] == f"bytes {first}-{last}/{size}", f"{text} gives {response.headers['content-range']}"
        assert response.body == version.body[first:last + 1], f"the range {text} has other content"

    def read_version(self, key):
        choices = [(version.id, version) for version in self._model.versions(key) if version.body is not None]
        choices += [(identifier, None) for identifier in self._removed.get(key, [])]
        if not self._model.versioned or not choices:
            return False
        identifier, version = self._chance.choice(choices)
        self._expect(self._send("GET", key, {"versionId": identifier}), version)

    def read_tags(self, key):
        if not (version := self._model.current(key)):
            return False
        assert (tags := tags_in(self._send("GET", key, {"tagging": ""}).expect())) == version.tags, f"the tags are {tags} in {version}"

    def list(self, key):
        model, chance = self._model, self._chance
        if model.possible:
            return False
        kind, delimiter = chance.choice(["v1", "v2", "versions"]), chance.choice([None, "/"])
        prefix = key[:len(model.prefix) + chance.choice([0, 1, 1, 2, 3])]
        after = chance.choice([None, key]) if not delimiter else None
        keys_max = chance.choice([7, 20, 1000] if prefix == model.prefix else [1, 2, 5, 1000])
        start = {"v1": "marker", "v2": "start_after", "versions": "key_marker"}[kind]
        rows, prefixes, since = [], [], time.monotonic()
        for response in self._s3.pages(model.bucket, kind, prefix=prefix, delimiter=delimiter, max_keys=keys_max, **{start: after}):
            page = self._excused(response, since).expect().xml()
            entries, folders = entries_in(page), prefixes_in(page)
            assert len(entries) + len(folders) <= keys_max, f"{response.request} has too many rows"
            rows, prefixes, since = rows + [row_of(entry) for entry in entries], prefixes + folders, time.monotonic()
        wanted_rows, wanted_prefixes = model.listing(kind, prefix, delimiter, after)
        assert_rows(rows, wanted_rows, f"the listing that ends with {response.request}")
        assert_rows(prefixes, wanted_prefixes, f"the prefixes of the listing that ends with {response.request}")

    def write(self, key, condition=None):
        body, tags = self._body(), self._chance.choice([{}, {}, self._tags()])
        headers = (condition or {}) | (tag_header(tags) if tags else {})
        self._change(key, self._model.after_write(key, body, tags), lambda: self._send("PUT", key, None, body, headers))

    def write_if_absent(self, key):
        self._write_if(key, {"if-none-match": "*"}, holds=not self._model.current(key))

    def write_if_match(self, key):
        if not (version := self._model.current(key)):
            return False
        etag = self._chance.choice([version.etag, "0" * 32])
        self._write_if(key, {"if-match": f'"{etag}"'}, holds=etag == version.etag)

    def delete(self, key):
        # Stores differ in whether they add a delete marker to a key without a current version.
        if self._model.versioned and not self._model.current(key):
            return False
        self._change(key, self._model.after_write(key, None), lambda: self._send("DELETE", key))

    def delete_in_batch(self, key):
        def send():
            response = self._send_document("POST", key, "delete", f"<Delete><Object><Key>{key}</Key></Object></Delete>").expect()
            if response.code in ("ServiceUnavailable", "SlowDown"):
                self._excused(replace(response, status=503), since)
            assert not response.code, response.body
            return replace(response, headers={"x-amz-version-id": response.xml().findtext("Deleted/DeleteMarkerVersionId", "null")})

        if not self._model.current(key):
            return False
        since = time.monotonic()
        self._change(key, self._model.after_write(key, None), send)

    def delete_version(self, key):
        if not self._model.versioned or not (versions := self._model.versions(key)):
            return False
        chosen = self._chance.choice(versions)
        self._change(key, tuple(version for version in versions if version != chosen),
                     lambda: self._send("DELETE", key, {"versionId": chosen.id}))
        self._removed.setdefault(key, []).append(chosen.id)

    def copy(self, key):
        origin = self._pick_key()
        if origin == key or origin in self._model.possible:
            return False
        headers = {"x-amz-copy-source": quote(f"/{self._model.bucket}/{origin}")}
        if version := self._model.current(origin):
            self._change(key, self._model.after_write(key, version.body, version.tags), lambda: self._send("PUT", key, headers=headers))
        else:
            self._send("PUT", key, headers=headers).expect(404)

    def tag(self, key):
        if not (version := self._model.current(key)):
            return False
        tags = self._tags()
        self._change(key, (replace(version, tags=tags), *self._model.versions(key)[1:]),
                     lambda: self._send_document("PUT", key, "tagging", tagging(tags)))

    def _write_if(self, key, condition, holds):
        if holds:
            self.write(key, condition)
        else:
            self._send("PUT", key, None, self._body(), condition).expect(412)

    def _change(self, key, versions, send):
        try:
            self._model.apply(key, versions, send().expect().version)
        except Unavailable:
            self._model.possible[key] = versions
            raise

    def _expect(self, response, version):
        response.expect(200 if version else 404)
        if version:
            found = (response.version, response.headers["etag"].strip('"'), int(response.headers["content-length"]))
            assert found == (version.id, version.etag, len(version.body)), f"{response.request} gives {found} for {version}"
            assert response.request.startswith("HEAD") or response.body == version.body, f"{response.request} has other content"

    def _send_document(self, method, key, name, text):
        return self._send(method, key, {name: ""}, text.encode(), md5_header(text.encode()), on_bucket=name == "delete")

    def _send(self, method, key, query=None, body=b"", headers=None, on_bucket=False):
        since = time.monotonic()
        response = self._s3.send(method, self._model.bucket, "" if on_bucket else key, query, body, headers)
        self._recent.append((self._model.bucket, key, f"{method} {query or ''} {headers or ''}: {response.status} {response.version}"))
        return self._excused(response, since)

    def _excused(self, response, since):
        if response.status == 503:
            assert self._outage.overlaps(since), f"{response} while the source is there"
            raise Unavailable
        return response

    def _pick_key(self):
        return self._model.prefix + self._chance.choice(NAMES)

    def _body(self):
        return self._chance.randbytes(self._chance.randint(1, 4 * KIB))

    def _tags(self):
        return {"number": str(self._chance.randrange(1_000_000))}
