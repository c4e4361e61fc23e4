"""Sends every variation to both servers. Whatever MinIO takes must have the same answer and effect, or a row in the manual."""
import html
import re
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from stores import outcome_of
from variants import OLD, PUT, generate
from wire import Request

STORED = ["Content-Type", "Cache-Control", "Content-Disposition", "Content-Language", "x-amz-meta-a", "x-amz-tagging-count",
          "x-amz-server-side-encryption"]

# A row of the manual's differences, the variations that it explains, and the beginning of Ambry's outcome.
LISTED = [
    ("Unsigned headers", "^V4.*unsigned x-amz-(acl|tagging|storage-class)|^V4 PUT: unsigned x-amz-meta", "refused 403 AccessDenied"),
    ("Conditions", "If-Unmodified-Since (RFC 850|UTC|date -R)", "refused 412"),
    ("Conditions", "If-Modified-Since HTTP", "200 0123456789"),
    ("Conditions", "Range upper case", "206 234"),
    ("Conditions", "put: If-None-Match undefined", "refused 501"),
    ("Conditions", "put: added If-Match", "refused 404"),
    ("Conditions", "put: added If-(Un)?[Mm]odified-Since", "refused 501"),
    ("Headers that MinIO ignores", "added x-amz-(expected-bucket-owner|sdk-checksum-algorithm|meta-$)", "refused 40"),
    ("Headers that MinIO ignores", "legal-hold (quoted|undefined)", "refused 400"),
    ("Unknown parameters", "bare (word|metadata)|^put: .*bare x-user", "refused 501"),
    ("Responses", "put: added x-amz-meta-a", "200 [], then 200"),
    ("Keys", "path /varied//dir/old", "refused 404"),
    ("Empty version id", "remove: added versionId=", "refused 400 InvalidArgument, then 200"),
    ("Encrypted parts", "^(part|complete): an upload's x-amz-server-side-encryption", "refused 400"),
    ("Redirects", "redirect-location (quoted|undefined)", "refused 400 InvalidRedirectLocation"),
    ("Responses", "(put|form): Content-Type empty|response-content-type empty", "20"),
    ("Responses", "bucket tagging|tagging: slash after the bucket", "204 [], then 200 ['a', 'b']"),
    ("Responses", "lifecycle: XML padded value", "200 [], then 200 [' 3 '"),
]


def describe(status, headers, text):
    if status >= 400:
        return f"refused {outcome_of(status, text)}"
    if text.startswith("<") or not text:
        return f"{status} {sorted(re.findall(r'<(?:Key|Value|Status|Days|Prefix)>([^<]+)', html.unescape(text)))}"
    return f"{status} {text} { {name: headers[name] for name in STORED if headers[name]} }"


def observe(port, key, request):
    """The answer, and then the state of the object or setting that the request writes."""
    path = request.path.replace("NEW", key)
    is_form = "key" in request.headers
    setting = request.query if request.method == "PUT" and path.startswith("/settings") else {}
    if setting and "versioning" not in setting:
        Request("DELETE", path, setting).send(port)
    if request.method == "DELETE":
        replace(PUT, path=path).send(port)
    if "uploadId" in request.query:
        begin = Request("POST", path, {"uploads": ""}, request.headers if request.query["uploadId"] == "ALIKE" else {})
        upload = {"uploadId": re.search("<UploadId>(.*?)<", begin.send(port)[2])[1]}
        replace(PUT, path=path, query=upload | {"partNumber": "1"}).send(port)
        request = replace(request, query=request.query | upload)
    outcome = describe(*replace(request, path=path, headers=request.headers | ({"key": key} if is_form else {})).send(port))
    if is_form or request.method == "PUT" or "NEW" in request.path:
        outcome += ", then " + describe(*Request("GET", f"{path}/{key}" if is_form else path, setting).send(port))
    return outcome


def outcomes_of(program):
    for bucket in ["/varied", "/written", "/settings"]:
        assert program.send("PUT", bucket)[0] == 200
    assert Request("PUT", "/locked", headers={"x-amz-bucket-object-lock-enabled": "true"}).send(program.port)[0] == 200
    for path in [OLD, "/settings/tagged"]:
        assert replace(PUT, path=path).send(program.port)[0] == 200
    return {name: observe(program.port, f"k{number}", request) for number, (name, request) in enumerate(generate())}


def compare(programs, rows, used):
    """Returns a summary and the faults."""
    with ThreadPoolExecutor(2) as pool:
        theirs, ours = pool.map(outcomes_of, programs)
    taken = [name for name in theirs if not theirs[name].startswith("refused")]
    faults = [f"MinIO refuses the valid request {name}" for name in theirs if name.endswith("as it is") and name not in taken]
    different = [name for name in taken if theirs[name] != ours[name]]
    unlisted = set(different)
    for row, pattern, outcome in LISTED:
        explained = {name for name in different if re.search(pattern, name) and ours[name].startswith(outcome)}
        if row not in rows or not explained:
            faults.append(f"the row '{row}' is missing, or explains no difference in {pattern}")
        unlisted -= explained
        used.add(row)
    faults += [f"{name}\n      MinIO: {theirs[name]}\n      Ambry: {ours[name]}" for name in sorted(unlisted)]
    return f"{len(theirs)} sent, {len(taken)} taken by MinIO, {len(different)} differ, {len(unlisted)} unlisted", faults
