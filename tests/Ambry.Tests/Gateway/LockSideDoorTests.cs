using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using Ambry.S3.Operations;
using Ambry.Tests.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>
/// The root owner sends every operation of the table at a locked version, with and without its id. The version is read
/// back after garbage collection; only the requests that S3 allows may have removed it or its lock.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class LockSideDoorTests : LockedBucketTest
{
    [Theory]
    [InlineData("COMPLIANCE", false, "")]
    [InlineData("COMPLIANCE", true, "")]
    [InlineData("GOVERNANCE", false, "")]
    [InlineData("GOVERNANCE", true, "DeleteObject+id DeleteObjects+id PutObjectRetention PutObjectRetention+id")]
    [InlineData("ON", false, "PutObjectLegalHold PutObjectLegalHold+id")]
    [InlineData("ON", true, "PutObjectLegalHold PutObjectLegalHold+id")]
    public async Task No_operation_gets_past_a_lock(string kind, bool bypasses, string allowed)
    {
        var collector = new GarbageCollector(Shards, World.Store.Router, NullLogger<GarbageCollector>.Instance);
        var passed = new List<string>();
        var (bucket, id, before, isFresh) = ("", "", "", false);
        foreach (var (number, door) in ErrorTable.Routed.SelectMany(DoorsOf).Index())
        {
            if (!isFresh)
            {
                await CreateLockedAsync(bucket = $"/door-{number}");
                id = await PutAsync($"{bucket}/k", Lock(kind));
                before = await ReadAsync(bucket, id);
                before.ShouldStartWith($"200 content {kind}");
            }

            var answer = await SendAsync(door, bucket, id, bypasses ? [Bypass] : []);
            answer.Status.ShouldNotBe(500, door.ToString());
            while (await collector.RunOnceAsync(default) > 0)
            {
            }

            var isKept = await ReadAsync(bucket, id) == before;
            isFresh = isKept && (answer.Status >= 400 || door.Operation.Method == "GET");
            if (!isKept)
            {
                passed.Add(door.Operation.Name + (door.NamesVersion ? "+id" : ""));
            }
        }

        string.Join(' ', passed.Order(StringComparer.Ordinal)).ShouldBe(allowed);
    }

    private static IEnumerable<Door> DoorsOf(S3Operation operation)
    {
        var door = new Door(operation);
        Door[] ways = operation.Kind switch
        {
            S3OperationKind.PutObject => [door, door with { Header = ("x-amz-write-offset-bytes", "7") }],
            S3OperationKind.CopyObject => [door with { Header = ("x-amz-metadata-directive", "REPLACE") }],
            S3OperationKind.RenameObject =>
            [
                door with { Header = ("x-amz-rename-source", "other") },
                door with { Header = ("x-amz-rename-source", "k"), Key = "other" },
            ],
            _ => [door],
        };
        var takesId = operation.Level == S3Level.Object || operation.Kind == S3OperationKind.DeleteObjects;
        return takesId ? ways.Concat(ways.Select(way => way with { NamesVersion = true })) : ways;
    }

    private async Task<string> ReadAsync(string bucket, string id)
    {
        var read = await World.QueryAsync($"{bucket}/k", ("versionId", id));
        if (await Shards.FindBucketAsync(bucket[1..], default) is not { } record)
        {
            return "no bucket";
        }

        // A read also succeeds for a while after the blob's deletion.
        VersionIds.TryParse(id, out var name).ShouldBeTrue();
        var found = await Shards.FindVersionAsync(record, MetadataSamples.Key("k"), name.Version, default);
        var blob = await World.Store.Router.GetPropertiesAsync(
            found.Version?.Blob.Id ?? default, ReadScope.Live, default);
        var shown = LockOf(read).Replace(" OFF", "");
        return $"{read} {shown} {read["ETag"]} {blob.Error} {record.Versioning} {BucketLock.Of(record)}";
    }

    private async Task<Answer> SendAsync(Door door, string bucket, string id, List<(string, string)> headers)
    {
        var operation = door.Operation;
        var row = ErrorTable.Rows.SingleOrDefault(row => row.Kind == operation.Kind) ?? new(operation.Kind);
        var selectors = operation.Refinements.Prepend(operation.Selector).OfType<string>().ToList();
        var upload = selectors.Contains("uploadId") ? await UploadAsync($"{bucket}/k") : default;
        var query = selectors.ConvertAll(selector => selector.Split('=') switch
        {
            [var name, var value] => (name, value),
            ["uploadId"] => (selector, upload.Id),
            _ => (selector, selector == "partNumber" ? "1" : ""),
        });
        query.AddRange(door.NamesVersion && operation.Level == S3Level.Object ? [("versionId", id)] : []);
        var version = door.NamesVersion ? $"<VersionId>{id}</VersionId>" : "";
        var body = Encoding.UTF8.GetBytes(operation.Kind switch
        {
            S3OperationKind.DeleteObjects => $"<Delete><Object><Key>k</Key>{version}</Object></Delete>",
            S3OperationKind.CompleteMultipartUpload => upload.Document,
            S3OperationKind.PutBucketVersioning => row.Body!.Replace("Enabled", "Suspended"),
            S3OperationKind.PutObject => "other bytes",
            _ => row.Body?.Replace(":::bucket", $":::{bucket[1..]}") ?? "",
        });
        headers.AddRange(door.Header is { } header ? [header] : row.Headers);
        headers.AddRange(operation.Header is { } source ? [(source, $"{bucket}/k")] : []);
        headers.Add(("Content-MD5", Convert.ToBase64String(MD5.HashData(body))));
        if (operation.Kind == S3OperationKind.RenameObject)
        {
            await PutAsync($"{bucket}/other");
        }

        var path = operation.ControlPathOf("bucket") is { } control ? control
            : operation.Level == S3Level.Service ? "/"
            : operation.Level == S3Level.Bucket ? bucket
            : $"{bucket}/{door.Key}";
        return await World.SendAsync(operation.Method, path, [.. query, .. row.Query], headers, body);
    }

    private sealed record Door(
        S3Operation Operation, bool NamesVersion = false, string Key = "k", (string, string)? Header = null);
}
