using System.Text;

namespace Ambry.Configuration;

/// <summary>Generates docs/configuration.md from the keys. Pure.</summary>
internal static class ConfigurationPage
{
    private const string Introduction = """
        `ambry dev` is `ambry server` with all roles, no peers, 4 metadata shards and 256 MiB of `router.memory`. It has
        no file; `ambry dev --help` lists its flags. A flag is its key in kebab case without a leading `s3`, such as
        `--metadata-cache` and `--tls-key`. `--data` is `dataDir`, and `--verbose` sets `logLevel` to `debug`.
        The defaults of `router.memory` and `metadata.cache` [shrink with little memory](operations/memory.md).

        `ambry server --config node.json` reads one JSON
        object with the keys below, a dot standing for an object in an object. Everything that is wrong with it, unknown
        keys too, is listed at once, nothing is opened, and the exit code is 1. A key that is `null` counts as left out;
        relative paths start where the file lies. Bytes are written `"64MiB"`, durations `"30s"`, `"12h"`, `"7d"`.
        Comments and trailing commas are allowed. With `--check` the process prints the effective configuration, without
        its secrets, and ends.

        Sizes may also be written `"64 MiB"`, `"64MB"`, `"64M"` or `67108864`; all units are powers of 1,024. This file,
        the cluster map, `credentials.json` and secret files may be UTF-8 or UTF-16, with or without a byte order mark.
        White space around keys and tokens from secret files and environment variables is ignored.

        The S3 root keys come from `AMBRY_ACCESS_KEY` and `AMBRY_SECRET_KEY`, else from `credentials.json` in `dataDir`,
        made at the first start; how to exchange them is in [operations](operations/users.md#rotate-the-root-key).
        `AMBRY_ADMIN_TOKEN` takes the place of `adminToken`, `AMBRY_KEY_RING` that of `keyRing`.

        This page is generated from the keys and compared with them in a test; to write it anew, run the architecture
        tests with `AMBRY_UPDATE_DOCS=1`.


        """;

    public static string Render()
    {
        var page = new StringBuilder();
        page.Append("# Configuration\n\n");
        page.Append(Introduction);
        page.Append("| Key | Type | Default | Range | Meaning |\n|---|---|---|---|---|\n");
        foreach (SettingsKey key in ServerSettings.All)
        {
            page.Append("| `").Append(key.Name).Append("` | ").Append(key.Type).Append(" | ")
                .Append(key.Default is null ? "–" : $"`{key.Default}`").Append(" | ")
                .Append(key.Range).Append(" | ").Append(key.Meaning).Append(" |\n");
        }

        return page.ToString();
    }
}
