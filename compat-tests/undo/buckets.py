"""Builds a random bucket: its settings, and keys with histories."""

import datetime
import json
from urllib.parse import quote

from stores import REPORTS, USER

KEYS = ["a/1", "a/2", "a/b/ü 3+%", "a/", "ab", "b/1", "b/2", "index.html"]
CUSTOMER_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
HEADERS = {"ContentType": "text/x-trip", "CacheControl": "max-age=5", "ContentDisposition": "attachment", "ContentLanguage": "de",
           "ContentEncoding": "identity", "Expires": datetime.datetime(2090, 1, 1, tzinfo=datetime.UTC), "Metadata": {"by": "trip"}}
FAR = datetime.datetime(2080, 1, 1, tzinfo=datetime.UTC)


class Bucket:
    """`at_minio` leaves out the features that MinIO lacks. `is_removable` leaves out the locks that nobody can bypass."""

    def __init__(self, s3, name, chance, versioning, at_minio=False, is_removable=False):
        self.s3, self.name, self.chance, self.at_minio, self.is_removable = s3, name, chance, at_minio, is_removable
        self.has_lock = versioning == ["Enabled"] and self.maybe(0.25)
        self.has_acls = not at_minio and self.maybe(0.5)
        self.is_replicated = self._sends_deletions = self.has_lost_versions = False
        self.versioning, self._plan, self._guest = None, versioning, None
        owning = {"ObjectOwnership": chance.choice(["ObjectWriter", "BucketOwnerPreferred"])} if self.has_acls else {}
        s3.create_bucket(Bucket=name, ObjectLockEnabledForBucket=self.has_lock, **owning)

    def maybe(self, share=0.4):
        return self.chance.random() < share

    def call(self, operation, **arguments):
        return getattr(self.s3, operation)(Bucket=self.name, **arguments)

    def set_versioning(self, status):
        self.call("put_bucket_versioning", VersioningConfiguration={"Status": status})
        self.versioning = status

    def versions(self, prefix=""):
        """Objects and markers, each with the field `IsMarker`."""
        page = self.call("list_object_versions", Prefix=prefix)
        return [entry | {"IsMarker": kind == "DeleteMarkers"} for kind in ("Versions", "DeleteMarkers") for entry in page.get(kind, [])]

    def keys(self, prefix=""):
        return [entry["Key"] for entry in self.call("list_objects_v2", Prefix=prefix).get("Contents", [])]

    def fill(self, guest=None):
        """`guest` is the client of another account, which writes some objects if the bucket has ACLs."""
        if guest and self.has_acls:
            self._guest = guest
            self.call("put_bucket_acl", GrantWrite=f"id={USER}", GrantFullControl=f"id={self.call('get_bucket_acl')['Owner']['ID']}")
        keys = self.chance.sample([key for key in KEYS if not (self.at_minio and key.endswith("/"))], 5)
        for status in self._plan:
            if status:
                self.set_versioning(status)
            for _ in range(12 // len(self._plan)):
                self._change(self.chance.choice(keys))
        # Every accident finds a key, also in the folder.
        self.put("a/1")

    def _change(self, key):
        kind = self.chance.random()
        if kind < 0.2:
            self.call("delete_object", Key=key)
            self.has_lost_versions |= self.versioning != "Enabled"
        elif kind < 0.27 and self.versioning and not self.has_lock and (found := self.versions(key)):
            entry = self.chance.choice(found)
            self.call("delete_object", Key=entry["Key"], VersionId=entry["VersionId"])
            self.has_lost_versions = True
        elif kind < 0.37 and self._guest:
            self._guest.put_object(Bucket=self.name, Key=key, Body=self.chance.randbytes(9), ACL="bucket-owner-full-control")
        elif kind > 0.88 and not self.at_minio and not key.endswith("/"):
            self.put(key, is_plain=True)
            if self.maybe(0.5):
                self._extend(key, b"more", "", {"x-amz-write-offset-bytes": str(self.call("head_object", Key=key)["ContentLength"])})
            else:
                self.rename(key, "a/copy")
                self.has_lost_versions |= self.versioning != "Enabled"
        else:
            self.put(key)

    def rename(self, key, to):
        self._extend(to, b"", "?renameObject", {"x-amz-rename-source": quote(f"/{self.name}/{key}")})

    def _extend(self, key, body, query, headers):
        """An older boto3 lacks appends and renames."""
        def add(params, **_):
            params["url"] += query
            params["headers"] |= headers

        self.s3.meta.events.register("before-call.s3.PutObject", add)
        try:
            self.call("put_object", Key=key, Body=body)
        finally:
            self.s3.meta.events.unregister("before-call.s3.PutObject", add)

    def put(self, key, is_plain=False):
        body = self.chance.randbytes(0 if key.endswith("/") else self.chance.choice([0, 1, 30, 30, 5000, 140_000]))
        more = {"Metadata": {"accident": f"{self.chance.random()}"}} if is_plain else self._attributes()
        secret = {name: value for name, value in more.items() if name in CUSTOMER_KEY}
        if not is_plain and body and self.maybe(0.2):
            upload = {"Key": key, "UploadId": self.call("create_multipart_upload", Key=key, **more)["UploadId"]}
            checksum = {name: value for name, value in more.items() if name == "ChecksumAlgorithm"}
            parts = []
            for number, content in enumerate([bytes(5 << 20), body] if self.maybe(0.05) else [body], 1):
                part = self.call("upload_part", **upload, PartNumber=number, Body=content, **secret, **checksum)
                parts.append({"PartNumber": number} | {name: part[name] for name in part if name.startswith(("ETag", "Checksum"))})
            self.call("complete_multipart_upload", **upload, MultipartUpload={"Parts": parts}, **secret)
        else:
            self.call("put_object", Key=key, Body=body, **{"ChecksumAlgorithm": "CRC32"} | more if self.has_lock else more)
        if not is_plain and not secret and not key.endswith("/") and self.maybe(0.1):
            self.call("copy_object", Key="a/copy", CopySource={"Bucket": self.name, "Key": key})
        elif not is_plain and self.maybe(0.1):
            self.call("put_object_tagging", Key=key, Tagging={"TagSet": [{"Key": "shared", "Value": "yes"}]})

    def _attributes(self):
        more = {name: value for name, value in HEADERS.items() if self.maybe(0.3)}
        options = [(0.4, {"Tagging": self.chance.choice(["shared=yes", "shared=no&x=1"])})]
        if not self.at_minio:
            secrets = [{"ServerSideEncryption": "AES256"}, {"ServerSideEncryption": "aws:kms"}, CUSTOMER_KEY]
            options += [(0.3, {"ChecksumAlgorithm": self.chance.choice(["CRC32", "SHA1", "SHA256"])}),
                        (0.1, {"WebsiteRedirectLocation": "/elsewhere"}), (0.15, {"StorageClass": "STANDARD_IA"}),
                        (0.3, self.chance.choice(secrets[:1] if self.is_replicated else secrets))]
        if self.has_acls:
            options.append((0.5, self.chance.choice([{"ACL": "public-read"}, {"ACL": "authenticated-read"}, {"GrantRead": f"id={USER}"}])))
        if self.has_lock:
            mode = "GOVERNANCE" if self.is_removable else self.chance.choice(["GOVERNANCE", "COMPLIANCE"])
            options += [(0.3, {"ObjectLockMode": mode, "ObjectLockRetainUntilDate": FAR}),
                        (0.15, {"ObjectLockLegalHoldStatus": "OFF" if self.is_removable else "ON"})]
        for share, option in options:
            more |= option if self.maybe(share) else {}
        return more

    def replicate(self, backup, sends_deletions):
        backup.root.create_bucket(Bucket=self.name, ObjectLockEnabledForBucket=True)
        self.set_versioning("Enabled")
        self.is_replicated, self._sends_deletions = True, sends_deletions
        self.enable_replication()

    def enable_replication(self):
        rule = {"ID": "all", "Status": "Enabled", "Priority": 1, "Filter": {}, "DeleteMarkerReplication": {"Status": "Enabled"},
                "ExistingObjectReplication": {"Status": "Enabled"}, "Destination": {"Bucket": f"arn:aws:s3:::{self.name}"}}

        # boto3 does not know MinIO's element.
        def add_element(params, **_):
            params["body"] = params["body"].replace(b"</Rule>", b"<DeleteReplication><Status>Enabled</Status></DeleteReplication></Rule>")

        if self._sends_deletions:
            self.s3.meta.events.register_first("before-call.s3.PutBucketReplication", add_element)
        self.call("put_bucket_replication", ReplicationConfiguration={"Role": "arn:aws:iam::000000000000:role/backup", "Rules": [rule]})
        self.s3.meta.events.unregister("before-call.s3.PutBucketReplication", add_element)

    def configure(self, store):
        """Comes after the keys, because a block of public access refuses their ACLs."""
        for operation, arguments in self._documents():
            if self.maybe():
                self.call(operation, **arguments)
        place = f"/buckets/{self.name}"
        for path, body, query in [
            (f"{place}/quota", {"bytes": "1GiB", "objects": "1000"}, {}),
            (f"{place}/cache-defaults", {"prefix": "a/", "cacheControl": "max-age=60"}, {}),
            (f"{place}/tier", None, {"tier": "slow"}),
            (f"{place}/undo/retention", None, {"retention": "3d"}),
            (f"{place}/slashes", None, {"slashes": "drop"}),
            (f"{place}/scan", {"scanner": "av"}, {}),
            ("/rate-limits", {"scope": "bucket", "name": self.name, "requests": "100000"}, {}),
            *([(f"/sites{place}", {"peerReads": False}, {})] if store.is_site else []),
        ]:
            if self.maybe(0.3):
                store.admin("POST", path, body, **query)

    def _documents(self):
        arn, guest = f"arn:aws:s3:::{self.name}", {"CanonicalUser": USER}
        statements = [
            {"Effect": "Allow", "Principal": "*", "Action": ["s3:GetObject"], "Resource": f"{arn}/a/*"},
            {"Effect": "Allow", "Principal": guest, "Action": ["s3:ListBucket", "s3:ListBucketVersions"], "Resource": arn},
            {"Effect": "Allow", "Principal": guest, "Action": ["s3:GetObject", "s3:GetObjectVersion"], "Resource": f"{arn}/*",
             "Condition": {"StringEquals": {"s3:ExistingObjectTag/shared": "yes"}}},
            {"Effect": "Deny", "Principal": guest, "Action": "s3:GetObject", "Resource": f"{arn}/a/2"}]
        policy = json.dumps({"Version": "2012-10-17", "Statement": self.chance.sample(statements, 3)})
        blocks = ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"]
        expiry = {"ID": "old", "Status": "Enabled", "Filter": {"Prefix": "a/"}, "Expiration": {"Days": 900},
                  "NoncurrentVersionExpiration": {"NoncurrentDays": 30}}
        yield from [("put_bucket_policy", {"Policy": policy})] * 2
        if self.has_acls:
            yield "put_bucket_acl", {"ACL": "public-read"}
        if self.has_lock:
            rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 2}}
            yield "put_object_lock_configuration", {"ObjectLockConfiguration": {"ObjectLockEnabled": "Enabled", "Rule": rule}}
        yield "put_public_access_block", {"PublicAccessBlockConfiguration": {name: self.maybe(0.3) for name in blocks}}
        yield "put_bucket_tagging", {"Tagging": {"TagSet": [{"Key": "team", "Value": self.name}]}}
        yield "put_bucket_cors", {"CORSConfiguration": {"CORSRules": [{"AllowedMethods": ["GET"], "AllowedOrigins": ["https://a.example"]}]}}
        yield "put_bucket_website", {"WebsiteConfiguration": {"IndexDocument": {"Suffix": "index.html"}}}
        yield "put_bucket_encryption", {"ServerSideEncryptionConfiguration": {"Rules": [
            {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]}}
        yield "put_bucket_lifecycle_configuration", {"LifecycleConfiguration": {"Rules": [expiry]}}
        yield "put_bucket_logging", {"BucketLoggingStatus": {"LoggingEnabled": {"TargetBucket": REPORTS, "TargetPrefix": self.name}}}
        yield "put_bucket_notification_configuration", {"NotificationConfiguration": {"QueueConfigurations": [
            {"Id": "new", "QueueArn": "arn:minio:sqs::hook:webhook", "Events": ["s3:ObjectCreated:*"]}]}}
        yield "put_bucket_inventory_configuration", {"Id": "all", "InventoryConfiguration": {
            "Id": "all", "IsEnabled": True, "IncludedObjectVersions": "All", "Schedule": {"Frequency": "Weekly"},
            "Destination": {"S3BucketDestination": {"Bucket": f"arn:aws:s3:::{REPORTS}", "Format": "CSV"}}}}
