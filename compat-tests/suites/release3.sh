# shellcheck shell=bash
# Opens what release 0.3.0 stored, and compares it with that release's answers. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/releases.sh" 3 "cluster set sites restored degraded"
