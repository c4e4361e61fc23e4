# shellcheck shell=bash source=compat-tests/lib/check.sh
# Active Directory, with Samba as the domain controller: see domain_suite.py. Runs only when it is named.
. "$COMPAT_HERE/lib/check.sh"
need samba ".ci/install --full"
need_boto3
unshare --net --mount true || { echo "skip the suite domain needs namespaces"; exit 0; }
# Samba has fixed ports and paths. An unpacked one is laid over /usr, and its state stays in the namespace.
tree=$(dirname "$(dirname "$(realpath "$(command -v samba)")")")
# shellcheck disable=SC2016
PYTHONPATH=$COMPAT_HERE/lib:$COMPAT_HERE/differential unshare --net --mount bash -ec '
  ip link set lo up
  [ "$0" = /usr ] || mount -t overlay overlay -o "lowerdir=$0:/usr" /usr
  for state in /run /var/log; do mount -t tmpfs tmpfs $state && mkdir $state/samba; done
  exec "$@"' "$tree" "$PYTHON" "$COMPAT_HERE/suites/domain_suite.py" "$(server_binary)" "$COMPAT_AMBRYCTL"
