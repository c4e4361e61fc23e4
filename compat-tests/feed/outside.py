"""What the parts of the suite `targets` share: a network without a name server, certificates, a proxy, the store and a MinIO."""

import ctypes
import fcntl
import shutil
import socket
import struct
from pathlib import Path

from checks import check
from client import in_parallel
from imitations import Cloud
from processes import run
from sources import Minio
from store import Store


def isolate():
    """Moves this process into a network of its own, if it may."""
    new_network, set_flags, up = 0x40000000, 0x8914, 1
    if getattr(ctypes.CDLL(None), "unshare", lambda _: -1)(new_network):
        return False
    with socket.socket() as control:
        fcntl.ioctl(control, set_flags, struct.pack("16sh22x", b"lo", up))
    return True


def isolated_check(function):
    """For a check with names that must reach no name server."""
    return check(function) if IS_ISOLATED else print(f"skip {function.__name__.replace('_', ' ')}: it needs a network namespace")


def issue(name, issuer=None, is_authority=False):
    """Returns the certificate's file, which holds the intermediate too. The key is beside it."""
    path = Path(f"{name}.crt").resolve()
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", f"/CN={name}",
        "-addext", f"basicConstraints=critical,CA:{is_authority}".replace("True", "TRUE").replace("False", "FALSE"),
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", path.with_suffix(".key"), "-out", path,
        *(["-CA", issuer, "-CAkey", issuer.with_suffix(".key")] if issuer else []))
    if not is_authority:
        path.write_text(path.read_text() + issuer.read_text())
    return path


def notify(server, bucket, name, kind):
    server.s3.send("PUT", bucket).expect()
    server.s3.put_document(bucket, "notification", (
        f"<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::{name}:{kind}</Queue>"
        "<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")).expect()


def try_target(name, *flags, passes=True):
    """Returns all that `target test` prints."""
    return str(store.ctl("target", "test", name, *flags).exits(0 if passes else 1))


def upload(s3, bucket, key, parts, headers=None):
    created = s3.send("POST", bucket, key, {"uploads": ""}, headers=headers).expect()
    query, rows = {"uploadId": created.xml().findtext("UploadId")}, ""
    for number, part in enumerate(parts, 1):
        etag = s3.send("PUT", bucket, key, query | {"partNumber": number}, part).expect().headers["etag"]
        rows += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
    return s3.send("POST", bucket, key, query, f"<CompleteMultipartUpload>{rows}</CompleteMultipartUpload>".encode()).expect()


IS_ISOLATED = isolate()
ROOT, STRANGER = issue("root", is_authority=True), issue("stranger", is_authority=True)
INTERMEDIATE = issue("intermediate", ROOT, is_authority=True)
SERVER, CLIENT = issue("server", INTERMEDIATE), issue("client", INTERMEDIATE)
CLIENT_FILES = {"client_cert": CLIENT, "client_key": CLIENT.with_suffix(".key")}
Path("certs/CAs").mkdir(parents=True)
shutil.copy(ROOT, "certs/CAs")

proxied = Cloud("oss")
store, minio = Store("--certs-dir", Path("certs").resolve()), Minio()
store.variables["http_proxy"] = proxied.url
in_parallel(lambda server: server.start(), [store, minio])
