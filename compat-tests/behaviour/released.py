"""The releases, as CI names them."""

import os
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Oldest first.
COMMITS = {f"0.{minor}.0": commit for minor, commit in re.findall(r"\bRELEASE_(\d+)=([0-9a-f]+)", (ROOT / ".ci/checks.sh").read_text())}


def programs_of(release):
    variable = f"AMBRY_RELEASE_{release.split('.')[1]}"
    if not os.path.isfile(f"{os.environ.get(variable)}/ambry"):
        raise SystemExit(f"{variable} must be the absolute path of the programs of {release}; see docs/testing.md")
    return f"{os.environ[variable]}/ambry", f"{os.environ[variable]}/ambryctl"


def choose(variable, known, default):
    """The words of a variable, which must be known."""
    chosen = os.environ.get(variable, "").split() or list(default)
    if not set(chosen) <= set(known):
        raise SystemExit(f"{variable} selects from: {' '.join(known)}")
    return chosen
