# aws CLI v2 with CRT transfers through reverse proxies, with and without TLS. The CRT signs headers that proxies drop,
# such as the Content-Length of a GET. Runs only when it is named: compat-tests/run --suite proxies.
. "$COMPAT_HERE/lib/check.sh"
. "$COMPAT_HERE/lib/proxies.sh"
FILES=100
[[ $(aws --version 2>&1) == aws-cli/2.* ]] || { echo "skip aws CLI v2 is not installed: see compat-tests/README.md"; exit 0; }
[[ $AWS_ENDPOINT_URL == http://* ]] || { echo "skip the proxies end TLS themselves and need an http endpoint"; exit 0; }
upstream=${AWS_ENDPOINT_URL#http://}
dir=$COMPAT_SCRATCH/proxies
bucket=$(unique_bucket proxies)
mkdir -p "$dir" && cd "$dir" || exit 1
server_use_tls || exit 1
export AWS_ENDPOINT_URL=http://$upstream AWS_CONFIG_FILE=$dir/aws-config

# With a given bandwidth the CRT does not try to find out the type of its EC2 instance.
cat >"$AWS_CONFIG_FILE" <<END
[default]
s3 =
  preferred_transfer_client = crt
  target_bandwidth = 100MB/s
  multipart_chunksize = 5MB
END

# One file is empty and three have several parts; most names need escaping.
make_files() {
  local i names=('plain' 'a b' 'a+b=c&d' 'größe' '100%' 'folder/a;b,c' 'a?b#c' "(it's)~@:")
  for ((i = 0; i < FILES; i++)); do
    make_file "files/${names[i % ${#names[@]}]}-$i" $((i % 30 == 29 ? 11000000 + i : i * i * 17))
  done
}

wait_for_store() {
  local i
  for i in $(seq 300); do
    curl -sI "$1" | contains -i '^x-amz-request-id' && return 0
    kill -0 "$proxy_pid" || break
    sleep 0.1
  done
  cat proxy.log
  return 1
}

# transfer URL FROM TO [options]: fails unless every file went through the CRT, which logs each transfer that it ends.
# The CRT uses plain HTTP only if the endpoint is given as an option, not in AWS_ENDPOINT_URL.
transfer() {
  aws --endpoint-url "$1" s3 cp "${@:2}" --recursive --no-progress --debug >transfer.out 2>transfer.log ||
    { grep -aE '^(upload failed|download failed|fatal error)' transfer.log; return 1; }
  same "$(grep -cE '^(up|down)load: ' transfer.out)" $FILES
  same "$(grep -ac 'Meta request finished with error code 0 ' transfer.log)" $FILES
}

up() {
  wait_for_store "$1"
  transfer "$1" files "$2" --metadata 'with_underscore=a  b'
}

down() {
  rm -rf back
  transfer "$1" "$2" back
  diff -r files back
}

proxy_pid=
stop_proxy() {
  [ -z "$proxy_pid" ] || { kill "$proxy_pid"; wait "$proxy_pid"; }
  proxy_pid=
}
trap stop_proxy EXIT

make_files
check "make a bucket" aws s3 mb "s3://$bucket"
for proxy in caddy traefik nginx haproxy; do
  command -v $proxy >/dev/null || { echo "skip $proxy is not installed: see compat-tests/README.md"; continue; }
  read -r plain secure < <(hold_ports 2)
  "run_$proxy" >proxy.log 2>&1 &
  proxy_pid=$!
  for url in "http://127.0.0.1:$plain" "https://127.0.0.1:$secure"; do
    scheme=${url%%:*}
    check "$proxy, $scheme: $FILES uploads" up "$url" "s3://$bucket/$proxy/$scheme"
    check "$proxy, $scheme: $FILES downloads, every byte compared" down "$url" "s3://$bucket/$proxy/$scheme"
    check "$proxy, $scheme: $FILES deletes" aws --endpoint-url "$url" s3 rm "s3://$bucket/$proxy/$scheme" --recursive --only-show-errors
  done
  stop_proxy
done
check "remove the bucket" aws s3 rb "s3://$bucket"
rm -rf files back
