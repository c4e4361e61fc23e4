"""An S3 source with one bucket of computed objects, which costs no time to fill. It checks no signature. Arguments: PORT KEYS."""

import asyncio
import bisect
import hashlib
import sys
from urllib.parse import parse_qsl

BUCKET = "many"
MODIFIED, MODIFIED_HEADER = "2020-01-02T03:04:05.000Z", "Thu, 02 Jan 2020 03:04:05 GMT"
NAMESPACE = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"'


def key_of(number):
    return f"objects/{number:010}"


def body_of(key):
    return key.encode() * 4


def document(name, text=""):
    return 200, "Content-Type: application/xml\r\n", f'<?xml version="1.0" encoding="UTF-8"?><{name} {NAMESPACE}>{text}</{name}>'.encode()


def error(status, code):
    return status, "Content-Type: application/xml\r\n", f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode()


def listing(count, query):
    prefix, keys_max = query.get("prefix", ""), min(int(query.get("max-keys", 1000)), 1000)
    after = query.get("continuation-token") or query.get("start-after") or query.get("key-marker") or ""
    first = max(bisect.bisect_right(range(count), after, key=key_of), bisect.bisect_left(range(count), prefix, key=key_of))
    keys = [key for key in map(key_of, range(first, min(first + keys_max + 1, count))) if key.startswith(prefix)]
    is_truncated, keys = len(keys) > keys_max, keys[:keys_max]
    name, row, more, markers = (
        ("ListVersionsResult", "Version", "<VersionId>null</VersionId><IsLatest>true</IsLatest>",
         "<NextKeyMarker>{}</NextKeyMarker><NextVersionIdMarker>null</NextVersionIdMarker>") if "versions" in query else
        ("ListBucketResult", "Contents", "", "<NextContinuationToken>{}</NextContinuationToken>"))
    rows = "".join(f'<{row}><Key>{key}</Key>{more}<LastModified>{MODIFIED}</LastModified><Size>{len(body_of(key))}</Size>'
                   f'<ETag>"{hashlib.md5(body_of(key)).hexdigest()}"</ETag><StorageClass>STANDARD</StorageClass></{row}>' for key in keys)
    return document(name, f"<Name>{BUCKET}</Name><IsTruncated>{str(is_truncated).lower()}</IsTruncated>"
                          f"{markers.format(keys[-1]) if is_truncated else ''}{rows}")


def respond(count, target):
    path, _, query = target.partition("?")
    bucket, _, key = path[1:].partition("/")
    query = dict(parse_qsl(query, keep_blank_values=True))
    if not bucket:
        return document("ListAllMyBucketsResult",
                        f"<Buckets><Bucket><Name>{BUCKET}</Name><CreationDate>{MODIFIED}</CreationDate></Bucket></Buckets>")
    if bucket != BUCKET:
        return error(404, "NoSuchBucket")
    if key and query.keys() <= {"versionId"}:
        if not (key[-10:].isdigit() and int(key[-10:]) < count and key == key_of(int(key[-10:]))):
            return error(404, "NoSuchKey")
        return 200, f'ETag: "{hashlib.md5(body_of(key)).hexdigest()}"\r\nLast-Modified: {MODIFIED_HEADER}\r\n', body_of(key)
    if (not query or "versions" in query or "list-type" in query) and not query.get("delimiter"):
        return listing(count, query)
    for word, name in [("location", "LocationConstraint"), ("versioning", "VersioningConfiguration")]:
        if word in query:
            return document(name)
    return error(501, "NotImplemented")


class Connection(asyncio.Protocol):
    """Serves GET and HEAD. Any other method closes the connection."""

    def __init__(self, count):
        self._count, self._received, self._transport = count, b"", None

    def connection_made(self, transport):
        self._transport = transport

    def data_received(self, data):
        *requests, self._received = (self._received + data).split(b"\r\n\r\n")
        for request in requests:
            method, target, _ = request.decode().split(" ", 2)
            if method not in ("GET", "HEAD"):
                self._transport.close()
                return
            status, headers, body = respond(self._count, target)
            head = f"HTTP/1.1 {status} -\r\n{headers}Content-Length: {len(body)}\r\n\r\n".encode()
            self._transport.write(head + body if method == "GET" else head)


async def serve(port, count):
    server = await asyncio.get_running_loop().create_server(lambda: Connection(count), "127.0.0.1", port)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(int(sys.argv[1]), int(sys.argv[2])))
