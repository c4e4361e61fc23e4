"""The systems on which the programs run. Each turns a program and its words into a command of this machine."""

import os
import re
import shutil
import signal
import subprocess
import urllib.request
from pathlib import Path

from launcher import Launcher

KEYS = {"AMBRY_ACCESS_KEY": os.environ["AWS_ACCESS_KEY_ID"], "AMBRY_SECRET_KEY": os.environ["AWS_SECRET_ACCESS_KEY"],
        "AMBRY_ADMIN_TOKEN": "the-token-of-the-emulated-store"}


def sh(*command):
    subprocess.run([str(word) for word in command], check=True)


def only(folder, pattern):
    (found,) = Path(folder).glob(pattern)
    return found


def is_ready():
    try:
        return urllib.request.urlopen("http://127.0.0.1:9001/health/ready", timeout=10).status == 200
    except OSError:
        return False


class Linux:
    """This machine. `home` is the folder in which the commands run."""

    variables = {}

    def __init__(self, programs):
        self.programs, self.home = Path(programs), Path(type(self).__name__.lower()).resolve()
        self.home.mkdir(exist_ok=True)

    def command(self, program):
        return [str(self.programs / program)]

    def path(self, name):
        """A file or folder of `home`, as the programs name it."""
        return str(self.home / name)

    def add_disk(self, name):
        """Mounts a file system. Returns its folder here, and its name for the programs."""
        (self.home / name).mkdir()
        sh("mount", "-t", "tmpfs", "-o", "size=1g", "disk", self.home / name)
        return self.home / name, self.path(name)

    def run(self, program, *words, code=0, keys=KEYS):
        """Returns both outputs. They go to a file, because Wine's services would keep a pipe open."""
        with open("output", "w+b") as output:
            ended = subprocess.run([*self.command(program), *words], env=os.environ | self.variables | keys, cwd=self.home,
                                   stdin=subprocess.DEVNULL, stdout=output, stderr=output, timeout=600)
        text = Path("output").read_text(errors="replace")
        assert code in (None, ended.returncode), f"{program} {' '.join(words)} ended with {ended.returncode}: {text[-1500:]}"
        return text

    def start(self, program, *words, keys=KEYS):
        server = Server(type(self).__name__.lower() + "-server", [*self.command(program), *words], variables=self.variables | keys)
        server.directory = self.home
        server.start()
        try:
            return server.wait_for(is_ready if program == "ambry" else lambda: "is ready" in server.last_words(), seconds=300)
        except AssertionError:
            server.kill()
            raise


class Server(Launcher):
    def __exit__(self, failure, *_):
        """After a step that has passed, Ctrl-C must end the server in order. Only its log shows a damage that other disks hide."""
        try:
            if not failure and self.process:
                assert self.stop(signal.SIGINT) == 0, f"Ctrl-C ended it with {self.process.returncode}: {self.last_words()}"
            errors = re.findall(".* (?:fail|crit): .*", self.log.read_bytes()[self._log_start:].decode(errors="replace"))
            assert failure or not errors, errors
        finally:
            self.kill()


class Qemu(Linux):
    """The arm64 archive on Debian's libraries for arm64."""

    variables = {"DOTNET_EnableWriteXorExecute": "0", "DOTNET_GCHeapHardLimit": "0x40000000", "DOTNET_TieredPGO": "0",
                 "AMBRY_METADATA_ELECTION_TIMEOUT": "8s"}

    def __init__(self, packages, installed):
        super().__init__(Path("archive").resolve())
        self.programs.mkdir()
        sh("tar", "-xzf", only(packages, "ambry-*-linux-arm64.tar.gz"), "--strip-components=1", "-C", self.programs)
        self.emulator = [f"{installed}/qemu/usr/bin/qemu-aarch64-static", "-cpu", "neoverse-n1", "-L", f"{installed}/arm64"]

    def command(self, program):
        return [*self.emulator, *super().command(program)]


class Wine(Linux):
    """The Windows archive in a root of Debian 13. The programs see only their own drives, and run in C:\\work."""

    # Wine 10 loses the upper part of AVX-512's registers when the garbage collector suspends a thread.
    variables = {"WINEPREFIX": "/mnt/prefix", "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "winedbg.exe=", "HOME": "/mnt",
                 "LANG": "C.UTF-8", "DOTNET_EnableDiagnostics": "0", "DOTNET_EnableAVX512": "0"}

    def __init__(self, packages, installed):
        self.root, self.own = Path(installed, "wine"), Path("wine").resolve()
        self.drive = self.own / "prefix/drive_c"
        self.home = self.drive / "work"
        self.own.mkdir()
        for folder in ("mnt", "tmp", "proc", "sys", "dev"):
            (self.root / folder).mkdir(exist_ok=True)
        sh("mount", "--bind", self.own, self.root / "mnt")
        sh("mount", "-t", "tmpfs", "tmp", self.root / "tmp")
        sh("mount", "-t", "proc", "proc", self.root / "proc")
        # Wine reads the processors there, and .NET does not start without a group of them.
        sh("mount", "-t", "sysfs", "-o", "ro", "sysfs", self.root / "sys")
        sh("mount", "--rbind", "/dev", self.root / "dev")
        # The package's installation script would make this file, and an extraction runs none.
        self._add_zlib(self.root / "usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll")
        self.home.mkdir(parents=True)
        # Without the option, Wine's services would start anew for each program. The boot must not look for Mono or Gecko.
        sh("chroot", self.root, "/usr/bin/env", "-i", "WINEPREFIX=/mnt/prefix", "/usr/lib/wine/wineserver64", "--persistent")
        self.run("wineboot", "--init", keys={"WINEDLLOVERRIDES": "mscoree=;mshtml="})
        (self.own / "prefix/dosdevices/z:").unlink()
        sh("unzip", "-q", only(packages, "ambry-*-windows-x64-dev.zip"), "-d", self.drive)
        only(self.drive, "ambry-*").rename(self.drive / "ambry")
        if Path("embedded").is_dir():
            shutil.move("embedded", self.drive / "user")

    def _add_zlib(self, target):
        if not target.exists():
            library = bytearray((self.root / "usr/x86_64-w64-mingw32/lib/zlib1.dll").read_bytes())
            library[64:96] = b"Wine builtin DLL".ljust(32, b"\0")
            target.write_bytes(library)

    def command(self, program):
        path = {"ambry": r"C:\ambry\ambry.exe", "ambryctl": r"C:\ambry\ambryctl.exe", "user": r"C:\user\user.exe"}.get(program, program)
        return ["chroot", str(self.root), "/usr/bin/env", "-u", "TMPDIR", "-C", "/mnt/prefix/drive_c/work", "/usr/lib/wine/wine64", path]

    def path(self, name):
        return "C:\\work\\" + name.replace("/", "\\")

    def add_disk(self, name):
        """Each disk is the root of a drive, with the folder that Windows puts there."""
        letter = chr(ord("d") + len(list(self.own.glob("drive-*"))))
        folder = self.root / f"mnt/drive-{letter}"
        folder.mkdir()
        sh("mount", "-t", "tmpfs", "-o", "size=1g", "disk", folder)
        (folder / "System Volume Information").mkdir()
        (self.own / f"prefix/dosdevices/{letter}:").symlink_to(f"/mnt/drive-{letter}")
        return folder, f"{letter.upper()}:\\"
