"""One check for each seed of COMPAT_SEEDS. A seed fixes the mix and the dice; the servers' timing varies."""

import contextlib
import os
import signal
import sys
from pathlib import Path

import checks
from story import Story
from world import World


def add_check(seed):
    def run():
        Path(f"seed-{seed}").mkdir()
        with contextlib.chdir(f"seed-{seed}"), contextlib.ExitStack() as ends:
            story = Story(World(ends), seed)
            try:
                story.run(is_short=checks.IS_SHORT)
            finally:
                print(f"    {story.summary()}")

    run.__name__ = f"versions_stay_and_a_clean_status_is_true_with_seed_{seed}"
    checks.check(run)


# An orderly exit ends the servers.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
for word in os.environ.get("COMPAT_SEEDS", "2" if checks.IS_SHORT else "1 2 3 4").split():
    add_check(int(word))
checks.run()
