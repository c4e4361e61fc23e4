using Ambry.Admin.Api;
using Ambry.Gateway;
using Ambry.Objects;

namespace Ambry.Admin.Handlers;

internal static class CorsHandlers
{
    public static readonly AdminHandler AllowUploads = AdminHandler.Of(CorsApi.AllowUploads, async (call, request) =>
    {
        var buckets = new BucketOperations(call.Process.Store, call.Process.Time);
        (string name, IReadOnlyList<string> origins) = request;
        if (origins.Count == 0 || origins.Any(origin => origin is null))
        {
            return CorsApi.AllowUploads.Malformed;
        }

        if (origins.FirstOrDefault(text => !BrowserUploads.IsOrigin(text)) is { } wrong)
        {
            return AdminError.Invalid(
                $"'{wrong}' is no origin: it has a scheme, a host and perhaps a port, as https://app.example, and "
                + "nothing behind them");
        }

        if ((await buckets.FindBucketAsync(name, call.Token)).Value is not { } bucket)
        {
            return AdminError.NotFound($"there is no bucket {name}");
        }

        return await BrowserUploads.AllowAsync(buckets, bucket, origins, call.Token) switch
        {
            ObjectError.None => new TextLine($"{name}: pages of {string.Join(", ", origins)} may upload"),
            ObjectError.NoSuchBucket => AdminError.NotFound($"there is no bucket {name} any more"),
            ObjectError.InvalidBucketState =>
                AdminError.Conflict($"{name} has as many CORS rules as it may: remove one"),
            ObjectError.TooLarge => AdminError.Conflict($"the settings of {name} are as long as they may be"),
            var error => AdminError.Unavailable($"the metadata store cannot answer just now ({error}); try again"),
        };
    });
}
