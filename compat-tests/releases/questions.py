"""The questions that the manifests of 0.3.0 add to those of format 2."""

from format2_answers import Answers, http
from launcher import until
from servers import ROOT_KEYS, WEBSITE
from webhook import receiving

FEED_FIELDS = "kind sequencer time cause key versionId deleteMarker size eTag attribute accessKey"
REPLICA_FIELDS = "key marker sha256 headers ETag ReplicationStatus tags TagSet Key Value"


def only(value, fields):
    """Keeps the named fields at every depth, or all if none is named."""
    if isinstance(value, list):
        return [only(item, fields) for item in value]
    if isinstance(value, dict) and fields:
        return {name: only(item, fields) for name, item in value.items() if name in fields.split()}
    return value


def visit(host, path):
    with http(f"http://{WEBSITE}{path}", headers={"Host": host}) as answer:
        if answer.status // 100 == 3:
            return [answer.status, answer.headers["Location"]]
        return [answer.status, answer.headers["Cache-Control"], answer.read().decode()]


class Store(Answers):
    def __init__(self, server, given):
        super().__init__(given, f"http://{server.address}", ROOT_KEYS, f"http://{server.admin_address}", server.admin_token())

    def everything(self):
        return {
            "admin": {path: only(self.admin(path), fields) for path, fields in self.given["admin"].items()},
            "usage": self.usage(),
            **self.identities(),
            "buckets": self.buckets(),
        }

    def buckets(self):
        return {name: self.bucket(name) for name in sorted(row["name"] for row in self.admin("/buckets")["buckets"])}

    def usage(self):
        """Accounts and unlisted buckets count only with a quota, because the store itself writes to the others."""
        report = self.admin("/usage")
        return {row.get("bucket") or f"account {row['owner']}": [row["bytes"], row["objects"], row["quota"]]
                for row in report.get("buckets", []) + report.get("owners", [])
                if any(row["quota"].values()) or row.get("bucket") not in (None, *self.given["unlisted"])}

    def finish(self, buckets):
        return super().finish(buckets) | {"usage": self.usage()}

    def visits(self):
        return {host + path: visit(host, path) for host, path in self.given["visits"]}

    def feed(self):
        """Reads from a reader's cursor. The feed keeps these records only until the targets have received them."""
        records, cursor = [], self.given["cursor"]
        while "records" in (page := self.admin(f"/feed/page?bucket=events&cursor={cursor}")):
            records += page["records"]
            cursor = page["cursor"]
            if page["isAtHead"]:
                return sorted(only(records, FEED_FIELDS), key=lambda record: record.get("key") or "")
        return page

    def deliver_events(self):
        with receiving() as events:
            until(lambda: events and not any(target["backlog"] for target in self.admin("/targets")["targets"]), "no target has a backlog")
        return {"events": events, "keys": sorted(events)}

    def await_replication(self):
        path = "/buckets/replicated/replication"
        until(lambda: not self.admin(path)["pending"], "no version is pending")
        return only(self.admin(path), "completed failed")

    def replicas(self, bucket="replicas"):
        return only(self.bucket(bucket)["versions"], REPLICA_FIELDS)

    def has_caught_up(self):
        state = self.admin("/sites")
        is_behind = any(peer.get("fault") or peer["isComparing"] or peer["backlog"] for peer in state["peers"])
        return not is_behind and not state["site"]["atRisk"]["changes"]
