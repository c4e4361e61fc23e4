"""MINIO_IDENTITY_OPENID_* with a real provider, the npm package oidc-provider. Every token comes from a code flow."""
import base64
import hashlib
import json
import re
import subprocess
import time
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from urllib.parse import parse_qs, urlencode, urljoin, urlsplit

from sessions import FORM
from steps import Step, case
from stores import ROOT, allow, outcome_of, policy, send

SECRET = "the-secret-of-the-client"
CLAIMS = ["sub", "policy", "Policy", "groups", "preferred_username", "email", "corp/roles", "roles"]
POLICIES = {
    "sales": policy(allow("s3:*", "sales/*")),
    "lab": policy(allow("s3:*", "lab/*")),
    "no-plans": policy(allow("s3:PutObject", "sales/plans/*", Effect="Deny")),
    "no-keys": policy(allow("admin:CreateServiceAccount", Effect="Deny")),
    "home": policy(
        allow("s3:PutObject", "home/${jwt:preferred_username}/*", "home/sub/${jwt:sub}/*", "home/user/${aws:username}/*"),
        allow("s3:ListBucket", "home", Condition={"StringLike": {"s3:prefix": ["${jwt:preferred_username}/*"]}}),
        allow("s3:PutObject", "home/staff/*", Condition={"ForAnyValue:StringEquals": {"jwt:groups": ["staff"]}}),
        allow("s3:PutObject", "home/corp/*", Condition={"StringLike": {"jwt:email": ["*@corp.test"]}})),
}


def digest(algorithm, text):
    return base64.urlsafe_b64encode(hashlib.new(algorithm, text.encode()).digest()).decode().rstrip("=")


class Browser:
    def __init__(self):
        self.cookies = {}

    def visit(self, url, method="GET", body="", headers=None):
        jar = self.cookies.setdefault(urlsplit(url).port, {})
        answer = send(url, method, body=body, headers={"Cookie": "; ".join(jar.values())} | (headers or {}))
        jar.update({cookie.split("=")[0]: cookie.split(";")[0] for cookie in answer[1].get_all("Set-Cookie", [])})
        return answer

    def sign_in(self, url, name):
        """Fills in the provider's forms, and returns the URL to which it sends the browser back."""
        port, prompts = urlsplit(url).port, [{"prompt": "login", "login": name, "password": "any"}, {"prompt": "consent"}]
        while urlsplit(url).port == port:
            form = ("POST", urlencode(prompts.pop(0)), FORM) if "/interaction/" in url else ()
            _, headers, text = self.visit(url, *form)
            assert "Location" in headers, text[-600:]
            url = urljoin(url, headers["Location"])
        return url


class Team:
    """A store and its provider."""

    def __init__(self, s3):
        self.s3, self.people = s3, {}
        self.issuer, self.console = f"http://127.0.0.1:{s3.port + 5}", f"http://127.0.0.1:{s3.port + 6}"
        self.redirect = f"{self.console}/oauth_callback"

    def state(self, name, claims, userinfo=None):
        self.people[name] = {"id_token": claims, "userinfo": userinfo or {}}
        clients = [{"client_id": one, "client_secret": SECRET, "redirect_uris": [self.redirect]} for one in ("store", "guests", "wiki")]
        self.s3.write("provider.json", {"clients": clients, "claims": CLAIMS, "people": self.people})

    def variables(self, client, suffix="", **more):
        fields = {"CONFIG_URL": f"{self.issuer}/.well-known/openid-configuration", "CLIENT_ID": client, "CLIENT_SECRET": SECRET}
        return {f"MINIO_IDENTITY_OPENID_{field}{suffix}": value for field, value in (fields | more).items()}

    def start(self, variables):
        console = {"MINIO_CONSOLE_ADDRESS": urlsplit(self.console).netloc, "MINIO_BROWSER_REDIRECT_URL": self.console}
        self.s3.start({"MINIO_ROOT_USER": ROOT[0], "MINIO_ROOT_PASSWORD": ROOT[1]} | variables | console)
        self.s3.prepare("mb s3/sales s3/lab s3/home")
        for name, document in POLICIES.items():
            self.define(name, document)

    def define(self, name, document):
        self.s3.write("policy.json", document)
        self.s3.prepare(f"admin policy create s3 {name} policy.json")

    def tokens(self, name, claims, client="store", userinfo=None):
        self.state(name, claims, userinfo)
        query = {"client_id": client, "response_type": "code", "scope": "openid", "redirect_uri": self.redirect}
        code = parse_qs(urlsplit(Browser().sign_in(f"{self.issuer}/auth?{urlencode(query)}", name)).query)["code"][0]
        grant = urlencode({"grant_type": "authorization_code", "code": code, "redirect_uri": self.redirect})
        basic = {"Authorization": "Basic " + base64.b64encode(f"{client}:{SECRET}".encode()).decode()}
        answer = json.loads(send(f"{self.issuer}/token", "POST", body=grant, headers=FORM | basic)[2])
        return {"WebIdentityToken": answer["id_token"], "WebIdentityAccessToken": answer["access_token"]}

    def exchange(self, label, parameters):
        """Returns the step, whose outcome has the session's life, and the session's keys."""
        query = urlencode({"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15"} | parameters)
        status, _, text = self.s3.send("POST", "/", None, body=query, headers=FORM)
        if status != 200:
            return Step(label, "refused" if status < 500 else text), None
        *keys, end = [re.search(f"<{name}>(.*?)<", text)[1] for name in ("AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration")]
        return Step(label, f"ok for {round((datetime.fromisoformat(end).timestamp() - time.time()) / 900) * 15} minutes"), tuple(keys)

    def session(self, name, claims, **parameters):
        step, keys = self.exchange(name, self.tokens(name, claims) | parameters)
        assert keys, step
        return keys

    def ask(self, label, keys, method, path):
        status, _, text = self.s3.send(method, path, keys)
        return Step(label, outcome_of(status, text))

    def writes(self, who, keys, allowed, denied=""):
        for folder in allowed.split() + denied.split():
            yield self.ask(f"{who} writes to {folder}", keys, "PUT", f"/{folder}/1").gives("ok" if folder in allowed.split() else "403")

    def enters_console(self, name, claims, button, userinfo=None):
        """Signs in as the store's own page does."""
        self.state(name, claims, userinfo)
        browser, script = Browser(), {"X-Console-Token": "none", "Content-Type": "application/json"}
        if self.s3.name == "MinIO":
            rules = json.loads(browser.visit(f"{self.console}/api/v1/login")[2])["redirectRules"]
            back = browser.sign_in(next(rule["redirect"] for rule in rules if rule["displayName"] == button), name)
            body = json.dumps({key: values[0] for key, values in parse_qs(urlsplit(back).query).items()})
            status = browser.visit(f"{self.console}/api/v1/login/oauth2/auth", "POST", body, script)[0]
        else:
            offered = json.loads(browser.visit(f"{self.console}/console/api/session", headers=script)[2])["providers"]
            chosen = next(one["id"] for one in offered if one["name"] == button)
            begun = browser.visit(f"{self.console}/console/api/oidc?provider={chosen}", "POST", headers=script)
            back = browser.sign_in(json.loads(begun[2])["url"], name)
            # A refusal comes as a page too, so only a session shows that the person has entered.
            page = browser.visit(urljoin(back, browser.visit(back)[1]["Location"]))[2]
            shown = {"X-Console-Token": "".join(re.findall('data-token="(.*?)"', page)) or "none"}
            status = 200 if "accessKey" in json.loads(browser.visit(f"{self.console}/console/api/session", headers=shown)[2]) else 403
        return Step(f"{name} enters the console by {button}", str(status)).roughly()


@contextmanager
def team_of(s3):
    team = Team(s3)
    team.state("nobody", {})
    program = ["node", Path(__file__).resolve().parents[1] / "node/oidc.mjs", "team", team.issuer, s3.folder / "provider.json"]
    with subprocess.Popen(program, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as provider:
        try:
            while not answers(team.issuer):
                assert provider.poll() is None, "the provider has ended"
                time.sleep(0.1)
            yield team
        finally:
            provider.kill()
            s3.stop()


def answers(issuer):
    try:
        return send(f"{issuer}/jwks")
    except OSError:
        return None


def claims_name_policies(team):
    for number, (names, allowed, denied) in enumerate([
        ("sales", "sales sales/plans", "lab"),
        ("sales, lab", "sales lab", "home"),
        (["sales", "lab", "unknown"], "sales lab", "home"),
        (["sales,no-plans", "lab"], "sales lab", "sales/plans"),
        ("readwrite", "home", ""),
        ("readonly", "", "home"),
    ]):
        yield from team.writes(names, team.session(f"user-{number}", {"policy": names}), allowed, denied)
    for claims in [{}, {"policy": []}, {"policy": "unknown"}, {"policy": "SALES"}, {"Policy": "sales"}, {"groups": ["sales"]},
                   {"policy": "AdministratorAccess"}]:
        yield team.exchange(f"the claims {claims}", team.tokens("guest", claims))[0].gives("refused")
    yield team.exchange("UserInfo is off", team.tokens("guest", {}, userinfo={"policy": "sales"}))[0].gives("refused")


def variables_of_policies(team):
    ann = team.session("a-1", {"policy": "home", "preferred_username": "ann", "groups": ["all", "staff"], "email": "ann@corp.test"})
    yield from team.writes("ann", ann, "home/ann home/sub/a-1 home/staff home/corp", "home/bob home/user/ann home/user/a-1")
    yield team.ask("aws:username", ann, "PUT", f"/home/user/{digest('sha256', f'openid:a-1:{team.issuer}')}/1").gives("ok")
    yield team.ask("ann lists her folder", ann, "GET", "/home?prefix=ann%2F").gives("ok")
    yield team.ask("ann lists another", ann, "GET", "/home?prefix=bob%2F").gives("403")
    bob = team.session("b-1", {"policy": "home", "groups": ["all"], "email": "bob@other.test"})
    yield from team.writes("bob", bob, "home/sub/b-1", "home/bob home/staff home/corp")
    team.s3.prepare("admin user add s3 local local-secret", "admin policy attach s3 readwrite --user local")
    namesake = team.session("local", {"policy": "home", "preferred_username": "local"})
    yield from team.writes("a namesake", namesake, "home/local", "lab home/user/local")
    yield team.s3.mc("admin user svcacct add s3 local", keys=namesake).roughly().gives("refused")
    yield team.s3.mc("admin user add s3 local another-secret", keys=namesake).roughly().gives("refused")


def parameters_of_the_call(team):
    good, other = team.tokens("carl", {"policy": "sales"}), team.tokens("carl", {"policy": "sales"}, "wiki")
    mixed = other["WebIdentityToken"].rpartition(".")[2]
    for label, parameters, outcome in [
        ("the life of the token", good, "ok for 60"),
        ("a shorter life", good | {"DurationSeconds": 900}, "ok for 15"),
        ("a longer life", good | {"DurationSeconds": 86400}, "ok for 1440"),
        ("too short a life", good | {"DurationSeconds": 60}, "refused"),
        ("client grants", {"Action": "AssumeRoleWithClientGrants", "Token": good["WebIdentityToken"]}, "ok"),
        ("another client's token", other, "refused"),
        ("a wrong signature", {"WebIdentityToken": f"{good['WebIdentityToken'].rpartition('.')[0]}.{mixed}"}, "refused"),
        ("a broken policy", good | {"Policy": "{"}, "refused"),
    ]:
        yield team.exchange(label, parameters)[0].gives(outcome)
    yield team.exchange("a week", good | {"DurationSeconds": 604800})[0].differs("OIDC", "ok for 2160")
    yield team.exchange("any ARN", good | {"RoleArn": "arn:aws:iam::123456789012:role/any"})[0].differs("OIDC", "ok")
    narrow = team.session("carl", {"policy": "sales"}, Policy=json.dumps(policy(allow("s3:*", "sales/own/*", "lab/*"))))
    yield from team.writes("a narrowed session", narrow, "sales/own", "sales lab")
    yield team.s3.mc("admin accesskey create s3", keys=narrow).roughly().differs("Service accounts", "refused")


def role_policy(team):
    role = {"RoleArn": f"arn:minio:iam:::role/{digest('sha1', 'guests')}"}
    yield team.s3.mc("idp openid list s3", lambda rows: [one for one in rows[0] if one["enabled"]]).gives(role["RoleArn"])
    guest = team.tokens("dora", {"policy": "readwrite"}, "guests")
    keys = team.exchange("the role", guest | role)[1]
    yield team.ask("the role reads", keys, "GET", "/sales/1").gives("ok")
    yield from team.writes("the role", keys, "", "sales")
    yield team.exchange("no ARN", guest)[0].gives("refused")
    yield team.exchange("the ARN of another client", team.tokens("dora", {"policy": "lab"}) | role)[0].gives("refused")


def lasting_keys(team):
    s3, claims = team.s3, {"policy": "sales,lab,home", "preferred_username": "erin"}
    erin, fred = team.session("e-1", claims), team.session("f-1", {"policy": "lab,no-keys"})
    s3.write("key.json", policy(allow("s3:*", "sales/own/*", "home/*")))
    whole, narrow = ("erin-whole", "erin-secret"), ("erin-narrow", "erin-secret")
    for (name, secret), more in [(whole, ""), (narrow, "--policy key.json")]:
        yield s3.mc(f"admin accesskey create s3 --access-key {name} --secret-key {secret} {more}", keys=erin).roughly().gives("ok")
    yield from team.writes("a key", whole, "sales lab home/erin", "home/ann")
    yield from team.writes("a narrowed key", narrow, "sales/own home/erin", "sales lab home/ann")
    for line in ["admin accesskey create s3", "admin accesskey remove s3 erin-whole", "admin user list s3"]:
        yield s3.mc(line, keys=fred).roughly().gives("refused")
    yield s3.mc("admin user list s3", keys=team.session("g-1", {"policy": "consoleAdmin"})).gives("local")
    team.define("lab", policy(allow("s3:*", "lab/open/*")))
    yield from team.writes("a key after a change of its policy", whole, "lab/open", "lab")
    yield from team.writes("a demoted user", team.session("e-1", claims | {"policy": "home"}), "home/erin", "sales")
    yield from team.writes("its earlier session", erin, "home/erin", "sales")
    yield from team.writes("its key", whole, "home/erin", "sales")
    yield s3.mc("admin accesskey remove s3 erin-narrow", keys=erin).roughly().gives("ok")
    yield from team.writes("a removed key", narrow, "", "home/erin")
    yield team.exchange("a user who has lost all policies", team.tokens("e-1", claims | {"policy": []}))[0].gives("refused")
    yield team.ask("its key", whole, "PUT", "/home/erin/1").differs("OIDC", "403")


@case
def a_claim_and_a_role_policy(s3):
    with team_of(s3) as team:
        team.start(team.variables("store", DISPLAY_NAME="Staff") | team.variables("wiki", "_OLD", ENABLE="off")
                   | team.variables("guests", "_GUESTS", ROLE_POLICY="readonly", DISPLAY_NAME="Guests", REDIRECT_URI_DYNAMIC="on"))
        for part in [claims_name_policies, variables_of_policies, parameters_of_the_call, role_policy, lasting_keys]:
            yield from part(team)
        yield team.enters_console("hal", {"policy": "sales"}, "Staff").gives("ok")
        yield team.enters_console("ida", {}, "Staff").gives("refused")
        yield team.enters_console("ida", {}, "Guests").gives("ok")


@case
def a_prefixed_claim_from_userinfo(s3):
    with team_of(s3) as team:
        team.start(team.variables("store", "_CORP", CLAIM_NAME="roles", CLAIM_PREFIX="corp/", CLAIM_USERINFO="on", SCOPES="openid",
                                  REDIRECT_URI=team.redirect, DISPLAY_NAME="Corp"))
        stated = {"corp/roles": ["sales", "home"], "preferred_username": "ann"}
        ann, bob = team.tokens("ann", {}, userinfo=stated), team.tokens("bob", {"corp/roles": "lab"}, userinfo=stated)
        yield from team.writes("UserInfo", team.exchange("ann", ann)[1], "sales home/ann", "lab")
        yield from team.writes("the token precedes it", team.exchange("bob", bob)[1], "lab", "sales")
        eve = team.tokens("eve", {"roles": "lab", "policy": "lab"})
        yield team.exchange("no prefix", eve)[0].gives("refused")
        yield team.exchange("no access token", {"WebIdentityToken": bob["WebIdentityToken"]})[0].gives("refused")
        yield team.exchange("a wrong access token", bob | {"WebIdentityAccessToken": "wrong"})[0].gives("refused")
        yield team.exchange("tokens of two users", ann | {"WebIdentityToken": eve["WebIdentityToken"]})[0].differs("OIDC", "refused")
        yield team.enters_console("ann", {}, "Corp", stated).gives("ok")
