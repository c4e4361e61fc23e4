"""The steps of a release. Each calls a tool of the repository, and writes only into the release's folder."""

import json
import os
import platform
import re
import shutil
import subprocess
import threading
from contextlib import nullcontext
from functools import partial

from . import signature
from .checkout import ROOT
from .errors import Failed
from .runner import Step

# The cases of `bench peers` that docs/performance.md shows.
BENCHMARKS = ("peers", "tls", "cluster", "first", "encryption", "sync", "jobs", "rest")
# The checks that take their packages from AMBRY_CI_PACKAGES.
TRIALS = ("packages", "windows", "nuget_wine", "arm64")
# These checks use the default ports, or build in the checkout.
TAKE_TURNS = ("nuget", "manual", "packages")
SAMPLES = "tests/Ambry.Integration.Tests/Formats"
REPORT_SENTENCE = re.compile(r"^Report it privately .*$", re.MULTILINE)


def read_checks():
    """The name of each check, and whether a change of anything calls for it."""
    table = subprocess.check_output([ROOT / ".ci/run", "--list"], text=True).split("\n\n")[0]
    return {row[0]: row[4].startswith("anything") for row in map(str.split, table.splitlines()[1:])}


def fresh(path):
    """Removes what an earlier attempt has left."""
    if path.is_dir():
        shutil.rmtree(path)
    path.unlink(missing_ok=True)
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


class Plan:
    def __init__(self, version, state, inputs):
        self.version, self.state, self.inputs = version, state, inputs
        # `changes` has the layout of the repository.
        self.changes, self.packages, self.programs, self.results, self.built = (
            state.folder / name for name in ("changes", "packages", "programs", "results", "built"))
        self.tools = os.environ.get("AMBRY_CI_PROGRAMS", "/var/cache/ambry-ci/programs")
        self.path = f"{self.tools}/bin:{os.environ['PATH']}"
        self.checks, self._turn = read_checks(), threading.Lock()
        self.steps = self._list_steps()

    def _list_steps(self):
        checks = [Step(f"check:{name}", partial(self.check, name), is_measurement=True, survives_mend=not is_general, may_share=True)
                  for name, is_general in self.checks.items()]
        benchmarks = [Step(f"bench:{case}", partial(self.measure, case), ("programs",), is_measurement=True, survives_mend=True)
                      for case in BENCHMARKS]
        built = ("packages", "signature") if self.inputs.signing_key or not self.inputs.is_trial else ("packages",)
        trials = [Step(f"trial:{name}", partial(self.try_packages, name), built) for name in TRIALS]
        return [
            *checks,
            Step("proof", self.prove, tuple(step.name for step in checks)),
            Step("programs", self.build_programs),
            *benchmarks,
            Step("performance", self.write_figures, tuple(step.name for step in benchmarks)),
            Step("sample", self.write_sample, ("programs",)),
            Step("packages", self.build_packages, () if self.inputs.is_trial else ("proof", "performance", "sample")),
            *([Step("signature", self.sign, ("packages",))] if "signature" in built else []),
            *trials,
            Step("checksums", self.verify, tuple(step.name for step in trials), runs_always=True),
        ]

    def from_packages(self):
        """The steps that depend on the inputs."""
        return self.steps[[step.name for step in self.steps].index("packages"):]

    def check(self, name, log):
        with self._turn if name in TAKE_TURNS else nullcontext():
            log.run(".ci/run", "--full", "--only", name, "--results", fresh(self.results / f"{name}.tsv"), AMBRY_CI_BUILT=self.built)

    def keep_checks(self, rows):
        """A check without results keeps its rows in the page."""
        for name, is_general in self.checks.items():
            if name in rows and not is_general:
                fresh(self.results / f"{name}.tsv").touch()
                self.state.keep(f"check:{name}", rows[name].commit, rows[name].date)

    def prove(self, log):
        joined = self.state.folder / "checks.tsv"
        joined.write_bytes(b"".join((self.results / f"{name}.tsv").read_bytes() for name in self.checks))
        log.run("tools/proof", joined, "--page", shutil.copy(ROOT / "docs/proof.md", fresh(self.changes / "docs/proof.md")))

    def build_programs(self, log):
        """The benchmarks and the sample use the programs of the archive."""
        architecture = {"x86_64": "x64", "aarch64": "arm64"}[platform.machine()]
        log.run(".ci/install", "--full", self.tools)
        log.run("dotnet", "build", "tools/bench", "-c", "Release", "-v", "q", "-p:RunAnalyzers=false")
        log.run("tools/package", "--out", fresh(self.programs), "--only", "archive", "--arch", architecture)
        log.run("tar", "-xzf", self.programs / f"ambry-{self.version}-linux-{architecture}.tar.gz", "--strip-components=1",
                "-C", self.programs)

    def measure(self, case, log):
        figures = fresh(self.results / f"bench-{case}.json")
        log.run("tools/bench/bin/Release/net11.0/bench", "peers", "--only", case, "--seconds", 2, "--binary", self.programs / "ambry",
                "--dir", fresh(self.state.folder / "bench"), "--json", figures, PATH=self.path)
        # That refuses a run with errors, or without one of the other servers.
        log.run("tools/performance", figures, "--commit", self.state.commit[:8], "--page", os.devnull)

    def write_figures(self, log):
        commits = dict.fromkeys(self.state.steps[f"bench:{case}"]["commit"][:8] for case in BENCHMARKS)
        log.run("tools/performance", *(self.results / f"bench-{case}.json" for case in BENCHMARKS), "--commit", " and ".join(commits),
                "--page", fresh(self.changes / "docs/performance.md"))

    def write_sample(self, log):
        sample = fresh(self.changes / SAMPLES / f"release-{self.version}")
        log.run("compat-tests/run", "--suite", "sample", COMPAT_PROGRAMS=self.programs, COMPAT_SAMPLE=sample, COMPAT_SUITE_SECONDS=2400)
        (sample / "README.md").write_text(
            f"# Samples of release {self.version}\n\nCommit {self.state.commit[:8]} wrote these files. "
            "`compat-tests/run --suite sample` opens them. Never regenerate them. All keys in them are made up.\n", encoding="utf-8")

    def build_packages(self, log):
        inputs, options, variables = self.inputs, [], {"PATH": self.path}
        self._write_security_page()
        fresh(self.packages).mkdir()
        if inputs.is_trial:
            lacks = f" It was made without {', '.join(inputs.missing())}." if inputs.missing() else ""
            (self.packages / "TRIAL.txt").write_text(f"This is a trial of {self.version}, and no release. Do not publish it.{lacks}\n")
        if inputs.registry:
            options += ["--registry", inputs.registry]
        if inputs.repository:
            options += ["--repository", inputs.repository]
        if inputs.maintainer:
            variables["DEBFULLNAME"], variables["DEBEMAIL"] = inputs.maintainer.removesuffix(">").split(" <")
        log.run("tools/package", "--out", self.packages, "--pages", self.changes, *options, **variables)
        fresh(self.results / "built.json").write_text(json.dumps(self._digest_outputs()))

    def _digest_outputs(self):
        files = [self.packages / signature.SUMS, *self.changes.rglob("*")]
        return {str(file.relative_to(self.state.folder)): signature.digest(file) for file in files if file.is_file()}

    def _require_built_files(self):
        """A new list with a valid signature could hide files that no trial has seen."""
        built, found = json.loads((self.results / "built.json").read_text()), self._digest_outputs()
        if different := sorted(name for name in built | found if built.get(name) != found.get(name)):
            raise Failed(f"These files have changed since the packages were built: {', '.join(different)}. Restore them, "
                         "or make them again with --repeat proof.")

    def _write_security_page(self):
        page, address = fresh(self.changes / "SECURITY.md"), self.inputs.security_address
        if address:
            text, count = REPORT_SENTENCE.subn(f"Report it privately to <{address}>, not in a public issue.",
                                               (ROOT / "SECURITY.md").read_text(encoding="utf-8"))
            if count != 1:
                raise Failed("SECURITY.md needs one line that begins with 'Report it privately'.")
            page.write_text(text, encoding="utf-8")

    def sign(self, _):
        self._require_built_files()
        signature.sign(self.packages, self.inputs.signing_key)

    def try_packages(self, name, log):
        self.verify(log)
        log.run(".ci/run", "--full", "--only", name, AMBRY_CI_PACKAGES=self.packages, AMBRY_CI_BUILT=self.built)

    def verify(self, _):
        signature.verify(self.packages, self.inputs.signing_key)
        self._require_built_files()
