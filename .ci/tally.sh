# shellcheck shell=bash disable=SC2154 # .ci/run sets the forms.
# Runs checks and adds up their results in the folder $work. A check counts as failed from its start until it has
# reported, so one that is killed cannot pass. Checks may run side by side.
mkdir -p "${work:?}/tally" "$work/logs" "$work/times"

# keep NAME PASSED FAILED SKIPPED: adds the result of a long form to the file $results, from which tools/proof writes its page.
keep() {
  [[ -n ${results:-} && -n ${group_name:-} && ${form:-} == long ]] || return 0
  printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$group_name" "$1" "$2 $3 $4" "$(list_suites "$1")" "${commit:-}" "$(date +%F)" >>"$results"
}

# tools/package has the same headings, but counts nothing.
list_suites() {
  ! grep -qsE '^[0-9]+ passed, ' "$work/logs/$1" || sed -nE 's/^== ([a-z0-9]+) \(.*/\1/p' "$work/logs/$1" | xargs
}

describe_commit() {
  local changes
  git rev-parse --short=8 HEAD | tr -d '\n'
  changes=$(git status --porcelain --untracked-files=all) || changes=unknown
  ! grep -qvxF -e '' -e "?? $(realpath --relative-to=. "$results")" <<<"$changes" || echo -dirty
}

# The variables of the tests could narrow a check, or give it other programs, and its rows would not show that.
begin_results() {
  local name
  commit=$(describe_commit)
  for name in $(compgen -e | grep -E '^(AMBRY|COMPAT)_' | grep -vxE 'AMBRY_CI_(BUILT|PROGRAMS)'); do
    echo "$name is ignored, because the results are kept."
    unset "$name"
  done
}

# end_results CHECK…: finishes the checks in the results. A fault of the whole run fails each of them.
end_results() {
  local group_name form fault
  check "the checkout is unchanged" test "$(describe_commit)" = "$commit"
  for group_name; do
    form=${forms[$group_name]}
    for fault in "no server is left" "the checkout is unchanged"; do
      has_passed "$fault" || keep "$fault" 0 1 0 || continue 2
    done
    [ "$(cat "$work/tally/the rest of $group_name")" != "0 0 0" ] || record "the rest of $group_name" 0 0 0
  done
}

# A failure that a full disk keeps out of the tally would pass, so that ends the whole run.
record() {
  echo "$2 $3 $4" >"$work/tally/$1" && keep "$@" && return
  printf 'not ok the result of "%s" cannot be written to %s\n0 passed, 1 failed\n' "$1" "$work${results:+ or $results}"
  kill -TERM $$
  exit 1
}

begin() {
  record "$1" 0 1 0
  echo "--- $1 starts ($(date +%T))"
}

# timed NAME COMMAND…: joins the command's two streams, and notes its seconds.
timed() {
  local TIMEFORMAT='%0R s; processor: %0U s user, %0S s system'
  { time "${@:2}" 2>&1; } 2>"$work/times/$1"
}

# report NAME: prints a check's output in one piece.
report() { printf '\n=== %s (%s, %s)\n%s\n' "$1" "$(date +%T)" "$(cat "$work/times/$1")" "$(cat "$work/logs/$1")"; }

# check NAME COMMAND…: one check, which passes if the command succeeds.
check() {
  begin "$1"
  timed "$@" >"$work/logs/$1" && record "$1" 1 0 0
  report "$1"
}

# group NAME COMMAND…: the command runs checks. If its shell dies, the checks that it has not begun are one failure.
# In the results, that failure stands until end_results has judged the whole run.
group() {
  local group_name=$1
  record "the rest of $1" 0 1 0
  "${@:2}"
  results='' record "the rest of $1" 0 0 0
}

# skip NAME REASON
skip() {
  record "$1" 0 0 1
  echo "skip $1: $2" >"$work/logs/$1"
}

# count NAME COMMAND…: many checks. The command ends with the line "N passed, N failed[, N skipped]".
count() {
  begin "$1"
  timed "$@" >"$work/logs/$1"
  take_counts "$1" $?
  report "$1"
}

# As count, but shows the output as it comes.
count_live() {
  begin "$1"
  timed "$@" | tee "$work/logs/$1"
  take_counts "$1" "${PIPESTATUS[0]}"
}

# take_counts NAME STATUS. A program that is not installed is a failure here, not a reason to skip.
take_counts() {
  local missing failed pattern='^([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$'
  [[ $(tail -n 1 "$work/logs/$1") =~ $pattern ]] || return 0
  missing=$(grep -cE '^skip .* not installed' "$work/logs/$1")
  failed=$((BASH_REMATCH[2] + missing))
  [ "$2" -eq 0 ] || [ "$failed" -gt 0 ] || failed=1
  record "$1" "${BASH_REMATCH[1]}" "$failed" $((BASH_REMATCH[4] - missing))
}

total() { cat "$work"/tally/* | awk -v column="$1" '{ sum += $column } END { print sum + 0 }'; }

# has_passed NAME…
has_passed() {
  local name
  for name; do [ "$(cat "$work/tally/$name")" = "1 0 0" ] || return; done
}

has_failures() { [ "$(total 2)" -gt 0 ]; }

# finish [LINE…]: prints the summary with these lines, and exits.
finish() {
  local file failed
  printf '\n=== done after %d minutes\n' $((SECONDS / 60))
  for file in "$work"/times/*; do echo "$(cat "$file"): ${file##*/}"; done | sort -rn
  grep -hE '^(skip|why|not ok) ' "$work"/logs/*
  for file in "$work"/tally/*; do
    read -r _ failed _ <"$file"
    [ "$failed" -eq 0 ] || echo "FAILED: ${file##*/}"
  done
  [ $# -eq 0 ] || printf '%s\n' "$@"
  echo "$(total 3) skipped"
  echo "$(total 1) passed, $(total 2) failed"
  ! has_failures && [ "$(total 1)" -gt 0 ]
  exit
}
