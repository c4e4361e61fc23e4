"""Moves the listeners of an unpacked sample cluster to the given ports, and prints the gateway's: S3, admin, handle API.

    format2_ports.py FOLDER "PORT..."

The stored addresses name the nodes and must stay, so routes lead from them to the new ports.
"""

import json
import sys
from pathlib import Path

ports = iter(sys.argv[2].split())
files = {file: json.loads(file.read_text()) for file in Path(sys.argv[1]).glob("*/node.json")}
nodes = [settings["node"] for settings in files.values() if "node" in settings]
for node in nodes:
    node["listen"] = f"127.0.0.1:{next(ports)}"

for file, settings in files.items():
    admin = next(ports)
    settings["admin"] = f"127.0.0.1:{admin}"
    settings["routes"] = [{"to": f"{node['host']}:{node['port']}", "via": node["listen"]} for node in nodes]
    settings["metadata"]["electionTimeout"] = "4s"
    if "s3" in settings:
        s3, handle = next(ports), next(ports)
        settings["s3"]["listen"], settings["handle"]["listen"] = f"127.0.0.1:{s3}", f"127.0.0.1:{handle}"
        print(s3, admin, handle)
    file.write_text(json.dumps(settings))
