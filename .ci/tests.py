#!/usr/bin/env python3
"""Runs `dotnet test` with the given arguments and counts the results from its .trx files.

It prints the slowest classes. The last line is: N passed, N failed, N skipped.
"""

import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

MESSAGE_CHARACTERS_MAX = 800


@dataclass(frozen=True)
class Result:
    test_class: str
    name: str
    outcome: str
    seconds: float
    message: str

    @property
    def is_failed(self):
        return self.outcome not in ("Passed", "NotExecuted")


@dataclass(frozen=True)
class Run:
    results: list
    # A failure that no result explains, such as a crashed test host or a project that did not start.
    is_broken: bool


def to_seconds(duration):
    hours, minutes, seconds = map(float, duration.split(":"))
    return hours * 3600 + minutes * 60 + seconds


def read_results(report):
    classes = {test.get("id"): test.find("{*}TestMethod").get("className") for test in report.iterfind(".//{*}UnitTest")}
    return [
        Result(
            classes[result.get("testId")],
            result.get("testName"),
            result.get("outcome"),
            to_seconds(result.get("duration", "0:0:0")),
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


def run(arguments):
    with tempfile.TemporaryDirectory() as folder:
        command = ["dotnet", "test", *arguments, "--logger", "progress", "--logger", "trx", "--results-directory", folder]
        status = subprocess.run(command, check=False).returncode
        reports = [ElementTree.parse(file) for file in Path(folder).glob("*.trx")]
    results = [result for report in reports for result in read_results(report)]
    is_unexplained = status != 0 and not any(result.is_failed for result in results)
    return Run(results, is_unexplained or any(map(is_incomplete, reports)) or len(reports) < count_projects(arguments[0]))


def count_projects(target):
    return Path(target).read_text(encoding="utf-8").count('.Tests.csproj"') if target.endswith((".sln", ".slnf")) else 1


def print_slowest(results):
    seconds = Counter()
    for result in results:
        seconds[result.test_class] += result.seconds
    print("The slowest classes:")
    for name, total in seconds.most_common(20):
        print(f"  {total:4.0f} s {name}")


def main(arguments):
    tests = run(arguments)
    failed = [result for result in tests.results if result.is_failed]
    skipped = [result for result in tests.results if result.outcome == "NotExecuted"]

    print_slowest(tests.results)
    for result in skipped:
        print(f"skip {result.name}")
    for result in failed:
        print("why", result.message[:MESSAGE_CHARACTERS_MAX])
        print("not ok", result.name)
    is_broken = tests.is_broken or not tests.results
    if is_broken:
        print("not ok the test run did not finish")

    print(f"{len(tests.results) - len(skipped) - len(failed)} passed, {len(failed) + is_broken} failed, {len(skipped)} skipped")
    return 1 if failed or is_broken else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
