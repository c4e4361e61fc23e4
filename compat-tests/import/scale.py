"""The size of a run."""

import os

from checks import IS_SHORT

VERSIONS = int(os.environ.get("COMPAT_VERSIONS", 150 if IS_SHORT else 1500))
KEYS = int(os.environ.get("COMPAT_KEYS", 1_000_000))
SEED = int(os.environ.get("COMPAT_SEED", 2026))


def patience_seconds(versions=VERSIONS):
    """The time after which an import counts as stuck."""
    return 180 + versions / 25
