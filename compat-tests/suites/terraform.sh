# Terraform's AWS provider creates, changes, imports and destroys IAM resources and buckets. The provider is large, so
# the suite runs only when it is named, with its folder in TERRAFORM_PLUGINS.
. "$COMPAT_HERE/lib/check.sh"
need terraform "micromamba create -y -p /tmp/terraform -c conda-forge terraform terraform-provider-aws"
[ -d "${TERRAFORM_PLUGINS:-}" ] || { echo "skip TERRAFORM_PLUGINS names no folder with the AWS provider"; exit 0; }

# Terraform must not look for updates.
export CHECKPOINT_DISABLE=1 TF_IN_AUTOMATION=1 TF_INPUT=0 TF_CLI_ARGS=-no-color
mkdir -p "$COMPAT_SCRATCH/terraform"
cd "$COMPAT_SCRATCH/terraform" || exit 1
cp "$COMPAT_HERE/suites/terraform.tf" main.tf

# converges STAGE: after the apply, a plan finds no difference.
converges() {
  terraform apply -auto-approve -var "stage=$1"
  terraform plan -detailed-exitcode -var "stage=$1"
}

imports_a_key() {
  local key
  key=$(terraform output -raw key)
  terraform state rm aws_iam_access_key.ann
  terraform import -var stage=two aws_iam_access_key.ann "$key"
  terraform plan -detailed-exitcode -var stage=two
}

# The plan reads every resource, and only the block names the store.
reads_through_a_block_of_endpoints() {
  trap 'rm endpoints_override.tf' EXIT
  printf 'provider "aws" {\n  endpoints {\n    iam = "%s"\n    sts = "%s"\n  }\n}\n' "$AWS_ENDPOINT_URL"{,} >endpoints_override.tf
  env -u AWS_ENDPOINT_URL terraform plan -detailed-exitcode -var stage=two
}

check "init" terraform init -plugin-dir "$TERRAFORM_PLUGINS"

# Without an override, each command first hashes the provider's gigabyte.
provider=$(dirname "$(find -L "$PWD/.terraform" -name 'terraform-provider-aws*' -type f -print -quit)")
printf 'provider_installation {\n  dev_overrides {\n    "hashicorp/aws" = "%s"\n  }\n}\n' "$provider" >override.tfrc
export TF_CLI_CONFIG_FILE=$PWD/override.tfrc

check "create" converges one
check "change in place" converges two
check "endpoints in the provider's block" reads_through_a_block_of_endpoints
check "import an access key" imports_a_key
check "destroy" terraform destroy -auto-approve -var stage=two

[ -z "${COMPAT_EXTERNAL:-}" ] || { echo "skip buckets: their rules need targets"; exit 0; }
cp "$COMPAT_HERE/suites/terraform_buckets.tf" main.tf
sed -n '/^    provider "aws" {/,/^    }/p' "$COMPAT_ROOT/docs/iam.md" >provider.tf

add_targets() {
  local admin=(--admin "127.0.0.1:$COMPAT_ADMIN_PORT")
  "$COMPAT_AMBRYCTL" target add terraform-hook webhook "endpoint=http://127.0.0.1:$COMPAT_ADMIN_PORT/unused" "${admin[@]}"
  "$COMPAT_AMBRYCTL" target add terraform-copy s3 "endpoint=$AWS_ENDPOINT_URL" "access_key=$AWS_ACCESS_KEY_ID" \
    "secret_key=$AWS_SECRET_ACCESS_KEY" "${admin[@]}"
}

# The name ACCOUNT.HOST needs no DNS here, because the store also takes the requests that are meant for a proxy.
changes_tags_through_s3_control() {
  sed -i '/skip_/d' provider.tf
  local -x HTTP_PROXY=$AWS_ENDPOINT_URL NO_PROXY=127.0.0.1 AWS_ENDPOINT_URL_S3_CONTROL=http://control.test
  converges one
  converges two
  curl -s "http://127.0.0.1:$COMPAT_ADMIN_PORT/metrics" | contains '"TagResource"'
  terraform destroy -auto-approve -var stage=two
}

check "targets for the buckets' rules" add_targets
check "create buckets and all their settings, with the manual's block and a bare address" converges one
check "destroy them" terraform destroy -auto-approve -var stage=one
check "create, change and destroy them, with tags through S3 Control" changes_tags_through_s3_control
