using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>
/// Copies what only a source's admin API shows. It only reads the source, and a repeated call is safe. A dry run
/// changes nothing, and reports the same lines. A broken connection or a busy source throws what
/// <see cref="S3Client"/> throws, and the caller repeats the call; so it does after an <see cref="IOException"/>.
/// </summary>
internal interface IAccountImport
{
    /// <summary>Copies users, groups, policies and service accounts with their secrets.</summary>
    /// <returns>Whether the source has shown them.</returns>
    Task<bool> ImportUsersAsync(S3Client source, IImportReport report, bool isDryRun, CancellationToken token);

    /// <param name="buckets">Exist here under the same names, unless this is a dry run.</param>
    Task ImportQuotasAsync(
        S3Client source, IReadOnlyList<string> buckets, IImportReport report, bool isDryRun, CancellationToken token);
}
