# shellcheck shell=bash disable=SC2154,SC2034 # It shares its variables with .ci/run.
# The checks in their order, each with a function run_NAME below.
LEGEND="SHORT and FULL are minutes on two cores, after up to seven for the installation, the build and the publish. FULL is an estimate.
A check without SHORT runs only with --full or by name, and one with equal minutes has one form. Three shared checks run at once."
CHECKS="\
NAME        SHORT FULL  RUNS    RUN ITS LONG FORM AFTER A CHANGE OF
tests       9     15    alone   anything: these are README's tests
system      5     55    alone   start and stop, disks, backups, clusters, Raft members, tools/bench
shapes      -     40    alone   the same: the life of a store in each shape, and its status after losses
faults      1     75    alone   the router, replication between nodes, Raft, coding, recoding, backups
whole_store 1.2   30    alone   the start, the status, moves, restores, backups, undo, the metadata store
whole_1000  -     45    alone   the same: the seeds up to 1,000
whole_2000  -     50    alone   the same: the seeds up to 2,000
whole_saved -     45    alone   backups and their restores: the seeds up to 1,000
saved_2000  -     45    alone   the same: the seeds up to 2,000
upgrade     1.5   19    alone   formats, the peer protocol, metadata commands
clients     3     8     shared  the S3 protocol, the gateway, objects
behaviour   0.5   20    shared  guards, refusals, rights, exit codes, defaults
console     2     10    shared  the console, admin operations
samples     1.5   19    shared  formats, recovery, restore
mixed       -     10    shared  imports, lifecycle, bucket replication, notifications, sites
lint        1     1     shared  anything: the formatter, linters, alert rules and these scripts
sites       1     1     shared  sites, the change feed: two single servers
disks       1.5   100   shared  disk sets, clusters from URLs, coding
room        -     25    shared  the planner of a set's partitions, the figure of what still fits
import      1     4     shared  imports, the fall-back
drives      0.5   55    shared  the start on MinIO's drives, imports
undo        0.4   7     shared  undo, imports, bucket replication, sites
backup      0.5   7     shared  backups, restores, new settings
replication 1     3     shared  bucket replication, the change feed
events      0.5   3     shared  notifications, brokers, the change feed
minio       1     25    shared  MinIO's command line, variables, extensions and admin API
ldap        0.5   6     shared  LDAP, external users
published   0.2   1     shared  the access to the admin listener and the handle API
rejections  -     12    shared  the delivery of events, purges and versions
cluster     -     5     shared  the router, the metadata client
tls         -     2     shared  listeners, signatures, body framing
identity    -     6     shared  IAM, STS, OIDC, Vault
proxies     -     2     shared  listeners, signatures
scan        -     1     shared  upload checks
inventory   -     1     shared  inventories
website     -     1     shared  websites, purges
site_group  -     3     alone   sites, the change feed: two clusters
seeds       -     4     alone   the log, the store, the router, replication between nodes, objects, sites
mutation    -     80    alone   the parsers of sites, formation, scanners, cursors, MinIO's admin bodies, listings, backups
allocations -     1     alone   hot paths
big_import  -     20    alone   the memory of imports, the index and the metadata store
nuget       -     3     alone   the embedded, client and Aspire packages, project references
manual      -     9     alone   the commands of README and the task pages, ambryctl
chart       -     4     alone   the chart, the access file, MinIO's flags and variables
packages    -     18    alone   tools/packaging, dependencies, the image, the chart
windows     -     5     alone   Ambry.Disks, paths, certificates, ciphers, the banner: the Windows archive under Wine
nuget_wine  -     6     alone   the same, and the embedded package: that package under Wine
arm64       -     12    alone   calls of the C library, vector code, tools/package: the arm64 archive under qemu"

# The commits of the releases; docs/formats.md names them.
RELEASE_1=ee0aad4 RELEASE_2=79533207 RELEASE_3=056943e0 RELEASE_4=03c2144e
RELEASE_LAST=$RELEASE_4

is_long() { [ "$form" = long ]; }

# suites NAME OPTION…: compat-tests/run in the form of this check.
suites() {
  if is_long; then count "$1" compat-tests/run "${@:2}"; else count "$1" compat-tests/run --short "${@:2}"; fi
}

tool() { "tools/$1/bin/Release/net11.0/$1" "${@:2}"; }

run_tests() { AMBRY_TEST_FORM=$form count_live tests .ci/tests.py tests/Core.slnf -c Release -p:RunAnalyzers=false --tl:off --no-build; }

# system NAME FILTER
system() { count_live "$1" .ci/tests.py tests/Ambry.System.Tests -c Release --tl:off --no-build --filter "$2"; }

run_system() {
  system system 'Form!=Long'
  is_long || return 0
  if has_commit $RELEASE_3; then
    check "system: release 0.3.0 is built" build_release $RELEASE_3
    # Its stores have fewer metadata replicas than their parity needs.
    AMBRY_TEST_RELEASE=$releases/$RELEASE_3 system "system of shapes from 0.3.0" 'FullyQualifiedName~A_store_of_an_earlier_release'
  fi
  if has_commit $RELEASE_LAST; then
    check "system: the last release is built" build_release $RELEASE_LAST
    local -x AMBRY_TEST_RELEASE=$releases/$RELEASE_LAST
  fi
  system "system of clusters" 'Form=Long&FullyQualifiedName~.Cluster.'
  system "system of 30 machines" 'Form=Long&FullyQualifiedName~IdleRequestsTests&DisplayName!~100'
  # Each collection scans the 2,750 threads of this process, so it gets a young generation of 256 MiB.
  DOTNET_GCgen0size=10000000 system "system of 100 machines" 'Form=Long&FullyQualifiedName~IdleRequestsTests&DisplayName~100'
  system "system of other areas" 'Form=Long&FullyQualifiedName!~.Cluster.&FullyQualifiedName!~.Shapes.'
}

run_shapes() {
  if has_commit $RELEASE_LAST; then
    check "shapes: the last release is built" build_release $RELEASE_LAST
    local -x AMBRY_TEST_RELEASE=$releases/$RELEASE_LAST
  fi
  system shapes 'Form=Long&FullyQualifiedName~.Shapes.&FullyQualifiedName!~IdleRequestsTests'
}

faults() { "$work/faults/ambry-faults" --seed 2026 "$@"; }

run_faults() {
  if is_long; then
    check faults faults --for 60s
    check "faults with a code" faults --for 60s --code 2+2
    check "faults of one disk" faults --for 40s --pace 50 --shape one-disk
    check "faults of a disk set" faults --for 60s --pace 50 --shape disk-set
    check "faults of a cluster from URLs" faults --for 3m --pace 200 --shape urls
    check "faults for an hour" faults --for 1h --pace 800 --objects 256MiB --shape urls --soak
  else
    check faults faults --for 40s --pace 50
  fi
}

upgrade_from() { build_release "$1" && faults --upgrade-from "$releases/$1/ambry" --upgrade-to "$published/ambry" "${@:2}"; }

# upgrade COMMIT OPTION…
upgrade() {
  local name="upgrade from $1"
  if [ "${2:-}" = --shape ]; then name+=" as $3"; fi
  if has_commit "$1"; then
    check "$name" upgrade_from "$@"
  else
    skip "$name" "this copy of the repository has no history"
  fi
}

run_upgrade() {
  if is_long; then
    upgrade $RELEASE_1
    upgrade $RELEASE_2 --upgrade-with-secret
    local release
    for release in $RELEASE_3 $RELEASE_LAST; do
      upgrade "$release" --upgrade-with-secret
      upgrade "$release" --shape one-disk --pace 200
      upgrade "$release" --shape disk-set --pace 200
      upgrade "$release" --shape urls --pace 200
    done
  else
    upgrade $RELEASE_LAST --upgrade-with-secret --pace 200
  fi
}

run_sites() { count sites compat-tests/run --short --suite sites; }

# Six servers use both cores, and no request may fail.
run_site_group() { suites site_group --suite sites; }

run_clients() { suites clients; }

run_behaviour() {
  has_commit $RELEASE_1 || { skip behaviour "this copy of the repository has no history"; return; }
  local -x AMBRY_RELEASE_3=$releases/$RELEASE_3 AMBRY_RELEASE_4=$releases/$RELEASE_4
  suites "behaviour of everyday jobs" --suite everyday
  is_long || return 0
  COMPAT_SUITE_SECONDS=3600 suites "behaviour in earlier suites and pages" --suite earlier
}

run_console() {
  # The flows behind nginx are in the long form, whose installation has it.
  if is_long; then local -x PATH=$PATH:$programs/proxies/bin; fi
  suites console --suite console
  is_long || return 0
  suites "console of a cluster" --cluster --suite console
  suites "console over TLS" --tls --suite console
}

# The system tests open the samples of format 1. The long form adds format 2, 0.3.0, and all other parts of 0.4.0.
run_samples() {
  if is_long; then
    count samples compat-tests/run --suite format2 --suite release3 --suite release4
    COMPAT_SUITE_SECONDS=2400 count "samples of later releases and of today" compat-tests/run --suite sample
    COMPAT_PARTS="grown-cluster grown-set" count "samples that grow" compat-tests/run --suite release3 --suite release4
  else
    COMPAT_PARTS="drives large degraded" count "samples of 0.4.0" compat-tests/run --suite release4
  fi
}

lint_scripts() {
  shellcheck -x .ci/{run,install,self-test,*.sh,planted/*.sh} compat-tests/{manual,emulated/run} compat-tests/feed/run.sh compat-tests/console/lint \
    compat-tests/suites/{harness,format2,release3,differential,console,disks,import,events,replication,mixed,rejections,targets,website,sites,inventory,scan}.sh \
    compat-tests/suites/{earlier,everyday,published,ldap,domain,people,miniosdks,release4,sample,undo,backup}.sh compat-tests/lib/releases.sh \
    compat-tests/{packages/minio,suites/chart,chart/*}.sh tools/packaging/{image/entrypoint,restore} &&
    ruff check --no-cache --line-length 140 --select E,F,W,B,I .ci/*.py tools/{proof,performance,release,releasing} \
      tools/ambry-sim/cures compat-tests/suites/format2*.py \
      compat-tests/{behaviour,chart,differential,disks,emulated,import,feed,mixed,pages,sites,releases,undo,backup} compat-tests/packages/{compose,maintenance}.py \
      compat-tests/suites/{inventory,scan,scan_boot,ldap,leavers,domain,people,miniosdks}_suite.py \
      compat-tests/suites/directory_store.py compat-tests/lib
}

alert_rules() { promtool check config tools/monitoring/prometheus.yml && promtool test rules tools/monitoring/alerts.test.yml; }

# The build has applied the analysers and style rules.
run_lint() {
  check "lint of scripts" lint_scripts
  check "lint of the manual's commands" compat-tests/pages/account.py
  check "lint of the console" compat-tests/console/lint
  check "lint of alert rules" alert_rules
  check "lint of formatting" dotnet format whitespace --folder --exclude '**/obj' '**/node_modules' artifacts --verify-no-changes
  check "lint of workflows" actionlint .github/workflows/*.yml
  check "lint of the counts" .ci/self-test
  check "lint of the release tool" .ci/release-test.py
}

run_disks() {
  if is_long; then
    COMPAT_PARTS=losses suites "disks that are lost" --suite disks
    COMPAT_PARTS=growth suites "disks that are added" --suite disks
    COMPAT_PARTS=life COMPAT_SUITE_SECONDS=2400 suites "disks from one to five machines" --suite disks
    COMPAT_PARTS=mirror suites "disks in a mirror" --suite disks
    COMPAT_PARTS=pairs suites "disks in pairs of six" --suite disks
    COMPAT_PARTS=recovery suites "disks in pairs of four" --suite disks
    COMPAT_PARTS=parity suites "disks with parity four" --suite disks
    COMPAT_PARTS=space suites "disks that are full" --suite disks
    COMPAT_PARTS=overwrites COMPAT_SUITE_SECONDS=2400 suites "disks under overwrites" --suite disks
    COMPAT_PARTS=undo suites "disks with deleted objects" --suite disks
    COMPAT_PARTS=small suites "disks that are small" --suite disks
    check "disks: the last release is built" build_release $RELEASE_4
    AMBRY_RELEASE_4=$releases/$RELEASE_4 COMPAT_PARTS=tiers COMPAT_SUITE_SECONDS=2400 suites "disks that are fast" --suite disks
    COMPAT_PARTS="fast-set fast-cluster" suites "disks that are fast, added to 0.3.0" --suite release3
    COMPAT_PARTS=idle suites "disks of an idle set" --suite disks
    COMPAT_PARTS=alerts suites "disks under MinIO's alert rules" --suite disks
  else
    suites disks --suite disks
  fi
}

run_room() { COMPAT_PARTS=room COMPAT_SUITE_SECONDS=2400 suites room --suite disks; }

run_import() { PATH=$PATH:$programs/proxies/bin suites import --suite import; }

run_drives() {
  local parts=drives
  local -x AMBRY_RELEASE_4=$releases/$RELEASE_4
  if is_long; then parts+=" plan layouts misread settings unreadable volume"; fi
  COMPAT_PARTS=$parts COMPAT_SUITE_SECONDS=2400 suites drives --suite import
  is_long || return 0
  COMPAT_PARTS=aged COMPAT_SUITE_SECONDS=3600 suites "drives that have aged" --suite import
  COMPAT_PARTS=fill COMPAT_SUITE_SECONDS=2400 suites "drives that fill up" --suite import
}

run_big_import() { COMPAT_PARTS="speed memory" COMPAT_SUITE_SECONDS=7200 suites big_import --suite import; }

run_replication() {
  if is_long; then suites replication --suite replication; else suites replication --suite replication --suite rejections; fi
}

run_undo() { COMPAT_SUITE_SECONDS=2400 suites undo --suite undo; }

run_backup() { COMPAT_SUITE_SECONDS=2400 suites backup --suite backup; }

run_rejections() { COMPAT_SUITE_SECONDS=2400 suites rejections --suite rejections; }

run_mixed() { COMPAT_SUITE_SECONDS=2400 suites mixed --suite mixed; }

run_events() {
  if is_long && has_commit $RELEASE_3; then
    check "events: release 0.3.0 is built" build_release $RELEASE_3
    local -x AMBRY_TEST_RELEASE_3=$releases/$RELEASE_3
  fi
  COMPAT_BROKERS=$programs/brokers suites events --suite events --suite targets
}

run_minio() {
  if is_long; then
    PATH=$PATH:$programs/proxies/bin COMPAT_SUITE_SECONDS=3600 suites minio --suite mc --suite miniosdks --suite miniogo --suite differential
  else
    suites minio --suite mc --suite miniosdks
  fi
}

# The cluster is spared the suites that test only a client's dialect.
run_cluster() {
  suites cluster --cluster --skip awscli --skip s3cmd --skip s3fs --skip minio --skip browser --skip start --skip encryption --skip crash
}

run_tls() { suites tls --tls --suite boto3 --suite rclone --suite dotnet --suite awsjs; }

run_identity() { suites identity --suite iam --suite sts --suite terraform --suite vault; }

run_proxies() { PATH=$programs/proxies/bin:$PATH suites proxies --suite proxies; }

run_published() { PATH=$PATH:$programs/proxies/bin suites published --suite published; }

run_ldap() {
  suites ldap --suite ldap --suite people
  ! is_long || suites domain --suite domain
}

run_scan() { suites scan --suite scan; }

run_inventory() { suites inventory --suite inventory; }

run_website() { suites website --suite website; }

# Each commit tries other seeds. A failure prints the command that repeats it.
run_seeds() {
  local scenario first
  first=$((1000 + $(git rev-parse HEAD | cksum | cut -d ' ' -f 1) % 1000000))
  for scenario in objects cluster maps coded conversion tiers sites; do
    check "seeds of $scenario" tool ambry-sim --scenario $scenario --seeds "$first-$((first + 39))"
  done
}

# The short form repeats its seeds, so that a change is judged by the same ones each time.
run_whole_store() {
  if ! is_long; then
    check "the whole store" tool ambry-sim --scenario store --seeds 1-100 --seconds 45
    check "the whole store's backups" tool ambry-sim --scenario backups --seeds 1-100 --seconds 15
    return
  fi
  check "the whole store repeats its traces" tool ambry-sim --scenario store --seeds 1-100 --repeat
  check "the whole store without its cures" tools/ambry-sim/cures
}

# Each of these takes about an hour, and a release resumes only between checks.
run_whole_1000() { check "the whole store, seeds 101 to 1,000" tool ambry-sim --scenario store --seeds 101-1000 --keep-going; }

run_whole_2000() { check "the whole store, seeds 1,001 to 2,000" tool ambry-sim --scenario store --seeds 1001-2000 --keep-going; }

run_whole_saved() { check "the whole store's backups, seeds 1 to 1,000" tool ambry-sim --scenario backups --seeds 1-1000 --keep-going; }

run_saved_2000() { check "the whole store's backups, seeds 1,001 to 2,000" tool ambry-sim --scenario backups --seeds 1001-2000 --keep-going; }

run_mutation() {
  AMBRY_MUTATION_SECONDS=600 check mutation dotnet test tests/Ambry.Integration.Tests -c Release --no-build --filter MutationTests
}

run_allocations() { check allocations tool Ambry.Benchmarks allocations check tools/Ambry.Benchmarks/benchmarks.json; }

run_nuget() {
  check "nuget of the server and the client" compat-tests/embedded/run --no-build
  check "nuget for Aspire" compat-tests/embedded/aspire -p:BuildProjectReferences=false
}

run_manual() { count manual compat-tests/manual; }

run_chart() { suites chart --suite chart; }

# build_packages FOLDER. This check and those under emulation try the packages in AMBRY_CI_PACKAGES, if tools/release names some.
build_packages() {
  local arch
  arch=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
  [ -n "${AMBRY_CI_PACKAGES:-}" ] || tools/package --out "$1" --arch "$arch" || return
  mkdir "$work/archive" && tar -xzf "$1"/ambry-*-linux-"$arch".tar.gz --strip-components=1 -C "$work/archive"
}

# A release has a build of its own and a composite image, so its programs meet the clients too.
run_packages() {
  local folder=${AMBRY_CI_PACKAGES:-$work/packages}
  check "packages are built" build_packages "$folder"
  has_passed "packages are built" || return 0
  COMPAT_PACKAGES=$folder suites packages --suite packages
  COMPAT_PROGRAMS=$work/archive count "packages with clients" compat-tests/run --short
  COMPAT_PROGRAMS=$work/archive count "packages with the tutorial" compat-tests/manual tutorial
}

# emulated NAME OPTION…: builds the packages that these options of tools/package choose, unless an earlier check has.
emulated() {
  local folder=${AMBRY_CI_PACKAGES:-$work/packages-$3}
  if [ -z "${AMBRY_CI_PACKAGES:-}" ] && [ ! -f "$folder/SHA256SUMS" ]; then
    check "$1: its packages are built" tools/package --out "$folder" "${@:2}"
    [ -f "$folder/SHA256SUMS" ] || return 0
  fi
  count "$1" compat-tests/emulated/run "$1" "$folder" "$programs"
}

run_windows() { emulated windows --only windows --only nuget; }

run_nuget_wine() { emulated nuget_wine --only windows --only nuget; }

run_arm64() { emulated arm64 --only archive --arch arm64; }
