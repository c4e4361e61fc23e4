"""The processes of the samples, which run in the current folder. Their ports and keys are part of the stored data."""

import os
import subprocess
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

from format2_answers import http

AMBRY = os.environ["AMBRY"]
ROOT_KEYS = ("SAMPLEROOTKEY0000003", "sample-secret-of-the-root-owner-000000003")
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.upper().startswith(("AMBRY_", "MINIO_", "AWS_", "HTTP"))}
SET_DISKS = "set/disks/d{1...4}"
WEBSITE = "127.0.0.1:15080"
WAIT_SECONDS = 120


def until(condition, description):
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {WAIT_SECONDS} s: {description}")
        time.sleep(0.1)


class Server:
    def __init__(self, folder, port, *arguments):
        self.folder = Path(folder)
        self.name = self.folder.name
        self.address, self.admin_address = f"127.0.0.1:{port}", f"127.0.0.1:{port + 1}"
        self.arguments = arguments
        self.process = None
        self.log = Path(f"{self.name}.log")

    def admin_token(self):
        return next(self.folder.glob("**/admin-token")).read_text().strip()

    def start(self):
        command = [AMBRY, "server", *self.arguments, "--address", self.address, "--console-address", self.admin_address,
                   "--segment-size", "8MiB", "--customer-keys-without-tls"]
        keys = {"MINIO_ROOT_USER": ROOT_KEYS[0], "MINIO_ROOT_PASSWORD": ROOT_KEYS[1]}
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log, env=ENVIRONMENT | keys)

    def assert_alive(self):
        if self.process.poll() is not None:
            raise ChildProcessError(f"{self.name} ended with {self.process.returncode}")

    def is_ready(self):
        self.assert_alive()
        try:
            return http(f"http://{self.admin_address}/health/ready").status == 200
        except OSError:
            return False

    def kill(self):
        self.process.kill()
        self.process.wait()


@contextmanager
def running(*servers):
    with ExitStack() as stack:
        for server in servers:
            server.start()
            stack.callback(server.kill)
        for server in servers:
            until(server.is_ready, f"{server.name} is ready")
        yield


def disk_set():
    return Server("set/disks", 15000, SET_DISKS, "--website-listen", WEBSITE, "--scanner", "av=clamd://127.0.0.1:15091")


def restore_disk_set():
    with open("restore.log", "ab") as log:
        subprocess.run([AMBRY, "restore", "--data", SET_DISKS], stdout=log, stderr=log, env=ENVIRONMENT, timeout=WAIT_SECONDS, check=True)


def replication_target():
    return Server("set/copy", 15010, "set/copy")


def sites():
    ports = {"sites/east": 15020, "sites/west": 15030}
    return [Server(folder, port, folder, "--site-listen", f"127.0.0.1:{port + 2}") for folder, port in ports.items()]


def cluster():
    ports = {"cluster/m1": 15040, "cluster/m2": 15050, "cluster/m3": 15060}
    disks = [f"http://127.0.0.1:{port}{Path.cwd()}/{folder}/d{disk}" for folder, port in ports.items() for disk in (1, 2)]
    return [Server(folder, port, *disks) for folder, port in ports.items()]
