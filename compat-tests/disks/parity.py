"""A set of nine disks with EC:4 loses four. COMPAT_SEED chooses others."""

import os
import random
from itertools import combinations

from contents import check_each, fill
from store import Store

store = Store("parity", ["1G"] * 9, variables=["MINIO_STORAGE_CLASS_STANDARD=EC:4"])
contents = fill(store, disks=4)


@check_each(random.Random(int(os.environ.get("COMPAT_SEED", "1"))).sample(list(combinations(store.disks, 4)), 10))
def a_set_of_nine_with_parity_four_serves_everything_without_disks(lost):
    store.put_back(store.disks)
    store.destroy(lost)
    store.start()
    contents.verify(store.endpoints())
