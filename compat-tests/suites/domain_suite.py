"""Active Directory, with Samba as the domain controller. The checks run in order on one store.

    domain_suite.py AMBRY AMBRYCTL
"""
import json
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from checks import check, run
from directory_store import DirectoryStore
from starts import eventually

DOMAIN = "DC=corp,DC=test"
VARIABLES = {f"MINIO_IDENTITY_LDAP_{name}": value for name, value in {
    "SERVER_ADDR": "127.0.0.1:636", "TLS_SKIP_VERIFY": "on",
    "LOOKUP_BIND_DN": "lookup@corp.test", "LOOKUP_BIND_PASSWORD": "lookup-password",
    "USER_DN_SEARCH_BASE_DN": DOMAIN, "USER_DN_SEARCH_FILTER": "(&(objectCategory=person)(sAMAccountName=%s))",
    "GROUP_SEARCH_BASE_DN": DOMAIN, "GROUP_SEARCH_FILTER": "(&(objectClass=group)(member:1.2.840.113556.1.4.1941:=%d))",
}.items()}
OLD_CLIENTS = "Pre-Windows 2000 Compatible Access"
keys = {}


def tool(*words):
    done = subprocess.run(["samba-tool", *words, "-s", configuration], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def working():
    return [name for name in keys if s3.may_write(keys[name])]


def is_listening():
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", 636)) == 0


@check
def the_primary_group_and_its_parents_give_their_policies():
    s3.restart()
    s3.send("PUT", "/data")
    s3.admin("POST /ldap/attach", policy="readwrite", group=f"CN=Domain Users,CN=Users,{DOMAIN}")
    keys.update({name: s3.key(name) for name in ("ann", "ben")})
    assert working() == ["ann", "ben"] and s3.may_write(s3.session("ann"))
    assert "cn=Users,cn=Builtin,dc=corp,dc=test" in s3.admin("POST /ldap/find", name="ann")["groups"]


@check
def a_renamed_unit_keeps_its_keys():
    for old, new in [("Staff", "Team"), ("Team", "Staff")]:
        tool("ou", "rename", f"OU={old}", f"OU={new}")
        s3.checked(confirmed=2, removed=0)
        assert working() == ["ann", "ben"] and f"ou={new}," in s3.admin("GET /ldap")["people"][0]["dn"]


@check
def a_disabled_account_is_suspended_until_it_is_enabled():
    tool("user", "disable", "ann")
    s3.checked(confirmed=1, removed=1)
    assert working() == ["ben"]
    tool("user", "enable", "ann")
    s3.checked(confirmed=2, resumed=1)
    assert working() == ["ann", "ben"]


@check
def a_hardened_domain_confirms_nobody_and_resumes_nobody():
    tool("user", "disable", "ben")
    s3.checked(removed=1)
    tool("group", "removemembers", OLD_CLIENTS, "--member-dn", f"CN=S-1-5-11,CN=ForeignSecurityPrincipals,{DOMAIN}")
    tool("user", "disable", "ann")
    s3.restart()
    assert "userAccountControl" in s3.checked(confirmed=0, removed=0, resumed=0, unconfirmed=2)["fault"]
    assert eventually(lambda: "userAccountControl" in json.dumps(s3.admin("GET /status")))
    s3.ctl("status", code=1)
    assert working() == ["ann"] and "key-of-ben" in str(s3.admin("GET /credentials"))
    tool("group", "addmembers", OLD_CLIENTS, "lookup")
    s3.checked(removed=1, unconfirmed=0, fault=None)
    assert working() == []


@check
def a_new_account_with_a_leavers_name_gets_no_key():
    tool("user", "delete", "ann")
    tool("user", "create", "ann", "ann-password", "--userou=OU=Staff")
    assert s3.may_write(s3.session("ann"))
    s3.checked(confirmed=1, resumed=0)
    assert working() == []


with tempfile.TemporaryDirectory() as scratch:
    configuration = Path(scratch, "etc/smb.conf")
    configuration.parent.mkdir()
    configuration.touch()
    tool("domain", "provision", f"--targetdir={scratch}", "--realm=CORP.TEST", "--domain=CORP", "--server-role=dc",
         "--dns-backend=NONE", "--adminpass=Manager-password-1", "--host-ip=127.0.0.1", "--host-name=controller")
    tool("domain", "passwordsettings", "set", "--complexity=off")
    tool("ou", "create", "OU=Staff")
    tool("user", "create", "lookup", "lookup-password")
    for person in ("ann", "ben"):
        tool("user", "create", person, f"{person}-password", "--userou=OU=Staff")
    s3 = DirectoryStore(sys.argv[1:], scratch, VARIABLES)
    # It stops when its input ends.
    with subprocess.Popen(["samba", "-i", "-M", "single", "-s", configuration, "--option=server services=ldap"],
                          stdin=subprocess.PIPE, stdout=sys.stderr) as controller:
        try:
            assert eventually(is_listening)
            run()
        finally:
            s3.stop()
            controller.kill()
