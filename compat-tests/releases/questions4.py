"""The questions that the manifests of 0.4.0 add to those of 0.3.0."""

import hashlib
import json

import questions
from format2_answers import ask, decode, http, pages, rows
from launcher import until
from questions import only
from webhook import receiving


def digest(value):
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


class Store(questions.Store):
    def everything(self):
        found = super().everything()
        return found | {"admin": {path.replace("/buckets/", "/bucket "): answer for path, answer in found["admin"].items()}}

    def post(self, path, **body):
        """Waits for the job, if the request starts one."""
        with http(self.admin_url + path, "POST", self.admin_headers, json.dumps(body) if body else None) as answer:
            text = answer.read()
        assert answer.status < 300, f"POST {path}: {answer.status} {text}"
        if answer.status == 202:
            job = f"/jobs?id={json.loads(text)['id']}"
            until(lambda: self.admin(job)["state"] != "running", f"the job of {path} ends")
            assert self.admin(job)["state"] == "done", self.admin(job)

    def members(self):
        """The number of replicas of each shard, and of the nodes that have any."""
        def led_shards():
            shards = self.admin("/mapping/status").get("shards", [])
            return all(shard.get("leader") for shard in shards) and shards

        shards = until(led_shards, "all shards have a leader")
        return [[len(shard["members"]) for shard in shards], len({member["node"] for member in rows("members", shards)})]

    def failed_items(self, target):
        items = only(self.admin(f"/targets/{target}/items?all=true")["items"], "bucket key versionId state")
        return sorted(items, key=lambda item: json.dumps(item, sort_keys=True))

    def deliver_events(self):
        """The waiting events, and then the dead letters, which the webhook now accepts."""
        with receiving(rejects=False) as events:
            until(lambda: events and not any(target["backlog"] or target["retrying"] for target in self.admin("/targets")["targets"]),
                  "no target has a backlog")
            dead = self.failed_items("signed")
            self.post("/targets/signed/retry", all=True)
            until(lambda: not self.failed_items("signed"), "no dead letter is left")
        return {"events": events, "keys": sorted(events), "aside": dead}

    def undo(self):
        """Restores deletions, a moment before the overwrites, a bucket, and the earlier bucket of a name."""
        for bucket in ("undo-moment", "undo-earlier"):
            self.s3.create_bucket(Bucket=bucket)
        self.post(f"/buckets/undo/undo/restore?at={self.given['moment']}&to=undo-moment")
        self.post("/buckets/undo/undo/restore")
        self.post(f"/buckets/undo-versions/undo/restore?since={self.given['moment']}")
        self.post("/undo/buckets/undo-gone/restore")
        self.post(f"/buckets/{self.given['earlier']}/undo/restore?to=undo-earlier")
        gone = {"Bucket": "undo-gone"}
        return {"settings": ask(self.s3.get_bucket_policy, "Policy", **gone) | ask(self.s3.get_bucket_tagging, "TagSet", **gone)} | {
            bucket: {row["Key"]: self._current(bucket, row["Key"]) for row in self._objects(bucket)}
            for bucket in ("undo", "undo-moment", "undo-versions", "undo-gone", "undo-earlier")}

    def many(self):
        """Digests of the whole listing of a large bucket, and of its changed objects."""
        listed = [[row["Key"], row["Size"], row["ETag"]] for row in self._objects("many")]
        changed = {key: self._current("many", key) for key in self.given["asked"]}
        return {"count": len(listed), "listing": digest(listed), "objects": {
            key: one.get("error") or digest([one["sha256"], one["headers"]["Metadata"], one["TagSet"]]) for key, one in changed.items()}}

    def moving(self):
        """Sends only requests that need not wait for a key's copy."""
        def read(bucket, row):
            found = self._content(self.s3, f"{bucket}/{decode(row['key'])}", ["ETag", "LastModified"], VersionId=row["version"])
            return only(found, "sha256 headers ETag LastModified error")

        return {bucket: [row if row["marker"] else row | read(bucket, row) for row in self.s3.list_object_versions(Bucket=bucket)["Rows"]]
                for bucket in ("bulk", "early", "locks", "versions")}

    def _objects(self, bucket):
        return rows("Contents", pages(self.s3, "list_objects_v2", Bucket=bucket))

    def _current(self, bucket, key):
        return self._new_content(f"{bucket}/{key}") | ask(self.s3.get_object_tagging, "TagSet", Bucket=bucket, Key=key)
