using System.Net.Sockets;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Names servers, and waits for them.</summary>
internal static class AliasVerbs
{
    public static readonly Verb[] All =
    [
        new("alias set,alias s,config host add", "ALIAS URL [ACCESS_KEY] [SECRET_KEY] [API]", SetAsync)
        {
            Flags = "api= path= lookup=",
        },
        new("alias remove,alias rm,config host remove,config host rm", "ALIAS", RemoveAsync),
        new("alias list,alias ls,config host list,config host ls", "[ALIAS]", ListAsync),

        // "maintenance" has no effect. Health checks that pass it to this image must stay healthy.
        new("ready", "[ALIAS]", WaitAsync) { Flags = "cluster-read maintenance" },
    ];

    private static readonly TimeSpan ReadyPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Stores the alias only if the server accepts its keys. Scripts repeat this until it succeeds.</summary>
    private static async Task SetAsync(Invocation run)
    {
        string name = run.Arguments[0].TrimEnd('/');
        if (!char.IsAsciiLetter(name.FirstOrDefault())
            || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            throw new CommandException("An alias is a letter followed by letters, digits, '-' and '_'.");
        }

        var alias = new Alias(Aliases.ParseUrl(run.Arguments[1]), run.Arguments switch
        {
            [_, _] or [_, _, "", "", ..] => null,
            [_, _, var key, var secret, ..] => new S3Keys(key, secret),
            _ => throw new CommandException("Give both the access key and the secret key, or neither."),
        });
        try
        {
            await run.Connect(alias).ListBucketsAsync(default);
        }
        catch (S3ClientException refusal) when (refusal.Code == "AccessDenied")
        {
            run.Report(null, $"`{name}` may not list the buckets.");
        }

        run.Aliases.Set(name, alias);
        run.Report(FieldsOf(name, alias, src: null), $"Added `{name}` successfully.");
    }

    private static Task ListAsync(Invocation run)
    {
        foreach (string name in run.Arguments is [var one] ? [one.TrimEnd('/')] : run.Aliases.ListNames())
        {
            Alias alias = run.Aliases.Find(name) ?? throw new CommandException($"No such alias `{name}` found.");
            if (run.Aliases.FindConfigured(name) is null)
            {
                // A script that lists its aliases must not print the root password, which it has never named.
                alias = alias with { Keys = null };
            }

            run.Report(
                FieldsOf(name, alias, run.Aliases.SourceOf(name)),
                name,
                $"  URL       : {alias.Url.GetLeftPart(UriPartial.Authority)}",
                $"  AccessKey : {alias.Keys?.AccessKey}",
                $"  SecretKey : {alias.Keys?.SecretKey}",
                "  API       : s3v4",
                "  Path      : auto",
                $"  Src       : {run.Aliases.SourceOf(name)}");
        }

        return Task.CompletedTask;
    }

    private static object FieldsOf(string name, Alias alias, string? src) => new
    {
        alias = name,
        URL = alias.Url.GetLeftPart(UriPartial.Authority),
        accessKey = alias.Keys?.AccessKey,
        secretKey = alias.Keys?.SecretKey,
        api = "s3v4",
        path = "auto",
        src,
    };

    private static Task RemoveAsync(Invocation run)
    {
        run.Aliases.Set(run.Arguments[0], null);
        run.Report(new { alias = run.Arguments[0], URL = "" }, $"Removed `{run.Arguments[0]}` successfully.");
        return Task.CompletedTask;
    }

    /// <summary>
    /// Waits until the alias's server is ready. "local" or a name without keys is a health check, which asks once. The
    /// request is unsigned, so any certificate will do.
    /// </summary>
    private static async Task WaitAsync(Invocation run)
    {
        string name = run.Arguments.FirstOrDefault(Aliases.Local).TrimEnd('/');
        Alias alias = run.Aliases.FindConfigured(name) ?? run.Aliases.FindLocal() with { Keys = null };
        await WaitAsync(run, name, alias, waits: alias.Keys is not null && name != Aliases.Local);
        run.Report(new { alias = name, healthy = true }, $"The cluster '{name}' is ready");
    }

    public static async Task WaitAsync(Invocation run, string name, Alias alias, bool waits)
    {
        (run.Patience, run.IsInsecure) = (TimeSpan.Zero, true);
        S3Client s3 = run.Connect(alias with { Keys = null });
        string path = run.Has("cluster-read") ? "minio/health/cluster/read" : "minio/health/cluster";
        for (string? last = null; ;)
        {
            try
            {
                await s3.SendAsync(new ClientRequest(HttpMethod.Get, path), default);
                return;
            }
            catch (Exception fault) when (
                waits && fault is S3ClientException or HttpRequestException or SocketException or IOException)
            {
                if (fault.Message != last)
                {
                    run.Report(null, $"The cluster '{name}' is not ready: {last = fault.Message}");
                }

                await Task.Delay(ReadyPause);
            }
        }
    }
}
