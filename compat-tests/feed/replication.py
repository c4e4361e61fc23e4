"""Replication to another Ambry and to MinIO through network cuts, and then in both directions."""

import atexit
import hashlib
import os
import shutil
import signal
import socket
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from checks import IS_SHORT, check, long_check
from client import base64_of, in_parallel
from launcher import until
from ports import hold_port
from processes import Server
from replicas import Writer, assert_equal, count_versions, list_versions
from sources import Minio
from store import Store, create_versioned

OBJECTS = int(os.environ.get("COMPAT_OBJECTS", 200 if IS_SHORT else 1500))
CUTS = 1 if IS_SHORT else 3
PATIENCE_SECONDS = 120 + OBJECTS // 50
BUCKET = "objects"
STATUS = "x-amz-replication-status"


class Proxy(Server):
    """Forwards a port to each server."""

    def __init__(self, *servers):
        super().__init__("haproxy")
        self.ports = {server: hold_port() for server in servers}
        text = "global\n nbthread 1\n maxconn 400\ndefaults\n mode tcp\n timeout connect 5s\n timeout client 5m\n timeout server 5m\n"
        for server, port in self.ports.items():
            text += f"listen {server.name}\n bind 127.0.0.1:{port}\n server only 127.0.0.1:{server.port}\n"
        (self.folder / "haproxy.cfg").write_text(text)
        self.command = ["haproxy", "-db", "-f", self.folder / "haproxy.cfg"]

    def is_ready(self):
        for port in self.ports.values():
            socket.create_connection(("127.0.0.1", port)).close()
        return True

    def cut(self):
        """The pause lets the targets carry out requests whose responses are then lost."""
        self.process.send_signal(signal.SIGSTOP)
        time.sleep(0.5)
        self.kill()


def create_minio():
    """MinIO writes a folder and a file for each object, which on a disk would take most of a large run's time."""
    server = Minio()
    server.variables["MINIO_SCANNER_SPEED"] = "slowest"
    if os.path.isdir("/dev/shm") and shutil.disk_usage("/dev/shm").free > (1 << 30) + 16384 * OBJECTS:
        folder = tempfile.mkdtemp(prefix="ambry-minio.", dir="/dev/shm")
        atexit.register(lambda: (server.kill(), shutil.rmtree(folder, ignore_errors=True)))
        server.command[server.command.index(server.folder / "data")] = folder
    return server


def connect(store, server):
    store.add_target(server.name, "s3", endpoint=f"http://127.0.0.1:{proxy.ports[server]}", access_key=server.s3.keys[0],
                     secret_key=server.s3.keys[1])


def replicate(store, bucket, *destinations, role=""):
    rules = "".join(
        f"<Rule><Priority>{priority}</Priority><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>"
        "<DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>"
        "<ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>"
        f"<Destination><Bucket>{arn}</Bucket></Destination></Rule>" for priority, arn in enumerate(destinations, 1))
    document = f"<ReplicationConfiguration><Role>{role}</Role>{rules}</ReplicationConfiguration>"
    store.s3.put_document(bucket, "replication", document).expect()


def replicate_by_role(store, bucket, target):
    replicate(store, bucket, f"arn:aws:s3:::{bucket}", role=f"arn:aws:iam::000000000000:role/{target.name}")


def count_statuses(store, bucket):
    return store.ctl("replication", "status", bucket, "--json").exits(0, 1).json()


def wait_for_copies(store, bucket):
    """Returns the final counts. Counting reads all versions, so it begins only when the readers have passed all records."""
    began = shown = time.monotonic()
    while True:
        state = backlogs = store.backlogs()
        if not any(backlog for backlog, _ in backlogs.values()):
            state = count_statuses(store, bucket)
            if not state["pending"]:
                return state
            time.sleep(OBJECTS / 20000)
        assert time.monotonic() < began + PATIENCE_SECONDS, f"the copies are not complete: {state}"
        if time.monotonic() > shown + 10:
            shown = time.monotonic()
            print(f"# {store.name} after {shown - began:.0f} s: {str(state)[:300]}; {store.memory_mib()} MiB")
        time.sleep(0.5)


def report(what, count, began):
    seconds = time.monotonic() - began
    print(f"# {what}: {count} versions in {seconds:.1f} s, {count / seconds:.0f} a second")


def status_of(server, bucket, key, headers=None):
    return server.s3.send("HEAD", bucket, key, headers=headers).expect().headers.get(STATUS)


source, other, minio = Store(name="source"), Store(name="other"), create_minio()
source.variables["AMBRY_S3_CUSTOMER_KEYS_WITHOUT_TLS"] = "true"
in_parallel(lambda server: server.start(), [source, other, minio])
proxy = Proxy(source, other, minio).start()
writer = Writer(source.s3, BUCKET)
shared = {}


@check
def a_bucket_with_objects_gets_rules_for_two_targets():
    for server in (source, other, minio):
        create_versioned(server.s3, BUCKET, locks=True)
    began = time.monotonic()
    writer.write_all(range(OBJECTS // (CUTS + 1)))
    writer.write_parts("parts/existing", {"content-type": "video/mp4"})
    report("written before the rules", len(writer.versions), began)
    for server in (other, minio):
        connect(source, server)
        source.ctl("target", "test", server.name).exits(0)
    shared["began"] = time.monotonic()
    replicate(source, BUCKET, *(f"arn:minio:replication::{server.name}:{BUCKET}" for server in (other, minio)))


@check
def writes_go_on_through_network_cuts():
    def faults():
        return [fault for _, fault in source.backlogs().values() if fault]

    for cut in range(1, CUTS + 1):
        numbers = range(OBJECTS * cut // (CUTS + 1), OBJECTS * (cut + 1) // (CUTS + 1))
        with ThreadPoolExecutor() as pool:
            writes = [pool.submit(writer.write_all, numbers),
                      pool.submit(writer.write_parts, f"parts/{cut}", {"content-type": "video/mp4", "x-amz-tagging": f"cut={cut}"})]
            while len(writer.done) < numbers[len(numbers) * 9 // 10] and not writes[0].done():
                time.sleep(0.01)
            proxy.cut()
            try:
                for write in writes:
                    write.result()
                writer.write_parts(f"parts/during cut {cut}", {"content-type": "video/mp4"})
                until(lambda: len(faults()) == 2, lambda: f"both targets fail: {source.backlogs()}", pause=0.3)
                print(f"# cut {cut} after {time.monotonic() - shared['began']:.0f} s and {len(writer.done)} keys: {source.backlogs()}")
            finally:
                proxy.start()
        until(lambda: not faults(), lambda: f"both targets work: {source.backlogs()}", pause=0.3)


@check
def every_version_completes_also_after_later_changes_of_tags_and_locks():
    # Most versions have arrived by now in a small run, and few in a large one.
    writer.change_attributes()
    counts = wait_for_copies(source, BUCKET)
    report("replicated to both targets", len(writer.versions), shared["began"])
    shared["keys"] = list_versions(source.s3, BUCKET)
    assert count_versions(shared["keys"]) == len(writer.versions)
    assert (counts["completed"], counts["failed"]) == (len(writer.versions), 0), counts


@check
def the_other_ambry_is_equal():
    assert_equal(source.s3, shared["keys"], other.s3, BUCKET)


@check
def minio_is_equal():
    try:
        assert_equal(source.s3, shared["keys"], minio.s3, BUCKET)
    finally:
        minio.kill()


@check
def the_status_goes_from_pending_to_completed_and_the_copy_is_a_replica():
    source.s3.send("DELETE", BUCKET, query={"replication": ""}).expect()
    source.ctl("target", "remove", minio.name).exits(0)
    for store in (source, other):
        create_versioned(store.s3, "statuses")
    replicate_by_role(source, "statuses", other)
    proxy.cut()
    try:
        source.s3.send("PUT", "statuses", "plain", body=b"12345").expect()
        assert status_of(source, "statuses", "plain") == "PENDING"
        counts = count_statuses(source, "statuses")
        assert (counts["pending"], counts["pendingBytes"]) == (1, 5), counts
    finally:
        proxy.start()
    until(lambda: status_of(source, "statuses", "plain") == "COMPLETED", "the version is completed")
    assert status_of(other, "statuses", "plain") == "REPLICA"


@check
def an_object_with_a_customer_key_fails_with_a_reason():
    key, name = bytes(range(32)), "x-amz-server-side-encryption-customer"
    headers = {f"{name}-algorithm": "AES256", f"{name}-key": base64_of(key), f"{name}-key-md5": base64_of(hashlib.md5(key).digest())}
    source.s3.send("PUT", "statuses", "secret", body=b"secret", headers=headers).expect()
    until(lambda: status_of(source, "statuses", "secret", headers) == "FAILED", "the version has failed")
    [failure] = count_statuses(source, "statuses")["failures"]
    assert failure["key"] == "secret" and failure["reason"], failure
    other.s3.send("HEAD", "statuses", "secret").expect(404)


@long_check
def two_stores_that_replicate_to_each_other_become_equal():
    stores = (source, other)
    for store in stores:
        create_versioned(store.s3, "both", locks=True)
    connect(other, source)
    replicate_by_role(source, "both", other)
    replicate_by_role(other, "both", source)
    writers, began = [Writer(store.s3, "both", f"{store.name}/") for store in stores], time.monotonic()
    in_parallel(lambda one: (one.write_all(range(OBJECTS // 2)), one.change_attributes()), writers)
    shared["both"] = sum(len(one.versions) for one in writers)
    for store in stores:
        wait_for_copies(store, "both")
    report("replicated in both directions", shared["both"], began)
    assert_equal(source.s3, list_versions(source.s3, "both"), other.s3, "both")
    for store, own in zip(stores, writers, strict=True):
        counts = count_statuses(store, "both")
        assert (counts["completed"], counts["replicas"], counts["failed"]) == (
            len(own.versions), shared["both"] - len(own.versions), 0), counts


@long_check
def no_change_goes_round_in_a_loop():
    before = [store.ask("/feed")["cursor"] for store in (source, other)]
    time.sleep(5)
    assert [store.ask("/feed")["cursor"] for store in (source, other)] == before, "the feeds still grow"
    assert [count_versions(list_versions(store.s3, "both")) for store in (source, other)] == [shared["both"]] * 2
