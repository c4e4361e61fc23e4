"""Runs the suite `everyday` or `earlier`; see docs/testing.md."""

import importlib
import sys

importlib.import_module(sys.argv[1]).main()
