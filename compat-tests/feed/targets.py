"""Other servers as their own documents describe them. COMPAT_PARTS picks from the modules below."""

import importlib
import os

from checks import IS_SHORT

for part in os.environ.get("COMPAT_PARTS", "clouds inbound rights" + ("" if IS_SHORT else " brokers")).replace(",", " ").split():
    importlib.import_module(part)
