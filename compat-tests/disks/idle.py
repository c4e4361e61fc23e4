"""An idle set sends its devices no request, and still finds a disk that dies."""

import hashlib
import json
import os
import re
import threading
import time
from pathlib import Path

from checks import long_check
from hardware import Disk, run
from load import Load
from server import Server, until

URL = "http://127.0.0.1:9000"

os.environ["MINIO_PROMETHEUS_AUTH_TYPE"] = "public"


def requests_of(disk):
    """Reads, writes and flushes, as the kernel counts them."""
    device = os.stat(disk.folder).st_dev
    fields = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()
    return fields[0], fields[4], fields[15]


def drives_online():
    for path in ("health/ready", "health/cluster", "metrics/v3", "v2/metrics/bucket"):
        run("curl", "-s", f"{URL}/minio/{path}")
    metrics = run("curl", "-sf", f"{URL}/minio/v2/metrics/cluster")
    return int(re.search(r"^minio_cluster_drive_online_total\S* (\d+)", metrics, re.MULTILINE)[1])


def drive_states():
    """The call of `mc admin info`."""
    keys = f"{os.environ['AWS_ACCESS_KEY_ID']}:{os.environ['AWS_SECRET_ACCESS_KEY']}"
    signed = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", keys, "-H", f"x-amz-content-sha256: {hashlib.sha256().hexdigest()}"]
    info = json.loads(run("curl", "-sf", *signed, f"{URL}/minio/admin/v3/info"))
    return sorted(drive["state"] for drive in info["servers"][0]["drives"])


def wait_for_silence(disks, seconds):
    first_seen = {}

    def is_silent():
        assert drives_online() == len(disks)
        now = time.monotonic()
        return now - first_seen.setdefault(tuple(map(requests_of, disks)), now) >= seconds

    until(is_silent, lambda: f"the disks get no requests: {list(first_seen)[-2:]}", seconds=360, pause=5)


@long_check
def idle_disks_get_no_requests_may_spin_up_and_are_missed_when_they_die():
    disks = [Disk(f"disk{number}") for number in range(1, 5)]

    # The first backup would fall into the test.
    with Server("idle", [f"{Path.cwd()}/disk{{1...4}}", "--metadata-backup-interval", "0s"]) as server:
        server.wait_ready()
        load = Load(URL)
        load.start()
        load.advance(9)
        load.stop()
        wait_for_silence(disks, seconds=70)

        # A frozen file system holds writes, as a disk does while it spins up.
        for disk in disks:
            run("fsfreeze", "--freeze", str(disk.folder))
            threading.Timer(9, run, ["fsfreeze", "--unfreeze", str(disk.folder)]).start()
        load.s3.put_object(Bucket="load", Key="after", Body=b"the disks have spun up")
        wait_for_silence(disks, seconds=20)

        # Only a write shows that a disk hangs.
        run("fsfreeze", "--freeze", str(disks[2].folder))
        try:
            assert (states := drive_states()) == ["faulty", "ok", "ok", "ok"], states
        finally:
            run("fsfreeze", "--unfreeze", str(disks[2].folder))
        wait_for_silence(disks, seconds=20)

        disks[3].fail()
        until(lambda: drives_online() == 3, "the metrics miss the disk", seconds=90)
        load.verify(URL)
    for disk in disks:
        disk.remove()
