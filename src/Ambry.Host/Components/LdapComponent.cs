using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Ldap;
using Ambry.Node;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Connects a gateway to its directory. The start never waits for it.</summary>
internal static class LdapComponent
{
    private const int PasswordBytesMax = 4096;

    /// <summary>Null without a directory.</summary>
    public static LdapDirectory? TryOpen(NodeContext node)
    {
        if (node.Options.Identity.Providers.OfType<LdapOptions>().FirstOrDefault() is not { } options)
        {
            return null;
        }

        Meter meter = node.Meters?.Create(LdapMetrics.MeterName) ?? node.Lifetime.Own(new Meter(LdapMetrics.MeterName));
        var client = new LdapClient(options, node.Options.Outbound, stop => ReadSecretAsync(options, stop), node.Time);
        return node.Lifetime.Own(new LdapDirectory(
            options, client, new LdapMetrics(meter), node.Time, node.Logs.CreateLogger("Ambry.Identity.Ldap")));
    }

    /// <summary>A sound directory without active people is asked only once, to report a mistake early.</summary>
    public static void Drive(ComponentLifetime parts, IamServices iam, ILogger workerLog)
    {
        if (iam.Ldap is not { } directory)
        {
            return;
        }

        bool isSound = false;
        parts.Drive("ldap", RunAsync, LoopInterval.AfterEveryRun(directory.Options.CheckInterval), iam.Time, workerLog);

        async ValueTask<int> RunAsync(CancellationToken token)
        {
            if (isSound && directory.Fault is null && new ExternalUsers(iam).ListChecked() is [])
            {
                return 0;
            }

            var check = new LdapCheck(iam, directory);
            await check.RunAsync(token);
            isSound = check.Fault is null;
            if (check.Fault is { } fault)
            {
                WorkerStatus.Fail(fault);
            }

            return check.Removed + check.Resumed + check.Deleted;
        }
    }

    private static async Task<string?> ReadSecretAsync(LdapOptions options, CancellationToken token)
    {
        try
        {
            return options.BindPasswordFile is { } file
                ? TextFile.Decode(await ConfigurationFile.ReadAsync(file, PasswordBytesMax, token)).Trim()
                : options.BindPassword;
        }
        catch (StartupException fault)
        {
            throw new IOException(fault.Message, fault);
        }
    }
}
