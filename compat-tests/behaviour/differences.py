"""Judges what differs from an earlier release by the list in differences.toml."""

from pathlib import Path

import tomllib

LIST = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())


def report(name, faults):
    print(f"not ok {name}" if faults else f"ok {name}", *(f"    {line}" for fault in faults for line in fault.splitlines()), sep="\n")


def judge(suite, release, part, found):
    """Returns the faults. `found` has each difference of this part as a line, with details for the reader."""
    entries = [entry for entry in LIST.get(suite, []) if release in entry["releases"] and entry["part"] == part]
    listed = {line for entry in entries for line in entry["lines"] if line in found or not entry.get("sometimes")}
    return ([f"not listed: {line}\n{details}" for line, details in found.items() if line not in listed]
            + [f"listed, but not found: {line}" for line in sorted(listed - found.keys())])


def check_list(suite, parts):
    """`parts` has every pair of a release and a part that the long form compares. No run would judge another entry."""
    report(f"each listed difference of {suite} has a reason and is compared", [
        f"{entry['part']} of {release}" for entry in LIST.get(suite, []) for release in entry["releases"]
        if (release, entry["part"]) not in parts or not entry["reason"].strip()])
