"""One seed: a random bucket, an accident, its undo, and the comparison."""

import copy
import itertools
import random
import re

import accidents
import views
from buckets import Bucket

RETENTION = ["ObjectLockMode", "ObjectLockRetainUntilDate"]
VERSIONING = [[None], [None], [None], ["Enabled"], ["Enabled"], [None, "Enabled"], [None, "Enabled", "Suspended"]]


class Trip:
    def __init__(self, seed, s3, versionings=VERSIONING, at_minio=False):
        self.seed, self.chance = seed, random.Random(seed)
        versioning = self.chance.choice(versionings)
        self.accident = accidents.choose(self.chance, versioning, at_minio)
        is_removable = self.accident is not accidents.delete_folder
        self.bucket = Bucket(s3, f"trip-{seed}", self.chance, versioning, at_minio, is_removable)
        self.name, self.printed = self.bucket.name, ""
        self._before, self._remedy = {}, None

    def __str__(self):
        return f"{self.accident.__name__}, versioning {self.bucket.versioning}, undo {self._remedy}"

    def record(self, store):
        self._before[store] = self._view(store)

    def cause(self, store):
        self.bucket.s3 = store.root
        before = views.histories(store.root, self.name), views.listing(store.root, self.name)
        self._remedy = self.accident(self.bucket, store)
        assert before != (views.histories(store.root, self.name), views.listing(store.root, self.name)), "nothing has happened"

    def undo(self, store):
        """Some restores get the ACLs only in a second run."""
        verb, path, flags = self._remedy
        by_command = self.seed % 8 == 1
        if omits_acls := self.bucket.has_acls and self.bucket.maybe(0.5):
            self.printed = store.undo(verb, path, flags, by_command)
            self._compare_without_acls(store)
            if verb == "restore-bucket":
                (deleted,) = [line for line in store.admin("GET", "/undo/buckets")["buckets"] if line["name"] == self.name]
                verb, path, flags = "restore", f"{self.name}@{deleted['id']}", flags | {"to": self.name}
        if not omits_acls or self._named("its ACL"):
            self.printed += "\n" + store.undo(verb, path, flags | {"acls": True}, by_command)
        if self._named("a removed delete marker") and not self.bucket.at_minio:
            self.compare(store)
            self.printed = store.undo(verb, path, {"at": flags["since"], "acls": True}, by_command)

    def differences(self, store):
        return views.differences(*self._pair(store))

    def differences_at_replica(self, before, found):
        """The destination may keep the objects of the accident as earlier versions."""
        if self.accident is accidents.synchronize:
            found["versions"] = {key: found["versions"].get(key, set()) & objects for key, objects in before["versions"].items()}
            for key in self._named("it did not exist then"):
                found["current"].pop(key, None)
        return views.differences(before, found)

    def compare(self, store):
        assert not (found := self.differences(store)), "\n".join([*found[:5], f"printed: {self.printed}"])

    def _view(self, store):
        return views.record(store, self.name, is_imported=self.bucket.at_minio)

    def _named(self, omission):
        return set(re.findall(f"left '(.*)': {omission}", self.printed))

    def _compare_without_acls(self, store):
        """An object of a named key may lack grants, and then refuse the callers that had them."""
        expected, found = self._pair(store)
        for key in self._named("its ACL"):
            old, new = expected["keys"][key], found["keys"][key]
            for was, now in [(old["current"], new["current"]), *zip(old["history"], new["history"], strict=False)]:
                if "marker" not in (was, now):
                    was |= {who: now[who] for who in ("user", "stranger") if now[who] == "AccessDenied"}
                    if "acl" in was:
                        owners = {was["acl"]["Owner"]["ID"], expected["settings"]["acl"]["Owner"]["ID"]}
                        own = [grant for grant in was["acl"]["Grants"] if grant["Grantee"].get("ID") in owners]
                        own = own or [{"Grantee": was["acl"]["Owner"] | {"Type": "CanonicalUser"}, "Permission": "FULL_CONTROL"}]
                        was["acl"]["Grants"] = own if own == now["acl"]["Grants"] else was["acl"]["Grants"]
        assert not (lines := views.differences(expected, found)), "\n".join(["without ACLs:", *lines[:5], f"printed: {self.printed}"])

    def _pair(self, store):
        """The earlier view and the present one, without the skips that docs/undo.md has and that the command has printed."""
        view, found = copy.deepcopy(self._before[store]), self._view(store)
        if self.accident is accidents.synchronize and "delete-newer" not in self._remedy[2]:
            for key in self._named("(?:it did not exist then|its newer versions stay)"):
                old, new = view["keys"][key], found["keys"][key]
                new["history"] = new["history"][len(new["history"]) - len(old["history"]):]
                if old["listed"] is None and key in self._named("it did not exist then"):
                    new["listed"], new["current"] = None, old["current"]
        for key in self._named("a removed delete marker"):
            old = view["keys"][key]
            old["history"] = list(itertools.dropwhile(lambda version: version == "marker", old["history"]))
            old["listed"], old["current"] = found["keys"][key]["listed"], found["keys"][key]["current"]
            assert old["current"]["root"] == old["history"][0]["root"], f"{key} shows another version"
        for key in self._named("a version without retention"):
            old, new = view["keys"][key], found["keys"][key]
            for was, now in [(old["current"], new["current"]), *zip(old["history"], new["history"], strict=False)]:
                for who in store.callers if "marker" not in (was, now) else []:
                    if isinstance(was[who], dict) and isinstance(now[who], dict) and "ObjectLockMode" not in was[who]:
                        was[who] |= {name: now[who][name] for name in RETENTION if name in now[who]}
        if self.accident is accidents.delete_bucket:
            settings = view["settings"]
            for name in ("lifecycle", "replication"):
                if isinstance(settings[name], dict) and f"left {name} rule" in self.printed:
                    for rule in settings[name].get("ReplicationConfiguration", settings[name])["Rules"]:
                        rule["Status"] = "Disabled"
            if "arn:minio:sqs::hook:webhook" in self.printed:
                settings["notification"] = {}
        return view, found
