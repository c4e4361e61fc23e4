"""Three machines with two disks each lose any two disks."""

from itertools import combinations

from checks import IS_SHORT
from contents import check_each, fill
from store import Store

store = Store("pairs", ["1G"] * 6, machines=3)
contents = fill(store, disks=2, machines=1)


@check_each([(1, 3)] if IS_SHORT else combinations(store.disks, 2))
def three_machines_serve_everything_without_disks(lost):
    store.put_back(store.disks)
    store.destroy(lost)
    store.start()
    contents.verify(store.endpoints())


@check_each([] if IS_SHORT else [(1, 2), (1, 3)])
def three_machines_refill_disks(lost):
    store.put_back(store.disks)
    store.empty(lost)
    store.start()
    contents.verify(store.endpoints())
    store.servers[0].wait_in_sync(disks=2, machines=1)

    # The refilled disks must now stand in for two others.
    store.destroy((4, 5))
    store.start()
    contents.verify(store.endpoints())
