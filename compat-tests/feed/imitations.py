"""Small servers that follow the documented refusals of cloud stores. They check no signature."""

import gzip
import hashlib
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlsplit


def serve(answer, certificate=None, client_authority=None):
    """Returns the URL. `answer` gets the request and its body, and returns the status, the headers and the body."""
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def respond(self):
            status, headers, body = answer(self, self.rfile.read(int(self.headers["content-length"] or 0)))
            self.send_response(status)
            for name, value in (headers | {"content-length": len(body)}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(b"" if self.command == "HEAD" else body)

        do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = do_PURGE = respond

        def log_message(self, *_):
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if certificate:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=client_authority)
        context.verify_mode = ssl.CERT_REQUIRED if client_authority else ssl.CERT_NONE
        context.load_cert_chain(certificate, certificate.with_suffix(".key"))
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"{'https' if certificate else 'http'}://127.0.0.1:{server.server_port}"


def error(status, code, message=""):
    return status, {}, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode()


class Cloud:
    """
    One bucket without versions, of a kind:
    r2 takes one digest, even parts and no tags; b2 no checksums and no tags; gcs has opaque ETags here, and unpacks gzip;
    oss wants virtual hosts and a session token; damaging changes a byte of each body; read-only refuses writes.
    """

    def __init__(self, kind):
        self.kind, self.objects, self.uploads = kind, {}, {}
        self.url = serve(lambda request, body: self._refuse(request) or self._answer(request, body))

    def _refuse(self, request):
        headers, kind = request.headers, self.kind
        has_checksum = any(name.lower().startswith("x-amz-checksum-") for name in headers)
        if kind == "r2" and has_checksum and "content-md5" in headers:
            return error(400, "InvalidRequest", "You can only specify one non-default checksum at a time.")
        if kind in ("b2", "gcs") and has_checksum:
            return error(400, "InvalidArgument", "Unsupported header received for this API call.")
        if kind in ("r2", "b2", "gcs") and ("x-amz-tagging" in headers or "?tagging" in request.path):
            return error(501, "NotImplemented", "Header 'x-amz-tagging' not implemented")
        if kind == "oss" and not headers["host"].startswith("copies."):
            return error(403, "SecondLevelDomainForbidden")
        if kind == "oss" and headers["x-amz-security-token"] != "the-token":
            return error(403, "InvalidAccessKeyId")
        return error(403, "AccessDenied") if kind == "read-only" and request.command not in ("GET", "HEAD") else None

    def _etag(self, body):
        return {"etag": f'"{hashlib.md5(body + b"opaque" * (self.kind == "gcs")).hexdigest()}"'}

    def _answer(self, request, body):
        url, method = urlsplit(request.path), request.command
        key, query = unquote(url.path).removeprefix("/copies")[1:], dict(parse_qsl(url.query, keep_blank_values=True))
        kept = {name.lower(): value for name, value in request.headers.items() if name.lower().startswith(("x-amz-meta-", "content-enc"))}
        body = b"?" + body[1:] if self.kind == "damaging" else body
        if not key:
            return 200, {}, b"<ListBucketResult/>"
        if "uploads" in query:
            self.uploads[key] = ({}, kept)
            return 200, {}, b"<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"
        if method == "DELETE":
            (self.uploads if "uploadId" in query else self.objects).pop(key, None)
            return 204, {}, b""
        if method == "POST":
            return self._complete(key)
        if method == "PUT":
            if "partNumber" in query:
                self.uploads[key][0][query["partNumber"]] = body
            elif not query:
                self.objects[key] = (body, kept)
            return 200, self._etag(body), b""
        if key not in self.objects:
            return error(404, "NoSuchKey")
        body, kept = self.objects[key]
        unpacks = "content-encoding" in kept and request.headers["accept-encoding"] != "gzip"
        return 200, kept | self._etag(body), gzip.decompress(body) if unpacks else body

    def _complete(self, key):
        *parts, last = self.uploads[key][0].values()
        if self.kind == "r2" and any(len(part) != len(parts[0]) or len(part) < len(last) for part in parts):
            return error(400, "InvalidPart", "All non-trailing parts must have the same length.")
        self.objects[key] = (b"".join([*parts, last]), self.uploads.pop(key)[1])
        return 200, {}, b"<CompleteMultipartUploadResult/>"
