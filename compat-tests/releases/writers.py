"""Each writer leaves a killed store in the folder of its name, and returns the beginning of its manifest."""

from pathlib import Path

import servers
from contents import Contents
from growth_kills import read_map
from launcher import until
from parts4 import SIGN_IN
from parts5 import BACKUP_KEY, BACKUP_TARGET, mirror, recoded
from servers import running


def fill(server, *more):
    contents = Contents(server)
    for add in (Contents.objects, Contents.encryption, Contents.identities, Contents.deletions, *more):
        add(contents)
    return contents


def write_set():
    server = servers.disk_set(**SIGN_IN)
    with running(server):
        contents = fill(server, Contents.large_objects, Contents.website, Contents.waiting_events)
        contents.waiting_replicas(servers.replication_target())
        contents.store.post("/mapping/backups/take")
        contents.control("mapping", "backup", "set/metadata.backup")
        return contents.manifest()


def write_cluster():
    machines = servers.cluster()
    with running(*machines):
        return fill(machines[0], Contents.large_objects, Contents.waiting_events).manifest()


def write_mirror():
    with mirror() as server, running(server):
        contents = fill(server)
        contents.control("backup", "add", "nas", BACKUP_TARGET, "--new-key", BACKUP_KEY, "--every", "0s")
        contents.control("backup", "run", "nas")
        contents.put("coded", "after the first run", 1000)
        contents.control("backup", "run", "nas")
        return contents.manifest()


def write_recoded():
    with running(server := recoded(4)):
        contents = fill(server, Contents.large_objects)
        server.stop()
    for disk in ("d5", "d6"):
        Path("recoded", disk).mkdir()
    with running(server := recoded(6)):
        until(lambda: has_recoded() and not contents.store.admin("/status").get("progress"), "2+2 has become 4+2", seconds=300)
        return contents.manifest()


def has_recoded():
    coded = [one for one in read_map("recoded/d1")["partitionLayout"]["partitions"] if "coding" in one]
    return any("generation" in one for one in coded) and all(
        "recoding" not in one and (len(one["replicas"]) == 6 or is_too_small(one)) for one in coded)


def is_too_small(partition):
    """4+2 saves a quarter of the space of 2+2, and a recoding must save 1 MiB. The rest allows for the logs' headers."""
    sizes = [file.stat().st_size for file in Path("recoded").glob(f"d?/disk0/partitions/{partition['id']}/log/*.log")]
    return 0 < sum(sizes) < 4.5 * 2**20


WRITERS = {"set": write_set, "cluster": write_cluster, "mirror": write_mirror, "recoded": write_recoded}
