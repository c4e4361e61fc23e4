"""The working tree that is released."""

import re
import subprocess
from pathlib import Path

from .errors import Refused

ROOT = Path(__file__).resolve().parents[2]


def git(*words):
    done = subprocess.run(["git", "-C", ROOT, *words], capture_output=True, text=True)
    if done.returncode:
        raise Refused(f"git {words[0]}: {done.stderr.strip()}")
    return done.stdout.rstrip()


def read_version():
    return re.search(r"<Version>(.+)</Version>", (ROOT / "Directory.Build.props").read_text(encoding="utf-8"))[1]


def clean_commit():
    if changes := git("status", "--porcelain", "--untracked-files=normal"):
        raise Refused(f"The working tree differs from its commit:\n{changes}")
    if git("rev-parse", "--is-shallow-repository") == "true":
        raise Refused("The checks build earlier releases from the history. Run git fetch --unshallow.")
    return git("rev-parse", "HEAD")


def is_ancestor(earlier, later):
    return subprocess.run(["git", "-C", ROOT, "merge-base", "--is-ancestor", earlier, later], capture_output=True).returncode == 0


def has_changelog(version):
    return f"\n## [{version}]" in (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
