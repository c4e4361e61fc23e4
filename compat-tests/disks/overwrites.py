"""A half-full set under steady overwrites."""

import os
import random
import time
from concurrent.futures import ThreadPoolExecutor

from checks import MIB, check, content
from load import BUCKET
from store import Store

DISK_MIB, CLIENTS = 375, 4
SIZES = [60_000, 300_000, MIB, MIB]

# With 2+2, the objects can take half of the four disks.
CAPACITY = 2 * DISK_MIB * MIB

# The free space is used at most once in each least retention, so the default of a minute takes over an hour.
RETENTION = os.environ.get("COMPAT_RETENTION_MIN", "1s")


class Client:
    """Has keys of its own, and repeats no request."""

    def __init__(self, store, number):
        self._s3, self._random = store.client(retries=0), random.Random(number)
        self._bytes, self._offsets = content(2 * MIB, number), {}
        self._sizes = {f"{number}/{at}": size for at, size in enumerate(SIZES * (CAPACITY // 2 // CLIENTS // sum(SIZES) + 1))}

    def _body(self, key):
        return self._bytes[self._offsets[key]:self._offsets[key] + self._sizes[key]]

    def _put(self, key):
        self._offsets[key] = self._random.randrange(MIB)
        self._s3.put_object(Bucket=BUCKET, Key=key, Body=self._body(key))
        return self._sizes[key]

    def fill(self):
        return sum(self._put(key) for key in self._sizes)

    def overwrite(self):
        left, keys = CAPACITY // CLIENTS, list(self._sizes)
        while left > 0:
            left -= self._put(self._random.choice(keys))

    def verify(self):
        for key in self._sizes:
            assert self._s3.get_object(Bucket=BUCKET, Key=key)["Body"].read() == self._body(key), f"{key} has other bytes"


@check
def a_half_full_set_is_overwritten_with_ten_times_its_capacity_without_a_refusal():
    variables = [f"AMBRY_DELETED_RETENTION_MIN={RETENTION}"]
    with Store("overwrites", [f"{DISK_MIB}M"] * 4, variables=variables) as store, ThreadPoolExecutor(CLIENTS) as pool:
        store.start()
        store.client().create_bucket(Bucket=BUCKET)
        clients = [Client(store, number) for number in range(CLIENTS)]
        assert sum(pool.map(Client.fill, clients)) >= CAPACITY / 2
        started = time.monotonic()
        for times in range(10):
            free = [store.free_bytes(disk) // MIB for disk in store.disks]
            print(f"# {times} times after {time.monotonic() - started:.0f} s; MiB free: {free}", flush=True)
            list(pool.map(Client.overwrite, clients))

        store.kill()
        store.start()
        list(pool.map(Client.verify, clients))
