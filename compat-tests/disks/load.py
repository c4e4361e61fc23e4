"""Writes and reads objects in the background, and remembers each one that the store acknowledged."""

import hashlib
import random
import threading
from datetime import UTC, datetime, timedelta

import boto3
from botocore.client import Config
from botocore.exceptions import BotoCoreError, ClientError
from checks import MIB, content

BUCKET = "load"
SIZES = [0, 900, 60_000, 200_000, MIB + 1, 4 * MIB, 9 * MIB]
KINDS = {
    "plain": {},
    "encrypted": {"ServerSideEncryption": "AES256"},
    "locked": {"ObjectLockMode": "COMPLIANCE", "ObjectLockRetainUntilDate": datetime.now(UTC) + timedelta(days=1)},
}


def connect(endpoint, service="s3", retries=6, **keys):
    config = Config(s3={"addressing_style": "path"}, retries={"mode": "standard", "max_attempts": retries}, read_timeout=30)
    return boto3.client(service, endpoint_url=endpoint, config=config, **keys)


class Load:
    """Two clients. A request that fails after the SDK's retries is a fault, and so is a wrong byte."""

    def __init__(self, endpoint):
        self.s3 = connect(endpoint)
        self.s3.create_bucket(Bucket=BUCKET, ObjectLockEnabledForBucket=True)
        self.stored, self.faults = [], []
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(seed,), daemon=True) for seed in (1, 2)]

    def start(self):
        for thread in self._threads:
            thread.start()

    def advance(self, objects):
        """Returns when the clients have stored so many more objects."""
        wanted = len(self.stored) + objects
        while len(self.stored) < wanted and not self.faults:
            self._stop.wait(0.1)
        assert not self.faults, self.faults

    def stop(self):
        self._stop.set()
        for thread in self._threads:
            thread.join()
        assert not self.faults, self.faults

    def verify(self, endpoint):
        s3 = connect(endpoint)
        stored = list(self.stored)
        assert {kind for _, kind, _, _ in stored} == set(KINDS)
        for one in stored:
            self._compare(s3, *one)

    def _run(self, seed):
        choices = random.Random(seed)
        for number in range(1 << 30):
            kind = list(KINDS)[number % len(KINDS)]
            key, body = f"{kind}/{seed}-{number}", content(choices.choice(SIZES), f"{seed}-{number}")
            try:
                version = self.s3.put_object(Bucket=BUCKET, Key=key, Body=body, **KINDS[kind])["VersionId"]
                self.stored.append((key, kind, version, hashlib.sha256(body).digest()))
                self._compare(self.s3, *choices.choice(self.stored))
            except (AssertionError, BotoCoreError, ClientError) as fault:
                self.faults.append(f"after {key}: {fault!r}")

            # The pause grows, so that a slow machine does not fill the disks.
            if self.faults or self._stop.wait(0.1 + number / 200):
                return

    @staticmethod
    def _compare(s3, key, kind, version, digest):
        answer = s3.get_object(Bucket=BUCKET, Key=key, VersionId=version)
        assert hashlib.sha256(answer["Body"].read()).digest() == digest, f"{key} has other bytes"
        for name in set(KINDS[kind]) - {"ObjectLockRetainUntilDate"}:
            assert answer.get(name) == KINDS[kind][name], f"{key} lost its {name}"
