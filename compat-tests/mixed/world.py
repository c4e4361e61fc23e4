"""Two Ambry servers, and a MinIO that is both the old store and the archive. Only east imports and has targets."""

import shutil

from client import in_parallel
from launcher import until
from ports import hold_port
from processes import run
from sources import Minio
from target import Ambry
from wires import Archive, Link, Webhook

DAY_SECONDS = 1


class Site(Ambry):
    def __init__(self, name, ends):
        port = hold_port()
        self.link = ends.enter_context(Link(port))
        super().__init__("--site-listen", f"127.0.0.1:{port}", "--site-address", self.link.address,
                         "--lifecycle-day", f"{DAY_SECONDS}s", name=name)

    def report(self, path):
        return until(lambda: self.ask(path), f"{self.name} answers {path}")

    def take_snapshot(self):
        self.kill()
        run("cp", "-a", "--sparse=always", self.folder, f"{self.folder}.snapshot")
        self.start()

    def roll_back(self):
        self.kill()
        shutil.rmtree(self.folder)
        shutil.move(f"{self.folder}.snapshot", self.folder)
        self.start()

    def says_equal(self):
        status = self.report("/sites")
        return not status["problems"] and not any(peer["backlog"] != 0 or peer["isComparing"] for peer in status["peers"])


class World:
    def __init__(self, ends):
        self.old, self.east, self.west = Minio(), Site("east", ends), Site("west", ends)
        in_parallel(ends.enter_context, (self.old, self.east, self.west))
        self.sites = [self.east]
        self.archive, self.webhook = ends.enter_context(Archive(self.old.port)), ends.enter_context(Webhook())
        key, secret = self.old.s3.keys
        self.east.ctl("target", "add", "archive", "s3", f"endpoint=http://{self.archive.address}", f"access_key={key}",
                      f"secret_key={secret}", "attempts=2").exits(0)
        self.east.ctl("target", "add", "hook", "webhook", f"endpoint=http://{self.webhook.address}/", "attempts=2").exits(0)

    @property
    def is_cut(self):
        return self.east.link.is_away

    def set_cut(self, is_cut):
        self.east.link.is_away = self.west.link.is_away = is_cut

    def join(self):
        """The primary is the first of `sites`."""
        self.west.ctl("site", "join", self.east.ctl("site", "add", "west", "--own-name", "east").exits(0).output().strip()).exits(0)
        self.sites.append(self.west)

    def sites_say_equal(self):
        return len(self.sites) == 1 or all(site.says_equal() for site in self.sites)

    def wait_for_sites(self):
        """Does what the status asks of an operator."""
        def is_clean():
            if any(site.report("/sites")["site"]["needsPromotion"] for site in self.sites):
                self.sites.reverse()
                self.sites[0].ctl("site", "promote", "--yes").exits(0)
                until(lambda: not self.sites[1].report("/sites")["site"]["needsPromotion"], "the old primary follows")
            return self.sites_say_equal()

        until(is_clean, lambda: f"the sites are clean: {[site.ask('/sites') for site in self.sites]}", pause=0.2)
