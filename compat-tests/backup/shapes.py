"""Stores of each shape, and the manual's commands against them."""

import os
import re
import shlex
import shutil
from pathlib import Path

from client import Client
from commands import find
from launcher import Launcher
from ports import hold_machine
from stores import FLAGS, Store
from target import Ambry, Command

MANUAL_URL = "https://s3.example.com/vault/store1"


class Machine(Ambry):
    """Has its own root keys. `folder` is the first of its disks."""

    def __init__(self, name, keys, disks):
        super().__init__(*FLAGS, "--segment-size", "8MiB", name=name)
        self.home, self.port = self.folder, hold_machine()
        self.url = f"http://127.0.0.1:{self.port}"
        self.command[self.command.index("--address") + 1] = f"127.0.0.1:{self.port}"
        self.variables = {"MINIO_ROOT_USER": keys[0], "MINIO_ROOT_PASSWORD": keys[1], "AMBRY_BACKUP_FOLDERS": os.getcwd()}
        self.s3, self.folders = Client(self.url, keys), [self.home / f"d{number}" for number in range(1, disks + 1)]
        for folder in self.folders:
            folder.mkdir()
        self.folder = self.folders[0]

    def serve(self, *places):
        self.command[2:3] = places
        return self


class Shape(Store):
    """`kind` is "disk", "set" (four disks with a code) or "cluster" (three machines)."""

    def __init__(self, kind, name):
        keys = (f"root-of-{name}", f"the-password-of-{name}")
        self.kind = kind
        count = 3 if kind == "cluster" else 1
        self.machines = [Machine(f"{name}{number}", keys, 4 if kind == "set" else 1) for number in range(count)]
        for machine in self.machines:
            machine.serve(*(f"{one.url}{one.folder}" for one in self.machines) if kind == "cluster" else machine.folders)
        for machine in self.machines[1:]:
            Launcher.start(machine)
        super().__init__(self.machines[0])
        for machine in self.machines[1:]:
            machine.wait_for(machine.answers)
        if kind == "set":
            assert re.search(r"\d\+\d", shown := self.server.ctl("cluster", "show").exits(0).output()), shown

    def type(self, part, place, swap=None, add=""):
        """Starts the command of backup.md that contains `part`, for the backups in `place`."""
        words = shlex.split(f"{place.fill(find('backup', part), swap)} {add}")
        return self.server.ctl(*words[1:])

    def destroy(self):
        for machine in self.machines:
            machine.kill()
            shutil.rmtree(machine.home)


class Place:
    """A prefix at MinIO with its own key file."""

    def __init__(self, minio, name):
        self.minio, self.url, self.key = minio, f"{minio.url}/vault/{name}", Path(f"{name}.key").resolve()
        Path("vault.secret").write_text(minio.s3.keys[1])

    def fill(self, command, swap=None):
        swap = {MANUAL_URL: self.url, "backup.key": f"{self.key}", "KEY": self.minio.s3.keys[0], "FILE": "vault.secret"} | (swap or {})
        return re.sub("|".join(map(re.escape, swap)), lambda found: swap[found[0]], command)

    def drill(self):
        return Command(os.environ["AMBRY"], *shlex.split(self.fill(find("backup", "ambry backup drill")))[1:])
