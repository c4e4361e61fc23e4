"""Other servers as their own documents describe them. COMPAT_PARTS picks from the modules below."""

import importlib
import os

from checks import IS_SHORT

PARTS = "clouds inbound rights cdns" + ("" if IS_SHORT else " brokers")

for part in os.environ.get("COMPAT_PARTS", PARTS).replace(",", " ").split():
    importlib.import_module(part)
