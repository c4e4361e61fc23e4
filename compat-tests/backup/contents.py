"""Gives a store one of everything, and records all that its callers see."""

import json
import random
import subprocess
import threading
from pathlib import Path
from types import SimpleNamespace

import views
from botocore.client import Config
from buckets import Bucket
from client import NO_ANSWER
from launcher import QUIET
from stores import REPORTS, SESSION, USER, connect

VERSIONING = [["Enabled"], [None], [None, "Enabled", "Suspended"], ["Enabled"], [None, "Enabled"]]
SEALED, REPOSITORY, LOAD = "sealed", "repository", "load"


def connect_to(store, service):
    access, secret = store.server.s3.keys
    return SESSION.client(service, "us-east-1", endpoint_url=store.server.url, aws_access_key_id=access, aws_secret_access_key=secret,
                          config=Config(proxies={}))


class Contents:
    """`seeds` choose the buckets. The first one gets every setting."""

    def __init__(self, store, seeds, minio):
        store.prepare()
        access, secret = minio.s3.keys
        settings = {"endpoint": minio.url, "access_key": access, "secret_key": secret}
        store.admin("POST", "/targets/backup", {"type": "s3", "settings": settings})
        self.buckets = [SEALED]
        for seed in seeds:
            bucket = Bucket(store.root, f"drill-{seed}", random.Random(seed), VERSIONING[seed % len(VERSIONING)])
            if seed == seeds[0]:
                bucket.replicate(SimpleNamespace(root=connect(minio.url, minio.s3.keys)), sends_deletions=True)
            bucket.fill(store.callers["user"])
            if seed == seeds[0]:
                bucket.maybe = lambda _=None: True
            bucket.configure(store)
            self.buckets.append(bucket.name)
        self._add_people(store)
        self._add_keys(store)

    def _add_people(self, store):
        iam = connect_to(store, "iam")
        reading = json.dumps({"Version": "2012-10-17", "Statement": [
            {"Effect": "Allow", "Action": "s3:Get*", "Resource": f"arn:aws:s3:::{SEALED}/kms*"}]})
        iam.create_group(GroupName="readers")
        policy = iam.create_policy(PolicyName="read", PolicyDocument=reading)["Policy"]
        iam.attach_group_policy(GroupName="readers", PolicyArn=policy["Arn"])
        self._keys = {}
        for name in ("ann", "gone"):
            iam.create_user(UserName=name)
            iam.add_user_to_group(GroupName="readers", UserName=name)
            key = iam.create_access_key(UserName=name)["AccessKey"]
            self._keys[name] = key["AccessKeyId"], key["SecretAccessKey"]
        iam.update_access_key(UserName="gone", AccessKeyId=self._keys["gone"][0], Status="Inactive")
        iam.create_role(RoleName="visitor", AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [
            {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": iam.get_user(UserName="ann")["User"]["Arn"]}}]}))
        store.admin("POST", f"/users/{USER}/quota", {"bytes": "5GiB"})

    def _add_keys(self, store):
        store.root.create_bucket(Bucket=SEALED)
        for name in ("ledger", "retired"):
            store.admin("POST", f"/kms/keys/{name}/create")
        store.admin("POST", "/kms/keys/retired/schedule-deletion", days=20)
        for key, size in [("kms-first", 100), ("kms-rotated", 6 << 20)]:
            store.root.put_object(Bucket=SEALED, Key=key, Body=random.Random(size).randbytes(size), ServerSideEncryption="aws:kms",
                                  SSEKMSKeyId="ledger")
            store.admin("POST", "/kms/keys/ledger/rotate")
        store.root.put_object(Bucket=SEALED, Key="s3", Body=b"sealed", ServerSideEncryption="AES256")
        store.root.put_object(Bucket=SEALED, Key="plain/large", Body=random.Random(1).randbytes(9 << 20))

    def record(self, store, has_rules=True):
        """Unlike an undo, a restore also keeps ids and times. Without `has_rules`, it omits what waits for the finish."""
        view = {name: views.record(store, name, is_imported=False) for name in self.buckets}
        for name in self.buckets:
            view[name]["ids"] = views.answer(store.root, "list_object_versions", Bucket=name)
            for rule in () if has_rules else ("replication", "notification", "quota"):
                del view[name]["settings"][rule]
        view["buckets"] = [bucket for bucket in store.root.list_buckets()["Buckets"] if bucket["Name"] != LOAD]
        view["reports"] = views.answer(store.root, "get_bucket_policy", Bucket=REPORTS)
        view["people"] = {who: [views.read(connect(store.server.url, keys), Bucket=SEALED, Key=key) for key in ("kms-first", "s3")]
                          for who, keys in self._keys.items()}
        assert isinstance(view["people"]["ann"][0], dict) and view["people"]["gone"][0] == "InvalidAccessKeyId", view["people"]
        view["iam"] = views.answer(connect_to(store, "iam"), "get_account_authorization_details")
        view["accounts"] = [user for user in store.admin("GET", "/users")["users"] if user["id"] == USER]
        keys = [key for key in store.admin("GET", "/kms/keys")["keys"] if key["name"] != "aws/s3"]
        later = {"deleteAt"} if has_rules else {"deleteAt", "state"}
        view["keys"] = [{name: key[name] for name in key.keys() - later} for key in keys]
        if has_rules:
            view["targets"] = [(one["name"], one["type"], one["settings"]) for one in store.admin("GET", "/targets")["targets"]]
            view["quotas"] = {line["owner"]: line["quota"] for line in store.admin("GET", "/usage")["owners"]}
        return view


def restic(store, *words):
    access, secret = store.server.s3.keys
    variables = {"AWS_ACCESS_KEY_ID": access, "AWS_SECRET_ACCESS_KEY": secret, "RESTIC_PASSWORD": "drill",
                 "RESTIC_REPOSITORY": f"s3:{store.server.url}/{REPOSITORY}"}
    done = subprocess.run(["restic", "--no-cache", "--option", "s3.region=us-east-1", *words], env=QUIET | variables,
                          capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, f"restic {words}: {done.stdout[-300:]} {done.stderr[-600:]}"


def add_repository(store):
    Path("tree").mkdir()
    for number in range(20):
        Path(f"tree/{number}").write_bytes(random.Random(number).randbytes(number * 100_000))
    restic(store, "init")
    restic(store, "backup", "tree")


class Load:
    """Writes numbered keys in order, so the state at any one moment has no gap."""

    def __init__(self, s3):
        self._s3, self._stop, self.count = s3, threading.Event(), 0
        s3.send("PUT", LOAD).expect()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        while not self._stop.wait(0.005):
            try:
                self.count += self._s3.send("PUT", LOAD, f"{self.count:06}", body=self.body(self.count)).ok
            except NO_ANSWER:
                self._stop.wait(0.1)

    def stop(self):
        self._stop.set()
        self._thread.join()

    @staticmethod
    def body(number):
        return random.Random(number).randbytes(number % 7 * 3000)

    def check(self, s3, least):
        keys = [entry.key for entry in s3.listing(LOAD, "v2")]
        assert len(keys) >= least and keys == [f"{number:06}" for number in range(len(keys))], f"{len(keys)} keys, {least} expected"
        for number, key in enumerate(keys):
            assert s3.send("GET", LOAD, key).expect().body == self.body(number), key
