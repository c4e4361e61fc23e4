"""OpenLDAP's server on loopback, with a few people and groups. A person's password is NAME-password.

    slapd.py DIR PORT    prints MinIO's variables as one line of JSON once it is ready, and runs until SIGTERM
"""
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
from pathlib import Path

from launcher import Launcher

SUFFIX = "dc=example,dc=org"
PEOPLE, GUESTS, GROUPS = (f"ou={unit},{SUFFIX}" for unit in ("people", "guests", "groups"))
MANAGER, LOOKUP = f"cn=manager,{SUFFIX}", f"cn=lookup,{SUFFIX}"

# Two more lookup accounts: one sees the units but no person, and one gets a single entry of each answer.
BLIND, LIMITED = f"cn=blind,{SUFFIX}", f"cn=limited,{SUFFIX}"

# Two that a test may add among the people: one sees only itself, and one sees no lasting id.
LONELY, NAIVE = f"uid=lonely,{PEOPLE}", f"uid=naive,{PEOPLE}"

# Attributes of FreeIPA and Authentik, under the number that RFC 5612 reserves for examples.
FOREIGN = [f"attributetype ( 1.3.6.1.4.1.32473.{number} NAME '{name}' SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 )"
           for number, name in enumerate(["nsAccountLock", "krbPrincipalExpiration", "ak-active"])]

# Debian's package may be installed or only unpacked.
PROGRAM = Path(shutil.which("slapd") or "/usr/sbin/slapd").resolve()
TREE = PROGRAM.parents[2]
LIBRARIES = {"LD_LIBRARY_PATH": ":".join(map(str, TREE.glob("usr/lib/*-linux-gnu")))}


def user_dn(name):
    return f"uid={name},{PEOPLE}"


def group_dn(name):
    return f"cn={name},{GROUPS}"


def entry(dn, **attributes):
    lines = [f"{name}: {one}" for name, value in attributes.items() for one in ([value] if isinstance(value, str) else value)]
    return "\n".join([f"dn: {dn}", *lines, "", ""])


def person(name, dn=None, **more):
    usual = {"objectClass": "inetOrgPerson", "uid": name, "cn": name, "sn": name, "userPassword": f"{name}-password"}
    return entry(dn or user_dn(name), **usual | more)


def group(name, *members):
    return entry(group_dn(name), objectClass="groupOfNames", cn=name, member=[MANAGER, *members])


def deletion(dn):
    return entry(dn, changetype="delete")


def move(dn, to):
    name, parent = to.split(",", 1)
    return entry(dn, changetype="modrdn", newrdn=name, deleteoldrdn="1", newsuperior=parent)


def replacement(dn, name, *values):
    return entry(dn, changetype="modify", replace=name, **{name: values})


class Slapd(Launcher):
    """With `tls_port` it also has LDAPS and StartTLS, and its certificate for 127.0.0.1 is `certificate`."""

    def __init__(self, folder, port, tls_port=None):
        self.folder, self.port, self.tls_port = Path(folder).resolve(), port, tls_port
        urls = f"ldap://127.0.0.1:{port}" + (f" ldaps://127.0.0.1:{tls_port}" if tls_port else "")
        # It allocates a table for all file descriptors that it may open.
        super().__init__("slapd", ["prlimit", "--nofile=1024", PROGRAM, "-f", "slapd.conf", "-h", urls, "-d", "stats"], self.folder / "log")
        self.environment, self.directory, self.certificate = os.environ | LIBRARIES, self.folder, self.folder / "public.crt"
        self.variables = {f"MINIO_IDENTITY_LDAP_{name}": value for name, value in {
            "SERVER_ADDR": f"127.0.0.1:{port}", "SERVER_INSECURE": "on",
            "LOOKUP_BIND_DN": LOOKUP, "LOOKUP_BIND_PASSWORD": "lookup-password",
            "USER_DN_SEARCH_BASE_DN": f"{PEOPLE};{GUESTS}",
            "USER_DN_SEARCH_FILTER": "(&(uid=%s)(!(employeeType=former)))",
            "GROUP_SEARCH_BASE_DN": GROUPS, "GROUP_SEARCH_FILTER": "(|(member=%d)(memberUid=%s))",
        }.items()}

    def __enter__(self):
        (self.folder / "data").mkdir(parents=True)
        self.configure()
        try:
            self.start()
            self.change(
                entry(SUFFIX, objectClass="domain"),
                *(entry(unit, objectClass="organizationalUnit") for unit in (PEOPLE, GUESTS, GROUPS)),
                *(person("lookup", dn) for dn in (LOOKUP, BLIND, LIMITED)),
                *map(person, ["alice", "bob", "carol"]),
                group("dev", user_dn("alice"), user_dn("bob")), group("admins", user_dn("carol")))
        except BaseException:
            self.stop()
            raise
        return self

    def configure(self):
        lines = [f"include {TREE}/etc/ldap/schema/{name}.schema" for name in ("core", "cosine", "nis", "inetorgperson")]
        if self.tls_port:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-subj", "/CN=directory", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "private.key",
                            "-out", self.certificate], cwd=self.folder, check=True, capture_output=True)
            lines += [f"TLSCertificateFile {self.certificate}", f"TLSCertificateKeyFile {self.folder}/private.key"]
        # Like Active Directory, it lets a name without a password bind as anonymous.
        lines += [*FOREIGN, "allow bind_anon_dn", f"modulepath {TREE}/usr/lib/ldap", "moduleload back_mdb", "moduleload ppolicy",
                  "database mdb", "dbnosync", f"suffix {SUFFIX}", f"rootdn {MANAGER}", "rootpw manager-password",
                  f"directory {self.folder}/data", f'limits dn.exact="{LIMITED}" size=1',
                  # Like Active Directory, it gives more than 1,000 entries only in pages.
                  "limits * size=1000 size.prtotal=unlimited", "access to attrs=userPassword by * auth",
                  f'access to attrs=entryUUID by dn.exact="{NAIVE}" none by * break',
                  f'access to filter=(objectClass=person) by self read by dn.exact="{LONELY}" none by * break',
                  f'access to filter=(objectClass=person) by dn.exact="{BLIND}" none by * read', "access to * by * read"]
        (self.folder / "slapd.conf").write_text("\n".join(lines) + "\n")

    def start(self):
        return super().start().wait_for(self.listens, seconds=60, pause=0.02)

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def stop(self):
        self.kill()

    def change(self, *records):
        """Applies LDIF records; one without a changetype is added."""
        done = subprocess.run(["ldapmodify", "-a", "-x", "-H", f"ldap://127.0.0.1:{self.port}", "-D", MANAGER,
                               "-w", "manager-password"], input="".join(records).encode(), capture_output=True,
                              env=os.environ | {"LDAPNOINIT": "1"}, check=False)
        assert done.returncode == 0, done.stderr


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with Slapd(sys.argv[1], int(sys.argv[2])) as directory:
        print(json.dumps(directory.variables), flush=True)
        directory.process.wait()
