# shellcheck shell=bash
# Imports from real servers and from a folder; see ../import. Runs only when it is named.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
set -o pipefail
[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip import: it starts its own servers"; exit 0; }
need_boto3
[ -n "${COMPAT_NO_BUILD:-}" ] || dotnet build "$COMPAT_ROOT/tools/ambryctl" -c Release -nologo -v q -clp:NoSummary >&2 || exit 1
AMBRY=$(server_binary)
export AMBRY AMBRYCTL=$COMPAT_AMBRYCTL

need_conda() { need "$1" "micromamba create -p DIR -c conda-forge $2"; }

run_part() (
  case $1 in
    minio | again | proxied | drives | settings | unreadable) need_conda minio minio-server; need_conda mc minio-client; need openssl "apt-get install openssl" ;;
    forwarded) need_conda minio minio-server; need_conda mc minio-client; need_conda nginx nginx ;;
    misread)
      need_conda minio minio-server
      [ -x "${AMBRY_RELEASE_4:-}/ambry" ] || { echo "skip misread: AMBRY_RELEASE_4 must name the programs of release 0.4.0"; exit 0; }
      ;;
    aged)
      need_conda minio minio-server; need_conda mc minio-client; need rclone "apt-get install rclone"; need aws "apt-get install awscli"
      need minio-2023.08.23 ".ci/install DIR" ;;
    peers) need_conda weed seaweedfs; need_conda garage garage ;;
    plan | layouts | fill) need_conda minio minio-server; need_conda mc minio-client ;;
    fallback | slashes | volume) need_conda minio minio-server ;;
    speed) need_conda minio minio-server; need rclone "apt-get install rclone" ;;
  esac
  { mkdir "$COMPAT_SCRATCH/import-$1" && cd "$COMPAT_SCRATCH/import-$1"; } || exit 1
  # A copy of the mounts in another suite's namespace would keep a file system alive through its power cut.
  program=("$PYTHON")
  [[ $1 != volume && $1 != fill ]] || program=(unshare --mount "$PYTHON")
  "${program[@]}" "$COMPAT_HERE/import" "$1" 2>&1 | sed -uE "s/^(ok|not ok|#) /\1 $1: /" || echo "not ok the import's part $1 ended with $?"
)

# The parts often wait, so they run side by side. A measurement has the machine to itself.
for part in ${COMPAT_PARTS:-$(sized "minio again proxied peers fallback folder slashes forwarded" "minio again folder slashes")}; do
  case $part in
    speed | memory) wait; run_part "$part" ;;
    *) run_part "$part" & ;;
  esac
done
wait
