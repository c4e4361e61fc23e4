"""The life of a store: it imports several times, becomes a site, and meets faults. A site cannot import."""

import random
import time

from clients import NEW_KEYS, OLD_KEYS, Clients
from invariants import assert_equal_to_model, assert_versions, unnotified, unreplicated
from launcher import until
from ledger import deal_buckets
from wires import REJECTED
from world import DAY_SECONDS

WRITES_PER_BUCKET = 6


class Story:
    def __init__(self, world, seed):
        self._world, self._dice = world, random.Random(seed)
        self._buckets, self._clients = deal_buckets(self._dice), Clients(world, self._dice)
        self._episodes, self._began = [], time.monotonic()

    def run(self, is_short):
        for bucket in self._buckets:
            self._clients.create(bucket)
        self._play([self._import] * (2 if is_short else 4))
        self._play([self._join])
        more = [] if is_short else [self._cut, self._crash, self._rollback_of_secondary, self._rollback_of_primary]
        self._play([self._cut, self._rollback_of_primary, *more])
        self._episodes.append("end")
        self._wait_for_targets(lambda version: REJECTED in version.key)
        self._world.archive.rejects = self._world.webhook.rejects = False
        for target in ("archive", "hook"):
            self._world.east.ctl("target", "retry", target).exits(0)

        # A version that was being rejected during the retry is set aside after it, and waits for another one.
        until(self._is_archive_idle, "no version is pending", pause=0.5)
        self._world.east.ctl("target", "retry", "archive").exits(0)
        self._wait_for_targets(lambda _: False)
        self._check()
        assert self._clients.counts["expired"], "no rule has run"

    def summary(self):
        counts = ", ".join(f"{count} {name}" for name, count in self._clients.counts.items())
        return f"{counts} in {time.monotonic() - self._began:.0f} s: {', '.join(self._episodes)}"

    def _with(self, feature):
        return [bucket for bucket in self._buckets if feature in bucket.features]

    def _play(self, episodes):
        """Each target is away for a random half of the episodes."""
        self._dice.shuffle(episodes)
        outages = [self._dice.sample(range(len(episodes)), len(episodes) // 2) for _ in range(2)]
        for number, episode in enumerate(episodes):
            self._episodes.append(episode.__name__.replace("_", " ").strip())
            self._world.archive.is_away, self._world.webhook.is_away = (number in away for away in outages)
            episode()
            self._check()
            time.sleep(4 * DAY_SECONDS)
            self._check()
        self._world.archive.is_away = self._world.webhook.is_away = False

    def _work(self, servers, buckets, keys):
        for bucket in self._dice.sample(buckets * WRITES_PER_BUCKET, len(buckets) * WRITES_PER_BUCKET):
            self._clients.work(servers, bucket, keys)

    def _work_at_sites(self):
        for bucket in self._dice.sample(self._buckets, len(self._buckets) // 2):
            self._clients.change_rules(self._world.sites[0] if self._world.is_cut else self._dice.choice(self._world.sites), bucket)
        self._work(self._world.sites, self._buckets, OLD_KEYS[:3] + NEW_KEYS)

    def _import(self):
        old, east, imported = self._world.old, self._world.east, self._with("imported")
        for bucket in self._buckets:
            self._clients.change_rules(old if bucket in imported else east, bucket)
        self._work([old], imported * 4, OLD_KEYS)
        self._work([east], self._buckets, NEW_KEYS)
        names = [word for bucket in imported for word in ("--bucket", bucket.name)]
        east.run_import(old, "--name", "move", "--remove", "--verify-content", "--apply-settings", *names)
        for bucket in imported:
            bucket.set_rules(bucket.rules_at_source)

    def _join(self):
        east = self._world.east
        for bucket in self._with("limited"):
            east.ctl("quota", "set", "--bucket", bucket.name, "--bytes", f"{self._dice.randint(100, 600)}KiB").exits(0)
        self._world.join()
        until(lambda: self._world.west.s3.buckets() == east.s3.buckets(), "west has the buckets")
        self._work_at_sites()
        self._world.wait_for_sites()

    def _cut(self):
        self._world.set_cut(True)
        self._work_at_sites()
        self._check()
        self._world.set_cut(False)
        self._world.wait_for_sites()

    def _crash(self):
        self._work_at_sites()
        site = self._dice.choice(self._world.sites)
        site.kill()
        site.start()
        self._world.wait_for_sites()

    def _rollback_of_primary(self):
        self._rollback(self._world.sites[0])

    def _rollback_of_secondary(self):
        self._rollback(self._world.sites[1])

    def _rollback(self, site):
        site.take_snapshot()
        self._world.wait_for_sites()
        self._work_at_sites()

        # What only this site has would be lost with its files: changes that the peer lacks, and events that wait.
        self._world.wait_for_sites()
        for version in unnotified(self._world, self._buckets) if site is self._world.east else ():
            version.makes_event = False
        site.roll_back()
        self._world.wait_for_sites()

    def _check(self):
        is_clean = self._world.sites_say_equal()
        self._clients.counts["clean statuses"] += is_clean
        for bucket in self._buckets:
            for site in self._world.sites:
                if is_clean:
                    assert_equal_to_model(site, bucket)
                else:
                    assert_versions(site, bucket, lambda version, site=site: version.written_at == site.name)
            if "replicated" in bucket.features:
                unreplicated(self._world, bucket, lambda version: is_clean or version.written_at != "west")
        unnotified(self._world, self._buckets)
        if is_clean:
            kept = sum(not entry.is_marker for bucket in self._buckets for entry in self._world.east.s3.listing(bucket.name))
            written = sum(bool(one.body) and not one.is_removed for bucket in self._buckets for one in bucket.versions())
            self._clients.counts["expired"] = written - kept

    def _is_archive_idle(self):
        return not any(self._world.east.report(f"/buckets/{one.name}/replication")["pending"] for one in self._with("replicated"))

    def _wait_for_targets(self, may_wait):
        def missing():
            versions = [one for bucket in self._with("replicated") for one in unreplicated(self._world, bucket, lambda _: True)
                        if not bucket.may_stay_behind(one)]
            return [one for one in versions + unnotified(self._world, self._buckets) if not may_wait(one)]

        until(lambda: not missing(), lambda: f"the targets have {missing()[:3]}: {self._world.east.ask('/targets/archive/items')}",
              pause=0.5)
