# shellcheck shell=bash
# Notifications to real servers; see ../feed. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need mc "micromamba create -p DIR -c conda-forge minio-client"
need_boto3
# The short form has only the webhook. run_feed_suite does not return.
if is_short; then run_feed_suite events; fi

need_brokers
run_feed_suite events
