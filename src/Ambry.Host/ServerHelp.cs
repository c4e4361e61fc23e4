using System.CommandLine;
using System.CommandLine.Help;

namespace Ambry.Host;

/// <summary>The short help of `ambry server` and `ambry dev`, which have a flag for every key. Pure.</summary>
internal static class ServerHelp
{
    private const string ServerOpening = """
        Run a store. The folders that you name decide what it survives.

          ambry server /data
              One disk. It survives a crash and a power cut.
          ambry server /data{1...2}
              A mirror, with each folder on its own disk. Either disk has all data.
          ambry server /data{1...4}
              A disk set, with each folder on its own disk. It also survives a lost disk.
          ambry server http://node{1...3}/data{1...2}
              A cluster: run this line on each machine. It also survives a lost machine.
          ambry server --config FILE
              One process of a cluster with its own map.

        MINIO_ROOT_USER and MINIO_ROOT_PASSWORD set the root keys, which a cluster
        needs. Without them, one machine generates its keys into credentials.json.
        """;

    private const string DevOpening = """
        Run a store on one disk that only this machine reaches, and print its keys.

          ambry dev
              Keeps the data in ./ambry-data, and serves S3 at 127.0.0.1:9000 and the
              console at http://127.0.0.1:9001/console/.

        For several disks or machines, see 'ambry server --help'.
        """;

    private static readonly string[] ServerFlags =
    [
        "--address", "--console-address", "--certs-dir", "--domain", "--trusted-proxy", "--parity", "--fast",
        "--deleted-retention", "--backup-folder", "--log-level", "--config", "--check", "--help-all",
    ];

    private static readonly string[] DevFlags =
    [
        "--data", "--listen", "--admin", "--domain", "--region", "--cors-origin", "--durability",
        "--deleted-retention", "--backup-folder", "--verbose", "--config", "--check", "--help-all",
    ];

    public static Option CreateHelpAll() => new HelpOption("--help-all")
    {
        Description = "List all options. docs/configuration.md explains them.",
    };

    /// <summary>Returns null for the other verbs.</summary>
    public static string? Render(Command verb, int width) => verb.Name switch
    {
        "server" => Render(ServerOpening, ServerFlags, verb, width),
        "dev" => Render(DevOpening, DevFlags, verb, width),
        _ => null,
    };

    private static string Render(string opening, string[] flags, Command verb, int width)
    {
        Option[] options = [.. flags.Select(flag => verb.Options.Single(option => option.Name == flag))];
        int nameWidth = options.Max(option => LabelOf(option).Length);
        return $"{opening}\n\nCommon options:\n"
            + string.Concat(options.Select(one => ShortHelp.Row(LabelOf(one), nameWidth, one.Description!, width)));
    }

    private static string LabelOf(Option option) => $"{option.Name} {option.HelpName}".TrimEnd();
}
