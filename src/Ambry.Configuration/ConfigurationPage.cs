namespace Ambry.Configuration;

/// <summary>Generates docs/configuration.md from the keys. Pure.</summary>
internal static class ConfigurationPage
{
    private const string Root = "`credentials.json` in `dataDir`, made at the first start";

    private static readonly string Introduction = $$"""
        # Configuration

        Every key can be set in a file, by a variable and by a flag. A flag overrides a variable, a variable overrides
        the file, and the file overrides the default. A list replaces that of a lower layer.

        | Command | Runs | Without a key |
        |---|---|---|
        | `ambry dev [--config FILE]` | a single server | `./ambry-data`, S3 on `127.0.0.1:9000`, admin on port 9001 |
        | `ambry server DIR [--config FILE]` | a single server | [as MinIO](minio.md) |
        | `ambry server DIR…` or `URL…` | a disk set, or a machine of a cluster | the same |
        | `ambry server --config FILE` | a process of a cluster | `roles`, `dataCenter`, `dataDir`, `admin` required |

        `--help` shows the common flags, and `--help-all` all of them. With `--check`, each command prints the effective
        values and their origin, without secrets, and starts nothing. Its last line is the verdict:

        ```text
        The check passed: the settings are valid for a set of 4 disks. It did not open the store or its ports.
        ```

        With or without `--check`, a wrong configuration lists all its errors at once, each with its line, variable or
        flag, and opens nothing. The exit code is then 2 for a wrong flag or a wrong variable of `ambry dev`, and
        otherwise 1. A process of a cluster needs no file if a variable or a flag sets `roles`.
        [Install](operations/install.md) shows where the Debian service, the image and the chart take their keys.

        A single server has all roles, 4 metadata shards, 256 MiB of `router.memory` and the `logLevel` `warning`. The
        defaults of `router.memory` and `metadata.cache` [shrink with little memory](operations/memory.md). A disk set
        and a cluster from URLs have the same roles, shards and `logLevel`.

        A process refuses the keys of another shape in a file or as flags, and warns of their variables.

        | Keys | Need |
        |---|---|
        | {{string.Join(", ", NodePlan.NodeKeys.Select(name => $"`{name}`"))}} | a disk set or a cluster |
        | `routes` | a cluster |
        | {{string.Join(", ", NodePlan.OwnMapKeys.Select(name => $"`{name}`"))}} | a cluster with its own map |

        ## The file

            { "s3": { "oldUrlLifeMax": "0s", "domains": ["s3.example.com"] }, "router.memory": "1GiB" }

        The file is one JSON object, and a dot in a key stands for an object in an object. An unknown key is an error.
        A key that is `null` counts as left out, and relative paths start at the file's folder. Comments and trailing
        commas are allowed. This file, the cluster map, `credentials.json` and secret files may be UTF-8 or UTF-16, with
        or without a byte order mark.

        Durations are written `"30s"`, `"12h"` or `"7d"`. Sizes are written `"64MiB"`, `"64 MiB"`, `"64MB"`, `"64M"` or
        `67108864`; all units are powers of 1,024.

        ## Variables and flags

            AMBRY_S3_OLD_URL_LIFE_MAX=0s ambry dev --domain s3.example.com --router-memory 1GiB

        Values are written as in the file, without quotes. A list is separated by commas, or is JSON; its flag may be
        repeated. A switch is `true` or `false`, and its flag alone means `true`. Relative paths start at the working
        directory. `--verbose` sets `logLevel` to `debug`. Other users of the machine can read flags, so give secrets in
        the file or in variables.

        Empty variables, unknown variables and Kubernetes' service links are ignored, and so is white space around a
        variable or in a secret file. These variables hold secrets that have no key:

        | Variable | Holds | Without it |
        |---|---|---|
        | `AMBRY_ACCESS_KEY`, `AMBRY_SECRET_KEY` | the [root keys](operations/users.md#rotate-the-root-key) | {{Root}} |
        | `AMBRY_KEY_RING` | the key ring | the file of `keyRing` |
        | `AMBRY_CLUSTER_SECRET` | the cluster secret | the file of `clusterSecret.file` |

        ## Keys

        This page is generated from the keys and compared with them in a test; to write it anew, run the architecture
        tests with `AMBRY_UPDATE_DOCS=1`.

        | Key | Variable and flag | Type | Default | Range | Meaning |
        |---|---|---|---|---|---|

        """;

    public static string Render() => Introduction + string.Concat(ServerSettings.All.Select(key =>
        $"| `{key.Name}` | `{key.Variable}` `{key.Flag}` | {key.Type} | "
        + $"{(key.Default is null ? "–" : $"`{key.Default}`")} | {key.Range} | {key.Meaning} |\n"));
}
