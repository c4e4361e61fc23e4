using System.Text;
using Ambry.Configuration;
using Ambry.Feed.Targets;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Replication;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Continues the targets and rules on the server's own drives, and records what stays behind. It runs at a start, after
/// the buckets are set up and before clients connect, so no write escapes a rule. Every step may be repeated.
/// </summary>
internal sealed class RuleImport(INodeComponents node, StoredSettings stored)
{
    /// <summary>A drive that hangs must not stop a store that has its copy.</summary>
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(10);

    private readonly ImportServices _services = node.Imports!;
    private readonly TargetImport _targets =
        new(node.Targets!, new OutboundSecrets(node.Imports!.Metadata.Settings, node.Seal));

    /// <summary>Prints what a first start would do.</summary>
    public static async Task WritePlanAsync(
        ServerOptions options, DriveSource source, TextWriter output, CancellationToken token)
    {
        StoredSettings? settings = options.Minio?.Stored;
        HashSet<string> names = [.. options.Feed.Targets.Concat(settings?.Targets ?? []).Select(one => one.Name)];
        List<string> continued = [.. settings?.Continued ?? []];
        List<string> stopped = [.. settings?.Stopped.Select(one => one.Line) ?? []];
        foreach (string bucket in (await source.ListBucketsAsync(token)).Keys.Order(StringComparer.Ordinal))
        {
            RulePlan? plan = await source.FindRulesAsync(bucket, token) is { } rules ? new(bucket, rules, names) : null;
            continued.AddRange(plan?.Continued ?? []);
            stopped.AddRange(plan?.Stopped ?? [Unreadable(bucket).Line]);
        }

        output.WriteLine($"\nMinIO's settings and rules: {continued.Count} go on, {stopped.Count} stop");
        var lines = continued.Select(one => $"goes on: {one}").Concat(stopped.Select(one => $"stops: {one}"));
        foreach (PlainText line in lines)
        {
            output.WriteLine($"  {line}");
        }
    }

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task RunAsync(ILogger logger, CancellationToken token)
    {
        DriveState state = await DriveState.ReadAsync(_services, token);
        if (state.Origin is null)
        {
            // The metadata is lost, and may yet be restored.
            return;
        }

        long stamp = _services.Sources.Own!.Watch.Last?.Stamp ?? 0;
        try
        {
            await FollowSettingsAsync(token);

            // A start may bring the variables that a rule has lacked.
            bool retries = (await _services.Leftovers.ListOpenAsync(token)).Exists(one => one.Bucket is not null);
            if (stamp > state.RulesStamp || (stamp > 0 && retries))
            {
                await FollowBucketsAsync(state.Origin, token);
                await DriveState.ChangeAsync(_services, old => old with { RulesStamp = stamp }, token);
            }
        }
        catch (Exception fault) when ((state.RulesStamp > 0 || !stored.Applies)
            && (fault is TimeoutException or SourceException || Drive.IsFault(fault)))
        {
            // Only a first start must not go on without the rules. The next start tries again.
            Log.DrivesNeedAttention(logger, $"MinIO's rules cannot be compared now: {fault.Message}");
        }

        foreach (Leftover one in await _services.Leftovers.ListOpenAsync(token))
        {
            Log.DrivesNeedAttention(logger, $"{(PlainText)one.Line}");
        }
    }

    private static Leftover Unreadable(string bucket) =>
        new($"The notification and replication rules of {bucket} cannot be read", bucket);

    private async Task<HashSet<string>> ListTargetsAsync(CancellationToken token) =>
        [.. (await node.Targets!.Services.Catalog.ListAsync(token)).Select(one => one.Name)];

    private async Task FollowSettingsAsync(CancellationToken token)
    {
        // The operator of a store that has moved earlier may have defined a target again.
        HashSet<string> names = stored.Applies ? [] : await ListTargetsAsync(token);
        var again = from type in new MinioTargets(node.Targets!.Services.Options.Types).Types
                    from name in names
                    where name.StartsWith($"{type.Name}-", StringComparison.Ordinal)
                    select new ConfigLine(type, name[(type.Name.Length + 1)..], "").Label;
        var left = stored.Stopped.ExceptBy(again, one => one.Name).Select(one => new Leftover(one.Line)).ToList();
        foreach (TargetDefinition target in stored.Targets)
        {
            left.AddRange(await _targets.FollowAsync(target, token) is { } fault ? [new(fault)] : []);
        }

        await _services.Leftovers.SetAsync(OwnDrives.Name, left, token);
    }

    private async Task FollowBucketsAsync(string origin, CancellationToken token)
    {
        using DriveSource source = await ReadAsync(Task.Run(() => _services.Sources.OpenOwn(), token));
        HashSet<string> names = await ListTargetsAsync(token);
        var buckets = (await ReadAsync(source.ListBucketsAsync(token))).Keys;
        foreach (string name in buckets.Order(StringComparer.Ordinal))
        {
            // A bucket that a client has made anew is not MinIO's.
            if (await _services.Metadata.FindBucketAsync(name, token) is { } bucket
                && (await _services.Ledgers.ReadAsync(bucket, token)).Origins.Contains(origin))
            {
                List<Leftover> left = await ReadAsync(source.FindRulesAsync(name, token)) is not { } rules
                    ? [Unreadable(name)]
                    : stored.Applies ? await FollowAsync(bucket, origin, new RulePlan(name, rules, names), token)
                    : [.. rules.Kinds.Select(kind => Leftover.OfRules(name, kind))];
                await _services.Leftovers.SetAsync($"{OwnDrives.Name}/{name}", left, token);
            }
        }

        Task<T> ReadAsync<T>(Task<T> read) => read.WaitAsync(ReadLimit, _services.Time, token);
    }

    private async Task<List<Leftover>> FollowAsync(
        BucketRecord bucket, string origin, RulePlan plan, CancellationToken token)
    {
        List<string?> lines = [.. plan.Stopped];
        foreach (TargetDefinition target in plan.Targets)
        {
            lines.Add(await _targets.FollowAsync(
                target with { Minio = target.Minio! with { Source = bucket.Id.Value } }, token));
        }

        lines.Add(await FollowAsync(bucket, origin, BucketDocumentKind.Notification, plan.Notification, token));
        lines.Add(await FollowAsync(bucket, origin, BucketDocumentKind.Replication, plan.Replication, token));
        return [.. lines.OfType<string>().Distinct().Select(line => new Leftover(line, bucket.Name))];
    }

    /// <summary>Returns why the rules do not follow MinIO's. The ledger announces the write first.</summary>
    private async Task<string?> FollowAsync(
        BucketRecord bucket, string origin, BucketDocumentKind kind, string? text, CancellationToken token)
    {
        string name = kind == BucketDocumentKind.Replication
            ? BucketSettingNames.Replication
            : BucketSettings.Notification;
        ImportedSetting? made = (await _services.Ledgers.ReadAsync(bucket, token)).Settings.GetValueOrDefault(name);
        var next = new ImportedSetting(origin, CanonicalText.DigestOf(text ?? ""), Here: null);
        if (made is not { Here: null } && (made?.There ?? "") == next.There)
        {
            return null;
        }

        if (made is not { Here: null } && (made?.Here ?? "") != await DigestHereAsync())
        {
            return $"The {name} rules of {bucket.Name} were changed here, so those of MinIO are not imported";
        }

        try
        {
            await RecordAsync(next);
            await SetAsync(bucket.Name, kind, text, token);
            await RecordAsync(next with { Here = await DigestHereAsync() });
            return null;
        }
        catch (S3Exception refusal)
        {
            await RecordAsync(made);
            return $"The {name} rules of {bucket.Name} are not imported: {refusal.Message}";
        }

        Task RecordAsync(ImportedSetting? setting) =>
            _services.Ledgers.ChangeAsync(bucket, ledger => ledger.With(name, setting), token);

        async Task<string> DigestHereAsync()
        {
            BucketRecord now = (await _services.Store.FindBucketAsync(bucket.Ref, token)).Require();
            return CanonicalText.DigestOf(
                (await _services.Store.FindBucketSettingAsync(now, name, token) ?? default).Span);
        }
    }

    private Task SetAsync(string bucket, BucketDocumentKind kind, string? text, CancellationToken token)
    {
        var (s3, who) = (_services.Gateway.InProcess, _services.Maker);
        byte[] document = Encoding.UTF8.GetBytes(text ?? "<NotificationConfiguration/>");
        return text is null && kind == BucketDocumentKind.Replication
            ? s3.DeleteDocumentAsync(who, bucket, kind, token)
            : s3.SetDocumentAsync(who, bucket, kind, document, ImportedRules.Untested, token);
    }
}
