# `aws iam` with every action on users, groups, roles, policies and keys. Each call starts the CLI, so the suite runs
# only when it is named. The checks build on each other and remove what they create.
. "$COMPAT_HERE/lib/check.sh"
need aws "apt-get install awscli"

ACCOUNT=000000000000
ARN=arn:aws:iam::$ACCOUNT
POLICY=$ARN:policy/cli/reports
BUILT_IN=arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess
READ='{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::a b+c/*"}]}'
WRITE=${READ/GetObject/PutObject}
trust() { echo "{\"Statement\":[{\"Effect\":\"Allow\",\"Principal\":{\"AWS\":\"$1\"},\"Action\":\"sts:AssumeRole\"}]}"; }

iam() { aws iam "$@" --output text; }

# shows EXPECTED QUERY ACTION…: the action's result, with white space reduced to single spaces.
shows() {
  local result
  result=$(iam "${@:3}" --query "$2")
  same "$(echo $result)" "$1"
}

users() {
  shows "$ARN:root" User.Arn get-user
  shows "$ARN:user/anna" User.Arn create-user --user-name anna --tags Key=team,Value=red
  iam update-user --user-name anna --new-user-name ann --new-path /cli/
  shows "$ARN:user/cli/ann red" '[User.Arn, User.Tags[0].Value]' get-user --user-name ANN
  iam create-user --user-name bob --path /cli/
  shows "ann bob" 'Users[].UserName' list-users --path-prefix /cli/ --page-size 1
  refuses EntityAlreadyExists iam create-user --user-name Ann
}

groups() {
  shows "$ARN:group/old" Group.Arn create-group --group-name old
  iam add-user-to-group --group-name old --user-name ann
  iam update-group --group-name old --new-group-name staff --new-path /cli/
  shows ann 'Users[].UserName' get-group --group-name staff
  shows staff 'Groups[].GroupName' list-groups --path-prefix /cli/
  shows staff 'Groups[].GroupName' list-groups-for-user --user-name ann
}

roles() {
  shows 3600 Role.MaxSessionDuration create-role --role-name ci --path /cli/ --assume-role-policy-document "$(trust $ACCOUNT)"
  iam update-role --role-name ci --max-session-duration 7200
  shows builds Role.Description update-role-description --role-name ci --description builds
  iam update-assume-role-policy --role-name ci --policy-document "$(trust $ARN:user/cli/ann)"
  shows "7200 $ARN:user/cli/ann" 'Role.[MaxSessionDuration, AssumeRolePolicyDocument.Statement[0].Principal.AWS]' \
    get-role --role-name ci
  shows ci 'Roles[].RoleName' list-roles --path-prefix /cli/
}

policies() {
  shows "$POLICY" Policy.Arn create-policy --policy-name reports --path /cli/ --policy-document "$READ"
  shows "v2 False" 'PolicyVersion.[VersionId, IsDefaultVersion]' create-policy-version --policy-arn $POLICY --policy-document "$WRITE"
  iam set-default-policy-version --policy-arn $POLICY --version-id v2
  shows "v2 v1" 'Versions[].VersionId' list-policy-versions --policy-arn $POLICY
  shows "s3:GetObject" 'PolicyVersion.Document.Statement[0].Action' get-policy-version --policy-arn $POLICY --version-id v1
  iam delete-policy-version --policy-arn $POLICY --version-id v1
  shows v2 Policy.DefaultVersionId get-policy --policy-arn $POLICY
  shows reports 'Policies[].PolicyName' list-policies --scope Local --path-prefix /cli/
}

# policies_of KIND NAME
policies_of() {
  local who=("--$1-name" "$2")
  iam "put-$1-policy" "${who[@]}" --policy-name own --policy-document "$READ"
  shows own PolicyNames "list-$1-policies" "${who[@]}"
  same "$(iam "get-$1-policy" "${who[@]}" --policy-name own --query 'PolicyDocument.Statement[0].Resource')" 'arn:aws:s3:::a b+c/*'
  iam "delete-$1-policy" "${who[@]}" --policy-name own
  iam "attach-$1-policy" "${who[@]}" --policy-arn $POLICY
  shows "$POLICY" 'AttachedPolicies[].PolicyArn' "list-attached-$1-policies" "${who[@]}"
}

# boundary_of KIND NAME
boundary_of() {
  iam "put-$1-permissions-boundary" "--$1-name" "$2" --permissions-boundary $BUILT_IN
  shows $BUILT_IN "${1^}.PermissionsBoundary.PermissionsBoundaryArn" "get-$1" "--$1-name" "$2"
  iam "delete-$1-permissions-boundary" "--$1-name" "$2"
}

# tags_of KIND OPTION VALUE
tags_of() {
  iam "tag-$1" "$2" "$3" --tags Key=TEAM,Value=blue Key=site,Value=x
  iam "untag-$1" "$2" "$3" --tag-keys SITE
  shows "TEAM blue" 'Tags[].[Key, Value]' "list-$1-tags" "$2" "$3"
}

access_keys() {
  local key secret
  read -r key secret < <(iam create-access-key --user-name ann --query 'AccessKey.[AccessKeyId, SecretAccessKey]')
  AWS_ACCESS_KEY_ID=$key AWS_SECRET_ACCESS_KEY=$secret refuses AccessDenied aws s3api list-buckets
  iam update-access-key --user-name ann --access-key-id "$key" --status Inactive
  AWS_ACCESS_KEY_ID=$key AWS_SECRET_ACCESS_KEY=$secret refuses InvalidAccessKeyId aws s3api list-buckets
  shows "$key Inactive" 'AccessKeyMetadata[].[AccessKeyId, Status]' list-access-keys --user-name ann
  shows ann UserName get-access-key-last-used --access-key-id "$key"
  iam delete-access-key --user-name ann --access-key-id "$key"
}

reports() {
  shows "ann staff ci" '[PolicyUsers[0].UserName, PolicyGroups[0].GroupName, PolicyRoles[0].RoleName]' \
    list-entities-for-policy --policy-arn $POLICY
  shows 5000 SummaryMap.UsersQuota get-account-summary
  shows staff "UserDetailList[?UserName=='ann'].GroupList" get-account-authorization-details --filter User
  shows "allowed implicitDeny" 'EvaluationResults[].EvalDecision' simulate-principal-policy \
    --policy-source-arn $ARN:user/cli/ann --action-names s3:PutObject s3:GetObject --resource-arns 'arn:aws:s3:::a b+c/x'
  shows allowed 'EvaluationResults[].EvalDecision' simulate-custom-policy \
    --policy-input-list "$READ" --action-names s3:GetObject --resource-arns 'arn:aws:s3:::a b+c/x'
}

things_that_no_account_has() {
  shows 0 'length(AccountAliases)' list-account-aliases
  shows 0 'length(VirtualMFADevices)' list-virtual-mfa-devices
  shows 0 'length(InstanceProfiles)' list-instance-profiles-for-role --role-name ci
  shows 0 'length(MFADevices)' list-mfa-devices --user-name ann
  shows 0 'length(SSHPublicKeys)' list-ssh-public-keys --user-name ann
  shows 0 'length(Certificates)' list-signing-certificates --user-name ann
  shows 0 'length(ServiceSpecificCredentials)' list-service-specific-credentials --user-name ann
  refuses NoSuchEntity iam get-login-profile --user-name ann
  refuses NoSuchEntity iam delete-login-profile --user-name ann
}

deletion() {
  refuses DeleteConflict iam delete-policy --policy-arn $POLICY
  iam detach-user-policy --user-name ann --policy-arn $POLICY
  iam detach-group-policy --group-name staff --policy-arn $POLICY
  iam detach-role-policy --role-name ci --policy-arn $POLICY
  iam remove-user-from-group --group-name staff --user-name ann
  iam delete-policy --policy-arn $POLICY
  iam delete-role --role-name ci
  iam delete-group --group-name staff
  iam delete-user --user-name ann
  iam delete-user --user-name bob
  refuses NoSuchEntity iam get-user --user-name ann
}

check "users" users
check "groups" groups
check "roles" roles
check "managed policies and their versions" policies
check "policies of a user" policies_of user ann
check "policies of a group" policies_of group staff
check "policies of a role" policies_of role ci
check "boundary of a user" boundary_of user ann
check "boundary of a role" boundary_of role ci
check "tags of a user" tags_of user --user-name ann
check "tags of a role" tags_of role --role-name ci
check "tags of a policy" tags_of policy --policy-arn $POLICY
check "access keys" access_keys
check "reports and simulations" reports
check "things that no account has" things_that_no_account_has
check "deletion" deletion
