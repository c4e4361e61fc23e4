"""Stores without a flag: empty ones, and those on volumes of 200 MB."""

import contextlib
import itertools
import subprocess
from pathlib import Path

from botocore.exceptions import ClientError, ConnectionClosedError
from checks import MIB, check, content
from hardware import run
from load import BUCKET, connect
from server import Server, until

VOLUME_BYTES = 200_000_000
SIZES = [60_000, 5 * MIB, 60_000, MIB, 300_000]


class SmallStore:
    """Several share the machine, because each waits a minute for the retention of its deleted objects."""

    def __init__(self, stack, kind, disks, port, size=VOLUME_BYTES):
        self.name, self.port, self.sizes = f"{kind}-{disks}-{port}", port, {}
        self.folders = [Path(f"{self.name}/d{number}").absolute() for number in range(disks)]
        self._numbers = itertools.count()
        for folder in self.folders:
            folder.mkdir(parents=True)
            if kind == "ext4":
                run("truncate", "-s", str(size), f"{folder}.img")
                run("mkfs.ext4", "-q", f"{folder}.img")
                run("mount", "-o", "loop", f"{folder}.img", folder)
            else:
                run("mount", "-t", "tmpfs", "-o", f"size={size}", "none", folder)
            stack.callback(run, "umount", folder)
        line = [*self.folders, "--address", f"127.0.0.1:{port}"]
        self.server = stack.enter_context(Server(self.name, line, admin=f"127.0.0.1:{port + 1}"))
        assert self.server.comes_up(port), self.server.last_words()
        self.s3 = connect(f"http://127.0.0.1:{port}", retries=3)
        self._once = connect(f"http://127.0.0.1:{port}", retries=0)
        self.s3.create_bucket(Bucket=BUCKET)
        self.refusal = None

    def put(self, size):
        key = str(next(self._numbers))
        try:
            self._once.put_object(Bucket=BUCKET, Key=key, Body=content(size, key))
        except ConnectionClosedError:
            return False
        except ClientError as error:
            assert error.response["ResponseMetadata"]["HTTPStatusCode"] in (503, 507), error
            self.refusal = error.response["Error"]["Message"]
            return False
        self.sizes[key] = size
        return True

    def fill(self):
        """Returns the bytes of all objects."""
        for sizes in (SIZES, [MIB], [60_000]):
            while all(self.put(size) for size in sizes):
                pass
        return sum(self.sizes.values())

    def restart(self):
        self.server.kill()
        self.server.start()
        assert self.server.comes_up(self.port), self.server.last_words()

    def verify(self):
        for key, size in self.sizes.items():
            assert self.s3.get_object(Bucket=BUCKET, Key=key)["Body"].read() == content(size, key), f"{self.name}: {key} has other bytes"

    def delete(self, keys):
        for key in keys:
            self.s3.delete_object(Bucket=BUCKET, Key=key)
            del self.sizes[key]


@check
def a_store_with_a_few_objects_is_small():
    for disks, most in ((1, 64), (4, 256)):
        with contextlib.ExitStack() as stack:
            store = SmallStore(stack, "tmpfs", disks, 9100, size=1 << 40)
            assert all(store.put(size) for size in SIZES), store.refusal
            used = int(run("du", "-sm", store.name).split()[0])
            print(f"# {disks} disks: {used} MiB", flush=True)
            assert used <= most, f"{disks} disks have {used} MiB"


@check
def volumes_of_200_mb_fill_up_restart_and_take_uploads_after_deletes():
    with contextlib.ExitStack() as stack:
        stores = {}
        for number, (disks, kind) in enumerate(itertools.product((4, 1), ("ext4", "tmpfs"))):
            store = SmallStore(stack, kind, disks, 9000 + 10 * number)
            stores[store] = held = store.fill()
            print(f"# {store.name} is full with {held // MIB} MiB: {store.refusal}", flush=True)
            assert held > VOLUME_BYTES / 3, store.name
            assert "is full" in store.refusal, store.refusal

            # Another program takes the reserve for a while.
            for folder in store.folders:
                subprocess.run(["cp", "/dev/zero", folder / "filler"], capture_output=True)
            store.delete(list(store.sizes)[:5])
            for folder in store.folders:
                (folder / "filler").unlink()

            store.restart()
            store.verify()
            store.delete([key for key in store.sizes if int(key) % 7])

        for store, held in stores.items():
            until(lambda store=store, held=held: store.fill() > held * 0.75, f"{store.name} takes as much again", pause=5)
            store.verify()
