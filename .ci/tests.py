#!/usr/bin/env python3
"""Runs `dotnet test` with the given arguments and counts the results from its .trx files.

A failed test with the trait Clock=Real runs once more, alone, and is printed as flaky if it passes then. Every other
failure stands. The last line is: N passed, N failed, N skipped.
"""

import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

# More failures than these are no accident of timing.
SECOND_RUNS_MAX = 3
MESSAGE_CHARACTERS_MAX = 800


@dataclass(frozen=True)
class Result:
    method: str
    name: str
    outcome: str
    duration: str
    message: str

    @property
    def is_failed(self):
        return self.outcome not in ("Passed", "NotExecuted")


@dataclass(frozen=True)
class Run:
    results: list
    # A failure that no result explains, such as a crashed test host or a project that did not start.
    is_broken: bool


def read_results(report):
    methods = {}
    for test in report.iterfind(".//{*}UnitTest"):
        method = test.find("{*}TestMethod")
        methods[test.get("id")] = f"{method.get('className')}.{method.get('name').split('(')[0]}"
    return [
        Result(
            methods[result.get("testId")],
            result.get("testName"),
            result.get("outcome"),
            result.get("duration", ""),
            " ".join(result.findtext(".//{*}ErrorInfo/{*}Message", "").split()),
        )
        for result in report.iterfind(".//{*}UnitTestResult")
    ]


def is_incomplete(report):
    """xunit also reports each failed test as an error of the run, with its own prefix."""
    errors = [info.findtext("{*}Text", "") for info in report.iterfind(".//{*}RunInfo[@outcome='Error']")]
    if any(not error.rstrip().endswith("[FAIL]") for error in errors):
        return True
    is_red = report.find("{*}ResultSummary").get("outcome") != "Completed"
    return is_red and not any(result.is_failed for result in read_results(report))


def run(arguments, *more):
    with tempfile.TemporaryDirectory() as folder:
        command = ["dotnet", "test", *arguments, "--logger", "progress", "--logger", "trx", "--results-directory", folder, *more]
        status = subprocess.run(command, check=False).returncode
        reports = [ElementTree.parse(file) for file in Path(folder).glob("*.trx")]
    results = [result for report in reports for result in read_results(report)]
    is_unexplained = status != 0 and not any(result.is_failed for result in results)
    return Run(results, is_unexplained or any(map(is_incomplete, reports)) or len(reports) < count_projects(arguments[0]))


def count_projects(target):
    return Path(target).read_text(encoding="utf-8").count('.Tests.csproj"') if target.endswith(".sln") else 1


def find_flaky(arguments, methods):
    """The methods that carry the trait and pass now. A method without the trait does not run, and so is not returned."""
    if not 0 < len(methods) <= SECOND_RUNS_MAX:
        return set()
    print("Those of the failed tests that depend on real time run once more.", flush=True)
    names = "|".join(f"FullyQualifiedName={method}" for method in sorted(methods))
    second = run(arguments, "--filter", f"Clock=Real&({names})")
    passed = {result.method for result in second.results if result.outcome == "Passed"}
    return set() if second.is_broken else passed - {result.method for result in second.results if result.outcome != "Passed"}


def main(arguments):
    first = run(arguments)
    failed = [result for result in first.results if result.is_failed]
    skipped = [result for result in first.results if result.outcome == "NotExecuted"]
    flaky = find_flaky(arguments, {result.method for result in failed})

    print("The slowest:")
    for result in sorted(first.results, key=lambda result: result.duration, reverse=True)[:10]:
        print(f"  {result.duration[:10]} {result.name}")
    for result in skipped:
        print(f"skip {result.name}")
    for result in failed:
        print("why", result.message[:MESSAGE_CHARACTERS_MAX])
        print("flaky" if result.method in flaky else "not ok", result.name)
    is_broken = first.is_broken or not first.results
    if is_broken:
        print("not ok the test run did not finish")

    standing = sum(result.method not in flaky for result in failed)
    print(f"{len(first.results) - len(skipped) - standing} passed, {standing + is_broken} failed, {len(skipped)} skipped")
    return 1 if standing or is_broken else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
