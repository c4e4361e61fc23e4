# shellcheck shell=bash disable=SC1091
# The admin listener and the handle API, without a configured secret, behind proxies in their plainest configuration.
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/lib/own_server.sh" published
unset AMBRY_ADMIN_TOKEN
read -r front handles < <(hold_ports 2)
admin=http://127.0.0.1:$COMPAT_ADMIN_PORT proxy=http://127.0.0.1:$front

# Each function becomes a proxy from $front to the port that it gets.
run_haproxy() {
  printf 'global\n maxconn 99\nresolvers default\nlisten a\n mode %s\n bind 127.0.0.1:%s\n server a 127.0.0.1:%s\n' \
    "${2:-http}" "$front" "$1" >haproxy.cfg
  exec haproxy -db -f haproxy.cfg
}

run_haproxy_tcp() { run_haproxy "$1" tcp; }

run_nginx() {
  cat >nginx.conf <<END
daemon off; pid nginx.pid; user nobody $(id -gn nobody); events {}
http {
  access_log off; $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
  server { listen 127.0.0.1:$front; location / { proxy_pass http://127.0.0.1:$1; } }
}
END
  exec nginx -p "$PWD" -e stderr -c nginx.conf
}

run_caddy() {
  printf '{\n admin off\n default_bind 127.0.0.1\n}\n:%s\nreverse_proxy 127.0.0.1:%s\n' "$front" "$1" >Caddyfile
  XDG_DATA_HOME=$PWD XDG_CONFIG_HOME=$PWD exec caddy run --config Caddyfile
}

run_socat() { exec socat "TCP-LISTEN:$front,bind=127.0.0.1,fork,reuseaddr" "TCP:127.0.0.1:$1"; }

# behind PROXY PORT NAME COMMAND…
behind() {
  "run_$1" "$2" >>proxy.log 2>&1 &
  local pid=$!
  curl -s -o /dev/null --retry-connrefused --retry 30 --retry-delay 1 "$proxy/none"
  check "$1: $3" "${@:4}"
  kill "$pid"
  wait "$pid" || true
}

status() { curl -s -o answer -w '%{http_code}' "$@"; }

new_key() { status -d '{}' "$1/credentials" "${@:2}"; }

# sign_in SECRET OPTION…
sign_in() {
  status "$admin/console/api/session" -H 'X-Console-Token: none' \
    -d "{\"accessKey\": \"$AWS_ACCESS_KEY_ID\", \"secretKey\": \"$1\"}" "${@:2}"
}

# needs_token URL
needs_token() {
  same "$(new_key "$1")" 401
  same "$(new_key "$1" -H "Host: 127.0.0.1:$COMPAT_ADMIN_PORT")" 401
  same "$(status "$1/mapping/backup")" 401
  same "$(new_key "$1" -H "Authorization: Bearer $(cat "$data/admin-token")")" 200
  same "$(status "$1/health/ready")" 200
  same "$(status "$1/metrics")" 200
  ctl credential list | contains AKIA
}

only_direct_callers() {
  needs_token "$proxy"
  same "$(new_key "$admin")" 200
}

only_direct_uploads() {
  local upload=(-d blob -H 'x-ambry-service-id: test' -H 'x-ambry-content-type: text/plain')
  same "$(status "$proxy/" "${upload[@]}")" 403
  same "$(status "$proxy/healthCheck")" 200
  same "$(status "http://127.0.0.1:$handles/" "${upload[@]}")" 201
}

signs_in_the_request() {
  same "$(new_key "$admin" --http1.0)" 401
  same "$(new_key "$admin" -H 'X-Forwarded-For: 127.0.0.1')" 401
}

stays_open() {
  same "$(sign_in wrong-secret -H 'Origin: https://storage.example')" 403
  same "$(sign_in "$AWS_SECRET_ACCESS_KEY" -H "Origin: $admin")" 200
  same "$(new_key "$admin")" 200
}

closes() {
  same "$(sign_in "$AWS_SECRET_ACCESS_KEY" -H 'Origin: https://storage.example')" 200
  needs_token "$admin"
  contains 'under https://storage.example' <ambry.log
}

warns_once() {
  same "$(status "$AWS_ENDPOINT_URL" -H 'X-Forwarded-For: 192.0.2.1')" 403
  same "$(sign_in wrong-secret -H 'X-Forwarded-For: 192.0.2.1')" 403
  same "$(grep -c '127.0.0.1 forwards requests' ambry.log)" 1
}

warns_of_any_proxy() {
  "$(server_binary)" dev --check --trusted-proxy 0.0.0.0/0 2>&1 | contains 'warning: .*covers all addresses'
}

swapped_secret() {
  local service
  for service in s3 iam; do
    same "$(status "$AWS_ENDPOINT_URL/?Action=GetCallerIdentity&Version=2011-06-15" \
      --aws-sigv4 "aws:amz:us-east-1:$service" -u "$AWS_SECRET_ACCESS_KEY:$AWS_ACCESS_KEY_ID")" 403
  done
  server_stop
  contains 'claimed access key' <ambry.log
  lacks -F "$AWS_SECRET_ACCESS_KEY" <ambry.log
}

data=$PWD/data
server_start "$data" --segment-size 8MiB --handle-listen "127.0.0.1:$handles" || exit 1
for kind in $(sized "haproxy haproxy_tcp nginx caddy socat" haproxy); do
  behind "$kind" "$COMPAT_ADMIN_PORT" "a stranger gets no key, and a local script does" only_direct_callers
  behind "$kind" "$handles" "a stranger stores no blob" only_direct_uploads
done
check "HTTP/1.0 and a forwarding header need the token" signs_in_the_request
check "a failed or a local sign-in leaves the listener open" stays_open
check "a sign-in under another origin closes it" closes
check "an unlisted proxy is logged once" warns_once
long_check "trust in all addresses is a warning" warns_of_any_proxy
check "a secret in the place of the key is not logged" swapped_secret
server_stop
server_restart --segment-size 8MiB || exit 1
check "it stays closed after a restart" needs_token "$admin"
if is_short; then exit 0; fi

# As a service, the server cannot see the sockets of other users' processes.
[ "$(id -u)" = 0 ] || { echo "skip a server of another user needs root"; exit 0; }
server_stop
home=$(mktemp -d /tmp/published.XXXXXX) data=$home/data
trap 'server_stop; rm -rf "$home"' EXIT
cp -r "$(dirname "$(server_binary)")" "$home/bin"
chown -R 10001 "$home"
(cd "$home" && exec setpriv --reuid 10001 --regid 10001 --clear-groups bin/ambry dev --data "$data" --segment-size 8MiB \
  --listen "127.0.0.1:$COMPAT_PORT" --admin "127.0.0.1:$COMPAT_ADMIN_PORT") >>ambry.log 2>&1 &
echo $! >ambry.pid
server_wait_ready || exit 1
behind nginx "$COMPAT_ADMIN_PORT" "the same for a server of another user" only_direct_callers
behind caddy "$COMPAT_ADMIN_PORT" "the same for a server of another user" only_direct_callers
behind haproxy "$COMPAT_ADMIN_PORT" "the same for a server of another user" needs_token "$proxy"
