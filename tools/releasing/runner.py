"""Runs steps in their order, and records them. A step is unfinished from its start until it has passed."""

import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass

from . import checkout
from .errors import Failed, Refused

SHOWN_LINES = 25


@dataclass(frozen=True)
class Step:
    """
    `action` takes a `Log`. A measurement, which is a check or a benchmark, stands by itself. Every other step is made from those
    before it, and so is repeated after them.
    """

    name: str
    action: Callable
    needs: tuple = ()
    is_measurement: bool = False
    survives_mend: bool = False
    runs_always: bool = False
    may_share: bool = False


class Children:
    """The commands that run now. Thread safe."""

    def __init__(self):
        self._lock, self._running, self._has_ended = threading.Lock(), set(), False

    def run(self, words, **options):
        """Returns the exit code. After `end`, no result counts."""
        with self._lock:
            if self._has_ended:
                raise SystemExit
            # setpriv ends the command also if this process is killed.
            child = subprocess.Popen(["setpriv", "--pdeathsig", "TERM", *words], start_new_session=True, **options)
            self._running.add(child)
        code = child.wait()
        with self._lock:
            self._running.remove(child)
            self._terminate(child)
            if self._has_ended:
                raise SystemExit
        return code

    def end(self):
        with self._lock:
            self._has_ended = True
            for child in self._running:
                self._terminate(child)

    @staticmethod
    def _terminate(child):
        with suppress(ProcessLookupError):
            os.killpg(child.pid, signal.SIGTERM)


class Log:
    """Runs the commands of one step, and keeps their output."""

    def __init__(self, file, children):
        self._file, self._children = file, children

    def run(self, *command, **variables):
        words = list(map(str, command))
        print("$", *words, file=self._file, flush=True)
        # Variables of the tests could narrow a check, or give it other programs.
        environment = {name: value for name, value in os.environ.items()
                       if name == "AMBRY_CI_PROGRAMS" or not name.startswith(("AMBRY_", "COMPAT_", "RELEASE_", "DEBFULLNAME", "DEBEMAIL"))}
        environment |= {"DOTNET_CLI_TELEMETRY_OPTOUT": "1", "MSBUILDDISABLENODEREUSE": "1"}
        environment |= {name: str(value) for name, value in variables.items()}
        code = self._children.run(words, stdin=subprocess.DEVNULL, stdout=self._file, stderr=self._file, env=environment)
        if code:
            raise Failed(f"{words[0]} ended with {f'signal {-code}' if code < 0 else code}")


def forget(outdated, steps, state):
    """Also forgets all that was made from these steps."""
    first = min(map(steps.index, outdated), default=len(steps))
    state.forget(step.name for step in [*outdated, *(later for later in steps[first:] if not later.is_measurement)])


def require_commit(state):
    if checkout.clean_commit() != state.commit:
        raise Refused("HEAD has moved during the release.")


def attempt(step, state, children):
    path = state.folder / "logs" / f"{step.name.replace(':', '-')}.log"
    path.parent.mkdir(exist_ok=True)
    began = time.monotonic()
    state.record(step.name, "unfinished")
    try:
        with path.open("w", encoding="utf-8") as file:
            step.action(Log(file, children))
        require_commit(state)
    except (Failed, Refused, OSError) as fault:
        state.record(step.name, "failed", time.monotonic() - began)
        end = path.read_text(encoding="utf-8", errors="replace").splitlines()[-SHOWN_LINES:]
        print(*(f"    {line}" for line in end), f"{step.name} has FAILED: {fault}", f"Its output is in {path}.", sep="\n")
        return False
    # The step's files must be on the disk before the record is.
    subprocess.run(["sync", "--file-system", state.folder], check=True)
    state.record(step.name, "passed", time.monotonic() - began)
    return True


def run(chosen, steps, state, keeps_going, jobs):
    """Returns the exit code. The steps that may share the machine come first, and need no others."""
    failed, refusals, children = [], [], Children()

    def take(step):
        try:
            if not (refusals or state.has_passed(step.name) or (failed and not keeps_going)):
                begin(step)
        except Refused as refusal:
            refusals.append(refusal)

    def begin(step):
        if lacking := [name for name in step.needs if not state.has_passed(name)]:
            if failed:
                return
            raise Refused(f"{step.name} needs these steps first: {', '.join(lacking)}.")
        require_commit(state)
        forget([step], steps, state)
        print(f"{time.strftime('%T')} [{steps.index(step) + 1}/{len(steps)}] {step.name}")
        if not attempt(step, state, children):
            failed.append(step.name)

    for is_shared, threads in ((True, jobs), (False, 1)):
        pool = ThreadPoolExecutor(threads)
        try:
            for call in [pool.submit(take, step) for step in chosen if step.may_share == is_shared]:
                # Python handles a signal only in this thread, which another thread's signal does not wake.
                while not wait([call], timeout=0.2).done:
                    pass
                call.result()
        except BaseException:
            pool.shutdown(wait=False, cancel_futures=True)
            children.end()
            raise
        finally:
            pool.shutdown()
    if refusals:
        raise refusals[0]
    if failed:
        print(f"Failed: {', '.join(failed)}. The next call resumes there.")
        return 1
    return count_left(steps, state)


def count_left(steps, state):
    left = [step.name for step in steps if not state.has_passed(step.name)]
    print(f"{len(steps) - len(left)} of {len(steps)} steps have passed." + (f" The next is {left[0]}." if left else ""))
    return 3 if left else 0


def show(version, steps, state):
    kind = "TRIAL of" if state.inputs.get("is_trial") else "Release"
    print(f"{kind} {version},", f"commit {state.commit[:8]}" if state.commit else "not begun")
    for step in steps:
        one = state.steps.get(step.name)
        print(f"{step.name:20}", f"{one['result']:11} {one['commit'][:8]}  {one['date']:16} {one['seconds'] / 60:6.1f} min" if one else "-")
    return count_left(steps, state)
