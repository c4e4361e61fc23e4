# shellcheck shell=bash
# Finds the processes that this run has started, by a variable that they inherit.
export CI_RUN_FOLDER=${work:?}

started() { grep -lzxsF "CI_RUN_FOLDER=$work" /proc/[0-9]*/environ | cut -d / -f 3; }

has_no_servers() {
  local pid line found=0
  for pid in $(started); do
    line=$({ tr '\0' ' ' <"/proc/$pid/cmdline"; } 2>/dev/null)
    if [[ $line =~ (ambry|ambry-faults|minio)(\.dll)?\ (dev|server) ]]; then
      echo "not ok a check has left process $pid: $line"
      found=1
    fi
  done
  return $found
}

# Also after Ctrl-C, which background jobs ignore. Scripts get ten seconds to remove their mounts and folders.
end_all() {
  local pids
  export -n CI_RUN_FOLDER
  mapfile -t pids < <(jobs -p; started)
  kill -TERM "${pids[@]}" 2>/dev/null
  for _ in $(seq 50); do
    mapfile -t pids < <(started)
    [ ${#pids[@]} -gt 0 ] || return 0
    sleep 0.2
  done
  kill -KILL "${pids[@]}" 2>/dev/null
}
