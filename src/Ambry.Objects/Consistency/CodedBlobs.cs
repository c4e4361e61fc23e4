using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Reads of properties that allow for coded blobs with too few fragments. An ordinary read may find such a blob by one
/// fragment, or miss it. For other blobs these reads are ordinary ones. Stateless.
/// </summary>
internal static class CodedBlobs
{
    /// <summary>Succeeds only if there are enough fragments to read the content.</summary>
    public static async ValueTask<BlobPropertiesResult> GetPropertiesOfReadableAsync(
        this IBlobRouter router, BlobId id, CancellationToken token)
    {
        // A list's properties come with its content, which needs k fragments.
        if (id.IsList || await router.SurveyFragmentsAsync(id, token) is not { } survey)
        {
            return await router.GetPropertiesAsync(id, token);
        }

        return survey.Error == RouterError.None
            ? new BlobPropertiesResult(RouterError.None, survey.Properties, survey.UserMetadata)
            : new BlobPropertiesResult(survey.Error, null, default);
    }

    /// <summary>Also finds the fragments of an unfinished write. The size of such a list is that of its own.</summary>
    public static async ValueTask<BlobPropertiesResult> GetPropertiesOfAnyFragmentAsync(
        this IBlobRouter router, BlobId id, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(id, token);
        return read.Error == RouterError.NotFound
            && await router.SurveyFragmentsAsync(id, token) is { Properties: { } properties } survey
                ? new BlobPropertiesResult(RouterError.None, properties, survey.UserMetadata)
                : read;
    }
}
