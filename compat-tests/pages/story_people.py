"""Accounts, users and sessions, with a real directory and a real OIDC provider; then backups of that store."""

import json
import re

import boto3
from checks import refused
from commands import ROOT, sample
from reader import S3, Process, buckets, connect, export, get, keys, put, reads, run, serve, sh, signed_by, start, text, write
from slapd import Slapd, group_dn, person, replacement, user_dn

iam = boto3.client("iam")
PROVIDER = "127.0.0.1:5556"
SSO = {"sso.example.com/realms/main": PROVIDER}
ADMIN = {"…": "127.0.0.1:9001"}


def holder(output):
    """The access key that ambryctl has printed, and a client with it."""
    key, secret = (re.search(rf"(?i){name}.?key\W+(\S+)", output)[1] for name in ("access", "secret"))
    return key, connect(S3, key, secret)


@reads("ldap")
def people_of_a_directory_sign_in():
    global server
    directory = Slapd("slapd", 389, 636).__enter__()
    directory.change(person("ann"), replacement(group_dn("dev"), "member", user_dn("ann")))
    Process(f"node {ROOT}/compat-tests/node/oidc.mjs serve https://{PROVIDER} slapd/public.crt slapd/private.key RS256")
    sh(f"NODE_EXTRA_CA_CERTS=slapd/public.crt node {ROOT}/compat-tests/node/oidc.mjs login https://{PROVIDER} ann >token.jwt", wait=True)
    write("oidc.json", "{" + sample("oidc", "json").replace(*SSO, PROVIDER).replace('"storage"', '"app"') + "}")
    write("/run/secrets/ldap", "lookup-password\n")
    export(text("LDAP_SERVERS", {"ldap.example.org": "127.0.0.1"}), text("BIND_DN"), text("USER_BASE"), text("GROUP_BASE"))
    server = start("ambry server", add="--config oidc.json --outbound-authorities slapd/public.crt "
                                       f"--oidc-private-origin https://{PROVIDER}")
    buckets("media", "home", "homes")
    run("attach readwrite")
    run("attach readonly")
    run("ldap find ann", "readwrite.*cn=dev")
    write("password", "ann-password")
    ann = signed_by(run("curl", "SessionToken", {"https://s3.example.org": S3, "FILE": "password"}))
    put("media/reports/a", at=ann)
    run("accesskey create", "Secret Key", {"ALIAS": "s3"})
    sh("ambryctl ldap list", "uid=bob")
    sh("ambryctl ldap detach readonly --user bob")
    sh(f"mc idp ldap policy attach s3 readonly --user {user_dn('carol')}")
    assert "uid=bob" not in sh("mc idp ldap policy entities s3", "uid=carol")
    sh(f"mc idp ldap policy detach s3 readonly --user {user_dn('carol')}")
    sh("ambryctl ldap check")
    run("ldap remove", swap={"NAME": "ann"})
    refused("InvalidToken", get, path="media/reports/a", at=ann)
    run("user disable", swap={"NAME": "ann"})
    run("curl", "<Error>", {"https://s3.example.org": S3, "FILE": "password"})


@reads("iam")
def a_user_gets_keys_that_only_read():
    export(text("export"))
    run("create-user")
    run("attach-user-policy")
    write("secret.txt", "the-secret-of-reports\n")
    run("credential create")
    created = run("create-access-key")
    for user in (signed_by(created), connect(S3, "reports", "the-secret-of-reports")):
        assert get("media/reports/a", user) == b"content"
        refused("AccessDenied", put, path="media/b", at=user)
    sh(f"aws iam get-access-key-last-used --access-key-id {json.loads(created)['AccessKey']['AccessKeyId']}", '"s3"')
    sh("aws iam get-account-authorization-details", "user/reports")


@reads("iam")
def the_access_file_is_applied():
    write("access.yaml", sample("iam", "yaml"))
    write("ann.secret", "the-long-secret-of-ann\n")
    run("access plan", "user ann in root.*changes planned")
    run("access apply", swap={"FILE": "access.yaml"})
    ann = connect(S3, "ann", "the-long-secret-of-ann")
    put("homes/ann/a", at=ann)
    refused("AccessDenied", put, path="homes/bob/a", at=ann)


@reads("sessions")
def a_session_reads_one_prefix_until_it_is_revoked():
    export(text("export"))
    run("create-role --role-name reader")
    run("attach-role-policy")
    session = signed_by(run("sts assume-role"))
    assert get("media/reports/a", session) == b"content"
    refused("AccessDenied", get, path="homes/ann/a", at=session)
    run("revoke NAME", swap={"NAME": "arn:aws:iam::000000000000:role/reader"})
    refused("InvalidToken", get, path="media/reports/a", at=session)


@reads("sessions")
def the_cli_exchanges_a_token():
    run("create-open-id-connect-provider", swap=SSO | {"storage": "app"})
    run("create-role --role-name staff", swap=SSO)
    run("put-role-policy", swap=SSO)
    write("notes.txt", "notes")
    without_keys = "unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY; "
    sh(without_keys + text("AWS_ROLE_ARN"))
    sh(without_keys + text("AWS_ROLE_ARN", {"/ann/": "/eve/"}), "AccessDenied", exits=1)
    assert keys("home") == ["ann/notes.txt"]


@reads("oidc")
def a_claim_names_the_policy():
    iam.create_policy(PolicyName="staff", PolicyDocument=json.dumps({
        "Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}}))
    sh("mc idp openid list s3")
    session = signed_by(run("curl", "SessionToken", {"https://s3.example.com": S3}))
    assert get("media/reports/a", session) == b"content"
    run("main#ann", swap=SSO, page="users")
    refused("InvalidToken", get, path="media/reports/a", at=session)


@reads("users")
def an_account_gets_keys():
    global tenant
    key, tenant = holder(output := run("user add"))
    buckets("of-ann", at=tenant)
    run("user list", "ann")
    secret = re.search(r"(?i)secret.?key\W+(\S+)", output)[1]
    boto3.client("iam", aws_access_key_id=key, aws_secret_access_key=secret).create_user(UserName="backup")
    refused("AccessDenied", holder(run("ann/backup"))[1].list_buckets)
    key, job = holder(run("--note"))
    put("of-ann/a", at=job)
    run("credential list", "nightly job")
    run("credential disable", swap={"ACCESSKEY": key})
    refused("InvalidAccessKeyId", job.list_buckets)
    sh(f"ambryctl credential enable {key}")
    job.list_buckets()
    sh("ambryctl credential seal")
    run("openssl rand", "^[0-9a-f]{64}$")


@reads("quotas")
def quotas_are_set_and_removed():
    run("set --bucket")
    run("set --user")
    run("ambryctl usage", r"500(\.0)? ?GiB")
    run("quota remove")
    assert "GiB" not in run("ambryctl usage", r"2(\.0+)? ?TiB")


@reads("rate-limits")
def limits_are_set_and_removed():
    iam.create_user(UserName="backup")
    run("set --user")
    run("set --bucket")
    run("rate-limit list", r"backup +200 +20")
    run("rate-limit remove")
    assert "backup" not in run("rate-limit list", r"media.*100")


@reads("users")
def people_are_locked_out_and_an_account_is_removed():
    ann, acme = connect(S3, "ann", "the-long-secret-of-ann"), holder(sh("ambryctl user add --id acme --name Acme"))[1]
    run("user people", "root/ann")
    run("disable root/ann")
    run("disable acme")
    run("user disabled", "acme")
    run("user remove")
    for one in (ann, acme, tenant):
        refused("InvalidAccessKeyId", one.list_buckets)
    run("user enable")
    assert get("homes/ann/a", ann) == b"content"
    sh("ambryctl bucket list --user root", "of-ann")


@reads("backup")
def a_store_is_restored_and_rebuilt():
    run("backups take")
    run("mapping backup ", swap={"10.0.0.1:6101": "127.0.0.1:9001"})
    backup = re.search(r"[\w-]{38}", run("backups list"))[0]
    put("media/later")
    server.stop()
    sh("mv /data/mapping first")
    sh("ambry restore --list --data /data", backup)
    sh("ambry restore --data /data --file mapping-*.backup")
    sh("mv /data/mapping second")
    run("restore --data DIR", swap={"DIR": "/data"})
    with serve("ambry server /data"):
        assert keys("media") == ["later", "reports/a"]
        sh("ambryctl session revoke --all")
        run("orphans --admin", "too recent to decide", ADMIN)
        sh("ambryctl mapping orphans --delete")
        run("backups find", backup)
        run("backups delete", swap={"ID": backup})
        assert backup not in run("backups find")
    sh("mv /data/mapping third")
    with serve("ambry server /data --accept-loss metadata"):
        run("rebuild --yes", swap=ADMIN)
        assert get("media/later") == b"content"
