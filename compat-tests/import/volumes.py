"""File systems on loop devices. Needs root."""

import fcntl
import os
import shutil
import struct

from processes import run

# ext4 stops at once, and writes neither its journal nor any dirty page.
SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, struct.pack("I", 2)


class Volume:
    def __init__(self, folder, size):
        self.folder, self._image = folder, f"{folder}.img"
        folder.mkdir()
        run("mkfs.ext4", "-q", "-m", "0", self._image, size)

    def __enter__(self):
        run("mount", "-o", "loop", self._image, self.folder)
        return self

    def __exit__(self, *_):
        run("umount", self.folder)

    def used(self):
        usage = shutil.disk_usage(self.folder)
        return usage.used / (usage.used + usage.free)

    def cut_power(self):
        assert os.path.ismount(self.folder)
        handle = os.open(self.folder, os.O_RDONLY)
        fcntl.ioctl(handle, SHUTDOWN, WITHOUT_FLUSH)
        os.close(handle)
