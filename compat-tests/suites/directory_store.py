"""A server that signs its people in at a directory, for the suites `ldap` and `domain`."""
import json
from urllib.parse import urlencode

from directory import SERVER, sign_in
from ports import hold_port
from stores import Program, send

TOKEN = "the-token-of-the-operator-for-tests"


class DirectoryStore(Program):
    def __init__(self, programs, scratch, variables):
        super().__init__("Ambry", programs[0], scratch, hold_port())
        self.ambryctl, self.variables, self.listener = programs[1], variables, f"127.0.0.1:{hold_port()}"

    def restart(self, own=None, data="data", **changed):
        """Restarts the store with other values of MinIO's variables."""
        self.stop()
        variables = SERVER | self.variables | {f"MINIO_IDENTITY_LDAP_{name}": value for name, value in changed.items()}
        variables |= {"AMBRY_ADMIN_TOKEN": TOKEN, "AMBRY_LDAP_CHECK_INTERVAL": "1d"} | (own or {})
        self.launch(["server", data, "--address", f"127.0.0.1:{self.port}", "--console-address", self.listener], variables, self.folder)
        assert self.serves(self.url), self.log.read_text()

    def admin(self, route, **query):
        method, path = route.split()
        status, _, text = send(f"http://{self.listener}{path}?{urlencode(query)}", method, headers={"Authorization": f"Bearer {TOKEN}"})
        assert status == 200, text
        return json.loads(text) if text.startswith("{") else text

    def ctl(self, *words, code=0):
        actual, text = self.run([self.ambryctl, *words, "--admin", self.listener, "--token", TOKEN])
        assert actual == code, text
        return text

    def outcome(self, name, password=None):
        return sign_in(self, name, password)[0].outcome

    def session(self, name):
        step, keys = sign_in(self, name)
        assert keys, (step, self.log.read_text())
        return keys

    def key(self, name):
        """Creates a lasting key of a person."""
        keys = (f"key-of-{name}", f"secret-of-{name}")
        self.prepare(f"idp ldap accesskey create s3 {name} --access-key {keys[0]} --secret-key {keys[1]}")
        return keys

    def may_write(self, keys, folder="team"):
        status = self.send("PUT", f"/data/{folder}/1", keys)[0]
        assert status in (200, 400, 403), status
        return status == 200

    def checked(self, **expected):
        """Checks the directory, and compares the counts of the report."""
        report = self.admin("POST /ldap/check")
        assert {name: report.get(name) for name in expected} == expected, report
        return report
