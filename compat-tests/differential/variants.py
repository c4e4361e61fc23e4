"""Valid requests, and the ways in which scripts, browsers and proxies vary each of their parts."""
import hashlib
import re
import time
from dataclasses import replace

from wire import BASIC, HTTP_DATE, Request

CONTENT = "0123456789"
ETAG = f'"{hashlib.md5(CONTENT.encode()).hexdigest()}"'
OLD, NEW = "/varied/dir/old", "/written/NEW"
PAST, FUTURE = "Mon, 01 Jan 2001 00:00:00 GMT", "Sun, 01 Jan 2068 00:00:00 GMT"
GET, PUT = Request("GET", OLD), Request("PUT", NEW, body=CONTENT)
COPY = Request("PUT", NEW, headers={"x-amz-copy-source": OLD})
LOCK = replace(PUT, path="/locked/NEW", has_md5=True, headers={
    "x-amz-object-lock-mode": "GOVERNANCE", "x-amz-object-lock-retain-until-date": "2068-01-01T00:00:00Z",
    "x-amz-object-lock-legal-hold": "ON"})
FORM = Request("POST", "/written", headers={"key": "NEW", "Content-Type": "a/b"}, body=CONTENT, signature="V4 form")

DATES = {"basic": BASIC, "HTTP": HTTP_DATE, "date -R": "%a, %d %b %Y %H:%M:%S +0000", "UTC": "%a, %d %b %Y %H:%M:%S UTC",
         "ISO": "%Y-%m-%dT%H:%M:%SZ", "RFC 850": "%A, %d-%b-%y %H:%M:%S GMT"}
SPELLINGS = {"as it is": str, "empty": lambda _: "", "upper case": str.upper, "lower case": str.lower, "undefined": lambda _: "undefined",
             "quoted": '"{}"'.format, "unquoted": lambda text: text.strip('"')}
HEADERS = {
    "get": (GET, {"Range": "bytes=2-4", "If-Match": ETAG, "If-None-Match": ETAG, "If-Modified-Since": FUTURE, "If-Unmodified-Since": PAST,
                  "x-amz-checksum-mode": "ENABLED", "x-amz-request-payer": "requester", "x-amz-acl": "private", "Content-Type": "a/b"}),
    "put": (PUT, {"Content-Type": "text/plain", "Cache-Control": "no-cache", "Content-Disposition": "inline", "Expires": FUTURE,
                  "Content-Language": "de", "Content-MD5": "eB5eJF1ptWaXm4bijSPyxw==", "x-amz-acl": "private", "x-amz-meta-a": "Text",
                  "x-amz-storage-class": "STANDARD", "x-amz-tagging": "a=b", "x-amz-server-side-encryption": "AES256",
                  "If-None-Match": "*", "x-amz-checksum-crc32": "poTHxg==", "x-amz-website-redirect-location": "/a"}),
    "lock": (LOCK, LOCK.headers),
    "copy": (COPY, {"x-amz-metadata-directive": "COPY", "x-amz-tagging-directive": "COPY", "x-amz-copy-source-if-match": ETAG}),
    "form": (FORM, {"acl": "private", "success_action_status": "201", "Content-Type": "text/plain", "x-amz-meta-a": "Text"}),
}
PARAMETERS = {
    "get": (GET, {"versionId": "null", "partNumber": "1", "response-content-type": "text/x", "v": "17"}),
    "list": (Request("GET", "/varied"), {"prefix": "dir/", "delimiter": "/", "max-keys": "5", "marker": "a", "encoding-type": "url",
                                         "list-type": "2"}),
    "list 2": (Request("GET", "/varied", {"list-type": "2"}), {"fetch-owner": "true", "start-after": "a", "max-keys": "5"}),
    "versions": (Request("GET", "/varied", {"versions": ""}), {"key-marker": "a", "max-keys": "5"}),
    "uploads": (Request("GET", "/varied", {"uploads": ""}), {"max-uploads": "5", "key-marker": "a"}),
}
ADDED = {"Accept-Encoding": "gzip, br", "Origin": "null", "Cookie": "a=b", "Via": "1.1 proxy", "X-Forwarded-For": "unknown",
         "Connection": "upgrade", "X-Amzn-Trace-Id": "Root=1", "x-amz-user-agent": "page", "x-amz-acl": "private",
         "x-amz-tagging": "a=b", "x-amz-meta-a": "b", "x-amz-storage-class": "STANDARD"}
UPLOAD_EXTRAS = {"If-Match": "*", "If-Modified-Since": PAST, "If-Unmodified-Since": FUTURE, "x-amz-meta-a": "ä", "x-amz-meta-": "a",
                 "x-amz-expected-bucket-owner": "123456789012", "x-amz-sdk-checksum-algorithm": "CRC32"}
EDITS = {"HTTP/1.0": ("HTTP/1.1", "HTTP/1.0"), "no blank after commas": (", S", ",S"), "two blanks": (" Cred", "  Cred"),
         "unescaped slashes": ("%2F", "/"), "lower-case escapes": ("%2F", "%2f"), "doubled ampersands": ("&", "&&"),
         "unescaped equals": ("%3D", "="), "line feeds": ("\r\n", "\n")}
FORM_EDITS = {"no file name": ('; filename="a.txt"', ""), "bare name": ('"key"', "key"), "capital name": ('"key"', '"Key"'),
              "quoted boundary": ("=edge", '="edge"'), "no last line end": ("--edge--\r\n", "--edge--")}
TAGS = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"
DOCUMENTS = {
    "tagging": TAGS,
    "delete": "<Delete><Quiet>false</Quiet><Object><Key>none</Key></Object></Delete>",
    "versioning": "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
    "lifecycle": "<LifecycleConfiguration><Rule><ID>a</ID><Status>Enabled</Status><Filter><Prefix>a</Prefix></Filter>"
                 "<Expiration><Days>3</Days></Expiration></Rule></LifecycleConfiguration>",
}
XML = {"as it is": ("^", ""), "declared": ("^", '<?xml version="1.0" encoding="utf-8"?>'), "byte order mark": ("^", "\ufeff"),
       "blank line first": ("^", '\n<?xml version="1.0"?>'), "indented": ("><", ">\r\n  <"), "comment": ("><", "><!-- a --><"),
       "other namespace": (r"^(<\w+)", r'\1 xmlns="http://doc.s3.amazonaws.com/2006-03-01"'), "CDATA": (">a<", "><![CDATA[a]]><"),
       "unknown element": (r"^(<\w+>)", r"\1<Note>a</Note>"), "padded value": (">(3|false)<", r"> \1 <"), "False": ("false", "False")}


def spellings_of(value):
    spelled = {name: spell(value) for name, spell in SPELLINGS.items()}
    if value.endswith("GMT"):
        spelled = {"empty": "", "undefined": "undefined"}
        spelled |= {name: time.strftime(form, time.strptime(value, HTTP_DATE)) for name, form in DATES.items()}
    elif value.isdigit():
        spelled |= {"leading zero": f"0{value}", "negative": "-1", "huge": "9999999999", "fraction": f"{value}.0"}
    return [(name, text) for name, text in spelled.items() if text != value or name in ("as it is", "HTTP")]


def of_signatures(name, valid):
    yield f"{name}: as it is", valid
    for edit, pair in EDITS.items():
        yield f"{name}: {edit}", replace(valid, edit=pair)
    for header, value in ADDED.items():
        yield f"{name}: unsigned {header}", replace(valid, unsigned={header: value})
    for login in ["Basic YTpi", "", "undefined"] if "URL" in valid.signature else []:
        yield f"{name}: Authorization '{login}'", replace(valid, unsigned={"Authorization": login})
    for header, value in {"Expect": "100-continue", "Content-Type": ""}.items() if "V4" in valid.signature else []:
        yield f"{name}: lost {header}", replace(valid, headers={header: value}, edit=(f"{header}: {value}\r\n", ""))
    for header in ["Date", "x-amz-date"] if "URL" not in valid.signature else []:
        for date, form in DATES.items():
            yield f"{name}: {header} {date}", replace(valid, date=(header, form))
    for region in ["", "auto", "US"] if "V4" in valid.signature else []:
        yield f"{name}: region '{region}'", replace(valid, region=region)
    for payload in ["UNSIGNED-PAYLOAD", "upper case", "unstated", "unstated and empty"] if valid.signature == "V4" else []:
        yield f"{name}: hash {payload}", replace(valid, payload=payload)
    for end in [*"+,:@=&;(['~*|", "%20b", "%2Fb", "%c3%a4", "%25", "%41"] if valid.method == "PUT" else []:
        yield f"{name}: path with {end}", replace(valid, path=NEW + end)


def of_values():
    for part, table in [("headers", HEADERS), ("query", PARAMETERS)]:
        for name, (valid, fields) in table.items():
            for field, value in fields.items():
                for spelling, text in spellings_of(value):
                    yield f"{name}: {field} {spelling}", replace(valid, **{part: getattr(valid, part) | {field: text}})
    for text in ["bytes=2-", "bytes=-3", "bytes=2-99", "bytes=0-1,4-5", "2-4"]:
        yield f"get: Range {text}", replace(GET, headers={"Range": text})
    for text in ["a", "a=b&", "a=b c", "a=b+c"]:
        yield f"put: tags {text}", replace(PUT, headers={"x-amz-tagging": text})
    for header, value in UPLOAD_EXTRAS.items():
        yield f"put: added {header}", replace(PUT, headers={header: value})
    for name, valid in {"get": GET, "put": PUT, "list": Request("GET", "/varied")}.items():
        for word in ["word", "x-user", "metadata"]:
            yield f"{name}: bare {word}", replace(valid, query={word: ""})
            yield f"{name}: an SDK's bare {word}", replace(valid, query={word: ""}, headers={"amz-sdk-invocation-id": "1"})
    for text in [OLD[1:], OLD.replace("/", "%2F"), f"{OLD}?versionId=null"]:
        yield f"copy: source {text}", replace(COPY, headers={"x-amz-copy-source": text})


def of_bodies():
    for name, document in DOCUMENTS.items():
        path = "/settings/tagged" if name == "tagging" else "/settings"
        valid = Request("POST" if name == "delete" else "PUT", path, {name: ""}, body=document, has_md5=True)
        yield f"{name}: no Content-MD5", replace(valid, has_md5=False)
        yield f"{name}: slash after the bucket", replace(valid, path="/settings/")
        yield f"{name}: curl's type", replace(valid, headers={"Content-Type": "application/x-www-form-urlencoded"})
        for change, (pattern, text) in XML.items():
            if re.search(pattern, document):
                yield f"{name}: XML {change}", replace(valid, body=re.sub(pattern, text, document))
    for signature in ["V4 form", "V2 form"]:
        for edit, pair in FORM_EDITS.items():
            yield f"{signature}: {edit}", replace(FORM, signature=signature, edit=pair)


def of_operations():
    """UPLOAD stands for an upload with one part, and ALIKE for one that began with the same headers."""
    parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{ETAG}</ETag></Part></CompleteMultipartUpload>"
    complete = Request("POST", NEW, {"uploadId": "UPLOAD"}, body=parts)
    for change, (pattern, text) in XML.items():
        if re.search(pattern, parts):
            yield f"complete: XML {change}", replace(complete, body=re.sub(pattern, text, parts))
    for spelling, text in [*spellings_of(ETAG), ("escaped", ETAG.replace('"', "&quot;"))]:
        yield f"complete: ETag {spelling}", replace(complete, body=parts.replace(ETAG, text))
    for spelling, text in spellings_of("1"):
        yield f"complete: PartNumber {spelling}", replace(complete, body=parts.replace(">1<", f">{text}<"))
        yield f"parts: max-parts {spelling}", Request("GET", NEW, {"uploadId": "UPLOAD", "max-parts": text})
    for number, (spelling, text) in enumerate([*spellings_of("us-east-1"), ("other", "eu-west-1")]):
        body = f"<CreateBucketConfiguration><LocationConstraint>{text}</LocationConstraint></CreateBucketConfiguration>"
        yield f"make bucket: location {spelling}", Request("PUT", f"/made-{number}", body=body)
    others = {"head": Request("HEAD", OLD), "remove": Request("DELETE", NEW), "begin": Request("POST", NEW, {"uploads": ""}),
              "part": replace(PUT, query={"uploadId": "UPLOAD", "partNumber": "2"}), "complete": complete, "copy": COPY}
    for name, valid in others.items():
        for header in ["Content-Type", "x-amz-acl", "x-amz-meta-a", "x-amz-storage-class", "x-amz-tagging", "x-amz-server-side-encryption"]:
            yield f"{name}: an upload's {header}", replace(valid, headers=valid.headers | {header: HEADERS["put"][1][header]})
        for parameter, value in {"versionId": "", "_": "17", "x-id": "Any"}.items():
            yield f"{name}: added {parameter}={value}", replace(valid, query=valid.query | {parameter: value})
    for name in ["part", "complete"]:
        query, headers = others[name].query | {"uploadId": "ALIKE"}, {"x-amz-server-side-encryption": "AES256"}
        yield f"{name}: repeated encryption", replace(others[name], query=query, headers=headers)
    for path in ["/", "//", "/varied/", "/varied//", "/varied//dir/old", "/varied%2Fdir%2Fold"]:
        yield f"get: path {path}", Request("GET", path)


def generate():
    """Yields each variation with its name. NEW stands for a key that no other variation uses."""
    for signature in ["V4", "V4 URL", "V2", "V2 URL"]:
        for valid in [GET, PUT]:
            yield from of_signatures(f"{signature} {valid.method}", replace(valid, signature=signature))
    yield from of_values()
    yield from of_bodies()
    yield from of_operations()
    role = Request("POST", "/", headers={"Content-Type": "application/x-www-form-urlencoded"}, service="sts", payload="unstated",
                   body="Action=AssumeRole&Version=2011-06-15")
    for region in ["", "auto"]:
        yield f"AssumeRole: region '{region}'", replace(role, region=region)
        yield f"form: region '{region}'", replace(FORM, region=region)
    yield "bucket tagging: no Content-MD5", Request("PUT", "/settings", {"tagging": ""}, body=TAGS)
    yield "make bucket: hash unstated", Request("PUT", "/by-curl", payload="unstated")
