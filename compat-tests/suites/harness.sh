# shellcheck shell=bash disable=SC1091,SC2329
# The suites' own means: a client that fails without output fails its check, and no process outlives a run.
. "$COMPAT_HERE/lib/check.sh"
{ mkdir "$COMPAT_SCRATCH/harness" && cd "$COMPAT_SCRATCH/harness"; } || exit 1

client() { return "$CLIENT_STATUS"; }
in_substitution() { same "$(client)" ""; }
in_pipe() { client | cat; }
in_both() { same "$(client | wc -l)" 0; }
before_lacks() { client | lacks text; true; }
in_condition() { same "$(client)" "" || true; }

outcome() { COMPAT_SCRATCH=$PWD CLIENT_STATUS=$2 check it "$1" | sed -n 1p; }
for place in in_substitution in_pipe in_both before_lacks; do
  check "a client's exit code counts ${place/_/ }" same "$(outcome $place 0), $(outcome $place 1)" "ok it, not ok it"
done
check "a command may fail in a condition" same "$(outcome in_condition 1)" "ok it"

# ends_daemon LAST_COMMAND STATUS
ends_daemon() {
  local status=0
  mkdir folder
  python3 "$COMPAT_HERE/lib/supervise.py" folder bash -c "(setsid sleep 600 & echo \$! >pid); $1" || status=$?
  same "$status" "$2"
  [ ! -e "/proc/$(cat pid)" ]
  [ ! -e folder ]
}
check "a daemon ends with its run" ends_daemon "exit 3" 3
check "a daemon ends when its run is stopped" ends_daemon "kill \$PPID; exec sleep 600" 143
