# boto3, by python: see boto3_suite.py, and boto3_versions_suite.py for versions, tags, CORS rules and conditions.
. "$COMPAT_HERE/lib/check.sh"
need_boto3
"$PYTHON" "$COMPAT_HERE/suites/boto3_suite.py" && "$PYTHON" "$COMPAT_HERE/suites/boto3_versions_suite.py" &&
  "$PYTHON" "$COMPAT_HERE/suites/boto3_access_suite.py" && "$PYTHON" "$COMPAT_HERE/suites/boto3_iam_suite.py" &&
  "$PYTHON" "$COMPAT_HERE/suites/boto3_sts_suite.py"
