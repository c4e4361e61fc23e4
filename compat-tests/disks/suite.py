"""Runs the checks of the module that the argument names, in namespaces of its own, where every port is free."""

import importlib
import sys

import checks
from hardware import run

run("ip", "link", "set", "lo", "up")
importlib.import_module(sys.argv[1])
checks.run()
