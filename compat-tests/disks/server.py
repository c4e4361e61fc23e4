"""A server process, and ambryctl against it."""

import json
import os
import subprocess

import launcher

AMBRY, AMBRYCTL = os.environ["AMBRY"], os.environ["AMBRYCTL"]


def until(condition, what, seconds=240, pause=0.5):
    return launcher.until(condition, what, seconds, pause)


class Server(launcher.Launcher):
    """Starts at once. `host` is the start of a command line that runs on the server's machine."""

    def __init__(self, name, arguments, host=(), admin="127.0.0.1:9001", program=AMBRY):
        super().__init__(name, [*host, program, "server", *arguments])
        self._host, self._admin, self._status = list(host), admin, None
        self.start()

    def comes_up(self, port):
        """Waits until it serves on this S3 port, even with full disks. False if it refuses to start."""
        ask = [*self._host, "curl", "-sf", "-m", "5", f"http://127.0.0.1:{port}/minio/health/ready"]
        self.reaches(lambda: subprocess.run(ask, capture_output=True).returncode == 0, seconds=90, pause=0.2)
        assert self.process.poll() in (None, 1), f"the server crashed: {self.last_words()}"
        return self.is_alive()

    def ctl(self, *words, check=True):
        self.assert_alive()
        done = subprocess.run([*self._host, AMBRYCTL, *words, "--admin", self._admin], capture_output=True, text=True, timeout=300)
        assert not check or done.returncode == 0, f"ambryctl {' '.join(words)}: {done.stdout[-700:]} {done.stderr[-700:]}"
        return done.stdout

    def wait_ready(self):
        self.ctl("health", "--wait", "120")

    def status(self):
        """Empty while the server does not answer."""
        self.assert_alive()
        ask = ["curl", "-sf", "-m", "20", "--oauth2-bearer", os.environ["AMBRY_ADMIN_TOKEN"], f"http://{self._admin}/status"]
        answer = subprocess.run([*self._host, *ask], capture_output=True)
        self._status = json.loads(answer.stdout) if answer.returncode == 0 else {}
        return self._status

    def names_in_finding(self, folder):
        return any(each["kind"] == "diskSet" and str(folder) in each["problem"] for each in self.status().get("findings", []))

    def is_refilled(self):
        """Every node answers, and all its replicas serve."""
        nodes = self.status().get("nodes")
        return nodes and all(node["state"] == "up" and not node["report"]["replicas"]["notServing"] for node in nodes)

    def wait_in_sync(self, **wanted):
        self.wait_tolerance(inSync=True, **wanted)

    def wait_tolerance(self, **wanted):
        """Until the status has these figures, such as disks=1."""
        until(lambda: wanted.items() <= (self.status().get("tolerance") or {}).items(),
              lambda: f"the store tolerates {wanted}: {self._status.get('tolerance')} {self._status.get('findings')}")
