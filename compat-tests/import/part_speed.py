"""Times `rclone sync` and the import between the same MinIO and a fresh Ambry each."""

import shutil
import time

import seed
from checks import check
from processes import run
from scale import VERSIONS
from sources import Minio
from target import Ambry
from uploads import MIB, content, make_bucket, put

minio = Minio().start()
make_bucket(minio.s3, "objects")
seed.bulk(minio.s3, "objects", VERSIONS)
for number in range(min(VERSIONS // 500, 50)):
    put(minio.s3, "objects", f"large/{number}", content(number, 16 * MIB))


def objects(server):
    return [(entry.key, entry.etag, entry.size) for entry in server.s3.listing("objects", "v2")]


def with_rclone(ambry):
    variables = {f"RCLONE_CONFIG_{remote}_{name}": value for remote, server in [("OLD", minio), ("NEW", ambry)] for name, value in {
        "TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": server.url, "ACCESS_KEY_ID": server.s3.keys[0],
        "SECRET_ACCESS_KEY": server.s3.keys[1]}.items()}
    run("rclone", "sync", "--transfers", "32", "--checkers", "32", "old:objects", "new:objects", variables=variables)


def with_import(ambry):
    ambry.run_import(minio, "--bucket", "objects")


def seconds_of(copy):
    # The listing also warms MinIO's caches, for both alike.
    wanted = objects(minio)
    with Ambry(name=copy.__name__) as ambry:
        start = time.monotonic()
        copy(ambry)
        seconds = time.monotonic() - start
        assert objects(ambry) == wanted, f"the copy {copy.__name__} differs"
    shutil.rmtree(ambry.folder)
    return seconds


@check
def the_import_and_rclone_sync_make_equal_copies():
    listed = objects(minio)
    rclone, own = seconds_of(with_rclone), seconds_of(with_import)
    print(f"# {len(listed)} objects with {sum(size for *_, size in listed) // MIB} MiB: {run('rclone', 'version').splitlines()[0]} "
          f"{rclone:.1f} s, import {own:.1f} s, which is {rclone / own:.2f} times as fast", flush=True)
