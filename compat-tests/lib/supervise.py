"""
supervise.py FOLDER COMMAND…: runs the command until it exits or a signal arrives. Then it ends every process that the
command started, and removes the folder unless that argument is empty.

As a subreaper this process inherits orphans, so daemons and servers in sessions of their own stay its descendants.
"""

import contextlib
import ctypes
import os
import signal
import subprocess
import sys
import time
from collections import defaultdict
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
# Time for the suites' own handlers, which unmount and remove what they made.
GRACE_SECONDS = 10


def signal_descendants(*numbers):
    children = defaultdict(list)
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, IndexError):
            children[int(Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[1])].append(int(pid))
    waiting = children[os.getpid()]
    while waiting:
        pid = waiting.pop()
        waiting += children[pid]
        for number in numbers:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.kill(pid, number)


def end_descendants():
    signal_descendants(signal.SIGTERM, signal.SIGCONT)
    deadline = time.monotonic() + GRACE_SECONDS
    with contextlib.suppress(ChildProcessError):
        while True:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                time.sleep(0.05)
                if time.monotonic() > deadline:
                    signal_descendants(signal.SIGKILL)


def on_signals(handler):
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, handler)


def interrupt(number, _):
    on_signals(signal.SIG_IGN)
    sys.exit(128 + number)


def supervise(folder, *command):
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1), 0, 0, 0) != 0:
        sys.exit("supervise.py: this system has no subreapers")
    on_signals(interrupt)
    try:
        child = subprocess.Popen(command)
        while True:
            pid, status = os.wait()
            if pid == child.pid:
                return os.waitstatus_to_exitcode(status)
    finally:
        on_signals(signal.SIG_IGN)
        end_descendants()
        if folder:
            subprocess.run(["rm", "-rf", "--one-file-system", folder])


sys.exit(supervise(*sys.argv[1:]))
