"""The programs of one build, and what a job needs to use them."""

import json
import shlex
import subprocess
import time
from functools import cached_property
from pathlib import Path

from launcher import QUIET
from sources import mc
from store import Store

PASSWORD = "a-long-password"


def exit_of(words, log, variables=None, **options):
    with open(log, "a") as output:
        print("$", *words, file=output, flush=True)
        done = subprocess.run(words, env=QUIET | (variables or {}), stdin=subprocess.DEVNULL, stdout=output, stderr=output, timeout=300,
                              **options)
    return f"exit {done.returncode}"


def settled(read, *pending):
    """The first value that is not pending, or the pending one after a minute. That is a result too."""
    end = time.monotonic() + 60
    while (value := read()) in pending and time.monotonic() < end:
        time.sleep(0.1)
    return value


def add_user(server, name, actions, bucket="*", admin=""):
    """Returns the client of a user who has only these actions of S3, and of MinIO's admin API."""
    statements = [{"Effect": "Allow", "Action": [f"s3:{action}" for action in actions.split()],
                   "Resource": [f"arn:aws:s3:::{bucket}", f"arn:aws:s3:::{bucket}/*"]}]
    if admin:
        statements.append({"Effect": "Allow", "Action": [f"admin:{action}" for action in admin.split()]})
    policy = json.dumps({"Version": "2012-10-17", "Statement": statements}).encode()
    server.s3.send("PUT", "minio", "admin/v3/add-canned-policy", {"name": name}, policy).expect()
    mc(server, f"admin user add s3 {name} {PASSWORD}")
    mc(server, f"admin policy attach s3 {name} --user {name}")
    return server.s3.with_keys((name, PASSWORD))


def contents(s3, bucket):
    return {entry.key: s3.send("GET", bucket, entry.key).expect().body for entry in s3.listing(bucket, "v2")}


class BuiltStore(Store):
    def __init__(self, build, name, *flags):
        super().__init__(*flags, name=str(build.folder / name))
        self.command[0], self.ambryctl, self._transcript = build.ambry, build.ambryctl, build.transcript

    def operate(self, line):
        return exit_of([self.ambryctl, *shlex.split(line), "--admin", self.admin, "--token", f"@{self.folder}/admin-token"],
                       self._transcript)

    def stop(self):
        return f"exit {super().stop()}"


class Build:
    def __init__(self, name, ambry, ambryctl):
        self.name, self.ambry, self.ambryctl, self.folder = name, ambry, ambryctl, Path(name).resolve()
        self.folder.mkdir()
        self.transcript = self.folder / "transcript"

    def new_store(self, name, *flags):
        return BuiltStore(self, name, *flags)

    @cached_property
    def store(self):
        """For jobs that change only their own bucket and user."""
        return self.new_store("shared").start()
