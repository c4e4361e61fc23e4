# s3cmd, an older client with its own signing and listing code.
. "$COMPAT_HERE/lib/check.sh"
need s3cmd "apt-get install s3cmd"
dir=$COMPAT_SCRATCH/s3cmd
bucket=$(unique_bucket s3cmd)
make_file "$dir/small" 4321
make_file "$dir/large" $((40 * 1024 * 1024))
host=${AWS_ENDPOINT_URL#*://}
secure=False
[[ $AWS_ENDPOINT_URL != https:* ]] || secure=True
cat >"$dir/config" <<CFG
[default]
access_key = $AWS_ACCESS_KEY_ID
secret_key = $AWS_SECRET_ACCESS_KEY
host_base = $host
host_bucket = $host
use_https = $secure
ca_certs_file = ${SSL_CERT_FILE:-}
bucket_location = $AWS_REGION
CFG
s3() { s3cmd -c "$dir/config" --no-progress "$@"; }

round_trip() {
  s3 put "$dir/$1" "s3://$bucket/$1"
  s3 get --force "s3://$bucket/$1" "$dir/$1.back"
  cmp "$dir/$1" "$dir/$1.back"
}
listing() {
  s3 put "$dir/small" "s3://$bucket/folder/with space+plus"
  s3 ls "s3://$bucket/" | contains "DIR.*folder/"
  s3 ls -r "s3://$bucket/" | contains -F "folder/with space+plus"
}
copy_move() {
  s3 cp "s3://$bucket/small" "s3://$bucket/copied"
  s3 mv "s3://$bucket/copied" "s3://$bucket/moved"
  s3 get --force "s3://$bucket/moved" "$dir/moved"
  cmp "$dir/moved" "$dir/small"
}
sync_tree() {
  mkdir -p "$dir/tree/a/b"
  for i in 1 2 3; do make_file "$dir/tree/a/b/$i" $((i * 1000)); done
  s3 sync "$dir/tree/" "s3://$bucket/tree/"
  s3 sync "s3://$bucket/tree/" "$dir/tree-back/"
  diff -r "$dir/tree" "$dir/tree-back"
}
anonymous() { curl -sS --noproxy '*' -o "$dir/anonymous" -w '%{http_code}' "$AWS_ENDPOINT_URL/$1"; }
public_acl() {
  local open=$bucket-acl
  refuses AccessControlListNotSupported s3 setacl --acl-public "s3://$bucket/small"
  # s3cmd before 2.4 cannot set the object ownership.
  curl -fsS --noproxy '*' -X PUT --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'x-amz-object-ownership: ObjectWriter' "$AWS_ENDPOINT_URL/$open"
  s3 put "$dir/small" "s3://$open/small"
  same "$(anonymous "$open/small")" 403
  s3 setacl --acl-public "s3://$open/small"
  same "$(anonymous "$open/small")" 200
  cmp "$dir/anonymous" "$dir/small"
  s3 setacl --acl-private "s3://$open/small"
  same "$(anonymous "$open/small")" 403
  s3 rb --recursive --force "s3://$open"
}
information() { s3 info "s3://$bucket/small" | contains "File size: 4321"; }

check "s3cmd mb" s3 mb "s3://$bucket"
check "put and get a small file" round_trip small
check "put and get in parts" round_trip large
check "listing and odd keys" listing
check "copy and move" copy_move
check "setacl --acl-public and a download without keys" public_acl
check "sync a tree both ways" sync_tree
check "del --recursive and rb" bash -c "s3cmd -c '$dir/config' del --recursive --force s3://$bucket/ && s3cmd -c '$dir/config' rb s3://$bucket"
