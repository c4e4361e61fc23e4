"""`mc admin config`, `service` and `info`, on one server and on a cluster."""
import json
import threading
import time
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from admin import expect
from launcher import until
from replicate import Bucket, settles
from steps import Step, covers
from stores import ROOT


class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.events.add((self.path, self.headers["Authorization"], event["Key"]))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


@contextmanager
def webhook():
    """A thread that goes on polling the closed descriptor would keep a later case's socket open."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Hook) as hook:
        hook.events = set()
        threading.Thread(target=hook.serve_forever, daemon=True).start()
        try:
            yield hook
        finally:
            hook.shutdown()


def info(s3):
    return json.loads(s3.run(["mc", "--json", "admin", "info", "s3"])[1])["info"]


def restart(s3, flags="--wait", **how):
    def errors(rows):
        """mc prints nothing while it waits for a server that has not come back."""
        return [one.get("err") for row in rows[-1:] for one in row["result"]["results"]]

    # Two of mc's goroutines wait for each result, and only one prints it. On a single thread, that one waits first.
    return s3.mc(f"admin service restart s3 {flags}", errors, variables={"GOMAXPROCS": "1"}, **how)


def restart_all(s3):
    """`--wait` asks one machine, and MinIO's old process may still answer. A request to half a cluster is repeated, and fails."""
    began = time.monotonic()
    yield restart(s3).gives("ok [null")

    def restarted():
        servers = info(s3).get("servers", [])
        return sum(one["state"] == "online" and one.get("uptime", 0) <= time.monotonic() - began + 1
                   and all(drive["state"] == "ok" for drive in one["drives"]) for one in servers)

    yield settles("the restarted machines", restarted, s3.machines, seconds=120)


@covers("Configuration", "Restart")
def a_script_defines_a_target_and_restarts(s3):
    with webhook() as hook:
        line = f"admin config set s3 notify_webhook:one endpoint=http://127.0.0.1:{hook.server_port}/in?a=b auth_token='Basic abc='"
        yield Step("set", s3.mc(f"{line} queue_limit=0 client_cert= comment='two words'").outcome).gives("ok")
        s3.prepare("mb s3/hooked")
        yield from restart_all(s3)
        yield settles("the ARNs", lambda: info(s3).get("sqsARN"), ["arn:minio:sqs::one:webhook"])
        if s3.name == "MinIO":
            # It reports every drive as online before this machine has its own connections to them.
            until(lambda: s3.send("PUT", "/hooked/first", body="text")[0] == 200, "MinIO takes a write")
        s3.prepare("event add s3/hooked arn:minio:sqs::one:webhook --event put")
        exported = s3.run(["mc", "admin", "config", "export", "s3"])[1]
        yield Step("the secret is exported", str("abc=" in exported)).differs("Configuration", "False")
        yield s3.mc("admin config import s3", len, stdin=exported).gives("ok")
        yield from expect(s3, """
            admin config set s3 notify_webhook:one enable=off => ok
            admin config set s3 notify_webhook:one enable=on => ok
            admin config reset s3 notify_webhook:one queue_limit => ok
            admin config set s3 notify_webhook:one unknown=1 => XMinioConfigError
            admin config set s3 notify_webhook:two auth_token=x => XMinioConfigError
            admin config get s3 notify_webhook:none => XMinioConfigError
            admin config reset s3 notify_webhook:none => XMinioConfigNotFoundError
        """)
        s3.send("PUT", "/hooked/key", body="text")
        yield settles("the event", lambda: hook.events, {("/in?a=b", "Basic abc=", "hooked/key")})
        yield s3.mc("admin config get s3 notify_webhook", lambda rows: [one.get("target") for one in rows[0]["config"]]).gives("one")
        for flag in "", "--env":
            yield s3.mc(f"admin config set s3 notify_webhook {flag}", lambda rows: rows[0]["help"]["keysHelp"][1]["key"]).gives("ok")
        moved = s3.mc(f"admin config set s3 notify_webhook:one endpoint=http://localhost:{hook.server_port}")
        yield Step("a stored secret for another server", moved.outcome).differs("Configuration", "XMinioConfigError")
        yield s3.mc("admin config set s3 api requests_max=1000").differs("Configuration", "NotImplemented")
        yield s3.mc("admin config reset s3 notify_webhook:one").gives("ok")
        yield from restart_all(s3)
        yield settles("the target", lambda: s3.mc("admin config get s3 notify_webhook:one").outcome, "fails XMinioConfigError")


@covers("Restart")
def a_restart_reads_the_file_of_variables(s3):
    changed = (ROOT[0], "another-root-password")
    s3.stop()
    s3.write("variables", "MINIO_BROWSER=off\n")
    s3.start({"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1], "MINIO_CONFIG_ENV_FILE": str(s3.folder / "variables")})
    bucket = Bucket(s3, "kept")
    bucket.put("key", "text")
    s3.prepare("admin user add s3 alice alicesecret", "admin policy attach s3 readwrite --user alice")
    for line in "service restart s3", "config get s3 notify_webhook", "config set s3 notify_webhook enable=off":
        yield s3.mc(f"admin {line}", keys=("alice", "alicesecret")).gives("AccessDenied")
    yield s3.mc("admin service unfreeze s3").gives("ok")
    s3.write("variables", f"MINIO_BROWSER=off\nMINIO_ROOT_PASSWORD={changed[1]}\n")
    yield restart(s3, "--dry-run --wait").gives("ok [null")
    yield s3.request("GET", "/kept/key").gives("ok")
    yield restart(s3).gives("ok [null")
    yield settles("the new password", lambda: bucket.send("GET", "key", keys=changed)[2], "text")
    yield s3.request("GET", "/kept/key").gives("403")
    s3.write("variables", "MINIO_ROOT_PASSWORD=short\n")
    yield restart(s3, "--dry-run", keys=changed).differs("Restart", "at least")
    yield restart(s3, "", keys=changed).differs("Restart", "fails")
    s3.stop()


@covers("Server information", "Usage of a bucket")
def servers_drives_and_usage(s3):
    bucket = Bucket(s3, "counted")
    for key in "one", "one", "deleted":
        bucket.put(key, "text")
    bucket.delete("deleted")
    names = "objectsCount", "versionsCount", "deleteMarkersCount", "size"
    usage = s3.mc("stat s3/counted", lambda rows: str([rows[0]["Usage"][name] for name in names]))
    yield usage.differs("Usage of a bucket", "[1, 3, 1, 12]")

    def shape():
        found = info(s3)
        return ([found["backend"][name] for name in ("onlineDisks", "offlineDisks", "standardSCParity", "totalDrivesPerSet")],
                sorted((one["state"], [drive["state"] for drive in one["drives"]]) for one in found["servers"]))

    for dead in range(3 if s3.peers else 1):
        for peer in s3.peers[:dead]:
            peer.kill()
        left, parity = s3.machines - dead, s3.machines // 2
        servers = [("offline", ["offline"])] * dead + [("online", ["ok"])] * left
        yield settles(f"{dead} machines are down", shape, ([left, dead, parity, [s3.machines]], servers))
        yield Step("as text", s3.run(["mc", "admin", "info", "s3"])[1].strip().splitlines()[-1]).gives(f"offline, EC:{parity}")
        yield Step("--offline", str(s3.run(["mc", "admin", "info", "--offline", "s3"])[1].count("Uptime"))).gives(str(dead))
