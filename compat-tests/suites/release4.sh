# shellcheck shell=bash
# Opens what release 0.4.0 stored, and compares it with that release's answers. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/releases.sh" 4 "cluster set tiers sites restored from-file degraded drives large"
