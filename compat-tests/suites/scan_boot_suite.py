"""c-icap has started before clamd, and answers 204 to everything. The scanner "icap" worked before the restart."""

import os
import subprocess
import sys

import urllib3
from checks import check, client, refused, run

AMBRYCTL, ADMIN = sys.argv[1:]
MARK = os.environ["SCAN_MARK"].encode()
s3 = client(retries={"total_max_attempts": 1})


def ctl(*words):
    return subprocess.run([AMBRYCTL, *words, "--admin", ADMIN], text=True, capture_output=True)


@check
def a_scanner_that_lost_its_engine_is_unavailable_from_the_first_upload():
    refused("ServiceUnavailable", s3.put_object, Bucket="icap", Key="marked", Body=MARK)


@check
def a_scanner_that_never_found_the_test_file_is_used_unless_it_must_find_it():
    """An approval that overtakes the content counts as too large."""
    for name in "new", "strict":
        s3.create_bucket(Bucket=name)
        ctl("scan", "enable", "--bucket", name, "--scanner", name, "--accept-too-large").check_returncode()
    s3.put_object(Bucket="new", Key="key", Body=b"x")
    refused("ServiceUnavailable", s3.put_object, Bucket="strict", Key="key", Body=b"x")


@check
def both_and_a_clamd_that_skips_large_content_are_reported():
    tested, status = ctl("scan", "status"), ctl("status")
    metrics = urllib3.PoolManager().request("GET", f"http://{ADMIN}/metrics").data.decode()
    assert tested.returncode == 1, tested
    assert "scanner new: ok; warning: it passes the EICAR test file, and is still used" in tested.stdout, tested
    assert "The scanner new may be broken" in status.stdout and 'ambry_gateway_scanner_broken{scanner="new"} 1' in metrics, status
    for name, words in ("icap", ", so it counts as unavailable"), ("clamd", " in content within"):
        assert f"scanner {name}: FAILED: it passes the EICAR test file{words}" in tested.stdout, tested
        assert f"The scanner {name} is broken" in status.stdout, status
        assert f'ambry_gateway_scanner_broken{{scanner="{name}"}} 1' in metrics


run()
