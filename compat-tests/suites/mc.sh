# MinIO's client against `ambry server DIR`, configured only as MinIO would be. Runs only when it is named.
. "$COMPAT_HERE/lib/check.sh"
# Debian's `mc` is a file manager.
if ! mc --version 2>/dev/null | grep -q 'RELEASE\|MinIO'; then
  echo "skip MinIO's mc is not installed: micromamba create -p DIR -c conda-forge minio-client"
  exit 0
fi
. "$COMPAT_HERE/lib/own_server.sh" mc
# With AWS_REGION, mc would not ask for the region.
unset AMBRY_ACCESS_KEY AMBRY_SECRET_KEY AWS_REGION AWS_DEFAULT_REGION
export MC_CONFIG_DIR=$PWD/config MINIO_ROOT_USER=minioadmin MINIO_ROOT_PASSWORD_FILE=$PWD/password
export MINIO_DEFAULT_BUCKETS=plain,open:public,files:download,inbox:upload
echo minioadmin >password
url=http://127.0.0.1:$COMPAT_PORT

start() {
  "$(server_binary)" server data --address "127.0.0.1:$COMPAT_PORT" --console-address "127.0.0.1:$COMPAT_ADMIN_PORT" "$@" >>ambry.log 2>&1 &
  echo $! >ambry.pid
  for _ in $(seq 1200); do curl -fs -o /dev/null "$url/minio/health/live" && break; sleep 0.1; done
  mc alias set local "$url" minioadmin minioadmin
}
has() { local text=$1 said; shift; said=$("$@"); grep -q -- "$text" <<<"$said" || { echo "no '$text' in: $said"; return 1; }; }
count() { "$@" | wc -l; }
status() { curl -s -o /dev/null -w '%{http_code}' "$@"; }

ready() {
  start
  has "is ready" timeout 120 mc ready local
  has "is ready" timeout 120 mc ready --cluster-read local
  has "status=ok" mc ping --count 1 local
  refuses "signature" mc alias set wrong "$url" minioadmin wrong-password
}

buckets() {
  same "$(count mc ls local)" 4
  mc mb local/media
  mc mb --ignore-existing local/media
  mc mb --region eu-west-1 local/far
  mc stat local/media
  mc rb local/far
}

copies() {
  make_file small 1000
  make_file large 40000000
  mc cp small large local/media/
  mc cp --attr 'colour=red' --tags 'kind=test' small 'local/media/dir/with space+ü'
  mc cp local/media/large local/plain/large
  mc cp local/plain/large back
  cmp back large
  mc put --checksum CRC32C large local/media/put
  mc get local/media/put got
  cmp got large
  mc cp --checksum SHA256 small local/media/summed
  mc cp --preserve small local/media/preserved
  mc mv local/media/put local/media/moved
  mc cat local/media/moved | cmp - large
  mc cat --offset 10 local/media/small | cmp - <(tail -c +11 small)
  printf 'one\ntwo\n' | mc pipe --part-size 5MiB local/media/piped
  same "$(mc head -n 1 local/media/piped)" one
  has "Colour" mc stat 'local/media/dir/with space+ü'
  mc od if=large of=local/media/od size=5MiB parts=2
}

trees() {
  for name in a b sub/c sub/deep/d; do make_file "tree/$name" 2000; done
  # Objects have whole seconds, so a file from the second of its upload would count as newer.
  find tree -type f -exec touch -d yesterday {} +
  mc mirror tree local/media/tree
  same "$(mc diff tree local/media/tree)" ""
  rm tree/a
  mc mirror --remove --overwrite tree local/media/tree
  mc mirror local/media/tree local/plain/tree
  mc cp --recursive local/plain/tree/ restored
  diff -r tree restored
  same "$(count mc ls --recursive local/media/tree)" 3
  same "$(mc find local/media/tree --name d)" local/media/tree/sub/deep/d
  has "3 objects" mc du local/media/tree
  has deep mc tree local/media
  mc rm --recursive --force local/media/tree
  same "$(count mc ls local/media/tree/)" 0
  same "$(count mc ls --incomplete local/media)" 0
}

anonymous() {
  has '`public`' mc anonymous get local/open
  has '`download`' mc anonymous get local/files
  has '`upload`' mc anonymous get local/inbox
  has '`private`' mc anonymous get local/media
  for access in download upload public; do
    mc anonymous set $access local/media
    has "\`$access\`" mc anonymous get local/media
  done
  same "$(status "$url/media/small")" 200
  mc anonymous get-json local/media >policy.json
  mc anonymous set none local/media
  same "$(status "$url/media/small")" 403
  mc anonymous set-json policy.json local/media
  mc anonymous set private local/media
  mc anonymous set download local/media/dir
  has "media/dir" mc anonymous list local/media
  has "with" mc anonymous links --recursive local/media/dir
  same "$(status "$url/media/dir/with%20space%2B%C3%BC") $(status "$url/media/small")" "200 403"
}

shares() {
  curl -fs "$(mc share download local/media/small | sed -n 's/^Share: //p')" | cmp - small
  bash -c "$(mc share upload local/media/shared | sed -n 's/^Share: //p' | sed 's/<FILE>/small/') -fs"
  mc cat local/media/shared | cmp - small
}

tags() {
  mc tag set local/media/small 'a=1&b=2'
  has '"b":"2"' mc tag list --json local/media/small
  mc tag remove local/media/small
  mc tag set local/media 'team=storage'
  has storage mc tag list local/media
}

versions() {
  mc mb --with-versioning local/history
  has enabled mc version info local/history
  for text in one two; do echo $text >text; mc cp text local/history/key; done
  mc rm local/history/key
  same "$(count mc ls --versions local/history)" 3
  mc undo --last 2 --force local/history/key
  same "$(mc cat local/history/key)" one
  mc version suspend local/history
  mc rb --force local/history
}

locks() {
  mc mb --with-lock local/locked
  mc retention set --default governance 1d local/locked
  mc cp small local/locked/key
  has GOVERNANCE mc retention info local/locked/key
  mc legalhold set local/locked/key
  has ON mc legalhold info local/locked/key
  mc legalhold clear local/locked/key
  mc rm --versions --force local/locked/key || true
  mc stat local/locked/key
  mc rm --versions --force --bypass local/locked/key
  mc rb local/locked
}

settings() {
  mc ilm rule add --expire-days 30 --prefix logs/ local/media
  mc ilm rule add --noncurrent-expire-days 7 local/media
  has logs/ mc ilm rule ls local/media
  mc ilm rule export local/media | mc ilm rule import local/plain
  mc ilm rule rm --all --force local/media
  echo '<CORSConfiguration><CORSRule><AllowedOrigin>https://app.example</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>' >cors.xml
  mc cors set local/media cors.xml
  has app.example mc cors get local/media
  mc cors remove local/media
  mc encrypt set sse-s3 local/media
  mc cp small local/media/sealed
  has SSE-S3 mc stat local/media/sealed
  mc encrypt clear local/media
}

metrics() {
  token=$(mc admin prometheus generate local | sed -n 's/ *bearer_token: //p')
  has '^ambry_ready 1' curl -fs -H "Authorization: Bearer $token" "$url/minio/v2/metrics/cluster"
  same "$(status "$url/minio/v2/metrics/cluster")" 403
}

trace() {
  timeout 120 mc admin trace local >all.trace 2>&1 &
  local all=$!
  timeout 120 mc admin trace --errors --verbose local >errors.trace 2>&1 &
  local errors=$!
  for _ in $(seq 300); do
    echo text | mc pipe local/plain/traced
    status "$url/plain/traced"
    grep -q '200 OK.*plain/traced' all.trace && grep -q '403 Forbidden' errors.trace && break
    sleep 0.2
  done
  kill "$all" "$errors"
  has '200 OK.* s3\..*plain/traced' cat all.trace
  has 'GET /plain/traced' cat errors.trace
  lacks '200 OK\|Signature' errors.trace
  mc admin user add local viewer the-secret-of-viewer
  mc alias set viewer "$url" viewer the-secret-of-viewer
  # mc does not show the body of this refusal.
  refuses "Unable to listen" timeout 120 mc admin trace viewer
  mc admin policy attach local consoleAdmin --user viewer
  timeout 120 mc admin trace viewer >viewer.trace 2>&1 &
  local viewer=$!
  for _ in $(seq 300); do status "$url/plain/traced"; grep -q traced viewer.trace && break; sleep 0.2; done
  mc admin user disable local viewer
  wait "$viewer" || true
  has EOF cat viewer.trace
}

missing() {
  refuses "see ambryctl" mc admin config get local region
}

restart() {
  mc anonymous set none local/open
  server_stop
  mkdir certs
  cp tls.crt certs/public.crt
  cp tls.key certs/private.key
  url=https://127.0.0.1:$COMPAT_PORT
  MINIO_PROMETHEUS_AUTH_TYPE=public MINIO_SITE_REGION=eu-north-1 start --certs-dir certs
  has '`private`' mc anonymous get local/open
  mc cat local/media/large | cmp - large
  key=local/media/secret=$(printf '%064d' 7)
  mc cp --enc-c "$key" small local/media/secret
  mc cat --enc-c "$key" local/media/secret | cmp - small
  same "$(status "$url/minio/metrics/v3")" 200
  mc rb --force local/media
}

archives() {
  python3 -m zipfile -c archive.zip password
  for kind in iam bucket; do
    refuses "ambryctl mapping backup" mc admin cluster $kind export local
    refuses "ambryctl import start" mc admin cluster $kind import local archive.zip
  done
}

check "alias set, ready, ping" ready
check "default buckets, mb, rb" buckets
check "cp, mv, put, get, cat, head, pipe, stat, od" copies
check "mirror, diff, ls, find, du, tree, rm" trees
check "anonymous" anonymous
check "share" shares
check "tag" tags
check "version, undo" versions
check "retention, legalhold" locks
check "ilm, cors, encrypt" settings
check "the token of admin prometheus generate" metrics
check "admin trace" trace
check "admin and watch name what is missing" missing
check "admin cluster export and import are refused in words" archives
check "a restart with TLS and a region leaves existing buckets alone" restart
