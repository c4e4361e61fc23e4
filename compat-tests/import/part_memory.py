"""Samples the anonymous memory of a server that imports many keys."""

import re
import sys
import time
from pathlib import Path

import synthetic
from checks import check
from client import Client
from scale import KEYS, patience_seconds
from sources import Source
from target import Ambry
from uploads import MIB

# docs/operations/memory.md: the index of the blobs grows with every store, whatever fills it.
INDEX_BYTES_PER_KEY = 17
# The heap of the smallest supported container, 256 MiB. With more, the memtables and caches keep growing until they have their full sizes.
HEAP_BYTES = 192 * MIB
# An allowance for the garbage collector.
SWING = 0.25


class Synthetic(Source):
    def __init__(self):
        super().__init__("synthetic")
        self.command = [sys.executable, synthetic.__file__, str(self.port), str(KEYS)]
        self.s3 = Client(self.url, ("any-key", "any-secret-key"))


def anonymous_bytes(server):
    return int(re.search(r"RssAnon:\s*(\d+) kB", Path(f"/proc/{server.process.pid}/status").read_text())[1]) * 1024


@check
def memory_is_flat_from_a_tenth_of_the_keys_to_all():
    server = Ambry()
    server.variables["DOTNET_GCHeapHardLimit"] = f"{HEAP_BYTES:x}"
    with Synthetic() as source, server as ambry:
        start = time.monotonic()
        command, job = ambry.follow_import(source, "--bucket", synthetic.BUCKET)
        # The peak in each tenth of the copy. The first includes the plan, and the eleventh is the comparison.
        peaks = {}
        while job.refresh().state == "running":
            assert time.monotonic() - start < patience_seconds(KEYS), job
            tenth = job.counters["versions done"] * 10 // KEYS
            peaks[tenth] = max(peaks.get(tenth, 0), anonymous_bytes(ambry))
            time.sleep(0.25)
        assert command.succeeds()["versions copied"] == KEYS, command
        last = synthetic.key_of(KEYS - 1)
        assert ambry.s3.send("GET", synthetic.BUCKET, last).expect().body == synthetic.body_of(last)
    early, late = peaks[0], max(peak for tenth, peak in peaks.items() if tenth >= 9)
    print(f"# peak of anonymous memory: {early // MIB} MiB up to {KEYS // 10} keys, {late // MIB} MiB at {KEYS}; in each tenth and in the "
          f"comparison {[peak // MIB for _, peak in sorted(peaks.items())]}; {time.monotonic() - start:.0f} s", flush=True)
    assert max(peaks.values()) <= early * (1 + SWING) + INDEX_BYTES_PER_KEY * KEYS
