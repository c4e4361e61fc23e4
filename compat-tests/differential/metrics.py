"""The series of MinIO's alerts and dashboard, with their labels, types and values, on four drives."""
import re

from starts import KEYS, eventually, started
from steps import Step, case
from stores import ROOT, send

# The values of the names with "=" are equal. The others depend on the program, so only their presence is compared.
SERIES = {
    "v2/metrics/cluster": """
        cluster_nodes_online_total= cluster_nodes_offline_total= cluster_drive_total= cluster_drive_online_total=
        cluster_drive_offline_total= cluster_health_status= cluster_health_erasure_set_status= cluster_health_erasure_set_read_quorum
        cluster_health_erasure_set_online_drives= cluster_health_erasure_set_healing_drives= cluster_bucket_total=
        cluster_usage_total_bytes= cluster_usage_object_total= cluster_capacity_raw_total_bytes cluster_capacity_raw_free_bytes
        cluster_capacity_usable_total_bytes cluster_capacity_usable_free_bytes s3_requests_total= s3_requests_errors_total=
        s3_requests_4xx_errors_total= s3_traffic_received_bytes s3_traffic_sent_bytes node_process_starttime_seconds
        node_process_uptime_seconds node_process_cpu_total_seconds node_process_resident_memory_bytes node_file_descriptor_open_total
        node_file_descriptor_limit_total node_io_rchar_bytes node_io_wchar_bytes node_syscall_read_total node_syscall_write_total""",
    "v2/metrics/node": """
        node_drive_total= node_drive_online_total= node_drive_offline_total= node_drive_total_bytes node_drive_used_bytes
        node_drive_free_bytes node_storage_class_standard_parity= s3_requests_total=""",
    "v2/metrics/bucket": "bucket_usage_total_bytes= bucket_usage_object_total= bucket_traffic_received_bytes bucket_traffic_sent_bytes",
    "metrics/v3": "cluster_config_standard_parity= system_process_resident_memory_bytes system_process_io_rchar_bytes",
    "metrics/v3/api/requests": "api_requests_total= api_requests_4xx_errors_total= api_requests_traffic_received_bytes",
    "metrics/v3/bucket/api/measured": "bucket_api_traffic_received_bytes bucket_api_traffic_sent_bytes",
    "metrics/v3/cluster/health": "cluster_health_drives_online_count= cluster_health_nodes_online_count=",
    "metrics/v3/cluster/erasure-set": "cluster_erasure_set_health= cluster_erasure_set_online_drives_count=",
    "metrics/v3/cluster/usage": "cluster_usage_objects_count= cluster_usage_buckets_total_bytes=",
    "metrics/v3/system/drive": "system_drive_online_count= system_drive_health= system_drive_free_bytes",
}


@case
def series_of_the_alerts_and_the_dashboard(program):
    url = f"http://127.0.0.1:{program.port}"

    def scrape(path):
        return send(f"{url}/minio/{path}")[2].replace(str(program.port), "PORT").replace(f"{folder}/", "")

    variables = f"{KEYS} MINIO_CI_CD=1 MINIO_BROWSER=off MINIO_PROMETHEUS_AUTH_TYPE=public MINIO_SCANNER_SPEED=fastest"
    with started(program, f"server data{{1...4}} --address 127.0.0.1:{program.port}", variables, "") as folder:
        assert program.serves(url)
        for method, path in [("PUT", ""), ("PUT", "/a"), ("PUT", "/b"), ("GET", "/a"), ("GET", "/none"), ("GET", ""),
                             ("GET", "?lifecycle="), ("GET", "?object-lock="), ("POST", "/c?uploads=")]:
            send(f"{url}/measured{path}", method, ROOT, body="text" if method == "PUT" and path else "")
        eventually(lambda: "minio_" not in (text := scrape("v2/metrics/cluster"))
                   or re.search(r"healing_drives\S* 0\n.*cluster_usage_object_total\S* 2\n", text, re.DOTALL))
        for path, names in SERIES.items():
            text = scrape(path)
            for word in names.split():
                name = f"minio_{word.rstrip('=')}"
                samples = [(labels, float(value)) for labels, value in re.findall(rf"^{name}(\{{.*\}})? (\S+)$", text, re.MULTILINE)]
                # MinIO has no series of errors before the first one.
                shown = [(labels, value if "=" in word else value > 0) for labels, value in samples if value or "errors" not in name]
                yield Step(f"{path} {name}", f"{re.findall(f'# TYPE {name} (.*)', text)} {sorted(shown)}").gives("[(")
        for path in ["v2/metrics/bucket", "metrics/v3/cluster/health"]:
            yield Step(f"requests on {path}", str(re.findall("minio_(?:s3|api)_requests_total", scrape(path)))).gives("[]")
