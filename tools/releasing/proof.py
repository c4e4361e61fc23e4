"""The table of docs/proof.md."""

import re
from typing import NamedTuple

HEADER = "| Check | Step | Suites | Result | Commit | Date |\n|---|---|---|---|---|---|\n"
TABLE = re.compile(r"\*\*\d+ of \d+ checks have passed\.\*\*\n\n" + re.escape(HEADER) + r"((?:\|.*\n)*)")


class Row(NamedTuple):
    check: str
    step: str
    suites: str
    result: str
    commit: str
    date: str

    @property
    def has_passed(self):
        return re.fullmatch(r"[1-9]\d* passed(, \d+ skipped)?", self.result) is not None


def read_rows(table):
    """`table` is a match of TABLE."""
    return [Row(*map(str.strip, line.split("|")[1:-1])) for line in table[1].splitlines()]
