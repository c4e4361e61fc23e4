"""LDAP against a real slapd. The checks run in order on one store.

    ldap_suite.py AMBRY AMBRYCTL
"""
import signal
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

import slapd
from checks import check, long_check, run
from directory import ALICE, BOB, DEV, INTERNS, JANE, MORE, SERVER, create_policies
from directory_store import DirectoryStore
from ports import hold_port
from starts import eventually
from stores import ROOT, Program

BOBS_KEY = ("bobs", "bobs-secret")


def removes_nobody(cause, keys=BOBS_KEY):
    report = admin("POST /ldap/check")
    assert report["removed"] == 0 and report["unconfirmed"] > 0 and cause in report["fault"], report
    assert may_write(keys)


def over_tls():
    return {"SERVER_ADDR": f"127.0.0.1:{directory.tls_port}", "SERVER_INSECURE": "off"}


@check
def a_group_gives_its_policy_over_start_tls():
    directory.change(*MORE)
    start({"AMBRY_OUTBOUND_AUTHORITIES": str(directory.certificate)}, SERVER_STARTTLS="on")
    s3.send("PUT", "/data")
    assert outcome("alice") == "400 InvalidParameterValue"
    admin("POST /ldap/attach", policy="readwrite", group=DEV.upper().replace(",", ", "))
    assert all(may_write(session(name)) for name in ["alice", "jane", "jürgen", "st*r"])
    binds = [line for line in (directory.folder / "log").read_text().splitlines() if f'"{ALICE}" mech' in line]
    assert binds and not any(line.endswith(" ssf=0") for line in binds), binds


@check
def names_stay_text_and_an_empty_password_never_binds():
    for name, password in [("ali*", "alice-password"), ("alice)(uid=*", "alice-password"), ("twin", None), ("alice", ""),
                           ("alice", "\0"), ("alice", "alice-password\0")]:
        assert outcome(name, password).startswith("400"), (name, password)
    found = admin("POST /ldap/find", name=" BOB ")
    assert (found["login"], found["groups"]) == ("bob", [DEV, INTERNS]), found


@check
def guesses_are_limited_and_parallel_sign_ins_are_not():
    with ThreadPoolExecutor(12) as pool:
        assert set(pool.map(outcome, ["bob"] * 12)) == {"ok"}
        guesses = list(pool.map(lambda spaces: outcome("Gus" + " " * spaces, "guess"), range(12)))
    assert guesses.count("429 Throttling") == 7, guesses
    assert (outcome("gus"), outcome("bob")) == ("429 Throttling", "ok")
    assert 'ambry_ldap_sign_ins_total{result="limited"} 8' in admin("GET /metrics")


@check
def only_an_answer_of_the_directory_takes_rights_away():
    deleted, former, moved, staying = map(session, ["jane", "jürgen", "st*r", "alice"])
    directory.change(slapd.deletion(JANE), slapd.replacement(slapd.user_dn("jürgen"), "employeeType", "former"),
                     slapd.replacement(DEV, "member", ALICE, BOB, JANE),
                     slapd.replacement(slapd.LOOKUP, "userPassword", "changed"))
    removes_nobody("refuses the lookup account", deleted)
    directory.change(slapd.replacement(slapd.LOOKUP, "userPassword", "lookup-password"))
    directory.stop()
    removes_nobody("refused", deleted)
    assert outcome("alice") == "503 ServiceUnavailable"
    directory.start()
    assert admin("POST /ldap/check")["removed"] == 2
    directory.change(slapd.person("jane", JANE))
    assert [may_write(keys) for keys in (session("jane"), staying, deleted, former, moved)] == [True] * 2 + [False] * 3


@long_check
def ambryctl_manages_policies_and_people():
    assert slapd.user_dn("dave") in ctl("ldap", "attach", "writeonly", "--user", "dave")
    dave = session("dave")
    assert "signed in: dave" in ctl("ldap", "list") and f"member of {INTERNS}" in ctl("ldap", "find", "bob")
    assert "0 removed, 0 unconfirmed" in ctl("ldap", "check") and may_write(dave)
    ctl("ldap", "remove", "dave")
    assert not may_write(dave)
    ctl("user", "disable", "ldap#dave")
    assert outcome("DAVE", "dave-password") == "403 AccessDenied"
    ctl("ldap", "detach", "writeonly", "--user", "dave")
    assert "not attached" in ctl("ldap", "detach", "readwrite", "--user", "bob", code=1)


@long_check
def a_wrong_setting_warns_and_removes_nobody():
    s3.prepare("idp ldap accesskey create s3 bob --access-key bobs --secret-key bobs-secret")
    for changed, cause in [
        ({"USER_DN_SEARCH_BASE_DN": slapd.GUESTS}, "outside the configured bases"),
        ({"USER_DN_SEARCH_FILTER": "(mail=%s)"}, "finds nobody"),
        ({"USER_DN_SEARCH_FILTER": "uid"}, "SEARCH_FILTER must be"),
        ({"GROUP_SEARCH_BASE_DN": f"ou=none,{slapd.SUFFIX}"}, "NoSuchObject"),
        ({"LOOKUP_BIND_DN": slapd.BLIND}, "finds nobody"),
        ({"LOOKUP_BIND_DN": slapd.LIMITED}, "SizeLimitExceeded"),
        (over_tls(), "certificate"),
        ({"SERVER_STARTTLS": "on"}, "certificate"),
    ]:
        start(**changed)
        removes_nobody(cause)
        assert outcome("bob") != "ok", changed
        assert eventually(lambda cause=cause: cause in str(admin("GET /status")))


@long_check
def tls_checks_the_name_unless_told_otherwise():
    by_name = over_tls() | {"SERVER_ADDR": f"localhost:{directory.tls_port}"}
    start({"AMBRY_OUTBOUND_AUTHORITIES": str(directory.certificate)}, **by_name)
    removes_nobody("NameMismatch")
    start(**by_name, TLS_SKIP_VERIFY="on", LOOKUP_BIND_DN="", LOOKUP_BIND_PASSWORD="")
    assert may_write(session("bob"))


@long_check
def the_next_server_replaces_a_silent_one_and_the_worker_suspends_keys():
    s3.write("password", "lookup-password\n")
    with slapd.Slapd(s3.folder / "silent", hold_port()) as silent:
        silent.process.send_signal(signal.SIGSTOP)
        start({"AMBRY_LDAP_SERVERS": f"127.0.0.1:{silent.port},127.0.0.1:{directory.port}", "AMBRY_LDAP_TIMEOUT": "3s",
               "AMBRY_LDAP_CHECK_INTERVAL": "1s"}, LOOKUP_BIND_PASSWORD="", LOOKUP_BIND_PASSWORD_FILE="password")
        bob = session("bob")
        directory.change(slapd.deletion(BOB))
        assert eventually(lambda: not may_write(BOBS_KEY)) and not may_write(bob)
    directory.change(slapd.person("bob"))


@long_check
def an_import_brings_mappings_and_keys_and_follows_a_detachment():
    minio = Program("MinIO", "minio", scratch, hold_port())
    try:
        minio.start(SERVER | directory.variables)
        create_policies(minio)
        minio.prepare(f"idp ldap policy attach s3 team --group {DEV}", f"idp ldap policy attach s3 careful --group {INTERNS}",
                      "idp ldap policy attach s3 extra --user jane",
                      "idp ldap accesskey create s3 bob --access-key bobs --secret-key bobs-secret")
        start(data="imported")
        line = ["import", "start", "--from", minio.url, "--access-key", ROOT[0], "--secret-key", ROOT[1], "--wait"]
        ctl(*line)
        jane = session("jane")
        assert may_write(jane, "extra") and may_write(BOBS_KEY, "home/bob") and not may_write(BOBS_KEY, "team/secret")
        minio.prepare("idp ldap policy detach s3 extra --user jane")
        ctl(*line)
        assert may_write(jane) and not may_write(jane, "extra") and may_write(BOBS_KEY)
    finally:
        minio.stop()


with tempfile.TemporaryDirectory() as scratch, slapd.Slapd(f"{scratch}/slapd", hold_port(), hold_port()) as directory:
    s3 = DirectoryStore(sys.argv[1:], scratch, directory.variables)
    start, admin, ctl, outcome, session, may_write = s3.restart, s3.admin, s3.ctl, s3.outcome, s3.session, s3.may_write
    try:
        run()
    finally:
        s3.stop()
