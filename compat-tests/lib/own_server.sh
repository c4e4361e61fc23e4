# For suites that run an `ambry dev` of their own, with TLS, beside the shared one. Source it with the suite's name.
if [ -n "${COMPAT_EXTERNAL:-}" ]; then
  echo "skip $1: it starts its own server"
  exit 0
fi
COMPAT_SCRATCH=$COMPAT_SCRATCH/$1
mkdir -p "$COMPAT_SCRATCH" && cd "$COMPAT_SCRATCH" || exit 1
server_pick_ports
server_use_tls || exit 1
trap server_stop EXIT
[ -n "${COMPAT_BINARY:-}${COMPAT_NO_BUILD:-}" ] || dotnet build "$COMPAT_ROOT/tools/ambryctl" -c Release -nologo -v q >&2

ctl() { "$COMPAT_AMBRYCTL" "$@" --admin "127.0.0.1:$COMPAT_ADMIN_PORT"; }
