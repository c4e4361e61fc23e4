using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>The result of an admin change to users or access keys.</summary>
/// <param name="Fault">A one-line error; null on success.</param>
/// <param name="IsTemporary">Whether a retry may succeed.</param>
internal readonly record struct ServiceResult(string? Fault, bool IsTemporary = false)
{
    public static ServiceResult Done => default;

    /// <param name="taken">The error message for a failed precondition.</param>
    public static ServiceResult Of(
        MetadataError error, string taken = "it was changed by someone else meanwhile") => error switch
        {
            MetadataError.None => Done,
            MetadataError.PreconditionFailed => new ServiceResult(taken),
            MetadataError.TooLarge => new ServiceResult("there are too many users and access keys"),
            _ =>
                new ServiceResult($"the metadata store cannot answer just now ({error}); try again", IsTemporary: true),
        };
}
