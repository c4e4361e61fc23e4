# shellcheck shell=bash
# Two clusters with 100 ms between them, through three cuts and the loss of the primary site. Runs only when it is named.
# A missing program or namespace fails the suite, because no other check covers sites over a real network.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip sites: it starts its own servers"; exit 0; }
for program in ip vde_switch wirefilter; do
  command -v $program >/dev/null || { echo "$program is missing: apt-get install iproute2 vde-switch vde-wirefilter" >&2; exit 1; }
done
need_boto3
[ -n "${COMPAT_NO_BUILD:-}" ] || dotnet build "$COMPAT_ROOT/tools/ambryctl" -c Release -nologo -v q -clp:NoSummary >&2 || exit 1
AMBRY=$(server_binary)
export AMBRY AMBRYCTL=${AMBRYCTL:-$COMPAT_AMBRYCTL}
export AMBRY_ADMIN_TOKEN=compat-admin-token-of-sites PYTHONPATH=$PYTHONPATH:$COMPAT_HERE/disks:$COMPAT_HERE/import

# Mounts, links and servers end with these namespaces.
{ mkdir "$COMPAT_SCRATCH/sites" && cd "$COMPAT_SCRATCH/sites"; } || exit 1
as_root=()
[ "$(id -u)" = 0 ] || as_root=(--map-root-user)
exec unshare "${as_root[@]}" --mount --net --pid --fork --kill-child --mount-proc "$PYTHON" -u "$COMPAT_HERE/sites"
