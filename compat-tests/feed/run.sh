# shellcheck shell=bash

# run_feed_suite NAME [FOLDER], after need_boto3. The S3 client and the servers are those of ../import.
run_feed_suite() {
  [ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip $1: it starts its own servers"; exit 0; }
  [ -n "${COMPAT_NO_BUILD:-}" ] || dotnet build "$COMPAT_ROOT/tools/ambryctl" -c Release -nologo -v q -clp:NoSummary >&2 || exit 1
  AMBRY=$(server_binary)
  export AMBRY AMBRYCTL=$COMPAT_AMBRYCTL PYTHONPATH=$PYTHONPATH:$COMPAT_HERE/import
  { mkdir "$COMPAT_SCRATCH/feed-$1" && cd "$COMPAT_SCRATCH/feed-$1"; } || exit 1
  exec "$PYTHON" -u "$COMPAT_HERE/${2:-feed}" "$1"
}

# After need_boto3.
need_brokers() {
  local program
  [ -z "${COMPAT_BROKERS:-}" ] || PATH=$PATH:$COMPAT_BROKERS/bin:$COMPAT_BROKERS/sbin
  for program in rabbitmq-server mosquitto redis-server initdb; do
    need "$program" "micromamba create -p DIR -c conda-forge rabbitmq-server mosquitto redis-server postgresql; set COMPAT_BROKERS=DIR"
  done
  need nats-server "apt-get install nats-server"
  need kcat "apt-get install kcat"
  "$PYTHON" -c 'import pika' 2>/dev/null || PYTHON=/usr/bin/python3
  "$PYTHON" -c 'import boto3, pika' 2>/dev/null || { echo "skip pika is not installed: apt-get install python3-boto3 python3-pika"; exit 0; }
}
