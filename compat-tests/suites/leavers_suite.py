"""People who leave OpenLDAP, or only seem to. The checks run in order on one store.

    leavers_suite.py AMBRY AMBRYCTL
"""
import json
import sys
import tempfile
from pathlib import Path

import slapd
from checks import check, long_check, run
from directory import sign_in
from directory_store import DirectoryStore
from ports import hold_port
from starts import eventually

UNIT, RENAMED = f"ou=unit,{slapd.PEOPLE}", f"ou=renamed,{slapd.PEOPLE}"
NAMES = ["ann", "ben", "cat"]
keys = {}


def working():
    return [name for name in keys if s3.may_write(keys[name])]


def status_has(text):
    return eventually(lambda: text in json.dumps(s3.admin("GET /status")))


def dn(name):
    return f"uid={name},{UNIT}"


@check
def a_renamed_unit_keeps_its_keys():
    directory.change(slapd.entry(UNIT, objectClass="organizationalUnit"), *(slapd.person(name, dn(name)) for name in NAMES),
                     slapd.entry(slapd.group_dn("all"), objectClass="posixGroup", gidNumber="7", memberUid=NAMES))
    s3.restart()
    s3.send("PUT", "/data")
    s3.admin("POST /ldap/attach", policy="readwrite", group=slapd.group_dn("all"))
    keys.update({name: s3.key(name) for name in NAMES})
    directory.change(slapd.move(UNIT, RENAMED))
    s3.session("ann")
    s3.checked(confirmed=3, removed=0)
    assert working() == NAMES and {one["dn"].split(",", 1)[1] for one in s3.admin("GET /ldap")["people"]} == {RENAMED}
    directory.change(slapd.move(RENAMED, UNIT))
    s3.checked(confirmed=3, removed=0)


@check
def absent_people_are_suspended_and_reported_and_then_resume():
    session, away = s3.session("ann"), f"ou=unit,{slapd.SUFFIX}"
    directory.change(slapd.move(UNIT, away))
    assert "lost 3 of" in s3.checked(removed=3, deleted=0)["notes"][0]
    assert working() == [] and not s3.may_write(session) and status_has("peopleSuspended")
    assert s3.ctl("credential", "list").count("suspended") == 3
    shown = s3.run(["mc", "--json", "admin", "user", "info", "s3", "ldap#ann"])[1]
    assert '"userStatus":"disabled"' in shown, shown
    directory.change(slapd.move(away, UNIT))
    s3.checked(resumed=3, notes=[])
    assert working() == NAMES and s3.may_write(session)


@check
def another_entry_at_the_dn_gets_no_key_until_the_operator_adopts_it():
    directory.change(*(record for name in NAMES[:2] for record in (slapd.deletion(dn(name)), slapd.person(name, dn(name)))))
    assert s3.may_write(s3.session("ann")) and working() == ["ben", "cat"]
    assert "--adopt" in s3.checked(removed=1)["notes"][-1]
    assert s3.may_write(s3.session("ben")) and working() == ["cat"]
    assert "2 resumed" in s3.ctl("ldap", "check", "--adopt")
    s3.checked(removed=0, unconfirmed=0)
    assert working() == NAMES


@check
def a_lock_out_finds_a_renamed_person_and_outlasts_a_removal():
    directory.change(slapd.person("eve", dn("eve")))
    s3.admin("POST /ldap/attach", policy="readwrite", user="eve")
    session = s3.session("eve")
    directory.change(slapd.move(dn("eve"), dn("eva")))
    s3.admin("POST /ldap/attach", policy="readwrite", user="eva")
    s3.admin("POST /users/disable", name="ldap#eva")
    s3.checked(removed=0)
    assert not s3.may_write(session)
    assert "would end this lock-out" in s3.ctl("ldap", "remove", "eva", code=1)
    s3.admin("POST /users/disable", name="ldap#eva")
    s3.admin("POST /ldap/remove", name="eva")
    assert s3.outcome("eva", "eve-password") != "ok"


@check
def a_leaver_can_be_removed_beside_the_newcomer_with_its_dn():
    directory.change(slapd.person("fay", dn("fay")))
    s3.admin("POST /ldap/attach", policy="readwrite", user="fay")
    former = s3.session("fay")
    directory.change(slapd.deletion(dn("fay")), slapd.person("fay", dn("fay")))
    present = s3.session("fay")
    names = {one["state"]: one["name"] for one in s3.admin("GET /people", name="ldap#fay")["people"]}
    assert names["suspended"] in s3.ctl("ldap", "remove", "fay", code=1)
    s3.admin("POST /ldap/remove", name=names["suspended"])
    s3.admin("POST /ldap/check", adopt="true")
    assert s3.may_write(present) and not s3.may_write(former)
    s3.admin("POST /ldap/remove", name="fay")


@long_check
def a_lookup_account_that_sees_only_itself_or_no_id_confirms_nobody():
    for account, cause in [(slapd.LONELY, "finds nobody else"), (slapd.NAIVE, "cannot read entryUUID")]:
        directory.change(slapd.person(account.split(",")[0][4:], account, userPassword="lookup-password"))
        s3.restart(LOOKUP_BIND_DN=account)
        assert cause in s3.checked(confirmed=0, removed=0)["fault"]
        assert working() == NAMES and status_has(cause)
    s3.restart()


@long_check
def disabled_and_expired_accounts_of_each_directory_stop_and_resume():
    directory.change(slapd.replacement(dn("cat"), "objectClass", "inetOrgPerson", "extensibleObject"))
    for name, off, on in [("pwdEndTime", "20200101000000Z", "29990101000000Z"), ("nsAccountLock", "TRUE", "FALSE"),
                          ("krbPrincipalExpiration", "20200101000000.5Z", "19700101000000Z")]:
        directory.change(slapd.replacement(dn("cat"), name, off))
        s3.checked(removed=1)
        assert working() == ["ann", "ben"] and s3.outcome("cat") != "ok", name
        directory.change(slapd.replacement(dn("cat"), name, on))
        assert s3.may_write(s3.session("cat")) and working() == NAMES, name
    directory.change(slapd.person("dan", dn("dan"), objectClass=["inetOrgPerson", "extensibleObject"], **{"ak-active": "TRUE"}))
    s3.admin("POST /ldap/attach", policy="readwrite", user="dan")
    dan = s3.session("dan")
    directory.change(slapd.replacement(dn("dan"), "ak-active", "FALSE"))
    s3.checked(removed=1)
    assert not s3.may_write(dan)


@long_check
def a_person_may_have_more_groups_than_one_answer_holds():
    directory.change(*(slapd.group(f"many-{number}", dn("cat")) for number in range(1005)))
    assert len(s3.admin("POST /ldap/find", name="cat")["groups"]) == 1006 and s3.may_write(s3.session("cat"))
    directory.change(*(slapd.group(f"more-{number}", dn("cat")) for number in range(1000)))
    assert sign_in(s3, "cat")[0].outcome == "400 InvalidParameterValue"
    assert "more than 2000 groups" in s3.checked(removed=0, unconfirmed=1)["fault"]
    directory.change(*(slapd.deletion(slapd.group_dn(f"more-{number}")) for number in range(1000)))


@long_check
def a_leaver_outside_the_bases_stops_and_only_certain_absence_deletes_after_30_days():
    directory.change(slapd.person("gus", f"uid=gus,{slapd.GUESTS}"), slapd.deletion(dn("ann")))
    s3.restart(USER_DN_SEARCH_BASE_DN=slapd.GUESTS)
    assert "outside the configured bases" in s3.checked()["fault"] and working() == ["ben", "cat"]
    library = next(Path(slapd.TREE).glob("usr/lib/*/faketime/libfaketimeMT.so.1"))
    # An account that sees no ids makes the absence uncertain, so the 30 days start anew after it.
    for days, account, is_kept in [(29, slapd.LOOKUP, True), (31, slapd.LONELY, True), (31, slapd.NAIVE, True),
                                   (32, slapd.LOOKUP, True), (61, slapd.LOOKUP, True), (63, slapd.LOOKUP, False)]:
        s3.restart({"LD_PRELOAD": str(library), "FAKETIME": f"+{days}d", "DONT_FAKE_MONOTONIC": "1"},
                   LOOKUP_BIND_DN=account, USER_DN_SEARCH_BASE_DN=slapd.PEOPLE)
        s3.checked()
        listed = str(s3.admin("GET /credentials"))
        assert ("key-of-ann" in listed, "key-of-ben" in listed) == (is_kept, True), (days, account, listed)


with tempfile.TemporaryDirectory() as scratch, slapd.Slapd(f"{scratch}/slapd", hold_port()) as directory:
    s3 = DirectoryStore(sys.argv[1:], scratch, directory.variables)
    try:
        run()
    finally:
        s3.stop()
