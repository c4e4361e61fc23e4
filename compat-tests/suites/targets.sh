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

[ -z "${COMPAT_BROKERS:-}" ] || PATH=$PATH:$COMPAT_BROKERS/bin:$COMPAT_BROKERS/sbin
for program in rabbitmq-server mosquitto redis-server initdb socat; do
  need "$program" "micromamba create -p DIR -c conda-forge rabbitmq-server mosquitto redis-server postgresql; set COMPAT_BROKERS=DIR"
done
need nats-server "apt-get install nats-server"
need kcat "apt-get install kcat"
"$PYTHON" -c 'import pika' 2>/dev/null || PYTHON=/usr/bin/python3
"$PYTHON" -c 'import boto3, pika' 2>/dev/null || { echo "skip pika is not installed: apt-get install python3-boto3 python3-pika"; exit 0; }
run_feed_suite targets
