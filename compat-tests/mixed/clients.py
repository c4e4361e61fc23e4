"""Random requests. Each notes in the model what the server has acknowledged."""

import re
import time
from collections import Counter
from dataclasses import replace

from client import md5_header
from ledger import Version
from uploads import content, make_bucket, tag_header
from wires import REJECTED

TAGS = ("red", "blue")
NONCURRENT = "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"
OLD_KEYS, NEW_KEYS = tuple(f"old/{number}" for number in range(12)), ("new/0", "new/1", f"new/{REJECTED}")


class Clients:
    def __init__(self, world, dice):
        self._world, self._dice = world, dice
        self.counts = Counter()

    def create(self, bucket):
        east, old = self._world.east.s3, self._world.old.s3
        versioning = "Enabled" if bucket.is_versioned else None
        lock = {"x-amz-bucket-object-lock-enabled": "true"} if "locked" in bucket.features else None
        for s3 in (east, old) if "imported" in bucket.features else (east,):
            make_bucket(s3, bucket.name, versioning, lock)
        if "replicated" in bucket.features:
            make_bucket(old, f"copy-of-{bucket.name}", versioning, lock)
            enabled = "".join(f"<{name}Replication><Status>Enabled</Status></{name}Replication>"
                              for name in ("DeleteMarker", "ExistingObject"))
            east.put_document(bucket.name, "replication", (
                f"<ReplicationConfiguration><Role>archive</Role><Rule><Status>Enabled</Status><Filter/>{enabled}"
                f"<Destination><Bucket>arn:aws:s3:::copy-of-{bucket.name}</Bucket></Destination></Rule></ReplicationConfiguration>")).expect()
        if "notifying" in bucket.features:
            east.put_document(bucket.name, "notification", (
                "<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue>"
                "<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")).expect()

    def change_rules(self, server, bucket):
        tags = {tag for tag in TAGS if self._dice.random() < 0.6}
        rules = "".join(
            f"<Rule><ID>{tag}</ID><Status>Enabled</Status><Filter><Tag><Key>colour</Key><Value>{tag}</Value></Tag></Filter>"
            f"<Expiration><Days>1</Days></Expiration>{NONCURRENT if tag == TAGS[0] else ''}</Rule>" for tag in sorted(tags))
        if tags:
            server.s3.put_document(bucket.name, "lifecycle", f"<LifecycleConfiguration>{rules}</LifecycleConfiguration>").expect()
        else:
            server.s3.send("DELETE", bucket.name, query={"lifecycle": ""}).expect()
        if server is self._world.old:
            bucket.rules_at_source = tags
        else:
            bucket.set_rules(tags)

    def work(self, servers, bucket, keys):
        """One client behind a load balancer: it writes a key, and may go on with it at another server."""
        key = self._dice.choice(keys)
        self._put(self._dice.choice(servers), bucket, key)
        if follow := self._dice.choice((None, None, self._delete, self._delete_version, self._put_if_absent, self._undo)):
            follow(self._dice.choice(servers), bucket, key)

    def _put(self, server, bucket, key):
        tag, is_held = self._dice.choice((*TAGS, "none")), self._dice.random() < 0.2 and "locked" in bucket.features
        body = content(self._dice.random(), self._dice.choice((20, 3000, 70_000)))
        headers = md5_header(body) | tag_header({"colour": tag})
        headers |= {"x-amz-object-lock-legal-hold": "ON"} if is_held else {}
        headers |= {"x-amz-server-side-encryption": "AES256"} if "encrypted" in bucket.features else {}
        put = self._send(server, "PUT", bucket, key, body=body, headers=headers)
        if not self._is_over_quota(bucket, put):
            makes_event = server is self._world.east and "notifying" in bucket.features
            etag = put.expect().headers["etag"].strip('"')
            bucket.add(Version(key, put.version, body, server.name, etag, tag, is_held, makes_event=makes_event))

    def _put_if_absent(self, server, bucket, key):
        if (current := bucket.current(key)) and self._shows(server, bucket, current):
            put = self._send(server, "PUT", bucket, key, body=b"second", headers={"if-none-match": "*"} | md5_header(b"second"))
            assert put.status == 412 or self._is_over_quota(bucket, put), f"{put}, although {server.name} has shown {current}"

    def _delete(self, server, bucket, key):
        if bucket.keys[key] and self._shows(server, bucket, bucket.keys[key][-1]):
            bucket.add(Version(key, self._send(server, "DELETE", bucket, key).expect().version, None, server.name))

    def _delete_version(self, server, bucket, key):
        versions, place = [one for one in bucket.keys[key] if one.body and not one.is_removed], self._dice.random()
        if versions and self._shows(server, bucket, version := versions[int(place * len(versions))]):
            deleted = self._send(server, "DELETE", bucket, key, {"versionId": version.id})
            version.is_removed = deleted.expect(*((400, 403) if version.is_held else (204,))).ok

    def _undo(self, server, bucket, key):
        """Removes a version for good where it was written, and restores it as a new one."""
        if not (version := bucket.current(key)) or version.is_held or version.written_at != server.name or server is self._world.old:
            return
        version.is_removed = self._send(server, "DELETE", bucket, key, {"versionId": version.id}).expect().ok
        query = {"undo": "", "key": key}
        row = re.search(rb"<Id>(\w+)<", server.s3.send("GET", bucket.name, query=query).expect().body)[1].decode()
        answer = self._send(server, "POST", bucket, query=query | {"id": row}).expect().body
        if b"quota" in answer and "limited" in bucket.features:
            return
        assert b"<Count>1<" in answer, f"{version} is not restored: {answer}"
        self.counts["restored"] += 1
        restored = server.s3.send("HEAD", bucket.name, key).expect()
        bucket.add(replace(version, id=restored.version, is_removed=False))

    def _shows(self, server, bucket, version):
        head = server.s3.send("HEAD", bucket.name, version.key, {"versionId": version.id}).expect(200, 404, 405)
        return head.ok and head.headers["etag"].strip('"') == version.etag

    def _is_over_quota(self, bucket, response):
        is_over = "limited" in bucket.features and "Quota" in response.code
        self.counts["over a quota"] += is_over
        return is_over

    def _send(self, server, method, bucket, *arguments, **named):
        # The servers share a clock that counts milliseconds, so the order of the requests is that of the versions.
        time.sleep(0.002)
        self.counts["changes in a cut" if self._world.is_cut else "changes"] += 1
        return server.s3.send(method, bucket.name, *arguments, **named)
