"""
Holds ports of the loopback. A socket is bound with SO_REUSEADDR and never listens. Linux then gives its port to no
outgoing connection and to no other bind to port 0, but a server with SO_REUSEADDR can listen there, also after a restart.

`ports.py COUNT` prints so many ports, and leaves a process that holds them until supervise.py ends it.
`ports.py COUNT machines` also holds the port of each one's first node, for a cluster from URLs.
"""

import os
import signal
import socket
import sys

_holders = []


def hold_port(port=0):
    """The port is held until this process ends."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", port))
    _holders.append(holder)
    return holder.getsockname()[1]


def hold_machine():
    while True:
        port = hold_port()
        try:
            hold_port(port + (10_000 if port <= 54_000 else -10_000))
            return port
        except OSError:
            continue


if __name__ == "__main__":
    hold = hold_machine if sys.argv[2:] == ["machines"] else hold_port
    print(*(hold() for _ in range(int(sys.argv[1]))), flush=True)
    if os.fork() == 0:
        # The caller reads until its pipe is closed.
        os.closerange(0, 3)
        signal.pause()
