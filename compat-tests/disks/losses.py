"""Disks and machines that are lost under load."""

import subprocess
from contextlib import ExitStack
from pathlib import Path

from checks import IS_SHORT, MIB, check, content, long_check
from hardware import Disk, Network, run
from load import BUCKET, Load
from server import AMBRY, Server, until

LINE = "http://node{1...3}/mnt/data{1...2}"


@check
def disks_of_a_set_of_four_fail_and_are_replaced_under_load():
    disks = [Disk(f"disk{number}") for number in range(1, 5)]
    endpoint = "http://127.0.0.1:9000"
    with Server("disks", [f"{Path.cwd()}/disk{{1...4}}"]) as server:
        server.wait_ready()
        server.wait_tolerance(state="protected", disks=1)
        load = Load(endpoint)
        load.start()
        load.advance(18)

        # The first three disks hold the metadata store. Without the fourth, any one of them may still fail.
        losses = list(zip(disks, (0, 0, 0, 1), strict=True))
        for disk, tolerated in losses[1:2] if IS_SHORT else losses:
            disk.fail()
            load.advance(6)
            until(lambda disk=disk: server.names_in_finding(disk.folder), f"the status names {disk.folder}")
            server.wait_tolerance(disks=tolerated)
            load.verify(endpoint)
            disk.replace()
            until(server.is_refilled, lambda: f"the new disk is filled: {server.status()['findings']}")
            server.wait_tolerance(state="protected", disks=1)
        load.stop()

        # The refilled disks must now stand in for another one. In the long form, no disk of the first start is left.
        server.kill()
        disks[0].replace()
        server.start()
        server.wait_ready()
        load.verify(endpoint)
        server.wait_tolerance(state="protected", disks=1)
    for disk in disks:
        disk.remove()


@check
def no_store_is_created_on_the_mount_points_of_unmounted_disks():
    table = Path("fstab").absolute()
    table.write_text(f"# a comment\n/dev/sda1 / ext4 defaults 0 1\nLABEL=two\t{Path.cwd()}/bare\\0402/ xfs nofail 0 2\n")
    run("mount", "--bind", str(table), "/etc/fstab")
    folders = [f"bare {number}/data" for number in (1, 2, 3)]
    done = subprocess.run([AMBRY, "server", *folders], capture_output=True, text=True, timeout=60)
    run("umount", "/etc/fstab")
    assert done.returncode != 0 and "bare 2 of /etc/fstab is not mounted" in done.stderr, done.stderr
    assert not list(Path.cwd().glob("bare*"))


@check
def folders_below_a_file_system_of_its_own_are_not_taken_for_disks():
    parent = Disk("srv")
    folders = [parent.folder / f"disk{number}" for number in range(1, 5)]
    for folder in folders:
        folder.mkdir()
    table = Path("fstab").absolute()
    table.write_text("".join(f"LABEL={folder.name} {folder} xfs nofail 0 2\n" for folder in folders))
    run("mount", "--bind", str(table), "/etc/fstab")
    try:
        with Server("unmounted", folders) as server:
            assert not server.comes_up(9000) and "of /etc/fstab is not mounted" in server.last_words(), server.last_words()
    finally:
        run("umount", "/etc/fstab")

    # Without the entries it starts, and counts one disk.
    with Server("shared", [*folders, "--segment-size", "8MiB"]) as server:
        server.wait_in_sync(state="unprotected", disks=0)
        server.wait_ready()
        status = server.status()
        assert "sharedDevice" in [finding["kind"] for finding in status["findings"]], status["findings"]
        assert status["capacity"]["totalBytes"] <= 4 << 30, status["capacity"]
    parent.remove()


@long_check
def a_single_folder_follows_its_file_system_beyond_16_tib():
    Path("large").mkdir()
    run("mount", "-t", "tmpfs", "-o", "size=10T", "none", "large")
    with Server("large", ["large", "--segment-size", "8MiB"]) as server:
        server.wait_ready()
        load = Load("http://127.0.0.1:9000")
        load.start()
        load.advance(6)
        load.stop()

        # The last start finds no map, and a file system that is too small for the partitions.
        for size in ("30T", "10T"):
            server.kill()
            run("mount", "-o", f"remount,size={size}", "large")
            server.start()
            server.wait_ready()
            load.verify("http://127.0.0.1:9000")
            layout = Path("large/cluster-map.json")
            assert layout.read_text().count(f'"replicaCapacityInBytes": {4 << 40}') == 8
            layout.unlink()
    run("umount", "large")


def used_bytes(folders):
    """Each log allocates its open segment ahead, whatever it holds, so only the length of a file counts."""
    return sum(file.stat().st_size for folder in folders for file in Path(folder).rglob("*") if file.is_file())


def assert_space(s3, folders):
    """Counts every byte that the machines' files gain, metadata included."""
    sizes = [4 * MIB, 4 * MIB + 1, 5 * MIB + 12345, 13 * MIB] * 32
    before = used_bytes(folders)
    for number, size in enumerate(sizes):
        s3.put_object(Bucket=BUCKET, Key=f"space/{number}", Body=content(size, number))
    ratio = (used_bytes(folders) - before) / sum(sizes)
    print(f"# 4+2 takes {ratio:.4f} bytes per byte", flush=True)
    assert 1.49 < ratio <= 1.53, ratio


@long_check
def one_of_three_machines_is_lost_for_good_under_load():
    network = Network(4)
    with ExitStack() as stack:
        def start(name, line):
            Path(name).mkdir()
            return stack.enter_context(Server(name, line, network.on(name, name)))

        node1, node2, node3 = (start(f"node{number}", [LINE]) for number in (1, 2, 3))
        node1.wait_ready()
        node1.wait_in_sync(machines=1)
        load = Load("http://node1:9000")
        assert_space(load.s3, ["node1", "node2", "node3"])
        load.start()
        load.advance(18)

        network.unplug("node2")
        node2.kill()
        load.advance(12)
        node1.wait_tolerance(machines=0)
        load.verify("http://node3:9000")

        start("node4", [f"http://node{number}/mnt/data{{1...2}}" for number in (1, 4, 3)]).wait_ready()
        node1.ctl("cluster", "replace", "node2", "node4")
        node1.wait_in_sync(machines=1)
        load.stop()

        # What the new machine received must now stand in for another one.
        network.unplug("node3")
        node3.kill()
        load.verify("http://node4:9000")
