"""A cluster with its own map, from the page's node.json. Each machine has an address of the loopback, and its own mounts."""

import json

from checks import MIB, content
from commands import sample
from imitations import serve as serve_http
from launcher import until
from reader import Process, buckets, disks, export, get, localize, on, put, reads, run, sh, text, write

AT = "--admin 10.0.0.1:6101"
SHOW = f"ambryctl cluster show {AT}"
NODE = sample("own-map", "json")
LARGE = content(MIB, 1)
nodes = {}


def configure(number, **changes):
    settings = json.loads(localize(NODE)) | {"node": {"host": f"127.0.0.{number}", "port": 6001}, "admin": f"127.0.0.{number}:6101"}
    disks(f"m{number}/disk{{0,1}}")
    write(f"m{number}/node.json", {key: value for key, value in (settings | changes).items() if value is not None})
    sh(f"install -Dm600 cluster-secret m{number}/etc/ambry/cluster-secret; cp map.json m{number}/etc/ambry/cluster-map.json")


def join(number, **changes):
    sh(f"{SHOW} --json > map.json")
    configure(number, **changes)
    nodes[number] = Process("ambry server --config root/node.json", f"m{number}")
    sh(f"curl -fs node{number}:6101/health/live", wait=True)


def layout(command=f"{SHOW} --json"):
    whole = json.loads(sh(command))
    return whole["hardwareLayout"] | whole["partitionLayout"] | {"version": None}


@reads("own-map")
def three_nodes_and_a_gateway_start():
    export(f"AMBRY_ADMIN_TOKEN='{json.loads(NODE)['adminToken']}'", "AMBRY_METADATA_SHARDS=2")
    own = {"node.json": "root/node.json"}
    run("cluster init", swap={"--partitions 12": "--partitions 2"})
    for number in (1, 2, 3):
        configure(number)
        nodes[number] = Process(text("ambry server", own), f"m{number}")
    sh(on("m1", text("node.json --check", own, page="troubleshooting")))
    configure(9, roles=["gateway"], node=None, s3={"listen": "127.0.0.1:9000"})
    run("--gateway-of", page="peer-authentication")
    sh("cp gateway-secret m9/etc/ambry/cluster-secret")
    exported = []
    collector = serve_http(lambda request, body: exported.append(body) or (200, {}, b""))
    nodes[9] = Process("env " + text("OTEL_", own | {"http://collector:4318": collector}, page="monitoring"), "m9").ready("127.0.0.9:6101")
    buckets("media")
    for number in range(4):
        put(f"media/{number}", LARGE)
    run("cluster show", "127.0.0.3:6001")
    run("mapping status", "well.*well.*well", {"node1:9001": "node1:6101"}, page="metadata", wait=True)
    run(":6101$", page="verify", wait=True)
    run("--content", page="verify")
    until(lambda: b"S3.PutObject" in b"".join(exported), "a span arrives")


@reads("peer-authentication")
def secrets_and_certificates_are_made():
    run("--out FILE", swap={"FILE": "new-secret"})
    sh("cat new-secret", r"\S{32}")
    sh("ambryctl cert init authority")
    run("cert node", swap={"node DIR": "node .", "authority DIR": "authority authority"})
    sh("openssl verify -CAfile authority/authority.pem -verify_hostname gateway-1.example node.pem")
    run("openssl x509", "serial=")


@reads("resize")
def parts_leave_the_service_and_return():
    before = layout()
    for command, back in ((text("maintenance on"), (" on ", " off ")), (text("cluster seal", {"3 4": "0 1"}), ("seal", "unseal")),
                          (text("cluster disable 3", {" 3 ": " 1 "}), ("disable", "enable"))):
        sh(f"{command} {AT}")
        assert layout() != before
        sh(f"{command.replace(*back)} {AT}")
        assert layout() == before


@reads("own-map")
def additions_are_made_and_undone():
    run("add-disk", add=AT)
    sh(SHOW, "disk1")
    run("remove-disk", add=AT)
    assert "disk1" not in sh(SHOW)
    run("add-partitions --partitions", add=AT)
    run("remove-partitions", swap={"8 9": "{2..9}"}, add=AT, wait=True)
    assert len(layout()["partitions"]) == 2


@reads("disks")
def a_disk_is_replaced():
    nodes[1].stop()
    disks("m1/disk0")
    nodes[1] = Process(nodes[1].line, "m1")
    sh(f"ambryctl health {AT}", "Failed|no disk", exits=1, wait=True)
    run("disk replace", swap={"/mnt/d1": "/disk0"})
    nodes[1].ready("127.0.0.1:6101")
    sh(f"ambryctl verify cluster {AT} --content", wait=True)


@reads("own-map")
def a_node_takes_the_place_of_another():
    run("cluster add-node", add=AT)
    join(4, metadata={"members": []})
    run("cluster rebalance --plan", "127.0.0.4", add=AT)
    # The node is live before it answers its peers.
    run("add-member", wait=True)
    run("remove-member")
    sh(f"ambryctl mapping balance {AT}")
    run("--plan --admin", "127.0.0.4")
    run("decommission 10.0.0.2:6001 --admin")
    nodes.pop(2).stop()
    assert "127.0.0.2" not in sh(SHOW) + sh(f"ambryctl mapping status {AT}", "127.0.0.4")


@reads("own-map")
def a_map_gets_a_second_data_centre():
    run("show --json", add=f"{AT} > two.json")
    run("cluster push", swap={"FILE": "two.json"})
    for number in (1, 2, 3):
        sh(f"ambryctl cluster add-node dc2/rack{number}/127.0.1.{number}:6001,disk=/disk0:1TiB --map two.json")
    run("add-replicas", add="--map two.json")
    assert {len(partition["replicas"]) for partition in layout("cat two.json")["partitions"]} == {6}


@reads("erasure-coding")
def partitions_are_added_with_a_code_and_converted():
    def coded():
        return sum("coding" in partition for partition in layout()["partitions"])

    for number in (5, 6, 7):
        sh(f"ambryctl cluster add-node dc1/rack{number}/node{number}:6001,admin=6101,disk=/disk0:1TiB {AT}")
        join(number, roles=["data"])
    run("convert 0 1 2", swap={"0 1 2": "0"}, add=AT)
    assert coded() == 1
    run("convert --all", add=AT)
    assert coded() == 2
    run("add-partitions")
    assert coded() == 10
    assert all(get(f"media/{number}") == LARGE for number in range(4))


@reads("scale")
def shards_are_placed():
    run("mapping place", add=AT)
    sh(f"ambryctl mapping status {AT}", "HAS SHARDS")
