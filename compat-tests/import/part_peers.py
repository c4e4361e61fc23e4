"""The objects of the part `minio` from SeaweedFS and Garage, as far as they support them."""

import seed
from checks import check
from compare import assert_none, inventory, object_differences, setting_differences
from scale import VERSIONS
from sources import Garage, Seaweed
from target import Ambry

# Each feature is tried. One that fails and is not listed here fails the check, so that the comparison cannot shrink unnoticed.
SEAWEED_LACKS = {"backslashes in keys", "checksums", "checksums of parts", "SSE KMS objects"}
GARAGE_LACKS = {"storage classes", "object tags", "versions", "suspended versioning", "object lock", "SSE S3 objects", "SSE KMS objects",
                "bucket policies", "bucket tags"}


def fill(source, may_lack):
    left_out = []
    for name, feature in seed.FEATURES.items():
        try:
            feature(source.s3)
        except AssertionError:
            if name not in may_lack:
                raise
            left_out.append(name)
    print(f"# left out for {source.name}: {', '.join(left_out)}", flush=True)
    # A long run needs no more than a few pages of a listing.
    count = min(VERSIONS // 10, 2500)
    seed.bulk(source.s3, "plain", count)
    if "versions" not in left_out:
        seed.bulk(source.s3, "versioned", count, versioned=True)


def import_and_compare(source, may_lack):
    with source, Ambry(name=f"ambry-for-{source.name}") as ambry:
        fill(source, may_lack)
        before = inventory(source)
        counters = ambry.run_import(source, "--verify-content")
        assert counters["versions"] == sum(map(len, before.values())), counters
        assert ambry.s3.buckets() == sorted(before)
        assert_none(object_differences(source, ambry) | setting_differences(source, ambry))
        assert ambry.run_import(source)["versions copied"] == 0, "a repeated run copies again"
        assert inventory(source) == before, "the source has changed"


@check
def everything_from_SeaweedFS_arrives_equal_and_once():
    import_and_compare(Seaweed(), SEAWEED_LACKS)


@check
def everything_from_Garage_arrives_equal_and_once():
    import_and_compare(Garage(), GARAGE_LACKS)
