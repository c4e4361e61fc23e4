# `aws sts` for every call, the OIDC provider actions of `aws iam`, and a real OIDC provider on the loopback. IAM and STS
# use their own listener, over TLS. Runs only when it is named.
. "$COMPAT_HERE/lib/check.sh"
need aws "apt-get install awscli"
need_node
server_pick_ports
ISSUER=https://127.0.0.1:$COMPAT_PORT IAM_ADDRESS=127.0.0.1:$COMPAT_ADMIN_PORT
. "$COMPAT_HERE/lib/own_server.sh" sts
trap 'stop_provider; server_stop' EXIT

ARN=arn:aws:iam::000000000000
HOST=${ISSUER#https://}
PROVIDER=(--open-id-connect-provider-arn "$ARN:oidc-provider/$HOST")
KEYS=(--query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]')
export AWS_MAX_ATTEMPTS=1 AWS_DEFAULT_OUTPUT=text AWS_ENDPOINT_URL_IAM=https://$IAM_ADDRESS AWS_ENDPOINT_URL_STS=https://$IAM_ADDRESS

start() { server_start "$PWD/data" --segment-size 8MiB --iam-listen "$IAM_ADDRESS" "$@"; }
eventually() {
  for _ in $(seq 120); do "$@" && return; sleep 0.5; done
  return 1
}
policy() { echo "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",$1}]}"; }
# as FILE COMMAND…: runs the command with the keys in the file.
as() (
  read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN <"$1"
  export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
  "${@:2}"
)
whoami() { aws sts get-caller-identity --query Arn; }
list() { aws s3api list-objects-v2 --bucket sts; }
put() { aws s3 cp file "s3://sts/$1"; }

start_provider() {
  node "$COMPAT_HERE/node/oidc.mjs" serve "$ISSUER" "$COMPAT_TLS.crt" "$COMPAT_TLS.key" "$1" >>provider.log 2>&1 &
  echo $! >provider.pid
  eventually curl -sf -o /dev/null "$ISSUER/.well-known/openid-configuration"
}
stop_provider() { [ ! -f provider.pid ] || kill "$(cat provider.pid)"; }
login() { node "$COMPAT_HERE/node/oidc.mjs" login "$ISSUER" "$1" >"$1.jwt"; }
exchange() {
  aws sts assume-role-with-web-identity --role-arn "$ARN:role/web" --role-session-name "$1" \
    --web-identity-token "file://$1.jwt" "${KEYS[@]}"
}

set_up() {
  start
  make_file file 9000000
  aws s3 mb s3://sts
  same "$(whoami)" "$ARN:root"
  refuses InvalidAction curl -s --fail-with-body "$AWS_ENDPOINT_URL_STS/sts"
  aws iam create-user --user-name ann
  aws iam put-user-policy --user-name ann --policy-name p --policy-document "$(policy '"Action":["s3:*","sts:*"],"Resource":"*"')"
  aws iam create-access-key --user-name ann --query 'AccessKey.[AccessKeyId,SecretAccessKey]' >ann.keys
}

assume_role() {
  aws iam create-role --role-name writer --assume-role-policy-document "$(policy "\"Principal\":{\"AWS\":\"$ARN:user/ann\"},
    \"Action\":\"sts:*\",\"Condition\":{\"StringEquals\":{\"sts:ExternalId\":\"x1\"}}")"
  aws iam attach-role-policy --role-name writer --policy-arn arn:aws:iam::aws:policy/AmazonS3FullAccess
  local assume=(as ann.keys aws sts assume-role --role-arn "$ARN:role/writer" --role-session-name work "${KEYS[@]}")
  refuses AccessDenied "${assume[@]}"
  "${assume[@]}" --external-id x1 --duration-seconds 900 --tags Key=team,Value=blue >role.keys
  same "$(as role.keys whoami)" arn:aws:sts::000000000000:assumed-role/writer/work
  as role.keys put parts
  "${assume[@]}" --external-id x1 --policy-arns arn=arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess >reader.keys
  as reader.keys list
  refuses "no session policy allows" as reader.keys put refused
}

session_token() {
  as ann.keys aws sts get-session-token "${KEYS[@]}" >own.keys
  same "$(as own.keys whoami)" "$ARN:user/ann"
  refuses InvalidClientTokenId as own.keys aws iam get-user
}

federation_token() {
  as ann.keys aws sts get-federation-token --name guest --policy "$(policy '"Action":"s3:ListBucket","Resource":"*"')" "${KEYS[@]}" >guest.keys
  same "$(as guest.keys whoami)" arn:aws:sts::000000000000:federated-user/guest
  as guest.keys list
  refuses AccessDenied as guest.keys put refused
}

provider_actions() {
  local print=0123456789abcdef0123456789abcdef01234567
  aws iam create-open-id-connect-provider --url "$ISSUER" --client-id-list old --tags Key=a,Value=1
  aws iam add-client-id-to-open-id-connect-provider "${PROVIDER[@]}" --client-id app
  aws iam remove-client-id-from-open-id-connect-provider "${PROVIDER[@]}" --client-id old
  aws iam update-open-id-connect-provider-thumbprint "${PROVIDER[@]}" --thumbprint-list $print
  aws iam tag-open-id-connect-provider "${PROVIDER[@]}" --tags Key=b,Value=2
  aws iam untag-open-id-connect-provider "${PROVIDER[@]}" --tag-keys a
  same "$(aws iam list-open-id-connect-provider-tags "${PROVIDER[@]}" --query 'Tags[].Key')" b
  same "$(aws iam get-open-id-connect-provider "${PROVIDER[@]}" --query '[Url,ClientIDList[0],ThumbprintList[0]]' | xargs)" "$HOST app $print"
  same "$(aws iam list-open-id-connect-providers --query 'OpenIDConnectProviderList[].Arn')" "${PROVIDER[1]}"
}

private_provider() {
  aws iam create-role --role-name web --assume-role-policy-document "$(policy "\"Principal\":{\"Federated\":\"${PROVIDER[1]}\"},
    \"Action\":\"sts:AssumeRoleWithWebIdentity\",\"Condition\":{\"ForAnyValue:StringEquals\":{\"$HOST:groups\":\"staff\"}}")"
  aws iam put-role-policy --role-name web --policy-name home \
    --policy-document "$(policy "\"Action\":\"s3:*\",\"Resource\":\"arn:aws:s3:::sts/\${$HOST:sub}/*\"")"
  start_provider RS256
  login ann
  refuses IDPCommunicationError exchange ann
}

restart() {
  server_stop
  start --oidc-private-origin "$ISSUER"
  as role.keys list
}

web_identity() {
  exchange ann >web.keys
  as web.keys put ann/file
  refuses AccessDenied as web.keys put eve/file
  login eve
  refuses AccessDenied exchange eve
  (
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    AWS_ROLE_ARN=$ARN:role/web AWS_WEB_IDENTITY_TOKEN_FILE=$PWD/ann.jwt aws s3 cp s3://sts/ann/file back
  )
  cmp back file
}

key_rotation() {
  mv ann.jwt old.jwt
  stop_provider
  start_provider ES256
  login ann
  eventually exchange ann
  refuses InvalidIdentityToken exchange old
}

revocation() {
  ctl session revoke "$ARN:role/writer"
  refuses InvalidToken as role.keys list
  as own.keys list
  ctl session revoke root/ann
  refuses InvalidToken as own.keys list
  as web.keys whoami
  ctl session revoke --all
  refuses InvalidClientTokenId as web.keys whoami
  aws iam delete-open-id-connect-provider "${PROVIDER[@]}"
  refuses InvalidIdentityToken exchange ann
}

check "get-caller-identity on the listener of IAM and STS" set_up
check "assume-role with an external id and session policies" assume_role
check "get-session-token" session_token
check "get-federation-token" federation_token
check "the actions on OIDC providers" provider_actions
check "a provider on the loopback is not contacted by default" private_provider
check "sessions outlive a restart" restart
check "assume-role-with-web-identity, also from a token file" web_identity
check "the provider rotates its key" key_rotation
check "an operator revokes sessions" revocation
