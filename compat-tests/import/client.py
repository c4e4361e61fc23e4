"""A small S3 client. boto3 costs about 3 ms of a processor for each request, which is more than the servers need."""

import base64
import contextlib
import hashlib
import hmac
import http.client
import re
import select
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import datetime
from urllib.parse import quote, unquote_plus, urlsplit
from xml.etree import ElementTree

NO_ANSWER = (OSError, http.client.HTTPException)

# Servers close idle connections. A request is never repeated, so it must not meet a closed one.
IDLE_SECONDS_MAX = 5


def base64_of(data):
    return base64.b64encode(data).decode()


def md5_header(body):
    return {"content-md5": base64_of(hashlib.md5(body).digest())}


def in_parallel(function, items, threads=8):
    with ThreadPoolExecutor(threads) as pool:
        return list(pool.map(function, items))


@dataclass
class Response:
    request: str
    status: int
    headers: dict
    body: bytes

    @property
    def ok(self):
        return self.status < 300

    @property
    def code(self):
        found = re.search(rb"<Code>(\w+)</Code>", self.body)
        return found[1].decode() if found else ""

    @property
    def version(self):
        return self.headers.get("x-amz-version-id", "null")

    def xml(self):
        """The document without namespaces."""
        root = ElementTree.fromstring(self.body)
        for element in root.iter():
            element.tag = element.tag.rpartition("}")[2]
        return root

    def expect(self, *statuses):
        assert self.status in statuses if statuses else self.ok, str(self)
        return self

    def __str__(self):
        return f"{self.request} answered {self.status} {self.code} {'' if self.ok else self.body[:300]}"


@dataclass(frozen=True)
class Entry:
    """A row of a listing. Those of current objects have the version None."""

    key: str
    version: str | None
    is_marker: bool
    is_latest: bool
    modified_ms: int
    etag: str
    size: int

    @staticmethod
    def parse(row, decode):
        return Entry(decode(row.findtext("Key")), row.findtext("VersionId"), row.tag == "DeleteMarker",
                     row.findtext("IsLatest", "true") == "true", milliseconds(row.findtext("LastModified")),
                     (row.findtext("ETag") or "").strip('"'), int(row.findtext("Size") or 0))


def milliseconds(text):
    return round(datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp() * 1000)


class Client:
    """Signs with `keys`, unless they are None. Each thread has its own connection."""

    def __init__(self, url, keys, region="us-east-1", authority=None):
        self.url, self.keys, self._region, self._authority = url, keys, region, authority
        self._host = urlsplit(url).netloc
        self._local = threading.local()
        self._signing_keys = {}

    def with_keys(self, keys):
        return Client(self.url, keys, self._region, self._authority)

    def send(self, method, bucket="", key="", query=None, body=b"", headers=None):
        """Header values are sent and returned as UTF-8."""
        path = quote(f"/{bucket}/{key}" if key else f"/{bucket}")
        query = _encode(query)
        headers = {"host": self._host} | (headers or {})
        if self.keys:
            self._sign(method, path, query, body, headers)
        target = f"{path}?{query}" if query else path
        connection = self._connect()
        try:
            connection.request(method, target, body, {name: value.encode() for name, value in headers.items()})
            response = connection.getresponse()
            content = response.read()
        except NO_ANSWER:
            connection.close()
            raise
        # MinIO and Garage may close the connection without notice after they have refused a request.
        if response.status >= 400 and (body or response.status != 404):
            connection.close()
        self._local.used = time.monotonic()
        received = {name.lower(): value.encode("latin-1").decode(errors="replace") for name, value in response.getheaders()}
        return Response(f"{method} {self.url}{target}", response.status, received, content)

    def lines(self, query):
        """Yields the lines of an endless response of the service."""
        query, headers = _encode(query), {"host": self._host}
        self._sign("GET", "/", query, b"", headers)
        with contextlib.closing(self._connect()) as connection:
            connection.request("GET", f"/?{query}", headers=headers)
            yield from connection.getresponse()

    def put_document(self, bucket, name, text, key="", version=None):
        body = text.encode()
        return self.send("PUT", bucket, key, {name: "", "versionId": version}, body, md5_header(body))

    def tags(self, bucket, key, version=None):
        return tags_in(self.send("GET", bucket, key, {"tagging": "", "versionId": version}).expect())

    def buckets(self):
        return [name.text for name in self.send("GET").expect().xml().iterfind("Buckets/Bucket/Name")]

    def pages(self, bucket, kind, **parameters):
        """Yields the responses of a listing of the kind v1, v2 or versions, up to the last one or the first error."""
        query = {"encoding-type": "url"} | {"v1": {}, "v2": {"list-type": 2}, "versions": {"versions": ""}}[kind]
        query |= {name.replace("_", "-"): value for name, value in parameters.items()}
        seen = []
        while True:
            response = self.send("GET", bucket, query=query)
            yield response
            page = response.xml() if response.ok else None
            if page is None or page.findtext("IsTruncated") != "true":
                return
            markers = _markers(kind, page)
            assert markers not in seen, f"{response.request} leads back to an earlier page"
            seen.append(markers)
            query |= markers

    def listing(self, bucket, kind="versions", **parameters):
        """Yields the entries in the order of the documents."""
        for response in self.pages(bucket, kind, **parameters):
            yield from entries_in(response.expect().xml())

    def _connect(self):
        local = self._local
        if not hasattr(local, "connection"):
            local.used = 0
            local.connection = http.client.HTTPConnection(self._host, timeout=120) if not self._authority else (
                http.client.HTTPSConnection(self._host, timeout=120, context=ssl.create_default_context(cafile=self._authority)))
        # An idle socket is readable if its server was killed.
        idle = local.connection.sock
        if idle and (time.monotonic() - local.used > IDLE_SECONDS_MAX or select.select([idle], [], [], 0)[0]):
            local.connection.close()
        return local.connection

    def _sign(self, method, path, query, body, headers):
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope = f"{now[:8]}/{self._region}/s3/aws4_request"
        if scope not in self._signing_keys:
            key = f"AWS4{self.keys[1]}".encode()
            for word in scope.split("/"):
                key = hmac.digest(key, word.encode(), "sha256")
            self._signing_keys[scope] = key
        payload = hashlib.sha256(body).hexdigest()
        headers |= {"x-amz-date": now, "x-amz-content-sha256": payload}
        names = sorted(headers)
        request = "\n".join([method, path, query, *(f"{name}:{headers[name]}" for name in names), "", ";".join(names), payload])
        text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
        signature = hmac.digest(self._signing_keys[scope], text.encode(), "sha256").hex()
        headers["authorization"] = (
            f"AWS4-HMAC-SHA256 Credential={self.keys[0]}/{scope}, SignedHeaders={';'.join(names)}, Signature={signature}")


def entries_in(page):
    return [Entry.parse(row, _decoder(page)) for row in page if row.tag in ("Contents", "Version", "DeleteMarker")]


def prefixes_in(page):
    return [_decoder(page)(prefix.text) for prefix in page.iterfind("CommonPrefixes/Prefix")]


def tags_in(response):
    return {tag.findtext("Key"): tag.findtext("Value") for tag in response.xml().iter("Tag")}


def tagging(tags):
    rows = "".join(f"<Tag><Key>{name}</Key><Value>{value}</Value></Tag>" for name, value in tags.items())
    return f"<Tagging><TagSet>{rows}</TagSet></Tagging>"


def _encode(query):
    return "&".join(f"{name}={quote(str(value), safe='')}" for name, value in sorted((query or {}).items()) if value is not None)


def _decoder(page):
    """SeaweedFS ignores `encoding-type` in a listing of versions."""
    return unquote_plus if page.findtext("EncodingType") == "url" else str


def _markers(kind, page):
    if kind == "v2":
        return {"continuation-token": page.findtext("NextContinuationToken")}
    if kind == "v1":
        return {"marker": _decoder(page)(page.findtext("NextMarker") or page.findall("Contents/Key")[-1].text)}
    return {"key-marker": _decoder(page)(page.findtext("NextKeyMarker")), "version-id-marker": page.findtext("NextVersionIdMarker") or None}
