"""The model: what the clients were told, and what may have happened to it since."""

from collections import defaultdict
from dataclasses import dataclass, field

FEATURES = ("imported", "replicated", "locked", "encrypted", "limited", "notifying")


@dataclass(eq=False)
class Version:
    key: str
    id: str
    body: bytes | None = field(repr=False)  # None for a delete marker
    written_at: str
    etag: str = ""
    tag: str = ""
    is_held: bool = False
    is_removed: bool = False
    may_expire: bool = False
    makes_event: bool = False

    @property
    def must_stay(self):
        """Rules also remove a delete marker that hides nothing."""
        return self.body is not None and not self.is_removed and (self.is_held or not self.may_expire)


class Bucket:
    """A lifecycle rule expires the versions with one tag."""

    def __init__(self, name, is_versioned, features):
        self.name, self.is_versioned = name, is_versioned
        self.features = features if is_versioned else features - {"replicated", "locked"}
        self.rules, self.rules_at_source = set(), set()
        self.keys = defaultdict(list)
        self.archived = {}

    def __str__(self):
        return f"{self.name} ({', '.join(['versioned'] * self.is_versioned + sorted(self.features))})"

    def versions(self):
        return [version for versions in self.keys.values() for version in versions]

    def add(self, version):
        if not self.is_versioned:
            for replaced in self.keys[version.key]:
                replaced.is_removed = True
        if self.is_versioned or version.body is not None:
            version.may_expire = version.tag in self.rules
            self.keys[version.key].append(version)

    def set_rules(self, tags):
        self.rules = set(tags)
        for version in self.versions():
            version.may_expire |= version.tag in tags

    def may_stay_behind(self, version):
        """A late version would hide a newer one at the archive, unless that is still here to be sent again."""
        versions = self.keys[version.key]
        return version is not versions[-1] and not versions[-1].must_stay

    def current(self, key):
        """The version that a read must return; None if there is none, or if a rule may have hidden it."""
        for version in reversed(self.keys[key]):
            if version.may_expire:
                return None
            if not version.is_removed:
                return version if version.body is not None else None
        return None


def deal_buckets(dice, count=8):
    """Each feature goes to a random half of the buckets. A quarter has no versioning."""
    hands = {feature: dice.sample(range(count), count // 2) for feature in FEATURES}
    return [Bucket(f"bucket-{n}", n % 4 > 0, {feature for feature in FEATURES if n in hands[feature]}) for n in range(count)]
