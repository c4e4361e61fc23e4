using System.Text;
using Ambry.Gateway.Documents;
using Ambry.Gateway.InProcess;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Xml;

namespace Ambry.Import.Setup;

/// <summary>
/// Creates the buckets of an import, and gives them their source's settings. A <see cref="SettingPlan"/> decides
/// on each. Every step may be repeated. One caller at a time.
/// </summary>
internal sealed class BucketSetup(ImportServices services, ImportDefinition import, ImportOptions options)
{
    private static readonly ReadOnlyMemory<byte> Begun = new byte[] { 0 };
    private static readonly ReadOnlyMemory<byte> Complete = new byte[] { 1 };

    private readonly HashSet<(string Bucket, string Line)> _reported = [];

    /// <summary>The name of the bucket's incomplete import; null if it has none.</summary>
    public static string? ImportOf(BucketRecord bucket) =>
        bucket.Settings.TryGetValue(BucketSettingNames.Import, out var name)
            ? Encoding.UTF8.GetString(name.Span)
            : null;

    /// <summary>The id of the bucket's fall-back; empty for none.</summary>
    public static Guid FallbackOf(BucketRecord bucket) =>
        bucket.Settings.TryGetValue(BucketSettingNames.Fallback, out var id) ? new(id.Span, bigEndian: true) : default;

    /// <summary>Whether all settings of the bucket were imported once.</summary>
    public static bool IsComplete(BucketRecord bucket) =>
        bucket.Settings.GetValueOrDefault(BucketSettingNames.Imported).Span.SequenceEqual(Complete.Span);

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

        var plan = new SettingPlan(services, import.Origin, options, settings, here);
        await plan.MakeAsync(token);
        var byRemoval = plan.Steps.Where(step => !step.IsStored)
            .ToLookup(step => step.Text is null, step => SettingPlan.Names[step.Kind]);
        report.Note($"{name}: {(here is null ? "new" : "exists")}" + Clause("gets", [.. byRemoval[false]])
            + Clause("loses", [.. byRemoval[true]]) + Clause("keeps its own", plan.Kept.FindAll(IsSet)));
        foreach (string kept in plan.Kept)
        {
            string line = IsSet(kept) ? $"its own {kept} applies to imported objects too" : $"its {kept} stays removed";
            report.Tally(ImportCounters.Kept, $"{name}: {line}");
        }

        settings.Notes.ForEach(note => report.Note($"{name}: {note}"));
        settings.LeftOut.ForEach(line => report.Tally(ImportCounters.LeftOut, $"{name}: {line}"));
        Report(name, settings.Differences.Concat(plan.Differences), report);
        return true;

        bool IsSet(string setting) => here!.HasSetting(setting);

        static string Clause(string verb, List<string> names) =>
            names.Count > 0 ? $"; {verb} {string.Join(", ", names)}" : "";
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

        await RecordSourceAsync(name, settings.Bucket.IsMinio || settings.IsMinioFolder, token);
        BucketRecord here = await EnrolAsync(name, token);
        if (settings.Bucket.IsMinio && import.Name != OwnDrives.Name)
        {
            Leftover[] left = [.. settings.LeftOutKinds.Select(kind => Leftover.OfRules(name, kind))];
            await services.Leftovers.SetAsync($"bucket/{name}", left, token);
        }

        var plan = new SettingPlan(services, import.Origin, options, settings, here);
        await plan.MakeAsync(token);
        Report(name, settings.Differences.Concat(plan.Differences), report);
        bool isComplete = settings.Differences.Count + plan.Differences.Count == 0;
        foreach (SettingStep step in plan.Steps)
        {
            if (await TryStepAsync(here, step, token) is { } refusal)
            {
                if (step.Withdrawal is { } withdrawal && await TryStepAsync(here, withdrawal, token) is not null)
                {
                    report.Fail($"{name}: {refusal}; the earlier one stays in force");
                }
                else
                {
                    Report(name, [(Waivers.Settings, refusal + step.Consequence)], report);
                }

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

    /// <summary>The ledger announces the write first, so that a repetition does not take it for a client's.</summary>
    private async Task<string?> TryStepAsync(BucketRecord here, SettingStep step, CancellationToken token)
    {
        string name = SettingPlan.Names[step.Kind];
        var made = new ImportedSetting(import.Origin, CanonicalText.DigestOfDocument(step.Text), Here: null);
        if (!step.IsStored)
        {
            ImportedSetting? before = (await services.Ledgers.ReadAsync(here, token)).Settings.GetValueOrDefault(name);
            Requester who = before?.Origin == import.Origin ? services.Maker : services.Root;
            await RecordAsync(made);
            if (await TrySetAsync(who, here.Name, step.Kind, step.Text, token) is { } refusal)
            {
                await RecordAsync(before);
                return $"its {name} configuration is refused here: {refusal}";
            }
        }

        BucketRecord now = (await services.Store.FindBucketAsync(here.Ref, token)).Require();
        await RecordAsync(made with { Here = await SettingPlan.DigestHereAsync(services, now, step.Kind, token) });
        return null;

        Task RecordAsync(ImportedSetting? setting) =>
            services.Ledgers.ChangeAsync(here, ledger => ledger.With(name, setting), token);
    }

    /// <summary>Comes before the policy and the objects. A later run from the same source changes nothing.</summary>
    private async Task RecordSourceAsync(string name, bool isMinio, CancellationToken token)
    {
        BucketRecord here = (await services.Store.FindBucketAsync(name, token)).Require();
        BucketLedger ledger = await services.Ledgers.ReadAsync(here, token);
        if (ledger.IsInherited || ledger.Origins.Contains(import.Origin))
        {
            return;
        }

        var kind = isMinio || BucketSource.MayBeMinio(here) ? BucketSource.Minio : BucketSource.Other;
        await SetAsync(name, BucketSettingNames.ImportSource, kind, token);

        // An application that stores such keys here would begin to overwrite and delete the short ones.
        var slashed = VersionWalk.All with { Prefix = "/"u8.ToArray(), MaxItems = 1 };
        if (isMinio && !await services.Metadata.WalkVersionsAsync(here, slashed, token).AnyAsync(token))
        {
            await SetAsync(name, BucketSettingNames.DropSlashes, "1"u8.ToArray(), token);
        }
    }

    /// <summary>Comes before the lifecycle rules, which would otherwise start at once.</summary>
    private async Task<BucketRecord> EnrolAsync(string name, CancellationToken token)
    {
        BucketRecord here = (await services.Store.FindBucketAsync(name, token)).Require();
        bool hasOwn = await services.Ledgers.ReadAsync(here, token) is { IsInherited: false, Origins: [] }
            && await services.Metadata.WalkVersionsAsync(here, VersionWalk.All, token).AnyAsync(token);
        string[] origins = hasOwn ? ["", import.Origin] : [import.Origin];
        await services.Ledgers.ChangeAsync(here, old => old with { Origins = [.. old.Origins.Union(origins)] }, token);
        here = await SetAsync(name, BucketSettingNames.Import, Encoding.UTF8.GetBytes(import.Name), token);
        return here.HasSetting(BucketSettingNames.Imported)
            ? here
            : await SetAsync(name, BucketSettingNames.Imported, Begun, token);
    }

    /// <summary>Hours may lie between the plan and the set-up, so both report, and each line counts once.</summary>
    private void Report(string bucket, IEnumerable<(string Waiver, string Line)> differences, IImportReport report)
    {
        foreach ((string waiver, string line) in differences.Where(one => _reported.Add((bucket, one.Line))))
        {
            report.Differ(waiver, $"{bucket}: {line}");
        }
    }

    private string? FindObstacle(string name, BucketRecord? here) => here switch
    {
        null when !(services.Options.IsLenient ? BucketName.IsWellFormed(name) : BucketName.IsValid(name)) =>
            "S3 does not allow this name",
        not null when here.Owner != services.Options.OwnerId => "another account has a bucket of this name here",
        not null when ImportOf(here) is { } other && other != import.Name =>
            $"the import {other} is not complete",
        _ => null,
    };

    private async Task<string?> TrySetAsync(
        Requester who, string bucket, BucketDocumentKind kind, string? text, CancellationToken token)
    {
        try
        {
            if (text is null)
            {
                await services.Gateway.InProcess.DeleteDocumentAsync(who, bucket, kind, token);
                return null;
            }

            byte[] document = Encoding.UTF8.GetBytes(text);
            if (kind == BucketDocumentKind.Encryption && EncryptionConfiguration.Parse(document) is var usual
                && ImportKeys.ToEnvelope(usual.Algorithm, usual.KeyId, false) is { } envelope)
            {
                await services.Keys.EnsureAsync(envelope.KeyName, token);
            }

            await services.Gateway.InProcess.SetDocumentAsync(who, bucket, kind, document, [], token);
            return null;
        }
        catch (Exception refusal) when (refusal is S3Exception or SourceException)
        {
            return refusal.Message.TrimEnd('.');
        }
    }
}
