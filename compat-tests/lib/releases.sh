# shellcheck shell=bash
# releases.sh N PARTS: opens what release 0.N.0 stored, and compares it with that release's answers.
# A missing program or namespace fails the suite, because no other check opens these samples.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip release$1: it starts its own servers"; exit 0; }
PATH=$PATH:/usr/sbin
for program in ip zstd; do
  command -v $program >/dev/null || { echo "$program is missing: apt-get install iproute2 zstd" >&2; exit 1; }
done
need_boto3
AMBRY=$(realpath "$(server_binary)")
export AMBRY SAMPLE_RELEASE=$1 PYTHONPATH=$COMPAT_HERE/suites:$COMPAT_HERE/lib

# The samples store the ports of their peers and targets, so each part has its own loopback. Its servers end with the namespaces.
isolate=(unshare --net --pid --fork --kill-child --mount-proc)
[ "$(id -u)" = 0 ] || isolate+=(--map-root-user)

# Two parts run at a time, the longest first: the cluster may wait 30 s for the feed leases of its killed machine.
xargs -n 1 -P 2 "${isolate[@]}" "$PYTHON" "$COMPAT_HERE/releases" <<<"${COMPAT_PARTS:-$2}"
