"""The commands that no story runs. Each is named by its page and a part of its text."""

PACKAGES, DIFFERENTIAL, CONTROL = "compat-tests/packages", "compat-tests/differential", "tests/Ambry.Tests/Control"
BACKUPS = "tests/Ambry.Integration.Tests/Backups"
RUNNING_COPY = "tests/Ambry.System.Tests/Losses/RunningCopyTests.cs"

# The test that runs the command with arguments of its own, and a text by which account.py sees that it still does.
ELSEWHERE = [
    ("backup", "restore --config", "tests/Ambry.System.Tests/Cluster/MetadataLossTests.cs", '"restore", "--config"'),
    ("backup", "--settings-only", "tests/Ambry.Integration.Tests/Losses/SettingsOnlyRestoreTests.cs", '"--settings-only"'),
    ("backup", "subvolume snapshot", RUNNING_COPY, "btrfs subvolume snapshot -r"),
    ("backup", "tar -C", RUNNING_COPY, "tar -C $1/mnt/snapshot"),
    ("backup", "subvolume delete", RUNNING_COPY, "btrfs subvolume delete"),
    ("backup-targets", "export /mnt", f"{BACKUPS}/BackupFolderTests.cs", '"backup", "export"'),
    ("backup-targets", "export https", f"{BACKUPS}/BackupToMinioTests.cs", '"backup", "export"'),
    ("bucket-replication", "resync start", f"{DIFFERENTIAL}/replicate.py", "resync start"),
    ("copies", "fork$", "tests/Ambry.System.Tests/Shapes/CopyTests.cs", 'RunAsync("fork"'),
    ("copies", "--data '/copy", "tests/Ambry.System.Tests/Shapes/CopyTests.cs", 'RunAsync("fork"'),
    ("copies", "--data '/data", "tests/Ambry.System.Tests/Shapes/CopyTests.cs", 'RunAsync("fork"'),
    ("copies", "--config", "tests/Ambry.System.Tests/Shapes/CopyTests.cs", 'RunAsync("fork"'),
    ("embedded", "Ambry.S3.Aspire", "compat-tests/embedded/aspire", "pack tools/Ambry.S3.Aspire"),
    ("install", "chown", f"{PACKAGES}/compose.py", "chown"),
    ("install", "dotnet publish", ".ci/prepare.sh", 'dotnet publish "$1/src/Ambry.Host" -c Release'),
    ("install", "dotnet tool install", f"{PACKAGES}/programs.sh", "dotnet tool install Ambry.S3.Tool"),
    ("install", "helm template", f"{PACKAGES}/containers.sh", "helm template"),
    ("install", "tar -xzf", f"{PACKAGES}/programs.sh", "tar -xzf"),
    ("minio", "bucket slashes media$", "compat-tests/import/part_slashes.py", '"slashes", BUCKET, "--json"'),
    ("minio", "bucket slashes media drop", "compat-tests/import/part_slashes.py", '"slashes", "own", "drop"'),
    ("minio", "curl --aws-sigv4", f"{DIFFERENTIAL}/proxied.py", "--aws-sigv4"),
    ("minio", "mc --help", f"{DIFFERENTIAL}/verbs.py", "--help"),
    ("minio", "mc admin replicate", f"{DIFFERENTIAL}/verbs.py", "admin replicate"),
    ("minio", "mc cors", "compat-tests/suites/mc.sh", "cors "),
    ("minio", "mc sql", f"{DIFFERENTIAL}/verbs.py", "sql "),
    ("minio", "prometheus generate", "compat-tests/suites/mc.sh", "prometheus generate"),
    ("minio", "service restart", f"{DIFFERENTIAL}/service.py", "service restart"),
    ("minio-drives", "--name drives", "compat-tests/import/part_unreadable.py", '"--name", "drives"'),
    ("minio-drives", "finish drives$", "compat-tests/import/part_unreadable.py", '"finish", "drives")'),
    ("minio-drives", "finish drives --force", "compat-tests/import/part_unreadable.py", '"finish", "drives", "--force"'),
    ("minio-settings", "import confirm --yes", "compat-tests/import/part_settings.py", '"confirm", "--yes"'),
    ("minio-settings", "config reset", "compat-tests/import/part_settings.py", "admin config reset s3 notify_webhook"),
    ("minio-settings", "target skip", "compat-tests/import/part_settings.py", '"skip", target["name"], "--all"'),
    ("monitoring", "promtool test", ".ci/checks.sh", "promtool test rules tools/monitoring/alerts.test.yml"),
    ("own-map", "cluster give-up", f"{CONTROL}/ControlGapTests.cs", "cluster give-up"),
    ("own-map", "start-node", "tests/Ambry.System.Tests/Cluster/ClusterFixture.cs", "start-node"),
    ("resize", "--gone", f"{CONTROL}/ControlClusterTests.cs", "--gone"),
    ("sessions", "--oidc-private-origin", "compat-tests/suites/sts.sh", "--oidc-private-origin"),
    ("sessions", "revoke 'URL'", "tests/Ambry.Integration.Tests/WebConsole/LockoutTests.cs", "session revoke {links"),
    ("troubleshooting", "cancel-moves", f"{CONTROL}/ControlClusterTests.cs", "cluster cancel-moves"),
    ("upgrade", "mc mirror --preserve", "compat-tests/behaviour/client_jobs.py", "mc mirror -a s3/writer"),
    ("ldap", "sAMAccountName", "compat-tests/suites/domain_suite.py", "(sAMAccountName=%s)"),
    ("ldap", "member:1.2.840", "compat-tests/suites/domain_suite.py", "member:1.2.840.113556.1.4.1941:=%d"),
    ("ldap", "check --adopt", "compat-tests/suites/leavers_suite.py", '"--adopt"'),
    ("undo", "import start --restore", "compat-tests/undo/missed.py", '"--restore"'),
    ("undo", "attach-user-policy", "compat-tests/console/flows/undo.mjs", "policy/AmbryUndoAccess"),
]

NO_ENGINE = "The tests have no container engine; the suite packages runs the image with runc."
NO_KUBELET = "The tests' Kubernetes has no kubelet, so no pod runs."
A_DAY = "The server refuses it for a day after a restore. ForcedDeleteTests runs the operation on a simulated clock."

CANNOT = [
    ("backup", "--give-up … --admin", A_DAY),
    ("backup", "--give-up … --delete", A_DAY),
    ("canary", "helm test", NO_KUBELET),
    ("console", "port-forward", NO_KUBELET),
    ("disks", "hdparm", "It needs a real hard disk."),
    ("import", "mc support inspect", "The page only names the admin call behind it, which the suite import uses."),
    ("install", "apt install", "It starts a system service; the suite packages gives the file to dpkg in a booted Debian."),
    ("install", "docker load", NO_ENGINE),
    ("install", "docker run -p", NO_ENGINE),
    ("install", "docker run …", NO_ENGINE),
    ("install", "ctr -n", NO_ENGINE),
    ("install", "kubectl exec", NO_KUBELET),
    ("install", "systemctl edit", "It opens an editor."),
    ("jobs", "import repair", "It is the name of a worker."),
    ("minio-repair", "aws s3 mv", "The page only names it as a maker of copies in parts."),
    ("minio-settings", "mc admin config export", "It is for a MinIO with KES, which the tests lack."),
]
