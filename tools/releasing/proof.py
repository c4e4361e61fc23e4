"""The table of docs/proof.md."""

import re
from typing import NamedTuple

from . import checkout
from .errors import Refused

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


def find_passed(since):
    """The last row of each check whose steps have all passed, with clean commits from `since` to HEAD."""
    if not checkout.is_ancestor(since, "HEAD"):
        raise Refused(f"'{since}' is no commit that HEAD contains.")
    if not (table := TABLE.search((checkout.ROOT / "docs/proof.md").read_text(encoding="utf-8"))):
        raise Refused("docs/proof.md has no table of checks.")
    rows = read_rows(table)
    commits = {commit for commit in {row.commit for row in rows}
               if checkout.is_ancestor(since, commit) and checkout.is_ancestor(commit, "HEAD")}
    unproven = {row.check for row in rows if not (row.has_passed and row.commit in commits)}
    return {row.check: row for row in rows if row.check not in unproven}
