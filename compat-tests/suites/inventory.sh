# shellcheck shell=bash disable=SC1091
# DuckDB reads inventory reports in CSV and Parquet: see inventory_suite.py.
. "$COMPAT_HERE/lib/check.sh"
need_boto3
command -v duckdb >/dev/null || { echo "not ok duckdb is not installed: .ci/install --full"; exit 0; }
. "$COMPAT_HERE/lib/own_server.sh" inventory

server_start "$PWD/data" --segment-size 8MiB || exit 1
ctl kms create reports >&2 || exit 1
"$PYTHON" "$COMPAT_HERE/suites/inventory_suite.py" \
  "$COMPAT_AMBRYCTL" "127.0.0.1:$COMPAT_ADMIN_PORT"
