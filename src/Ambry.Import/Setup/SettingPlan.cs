using System.Text;
using System.Xml.Linq;
using Ambry.Gateway.Documents;
using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Client;
using Ambry.S3.Errors;

namespace Ambry.Import.Setup;

/// <summary>One change of a bucket's settings and its ledger.</summary>
/// <param name="Text">Null for no document.</param>
/// <param name="IsStored">Whether the bucket has this value already, so that only the ledger changes.</param>
internal sealed record SettingStep(BucketDocumentKind Kind, string? Text, bool IsStored = false)
{
    /// <summary>The step to take if this one is refused, so that nothing withdrawn stays in force.</summary>
    public SettingStep? Withdrawal { get; init; }

    /// <summary>The end of the line that reports a refusal.</summary>
    public string Consequence => Withdrawal is null ? ""
        : Withdrawal.Text is null ? "; the earlier one is removed"
        : "; the earlier one keeps only its Deny statements";
}

/// <summary>
/// Decides each setting of one bucket from its value at the source, its value here and the ledger. A dry run and the
/// set-up make the same plan. It changes nothing. Used once.
/// </summary>
/// <param name="here">Null if the bucket is new.</param>
internal sealed class SettingPlan(
    ImportServices services, string origin, ImportOptions options, SourceSettings source, BucketRecord? here)
{
    /// <summary>The policy is set last, because it may deny the other changes.</summary>
    public static readonly OrderedDictionary<BucketDocumentKind, string> Names = new()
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

    private BucketLedger _ledger = new(0);
    private bool? _hasOthers;

    public List<SettingStep> Steps { get; } = [];

    /// <summary>The names of the settings that were chosen or removed here, and stay.</summary>
    public List<string> Kept { get; } = [];

    public List<(string Waiver, string Line)> Differences { get; } = [];

    public static async Task<string> DigestHereAsync(
        ImportServices services, BucketRecord bucket, BucketDocumentKind kind, CancellationToken token) =>
        CanonicalText.DigestOf(
            (await services.Store.FindBucketSettingAsync(bucket, Names[kind], token) ?? default).Span);

    public async Task MakeAsync(CancellationToken token)
    {
        if (here is not null)
        {
            _ledger = await services.Ledgers.ReadAsync(here, token);
        }

        foreach (BucketDocumentKind kind in Names.Keys.Except(source.Unknown))
        {
            string? there = source.Documents.Find(one => one.Kind == kind).Text;
            if (kind == BucketDocumentKind.Lifecycle && there is not null)
            {
                there = await DropRefusedRulesAsync(there, token);
            }

            if (there is not null || !IsPermanent(kind))
            {
                await DecideAsync(kind, there, token);
            }
        }
    }

    private static bool IsPermanent(BucketDocumentKind kind) =>
        kind is BucketDocumentKind.Versioning or BucketDocumentKind.ObjectLock;

    private static bool IsDeny(string statement) => statement.Contains("\"Effect\":\"Deny\"", StringComparison.Ordinal);

    private static bool Expires(string rule) => rule.Contains("Expiration(", StringComparison.Ordinal)
        && !rule.Contains("Status(\"Disabled\")", StringComparison.Ordinal);

    /// <summary>Null if the present document allows and expires nothing that the source has withdrawn.</summary>
    private static SettingStep? FindWithdrawal(
        BucketDocumentKind kind, string? shown, HashSet<string> before, HashSet<string> after) => kind switch
        {
            BucketDocumentKind.Lifecycle when !before.IsSubsetOf(after) => new(kind, Text: null),
            BucketDocumentKind.Policy when !before.All(IsDeny)
                && (!before.Except(after).All(IsDeny) || after.Except(before).Any(IsDeny)) =>
                new(kind, before.Any(IsDeny) ? SettingRewrites.KeepDenies(shown) : null),
            _ => null,
        };

    /// <summary>What a change does to the bucket's objects; null if it only narrows or is harmless.</summary>
    private static string? FindDanger(BucketDocumentKind kind, HashSet<string> before, HashSet<string> after) =>
        kind switch
        {
            BucketDocumentKind.Policy when !after.Except(before).All(IsDeny) =>
                "would become public, or open to the callers that it names",
            BucketDocumentKind.Policy when before.Except(after).Any(IsDeny) && !after.All(IsDeny) =>
                "would become public where it denies now",
            BucketDocumentKind.PublicAccessBlock when !before.IsSubsetOf(after) => "could become public",
            BucketDocumentKind.Lifecycle when after.Except(before).Any(Expires) => "would expire by its rules",
            BucketDocumentKind.ObjectLock when before.Count == 0 => "would be under object lock for good",
            _ => null,
        };

    private async Task DecideAsync(BucketDocumentKind kind, string? there, CancellationToken token)
    {
        string name = Names[kind];
        string wanted = CanonicalText.DigestOfDocument(there);
        string stored = here is null ? "" : await DigestHereAsync(services, here, kind, token);
        ImportedSetting? made = _ledger.Settings.GetValueOrDefault(name);
        if (made == new ImportedSetting(origin, wanted, stored))
        {
            return;
        }

        string? shown = stored == "" ? null : await ShowAsync(kind, token);
        bool isOurs = made?.Origin == origin;
        bool mayBeOurs = made is null && _ledger.IsInherited
            && (stored != "" || (!IsPermanent(kind) && BucketSetup.IsComplete(here!)));
        if (CanonicalText.DigestOfDocument(shown) == wanted)
        {
            Steps.AddRange(isOurs || mayBeOurs ? [new(kind, there, IsStored: true)] : []);
        }
        else if (isOurs ? (made!.Here ?? stored) == stored || options.Restores
            : mayBeOurs ? options.Restores
            : stored == "")
        {
            await FollowAsync(kind, shown, there, token);
        }
        else if (isOurs && made!.There != wanted)
        {
            Differences.Add((Waivers.LocalChanges, $"its {name} was changed here and at the source, and stays"));
        }
        else if (!isOurs && (mayBeOurs || made?.Here == stored)
            && kind is BucketDocumentKind.Policy or BucketDocumentKind.Lifecycle
                or BucketDocumentKind.PublicAccessBlock)
        {
            string why = mayBeOurs ? "an earlier import left no record; --restore takes the source's"
                : "it came from another source";
            Differences.Add((Waivers.LocalChanges, $"its {name} differs from the source's, and stays: {why}"));
        }
        else
        {
            Kept.Add(name);
        }
    }

    private async Task FollowAsync(BucketDocumentKind kind, string? shown, string? there, CancellationToken token)
    {
        (HashSet<string> before, HashSet<string> after) = (CanonicalText.PartsOf(shown), CanonicalText.PartsOf(there));
        var step = new SettingStep(kind, there) { Withdrawal = FindWithdrawal(kind, shown, before, after) };
        if (there is not null && await FindRefusalAsync(kind, there, token) is { } refusal)
        {
            Differences.Add(
                (Waivers.Settings, $"its {Names[kind]} configuration is refused here: {refusal}{step.Consequence}"));
        }
        else if (!options.AppliesSettings && FindDanger(kind, before, after) is { } danger
            && (_hasOthers ??= await HasOtherObjectsAsync(token)))
        {
            Differences.Add((
                Waivers.Settings,
                $"it does not get the source's {Names[kind]} without --apply-settings: "
                + $"objects that this import did not bring {danger}{step.Consequence}"));
        }
        else
        {
            Steps.Add(step);
            return;
        }

        if (step.Withdrawal is { } withdrawal)
        {
            Steps.Add(withdrawal);
        }
    }

    /// <summary>One rule does not keep the others from arriving. Returns null if none is left.</summary>
    private async Task<string?> DropRefusedRulesAsync(string text, CancellationToken token)
    {
        var document = XElement.Parse(text, LoadOptions.PreserveWhitespace);
        XElement[] rules = [.. document.Children("Rule")];
        foreach (var (index, rule) in rules.Index())
        {
            // A rule yields to an earlier one only while it has no days, and while that one stays.
            var lost = rules.Take(index).Where(one => !services.Options.IsLenient || one.Parent is null);
            string? overruled = lost.Any(earlier => SettingRewrites.YieldsTo(rule, earlier))
                ? "it would remove versions that an earlier rule keeps at the source"
                : null;
            if (!services.Options.IsLenient && overruled is null)
            {
                SettingRewrites.AddNoncurrentDay(rule, source.Notes);
            }

            string alone = new XElement(document.Name, rule).ToString(SaveOptions.DisableFormatting);
            if ((overruled ?? await FindRefusalAsync(BucketDocumentKind.Lifecycle, alone, token)) is { } why)
            {
                Differences.Add((Waivers.Settings, $"its lifecycle rule '{rule.Text("ID")}' is refused here: {why}"));
                rule.Remove();
            }
        }

        return document.HasElements ? document.ToString(SaveOptions.DisableFormatting) : null;
    }

    private async Task<bool> HasOtherObjectsAsync(CancellationToken token)
    {
        bool isRestored = here?.HasSetting(BucketSettingNames.Restored) == true;
        bool isShared = isRestored || _ledger.IsShared(origin);
        return here is not null && await services.Metadata.WalkVersionsAsync(here, VersionWalk.All, token)
            .Where(item => item.Version is { IsDeleteMarker: false }).AnyAsync(IsOtherAsync, token);

        async ValueTask<bool> IsOtherAsync(VersionListItem item, CancellationToken stop)
        {
            if (!item.Version!.IsImported || !isShared)
            {
                return !item.Version.IsImported;
            }

            Guid stored = await services.Metadata.Imports.Receipts.FindAsync(
                here, new ObjectKey(item.Key), item.Version.SourceId, stop);
            return Receipt.Decode(stored) is not { } receipt || receipt.Origin != Receipt.OfOrigin(origin)
                || (isRestored && !receipt.Describes(item.Version));
        }
    }

    private async Task<string?> FindRefusalAsync(BucketDocumentKind kind, string text, CancellationToken token)
    {
        try
        {
            await services.Gateway.InProcess.CheckDocumentAsync(
                services.Maker, source.Bucket.Name, kind, Encoding.UTF8.GetBytes(text), token);
            return null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Message.TrimEnd('.');
        }
    }

    /// <summary>A document that cannot be shown equals no other.</summary>
    private async Task<string> ShowAsync(BucketDocumentKind kind, CancellationToken token)
    {
        try
        {
            var document = await services.Gateway.InProcess.GetDocumentAsync(services.Maker, here!.Name, kind, token);
            return Encoding.UTF8.GetString(document.Span);
        }
        catch (S3Exception refusal)
        {
            return refusal.Message;
        }
    }
}
