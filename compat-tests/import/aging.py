"""Takes a MinIO through its releases, with outages and heals, while its clients work."""

import json
import random
import shutil

from client import NO_ANSWER
from drives import Owner
from history import History
from launcher import until
from sources import mc
from uploads import CHECKSUMS, delete, make_bucket

# The programs, as .ci/install names them.
RELEASES = ("minio-2023.08.23", "minio-2024.02.06", "minio-2024.12.18", "minio")
# The data fragments that MinIO chooses for each number of drives.
DATA_DRIVES = {1: 1, 4: 2, 6: 3, 12: 8}
BUCKETS = {"plain": {}, "versioned": {"versioning": "Enabled"}, "changing": {},
           "locked": {"headers": {"x-amz-bucket-object-lock-enabled": "true"}}}


class Aging:
    def __init__(self, seed, drives):
        self.minio = Owner(f"minio-{seed}", f"d{{1...{drives}}}" if drives > 1 else "d1")
        self._chance, self._drives = random.Random(seed), drives
        self.history = History(self.minio, self._chance, list(BUCKETS), DATA_DRIVES[drives])
        self._absent, self._outdated, self._shelf = None, None, self.minio.folder.with_name(f"absent-{seed}")

    def live(self):
        """Leaves the last release running, perhaps without one drive."""
        clients = {method: self._chance.choice(RELEASES) for method in (History.use_rclone, History.use_aws, History.use_mc)}
        replicating = self._chance.choice(RELEASES)
        outages = self._chance.choice([(1,), (2,), (1, 3), (1, 3)]) if self._drives > 1 else ()
        for number, release in enumerate(RELEASES):
            self._upgrade(release, number in outages)
            if number == 0:
                for bucket, settings in BUCKETS.items():
                    make_bucket(self.minio.s3, bucket, **settings)
            self.history.take(*(method for method in clients if clients[method] == release))
            if release == replicating:
                self._receive_replicas(release)
            self.history.take_round()
        # A heal leaves the tags and locks of a returned drive outdated, and MinIO may answer with those.
        if self._outdated and not self._absent:
            self._upgrade(RELEASES[-1], has_outage=True)
        for bucket in BUCKETS:
            self._delete_lost_versions(bucket)

    def retire(self):
        """An absent drive returns with its outdated files."""
        self.minio.kill()
        if self._absent:
            self._return_drive()
        self.minio.retire()

    def _upgrade(self, release, has_outage):
        self.minio.kill()
        event = ""
        if self._absent:
            drive = self._return_drive()
            event = f", {drive.name} healed"
            if self._chance.random() < 0.5:
                event += " from nothing"
                for folder in drive.glob("[a-z]*/*"):
                    shutil.rmtree(folder)
            else:
                self._outdated = drive
        elif has_outage:
            self._absent = self._outdated or self._chance.choice(self.minio.drives())
            self._absent.rename(self._shelf)
            # MinIO would format a new folder in an empty place.
            self._absent.touch()
            event = f", without {self._absent.name}"
        self.minio.command[0] = release
        self.minio.start()
        self.history.era = release + event
        self.history.algorithms = [name for name in CHECKSUMS if name != "crc64nvme" or release == RELEASES[-1]]
        if event and not has_outage:
            self._heal()

    def _delete_lost_versions(self, bucket):
        """MinIO loses the files of some versions that it still lists. The part `unreadable` covers such damage."""
        def is_served(entry):
            try:
                return s3.send("GET", bucket, entry.key, {"versionId": entry.version}).ok
            except NO_ANSWER:
                return False

        s3 = self.minio.s3
        for entry in list(s3.listing(bucket)):
            if entry.size and not is_served(entry):
                print(f"# MinIO has lost a version of {bucket}/{entry.key}", flush=True)
                delete(s3, bucket, entry.key, entry.version)

    def _return_drive(self):
        drive, self._absent = self._absent, None
        drive.unlink()
        return self._shelf.rename(drive)

    def _heal(self):
        """Does what `mc admin heal --recursive` does, without its pauses."""
        def ask(query, body=b""):
            return json.loads(self.minio.s3.send("POST", "minio", "admin/v3/heal/", query, body).expect().body)

        token = ask({}, json.dumps({"recursive": True, "scanMode": 1}).encode())["clientToken"]
        until(lambda: ask({"clientToken": token})["Summary"] == "finished", "MinIO has healed its drive")

    def _receive_replicas(self, release):
        """A second MinIO sends versions, and then changes of their tags and deletions."""
        def has_sent():
            """Some releases fail for good to send an upload with checksums."""
            sent, received = (list(server.s3.listing("replica")) for server in (origin, self.minio))
            heads = [origin.s3.send("HEAD", "replica", one.key, {"versionId": one.version}) for one in sent if not one.is_marker]
            return (received and all(head.headers.get("x-amz-replication-status") != "PENDING" for head in heads)
                    and sum(one.is_marker for one in sent) <= sum(one.is_marker for one in received))

        origin = Owner(f"origin-of-{self.minio.name}", "data")
        origin.command[0] = release
        with origin:
            for server in (origin, self.minio):
                make_bucket(server.s3, "replica", "Enabled")
            target = self.minio.url.replace("//", f"//{':'.join(self.minio.s3.keys)}@")
            mc(origin, f"replicate add s3/replica --remote-bucket {target}/replica --replicate delete,delete-marker")
            history = History(origin, self._chance, ["replica"], DATA_DRIVES[self._drives])
            history.journal, history.era, history.algorithms = self.history.journal, self.history.era, self.history.algorithms
            for steps in ([History.put] * 6 + [History.put_one_part], [History.tag] * 4, [History.delete] * 2):
                history.take(*steps)
                until(has_sent, "the replicas have arrived", seconds=60, pause=0.2)
        shutil.rmtree(origin.folder)
