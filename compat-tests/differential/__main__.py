"""Runs every case against MinIO and against Ambry, and prints one line for each.

    differential AMBRY [MODULE[:WORD]]...

A step passes if both outcomes are equal, or if it names a row of the table of differences in docs/minio.md and Ambry's
outcome is the one that the step states. Call it in new namespaces for network, mounts and host name.
"""
import importlib
import re
import subprocess
import sys
import tempfile
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from steps import Step, cases
from stores import Program

MODULES = ["verbs", "documents", "admin", "client", "sessions", "anonymous", "browser", "starts"]
MANUAL = Path(__file__).resolve().parents[2] / "docs" / "minio.md"


def rows_of_manual():
    table = MANUAL.read_text(encoding="utf-8").split("## Differences")[1].split("\n## ")[0]
    return set(re.findall(r"^\| \*\*(.+?)\*\*", table, re.MULTILINE))


def steps_of(case, program):
    try:
        return list(case(program))
    except Exception:
        return [Step(f"the case failed on {program.name}", traceback.format_exc(limit=-3))]


def faults_of(theirs, ours, rows):
    if [step.label for step in theirs] != [step.label for step in ours]:
        yield f"the steps differ: MinIO ends with {theirs[-1]}, Ambry with {ours[-1]}"
        return
    for their, our in zip(theirs, ours, strict=True):
        both = f"{our.label}\n      MinIO: {their.outcome}\n      Ambry: {our.outcome}"
        if our.row is None:
            if their.outcome != our.outcome or (our.expected or "") not in our.outcome:
                yield both
        elif our.row not in rows:
            yield f"{both}\n      the manual has no row '{our.row}'"
        elif their.outcome == our.outcome or our.expected not in our.outcome:
            yield f"{both}\n      '{our.row}' is a difference, with '{our.expected}' from Ambry"


def report(name, faults):
    print(f"{'not ok' if faults else 'ok'} {name}", *faults, sep="\n    ", flush=True)


def compare(module, word, programs, rows, used):
    importlib.import_module(module)
    # Starts share the default ports. In the other modules each program keeps one server.
    with ThreadPoolExecutor(1 if module == "starts" else 2) as pool:
        for name, case in cases(module):
            if word in name:
                theirs, ours = pool.map(steps_of, [case, case], programs)
                used.update(step.row for step in ours)
                report(f"{module}: {name}", list(faults_of(theirs, ours, rows)))


def main(ambry, *wanted):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    rows, used = rows_of_manual(), set()
    with tempfile.TemporaryDirectory() as scratch:
        programs = [Program("MinIO", "minio", scratch, 19100), Program("Ambry", ambry, scratch, 19200)]
        for module, _, word in (choice.partition(":") for choice in wanted or MODULES):
            try:
                compare(module, word, programs, rows, used)
            finally:
                for program in programs:
                    program.stop()
    if not wanted:
        report("every row of the table of differences has a case", sorted(rows - used))


main(*sys.argv[1:])
