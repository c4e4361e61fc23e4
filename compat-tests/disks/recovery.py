"""A set of four disks loses any two. Half of the pairs take the majority of the metadata replicas with them."""

import subprocess
from itertools import combinations

from contents import check_each, fill
from load import BUCKET
from server import AMBRY
from store import Store

store = Store("recovery", ["1G"] * 4)
contents = fill(store, disks=1)


@check_each(combinations(store.disks, 2))
def a_set_of_four_recovers_everything_after_the_loss_of_disks(lost):
    store.put_back(store.disks)
    store.empty(lost)
    if not store.try_start():
        assert "restore" in store.servers[0].last_words(), store.servers[0].last_words()
        done = subprocess.run([AMBRY, "restore", "--data", f"{store.root}/d{{1...4}}"], capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, done.stdout + done.stderr
        print("# restored", flush=True)
        store.start()
    contents.verify(store.endpoints())
    store.client().put_object(Bucket=BUCKET, Key="plain/0", Body=b"after the loss")
    store.servers[0].wait_in_sync(disks=1)

    # The former disks return, one and then both. They must never bring back the old state.
    for disk in lost:
        store.put_back([disk])
        if store.try_start():
            assert store.client().get_object(Bucket=BUCKET, Key="plain/0")["Body"].read() == b"after the loss"
        else:
            assert any(str(store.disks[one]) in store.servers[0].last_words() for one in lost), store.servers[0].last_words()
