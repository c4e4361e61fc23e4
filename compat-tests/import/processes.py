"""Server processes on held ports of the loopback. All of them end with this program."""

import atexit
import subprocess
from pathlib import Path

from client import NO_ANSWER
from launcher import QUIET, Launcher
from ports import hold_port


def run(*command, variables=None):
    done = subprocess.run(command, env=QUIET | (variables or {}), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, f"{' '.join(map(str, command))}: {done.stdout[-500:]} {done.stderr[-500:]}"
    return done.stdout


class Server(Launcher):
    """Has the folder `name` and the log `name.log`. A subclass sets `command` and `s3`, and may set `variables`."""

    environment, pause = QUIET, 0.1

    def __init__(self, name):
        super().__init__(name)
        self.folder, self.port, self.s3 = Path(name).resolve(), hold_port(), None
        self.folder.mkdir()
        self.url = f"http://127.0.0.1:{self.port}"
        atexit.register(self.kill)

    def __enter__(self):
        return self.start()

    def start(self):
        return super().start().wait_for(self.answers, pause=self.pause)

    def is_ready(self):
        return self.s3.send("GET").ok

    def answers(self):
        self.assert_alive()
        try:
            return self.is_ready()
        except NO_ANSWER:
            return False
