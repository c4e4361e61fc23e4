using System.Globalization;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Accounts;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /usage returns the usage and quotas of all buckets and owners, once POST /usage/count has counted the existing
/// data. POST /buckets/{name}/quota and /users/{id}/quota replace a quota, and DELETE removes it.
/// </summary>
internal static class QuotaRoutes
{
    /// <summary>Below the timeout of a route.</summary>
    private static readonly TimeSpan CountLimit = TimeSpan.FromSeconds(20);

    private delegate Task Setter(AdminCall call, ShardedMetadataStore store, Quota quota);

    /// <param name="store">Returns null until the metadata store is available, or if there is none.</param>
    public static IEnumerable<AdminRoute> Create(Func<ShardedMetadataStore?> store, TimeProvider time)
    {
        yield return Route("GET", "/usage", ReadAsync);
        yield return Route("POST", "/usage/count", (call, open) => CountAsync(call, open.Quotas, time));
        (string, Setter)[] scopes = [("/buckets/{}/quota", SetForBucketAsync), ("/users/{}/quota", SetForUserAsync)];
        foreach ((string path, Setter set) in scopes)
        {
            yield return Route("DELETE", path, (call, open) => set(call, open, default));
            yield return Route("POST", path, (call, open) => SetAsync(call, open, set)) with
            {
                BodyBytesMax = TextFields.BodyBytesMax,
            };
        }

        AdminRoute Route(string method, string path, Func<AdminCall, ShardedMetadataStore, Task> answer) =>
            new(method, path, CredentialRoutes.WithMetadata(store, answer));
    }

    private static async Task ReadAsync(AdminCall call, ShardedMetadataStore store)
    {
        if (await store.Quotas.ReadAsync(call.Token) is not { } report)
        {
            await call.LineAsync(
                StatusCodes.Status409Conflict, "usage is not counted yet: run `ambryctl usage`, or POST /usage/count");
            return;
        }

        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            Write(json, "buckets", report.Buckets);
            Write(json, "owners", report.Owners);
        });
    }

    private static async Task CountAsync(AdminCall call, IQuotas quotas, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(CountLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, call.Token);
        try
        {
            await quotas.CountAsync(either.Token);
            await call.LineAsync(StatusCodes.Status200OK, "counted");
        }
        catch (OperationCanceledException) when (!call.Token.IsCancellationRequested)
        {
            await call.LineAsync(StatusCodes.Status202Accepted, "not finished: repeat the request");
        }
    }

    private static async Task SetAsync(AdminCall call, ShardedMetadataStore store, Setter set) =>
        await (await call.TryReadBodyAsync() is { } body && TryParse(body) is { } quota && quota != default
            ? set(call, store, quota)
            : call.BadRequestAsync(
                "a quota needs bytes (a whole number, or a size such as 10GiB), objects (a whole number), or both"));

    private static async Task SetForBucketAsync(AdminCall call, ShardedMetadataStore store, Quota quota)
    {
        if (await store.FindBucketAsync(call.Names[0], call.Token) is not { } bucket)
        {
            await call.NotFoundAsync($"there is no bucket {call.Names[0]}");
            return;
        }

        await store.Quotas.SetAsync(bucket, quota, call.Token);
        await ConfirmAsync(call, quota);
    }

    private static async Task SetForUserAsync(AdminCall call, ShardedMetadataStore store, Quota quota)
    {
        string id = call.Names[0] == UserService.RootName ? GatewayOptions.DefaultOwnerId : call.Names[0];

        // The report also has the owners whose quota or buckets have outlived their record.
        bool isKnown = id == GatewayOptions.DefaultOwnerId
            || await store.Settings.FindAsync(UserRecord.Prefix + id, call.Token) is not null
            || (await store.Quotas.ReadAsync(call.Token))?.Owners.Any(line => line.Owner == id) == true;
        if (!isKnown)
        {
            await call.NotFoundAsync($"there is no user {id}");
            return;
        }

        await store.Quotas.SetAsync(id, quota, call.Token);
        await ConfirmAsync(call, quota);
    }

    private static Task ConfirmAsync(AdminCall call, Quota quota)
    {
        call.Note = $"bytes {(quota.Bytes is { } bytes ? Quantity.Format(bytes) : "unlimited")}, "
            + $"objects {quota.Objects?.ToString(CultureInfo.InvariantCulture) ?? "unlimited"}";
        return call.LineAsync(StatusCodes.Status200OK, $"{call.Names[0]}: {call.Note}");
    }

    private static Quota? TryParse(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(new MemoryStream(body));
            var quota = default(Quota);
            foreach (JsonProperty field in json.RootElement.EnumerateObject())
            {
                string text = field.Value.ToString().Trim();
                if (field.Name == "bytes" && Quantity.TryParseBytes(text, out long bytes))
                {
                    quota = quota with { Bytes = bytes };
                }
                else if (field.Name == "objects" && long.TryParse(text, NumberStyles.None, null, out long objects))
                {
                    quota = quota with { Objects = objects };
                }
                else if (field.Value.ValueKind != JsonValueKind.Null)
                {
                    return null;
                }
            }

            return quota;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            // The response describes the expected format.
            return null;
        }
    }

    private static void Write(Utf8JsonWriter json, string name, IEnumerable<UsageLine> lines)
    {
        var shown = lines.Select(line => new
        {
            line.Bucket,
            Owner = line.Owner == GatewayOptions.DefaultOwnerId ? UserService.RootName : line.Owner,
            line.Used.Bytes,
            line.Used.Objects,
            line.Quota,
        });
        json.WritePropertyName(name);
        JsonSerializer.Serialize(json, shown, JsonSerializerOptions.Web);
    }
}
