# s3fs: a bucket as a folder. It copies objects onto themselves to change their times, and copies parts to change a large file.
. "$COMPAT_HERE/lib/check.sh"
need s3fs "apt-get install s3fs"
[ -r /dev/fuse ] && [ -w /dev/fuse ] || { echo "skip s3fs: this machine has no FUSE (/dev/fuse)"; exit 0; }
dir=$COMPAT_SCRATCH/s3fs
bucket=$(unique_bucket s3fs)
mount=$dir/mount
mkdir -p "$mount" "$dir/tmp"
(umask 077 && echo "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" >"$dir/passwd")

mounted() { grep -qF " $mount " /proc/mounts; }

mount_bucket() {
  s3fs "$bucket" "$mount" -o "url=$AWS_ENDPOINT_URL,endpoint=$AWS_REGION,passwd_file=$dir/passwd,tmpdir=$dir/tmp" \
    -o use_path_request_style,sigv4,multipart_size=5,retries=2,connect_timeout=30,readwrite_timeout=60
  for _ in $(seq 600); do mounted && return 0; sleep 0.1; done
  return 1
}

unmount() {
  for _ in $(seq 100); do
    mounted || return 0
    umount "$mount" 2>/dev/null || fusermount -u "$mount" 2>/dev/null || sleep 0.1
  done
  echo "$mount is busy"
  return 1
}
trap 'unmount || umount -l "$mount"' EXIT

# Nothing that s3fs remembers may help: every comparison is made in a mount of its own.
compare() {
  unmount
  mount_bucket
  diff -r "$dir/tree" "$mount/tree"
}

copy_tree() {
  make_file "$dir/tree/small" 1000
  make_file "$dir/tree/deep/er/with space ü" 70000
  make_file "$dir/tree/large" $((23 * 1024 * 1024))
  : >"$dir/tree/empty"
  cp -r "$dir/tree" "$mount/"
  compare
}

# change FOLDER: the same commands on the disk and in the bucket.
change() {
  (
    cd "$1"
    echo more >>small
    mv small deep/renamed
    mv deep deeper
    printf 'in the middle' | dd of=large bs=1 seek=$((11 * 1024 * 1024)) conv=notrunc status=none
    truncate -s 10 empty
    chmod 640 large
    touch -d 2020-02-02T02:02:02Z large
    mkdir made
    ln -s ../large made/link
  )
}

change_both() {
  change "$dir/tree"
  change "$mount/tree"
  compare
  same "$(stat -c '%a %Y' "$mount/tree/large")" "$(stat -c '%a %Y' "$dir/tree/large")"
}

remove_tree() {
  rm -r "$mount/tree"
  same "$(ls -A "$mount")" ""
  unmount
  aws s3 rb "s3://$bucket"
}

aws s3 mb "s3://$bucket" >&2 || exit 1
if ! mount_bucket 2>"$dir/mount.log" && grep -qi "not permitted\|mount failed" "$dir/mount.log"; then
  echo "skip s3fs: mounting is not allowed here: $(head -n 1 "$dir/mount.log")"
  exit 0
fi
check "mount a bucket" mounted
check "copy a tree in, read it in a fresh mount" copy_tree
check "append, overwrite, rename, truncate, chmod, link" change_both
check "remove it all" remove_tree
