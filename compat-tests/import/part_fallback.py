"""Clients switch to Ambry at the start of a slow import, and never get a wrong answer. The checks are the stages of one run."""

import time
from collections import Counter

from checks import check
from client import in_parallel
from compare import inventory
from launcher import until
from scale import SEED
from sources import Minio
from target import Ambry, Job
from uploads import KIB, MIB, content, put, put_parts
from workload import BUCKETS, STEPS, Outage, Workload, make_buckets

minio, ambry = Minio().start(), Ambry().start()
name = f"127.0.0.1-{minio.port}"
outage = Outage()
clients = [Workload(f"{number}-client/", SEED, outage) for number in range(3)]

# No client touches these keys, so the bandwidth limit sets the import's pace. They lie between the clients' prefixes,
# so the copy passes each client at another time.
ballast = {f"{number}-ballast/{index:02}": content((number, index), 128 * KIB) for number in range(4) for index in range(32)}
last_key = max(ballast)
large = content("large", 20 * MIB)

make_buckets(minio.s3)
in_parallel(lambda client: client.fill(minio.s3), clients)
for bucket in BUCKETS:
    in_parallel(lambda key, bucket=bucket: put(minio.s3, bucket, key, ballast[key]), ballast)
put_parts(minio.s3, "history", "large", {1: large[:12 * MIB], 2: large[12 * MIB:]})
for key in ["tagged-1", "tagged-2"]:
    put(minio.s3, "history", key, b"x", {"x-amz-tagging": "keep=yes"})
before = inventory(minio)
job = None


def start_import():
    global job
    command = ambry.start_import(minio, "--fallback", "--bandwidth", "1536KiB", "--parallel", "4")
    job = Job(ambry, command.exits(0).json()["id"])
    job.wait_for(lambda counters: counters["fallback"] == 1, "clients may switch")


def tally():
    return sum((Counter(dict(client.tally)) for client in clients), Counter())


def assert_no_wrong_answer():
    """Reports each failure once."""
    failures = [client.failure for client in clients if client.failure]
    for client in clients:
        client.failure = None
    assert not failures, "\n".join(failures)


def let_clients_work(steps):
    goal = tally().total() + steps
    until(lambda: assert_no_wrong_answer() or tally().total() >= goal, f"the clients have made {steps} more steps")


@check
def clients_switch_before_the_copy_is_done():
    start_import()
    for client in clients:
        client.start(ambry.s3)
    assert name in ambry.ctl("import", "status", "--json").exits(0).output()
    let_clients_work(150)
    assert job.is_copying(), job


@check
def finish_refuses_while_keys_are_missing():
    # `finish` would wait for a running job. Without the job nothing is copied, however slow this machine is.
    ambry.ask(f"/jobs/{job.id}", "DELETE")
    assert job.wait_for_end().state != "done", job
    ambry.ctl("import", "finish", name).exits(1)
    assert name in ambry.open_imports()
    let_clients_work(100)


@check
def a_listing_has_the_tags_of_objects_that_have_not_arrived():
    for query in [{"list-type": "2", "prefix": "tagged-1"}, {"versions": "", "prefix": "tagged-2"}]:
        page = ambry.s3.send("GET", "history", query=query | {"metadata": "true"}).expect().xml()
        assert page.findtext("*/UserTags") == "keep=yes", query


@check
def a_large_object_that_has_not_arrived_is_served_in_ranges_and_whole():
    for first, last in [(0, 0), (12 * MIB - 10, 12 * MIB + 10), (19 * MIB, 20 * MIB - 1)]:
        response = ambry.s3.send("GET", "history", "large", headers={"range": f"bytes={first}-{last}"}).expect(206)
        assert response.body == large[first:last + 1], f"the range from {first} has other content"
    response = ambry.s3.send("GET", "history", "large").expect(200)
    assert response.body == large and response.headers["etag"].endswith('-2"')


@check
def a_source_that_is_away_gives_503_and_never_404():
    def ask(method):
        return [ambry.s3.send(method, bucket, last_key) for bucket in BUCKETS]

    start_import()
    job.wait_for(lambda counters: counters["bytes done"] > 0, "the copy goes on")
    outage.start = time.monotonic()
    minio.kill()
    try:
        responses = sum(in_parallel(ask, ["GET", "HEAD"]), [])
        time.sleep(3)
        assert job.is_copying(), job
    finally:
        minio.start()
        try:
            until(lambda: all(response.expect(200, 503).ok for response in ask("HEAD")), "Ambry reaches the source again")
        finally:
            outage.end = time.monotonic()
    assert {response.status for response in responses} in ({503}, {200, 503}), [str(response) for response in responses]
    assert_no_wrong_answer()


@check
def no_client_gets_a_wrong_answer_while_the_copy_runs():
    assert job.wait_for_end().state == "done", job
    assert_no_wrong_answer()
    print(f"# steps of the clients: {dict(sorted(tally().items()))}", flush=True)
    assert all(tally()[step] for step in STEPS), tally()


@check
def finish_succeeds_and_the_source_is_unchanged():
    ambry.ctl("import", "finish", name).exits(0)
    assert ambry.open_imports() == []
    assert inventory(minio) == before


@check
def the_model_holds_without_the_source():
    minio.kill()
    try:
        let_clients_work(100)
    finally:
        for client in clients:
            client.stop()
    assert_no_wrong_answer()
    in_parallel(lambda model: model.verify(ambry.s3), [model for client in clients for model in client.models])
    for bucket in BUCKETS:
        assert [key for key, body in ballast.items() if ambry.s3.send("GET", bucket, key).body != body] == []
    assert ambry.s3.send("GET", "history", "large").expect().body == large
