# check NAME COMMAND…: runs the command in a subshell with -e, prints "ok NAME" or "not ok NAME" with the end of what it said.
# The runner counts those lines.
# A command that fails in a pipe or in "$(…)" fails the check too. Bash still ignores `! a`, and the `a` of `a && b`:
# use `refuses` or `lacks`, and one command a line.
set -u
. "$COMPAT_HERE/lib/server.sh"

check() {
  local name=$1 out=$COMPAT_SCRATCH/check.out status check_failures=$COMPAT_SCRATCH/check.failures
  shift
  # Not as the condition of an if or beside a ||: there bash ignores -e, and only the last command would count.
  (
    : >"$check_failures"
    set -eE -o pipefail
    # The exit code of a substitution in an argument is lost, but its subshell inherits this trap.
    trap 'echo "exit code $? in ${FUNCNAME[0]:-}: $BASH_COMMAND" >>"$check_failures"' ERR
    "$@"
  ) >"$out" 2>&1
  status=$?
  if [ $status -eq 0 ] && [ ! -s "$check_failures" ]; then
    echo "ok $name"
  elif [ -n "${COMPAT_MAY_LACK:-}" ] && grep -q NotImplemented "$out"; then
    echo "skip $name: the store lacks an operation"
  else
    echo "not ok $name"
    { tail -n 12 "$out"; head -n 1 "$check_failures"; } | sed 's/^/    /'
  fi
}

is_short() { [ -n "${COMPAT_SHORT:-}" ]; }

# A check that --short leaves out.
long_check() { if ! is_short; then check "$@"; fi; }

# sized LONG SHORT: prints the value for this run.
sized() { if is_short; then echo "$2"; else echo "$1"; fi; }

# need COMMAND HOW: ends the suite with a skip line when a client is not installed.
need() {
  command -v "$1" >/dev/null 2>&1 && return 0
  echo "skip $1 is not installed: $2"
  exit 0
}

# Sets PYTHON to a Python that has boto3: Debian's package belongs to Debian's Python, which need not be the first one.
need_boto3() {
  for PYTHON in python3 /usr/bin/python3; do
    "$PYTHON" -c 'import boto3' 2>/dev/null || continue
    export PYTHONPATH=$COMPAT_HERE/lib PYTHONDONTWRITEBYTECODE=1
    return 0
  done
  echo "skip boto3 is not installed: apt-get install python3-boto3"
  exit 0
}

# Node.js and the packages of ../node, which its lock file pins.
need_node() {
  need node "install Node.js 26"
  [ "$(node -p 'parseInt(process.versions.node)')" -ge 26 ] || { echo "skip Node.js is too old: the suites need version 26"; exit 0; }
  [ -d "$COMPAT_HERE/${1:-node}/node_modules" ] || { echo "skip the npm packages are not installed: npm ci --prefix compat-tests/${1:-node}"; exit 0; }
}

need_chromium() {
  local name
  for name in "${COMPAT_CHROMIUM:-}" chromium-headless-shell chromium chromium-browser google-chrome; do
    COMPAT_CHROMIUM=$(command -v "$name") && break
  done
  [ -n "$COMPAT_CHROMIUM" ] || { echo "skip Chromium is not installed: apt-get install chromium-headless-shell"; exit 0; }
  export COMPAT_CHROMIUM
}

same() { [ "$1" = "$2" ] || { echo "expected: $2"; echo "but got:  $1"; return 1; }; }

# Both take the arguments of grep. They read all input, because `grep -q` would break the pipe of a client that still writes.
contains() { [ "$(grep -c "$@" || true)" -gt 0 ] || { echo "no line matches: $*"; return 1; }; }
lacks() { [ "$(grep -c "$@" || true)" -eq 0 ] || { echo "a line matches: $*"; return 1; }; }

# Fails, loudly, unless the command fails and says so.
refuses() {
  local word=$1 said
  shift
  if said=$("$@" 2>&1); then
    echo "was expected to fail with $word: $*"
    return 1
  fi
  grep -q "$word" <<<"$said" || { echo "failed, but not with $word: $said"; return 1; }
}

# make_file PATH BYTES: pseudo-random content that differs by path and is the same in every run.
make_file() {
  mkdir -p "$(dirname "$1")"
  head -c "$2" /dev/zero | openssl enc -aes-128-ctr -nosalt -pass "pass:$(basename "$1")" -pbkdf2 -iter 1 >"$1"
}

unique_bucket() { echo "compat-$1-$$-$RANDOM"; }

SDK_FOLDER=$(dirname "$(dotnet --list-sdks | tail -n 1 | sed 's/.*\[\(.*\)\]/\1/')")/sdk

# Sets TREE to a tree of real files: the .NET SDK, or with --short about 35 MB of it and a file that goes in parts.
need_tree() {
  TREE=$COMPAT_SCRATCH/tree
  [ ! -d "$TREE" ] || return 0
  if ! is_short; then
    # The SDK has links in the place of equal files.
    cp -rL --preserve=timestamps "$SDK_FOLDER" "$TREE" || exit 1
    return 0
  fi
  make_file "$TREE/large" $((17 * 1024 * 1024))
  (cd "$SDK_FOLDER" && find . -type f -size -1000k | sort | awk 'NR % 8 == 0 && ++taken <= 300' | xargs -d '\n' cp --parents -t "$TREE") || exit 1
  # S3 lists whole seconds, so a sync takes a file that was made in the second of its upload for the newer one.
  find "$TREE" -type f -exec touch -d "1 hour ago" {} +
}
