# SSE-S3, SSE-KMS and SSE-C with boto3 and the aws CLI; then verify, backup, restore and rebuild.
. "$COMPAT_HERE/lib/check.sh"
need_boto3
need aws "apt-get install awscli"
. "$COMPAT_HERE/lib/own_server.sh" encryption

start() { server_start "$PWD/data" --segment-size 8MiB "$@"; }
boto() { "$PYTHON" "$COMPAT_HERE/suites/encryption_suite.py" "$@"; }

cli() {
  local key=0123456789abcdef0123456789abcdef
  aws s3 cp file s3://encrypted/cli --sse
  aws s3 cp s3://encrypted/cli s3://encrypted/cli-c --sse-c --sse-c-key $key
  aws s3 cp s3://encrypted/cli-c - --sse-c --sse-c-key $key | cmp - file
}

with_rclone() {
  unset AWS_CA_BUNDLE
  export RCLONE_S3_PROVIDER=Other RCLONE_S3_ENV_AUTH=true RCLONE_S3_ENDPOINT=$AWS_ENDPOINT_URL
  export RCLONE_S3_SERVER_SIDE_ENCRYPTION=aws:kms RCLONE_S3_SSE_KMS_KEY_ID=first
  rclone copyto file :s3:encrypted/rclone
  rclone cat :s3:encrypted/rclone | cmp - file
}

keys() {
  ctl kms rotate first
  refuses "still needed" ctl kms schedule-deletion first
  ctl kms list | grep 'first  *enabled  *2'
  ctl kms export >keys.json
}

restore() {
  ctl mapping verify
  ctl mapping backup backup
  server_kill9
  refuses "encrypted objects" "$(server_binary)" restore --data elsewhere --file backup
  rm -r data/mapping
  "$(server_binary)" restore --data data --file backup
  start
  boto read
}

rebuild() {
  server_stop
  rm -r data/mapping
  start --accept-loss metadata
  ctl mapping rebuild --yes
  ctl kms import keys.json
  ctl mapping verify
  boto read
}

make_file file 100000
start || exit 1
check "ambryctl creates a key" ctl kms create first
boto write data || exit 1
long_check "aws s3 cp with --sse and --sse-c" cli
if command -v rclone >/dev/null; then check "rclone with SSE-KMS" with_rclone; else echo "skip rclone is not installed"; fi
check "a key rotates, and is not deleted while it is needed" keys
check "a restore needs the ring, and reads everything" restore
check "a rebuild with the exported keys reads everything" rebuild
