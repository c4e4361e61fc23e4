# rclone: its own S3 client, with MD5 checks of every transfer.
. "$COMPAT_HERE/lib/check.sh"
need rclone "apt-get install rclone"
dir=$COMPAT_SCRATCH/rclone
bucket=$(unique_bucket rclone)
mkdir -p "$dir"
# rclone reads SSL_CERT_FILE, and the SDK inside it fails when this is set.
unset AWS_CA_BUNDLE
export RCLONE_CONFIG=$dir/rclone.conf
cat >"$RCLONE_CONFIG" <<CFG
[ambry]
type = s3
provider = Other
env_auth = true
endpoint = $AWS_ENDPOINT_URL
region = $AWS_REGION
force_path_style = true
CFG
make_file "$dir/tree/top" 999
make_file "$dir/tree/deep/er/file with space" 5000
make_file "$dir/tree/deep/plus+and%percent" 100
make_file "$dir/tree/unicode-äöü-日本" 77
make_file "$dir/tree/empty" 0
make_file "$dir/tree/large" $((64 * 1024 * 1024))

up() { rclone copy "$dir/tree" "ambry:$bucket/tree"; }
verify() { rclone check --download "$dir/tree" "ambry:$bucket/tree"; }
hashes() { rclone check "$dir/tree" "ambry:$bucket/tree"; }
down() { rclone copy "ambry:$bucket/tree" "$dir/back" && diff -r "$dir/tree" "$dir/back"; }
server_copy() { rclone copyto "ambry:$bucket/tree/top" "ambry:$bucket/copy" && rclone cat "ambry:$bucket/copy" | cmp - "$dir/tree/top"; }
server_move() { rclone moveto "ambry:$bucket/copy" "ambry:$bucket/moved" && rclone lsf "ambry:$bucket" | lacks -x copy; }
listing() { same "$(rclone lsf -R --files-only "ambry:$bucket/tree" | wc -l)" 6; }
streamed() { rclone rcat "ambry:$bucket/streamed" <"$dir/tree/large" && rclone cat "ambry:$bucket/streamed" | cmp - "$dir/tree/large"; }

# Changes nothing but the time: only the checksum can tell that there is nothing to send.
by_checksum() {
  touch -d 2020-02-02 "$dir/tree/top"
  rclone sync --checksum -v "$dir/tree" "ambry:$bucket/tree" 2>"$dir/sync.log"
  lacks Copied "$dir/sync.log"
}

# Every write and the deletion stay readable by their time in the name, until they are cleaned up.
versions() {
  local versioned="ambry:$bucket-v"
  rclone mkdir "$versioned"
  rclone backend versioning "$versioned" Enabled
  for text in one two; do
    rclone rcat "$versioned/note.txt" <<<"$text"
    sleep 1.1 # The names that rclone gives to versions have whole seconds, as listings do.
  done
  rclone deletefile "$versioned/note.txt"
  same "$(rclone lsf "$versioned")" ""
  rclone lsf --s3-versions "$versioned" | sort >"$dir/versions"
  same "$(wc -l <"$dir/versions")" 2
  same "$(while read -r name; do rclone cat --s3-versions "$versioned/$name"; done <"$dir/versions" | sort | xargs)" "one two"
  rclone backend cleanup-hidden "$versioned"
  same "$(rclone lsf --s3-versions "$versioned")" ""
  rclone rmdir "$versioned"
}

check "rclone mkdir" rclone mkdir "ambry:$bucket"
check "copy a tree up" up
check "compare by hash" hashes
check "compare by content" verify
check "sync by checksum has nothing to do" by_checksum
check "list it" listing
check "copy it down" down
check "copy on the server" server_copy
check "move on the server" server_move
check "upload of unknown length" streamed
check "purge" rclone purge "ambry:$bucket"
check "versions" versions
