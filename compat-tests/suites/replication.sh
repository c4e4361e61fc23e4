# shellcheck shell=bash
# Bucket replication to another Ambry and to MinIO; see ../feed. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/feed/run.sh"
need minio "micromamba create -p DIR -c conda-forge minio-server"
need haproxy "apt-get install haproxy"
need_boto3
run_feed_suite replication
