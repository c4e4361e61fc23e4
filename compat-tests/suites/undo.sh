# shellcheck shell=bash
# Random buckets, an accident and its undo; see ../undo. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need minio "micromamba create -p DIR -c conda-forge minio-server"
need_boto3
run_feed_suite undo undo
