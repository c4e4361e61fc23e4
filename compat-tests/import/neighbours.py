"""The servers around a MinIO: a webhook and an OIDC provider in one, and the sign-ins that use them."""

import base64
import json
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlencode


def _encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Neighbour(ThreadingHTTPServer):
    """`events` has the path, the authorization and the key of each event."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url, self.events, self._key = f"http://127.0.0.1:{self.server_port}", [], f"provider-{self.server_port}.key"
        self.discovery = f"{self.url}/.well-known/openid-configuration"
        subprocess.run(["openssl", "genrsa", "-out", self._key, "2048"], check=True, capture_output=True)
        text = subprocess.check_output(["openssl", "rsa", "-in", self._key, "-noout", "-modulus"], text=True)
        modulus = bytes.fromhex(text.partition("=")[2])
        self.document = {"issuer": self.url, "jwks_uri": f"{self.url}/keys",
                         "keys": [{"kty": "RSA", "kid": "1", "alg": "RS256", "use": "sig", "n": _encode(modulus), "e": "AQAB"}]}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def token(self, subject, client, **claims):
        claims |= {"iss": self.url, "sub": subject, "aud": client, "iat": int(time.time()), "exp": int(time.time()) + 3600}
        text = ".".join(_encode(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "1", "typ": "JWT"}, claims))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self._key], input=text.encode())
        return f"{text}.{_encode(signature)}"

    def sign_in(self, server, subject, client, role=None, **claims):
        token = self.token(subject, client, **claims)
        return session_of(server, "WebIdentity", WebIdentityToken=token, **{"RoleArn": role} if role else {})


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self._answer(json.dumps(self.server.document).encode())

    def do_POST(self):
        if b'"Records"' in (body := self.rfile.read(int(self.headers.get("Content-Length", 0)))):
            self.server.events.append((self.path, self.headers["Authorization"], json.loads(body)["Key"]))
        self._answer(b"")

    def log_message(self, *_):
        pass

    def _answer(self, body):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def session_of(server, kind, **parameters):
    """Returns the three keys of a session."""
    body = urlencode({"Action": f"AssumeRoleWith{kind}", "Version": "2011-06-15"} | parameters).encode()
    answer = server.s3.with_keys(None).send("POST", body=body, headers={"content-type": "application/x-www-form-urlencoded"})
    return tuple(answer.expect().xml().findtext(f".//{name}") for name in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
