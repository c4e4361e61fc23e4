# shellcheck shell=bash
# The ways of other stores and of brokers, as targets; see ../feed. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need mc "micromamba create -p DIR -c conda-forge minio-client"
need minio "micromamba create -p DIR -c conda-forge minio-server"
need_boto3
# The short form has no brokers. run_feed_suite does not return.
if is_short; then run_feed_suite targets; fi

need_brokers
need socat "apt-get install socat"
run_feed_suite targets
