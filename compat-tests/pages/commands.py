"""Finds the commands of the manual's task pages: in code blocks, and in the code spans of sentences and tables."""

import re
import shlex
import textwrap
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# Every other page is a task page, also a new one.
REFERENCES = """README admin-api alerts architecture commands configuration console-development findings formats glossary limits
    metrics minio-extensions performance proof s3-compatibility testing""".split()
PAGES = {path.stem: path for folder in ("docs", "docs/operations") for path in sorted((ROOT / folder).glob("*.md"))
         if path.stem not in REFERENCES}

PROGRAMS = ("ambry|ambryctl|apt|aws|chmod|chown|ctr|curl|docker|dotnet|hdparm|helm|kubectl|mc|openssl|promtool|ss|systemctl|tar"
            "|tools/[a-z-]+")
# Sentences leave out "ambryctl" before these. `cluster map` is the name of a worker.
VERBS = "cluster(?! map)|credential|import|kms|mapping|quota|scan|session|site|target|undo"


def _is_whole(command):
    try:
        shlex.split(command, comments=True)
        return True
    except ValueError:
        return False


def _split(block):
    """A block of JSON, settings or output has no commands. In a block with the prompt "$", the other lines are output."""
    lines = textwrap.dedent(block).splitlines()
    if lines[0].startswith("$ "):
        lines = [line[2:] for line in lines if line.startswith("$ ")]
    elif not re.match(r"[A-Z0-9_]+=|[a-z./][\w./-]*([ (=]|$)", lines[0]) or lines[0].endswith(" {"):
        return
    command = ""
    for line in filter(None, lines):
        command += line
        if _is_whole(command):
            yield re.sub(r" +# .*$", "", command)
            command = ""
        else:
            command += "\n"
    assert not command, f"a quote is not closed: {command}"


@cache
def blocks(page):
    text = PAGES[page].read_text()
    fenced = re.findall(r"^ *```(\w*)\n(.*?)^ *```", text, re.M | re.S)
    indented = re.findall(r"(?<=\n\n)(?: {4}.*\n)+", re.sub(r"```.*?```", "", text, flags=re.S))
    found = indented + [block for language, block in fenced if language in ("", "sh", "bash", "shell", "console")]
    return list(dict.fromkeys(command for block in found for command in _split(block)))


@cache
def spans(page):
    text = re.sub(r"```.*?```", "", PAGES[page].read_text(), flags=re.S)
    found = [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", text)]
    # The first column of a table may continue the command in its heading.
    for start, rows in re.findall(r"^\| `(ambryctl [a-z ]+)` \|.*\n\|-.*\n((?:\|.*\n)+)", text, re.M):
        ends = [end for row in rows.splitlines() for end in re.findall(r"`([^`]+)`", row.split("|")[1])]
        found = [span for span in found if span not in ends] + [f"{start} {end}" for end in ends]
    found = [f"ambryctl {span}" if re.match(f"({VERBS}) ", span) else span for span in found]
    return [span for span in dict.fromkeys(found) if re.match(f"({PROGRAMS}) ", span) and span not in blocks(page)]


def find(page, part):
    """The one command that contains `part`; "$" stands for a command's end. Blocks come before spans."""
    for commands in (blocks(page), spans(page)):
        if found := [command for command in commands if part in command + "$"]:
            break
    if len(found) != 1:
        raise LookupError(f"{page}.md has {len(found)} commands with {part!r}")
    return found[0]


def sample(page, language):
    """The page's first fenced block in a language."""
    return re.search(rf"```{language}\n(.*?)```", PAGES[page].read_text(), re.S)[1]
