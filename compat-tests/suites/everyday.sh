# shellcheck shell=bash
# Everyday jobs with the least rights, on earlier builds and on today's; see ../behaviour. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
for program in minio mc; do need $program "micromamba create -p DIR -c conda-forge minio-server minio-client"; done
for program in aws rclone restic s3cmd; do need $program "apt-get install awscli rclone restic s3cmd"; done
need_boto3
PYTHONPATH+=:$COMPAT_HERE/feed
run_feed_suite everyday behaviour
