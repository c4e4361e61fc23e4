# The same cases against MinIO and against `ambry server DIR`; see ../differential. Runs only when it is named.
# shellcheck shell=bash source=compat-tests/lib/check.sh
. "$COMPAT_HERE/lib/check.sh"
need minio "micromamba create -p DIR -c conda-forge minio-server minio-client"
need nginx "apt-get install nginx"
need rclone "micromamba create -p DIR -c conda-forge rclone"
need_boto3
need_node
[ -x "$COMPAT_HERE/../tools/mc/bin/Release/net11.0/mc" ] || dotnet build "$COMPAT_HERE/../tools/mc" -c Release -v q >&2 || exit
# The cases use MinIO's default ports, so they get their own network.
isolate=(unshare --net --mount --uts)
[ "$(id -u)" = 0 ] || isolate+=(--map-root-user)
"${isolate[@]}" true || { echo "skip the differential suite needs namespaces"; exit 0; }
exec "${isolate[@]}" "$PYTHON" "$COMPAT_HERE/differential" "$(server_binary)"
