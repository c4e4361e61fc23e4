"""The record of a release in its folder: the commit, the inputs, and the result of each step that has begun."""

import fcntl
import json
import os
import threading
from contextlib import contextmanager
from datetime import datetime

from .errors import Refused


class State:
    def __init__(self, folder):
        self.folder, self._file = folder, folder / "state.json"
        self.commit, self.inputs, self.steps = None, {}, {}
        self._changing = threading.Lock()

    def load(self):
        if self._file.exists():
            try:
                saved = json.loads(self._file.read_text(encoding="utf-8"))
                self.commit, self.inputs, self.steps = saved["commit"], saved["inputs"], saved["steps"]
            except (ValueError, KeyError) as fault:
                raise Refused(f"{self._file} is damaged ({fault!r}). Delete its folder to begin anew.") from fault

    @contextmanager
    def locked(self):
        self.folder.mkdir(parents=True, exist_ok=True)
        with open(self.folder / "lock", "w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise Refused(f"Another call works in {self.folder}.") from None
            self.load()
            yield

    def has_passed(self, name):
        return self.steps.get(name, {}).get("result") == "passed"

    def record(self, name, result, seconds=0):
        with self._changing:
            self.steps[name] = {"result": result, "commit": self.commit, "date": f"{datetime.now():%F %R}", "seconds": round(seconds)}
            self._save()

    def keep(self, name, commit, date):
        """Takes a step as passed elsewhere. The next change saves that."""
        self.steps[name] = {"result": "passed", "commit": commit, "date": date, "seconds": 0}

    def forget(self, names):
        with self._changing:
            for name in names:
                self.steps.pop(name, None)
            self._save()

    def _save(self):
        new = self._file.with_suffix(".new")
        with new.open("w", encoding="utf-8") as file:
            json.dump({"commit": self.commit, "inputs": self.inputs, "steps": self.steps}, file, indent=1)
            file.flush()
            os.fsync(file.fileno())
        new.replace(self._file)
