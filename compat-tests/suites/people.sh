# shellcheck shell=bash source=compat-tests/lib/check.sh
# The names of local, LDAP and OIDC people in all admin operations: see people_suite.py.
. "$COMPAT_HERE/lib/check.sh"
need slapd ".ci/install"
[ -n "${COMPAT_SHORT:-}" ] || need mc ".ci/install"
need_boto3
PYTHONPATH=$COMPAT_HERE/lib:$COMPAT_HERE/differential:$COMPAT_HERE/import "$PYTHON" "$COMPAT_HERE/suites/people_suite.py" \
  "$(server_binary)" "$COMPAT_AMBRYCTL"
