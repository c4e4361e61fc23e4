"""What only Windows has: its paths, its ACLs, its open files and PowerShell."""

import os
import re
import shlex
import subprocess
import textwrap
from pathlib import Path

from checks import refused
from lifetime import LISTEN, await_sync, back_up, compare
from machines import KEYS
from written import BUCKET, Ledger

PAGE = Path(__file__).parents[2] / "docs/tutorial-powershell.md"


def run_powershell(wine, installed, script):
    """PowerShell and the aws CLI are Linux's. They see Wine's drive as C:, and `ambryctl` is the Windows program."""
    shims = Path("shims").resolve()
    shims.mkdir(exist_ok=True)
    variables = shlex.join(f"{name}={value}" for name, value in wine.variables.items())
    for name, command in {"ambryctl": f"env {variables} {shlex.join(wine.command('ambryctl'))}", "curl.exe": "curl"}.items():
        (shims / name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        (shims / name).chmod(0o755)
    Path("script.ps1").write_text(f"""
        $ErrorActionPreference = 'Stop'
        New-PSDrive -Name C -PSProvider FileSystem -Root '{wine.drive}' | Out-Null
        function Expect($outcome, $text, $command) {{
            $said = (. $command 2>&1) -join "`n"
            if (($LASTEXITCODE -eq 0) -ne ($outcome -eq 'prints') -or -not $said.Contains($text)) {{ throw "$command : $said" }}
        }}\n""" + script)
    environment = {name: value for name, value in os.environ.items() if not re.match("AWS_(ENDPOINT|REGION|ACCESS|SECRET)", name)}
    environment |= {"PATH": f"{shims}:{os.environ['PATH']}", "POWERSHELL_TELEMETRY_OPTOUT": "1", "POWERSHELL_UPDATECHECK": "Off",
                    "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT": "1"}
    ended = subprocess.run([f"{installed}/powershell/bin/pwsh", "-NoProfile", "-NonInteractive", Path("script.ps1").resolve()], text=True,
                           env=environment, cwd=wine.home, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert ended.returncode == 0, ended.stdout[-1500:]


def to_script(lines):
    """Each program must succeed, unless a comment says "fails: TEXT". "prints: TEXT" is checked too."""
    for line in lines:
        if expected := re.fullmatch(r"(.*\S) +# (prints|fails): (.*)", line):
            yield f"Expect {expected[2]} '{expected[3]}' {{ {expected[1]} }}"
        else:
            yield line + ("; if ($LASTEXITCODE) { throw 'a command has failed' }" if re.search(r"\b(aws|ambryctl) ", line) else "")


def list_secrets(folder):
    """Wine keeps an ACL as a mode. The user's own rights go to owner and group, and a file without an ACL gets 644."""
    return sorted(file.name for file in folder.iterdir() if not file.stat().st_mode & 0o007)


def of_the_first_steps(wine, installed):
    yield "the banner's lines work in PowerShell, for a folder with a quote and an umlaut"
    with wine.start("ambry", "dev", "--data", "Jürgen's $tore", keys={}) as server:
        server.wait_for(lambda: "hello.txt" in server.last_words())
        lines = textwrap.dedent(server.last_words().partition("paste into PowerShell:")[2]).strip().splitlines()[:5]
        run_powershell(wine, installed, "\n".join(to_script([*lines, "aws s3 cp s3://first/hello.txt - # prints: hello"])))

    yield "the tutorial works in PowerShell"
    blocks = re.findall(r"```powershell\n(.*?)```", PAGE.read_text(), re.S)
    assert blocks[0] == "ambry dev\n"
    with wine.start("ambry", "dev", keys={}):
        run_powershell(wine, installed, "\n".join(to_script("".join(blocks[1:]).splitlines())))

    yield "only the owner can read a secret"
    assert {"credentials.json", "keys", "admin-token"} <= set(list_secrets(wine.home / "ambry-data"))
    assert "cluster-map.json" not in list_secrets(wine.home / "ambry-data")


def of_other_folders(wine):
    ledger = Ledger()
    (wine.own / "prefix/dosdevices/unc/nas/share").mkdir(parents=True)
    (wine.home / "nas").mkdir(exist_ok=True)
    (wine.home / "filer/photos").mkdir(parents=True)
    (wine.home / "filer/photos/a.txt").write_text("inside")
    (wine.home / "outside.txt").write_text("outside")

    yield "a store on a share gives no file outside an imported folder"
    with wine.start("ambry", "server", r"\\nas\share\data", *LISTEN, "--import-folder", wine.path("filer")):
        wine.run("ambryctl", "import", "start", "--from", wine.path("filer"), "--fallback", "--wait")
        assert ledger.s3.get_object(Bucket="photos", Key="a.txt")["Body"].read() == b"inside"
        for key in ("..\\..\\outside.txt", "A.TXT"):
            refused("NoSuchKey", ledger.s3.get_object, Bucket="photos", Key=key)

        yield "without a token, ambryctl names its file"
        assert "the file admin-token" in wine.run("ambryctl", "undo", "list", "photos", code=1, keys={})

        yield "the feed's cursor does not pass a record that no program has read"
        wine.run("ambryctl", "feed", "enable")
        tail = ["feed", "tail", "--json", "--no-follow", "--cursor-file", "feed.cursor"]
        wine.run("ambryctl", *tail)
        ledger.s3.put_object(Bucket="photos", Key="unread", Body=b"")
        reader, writer = os.pipe()
        os.close(reader)
        ended = subprocess.run([*wine.command("ambryctl"), *tail], env=os.environ | wine.variables | KEYS, stdout=writer, timeout=600)
        os.close(writer)
        assert ended.returncode == 1 and "unread" in wine.run("ambryctl", *tail), ended

    yield "a mirror takes an access file, and grows to four disks"
    (wine.home / "access.yaml").write_bytes(b"buckets:\r\n  declared: {}\r\n")
    names = [wine.add_disk(f"half{number}")[1] + "data" for number in range(4)]
    options = [*LISTEN, "--backup-folder", wine.path("nas")]
    with wine.start("ambry", "server", *names[:2], *options, keys=KEYS | {"AMBRY_ACCESS_FILE": wine.path("access.yaml")}):
        ledger.fill()
        ledger.s3.head_bucket(Bucket="declared")
        await_sync(wine, 2)
    with wine.start("ambry", "server", *names, *options):
        await_sync(wine, 4)
        compare(ledger)
        yield "the export of a backup has every object, and only the owner can read its secrets"
        (wine.home / "backup.key").unlink(missing_ok=True)
        back_up(wine, "nas/grown")
    wine.run("ambry", "backup", "export", wine.path("nas/grown"), "--key", "@backup.key", "--to", "out", "--secrets")
    files = [file for file in (wine.home / "out").rglob("*") if file.is_file() and file.name != "keys.jsonl"]
    assert list_secrets(wine.home / "out/_secrets") == ["key-ring", "root-keys"]
    exported = [file.read_bytes() for file in files if file.parent.name != "_secrets"]
    assert sorted(exported) == sorted(ledger.objects.values())
    assert (wine.home / "out" / BUCKET / "grüße/日本").is_file()
