# shellcheck shell=bash
# MinIO's SDKs for Python and .NET against `ambry server DIR`. Runs only when it is named.
# COMPAT_SERVER=minio runs the same checks against MinIO.
# shellcheck source=/dev/null
. "$COMPAT_HERE/lib/check.sh"
need minio-python "micromamba create -p DIR -c conda-forge minio boto3; link DIR/bin/python as minio-python"
[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip miniosdks: it starts its own server"; exit 0; }
[ -n "${COMPAT_NO_BUILD:-}" ] || dotnet build "$COMPAT_HERE/Ambry.Compat.DotNet" -c Release -nologo -v q -clp:NoSummary >&2 || exit 1
server_pick_ports
unset AMBRY_ACCESS_KEY AMBRY_SECRET_KEY
MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY "${COMPAT_SERVER:-$(server_binary)}" server \
  "$COMPAT_SCRATCH/miniosdks" --address "127.0.0.1:$COMPAT_PORT" --console-address "127.0.0.1:$COMPAT_ADMIN_PORT" >&2 &
trap 'kill $!' EXIT
curl -fs --retry 120 --retry-delay 1 --retry-all-errors "$AWS_ENDPOINT_URL/minio/health/cluster" >&2 || exit 1
PYTHONPATH=$COMPAT_HERE/lib minio-python -B "$COMPAT_HERE/suites/miniosdks_suite.py" &&
  dotnet "$COMPAT_HERE/Ambry.Compat.DotNet/bin/Release/net11.0/Ambry.Compat.DotNet.dll" minio
