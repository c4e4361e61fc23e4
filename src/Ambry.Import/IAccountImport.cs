using Ambry.Import.Drives;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>
/// Copies what only a source's admin API shows. It only reads the source, and a repeated call is safe. A dry run
/// changes nothing, and reports the same lines. A broken connection or a busy source throws what
/// <see cref="S3Client"/> throws, and the caller repeats the call; so it does after an <see cref="IOException"/>.
/// </summary>
internal interface IAccountImport
{
    IAccountImport For(AccountScope scope);

    /// <summary>Copies users, groups, policies and service accounts with their secrets.</summary>
    /// <returns>Whether the source has shown them.</returns>
    Task<bool> ImportUsersAsync(S3Client source, IImportReport report, bool isDryRun, CancellationToken token);

    /// <summary>The same from the files in which MinIO keeps them.</summary>
    Task<bool> ImportUsersAsync(DriveSource source, IImportReport report, bool isDryRun, CancellationToken token);

    /// <summary>Removes a quota that an import of this source has set, unless it was changed here.</summary>
    Task LiftQuotaAsync(string name, CancellationToken token);

    /// <summary>Puts a lifted quota back, without the source.</summary>
    Task RestoreQuotaAsync(string name, CancellationToken token);

    /// <param name="buckets">Exist here under the same names, unless this is a dry run.</param>
    Task ImportQuotasAsync(
        S3Client source, IReadOnlyList<string> buckets, IImportReport report, bool isDryRun, CancellationToken token);

    Task ImportQuotasAsync(
        DriveSource source,
        IReadOnlyList<string> buckets,
        IImportReport report,
        bool isDryRun,
        CancellationToken token);
}

/// <summary>What an import of users and quotas must know of its run. Immutable.</summary>
/// <param name="Origin">See <see cref="ImportDefinition.Origin"/>.</param>
internal sealed record AccountScope(string Origin)
{
    /// <inheritdoc cref="ImportOptions.Restores"/>
    public bool Restores { get; init; }

    /// <summary>Whether the clients use this store already, so that changes here are no problems.</summary>
    public bool HasSwitched { get; init; }

    /// <summary>From this time on, a release without ledgers may have imported users of this source.</summary>
    public DateTimeOffset? InheritedSince { get; init; }

    /// <summary>The root account's buckets that may have objects from elsewhere.</summary>
    public IReadOnlyList<string> OtherBuckets { get; init; } = [];
}
