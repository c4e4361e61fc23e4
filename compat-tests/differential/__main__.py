"""Runs every case against MinIO and against Ambry, and prints one line for each.

    differential AMBRY [MODULE[:WORD]]...

A step passes if both outcomes are equal, or if it names a row of docs/minio.md's differences or of docs/minio-extensions.md
and Ambry's outcome is the one that the step states. MODULE@cluster runs a module on clusters of four processes.
Call it in new namespaces for network, mounts and host name.
"""
import importlib
import subprocess
import sys
import tempfile
import traceback
from concurrent.futures import ThreadPoolExecutor

import variations
from manual import DIFFERENCES, EXTENSIONS
from steps import Step, cases
from stores import Program

MODULES = ["service", "service@cluster"]
MODULES += ["verbs", "documents", "admin", "client", "sessions", "anonymous", "browser", "starts"]
MODULES += ["events", "events@cluster"]
MODULES += ["metrics", "openid"]
MODULES += ["directory", "variations", "proxied"]
MODULES += ["flags", "options", "extensions", "extensions@cluster"]
MODULES += ["replicate", "replicate@cluster"]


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


def check_rows():
    """Needs no server, because the cases declare their rows."""
    covered = set()
    for module in {choice.partition("@")[0] for choice in MODULES}:
        importlib.import_module(module)
        covered.update(row for _, case in cases(module) for row in getattr(case, "rows", ()))
    report("every row of the table of extensions has a case", sorted(EXTENSIONS.keys() - covered))
    report("every extension with a case has a row", sorted(covered - EXTENSIONS.keys()))


def compare(choice, word, programs, rows, used):
    module, _, shape = choice.partition("@")
    for program in programs:
        program.machines = {"": 1, "cluster": 4}[shape]
    importlib.import_module(module)
    if module == "variations":
        summary, faults = variations.compare(programs, rows, used)
        report(f"{choice}: {summary}", faults)
    # Starts share the default ports. In the other modules each program keeps one server.
    with ThreadPoolExecutor(1 if module == "starts" else 2) as pool:
        for name, case in cases(module):
            if word in name:
                theirs, ours = pool.map(steps_of, [case, case], programs)
                used.update(step.row for step in ours)
                report(f"{choice}: {name}", list(faults_of(theirs, ours, rows)))


def main(ambry, *wanted):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    rows, used = DIFFERENCES | EXTENSIONS, set()
    with tempfile.TemporaryDirectory() as scratch:
        programs = [Program("MinIO", "minio", scratch, 19100), Program("Ambry", ambry, scratch, 19200)]
        for module, _, word in (choice.partition(":") for choice in wanted or MODULES):
            try:
                compare(module, word, programs, rows, used)
            finally:
                for program in programs:
                    program.stop()
    if not wanted:
        report("every row of the table of differences has a case", sorted(DIFFERENCES.keys() - used))
    if not wanted or "flags" in wanted:
        check_rows()


main(*sys.argv[1:])
