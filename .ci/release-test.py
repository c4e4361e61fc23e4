#!/usr/bin/env python3
"""Runs tools/release in a small repository of its own. Git, gpg and the writers of the pages are real; long commands have a stand-in."""

import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
STOOD_IN = (".ci/run", ".ci/install", "compat-tests/run", "tools/package", "tools/bench/bin/Release/net11.0/bench", "bin/dotnet")
COPIED = ("tools/release", "tools/proof", "tools/performance", "docs/proof.md", "SECURITY.md", ".ci/planted/bench.json")
INPUTS = ("--registry", "registry.example/team", "--repository", "https://code.example/ambry",
          "--security-address", "security@code.example", "--maintainer", "The Team <team@code.example>")
CHECKS = ["check:tests", "check:undo", "check:backup"]


def setUpModule():
    global KEY
    home = unittest.enterModuleContext(tempfile.TemporaryDirectory())
    for name in [name for name in os.environ if name.startswith(("GIT_", "RELEASE_"))]:
        del os.environ[name]
    os.environ.update(GNUPGHOME=home, GIT_CONFIG_GLOBAL=os.devnull)
    unittest.addModuleCleanup(subprocess.run, ["gpgconf", "--kill", "gpg-agent"], check=True)
    KEY = make_key("test")


def make_key(name):
    command = ["gpg", "--batch", "--status-fd=1", "--passphrase=", "--quick-generate-key", name, "ed25519"]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.partition("KEY_CREATED P ")[2].split()[0]


def until(condition):
    end = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < end, "waited in vain"
        time.sleep(0.02)


class ReleaseTests(unittest.TestCase):
    def setUp(self):
        self.planted = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.planted / "checkout"
        self.folder = self.root / "artifacts/release/1.2.3"
        shutil.copytree(ROOT / "tools/releasing", self.root / "tools/releasing")
        for name in (*COPIED, *STOOD_IN):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / (name if name in COPIED else ".ci/planted/command.sh"), self.root / name)
        (self.root / "Directory.Build.props").write_text("<Version>1.2.3</Version>")
        (self.root / ".gitignore").write_text("artifacts/\n__pycache__/\n")
        self.git("init")
        self.first = self.commit("CHANGELOG.md", "# Changelog\n## [1.2.3]\n")

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@code.example", *words],
                              cwd=self.root, capture_output=True, text=True, check=True).stdout.strip()

    def commit(self, name, text):
        (self.root / name).write_text(text)
        self.git("add", "--all")
        self.git("commit", "--message", name)
        return self.git("rev-parse", "HEAD")[:8]

    def start(self, *options, inputs=None):
        (self.planted / "calls").write_text("")
        variables = {"PLANTED": str(self.planted), "PATH": f"{self.root}/bin:{os.environ['PATH']}", "COMPAT_PARTS": "fewer"}
        return subprocess.Popen([self.root / "tools/release", *((*INPUTS, "--signing-key", KEY) if inputs is None else inputs), *options],
                                env=os.environ | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def release(self, code, pattern, *options, inputs=None):
        """Returns the calls of the stand-ins."""
        process = self.start(*options, inputs=inputs)
        output, _ = process.communicate()
        self.assertEqual(process.returncode, code, output)
        self.assertRegex(output, pattern)
        return (self.planted / "calls").read_text().split()

    def plant(self, call, script):
        """The stand-in runs the script once, before its work."""
        (self.planted / call).write_text(script)

    def read(self, name):
        return (self.folder / name).read_text()

    def test_a_release_has_its_inputs_pages_and_signature(self):
        calls = self.release(0, "Release 1.2.3 is ready")
        self.assertEqual(calls[:3] + calls[-2:], [*CHECKS, "trial:nuget_wine", "trial:arm64"])
        self.assertEqual(self.git("status", "--porcelain"), "")
        self.assertEqual(self.read("packages/inputs"), "registry.example/team https://code.example/ambry The Team team@code.example\n")
        self.assertIn("privately to <security@code.example>", self.read("packages/SECURITY.md"))
        self.assertIn("**3 of 3 checks have passed.**", self.read("packages/proof.md"))
        self.assertIn(f"commit {self.first}", self.read("packages/performance.md"))
        self.assertIn("The machine has 2 cores (A Processor), 24 GiB, ext4 and .NET 11.0.0.", self.read("packages/performance.md"))
        self.assertIn(self.first, self.read("changes/tests/Ambry.Integration.Tests/Formats/release-1.2.3/README.md"))
        self.assertNotIn("TRIAL", self.read("packages/SHA256SUMS"))
        subprocess.run(["gpg", "--verify", self.folder / "packages/SHA256SUMS.asc"], capture_output=True, check=True)
        self.assertEqual(self.release(0, "is ready"), [])

        (self.folder / "packages/inputs").write_text("changed")
        (self.folder / "packages/added").touch()
        self.release(1, "differ from SHA256SUMS: added, inputs")
        subprocess.run(["gpg", "--batch", "--yes", "--local-user", make_key("other"), "--armor", "--detach-sign",
                        self.folder / "packages/SHA256SUMS"], capture_output=True, check=True)
        self.release(1, "checksums has FAILED: gpgv")
        self.assertEqual(self.release(0, "is ready", "--repeat", "packages")[:2], ["package", "trial:packages"])

    def test_only_the_files_that_were_built_and_tried_are_ready(self):
        self.release(0, "is ready")
        self.release(3, "The next is checksums", "--only", "check:*")
        (self.folder / "packages/inputs").write_text("changed")
        subprocess.run(["bash", "-ec", "rm SHA256SUMS*; sha256sum * >../sums; mv ../sums SHA256SUMS; "
                        f"gpg --batch --local-user {KEY} --armor --detach-sign SHA256SUMS"], cwd=self.folder / "packages", check=True)
        (self.folder / "changes/docs/proof.md").unlink()
        self.release(1, "changed since the packages were built: changes/docs/proof.md, packages/SHA256SUMS")
        self.release(1, "signature has FAILED", "--repeat", "signature")
        self.assertIn("trial:packages", self.release(0, "is ready", "--repeat", "proof"))

    def test_a_trial_is_marked_and_its_checks_serve_the_release(self):
        self.release(0, "TRIAL of 1.2.3. Do not publish", "--trial", inputs=())
        self.assertIn("without --registry", self.read("packages/TRIAL.txt"))
        self.assertFalse((self.folder / "packages/SHA256SUMS.asc").exists())
        self.assertEqual(self.release(0, "is ready")[0], "package")
        self.assertFalse((self.folder / "packages/TRIAL.txt").exists())

    def test_a_faulty_call_is_refused_before_any_step(self):
        for pattern, options in {
            "needs --signing-key": INPUTS,
            "needs --registry, --repository, --security-address, --maintainer": ("--signing-key", KEY),
            "cannot sign": (*INPUTS, "--signing-key", "0" * 40),
            "--registry takes": ("--trial", "--registry", "team"),
            "names no step": ("--trial", "--repeat", "check:unknown"),
            "needs these steps first: proof": (*INPUTS, "--signing-key", KEY, "--only", "packages"),
        }.items():
            self.assertEqual(self.release(2, pattern, inputs=options), [])
        (self.root / "new").touch()
        self.assertEqual(self.release(2, r"differs from its commit:\n\?\? new"), [])
        self.commit("CHANGELOG.md", "# Changelog\n## [Unreleased]\n")
        self.assertEqual(self.release(2, "CHANGELOG.md has no section"), [])
        self.release(3, "CHANGELOG.md has no section.* A release will need it", "--trial", "--mend", "--only", "check:undo", inputs=())

    def test_a_failed_or_killed_step_is_repeated(self):
        self.plant("check:undo", "exit 3")
        self.assertEqual(self.release(1, "check:undo has FAILED: .ci/run ended with 3"), CHECKS[:2])
        self.release(3, f"check:tests +passed +{self.first}.*\ncheck:undo +failed.*\ncheck:backup +-", "--list", inputs=())
        self.plant("check:undo", "kill -9 $$")
        self.assertEqual(self.release(1, "ended with signal 9", "--keep-going", "--only", "check:*"), CHECKS[1:])
        self.plant("check:undo", "echo >>SECURITY.md")
        self.release(1, "check:undo has FAILED: The working tree differs")
        self.git("checkout", ".")
        self.assertEqual(self.release(3, "The next is proof", "--only", "check:*"), ["check:undo"])

    def test_the_end_of_the_tool_ends_its_step_and_leaves_it_unfinished(self):
        for number, code in ((signal.SIGKILL, -9), (signal.SIGTERM, 143)):
            self.plant("check:undo", """cd "$PLANTED"; trap 'mv began ended; exit 0' TERM; touch began; while :; do sleep 0.1; done""")
            with self.start() as process:
                until((self.planted / "began").exists)
                try:
                    self.release(2, "Another call works")
                finally:
                    process.send_signal(number)
            self.assertEqual(process.returncode, code)
            until((self.planted / "ended").exists)
            (self.planted / "ended").unlink()
            self.release(3, "check:undo +unfinished", "--list")
        self.assertEqual(self.release(3, "The next is proof", "--only", "check:*"), CHECKS[1:])

    def test_checks_run_at_once_and_each_keeps_its_own_result(self):
        meet = 'touch "$PLANTED/{}"; for _ in $(seq 600); do [ ! -f "$PLANTED/{}" ] || break; sleep 0.1; done; [ -f "$PLANTED/{}" ]'
        self.plant("check:tests", meet.format("first", "third", "third"))
        self.plant("check:undo", "exit 3")
        self.plant("check:backup", meet.format("third", "first", "first"))
        self.release(1, "Failed: check:undo\\.", "--jobs", "2", "--keep-going", "--only", "check:*")
        self.assertEqual(self.release(3, "The next is proof", "--only", "check:*"), ["check:undo"])

    def test_checks_that_use_the_same_ports_take_turns(self):
        self.plant("rows", "manual - 1 alone pages\npackages - 1 alone packages\n")
        for name in ("manual", "packages"):
            self.plant(f"check:{name}", 'mkdir "$PLANTED/port"; sleep 0.5; rmdir "$PLANTED/port"')
        self.release(3, "2 of \\d+ steps have passed", "--jobs", "2", "--only", "check:manual", "--only", "check:packages")

    def test_a_mend_repeats_the_named_checks_and_the_proof_shows_each_commit(self):
        self.release(0, "is ready")
        mend = self.commit("mend", "")
        self.assertEqual(self.release(2, f"is at commit {self.first}, and HEAD is {mend}"), [])
        calls = self.release(0, f"Its commit is {mend}", "--mend", "--repeat", "check:backup")
        self.assertEqual([call for call in calls if call.startswith(("check:", "bench:"))], ["check:tests", "check:backup"])
        self.assertLessEqual({"sample", "package", "trial:packages"}, set(calls))
        self.assertRegex(self.read("packages/proof.md"), rf"\| undo .*{self.first}.*\n\| backup .*{mend}")
        self.assertIn(f"commit {self.first}", self.read("packages/performance.md"))
        self.git("checkout", self.first)
        self.release(2, "which HEAD does not contain", "--mend")

    def prove(self, *rows):
        page = "**0 of 0 checks have passed.**\n\n| Check | Step | Suites | Result | Commit | Date |\n|---|---|---|---|---|---|\n"
        self.commit("docs/proof.md", page + "".join(f"| {check} | step {number} |  | {result} | {commit} | today |\n"
                                                    for number, (check, result, commit) in enumerate(rows)))

    def test_a_release_begins_with_the_checks_that_the_proof_has_since_a_commit(self):
        since = self.commit("feature", "")
        elsewhere = self.git("commit-tree", "-p", since, "-m", "not merged", "HEAD^{tree}")[:8]
        flaws = {"older": ("1 passed", self.first), "unmerged": ("1 passed", elsewhere), "unknown": ("1 passed", "0123abcd"),
                 "dirty": ("1 passed", f"{since}-dirty"), "failed": ("1 passed, **1 failed**", since), "cut": ("**not finished**", since)}
        self.plant("rows", "".join(f"{name} - 1 alone area\n" for name in flaws))
        self.prove(*((name, *flaw) for name, flaw in flaws.items()),
                   *((name, "7 passed", since) for name in ("tests", "undo", "backup", *flaws)))
        self.assertEqual(self.release(2, "no commit that HEAD contains", "--keep-proof", elsewhere), [])
        calls = self.release(0, "is ready", "--keep-proof", since, "--repeat", "check:backup")
        self.assertEqual([call for call in calls if call.startswith("check:")], [f"check:{name}" for name in ("tests", "backup", *flaws)])
        self.assertIn(f"| 7 passed | {since} |", self.read("packages/proof.md"))
        self.release(0, f"check:undo +passed +{since}", "--list")

    def test_the_proof_does_not_cancel_a_repetition(self):
        self.prove(("undo", "1 passed", self.first))
        self.release(3, "1 of", "--keep-proof", self.first, "--repeat", "check:undo", "--only", "check:tests")
        self.assertEqual(self.release(3, "adds nothing", "--keep-proof", self.first, "--only", "check:*"), CHECKS[1:])

    def test_a_benchmark_that_is_not_valid_fails(self):
        figures = json.loads((self.root / ".ci/planted/bench.json").read_text())
        notes = ["GET 4 KiB had errors at MinIO, so its rate and ratios are not valid.", "`dd conv=fdatasync` failed here.",
                 "Other work kept 1.9 cores busy, so the figures are not valid."]
        figures["Notes"] += notes
        self.commit(".ci/planted/bench.json", json.dumps(figures))
        self.release(1, f"(?s){'.*'.join(notes)}.*bench:peers has FAILED")


if __name__ == "__main__":
    unittest.main()
