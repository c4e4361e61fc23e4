"""Runs the client suites and task pages of earlier releases, unchanged and with their own runners, against today's programs."""

import os
import pwd
import re
import runpy
import shlex
import shutil
import subprocess
from functools import cache
from pathlib import Path

from differences import check_list, judge, report
from released import COMMITS, ROOT, choose

SUITES = "start awscli boto3 lock encryption s3cmd rclone restic objectlock s3fs dotnet awsjs minio miniogo browser mc iam sts terraform"
# The story "tools" packs the source, and so tests no program of today.
STORIES = sorted(path.stem for path in ROOT.glob("compat-tests/pages/story_*.py") if path.stem != "story_tools")
PARTS = [*SUITES.split(), "tutorial", *STORIES]
DOTNET_SUITE = "compat-tests/Ambry.Compat.DotNet"
# The pages use fixed ports, and the first runners could leave processes behind.
ISOLATE = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", *(["--map-root-user"] if os.getuid() else []),
           "sh", "-ec", 'PATH=$PATH:/usr/sbin ip link set lo up; "$@"; exit', "-"]


@cache
def copy_sdk():
    """The suites upload the SDK as a tree of real files, but it now has links in the place of equal ones."""
    folder = re.findall(r"\[(.*)\]", subprocess.check_output(["dotnet", "--list-sdks"], text=True))[-1]
    return shutil.copytree(folder, Path("sdk").resolve())


def extract(release):
    """Today's programs and npm packages take the places where the release expects its own."""
    tree = Path(release).resolve()
    tree.mkdir()
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", COMMITS[release], ":!src", ":!tests", ":!global.json"])
    subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
    library = tree / "compat-tests/lib/check.sh"
    library.write_text(re.sub(r"(?m)^SDK_FOLDER=.*", lambda _: f"SDK_FOLDER={shlex.quote(str(copy_sdk()))}", library.read_text()))
    for place, today in (("src/Ambry.Host/bin/Release/net10.0", Path(os.environ["AMBRY"]).parent),
                         ("tools/ambryctl/bin/Release/net10.0", Path(os.environ["AMBRYCTL"]).parent),
                         ("compat-tests/node/node_modules", ROOT / "compat-tests/node/node_modules")):
        (tree / place).parent.mkdir(parents=True, exist_ok=True)
        (tree / place).symlink_to(today)
    return tree


@cache
def commands_of(tree):
    return runpy.run_path(tree / "compat-tests/pages/commands.py")


@cache
def inputs(tree, part):
    """The texts that decide what a part does: its files, and the commands of its pages. Empty if the release lacks the part."""
    tests = tree / "compat-tests"
    script = tests / ("manual" if part == "tutorial" else f"pages/{part}.py" if part in STORIES else f"suites/{part}.sh")
    if not script.exists():
        return set()
    text = script.read_text()
    if part == "tutorial":
        return {(tree / "docs" / page).read_text() for page in ("tutorial.md", "operations/checklist.md")}
    if part == "dotnet":
        return {path.read_text() for path in (tree / DOTNET_SUITE).glob("*.cs")}
    if part in STORIES:
        pages, commands = re.findall(r'(?:reads\(|page=)"([\w-]+)"', text), commands_of(tree)
        return {text} | {(page, line) for page in pages for line in commands["blocks"](page) + commands["spans"](page)}
    return {text} | {(tests / name).read_text() for name in re.findall(r"\$COMPAT_HERE/((?:suites|node)/[\w-]+\.\w+)", text)}


def run(tree, part):
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("COMPAT_", "AWS_", "AMBRY", "PYTHONPATH"))}
    variables |= {"COMPAT_NO_BUILD": "1", "TMPDIR": os.environ["COMPAT_SCRATCH"], "CHECKPOINT_DISABLE": "1"}
    # The release's client program was written for an earlier .NET.
    variables["DOTNET_ROLL_FORWARD"] = "Major"
    if part == "dotnet":
        subprocess.run(["dotnet", "build", tree / DOTNET_SUITE, "-c", "Release", "-v", "q", "-p:RunAnalyzers=false"], check=True,
                       env=variables | {"HOME": pwd.getpwuid(os.getuid()).pw_dir})
    runner, *words = (["manual", part] if part == "tutorial" else ["manual", "pages", part.removeprefix("story_")] if part in STORIES
                      else ["run", "--suite", part])
    return subprocess.run([*ISOLATE, tree / "compat-tests" / runner, *words], env=variables, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace").stdout


def compare(release, tree, part):
    """Every check passed at its release, so each failure is a difference."""
    output = run(tree, part)
    faults = judge("earlier", release, part, dict(re.findall(r"^not ok (.*)\n((?:    .*\n)*)", output, re.M)))
    counts = re.search(r"^(\d+) passed, (\d+) failed", output, re.M)
    skips = re.findall(r"^skip (.*)", output, re.M)
    for line in skips:
        print(f"skip {part} of {release}: {line}")
    checks = int(counts[1]) + int(counts[2]) if counts else 0
    if checks:
        report(f"{part} of {release}: {checks} checks, {counts[2]} differ", faults)
    elif not (counts and skips):
        report(f"{part} of {release} runs", [f"it ended with:\n{output[-1500:]}"])


def main():
    trees = [*map(extract, COMMITS), ROOT]
    # Today's own suites and pages run in other checks.
    distinct = [(release, part) for at, release in enumerate(COMMITS) for part in PARTS
                if not any(inputs(trees[at], part) <= inputs(later, part) for later in trees[at + 1:])]
    check_list("earlier", distinct)
    for release in choose("COMPAT_RELEASES", COMMITS, reversed(COMMITS)):
        parts = choose("COMPAT_PARTS", PARTS, [part for part in PARTS if (release, part) in distinct])
        print(f"{release}: {' '.join(parts) or 'all parts equal later ones'}")
        for part in parts:
            compare(release, Path(release).resolve(), part)
