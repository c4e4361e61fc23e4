"""The stores to import from."""

import json
import shlex
import subprocess
from pathlib import Path

from client import Client, base64_of
from launcher import QUIET
from ports import hold_port
from processes import Server, run

KMS_KEY = "old-key"


class Source(Server):
    lists_versions = True
    # SeaweedFS lists a key's null version last, whatever its age.
    lists_null_in_order = True
    # SeaweedFS answers `partNumber` with the wrong part if the upload's numbers had gaps.
    serves_parts_with_gaps = True


class Minio(Source):
    def __init__(self, name="minio", tls=False):
        super().__init__(name)
        keys = ("old-root", "the-old-root-password")
        certificates = self.folder / "certs"
        self.authority = certificates / "public.crt" if tls else None
        if tls:
            self.url = self.url.replace("http", "https")
            certificates.mkdir()
            run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj",
                "/CN=old store", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", certificates / "private.key", "-out", self.authority)
        self.command = ["minio", "server", self.folder / "data", "--address", f"127.0.0.1:{self.port}", "--certs-dir", certificates]
        # The last letter of the master key has unused bits set, as in most keys that people type.
        self.variables = {"MINIO_ROOT_USER": keys[0], "MINIO_ROOT_PASSWORD": keys[1], "MINIO_BROWSER": "off",
                          "MINIO_KMS_SECRET_KEY": f"{KMS_KEY}:{base64_of(bytes(range(32)))[:-2]}9="}
        self.s3 = Client(self.url, keys, authority=self.authority)

    def is_ready(self):
        return self.s3.with_keys(None).send("GET", "minio", "health/cluster").ok and super().is_ready()


def mc(server, line):
    """Runs MinIO's client, which knows the server as `s3`, and returns the objects of its output."""
    host = server.url.replace("//", f"//{':'.join(server.s3.keys)}@")
    return [json.loads(row) for row in run("mc", "--json", *shlex.split(line), variables={"MC_HOST_s3": host}).splitlines()]


class Seaweed(Source):
    lists_null_in_order = False
    serves_parts_with_gaps = False

    def __init__(self):
        super().__init__("seaweedfs")
        keys = ("weed-root", "the-weed-root-password")
        users = self.folder / "users.json"
        users.write_text(json.dumps({"identities": [{
            "name": "root", "credentials": [{"accessKey": keys[0], "secretKey": keys[1]}],
            "actions": ["Admin", "Read", "List", "Tagging", "Write"]}]}))
        self._grpc = {name: hold_port() for name in ("master", "volume", "filer", "s3")}
        ports = [f"-{name}.port.grpc={port}" for name, port in self._grpc.items()]
        ports += [f"-{name}.port={hold_port()}" for name in ("master", "volume", "filer")]
        self.command = ["weed", "server", f"-dir={self.folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
                        "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=200", "-volume.minFreeSpace=100MiB",
                        "-s3", f"-s3.port={self.port}", "-s3.port.iceberg=0", f"-s3.config={users}", *ports,
                        f"-filer.localSocket={self.folder}/filer.sock", f"-s3.localSocket={self.folder}/s3.sock"]
        self.s3 = Client(self.url, keys)

    def kill(self):
        if self.process:
            super().kill()
            # No flag moves these sockets.
            for name, port in self._grpc.items():
                Path(f"/tmp/seaweedfs-{name}-grpc-{port}.sock").unlink(missing_ok=True)


class Garage(Source):
    """Keeps its default region, `garage`, so an importer has to find that out."""

    lists_versions = False

    def __init__(self):
        super().__init__("garage")
        rpc = f"127.0.0.1:{hold_port()}"
        (self.folder / "garage.toml").write_text(f"""
            metadata_dir = "{self.folder}/meta"
            data_dir = "{self.folder}/data"
            db_engine = "sqlite"
            replication_factor = 1
            rpc_bind_addr = "{rpc}"
            rpc_public_addr = "{rpc}"
            rpc_secret = "{'5e' * 32}"
            [s3_api]
            s3_region = "garage"
            api_bind_addr = "127.0.0.1:{self.port}"
        """)
        self._garage = ["garage", "-c", self.folder / "garage.toml"]
        self.command = [*self._garage, "server"]
        self.s3 = Client(self.url, ("GK" + "1a" * 12, "2b" * 32), region="garage")

    def is_ready(self):
        return subprocess.run([*self._garage, "status"], env=QUIET, capture_output=True).returncode == 0

    def start(self):
        super().start()
        node = run(*self._garage, "node", "id", "-q").partition("@")[0]
        for line in [f"layout assign -z here -c 10G {node}", "layout apply --version 1",
                     f"key import --yes -n root {' '.join(self.s3.keys)}", "key allow --create-bucket root"]:
            run(*self._garage, *line.split())
        return self
