"""The default CORS answers, as a page of another origin sees them in Chromium."""
import html
import json
import os
import re
import shutil
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import boto3
from botocore.client import Config
from steps import Step, case
from stores import ROOT

PAGE = """<!doctype html><pre id="out"></pre><script>
(async () => {
  const seen = {};
  for (const [name, url, options, headers] of CALLS) {
    try {
      const response = await fetch(url, options);
      seen[name] = [response.status, ...headers.filter(header => response.headers.has(header))].join(' ');
    } catch {
      seen[name] = 'blocked';
    }
  }
  out.textContent = JSON.stringify(seen);
})();
</script>"""


def visit(s3, calls):
    class Page(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(PAGE.replace("CALLS", json.dumps(calls)).encode())

        def log_message(self, *_):
            """Keeps the requests out of the suite's output."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        _, text = s3.run([
            shutil.which("chromium-headless-shell") or "chromium", "--headless", "--disable-gpu", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync", f"--user-data-dir={s3.folder}/browser",
            *(["--no-sandbox"] if os.geteuid() == 0 else []), "--virtual-time-budget=60000", "--dump-dom",
            f"http://127.0.0.1:{server.server_port}/"], seconds=120)
        server.shutdown()
    return json.loads(html.unescape(re.search(r'<pre id="out">(.+?)</pre>', text)[1]))


@case
def default_cors(s3):
    s3.prepare("mb s3/pages s3/closed", "anonymous set download s3/pages")
    s3.send("PUT", "/pages/file", body="text", headers={"x-amz-meta-colour": "red", "Content-Disposition": "inline"})
    client = boto3.client("s3", "us-east-1", endpoint_url=s3.url, aws_access_key_id=ROOT[0], aws_secret_access_key=ROOT[1],
                          config=Config(signature_version="s3v4"))

    def link(operation):
        return client.generate_presigned_url(operation, {"Bucket": "closed", "Key": "key"})

    file = f"{s3.url}/pages/file"
    calls = [
        ("a public file", file, {}, ["etag", "content-disposition", "x-amz-meta-colour", "x-amz-request-id", "date"]),
        ("a range", file, {"headers": {"Range": "bytes=0-1"}}, ["content-range", "accept-ranges"]),
        ("a header of the page's own", file, {"method": "HEAD", "headers": {"X-Requested-With": "page"}}, ["etag"]),
        ("a listing", f"{s3.url}/pages?list-type=2", {}, []),
        ("a missing key", f"{s3.url}/pages/missing", {}, []),
        ("a refusal", f"{s3.url}/closed/key", {}, ["x-amz-request-id"]),
        ("a presigned upload", link("put_object"), {"method": "PUT", "body": "{}", "headers": {"Content-Type": "image/png"}}, ["etag"]),
        ("a presigned download", link("get_object"), {}, ["etag"]),
        ("a presigned delete", link("delete_object"), {"method": "DELETE"}, []),
    ]
    blocked = [
        ("a request with credentials", file, {"credentials": "include", "cache": "no-store"}, []),
        ("the health check", f"{s3.url}/minio/health/live", {}, []),
    ]
    seen = visit(s3, calls + blocked)
    for name, *_ in calls:
        yield Step(name, seen[name]).gives("0")
    for name, *_ in blocked:
        yield Step(name, seen[name]).differs("CORS", "blocked")
