using Ambry.Metadata;

namespace Ambry.Host.Credentials;

/// <summary>How an operator's change of users and keys ended.</summary>
/// <param name="Fault">Why not, in one line; null for a success.</param>
/// <param name="IsTemporary">Whether the same may succeed later.</param>
internal readonly record struct ServiceResult(string? Fault, bool IsTemporary = false)
{
    public static ServiceResult Done => default;

    /// <param name="taken">What is said when the condition of the change did not hold.</param>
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
