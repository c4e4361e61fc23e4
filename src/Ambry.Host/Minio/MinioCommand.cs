using System.Collections;
using System.CommandLine;
using Ambry.Configuration;
using Ambry.Host.Connections;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Protocol;

namespace Ambry.Host.Minio;

/// <summary>Runs `ambry server DIR`.</summary>
internal static class MinioCommand
{
    private const int Failed = 1;

    /// <param name="isCheck">Whether to print the settings and start nothing.</param>
    public static async Task<int> RunAsync(ParseResult parsed, bool isCheck, CancellationToken token)
    {
        var pool = PoolThreads.KeepOnePerCore();
        Dictionary<string, string> environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(entry => (string)entry.Key, entry => (string?)entry.Value ?? "");
        ServerOptions options;
        try
        {
            var setup = new MinioSetup(parsed, await MinioVariables.LoadAsync(environment, token), environment);
            if (setup.FindDrives().Length == 0)
            {
                await ProcessLife.PrintErrorAsync("Option '--config' is required, or a folder. Try 'ambry --help'.");
                return CommandLine.UsageError;
            }

            options = await setup.ReadAsync(token);
            foreach (string warning in setup.Warnings)
            {
                await ProcessLife.PrintErrorAsync($"warning: {warning}");
            }
        }
        catch (StartupException fault)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
            return Failed;
        }

        if (isCheck)
        {
            await Console.Out.WriteAsync(Describe(options));
            return 0;
        }

        bool isQuiet = parsed.GetValue(MinioFlags.Quiet);
        var process = new ServerProcess(options)
        {
            Pool = pool,
            ServesInline = SocketThreads.TryStartOnePerCore(),
            OnReady = (_, startup) => Console.Out.WriteAsync(
                isQuiet ? "" : $"Ambry.S3 is ready ({startup.TotalMilliseconds:F0} ms).\n{Describe(options)}"),
        };
        return await process.RunAsync(token);
    }

    /// <summary>The effective settings, without secrets.</summary>
    private static string Describe(ServerOptions options)
    {
        S3Options s3 = options.S3!;
        string KeptIn(string file) => $"kept in {Path.Combine(options.DataFolder, file)}";
        (string Name, PlainText Value)[] rows =
        [
            ("S3", options.Minio!.PublicUrl is { } url ? $"{s3.Listen.Url}, known as {url}" : s3.Listen.Url),
            ("Admin", options.Admin.Url),
            ("Data", options.DataFolder),
            ("Region", s3.AcceptsAnyRegion ? "any" : s3.Region),
            ("Domains", string.Join(", ", s3.Domains.DefaultIfEmpty("none"))),
            ("Buckets", string.Join(", ", s3.Buckets.Select(bucket => bucket.Name).DefaultIfEmpty("none configured"))),
            ("Root keys", options.Variables(RootCredentials.AccessKeyVariable) is { Length: > 0 }
                ? "from the environment"
                : KeptIn(RootCredentials.FileName)),
            ("Admin token", options.AdminTokens is [] ? KeptIn(AdminTokenFile.FileName) : "from the environment"),
        ];
        return string.Concat(rows.Select(row => $"  {row.Name,-11} {row.Value}\n"));
    }
}
