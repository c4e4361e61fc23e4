# shellcheck shell=bash source-path=SCRIPTDIR disable=SC1091
# The web console in headless Chromium: see docs/console-development.md. It works with --tls and with --cluster.
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/lib/server.sh"
need_node console
need_chromium

if [ -n "${COMPAT_CLUSTER:-}" ]; then
  export CONSOLE_URL
  CONSOLE_URL=http://$(sed 's/.*"admin":"\([^"]*\)".*/\1/' "$COMPAT_CLUSTER/gateway1/facts")/console/
elif [ -n "${COMPAT_EXTERNAL:-}" ]; then
  echo "skip console: it starts its own server"
  exit 0
else
  COMPAT_SCRATCH=$COMPAT_SCRATCH/console
  mkdir -p "$COMPAT_SCRATCH"
  server_pick_ports
  export CONSOLE_ISSUER=http://localhost:$COMPAT_PORT
  server_pick_ports
  flags=(--oidc-private-origin "$CONSOLE_ISSUER" --console-oidc-issuer "$CONSOLE_ISSUER" --console-oidc-client-id console
    --console-oidc-roles "sso-admins,sso-staff" --backup-folder "$COMPAT_SCRATCH/nas")
  if [ -n "${COMPAT_TLS:-}" ]; then
    export AWS_ENDPOINT_URL=https://127.0.0.1:$COMPAT_PORT COMPAT_ADMIN_SCHEME=https AMBRY_CONSOLE_OIDC_CLIENT_SECRET='a secret:+/'
    flags+=(--admin-tls-certificate "$COMPAT_TLS.crt" --admin-tls-key "$COMPAT_TLS.key")
  fi
  trap server_stop EXIT
  server_start "$COMPAT_SCRATCH/data" "${flags[@]}" || exit 1

  # The flows begin at the link that the server prints.
  export CONSOLE_URL
  for _ in $(seq 1200); do
    CONSOLE_URL=$(awk '$1 == "Console" { print $2 }' "$COMPAT_SCRATCH/ambry.log")
    [ -n "$CONSOLE_URL" ] && break
    sleep 0.1
  done
fi
node "$COMPAT_HERE/console/run.mjs"
