# shellcheck shell=bash disable=SC2154 # .ci/run sets the variables.
# One installation, one build and one publish, which all checks use.

# Later runs use these again: installed programs, Go's compiled libraries and the builds of earlier releases.
cache=/var/cache/ambry-ci
programs=${AMBRY_CI_PROGRAMS:-$cache/programs} releases=$cache/releases published=$work/published
export PATH=$programs/bin:$PATH TERRAFORM_PLUGINS=$programs/tools/plugins GOCACHE=$cache/go
export COMPAT_NO_BUILD=1 COMPAT_PROGRAMS=$published AMBRY_TEST_PROGRAMS=$published

install_programs() {
  if [[ ${forms[*]} == *long* ]]; then .ci/install --full "$programs"; else .ci/install "$programs"; fi
}

build_solution() { tools/packaging/restore && dotnet build Ambry.S3.sln -c Release -v q -clp:NoSummary --no-restore; }

# publish_server CHECKOUT FOLDER OPTION…
publish_server() {
  dotnet publish "$1/src/Ambry.Host" -c Release -v q -o "$2" -p:CustomAfterMicrosoftCommonTargets="$PWD/.ci/publish.targets" "${@:3}"
}

# Published programs are precompiled, and start in a third of the time. The fault injector is its own server, so it gets
# the same assemblies.
publish() {
  publish_server . "$published" &&
    cp -r tools/ambry-faults/bin/Release/net11.0 "$work/faults" &&
    cp "$published"/*.dll "$work/faults"
}

has_commit() { git cat-file -e "$1^{commit}" 2>/dev/null; }

# An earlier release asks for its own SDK. Today's builds it, and adds the runtime that the release ran on.
build_release() {
  if [ -d "$releases/$1" ] || ! has_commit "$1"; then return; fi
  mkdir -p "$work/$1" "$releases" && git archive "$1" ':!global.json' | tar -x -C "$work/$1" &&
    publish_server "$work/$1" "$releases/$1.$$" --use-current-runtime --self-contained \
      -p:RunAnalyzers=false -p:PublishReadyToRun=true -p:PublishReadyToRunComposite=false &&
    { mv -T "$releases/$1.$$" "$releases/$1" || { [ -d "$releases/$1" ] && rm -r "$releases/$1.$$"; }; }
}

# The runs of one call of tools/release share the build of the first, in the folder that AMBRY_CI_BUILT names.
# Another commit gets a new build.
build_once() {
  local kept=${AMBRY_CI_BUILT:-}
  if [ -f "$kept/commit" ] && [ "$(cat "$kept/commit")" = "$(git rev-parse HEAD)" ]; then
    check "copy of the build" cp -r "$kept/published" "$kept/faults" "$work"
    return
  fi
  check "build with analysers" build_solution
  has_passed "build with analysers" && check "publish" publish
  if [ -n "$kept" ] && has_passed publish && [ -z "$(git status --porcelain)" ]; then
    rm -rf "$kept.new" && mkdir "$kept.new" && cp -r "$published" "$work/faults" "$kept.new" &&
      git rev-parse HEAD >"$kept.new/commit" && rm -rf "$kept"/{published,faults,commit} && mv -T "$kept.new" "$kept"
  fi
}

# Installing mostly waits for the network, and no single build keeps two cores busy.
# Two runs take turns here, because they share the programs and may share the checkout.
prepare() {
  local turn
  mkdir -p "$cache" && exec {turn}>"$cache/prepare.lock" && flock "$turn" || return
  {
    check "install" install_programs
    [ -z "${forms[upgrade]:-}${forms[behaviour]:-}" ] || check "build of the last release" build_release "$RELEASE_LAST"
    [ "${forms[behaviour]:-}" != long ] || check "build of release 0.3.0" build_release "$RELEASE_3"
    [ -z "${forms[drives]:-}" ] || check "build of release 0.4.0" build_release "$RELEASE_4"
  } &
  build_once
  wait
  flock --unlock "$turn"
  ! has_failures
}
