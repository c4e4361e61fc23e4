# restic: many small objects, listings by folder, lock files; it verifies every byte that it reads back.
. "$COMPAT_HERE/lib/check.sh"
need restic "apt-get install restic"
dir=$COMPAT_SCRATCH/restic
bucket=$(unique_bucket restic)
mkdir -p "$dir/tree"
export RESTIC_REPOSITORY=s3:$AWS_ENDPOINT_URL/$bucket/backups RESTIC_PASSWORD=compat RESTIC_CACHE_DIR=$dir/cache
cp -rL "$SDK_FOLDER"/*/Roslyn "$dir/tree/"
make_file "$dir/tree/changing" $((20 * 1024 * 1024))

restic() { command restic --option s3.bucket-lookup=path --option s3.region="$AWS_REGION" --quiet "$@"; }
snapshots() { restic snapshots --json | grep -o '"short_id"' | wc -l; }

second_backup() {
  cp -r "$dir/tree" "$dir/first"
  make_file "$dir/tree/added ü" 100000
  make_file "$dir/other/changing" $((21 * 1024 * 1024))
  cat "$dir/other/changing" >>"$dir/tree/changing"
  rm -r "$dir"/tree/Roslyn/bincore
  restic backup "$dir/tree"
  same "$(snapshots)" 2
}

# restore SNAPSHOT FOLDER: its content must be that of the folder.
restore() {
  rm -rf "$dir/back"
  restic restore "$1" --target "$dir/back"
  diff -r "$dir/back$dir/tree" "$2"
}

restore_both() {
  restore latest "$dir/tree"
  restore "$(restic snapshots --json | grep -o '"short_id":"[^"]*"' | sed -n 1p | cut -d '"' -f 4)" "$dir/first"
}

forget_and_prune() {
  restic forget --keep-last 1 --prune
  same "$(snapshots)" 1
  restic check --read-data
  restore latest "$dir/tree"
}

check "restic init makes the bucket and the repository" restic init
check "back up a tree" restic backup "$dir/tree"
long_check "the bucket encrypts from now on" aws s3api put-bucket-encryption --bucket "$bucket" \
  --server-side-encryption-configuration '{"Rules": [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]}'
long_check "back up what changed" second_backup
long_check "check" restic check
long_check "restore both snapshots" restore_both
check "forget --prune, check every byte, restore" forget_and_prune
check "remove it" aws s3 rb --force "s3://$bucket"
rm -rf "$dir"
