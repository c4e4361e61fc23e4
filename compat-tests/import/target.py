"""The Ambry that imports, and `ambryctl import` against it."""

import atexit
import json
import mmap
import os
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from client import NO_ANSWER, Client
from launcher import QUIET, until
from ports import hold_port
from processes import Server
from scale import patience_seconds


class Ambry(Server):
    # The program of another build.
    ambryctl = None

    def __init__(self, *flags, name="ambry"):
        super().__init__(name)
        keys = ("new-root", "the-new-root-password")
        self.admin = f"127.0.0.1:{hold_port()}"
        self.command = [os.environ["AMBRY"], "server", self.folder, "--address", f"127.0.0.1:{self.port}",
                        "--console-address", self.admin, *flags]
        self.variables = {"MINIO_ROOT_USER": keys[0], "MINIO_ROOT_PASSWORD": keys[1]}
        self.s3 = Client(self.url, keys)

    def ask(self, path, method="GET", body=None):
        """The admin API's answer; None for an error, or while the server starts."""
        self.assert_alive()
        token = (self.folder / "admin-token").read_text().strip()
        headers = {"Authorization": f"Bearer {token}"} | ({"Content-Type": "application/json"} if body else {})
        request = urllib.request.Request(f"http://{self.admin}{path}", body and json.dumps(body).encode(), headers, method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as response:
                return json.load(response) if method == "GET" else response.read()
        except NO_ANSWER:
            return None

    def ctl(self, *words):
        return Command(self.ambryctl or os.environ["AMBRYCTL"], *words, "--admin", self.admin, "--token", f"@{self.folder}/admin-token")

    def start_import(self, source, *flags):
        """`source` is a server or a folder."""
        if isinstance(source, Path):
            return self.ctl("import", "start", "--from", source, "--json", *flags)
        secret = Path(f"{source.name}.secret").resolve()
        secret.write_text(source.s3.keys[1])
        return self.ctl("import", "start", "--from", source.url, "--access-key", source.s3.keys[0], "--secret-key", f"@{secret}",
                        "--json", *flags)

    def run_import(self, source, *flags):
        """Returns the counters of an import that must succeed."""
        return self.start_import(source, "--wait", *flags).succeeds()

    def import_bucket(self, source, bucket, *flags):
        """Returns the command of an import that has the bucket's name."""
        return self.start_import(source, "--wait", "--name", bucket, "--bucket", bucket, *flags)

    def follow_import(self, source, *flags):
        """Starts an import with --wait. Returns the command, which still runs, and its job."""
        def jobs():
            return {job["id"] for job in until(lambda: self.ask("/jobs/all"), "the jobs are listed")["jobs"] if "import" in job["kind"]}

        def started():
            has_ended, new = command.has_ended(), jobs() - earlier
            assert new or not has_ended, command
            return new

        earlier = jobs()
        command = self.start_import(source, "--wait", *flags)
        return command, Job(self, until(started, "the job starts").pop())

    def open_imports(self):
        return [line["name"] for line in self.ask("/imports")["imports"]]

    def files_with(self, text):
        def has_text(path):
            try:
                with path.open("rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as data:
                    return data.find(text) >= 0
            except (FileNotFoundError, ValueError):  # The file was removed meanwhile, or is empty.
                return False

        return [str(path) for path in self.folder.rglob("*") if path.is_file() and has_text(path)]


class Command:
    """Runs in the background."""

    def __init__(self, *words):
        self._words = " ".join(map(str, words[1:]))
        self._output, self._errors = tempfile.TemporaryFile("a+"), tempfile.TemporaryFile("a+")
        self._process = subprocess.Popen(words, env=QUIET, stdin=subprocess.DEVNULL, stdout=self._output, stderr=self._errors)
        atexit.register(self._process.kill)

    def has_ended(self):
        return self._process.poll() is not None

    def code(self):
        return self._process.poll()

    def exits(self, *codes):
        assert self._process.wait(patience_seconds()) in codes, self
        return self

    def output(self):
        return _read(self._output)

    def json(self):
        return json.loads(self.output())

    def problems(self):
        return [finding for finding in self.json()["findings"] if finding.startswith("problem: ")]

    def fails_with(self, *texts):
        """Each text is in a problem, and each problem has one of the texts."""
        problems = self.exits(1).problems()
        assert all(any(text in problem for problem in problems) for text in texts), self
        assert all(any(text in problem for text in texts) for problem in problems), self

    def succeeds(self):
        """Returns the job's counters, where a missing one is 0."""
        job = self.exits(0).json()
        assert job["state"] == "done" and not self.problems() and not job["counters"].get("problems"), self
        return Counters(job["counters"])

    def __str__(self):
        said = " ".join(f"{self.output()[:2000]} {_read(self._errors)[-500:]}".split())
        return f"ambryctl {self._words} ended with {self._process.poll()}: {said}"


def _read(file):
    file.seek(0)
    return file.read()


class Counters(dict):
    def __missing__(self, _):
        return 0


class Job:
    def __init__(self, ambry, identifier):
        self._ambry, self.id = ambry, identifier
        self.state, self.counters, self._report = None, Counters(), None

    def refresh(self):
        self._report = until(lambda: self._ambry.ask(f"/jobs?id={self.id}"), f"the server knows the job {self.id}")
        self.state, self.counters = self._report["state"], Counters(self._report["counters"])
        return self

    def is_copying(self):
        counters = self.refresh().counters
        return self.state == "running" and counters["versions done"] < counters["versions"] and counters["bytes done"] < counters["bytes"]

    def wait_for(self, condition, what):
        """Fails if the job ends first."""
        def is_met():
            assert self.refresh().state == "running", f"the job ended before {what}: {self}"
            return condition(self.counters)

        until(is_met, lambda: f"{what}: {self}", patience_seconds())

    def wait_for_end(self):
        until(lambda: self.refresh().state != "running", lambda: f"the job ends: {self}", patience_seconds(), pause=0.3)
        return self

    def __str__(self):
        return json.dumps(self._report)[:1500]
