"""Real clients behind a misconfigured nginx, at the console's port, and with curl's own signatures."""
import socket
import subprocess
import time
from contextlib import contextmanager

from steps import Step, case
from stores import ROOT

HOST = "proxy_set_header Host $http_host;"

# The client's path prefix, nginx's directives, and the cause.
MISTAKES = [
    ("", "proxy_set_header Host $host; proxy_set_header X-Forwarded-Port $server_port;", "removed the port"),
    ("", "proxy_set_header X-Forwarded-Host $http_host;", "replaced the Host"),
    ("/files", HOST + "proxy_set_header X-Forwarded-Prefix /files;", "removed a prefix"),
    ("", "proxy_set_header Host $host; proxy_set_header X-Real-IP $remote_addr;", "check that the proxy"),
]


@contextmanager
def nginx(store, directives, prefix=""):
    port = store.port + 5
    folders = "".join(f"{kind}_temp_path temp;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    store.write("nginx.conf", f"""daemon off; master_process off; user root root; pid nginx.pid; events {{}}
        http {{ access_log off; {folders} proxy_cache_path cache keys_zone=cache:1m;
            server {{ listen 127.0.0.1:{port}; location {prefix}/ {{ proxy_pass {store.url}/; {directives} }} }} }}""")
    with subprocess.Popen(["nginx", "-p", store.folder, "-e", "stderr", "-c", "nginx.conf"]) as process:
        try:
            assert eventually(lambda: listens(port))
            yield f"http://127.0.0.1:{port}{prefix}"
        finally:
            process.kill()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def eventually(condition):
    deadline = time.monotonic() + 30
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)
    return condition()


def rclone(store, url, *words):
    return store.run(["rclone", *words, "--s3-provider=Minio", f"--s3-endpoint={url}", f"--s3-access-key-id={ROOT[0]}",
                      f"--s3-secret-access-key={ROOT[1]}", "--retries=1", "--low-level-retries=1", "-q"])


def curl(store, *words):
    return store.run(["curl", "-s", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", ":".join(ROOT), *words])[1]


def logs(store, cause):
    is_logged = store.name == "Ambry" and eventually(lambda: cause in store.log.read_text())
    return Step(f"the log has '{cause}'", str(is_logged)).differs("Changed requests", "True")


@case
def curl_signs_by_itself(store):
    store.write("file", "content")
    yield Step("make a bucket", curl(store, "-X", "PUT", "-w", "%{http_code}", f"{store.url}/curl")).gives("200")
    yield Step("upload", curl(store, "-T", "file", "-w", "%{http_code}", f"{store.url}/curl/file")).gives("200")
    yield Step("read", curl(store, f"{store.url}/curl/file")).gives("content")


@case
def a_proxy_replaces_accept_encoding(store):
    store.write("file", "content")
    with nginx(store, HOST + 'proxy_set_header Accept-Encoding "gzip, br";') as url:
        rclone(store, url, "copyto", "file", ":s3:encoded/file")
        yield Step("rclone cat", str(rclone(store, url, "cat", ":s3:encoded/file"))).differs("Changed requests", "(0, 'content')")


@case
def the_error_names_the_mistake_of_a_proxy(store):
    for prefix, directives, cause in MISTAKES:
        with nginx(store, directives, prefix) as url:
            yield Step(directives, rclone(store, url, "ls", ":s3:any")[1]).differs("Changed requests", cause)
        yield logs(store, cause)
    with nginx(store, HOST + "proxy_cache cache;") as url:
        yield Step("HEAD", curl(store, "-I", f"{url}/any/file")[:12]).gives("403")
    yield logs(store, "signed as HEAD")


@case
def the_console_refuses_an_s3_client(store):
    store.stop()
    address = f"127.0.0.1:{store.port + 1}"
    store.start({"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_CONSOLE_ADDRESS": address})
    assert eventually(lambda: listens(store.port + 1))
    code, text = store.run(["mc", "alias", "set", "wrong", f"http://{address}", *ROOT])
    yield Step("mc alias set", f"{code} {' port.' in text}").gives("1 True")
    yield Step("rclone lsd", str(" port." in rclone(store, f"http://{address}", "lsd", ":s3:")[1])).gives("True")
    yield logs(store, "port of the console")
