"""Runs the suite that the argument names, in the current folder."""

import importlib
import signal
import sys

import checks

# An orderly exit ends the servers.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
importlib.import_module(sys.argv[1])
checks.run()
