"""Every flag in the help of MinIO's client is in the table of extensions, or is declared here."""
import re
import subprocess
import tempfile
from functools import cache

from launcher import QUIET
from manual import EXTENSIONS
from options import LINES
from steps import Step, case
from verbs import OF_DRIVES, OF_THE_VENDOR, lines

# These change no request, or only choose among requests that are sent without them. "…" is every flag below a verb.
CLIENT_SIDE = """
    anonymous --recursive
    cp --older-than --newer-than --max-workers
    du --depth --recursive
    find --exec --ignore --name --newer-than --older-than --path --print --regex --larger --smaller --maxdepth
    head --lines
    ls --summarize
    mirror --dry-run --exclude --exclude-bucket --older-than --newer-than --monitoring-address --retry --summary
    mirror --skip-errors --max-workers
    mv --older-than --newer-than
    ping --count --error-count --exit --interval
    rb --dangerous
    rm --dangerous --dry-run --stdin --older-than --newer-than
    tree --files --depth
    undo --dry-run

    ilm rule list --expiry --transition

    event add --ignore-existing

    replicate list --status
    admin policy info --policy-file
"""

# These send only what Amazon S3 defines, like those in the lines that options.py runs.
PLAIN_S3 = """
"""


def help_of(verb):
    with tempfile.TemporaryDirectory() as home:
        return subprocess.run(["mc", *verb.split(), "--help"], env=QUIET | {"HOME": home}, capture_output=True, text=True,
                              check=False).stdout


def flags_in(text):
    return set(re.findall(r"^  (?:-\w(?: value)?, )?(--[\w-]+)", text, re.MULTILINE))


@cache
def flags_below(verb=""):
    """Maps each verb to its flags."""
    text = help_of(verb)
    found = {verb: flags_in(text)}
    if section := re.search(r"^COMMANDS:\n(.*?)\n\s*\n", text, re.DOTALL | re.MULTILINE):
        for word in re.findall(r"^  (?!help)([\w-]+)", section[1], re.MULTILINE):
            if (below := f"{verb} {word}".strip()) not in OF_DRIVES | OF_THE_VENDOR:
                found |= flags_below(below)
    return found


@case
def no_flag_is_left_out(_):
    declared = [*lines(CLIENT_SIDE), *lines(PLAIN_S3), *LINES, *re.findall(r"`mc (.+?)`", " ".join(EXTENSIONS.values()))]
    whole = tuple(line.removesuffix("…") for line in declared if line.endswith(" …"))
    for verb, flags in flags_below().items():
        named = {word for line in declared if line.startswith(f"{verb} ") for word in line.split()}
        left = set() if f"{verb} ".startswith(whole) else flags - flags_below()[""] - named
        yield Step(f"the undeclared flags of mc {verb}", str(sorted(left))).gives("[]")
    yield Step("the help is understood", str(sorted(flags_below()["ilm rule add"]))).gives("--expire-days")
