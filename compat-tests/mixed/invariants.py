"""Compares the servers with the model. No client writes meanwhile, and no check waits."""

from client import in_parallel


def assert_versions(site, bucket, is_expected=lambda _: True):
    """An acknowledged version stays until a client or a rule in force removes it."""
    listed = {(entry.key, entry.version, entry.etag): entry for entry in site.s3.listing(bucket.name)}
    versions = [version for version in bucket.versions() if is_expected(version)]
    for version in versions:
        entry = listed.get((version.key, version.id, version.etag))
        assert entry or not version.must_stay, f"{site.name} has lost {version} of {bucket}"
    in_parallel(lambda version: _assert_content(site, bucket, version), [one for one in versions if one.must_stay], threads=2)
    return listed


def assert_equal_to_model(site, bucket):
    """For a site whose status is clean, and for an import that has succeeded."""
    listed = assert_versions(site, bucket)
    allowed = {(version.key, version.id, version.etag) for version in bucket.versions() if not version.is_removed}
    for name, entry in listed.items():
        is_of_rule = entry.is_marker and any(version.may_expire for version in bucket.keys[entry.key])
        assert name in allowed or is_of_rule, f"{site.name} has {entry} of {bucket}, which a client has removed"
    for version in filter(None, map(bucket.current, list(bucket.keys))):
        assert listed[version.key, version.id, version.etag].is_latest, f"{site.name} hides {version} of {bucket}"
    lifecycle = site.s3.send("GET", bucket.name, query={"lifecycle": ""}).expect(200, 404)
    rules = {value.text for value in lifecycle.xml().iter("Value")}
    assert rules == bucket.rules, f"{site.name} has the rules {rules} for {bucket}, and not {bucket.rules}"


def unreplicated(world, bucket, is_at_east):
    """Returns the versions that the archive lacks, after checking that the status admits at least as many."""
    status = world.east.report(f"/buckets/{bucket.name}/replication")
    copy = f"copy-of-{bucket.name}"
    for entry in world.old.s3.listing(copy):
        if not entry.is_marker and entry.version not in bucket.archived:
            read = world.old.s3.send("GET", copy, entry.key, {"versionId": entry.version}).expect()
            bucket.archived[entry.version] = entry.key, read.body
    arrived = set(bucket.archived.values())
    missing = [one for one in bucket.versions()
               if one.body and not one.is_removed and is_at_east(one) and (one.key, one.body) not in arrived]
    assert len(missing) <= status["pending"] + status["failed"], f"the archive lacks {len(missing)} of {bucket}: {missing[:3]}; {status}"
    if not status["pending"] and not status["failed"] and world.sites_say_equal():
        for key, versions in bucket.keys.items():
            if versions and (current := bucket.current(key)) is versions[-1] and is_at_east(current):
                assert world.old.s3.send("GET", copy, key).body == current.body, f"the archive hides {current} of {bucket}"
    return missing


def unnotified(world, buckets):
    """Returns the versions whose event the webhook lacks, after checking that the status is not clean then."""
    (status,) = (line for line in world.east.report("/targets")["targets"] if line["name"] == "hook")
    missing = [one for bucket in buckets for one in bucket.versions()
               if one.makes_event and (bucket.name, one.key, one.etag) not in world.webhook.events]
    assert not missing or status["backlog"] or status["retrying"] or status["setAside"], f"the webhook lacks {missing[:3]}: {status}"
    return missing


def _assert_content(site, bucket, version):
    read = site.s3.send("GET", bucket.name, version.key, {"versionId": version.id}).expect()
    assert read.body == version.body, f"{site.name} has other bytes for {version} of {bucket}"
