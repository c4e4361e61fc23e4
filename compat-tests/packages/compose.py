"""Runs a compose file for MinIO in the image, and then its application's first requests.

    compose.py BUNDLE FILE SCRATCH

It stands in for Docker Compose on Linux: Docker's capabilities, a writable root, and volumes with the owners that Docker
gives them. All services share the caller's network. `store` must become healthy and every other service must succeed.
"""
import json
import shlex
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import boto3
import yaml

CAPABILITIES = [f"CAP_{name}" for name in
                "CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID SETPCAP NET_BIND_SERVICE SYS_CHROOT SETFCAP".split()]
bundle, file, scratch = map(Path, sys.argv[1:])
project = yaml.safe_load(file.read_text(encoding="utf-8"))
RUNC = ["runc", "--root", str(scratch / "runc")]


def words(value):
    """A compose file doubles the dollar signs that the container's shell is to see."""
    return [word.replace("$$", "$") for word in (shlex.split(value) if isinstance(value, str) else value)]


def volume(name, target):
    """A named volume begins as a copy of the image's folder. Any other missing folder belongs to root."""
    path, in_image = scratch / "volumes" / name, bundle / "rootfs" / target.lstrip("/")
    path.parent.mkdir(parents=True, exist_ok=True)
    if not path.exists() and not name.startswith("./") and in_image.exists():
        subprocess.run(["cp", "-a", in_image, path], check=True)
    path.mkdir(exist_ok=True)
    return path


def start(name, service):
    home = scratch / name
    for part in "root", "upper", "work":
        (home / part).mkdir(parents=True)
    layers = f"lowerdir={bundle}/rootfs,upperdir={home}/upper,workdir={home}/work"
    subprocess.run(["mount", "-t", "overlay", "-o", layers, "overlay", home / "root"], check=True)
    (home / "root/etc/hosts").write_text(f"127.0.0.1 localhost {' '.join(project['services'])}\n")
    config = json.loads((bundle / "config.json").read_text())
    process = config["process"]
    has_own = "entrypoint" in service
    process["args"] = (words(service["entrypoint"]) if has_own else process["args"][:1]) + words(
        service.get("command", [] if has_own else process["args"][1:]))
    process["env"] += [f"{key}={value}" for key, value in service.get("environment", {}).items()]
    process["terminal"] = False
    if "user" in service:
        user, _, group = service["user"].partition(":")
        process["user"] = {"uid": int(user), "gid": int(group or 0)}
    granted = [] if service.get("cap_drop") == ["ALL"] or process["user"]["uid"] else CAPABILITIES
    process["capabilities"] = dict.fromkeys(["bounding", "effective", "permitted"], granted)
    mounts = {"/data": f"anonymous-{name}"} | {line.split(":")[1]: line.split(":")[0] for line in service.get("volumes", [])}
    config["mounts"] = [one for one in config["mounts"] if one["destination"] not in mounts and one["type"] != "cgroup"]
    config["mounts"] += [{"destination": at, "source": str(volume(source, at)), "type": "bind", "options": ["bind"]}
                         for at, source in mounts.items()]
    config["root"] = {"path": str(home / "root")}
    config["linux"].pop("resources", None)
    config["linux"]["namespaces"] = [one for one in config["linux"]["namespaces"] if one["type"] != "network"]
    (home / "config.json").write_text(json.dumps(config))
    return subprocess.Popen([*RUNC, "run", "--bundle", home, name], stdin=subprocess.DEVNULL)


def eventually(holds, what):
    deadline = time.monotonic() + 90
    while not holds():
        assert time.monotonic() < deadline, f"not in time: {what}"
        time.sleep(0.05)


def is_ready(url):
    try:
        return urllib.request.urlopen(f"{url}/minio/health/cluster", timeout=5).status == 200
    except OSError:
        return False


def is_healthy(service):
    kind, *test = service.get("healthcheck", {}).get("test", ["CMD", "mc", "ready", "local"])
    command = words(test if kind == "CMD" else ["/bin/sh", "-c", *test])
    return subprocess.run([*RUNC, "exec", "store", *command], check=False).returncode == 0


def use(application, url):
    keys = dict(zip(["aws_access_key_id", "aws_secret_access_key"], application["keys"], strict=True))
    where = {"endpoint_url": url, "region_name": application.get("region", "us-east-1")}
    if application.get("assumesRole"):
        got = boto3.client("sts", **where, **keys).assume_role(RoleArn="arn:xxx:xxx:xxx:xxxx", RoleSessionName="app")["Credentials"]
        keys = {"aws_access_key_id": got["AccessKeyId"], "aws_secret_access_key": got["SecretAccessKey"],
                "aws_session_token": got["SessionToken"]}
    s3, bucket = boto3.client("s3", **where, **keys), application["bucket"]
    eventually(lambda: bucket in [one["Name"] for one in s3.list_buckets()["Buckets"]], f"the bucket {bucket}")
    s3.put_object(Bucket=bucket, Key="key", Body=b"content", **application.get("upload", {}))
    assert s3.get_object(Bucket=bucket, Key="key")["Body"].read() == b"content"
    if application.get("isPublic"):
        assert urllib.request.urlopen(f"{url}/{bucket}/key", timeout=60).read() == b"content"


def main():
    expected = project["x-expect"]
    url = f"http://127.0.0.1:{expected.get('port', 9000)}"
    for name, owner in expected.get("prepared", {}).items():
        subprocess.run(["chown", owner, volume(name, "/")], check=True)
    began = time.monotonic()
    running = {name: start(name, service) for name, service in project["services"].items()}
    try:
        eventually(lambda: running["store"].poll() is not None or is_ready(url), "ready")
        print(f"ready after {time.monotonic() - began:.1f} s", flush=True)
        assert running["store"].poll() is None, "the store has stopped"
        eventually(lambda: is_healthy(project["services"]["store"]), "healthy")
        for name in running.keys() - {"store"}:
            assert running[name].wait(120) == 0, f"the service {name} failed"
        for application in expected["applications"]:
            use(application, url)
        lock = (scratch / expected["folder"] / "lock").stat()
        assert lock.st_uid == expected.get("user", 10001), f"the store belongs to user {lock.st_uid}"
    finally:
        for name, process in running.items():
            subprocess.run([*RUNC, "delete", "--force", name], check=False)
            process.wait()
            subprocess.run(["umount", scratch / name / "root"], check=False)


main()
