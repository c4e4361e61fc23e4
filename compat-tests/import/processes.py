"""Server processes on held ports of the loopback. All of them end with this program."""

import atexit
import os
import subprocess
import time
from pathlib import Path

from client import NO_ANSWER
from ports import hold_port

# No program looks for updates, and none reads the settings of the person at the keyboard.
QUIET = {"MINIO_UPDATE": "off", "MC_UPDATE": "off", "MC_DISABLE_PAGER": "1", "HOME": os.getcwd()} | {
    name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")
}


def until(condition, what, seconds=120, pause=0.1):
    end = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < end, f"waited {seconds} s until {what() if callable(what) else what}"
        time.sleep(pause)
    return result


def run(*command, variables=None):
    done = subprocess.run(command, env=QUIET | (variables or {}), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, f"{' '.join(map(str, command))}: {done.stdout[-500:]} {done.stderr[-500:]}"
    return done.stdout


class Server:
    """Has the folder `name` and the log `name.log`. A subclass sets `command` and `s3`, and may set `variables`."""

    def __init__(self, name):
        self.name, self.folder, self.log = name, Path(name).resolve(), Path(f"{name}.log")
        self.folder.mkdir()
        self.port = hold_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.command, self.variables, self.s3, self.process = [], {}, None, None
        atexit.register(self.kill)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.kill()

    def start(self):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.command, env=QUIET | self.variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        until(self.answers, f"{self.name} is ready")
        return self

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None

    def assert_alive(self):
        assert self.process and self.process.poll() is None, f"{self.name} ended: {self.log.read_text()[-1000:]}"

    def is_ready(self):
        return self.s3.send("GET").ok

    def answers(self):
        self.assert_alive()
        try:
            return self.is_ready()
        except NO_ANSWER:
            return False
