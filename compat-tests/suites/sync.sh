# A real tree of thousands of files: the installed .NET SDK's own folder, up and down again, every byte compared.
. "$COMPAT_HERE/lib/check.sh"
need aws "apt-get install awscli"
dir=$COMPAT_SCRATCH/sync
bucket=$(unique_bucket sync)
mkdir -p "$dir"
need_tree
files=$(sized 3000 300) megabytes=$(sized 300 20)

tree_is_large_enough() {
  [ "$(find "$TREE" -type f | wc -l)" -ge "$files" ]
  [ "$(du -sm "$TREE" | cut -f1)" -ge "$megabytes" ]
}

up() { aws s3 sync "$TREE" "s3://$bucket/sdk" --no-progress --only-show-errors; }
again() { same "$(aws s3 sync "$TREE" "s3://$bucket/sdk" --no-progress | wc -l)" 0; }
down() {
  aws s3 sync "s3://$bucket/sdk" "$dir/back" --no-progress --only-show-errors
  diff -r "$TREE" "$dir/back"
}
count() { same "$(aws s3 ls "s3://$bucket/sdk/" --recursive | wc -l)" "$(find "$TREE" -type f | wc -l)"; }

check "the tree has $files files and $megabytes MB" tree_is_large_enough
check "make a bucket" aws s3 mb "s3://$bucket"
check "sync the tree up" up
check "list it whole" count
check "a second sync has nothing to do" again
check "sync it down and compare every byte" down
check "remove it" aws s3 rm "s3://$bucket" --recursive --only-show-errors
check "remove the bucket" aws s3 rb "s3://$bucket"
rm -rf "$dir"
