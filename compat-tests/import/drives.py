"""A MinIO on some drives, its answers, and the Ambry that takes its place."""

import copy
import hashlib
import os
import re
import subprocess
import time

from launcher import QUIET, until
from scale import patience_seconds
from sources import Minio
from target import Ambry

OWN = ".ambry.sys"
NO_ROOM = "1000TiB"


def planned(text):
    """The fills of a plan in per cent: after the copy, and after the freeing."""
    return [int(number) for number in re.search(r"is then (\d+) % full, and (\d+) % after", text).groups()]


class Owner(Minio):
    """Has no KMS, because that encrypts the users. `patterns` lie in its folder."""

    def __init__(self, name, *patterns):
        super().__init__(name)
        self.patterns = [str(self.folder / pattern) for pattern in patterns]
        self.command[2:3] = self.patterns
        self.kms = {"MINIO_KMS_SECRET_KEY": self.variables.pop("MINIO_KMS_SECRET_KEY")}
        # Without it, MinIO refuses several drives on the root file system.
        self.variables["MINIO_CI_CD"] = "1"

    def drives(self):
        return sorted(path.parent for path in self.folder.glob("*/.minio.sys"))

    def retire(self):
        """Stops it as if long ago, so that its successor does not wait for a sign of life."""
        self.kill()
        then = time.time() - 7 * 86400
        for scratch in self.folder.glob("*/.minio.sys/tmp"):
            for path in [scratch, *scratch.iterdir()]:
                os.utime(path, (then, then))

    def entries(self):
        for drive in self.drives():
            for folder, folders, files in os.walk(drive):
                folders[:] = sorted(set(folders) - {OWN})
                yield folder, sorted(files)

    def digest(self):
        digest = hashlib.sha1()
        for folder, files in self.entries():
            digest.update(repr((folder, files)).encode())
            for name in files:
                with open(f"{folder}/{name}", "rb") as file:
                    digest.update(file.read())
        return digest.hexdigest()

    def object_folders(self):
        """The folders with files in the buckets, below the server's folder."""
        return {os.path.relpath(folder, self.folder) for folder, files in self.entries() if files and "/.minio.sys" not in folder}

    def recorded(self):
        """Returns a source that repeats each answer, also after the server's end."""
        source, answers = copy.copy(self), {}

        def send(*request, **more):
            name = repr((request, more))
            if name not in answers:
                answers[name] = self.s3.send(*request, **more)
            return answers[name]

        source.s3 = self.s3.with_keys(self.s3.keys)
        source.s3.send = send
        return source


class Successor(Ambry):
    def __init__(self, name, minio, reserve="1MiB", patterns=None):
        super().__init__("--import-reserve", reserve, name=name)
        self.command[2:3] = patterns or minio.patterns
        self.folder = minio.drives()[0] / OWN
        self.variables = dict(zip(("MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"), minio.s3.keys, strict=True))
        self.s3 = self.s3.with_keys(minio.s3.keys)

    def prints(self, code, *flags):
        """Returns the output of a start that ends by itself."""
        done = subprocess.run([*self.command, *flags], env=QUIET | self.variables, capture_output=True, text=True,
                              timeout=patience_seconds())
        assert done.returncode == code, done
        return done.stdout + done.stderr

    def hindrance(self):
        return "".join(line.get("hindrance") or "" for line in self.ask("/imports")["imports"])

    def settle(self):
        """Waits until the import is complete or has problems, and returns these."""
        def is_settled():
            return all(line["job"] and line["job"]["state"] == "found" and line["job"]["kind"] != "import free"
                       for line in self.ask("/imports")["imports"])

        until(is_settled, lambda: f"the import ends: {self.ask('/imports')}", patience_seconds(), pause=0.5)
        return [line for line in self.ask("/jobs")["findings"] if line.startswith("problem: ")]

    def free(self, *flags):
        return self.ctl("import", "free", "--yes", "--json", *flags)
