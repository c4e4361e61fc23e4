# SSE-KMS with the transit engine of a real Vault on the loopback. Runs only when it is named.
. "$COMPAT_HERE/lib/check.sh"
need vault "micromamba create -p DIR -c conda-forge vault"
need aws "apt-get install awscli"
server_pick_ports
export VAULT_ADDR=http://127.0.0.1:$COMPAT_PORT VAULT_TOKEN=compat-root
. "$COMPAT_HERE/lib/own_server.sh" vault

vault server -dev -dev-no-store-token -dev-root-token-id=$VAULT_TOKEN -dev-listen-address="${VAULT_ADDR#http://}" >vault.log 2>&1 &
trap "kill $!; server_stop" EXIT
export AWS_MAX_ATTEMPTS=1

eventually() {
  for _ in $(seq 120); do "$@" && return; sleep 0.5; done
  return 1
}
new_token() { vault token create -policy=ambry -field=token >token.new && mv token.new token; }
put() { aws s3 cp file "s3://vault/$1" --sse aws:kms --sse-kms-key-id outer; }
get() { aws s3 cp "s3://vault/$1" back && cmp back file; }

set_up() {
  eventually vault secrets enable transit
  vault write -f transit/keys/objects
  printf 'path "transit/%s" { capabilities = ["update"] }\n' encrypt/objects decrypt/objects keys/objects/rotate \
    'encrypt/team.*' 'decrypt/team.*' \
    | vault policy write ambry -
  new_token
  server_start "$PWD/data" --segment-size 8MiB --vault-address "$VAULT_ADDR" --vault-token-file token
  refuses "Vault denies" ctl kms create outer --vault-key misspelt
  ctl kms create outer --vault-key objects
  make_file file 9000000
  aws s3 mb s3://vault
}

rotate() {
  put old
  ctl kms rotate outer
  put new
  get old
  vault write transit/keys/objects/config min_decryption_version=2
  refuses KMSInvalidStateException get old
  get new
}

other_keys() {
  vault write transit/keys/team.derived derived=true
  vault write transit/keys/team.rsa type=rsa-2048
  vault write transit/keys/team.signing type=ed25519
  for key in derived rsa; do
    ctl kms create $key --vault-key team.$key
    aws s3 cp file s3://vault/$key --sse aws:kms --sse-kms-key-id $key
    get $key
  done
  refuses "not supported for key type ed25519" ctl kms create signing --vault-key team.signing
}

renew() {
  vault token revoke "$(cat token)"
  refuses ServiceUnavailable get new
  new_token
  eventually get new
}

sealed() {
  vault operator seal
  refuses ServiceUnavailable put refused
  aws s3 cp file s3://vault/local --sse
}

check "a key in Vault is tried when it is created" set_up
check "old versions read until Vault retires them" rotate
check "derived keys, RSA keys and names with dots work" other_keys
check "a new token is used without a restart" renew
check "a sealed Vault stops only its own keys" sealed
