# shellcheck shell=bash
# The fire drill: a backup, the loss of the store, and its restore; see ../backup. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need minio "micromamba create -p DIR -c conda-forge minio-server"
need restic "apt-get install restic"
need_boto3
PYTHONPATH=$PYTHONPATH:$COMPAT_HERE/undo:$COMPAT_HERE/pages
run_feed_suite backup backup
