# shellcheck shell=bash
# The client suites and task pages of earlier releases against today's programs; see ../behaviour. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need git "apt-get install git"
need_boto3
run_feed_suite earlier behaviour
