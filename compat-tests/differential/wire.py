"""A request that is signed and written by hand, so that no library corrects it."""
import base64
import hashlib
import hmac
import http.client
import json
import socket
import time
from dataclasses import dataclass, field
from urllib.parse import quote, unquote, unquote_plus

from stores import ROOT

ALGORITHM, BASIC, HTTP_DATE = "AWS4-HMAC-SHA256", "%Y%m%dT%H%M%SZ", "%a, %d %b %Y %H:%M:%S GMT"


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def base64_of(data):
    return base64.b64encode(data).decode()


def sign_v2(text):
    return base64_of(hmac.digest(ROOT[1].encode(), text.encode(), "sha1"))


@dataclass
class Request:
    """`headers` are the fields of a form, if `signature` names one. `edit` replaces text after signing."""

    method: str
    path: str
    query: dict = field(default_factory=dict)
    headers: dict = field(default_factory=dict)
    body: str = ""
    signature: str = "V4"
    region: str = "us-east-1"
    service: str = "s3"
    date: tuple = ()
    payload: str = "hash"
    has_md5: bool = False
    unsigned: dict = field(default_factory=dict)
    edit: tuple = ("", "")

    def scope(self, now):
        return f"{time.strftime('%Y%m%d', now)}/{self.region}/{self.service}/aws4_request"

    def sign_v4(self, now, text):
        key = f"AWS4{ROOT[1]}".encode()
        for part in [*self.scope(now).split("/"), text]:
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex()

    def credentials(self, now):
        return {"X-Amz-Algorithm": ALGORITHM, "X-Amz-Credential": f"{ROOT[0]}/{self.scope(now)}", "X-Amz-Date": time.strftime(BASIC, now)}

    def add_v4(self, now, query, headers, body):
        is_url = self.signature.endswith("URL")
        hashes = {"hash": sha256(body), "upper case": sha256(body).upper(), "unstated": sha256(body), "unstated and empty": sha256(b"")}
        payload = "UNSIGNED-PAYLOAD" if is_url else hashes.get(self.payload, self.payload)
        if not is_url and "unstated" not in self.payload:
            headers["x-amz-content-sha256"] = payload
        signed = dict(sorted((name.lower(), " ".join(value.split())) for name, value in headers.items()))
        if is_url:
            more = self.credentials(now) | {"X-Amz-Expires": "600", "X-Amz-SignedHeaders": ";".join(signed)}
            query |= {name: quote(value, "") for name, value in more.items()}
        lines = [self.method, quote(unquote(self.path)), "&".join(f"{k}={quote(unquote_plus(v), '')}" for k, v in sorted(query.items()))]
        canonical = "\n".join([*lines, *(f"{k}:{v}" for k, v in signed.items()), "", ";".join(signed), payload])
        proof = self.sign_v4(now, "\n".join([ALGORITHM, time.strftime(BASIC, now), self.scope(now), sha256(canonical.encode())]))
        if is_url:
            query["X-Amz-Signature"] = proof
        else:
            headers["Authorization"] = (
                f"{ALGORITHM} Credential={ROOT[0]}/{self.scope(now)}, SignedHeaders={';'.join(signed)}, Signature={proof}")

    def add_v2(self, query, headers):
        lower = {name.lower(): value.strip() for name, value in headers.items()}
        expires = str(int(time.time()) + 600) if self.signature.endswith("URL") else None
        lines = [self.method, lower.get("content-md5", ""), lower.get("content-type", ""), expires or lower.get("date", "")]
        proof = sign_v2("\n".join([*lines, *(f"{k}:{v}" for k, v in sorted(lower.items()) if k.startswith("x-amz-")), self.path]))
        if expires:
            query |= {"AWSAccessKeyId": ROOT[0], "Expires": expires, "Signature": quote(proof, "")}
        else:
            headers["Authorization"] = f"AWS {ROOT[0]}:{proof}"

    def form(self, now):
        fields = self.headers | (self.credentials(now) if "V4" in self.signature else {})
        conditions = [{"bucket": self.path.strip("/")}, *({name: value} for name, value in fields.items())]
        policy = base64_of(json.dumps({"expiration": "2090-01-01T00:00:00Z", "conditions": conditions}).encode())
        fields |= {"X-Amz-Signature": self.sign_v4(now, policy)} if "V4" in self.signature else {
            "AWSAccessKeyId": ROOT[0], "Signature": sign_v2(policy)}
        parts = [f'name="{name}"\r\n\r\n{value}' for name, value in (fields | {"policy": policy}).items()]
        parts.append(f'name="file"; filename="a.txt"\r\n\r\n{self.body}')
        return "".join(f"--edge\r\nContent-Disposition: form-data; {part}\r\n" for part in parts) + "--edge--\r\n"

    def send(self, port):
        """Returns status, headers and text."""
        now, query, headers, body = time.gmtime(), dict(self.query), {"Host": f"127.0.0.1:{port}"}, self.body.encode()
        if self.signature.endswith("form"):
            body, headers["Content-Type"] = self.form(now).replace(*self.edit).encode(), "multipart/form-data; boundary=edge"
        else:
            headers |= ({"Content-MD5": base64_of(hashlib.md5(body).digest())} if self.has_md5 else {}) | self.headers
            if date := self.date or {"V4": ("x-amz-date", BASIC), "V2": ("Date", HTTP_DATE)}.get(self.signature):
                headers[date[0]] = time.strftime(date[1], now)
            if "V4" in self.signature:
                self.add_v4(now, query, headers, body)
            else:
                self.add_v2(query, headers)
        headers |= {"Content-Length": len(body)} | self.unsigned
        target = self.path + ("?" if query else "") + "&".join(f"{k}={v}" for k, v in query.items())
        head = "\r\n".join([f"{self.method} {target} HTTP/1.1", *(f"{k}: {v}" for k, v in headers.items()), "", ""])
        with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
            connection.sendall(head.replace(*self.edit).encode() + body)
            response = http.client.HTTPResponse(connection, method=self.method)
            response.begin()
            return response.status, response.headers, response.read().decode(errors="replace")
