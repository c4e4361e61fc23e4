"""Behind an nginx that nobody has listed, policies for the inner network admit the same clients as at MinIO."""

import json
from pathlib import Path

import boto3
from checks import check
from client import Client
from drives import Owner, Successor
from links import follow_link, post_form, visit
from ports import hold_port
from processes import Server
from sources import mc
from target import Ambry

INNER = {"aws:SourceIp": "127.0.0.0/24"}
CLIENTS = {"insider": "127.0.0.7", "outsider": "127.9.9.9"}
HEADERS = {"X-Forwarded-For": "$proxy_add_x_forwarded_for", "X-Real-IP": "$remote_addr", "Forwarded": "for=$remote_addr"}
SECRET = "a-secret-of-the-test"
OBJECTS = {"Action": "s3:*", "Resource": "arn:aws:s3:::*"}
ONLY_INNER = {"Effect": "Allow", "Condition": {"IpAddress": INNER}}
NOT_OUTER = {"Effect": "Deny", "Condition": {"NotIpAddress": INNER}}


class Nginx(Server):
    """Has a proxy for each header. `doors` lead to them from each client's address, and add no header."""

    def __init__(self, name, url):
        super().__init__(name)
        self.doors, servers = {}, []
        for header, value in HEADERS.items():
            proxy = hold_port()
            servers.append((proxy, f"proxy_pass {url}; proxy_set_header {header} {value};"))
            for who, address in CLIENTS.items():
                door = hold_port()
                servers.append((door, f"proxy_pass http://127.0.0.1:{proxy}; proxy_bind {address};"))
                self.doors[header, who] = f"http://127.0.0.1:{door}"
        blocks = [f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")]
        blocks += [f"server {{ listen 127.0.0.1:{port}; location / {{ proxy_set_header Host $http_host; {rule} }} }}"
                   for port, rule in [*servers, (self.port, "return 200;")]]
        settings = self.folder / "nginx.conf"
        # Only root heeds `user`, whose default group Debian lacks.
        settings.write_text("daemon off; master_process off; user root; pid pid; "
                            f"events {{}} http {{ access_log off; {' '.join(blocks)} }}")
        self.command, self.s3 = ["nginx", "-p", self.folder, "-c", settings, "-e", "stderr"], Client(self.url, None)


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def service(name, url, keys):
    return boto3.client(name, "us-east-1", endpoint_url=url, aws_access_key_id=keys[0], aws_secret_access_key=keys[1])


def publish(s3, bucket):
    s3.send("PUT", bucket).expect()
    s3.send("PUT", bucket, "a", body=b"inner").expect()
    rule = ONLY_INNER | {"Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{bucket}/*"}
    s3.put_document(bucket, "policy", policy(rule)).expect()


def set_up(server):
    publish(server.s3, "intranet")
    server.s3.send("PUT", "files").expect()
    server.s3.send("PUT", "files", "a").expect()
    Path("inner.json").write_text(policy(OBJECTS | ONLY_INNER, {"Action": "admin:*"} | ONLY_INNER))
    Path("fence.json").write_text(policy(OBJECTS | {"Effect": "Allow"}, OBJECTS | NOT_OUTER))
    for line in (*(f"user add s3 {name} {SECRET}" for name in ("ann", "member", "free")), "group add s3 team member",
                 "policy create s3 inner inner.json", "policy create s3 fence fence.json", "policy attach s3 inner --user ann",
                 "policy attach s3 fence --group team", "policy attach s3 readwrite --user free",
                 f"user svcacct add s3 free --access-key app --secret-key {SECRET} --policy fence.json"):
        mc(server, f"admin {line}")


def s3_requests(url):
    yield visit(f"{url}/intranet/a")
    for name in ("ann", "member", "app"):
        s3 = Client(url, (name, SECRET))
        yield from (s3.send("GET", "files", "a"), follow_link(s3, "files", "a"), post_form(s3, "files", "form"))
    yield Client(url, ("ann", SECRET)).send("GET", "minio", "admin/v3/list-canned-policies")
    session = service("sts", url, ("free", SECRET)).assume_role(
        RoleArn="arn:xxx:xxx:xxx:xxxx", RoleSessionName="any", Policy=policy(OBJECTS | ONLY_INNER))["Credentials"]
    yield Client(url, (session["AccessKeyId"], session["SecretAccessKey"])).send(
        "GET", "files", "a", headers={"x-amz-security-token": session["SessionToken"]})


def console_requests(url):
    headers = {"x-console-token": "none", "content-type": "application/json"}
    session = visit(f"{url}/console/api/session", "POST", json.dumps({"accessKey": "ann", "secretKey": SECRET}), headers).expect()
    headers |= {"x-console-token": json.loads(session.body)["token"],
                "cookie": "; ".join(line.split(";")[0] for line in session.headers.get_all("set-cookie"))}
    yield visit(f"{url}/console/api/s3?path=files/a", headers=headers)
    yield visit(f"{url}/console/api/search", "POST", json.dumps({"bucket": "files"}), headers)
    yield visit(f"{url}/console/api/admin/status", headers=headers)


def assert_inner_only(name, url, requests=s3_requests):
    with Nginx(f"nginx-{name}", url) as nginx:
        answers = [(header, who, answer) for (header, who), door in nginx.doors.items() for answer in requests(door)]
    wrong = [f"{header}, {who}: {answer}" for header, who, answer in answers
             if not (answer.ok if who == "insider" else answer.status == 403)]
    assert not wrong, f"{len(wrong)} of {len(answers)} answers are wrong: {wrong[:4]}"


minio = Owner("minio", "drive").start()
set_up(minio)


@check
def minio_admits_only_insiders():
    assert_inner_only("minio", minio.url)


@check
def an_older_store_guards_imported_policies_and_names_its_own():
    ambry = Ambry()
    in_minios_place = ambry.command
    ambry.command = [ambry.command[0], "dev", "--data", ambry.folder, "--listen", f"127.0.0.1:{ambry.port}", "--admin", ambry.admin]
    ambry.variables |= {"AMBRY_ACCESS_KEY": ambry.s3.keys[0], "AMBRY_SECRET_KEY": ambry.s3.keys[1]}
    with ambry:
        publish(ambry.s3, "own")
    ambry.command = in_minios_place
    with ambry:
        ambry.run_import(minio)
        assert_inner_only("imported", ambry.url)
        visit(f"{ambry.url}/own/a", headers={"x-forwarded-for": CLIENTS["outsider"]}).expect(200)
        service("iam", ambry.url, ambry.s3.keys).create_policy(PolicyName="office", PolicyDocument=policy(OBJECTS | ONLY_INNER))
        notes = [line for line in ambry.ctl("status").exits(0).output().splitlines() if "s3.trustedProxies" in line]
        assert len(notes) == 2 and "the bucket own." in notes[0] and "policy/office." in notes[1], notes


@check
def a_store_on_the_drives_admits_only_insiders():
    minio.retire()
    with Successor("successor", minio) as ambry:
        assert_inner_only("drives", ambry.url)
        assert_inner_only("console", f"http://{ambry.admin}", console_requests)


@check
def a_new_store_guards_all_policies_after_a_restart():
    def requests(url):
        yield visit(f"{url}/intranet/a")
        yield visit(f"{url}/intranet/a", headers=dict.fromkeys(("x-forwarded-for", "x-real-ip"), CLIENTS["insider"]))
        call = {"RoleArn": role["Arn"], "RoleSessionName": "any"}
        yield visit(service("sts", url, keys).generate_presigned_url("assume_role", call, HttpMethod="GET"))

    with Ambry(name="new") as ambry:
        publish(ambry.s3, "intranet")
        iam = service("iam", ambry.url, ambry.s3.keys)
        trusted = {"Principal": {"AWS": iam.create_user(UserName="bob")["User"]["Arn"]}, "Action": "sts:AssumeRole"}
        role = iam.create_role(RoleName="inner", AssumeRolePolicyDocument=policy(trusted | ONLY_INNER))["Role"]
        key = iam.create_access_key(UserName="bob")["AccessKey"]
        keys = key["AccessKeyId"], key["SecretAccessKey"]
    with ambry:
        assert_inner_only("new", ambry.url, requests)
