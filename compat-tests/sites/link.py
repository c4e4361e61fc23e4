"""Two networks of three machines, and a delayed link between them. The caller runs in namespaces of its own."""

import subprocess
import sys
from pathlib import Path

from hardware import run
from server import until

EAST, WEST = (1, 2, 3), (4, 5, 6)

CONNECT = """
import socket, sys, time
began = time.monotonic()
try:
    socket.create_connection((sys.argv[1], 1), timeout=1)
except ConnectionRefusedError:
    print((time.monotonic() - began) * 1000)
except OSError:
    pass
"""


def address_of(machine):
    return f"192.0.2.{machine}"


class Link:
    """The caller is on both networks, so its own requests are neither delayed nor cut."""

    def __init__(self, round_trip_ms):
        # The names of the namespaces stay in the caller's mount namespace.
        run("mount", "-t", "tmpfs", "none", "/run")
        run("ip", "link", "set", "lo", "up")
        hosts = Path("hosts").absolute()
        hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{address_of(n)} node{n}\n" for n in EAST + WEST))
        run("mount", "--bind", str(hosts), "/etc/hosts")
        _add_network("east", EAST, caller=253)
        _add_network("west", WEST, caller=254)

        # The kernel may lack netem. wirefilter delays each direction, and ends with its standard input.
        hub = Path("hub").absolute()
        with open("link.log", "w") as log:
            subprocess.run(["vde_switch", "--daemon", "--hub", "--tap", "east-tap", "--sock", hub],
                           stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=True)
            self._filter = subprocess.Popen(["wirefilter", "-v", f"{hub}:tap://west-tap", "-d", str(round_trip_ms // 2)],
                                            stdin=subprocess.PIPE, stdout=log, stderr=log)
        until(self._ping, lambda: f"the link works: {Path('link.log').read_text()}")

    def cut(self):
        """Packets vanish, so the sites get no answer, not even a refusal."""
        run("ip", "link", "set", "east-tap", "nomaster")
        assert self._ping() is None, "the link is not cut"

    def heal(self):
        run("ip", "link", "set", "east-tap", "master", "east")
        until(self._ping, "the link works again")

    def round_trip_ms(self):
        """The least of five, because busy processors add to it."""
        return min(self._ping() or float("inf") for _ in range(5))

    def _ping(self):
        """The milliseconds until a closed port in the west refuses a machine in the east; None without an answer."""
        assert self._filter.poll() is None, f"wirefilter ended: {Path('link.log').read_text()}"
        answer = run("ip", "netns", "exec", f"node{EAST[0]}", sys.executable, "-Sc", CONNECT, address_of(WEST[0]))
        return float(answer) if answer else None


def _add_network(bridge, machines, caller):
    run("ip", "link", "add", bridge, "address", f"02:00:00:00:00:{caller:02x}", "up", "type", "bridge")
    run("ip", "address", "add", f"{address_of(caller)}/32", "dev", bridge)
    run("ip", "tuntap", "add", f"{bridge}-tap", "mode", "tap")
    run("ip", "link", "set", f"{bridge}-tap", "master", bridge, "up")

    # Otherwise the other bridge also answers for the caller's address, from behind the link.
    Path(f"/proc/sys/net/ipv4/conf/{bridge}/arp_ignore").write_text("1")
    for machine in machines:
        name = f"node{machine}"
        run("ip", "netns", "add", name)
        run("ip", "link", "add", name, "master", bridge, "up", "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "-n", name, "address", "add", f"{address_of(machine)}/24", "dev", "eth0")
        for link in ("lo", "eth0"):
            run("ip", "-n", name, "link", "set", link, "up")
        run("ip", "route", "add", address_of(machine), "dev", bridge, "src", address_of(caller))
