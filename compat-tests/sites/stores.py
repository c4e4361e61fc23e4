"""A site: the servers of one store, and a client for each."""

import json
import os
import re
import shutil
from pathlib import Path

from client import Client
from hardware import Network
from link import address_of
from server import Server, until

KEYS = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]


def last_warnings(count=25):
    """Of all servers, in the order of time. The response to a failed request does not name its cause."""
    lines = [(line, log.stem) for log in Path().glob("*-node*.log") for line in log.read_text(errors="replace").splitlines()
             if re.match(r"\S+ (warn|fail|crit):", line)]
    return [f"{server} {line[:300]}" for line, server in sorted(lines)[-count:]]


class Site:
    """Starts at once on empty folders: a cluster on several machines, or a single server on one."""

    def __init__(self, name, machines):
        self.name = name
        folders = f"http://node{{{machines[0]}...{machines[-1]}}}/mnt/data" if len(machines) > 1 else "/mnt/data"
        self._servers = []
        for machine in machines:
            home = Path(name, f"node{machine}")
            home.mkdir(parents=True)
            line = [folders, "--site-listen", f"{address_of(machine)}:9100", "--customer-keys-without-tls"]
            self._servers.append(Server(f"{name}-node{machine}", line, Network.on(f"node{machine}", home)))
        self.clients = [Client(f"http://{address_of(machine)}:9000", KEYS) for machine in machines]
        self.ctl = self._servers[0].ctl

    def wait_ready(self):
        for server in self._servers:
            server.wait_ready()

    def invite(self, other, *flags):
        invitation = Path("invitation").resolve()
        invitation.write_text(self.ctl("site", "add", other.name, *flags))
        other.ctl("site", "join", f"@{invitation}")

    def status(self):
        return json.loads(self.ctl("site", "status", "--json", check=False))

    def wait_followed(self, seconds):
        """Until the only peer has confirmed all changes of this site."""
        def is_followed():
            (peer,) = self.status()["peers"]
            return not (peer["backlog"] or peer["isComparing"] or peer.get("fault"))

        until(is_followed, lambda: f"the peer follows {self.name}: {self.status()}", seconds, pause=1)

    def destroy(self):
        for server in self._servers:
            server.kill()
        shutil.rmtree(self.name)
