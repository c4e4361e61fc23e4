#!/usr/bin/env bash
# Stands in for the long commands of tools/release, in .ci/release-test.py. It notes its call, and runs the script that is planted for it.
set -eu
if [ "$1" = --list ]; then
  printf '%s\n' "NAME SHORT FULL RUNS AREA" "tests 1 1 alone anything:" "undo 1 1 shared undo" "backup - 1 shared backups"
  [ ! -f "$PLANTED/rows" ] || cat "$PLANTED/rows"
  echo
  exit
fi
[ -z "${COMPAT_PARTS:-}" ]
declare -A given=()
for word; do
  given[${previous:-first}]=$word previous=$word
done
case $0 in
  .ci/run) call=${AMBRY_CI_PACKAGES:+trial} call=${call:-check}:${given[--only]} ;;
  compat-tests/run) call=sample ;;
  */bench) call=bench:${given[--only]} ;;
  *) call=${0##*/} ;;
esac
echo "$call" >>"$PLANTED/calls"
if [ -f "$PLANTED/$call" ]; then
  script=$(cat "$PLANTED/$call")
  rm "$PLANTED/$call"
  eval "$script"
fi

# result STEP COUNTS: a line as .ci/tally.sh writes it.
result() { printf '%s\t%s\t%s\t\t%s\ttoday\n' "${call#*:}" "$1" "$2" "$(git rev-parse --short=8 HEAD)" >>"${given[--results]}"; }

case $call in
  check:*)
    result "the rest of ${call#*:}" '0 1 0'
    result step '1 0 0'
    result "the rest of ${call#*:}" '0 0 0'
    ;;
  trial:*) [ -f "$AMBRY_CI_PACKAGES/SHA256SUMS" ] ;;
  bench:*) cp .ci/planted/bench.json "${given[--json]}" ;;
  sample) mkdir "$COMPAT_SAMPLE" ;;
  package)
    mkdir -p "${given[--out]}"
    cd "${given[--out]}"
    echo "${given[--registry]:-} ${given[--repository]:-} ${DEBFULLNAME:-} ${DEBEMAIL:-}" >inputs
    tar -czf "ambry-1.2.3-linux-${given[--arch]:-x64}.tar.gz" ./inputs
    [ -z "${given[--pages]:-}" ] || find "${given[--pages]}" -maxdepth 2 -name '*.md' -exec cp -t . {} +
    sums=$(sha256sum -- *)
    echo "$sums" >SHA256SUMS
    ;;
esac
