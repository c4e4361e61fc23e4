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
