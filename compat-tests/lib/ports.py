"""
Holds ports of the loopback. A socket is bound with SO_REUSEADDR and never listens. Linux then gives its port to no
outgoing connection and to no other bind to port 0, but a server with SO_REUSEADDR can listen there, also after a restart.

`ports.py COUNT` prints so many ports, and leaves a process that holds them until supervise.py ends it.
"""

import os
import signal
import socket
import sys

_holders = []


def hold_port():
    """The port is held until this process ends."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    _holders.append(holder)
    return holder.getsockname()[1]


if __name__ == "__main__":
    print(*(hold_port() for _ in range(int(sys.argv[1]))), flush=True)
    if os.fork() == 0:
        # The caller reads until its pipe is closed.
        os.closerange(0, 3)
        signal.pause()
