"""Rules that were written for MinIO, in a real Prometheus, while disks die."""

import json
import os
import subprocess
import tempfile
from contextlib import ExitStack, contextmanager
from pathlib import Path

from checks import long_check
from hardware import Disk
from server import Server, until

RULES = {
    "DrivesOffline": 'avg_over_time(minio_cluster_drive_offline_total{job="v2"}[5s]) > 0',
    "DisksOffline": 'avg_over_time(minio_cluster_disk_offline_total{job="v2"}[5s]) > 0',
    "DrivesOfflineV3": 'avg_over_time(minio_system_drive_offline_count{job="v3"}[5s]) > 0',
    "NodesOffline": "avg_over_time(minio_cluster_nodes_offline_total[5s]) > 0",
    "QuorumLost": "minio_cluster_health_erasure_set_status < 1",
}
OF_DRIVES = {"DrivesOffline", "DisksOffline", "DrivesOfflineV3"}

os.environ["MINIO_PROMETHEUS_AUTH_TYPE"] = "public"


@contextmanager
def prometheus():
    rules = [{"alert": name, "expr": rule, "for": "2s"} for name, rule in RULES.items()]
    jobs = [{"job_name": name, "metrics_path": path, "static_configs": [{"targets": ["127.0.0.1:9000"]}]}
            for name, path in [("v2", "/minio/v2/metrics/cluster"), ("v3", "/minio/metrics/v3")]]
    Path("rules.yml").write_text(json.dumps({"groups": [{"name": "minio", "rules": rules}]}))
    Path("prometheus.yml").write_text(json.dumps(
        {"global": {"scrape_interval": "4s", "evaluation_interval": "1s"}, "rule_files": ["rules.yml"], "scrape_configs": jobs}))
    flags = ["--config.file=prometheus.yml", f"--storage.tsdb.path={tempfile.mkdtemp(dir='.')}",
             "--web.listen-address=127.0.0.1:9090", "--log.level=warn"]
    with subprocess.Popen(["prometheus", *flags]) as process:
        try:
            yield
        finally:
            process.kill()


def query(text):
    done = subprocess.run(["curl", "-sf", "--data-urlencode", f"query={text}", "http://127.0.0.1:9090/api/v1/query"], capture_output=True)
    return json.loads(done.stdout)["data"]["result"] if done.returncode == 0 else []


def wait_for(alerts, online):
    def state():
        counts = query("minio_cluster_drive_online_total or minio_cluster_health_drives_online_count")
        return {row["metric"]["alertname"] for row in query('ALERTS{alertstate="firing"}')}, [int(row["value"][1]) for row in counts]

    until(lambda: state() == (alerts, [online] * 2), lambda: f"{alerts} fire with {online} drives: {state()}", seconds=120)


@long_check
def minios_rules_fire_in_prometheus_when_disks_die():
    disks = [Disk(f"disk{number}") for number in range(1, 5)]
    with Server("alerts", [f"{Path.cwd()}/disk{{1...4}}"]) as server, prometheus():
        wait_for(set(), online=4)
        server.wait_tolerance(state="protected")
        disks[1].fail()
        wait_for(OF_DRIVES, online=3)
        assert [row["metric"]["drive"] for row in query("minio_system_drive_health == 0")] == [str(disks[1].folder)]

        until(lambda: [row["value"][1] for row in query('ambry_server_disks{job="v2",state="Failed"}')] == ["1"]
              and not query(f'ambry_server_disk_size_bytes{{mount="{disks[1].folder}/disk0"}}'), lambda: "a closed disk counts as failed")

        # The scrapes must go on without the metadata store.
        disks[0].fail()
        wait_for(OF_DRIVES | {"QuorumLost"}, online=2)
    for disk in disks:
        disk.remove()


@long_check
def minios_rules_fire_in_prometheus_when_a_machine_dies():
    ports = (9000, 9010, 9020)
    line = [f"http://127.0.0.1:{port}{Path.cwd()}/machine{port}" for port in ports]
    with ExitStack() as stack, prometheus():
        servers = [stack.enter_context(Server(f"machine{port}", [*line, "--address", f"127.0.0.1:{port}"])) for port in ports]
        wait_for(set(), online=3)
        assert {row["metric"]["server"] for row in query("minio_node_drive_free_bytes")} == {f"127.0.0.1:{port}" for port in ports}
        assert query("minio_inter_node_traffic_sent_bytes > 0")
        servers[0].wait_tolerance(state="protected")
        servers[2].kill()
        wait_for({"NodesOffline", "DrivesOffline", "DisksOffline"}, online=2)
