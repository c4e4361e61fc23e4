using System.Text.Json;
using Ambry.Gateway;
using Ambry.Metadata;
using Ambry.Objects;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// POST /buckets/{name}/cors/uploads allows browser uploads from more origins: {"origins": ["https://…"]}.
/// </summary>
internal static class BucketRoutes
{
    private const int BodyBytesMax = 16 * 1024;

    /// <param name="store">Returns null until the metadata store is available, or if there is none.</param>
    public static AdminRoute Create(Func<IMetadataStore?> store) =>
        new("POST", "/buckets/{}/cors/uploads", call => AllowUploadsAsync(call, store()))
        {
            BodyBytesMax = BodyBytesMax,
        };

    private static async Task AllowUploadsAsync(AdminCall call, IMetadataStore? metadataStore)
    {
        if (metadataStore is null)
        {
            await call.NotFoundAsync(
                "no metadata store here: it is starting, or this process neither has nor asks one");
            return;
        }

        if (await ReadOriginsAsync(call) is not { Length: > 0 } origins)
        {
            await call.BadRequestAsync("the body has to be {\"origins\": [\"https://…\"]}");
        }
        else if (Array.Find(origins, text => !BrowserUploads.IsOrigin(text)) is { } wrong)
        {
            await call.BadRequestAsync(
                $"'{wrong}' is no origin: it has a scheme, a host and perhaps a port, as https://app.example, and "
                + "nothing behind them");
        }
        else
        {
            try
            {
                await AllowUploadsAsync(call, new BucketOperations(metadataStore, TimeProvider.System), origins);
            }
            catch (IOException fault)
            {
                await call.LineAsync(StatusCodes.Status503ServiceUnavailable, fault.Message);
            }
        }
    }

    private static async Task AllowUploadsAsync(AdminCall call, BucketOperations buckets, string[] origins)
    {
        string name = call.Names[0];
        if ((await buckets.FindBucketAsync(name, call.Token)).Value is not { } bucket)
        {
            await call.NotFoundAsync($"there is no bucket {name}");
            return;
        }

        ObjectError error = await BrowserUploads.AllowAsync(buckets, bucket, origins, call.Token);
        await (error switch
        {
            ObjectError.None => call.LineAsync(
                StatusCodes.Status200OK, $"{name}: pages of {string.Join(", ", origins)} may upload"),
            ObjectError.NoSuchBucket => call.NotFoundAsync($"there is no bucket {name} any more"),
            ObjectError.InvalidBucketState => call.LineAsync(
                StatusCodes.Status409Conflict, $"{name} has as many CORS rules as it may: remove one"),
            ObjectError.TooLarge => call.LineAsync(
                StatusCodes.Status409Conflict, $"the settings of {name} are as long as they may be"),
            _ => call.LineAsync(
                StatusCodes.Status503ServiceUnavailable,
                $"the metadata store cannot answer just now ({error}); try again"),
        });
    }

    /// <summary>Null when the body is invalid.</summary>
    private static async Task<string[]?> ReadOriginsAsync(AdminCall call)
    {
        if (await call.TryReadBodyAsync() is not { Length: > 0 } body)
        {
            return null;
        }

        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement.GetProperty("origins").Deserialize<string[]>() is { } origins
                && Array.TrueForAll(origins, origin => origin is not null)
                    ? origins
                    : null;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            // Not JSON, the wrong shape, or a missing field.
            return null;
        }
    }
}
