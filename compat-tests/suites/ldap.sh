# shellcheck shell=bash source=compat-tests/lib/check.sh
# Sign-in against a real slapd, its faults, and people who leave: see ldap_suite.py and leavers_suite.py.
. "$COMPAT_HERE/lib/check.sh"
need slapd ".ci/install"
need_boto3
for part in ldap leavers; do
  PYTHONPATH=$COMPAT_HERE/lib:$COMPAT_HERE/differential "$PYTHON" "$COMPAT_HERE/suites/${part}_suite.py" \
    "$(server_binary)" "$COMPAT_AMBRYCTL" || exit
done
