using System.Text.RegularExpressions;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>
/// Checks and records a new run of an import. A refusal is a <see cref="SourceException"/>. Thread safe.
/// </summary>
internal sealed partial class ImportStart(ImportServices services)
{
    private const int NameLengthMax = 64;

    /// <summary>Returns the name of an import, by default one that is made of its source.</summary>
    public static string NameOf(string? name, string from)
    {
        if (from == OwnDrives.Name)
        {
            return name is null or OwnDrives.Name ? from : throw SourceException.Refused($"its name must be {from}");
        }

        if (name is not null)
        {
            return name.Length is > 0 and <= NameLengthMax && name[0] != '.' && !NotInName().IsMatch(name)
                ? name
                : throw SourceException.Refused($"a name has up to {NameLengthMax} letters, digits, '.', '_' and '-'");
        }

        string text = SourceOpener.IsFolder(from) ? Path.GetFileName(Path.TrimEndingDirectorySeparator(from))
            : Uri.TryCreate(from, UriKind.Absolute, out Uri? url) ? $"{url.IdnHost}-{url.Port}"
            : "";
        text = NotInName().Replace(text, "-");
        return text[^Math.Min(text.Length, NameLengthMax)..].Trim('.', '-') is { Length: > 0 } made ? made : "import";
    }

    /// <summary>Asks the source, and returns the buckets of the run and all that it lists.</summary>
    /// <param name="wanted">Empty for all.</param>
    public async Task<(string[] Chosen, IReadOnlyDictionary<string, DateTimeOffset?> Listed)> ProbeAsync(
        ImportDefinition import, S3Keys? keys, IReadOnlyList<string> wanted, CancellationToken token)
    {
        if (import.Into is not null && !SourceOpener.IsFolder(import.From))
        {
            throw SourceException.Refused("only a folder can be imported into a bucket of another name");
        }

        using IImportSource source = services.Sources.Open(import, keys, isPatient: false);
        IReadOnlyDictionary<string, DateTimeOffset?> there;
        try
        {
            there = await source.ListBucketsAsync(token);
        }
        catch (SourceException fault)
            when (fault.Fault == SourceFault.Refused && source is S3Source && wanted.Count > 0)
        {
            // Keys for single buckets often may not list all.
            await ListEachAsync(source, wanted, mayBeGone: false, token);
            return ([.. wanted.Distinct()], new Dictionary<string, DateTimeOffset?>());
        }

        // A folder's bucket is a path, which must be one of its subfolders.
        if (source is not S3Source && wanted.FirstOrDefault(name => !there.ContainsKey(name)) is { } unknown)
        {
            throw SourceException.Refused($"the folder has no bucket '{unknown}'");
        }

        await ListEachAsync(source, wanted.Except(there.Keys), mayBeGone: false, token);
        if (source is S3Source && await IsThisStoreAsync(source, there, token))
        {
            throw SourceException.Refused("the source is this store");
        }

        return wanted.Count > 0 ? ([.. wanted.Distinct()], there)
            : there.Count > 0 || source is DriveSource ? ([.. there.Keys.Order(StringComparer.Ordinal)], there)
            : throw SourceException.Refused("the source shows no bucket");
    }

    /// <summary>Stores an import, or gives an incomplete one its new address and keys. A fall-back stays on.</summary>
    public async Task RecordAsync(ImportDefinition asked, S3Keys? keys, bool hasOwnName, CancellationToken token)
    {
        if (Check(await services.Catalog.FindAsync(asked.Name, token)) is { FallbackSince: not null } serving
            && asked.From != OwnDrives.Name)
        {
            // Clients depend on these keys at once.
            using IImportSource source = services.Sources.Open(asked, keys, isPatient: false);
            await ListEachAsync(source, serving.Buckets.Select(bucket => bucket.Name), mayBeGone: true, token);
        }

        (await services.Metadata.Imports.RequireUpgradeAsync(token)).Require();

        // A job resumes only in a store that has its identity, and a new store gets that with its first object.
        await services.Metadata.GetIdentityAsync(token);
        await services.Catalog.PutKeysAsync(asked.Name, keys, token);
        await services.Catalog.ChangeAsync(
            asked.Name, old => Merge(Check(old) ?? asked, asked, services.Time.GetUtcNow()), token);

        ImportDefinition? Check(ImportDefinition? old) =>
            old?.IsEnding == true ? throw SourceException.Refused($"the import {old.Name} is ending; finish it first")
            : old?.Restore is not null ? throw SourceException.Refused($"a restore has the name {old.Name}")
            : old is not null && (old.Into != asked.Into || (old.From != asked.From && !hasOwnName))
                ? throw SourceException.Refused($"the import {old.Name} has another source or target; give a name")
            : old;
    }

    private static ImportDefinition Merge(ImportDefinition old, ImportDefinition asked, DateTimeOffset now) => old with
    {
        From = asked.From,
        Authority = asked.Authority,
        Addressing = asked.Addressing,
        Waived = [.. old.Waived.Union(asked.Waived)],
        Start = asked.Start,
        IsIdle = false,
        Unsettled = [.. old.Unsettled.Union(asked.Unsettled)],
        Fallback = old.Fallback == default ? asked.Fallback : old.Fallback,
        FallbackSince = old.FallbackSince ?? asked.FallbackSince,
        SwitchedAt = old.SwitchedAt.Keys
            .Union((old.FallbackSince ?? asked.FallbackSince) is null ? [] : asked.Unsettled)
            .ToDictionary(name => name, name => old.SwitchedAt.GetValueOrDefault(name, now)),
    };

    private static async Task ListEachAsync(
        IImportSource source, IEnumerable<string> buckets, bool mayBeGone, CancellationToken token)
    {
        foreach (string name in buckets)
        {
            try
            {
                _ = await source.ListAsync(new(name, false, false, false), new(FirstPage: 1), token).AnyAsync(token);
            }
            catch (SourceException fault)
            {
                if (!mayBeGone || fault.Fault != SourceFault.Changed)
                {
                    throw new SourceException(fault.Fault, $"{name}: {fault.Message}");
                }
            }
        }
    }

    /// <summary>
    /// A store that fell back to itself would ask itself without end. S3 shows times to the second, so a bucket of the
    /// same name and age is only a hint; a new bucket that appears at the source is the proof.
    /// </summary>
    private async Task<bool> IsThisStoreAsync(
        IImportSource source, IReadOnlyDictionary<string, DateTimeOffset?> there, CancellationToken token)
    {
        string probe = $"import-probe-{services.Ids.NextId():N}";
        if (!(await services.Metadata.ListBucketsAsync(token)).Any(here =>
                there.GetValueOrDefault(here.Name)?.ToUnixTimeSeconds() == here.CreatedAt.ToUnixTimeSeconds())
            || await services.Gateway.RootBuckets.EnsureAsync(probe, policy: null, token) is not null)
        {
            return false;
        }

        try
        {
            return (await source.ListBucketsAsync(token)).ContainsKey(probe);
        }
        finally
        {
            await services.Store.DeleteBucketAsync(probe, CancellationToken.None);
        }
    }

    [GeneratedRegex("[^A-Za-z0-9._-]")]
    private static partial Regex NotInName();
}
