"""Starts, awaits, stops and kills the server processes of all suites. Their ports come from ports.py."""

import contextlib
import os
import signal
import subprocess
import time
from pathlib import Path

# No program looks for updates, and none reads the settings of the person at the keyboard.
QUIET = {"MINIO_UPDATE": "off", "MC_UPDATE": "off", "MC_DISABLE_PAGER": "1", "HOME": os.getcwd()} | {
    name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")
}


def until(condition, what, seconds=120, pause=0.1):
    """Returns the condition's first true result. `what` is a text, or a function that makes one after the time is up."""
    end = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < end, f"waited {seconds} s until {what() if callable(what) else what}"
        time.sleep(pause)
    return result


class Launcher:
    """
    Runs `command`, again after each stop or kill, and appends its output to `log`. `variables` are added to `environment`.
    A program with several processes needs `has_group`, so that a kill ends all of them.
    """

    environment, directory, has_group = os.environ, None, False

    def __init__(self, name, command=(), log=None, variables=None):
        self.name, self.command, self.variables = name, list(command), variables or {}
        self.log, self._log_start = Path(log or f"{name}.log"), 0
        self.process = None

    def __enter__(self):
        return self if self.process else self.start()

    def __exit__(self, *_):
        self.kill()

    def start(self):
        with self.log.open("ab") as log:
            self._log_start = log.tell()
            self.process = subprocess.Popen(self.command, env=self.environment | self.variables, cwd=self.directory,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=self.has_group)
        return self

    def last_words(self):
        """The end of the log since the last start."""
        return self.log.read_bytes()[self._log_start:][-1500:].decode(errors="replace")

    def is_alive(self):
        return self.process is not None and self.process.poll() is None

    def assert_alive(self):
        assert self.is_alive(), f"{self.name} ended with {self.process and self.process.returncode}: {self.last_words()}"

    def reaches(self, condition, what="is ready", **limits):
        """Waits for the condition. False if the process ends first."""
        outcome = until(lambda: "reached" if condition() else not self.is_alive(),
                        lambda: f"{self.name} {what}: {self.last_words()}", **limits)
        return outcome == "reached"

    def wait_for(self, condition, what="is ready", **limits):
        if not self.reaches(condition, what, **limits):
            self.assert_alive()
        return self

    def stop(self, number=signal.SIGTERM, whole_group=False):
        """Returns the exit code."""
        if self.is_alive():
            (os.killpg if whole_group else os.kill)(self.process.pid, number)
        return self.process.wait(120)

    def kill(self):
        if self.process:
            if self.has_group:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(self.process.pid, signal.SIGKILL)
            self.process.kill()
            self.process.wait()
            self.process = None
