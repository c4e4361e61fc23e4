"""What an unsigned caller can do at each level of `mc anonymous set`."""
import json
import re

from steps import Step, case
from stores import allow, outcome_of, policy


def unsigned_use(s3, bucket):
    s3.send("PUT", f"/{bucket}/dir/key", body="text")
    for method, path in [("HEAD", ""), ("GET", "?location="), ("GET", "?list-type=2"), ("GET", "?list-type=2&prefix=dir"),
                         ("GET", "?uploads="), ("GET", "?policy="), ("HEAD", "/dir/key"), ("GET", "/dir/key"),
                         ("GET", "/dir/key?tagging="), ("PUT", "/dir/new"), ("PUT", "/outside"), ("DELETE", "/dir/new"), ("DELETE", "")]:
        yield s3.request(method, f"/{bucket}{path}", None)
    yield s3.request("GET", f"/{bucket}/dir/missing", None)
    yield s3.request("GET", f"/{bucket}/missing", None)
    yield s3.request("PUT", f"/{bucket}/dir/copy", None, headers={"x-amz-copy-source": f"/{bucket}/dir/key"})
    status, headers, _ = s3.send("GET", f"/{bucket}/dir/key?response-content-disposition=attachment", None)
    yield Step("a download link", f"{status} {headers['Content-Disposition']}")
    status, _, text = s3.send("POST", f"/{bucket}/dir/large?uploads=", None)
    yield Step("an upload in parts begins", outcome_of(status, text))
    if status == 200:
        path = f"/{bucket}/dir/large?uploadId={re.search('<UploadId>(.*?)<', text)[1]}"
        tag = s3.send("PUT", f"{path}&partNumber=1", None, body="part")[1]["ETag"]
        yield Step("its parts", s3.request("GET", path, None).outcome).gives("ok")
        body = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{tag}</ETag></Part></CompleteMultipartUpload>"
        yield Step("its end", s3.request("POST", path, None, body=body).outcome).gives("ok")
        yield Step("its content", s3.send("GET", f"/{bucket}/dir/large")[2]).gives("part")


@case
def a_forwarding_header_gives_no_right(s3):
    s3.prepare("mb s3/office")
    s3.send("PUT", "/office/key", body="text")
    rule = allow("s3:GetObject", "office/*", Principal="*", Condition={"IpAddress": {"aws:SourceIp": "203.0.113.9/32"}})
    yield s3.request("PUT", "/office?policy=", body=json.dumps(policy(rule))).gives("ok")
    yield s3.request("GET", "/office/key", None).gives("403")
    yield s3.request("GET", "/office/key", None, headers={"x-forwarded-for": "203.0.113.9"}).differs("Proxies", "403")


def add(level, prefix):
    def run(s3):
        bucket = f"{level}{len(prefix)}"
        s3.prepare(f"mb s3/{bucket}", f"anonymous set {level} s3/{bucket}{prefix}")
        yield s3.mc(f"anonymous get s3/{bucket}{prefix}").gives("ok")
        yield from unsigned_use(s3, bucket)

    case(run, f"{level} on a {'prefix' if prefix else 'bucket'}")


for access in ["none", "download", "upload", "public"]:
    add(access, "")
    add(access, "/dir")
