"""Runs one story; see reader.py."""

import importlib
import sys

import checks

importlib.import_module(f"story_{sys.argv[1]}")
checks.run()
