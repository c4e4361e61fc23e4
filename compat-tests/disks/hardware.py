"""Disks on loop devices, and machines in network namespaces. The caller runs in namespaces of its own."""

import os
import subprocess
from pathlib import Path


def run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


class Disk:
    """An ext4 file system on a loop device, which goes away with its mount."""

    def __init__(self, folder):
        self.folder = Path(folder).absolute()
        self.folder.mkdir()
        self._image = self.folder.with_suffix(".img")
        self._mount_new()

    def fail(self):
        """Shrinks the device to nothing, so that every read and write of it gets an I/O error."""
        os.truncate(self._image, 0)
        run("losetup", "--set-capacity", run("findmnt", "-no", "SOURCE", str(self.folder)))

    def replace(self):
        self.remove()
        self._mount_new()

    def remove(self):
        run("umount", "--lazy", str(self.folder))
        self._image.unlink()

    def _mount_new(self):
        with self._image.open("wb") as image:
            image.truncate(4 << 30)
        run("mkfs.ext4", "-q", str(self._image))
        run("mount", "-o", "loop", str(self._image), str(self.folder))


class Network:
    """Machines node1, node2 and so on, on one bridge with the caller."""

    def __init__(self, machines):
        # The names of the namespaces stay in the caller's mount namespace.
        Path("/run/netns").mkdir(exist_ok=True)
        run("mount", "-t", "tmpfs", "none", "/run/netns")
        run("ip", "link", "add", "switch", "up", "type", "bridge")
        run("ip", "address", "add", "192.0.2.254/24", "dev", "switch")
        hosts = Path("hosts").absolute()
        hosts.write_text("127.0.0.1 localhost\n" + "".join(f"192.0.2.{n} node{n}\n" for n in range(1, machines + 1)))
        run("mount", "--bind", str(hosts), "/etc/hosts")
        for number in range(1, machines + 1):
            name = f"node{number}"
            run("ip", "netns", "add", name)
            run("ip", "link", "add", name, "master", "switch", "up", "type", "veth", "peer", "name", "eth0", "netns", name)
            run("ip", "-n", name, "address", "add", f"192.0.2.{number}/24", "dev", "eth0")
            for link in ("lo", "eth0"):
                run("ip", "-n", name, "link", "set", link, "up")

    @staticmethod
    def unplug(name):
        """Its peers get no answer any more, not even a refusal."""
        run("ip", "link", "delete", name)

    @staticmethod
    def on(name, folder):
        """The start of a command line that runs on a machine, with a folder of its own at /mnt."""
        return ["ip", "netns", "exec", name, "sh", "-c", 'mount --bind "$0" /mnt && exec "$@"', str(Path(folder).absolute())]
