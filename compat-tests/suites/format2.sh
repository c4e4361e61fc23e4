# shellcheck shell=bash
# Opens what release 0.2.0 stored, and compares it with that release's answers. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip format2: it starts its own servers"; exit 0; }
need zstd "apt-get install zstd"
need_boto3
samples=${COMPAT_ROOT:?}/tests/Ambry.Integration.Tests/Formats/format-2
COMPAT_SCRATCH=$COMPAT_SCRATCH/format2
mkdir -p "$COMPAT_SCRATCH" && cd "$COMPAT_SCRATCH" || exit 1
unset COMPAT_TLS

unpack() { zstd -dc --long=31 "$samples/$1.tar.zst" | tar -x; }

# compare MANIFEST [HANDLE_URL]
compare() {
  "$PYTHON" "$COMPAT_HERE/suites/format2_manifest.py" "http://127.0.0.1:$COMPAT_ADMIN_PORT" "${@:2}" < <(zstd -dc "$samples/$1.json.zst")
}

serve_dev() {
  server_pick_ports
  trap 'server_stop; rm -rf dev' EXIT
  server_start "$PWD/dev" --customer-keys-without-tls
  compare dev
  server_stop
  server_restart
}

dev() {
  unpack dev
  serve_dev
}

backup() {
  unpack dev
  unpack backup
  rm -r dev/mapping dev/keys
  "$(server_binary)" restore --data dev --file dev.backup --keys ring
  serve_dev
}

cluster() {
  local node handle pids=()
  unpack cluster
  read -r COMPAT_PORT COMPAT_ADMIN_PORT handle < <("$PYTHON" "$COMPAT_HERE/suites/format2_ports.py" cluster "$(hold_ports 9)")
  export AWS_ENDPOINT_URL=http://127.0.0.1:$COMPAT_PORT
  for node in data1 data2 data3 gateway; do
    "$(server_binary)" server --config "cluster/$node/node.json" >>ambry.log 2>&1 &
    pids+=($!)
  done
  # shellcheck disable=SC2064 # The list is complete now, and gone when the trap runs.
  trap "kill -KILL ${pids[*]}; wait" EXIT
  echo "${pids[3]}" >ambry.pid
  server_wait_ready
  compare cluster "http://127.0.0.1:$handle"
}

check "a dev folder of 0.2.0 opens whole" dev
check "a backup of 0.2.0 restores whole" backup
check "a cluster of 0.2.0 opens whole" cluster
