using System.Text;
using Ambry.Gateway.Documents;
using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Xml;

namespace Ambry.Import.Setup;

/// <summary>
/// Creates the buckets of an import, and gives them their source's settings. A setting that a bucket has here stays,
/// and after one complete set-up only versioning and object lock follow the source. Every step may be repeated. Thread
/// safe.
/// </summary>
internal sealed class BucketSetup(ImportServices services, string import)
{
    private static readonly ReadOnlyMemory<byte> Begun = new byte[] { 0 };
    private static readonly ReadOnlyMemory<byte> Complete = new byte[] { 1 };

    private static readonly Dictionary<BucketDocumentKind, string> Names = new()
    {
        [BucketDocumentKind.Versioning] = BucketSettingNames.Versioning,
        [BucketDocumentKind.ObjectLock] = BucketSettings.ObjectLock,
        [BucketDocumentKind.Encryption] = BucketSettingNames.Encryption,
        [BucketDocumentKind.PublicAccessBlock] = BucketSettingNames.PublicAccessBlock,
        [BucketDocumentKind.Tagging] = BucketSettingNames.Tagging,
        [BucketDocumentKind.Cors] = BucketSettingNames.Cors,
        [BucketDocumentKind.Lifecycle] = BucketSettingNames.Lifecycle,
        [BucketDocumentKind.Policy] = BucketSettingNames.Policy,
    };

    /// <summary>The name of the bucket's incomplete import; null if it has none.</summary>
    public static string? ImportOf(BucketRecord bucket) =>
        bucket.Settings.TryGetValue(BucketSettingNames.Import, out var name)
            ? Encoding.UTF8.GetString(name.Span)
            : null;

    /// <summary>Reports what a set-up would do. Returns false if the bucket cannot be imported.</summary>
    public async Task<bool> PlanAsync(SourceSettings settings, IImportReport report, CancellationToken token)
    {
        string name = settings.Bucket.Name;
        BucketRecord? here = await services.Metadata.FindBucketAsync(name, token);
        if (FindObstacle(name, here) is { } obstacle)
        {
            report.Fail($"{name}: {obstacle}");
            return false;
        }

        string[] kept = [.. settings.Documents.Where(one => !Applies(one.Kind, here)).Select(one => Names[one.Kind])];
        string[] set = [.. settings.Documents.Select(one => Names[one.Kind]).Except(kept)];
        report.Note($"{name}: {(here is null ? "new" : "exists")}"
            + (set.Length > 0 ? $"; gets {string.Join(", ", set)}" : "")
            + (kept.Length > 0 ? $"; keeps its own {string.Join(", ", kept)}" : ""));
        settings.Notes.ForEach(note => report.Note($"{name}: {note}"));
        settings.Problems.ForEach(problem => report.Fail($"{name}: {problem}"));
        return true;
    }

    /// <summary>Returns false if the bucket cannot take its source's versions.</summary>
    public async Task<bool> ApplyAsync(SourceSettings settings, IImportReport report, CancellationToken token)
    {
        string name = settings.Bucket.Name;
        if ((await services.Gateway.RootBuckets.EnsureAsync(name, policy: null, token)
            ?? FindObstacle(name, await services.Metadata.FindBucketAsync(name, token))) is { } fault)
        {
            report.Fail($"{name}: it cannot be set up: {fault}");
            return false;
        }

        // This comes before the lifecycle rules, which would otherwise start at once.
        BucketRecord here = await SetAsync(name, BucketSettingNames.Import, Encoding.UTF8.GetBytes(import), token);
        here = here.HasSetting(BucketSettingNames.Imported)
            ? here
            : await SetAsync(name, BucketSettingNames.Imported, Begun, token);
        bool isComplete = settings.Problems.Count == 0;
        foreach ((BucketDocumentKind kind, string text) in settings.Documents.Where(one => Applies(one.Kind, here)))
        {
            if (await TrySetAsync(name, kind, text, token) is { } refusal)
            {
                report.Fail($"{name}: its {Names[kind]} configuration is refused here: {refusal}");
                isComplete = false;
            }
        }

        here = isComplete
            ? await SetAsync(name, BucketSettingNames.Imported, Complete, token)
            : (await services.Store.FindBucketAsync(name, token)).Require();
        if (settings.Bucket.HasVersions && here.Versioning == VersioningMode.Off)
        {
            report.Fail($"{name}: it may have versions; enable versioning here, and import again");
            return false;
        }

        return true;
    }

    public async Task<BucketRecord> SetAsync(
        string bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        (await services.Store.SetBucketSettingAsync(bucket, name, value, token)).Require();

    /// <summary>A later run must not bring back a setting that was removed here, such as a public policy.</summary>
    private static bool Applies(BucketDocumentKind kind, BucketRecord? here) => here is null
        || (!here.HasSetting(Names[kind])
            && (kind is BucketDocumentKind.Versioning or BucketDocumentKind.ObjectLock
                || !here.Settings.GetValueOrDefault(BucketSettingNames.Imported).Span.SequenceEqual(Complete.Span)));

    private string? FindObstacle(string name, BucketRecord? here) => here switch
    {
        null when !(services.Options.IsLenient ? BucketName.IsWellFormed(name) : BucketName.IsValid(name)) =>
            "S3 does not allow this name",
        not null when here.Owner != services.Options.OwnerId => "another account has a bucket of this name here",
        not null when ImportOf(here) is { } other && other != import => $"the import {other} is not complete",
        _ => null,
    };

    private async Task<string?> TrySetAsync(
        string bucket, BucketDocumentKind kind, string text, CancellationToken token)
    {
        try
        {
            byte[] document = Encoding.UTF8.GetBytes(text);
            if (kind == BucketDocumentKind.Encryption && EncryptionConfiguration.Parse(document) is var usual
                && ImportKeys.ToEnvelope(usual.Algorithm, usual.KeyId, false) is { } envelope)
            {
                await services.Keys.EnsureAsync(envelope.KeyName, token);
            }

            await services.Gateway.InProcess.SetDocumentAsync(services.Root, bucket, kind, document, [], token);
            return null;
        }
        catch (Exception refusal) when (refusal is S3Exception or SourceException)
        {
            return refusal.Message.TrimEnd('.');
        }
    }
}
