# Object lock: boto3 (see objectlock_suite.py), the aws command line, and restic in a bucket with a default retention.
. "$COMPAT_HERE/lib/check.sh"
need_boto3
need aws "apt-get install awscli"
need restic "apt-get install restic"
"$PYTHON" "$COMPAT_HERE/suites/objectlock_suite.py" || exit
dir=$COMPAT_SCRATCH/objectlock
bucket=$(unique_bucket locked)
make_file "$dir/tree/file" 100000
export RESTIC_REPOSITORY=s3:$AWS_ENDPOINT_URL/$bucket/backups RESTIC_PASSWORD=compat RESTIC_CACHE_DIR=$dir/cache

restic() { command restic --option s3.bucket-lookup=path --option s3.region="$AWS_REGION" --quiet "$@"; }

configure() {
  aws s3api create-bucket --bucket "$bucket" --object-lock-enabled-for-bucket
  aws s3api put-object-lock-configuration --bucket "$bucket" \
    --object-lock-configuration 'ObjectLockEnabled=Enabled,Rule={DefaultRetention={Mode=GOVERNANCE,Days=1}}'
}

locked_put() {
  local id
  id=$(aws s3api put-object --bucket "$bucket" --key file --body "$dir/tree/file" --object-lock-mode GOVERNANCE \
    --object-lock-retain-until-date 2099-01-01 --query VersionId --output text)
  refuses "object lock" aws s3api delete-object --bucket "$bucket" --key file --version-id="$id"
}

back_up() {
  restic init
  restic backup "$dir/tree"
  restic check --read-data
}

remove() {
  aws s3api list-object-versions --bucket "$bucket" --output json \
    --query '{Objects: [Versions, DeleteMarkers][].{Key: Key, VersionId: VersionId}}' >"$dir/versions"
  aws s3api delete-objects --bucket "$bucket" --delete "file://$dir/versions" --bypass-governance-retention
  aws s3api delete-bucket --bucket "$bucket"
}

long_check "aws creates a bucket with a default retention" configure
long_check "aws locks a version and cannot delete it" locked_put
long_check "restic backs up under the default retention" back_up
long_check "aws removes everything with the bypass" remove
rm -rf "$dir"
