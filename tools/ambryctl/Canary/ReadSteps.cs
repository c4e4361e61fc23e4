namespace Ambry.Control.Canary;

/// <summary>Reads objects and compares them with the model. Not thread safe.</summary>
internal sealed class ReadSteps(CanarySession session, BucketModel bucket, CanaryDice dice)
{
    public const string OtherETag = "\"00000000000000000000000000000000\"";

    private const string LongAgo = "Sat, 01 Jan 2000 00:00:00 GMT";
    private const string MetadataPrefix = "x-amz-meta-";

    /// <summary>Reads the key's current version whole, or finds that it has none.</summary>
    public async Task VerifyAsync(string key, string operation = "GetObject")
    {
        CanaryCall call = bucket.Call(operation, key);
        if (bucket.Current(key) is { } version)
        {
            await ReadWholeAsync(call, version);
        }
        else
        {
            await session.ExpectAsync(call, 404, "NoSuchKey");
        }
    }

    public async Task ReadVersionAsync()
    {
        var (key, version, _) = dice.Pick([.. bucket.Versions]);
        CanaryCall call = bucket.Call(dice.Pick("GetObject", "HeadObject"), key).Query("versionId", version.Id);
        if (version.IsMarker)
        {
            await session.ExpectAsync(call, 405, "MethodNotAllowed");
        }
        else
        {
            await ReadWholeAsync(call, version);
        }
    }

    public async Task ReadRangeAsync(string key)
    {
        byte[] content = bucket.Current(key)!.Content;
        int size = content.Length, first = dice.Below(size), count = 1 + dice.Below(size - first);
        (string range, int start, int end) = dice.Below(size == 0 ? 1 : 6) switch
        {
            0 => ($"{size}-", size, size),
            1 => ($"{first}-", first, size),
            2 => ($"-{count}", size - count, size),
            3 => ($"{first}-{size + 10}", first, size),
            _ => ($"{first}-{first + count - 1}", first, first + count),
        };
        CanaryAnswer answer = await session.SendAsync(bucket.Call("GetObject", key).Header("range", $"bytes={range}"));
        if (start == end)
        {
            answer.Expect(416, "InvalidRange");
            return;
        }

        answer.Expect(206).ExpectHeader("content-range", $"bytes {start}-{end - 1}/{size}")
            .ExpectBody(content.AsSpan(start..end));
    }

    /// <summary>Sends each condition of a read that must fail, and one that must hold.</summary>
    public async Task ReadConditionallyAsync(string key)
    {
        ModelVersion version = bucket.Current(key)!;
        CanaryCall call = bucket.Call(dice.Pick("GetObject", "HeadObject"), key);
        var (name, value) =
            dice.Pick(("if-match", version.ETag), ("if-none-match", OtherETag), ("if-modified-since", LongAgo));
        CanaryAnswer whole = await ReadWholeAsync(call.Header(name, value), version);
        await session.ExpectAsync(call.Header("if-match", OtherETag), 412, "PreconditionFailed");
        await session.ExpectAsync(call.Header("if-unmodified-since", LongAgo), 412, "PreconditionFailed");
        await session.ExpectAsync(call.Header("if-none-match", version.ETag), 304);
        await session.ExpectAsync(call.Header("if-modified-since", whole.Header("last-modified")), 304);
    }

    public async Task ReadAttributesAsync(string key)
    {
        ModelVersion version = bucket.Current(key)!;
        CanaryCall call = bucket.Call("GetObjectAttributes", key).Query("attributes");
        (await session.ExpectAsync(call.Header("x-amz-object-attributes", "ETag,ObjectSize"), 200))
            .ExpectField("ETag", version.ETag.Trim('"')).ExpectField("ObjectSize", $"{version.Content.Length}");
    }

    public async Task ReadTagsAsync(string key)
    {
        CanaryAnswer answer = await session.ExpectAsync(bucket.Call("GetObjectTagging", key).Query("tagging"), 200);
        var tags = answer.Document().Descendants("Tag")
            .Select(tag => $"{(string?)tag.Element("Key")}={(string?)tag.Element("Value")}");
        answer.Same("tags", bucket.Current(key)!.Tags, tags.Order(StringComparer.Ordinal));
    }

    private async Task<CanaryAnswer> ReadWholeAsync(CanaryCall call, ModelVersion version)
    {
        CanaryAnswer answer = await session.ExpectAsync(call.Header("x-amz-checksum-mode", "ENABLED"), 200);
        var metadata = answer.Headers.Where(header => header.Key.StartsWith(MetadataPrefix, StringComparison.Ordinal))
            .Select(header => $"{header.Key[MetadataPrefix.Length..]}={header.Value}");
        answer.ExpectHeader("etag", version.ETag)
            .ExpectHeader("content-length", $"{version.Content.Length}")
            .ExpectHeader("content-type", version.ContentType)
            .ExpectHeader("cache-control", version.CacheControl)
            .ExpectHeader("x-amz-server-side-encryption", version.Encryption)
            .Same("version id", version.Id, answer.Header("x-amz-version-id") ?? BucketModel.NullId)
            .Same("metadata", version.Metadata, metadata.Order(StringComparer.Ordinal));
        if (version.Checksum is var (name, value))
        {
            answer.ExpectHeader(name, value);
        }

        if (call.Request.Method == HttpMethod.Get)
        {
            answer.Same("tag count", $"{version.Tags.Length}", answer.Header("x-amz-tagging-count") ?? "0")
                .ExpectBody(version.Content);
        }

        return answer;
    }
}
