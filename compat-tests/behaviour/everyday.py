"""
Runs each job on the earlier builds and on today's, and compares the results.
A job takes a build, and yields triples: what was looked at, its result, and the result that is intended today.
The intended one keeps a job from passing because it fails everywhere.
"""

import os
import traceback

import client_jobs
import operator_jobs
from builds import Build
from checks import IS_SHORT
from client import in_parallel
from differences import check_list, judge, report
from processes import run
from released import COMMITS, choose, programs_of

JOBS = {job.__name__: job for job in client_jobs.JOBS + operator_jobs.JOBS}
SHORT_JOBS = "mc_mirror rclone s3cmd application two_way_replication site_away".split()
# The first two releases lack MinIO's admin API, sites, targets and imports.
RELEASES = list(COMMITS)[2:]


def observe(job, build):
    """Returns the results, the intended ones, and the fault of a job that broke off."""
    results, intended = {}, {}
    build.transcript.write_text("")
    try:
        for what, result, intent in job(build):
            assert what not in results, f"the job has two results for: {what}"
            results[what], intended[what] = result, intent
    except Exception:
        return results, intended, [f"it broke off on {build.name}: {traceback.format_exc(limit=-3)}"]
    return results, intended, []


def compare(name, today, earlier):
    (now, intended, broken), *others = in_parallel(lambda build: observe(JOBS[name], build), [today, *earlier])
    for build, (then, _, broken_then) in zip(earlier, others, strict=True):
        found = {f"{what}: {then.get(what)} -> {now.get(what)}": "" for what in then | now if then.get(what) != now.get(what)}
        faults = broken + broken_then or judge("everyday", build.name, name, found) + [
            f"on both builds, {what}: {now[what]}, not {intended[what]}" for what in now if then.get(what) == now[what] != intended[what]]
        report(f"{name} as in {build.name}: {len(now)} results, {len(found)} differ",
               faults and [*faults, today.transcript.read_text(errors="replace")[-600:]])


def main():
    check_list("everyday", [(release, name) for release in RELEASES for name in JOBS])
    releases = choose("COMPAT_RELEASES", RELEASES, RELEASES[-1:] if IS_SHORT else RELEASES)
    earlier = [Build(release, *programs_of(release)) for release in releases]
    today = Build("today", os.environ["AMBRY"], os.environ["AMBRYCTL"])
    # Its first run writes its configuration, which two at once would both do.
    run("mc", "alias", "list")
    for name in choose("COMPAT_PARTS", JOBS, SHORT_JOBS if IS_SHORT else JOBS):
        compare(name, today, earlier)
