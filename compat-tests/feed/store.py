"""An Ambry with targets."""

import re
from pathlib import Path

from launcher import until
from target import Ambry

VERSIONING = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


class Store(Ambry):
    def add_target(self, name, kind, **settings):
        self.ctl("target", "add", name, kind, *(f"{key}={value}" for key, value in settings.items())).exits(0)

    def targets(self):
        """Cheaper than `ambryctl target list`, for polling."""
        return {line["name"]: line for line in until(lambda: self.ask("/targets"), "the targets are listed")["targets"]}

    def backlogs(self):
        return {name: (line["backlog"], line.get("fault")) for name, line in self.targets().items()}

    def memory_mib(self):
        return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1]) // 1024


def create_versioned(s3, bucket, locks=False):
    s3.send("PUT", bucket, headers={"x-amz-bucket-object-lock-enabled": "true"} if locks else None).expect()
    s3.put_document(bucket, "versioning", VERSIONING).expect()
