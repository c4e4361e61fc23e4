using System.Text;
using System.Xml.Linq;

namespace Ambry.Control.Canary;

/// <summary>
/// Writes, reads and deletes each setting of a bucket. No setting opens the bucket to others, or makes the store send
/// or write anything later. Not thread safe.
/// </summary>
internal sealed class SettingsScenario(CanarySession session, CanaryBuckets buckets, string bucket, CanaryDice dice)
{
    private const string Key = "object";
    private const string Origin = "https://canary.invalid";

    public async Task RunAsync()
    {
        await session.ExpectAsync(Call("HeadBucket"), 200);
        await ExpectListedAsync(true);
        await session.ExpectAsync(CanaryCall.Of("PutObject", bucket, Key).Body(dice.Content()), 200);
        await CheckAccessDocumentsAsync();
        await CheckAclsAsync();
        await CheckPolicyAsync();
        await CheckCorsAsync();
        await CheckOtherDocumentsAsync();
        await CheckOptionalDocumentsAsync();
        await CheckUnsetDocumentsAsync();
        await ListenAsync();
        await session.ExpectAsync(CanaryCall.Of("DeleteObject", bucket, Key), 204);
        await session.ExpectAsync(Call("DeleteBucket"), 204);
        await session.ExpectAsync(Call("HeadBucket"), 404);
        await ExpectListedAsync(false);
    }

    /// <summary>The values of a document with their paths, sorted.</summary>
    private static IEnumerable<string> LeavesOf(XElement root) => root.Descendants().Where(leaf => !leaf.HasElements)
        .Select(leaf => $"{string.Join('/', leaf.AncestorsAndSelf().Reverse().Select(one => one.Name))}={leaf.Value}")
        .Order(StringComparer.Ordinal);

    private CanaryCall Call(string operation) => CanaryCall.Of(operation, bucket);

    private async Task ExpectListedAsync(bool isListed)
    {
        var (answer, all) = await buckets.ListAsync();
        answer.Same("bucket", isListed ? [bucket] : [],
            all.Elements("Name").Select(name => name.Value).Where(bucket.Equals));
    }

    private async Task CheckAccessDocumentsAsync()
    {
        await CycleAsync(new("PublicAccessBlock", "publicAccessBlock", "NoSuchPublicAccessBlockConfiguration",
            "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls><BlockPublicPolicy>"
            + $"{dice.Pick("true", "false")}</BlockPublicPolicy></PublicAccessBlockConfiguration>"));
        await CycleAsync(new("BucketOwnershipControls", "ownershipControls", "OwnershipControlsNotFoundError",
            $"<OwnershipControls><Rule><ObjectOwnership>{dice.Pick("ObjectWriter", "BucketOwnerPreferred")}"
            + "</ObjectOwnership></Rule></OwnershipControls>"));
    }

    private async Task CheckAclsAsync()
    {
        foreach ((string level, string? key) in new[] { ("Bucket", null), ("Object", Key) })
        {
            await session.ExpectAsync(
                CanaryCall.Of($"Put{level}Acl", bucket, key).Query("acl").Header("x-amz-acl", "private"), 200);
            CanaryAnswer acl =
                await session.ExpectAsync(CanaryCall.Of($"Get{level}Acl", bucket, key).Query("acl"), 200);
            acl.Same("grants", ["FULL_CONTROL"], acl.Document().Descendants("Permission").Select(one => one.Value));
        }

        await session.ExpectAsync(
            CanaryCall.Of("GetObject", bucket, Key) with { IsSigned = false }, 403, "AccessDenied");
    }

    private async Task CheckPolicyAsync()
    {
        string policy = $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:GetObject",
            "Resource":"arn:aws:s3:::{{bucket}}/{{dice.Word()}}"}]}
            """.ReplaceLineEndings("");
        CanaryCall get = Call("GetBucketPolicy").Query("policy");
        await session.ExpectAsync(Call("PutBucketPolicy").Query("policy").Document(policy), 204);
        (await session.ExpectAsync(get, 200)).ExpectBody(Encoding.UTF8.GetBytes(policy));
        (await session.ExpectAsync(Call("GetBucketPolicyStatus").Query("policyStatus"), 200))
            .ExpectField("IsPublic", "false");
        await session.ExpectAsync(Call("DeleteBucketPolicy").Query("policy"), 204);
        await session.ExpectAsync(get, 404, "NoSuchBucketPolicy");
    }

    private Task CheckCorsAsync()
    {
        string age = $"{1 + dice.Below(3000)}";
        CanaryCall preflight =
            CanaryCall.Of("CorsPreflight", bucket, Key).Header("origin", Origin) with { IsSigned = false };
        return CycleAsync(
            new("BucketCors", "cors", "NoSuchCORSConfiguration",
                $"<CORSConfiguration><CORSRule><AllowedOrigin>{Origin}</AllowedOrigin><AllowedMethod>GET"
                + $"</AllowedMethod><MaxAgeSeconds>{age}</MaxAgeSeconds></CORSRule></CORSConfiguration>"),
            async () =>
            {
                (await session.ExpectAsync(preflight.Header("access-control-request-method", "GET"), 200))
                    .ExpectHeader("access-control-allow-origin", Origin).ExpectHeader("access-control-max-age", age);
                await session.ExpectAsync(preflight.Header("access-control-request-method", "PUT"), 403);
            });
    }

    private async Task CheckOtherDocumentsAsync()
    {
        await CycleAsync(
            new("BucketTagging", "tagging", "NoSuchTagSet", WriteSteps.TagDocument([$"canary={dice.Word()}"]))
            {
                PutStatus = 204,
            });
        await CycleAsync(
            new("BucketLifecycleConfiguration", "lifecycle", "NoSuchLifecycleConfiguration",
                $"<LifecycleConfiguration><Rule><ID>{dice.Word()}</ID><Filter><Prefix>old/</Prefix></Filter><Status>"
                + $"Enabled</Status><Expiration><Days>{1 + dice.Below(99)}</Days></Expiration></Rule>"
                + "</LifecycleConfiguration>")
            {
                Deletion = "DeleteBucketLifecycle",
            });
    }

    private async Task CheckOptionalDocumentsAsync()
    {
        await CycleAsync(
            new("BucketEncryption", "encryption", "ServerSideEncryptionConfigurationNotFoundError",
                "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
                + "</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
            {
                IsOptional = true,
            },
            async () => (await session.ExpectAsync(CanaryCall.Of("PutObject", bucket, Key).Body(dice.Content()), 200))
                .ExpectHeader("x-amz-server-side-encryption", "AES256"));
        await CycleAsync(
            new("BucketWebsite", "website", "NoSuchWebsiteConfiguration",
                $"<WebsiteConfiguration><IndexDocument><Suffix>{dice.Word()}.html</Suffix></IndexDocument>"
                + "</WebsiteConfiguration>")
            {
                IsOptional = true,
            });
        string id = dice.Word();
        await CycleAsync(
            new("BucketInventoryConfiguration", "inventory", "NoSuchConfiguration",
                $"<InventoryConfiguration><Destination><S3BucketDestination><Bucket>arn:aws:s3:::{bucket}</Bucket>"
                + $"<Format>CSV</Format></S3BucketDestination></Destination><IsEnabled>false</IsEnabled><Id>{id}</Id>"
                + "<IncludedObjectVersions>Current</IncludedObjectVersions><Schedule><Frequency>Weekly</Frequency>"
                + "</Schedule></InventoryConfiguration>")
            {
                IsOptional = true,
                Id = id,
            },
            async () => (await session.ExpectAsync(Call("ListBucketInventoryConfigurations").Query("inventory"), 200))
                .ExpectField("Id", id));
    }

    /// <summary>Rules in these documents would send or write data later, so only the empty state is checked.</summary>
    private async Task CheckUnsetDocumentsAsync()
    {
        (string Name, string Selector, string Root)[] documents =
        [
            ("BucketLogging", "logging", "BucketLoggingStatus"),
            ("BucketNotificationConfiguration", "notification", "NotificationConfiguration"),
        ];
        foreach ((string name, string selector, string root) in documents)
        {
            await session.ExpectAsync(Call($"Put{name}").Query(selector).Document($"<{root}/>"), 200);
            CanaryAnswer answer = await session.ExpectAsync(Call($"Get{name}").Query(selector), 200);
            answer.Same("document", root, answer.Document().Name.LocalName)
                .Same("rules", [], LeavesOf(answer.Document()));
        }

        await session.ExpectAsync(Call("DeleteBucketReplication").Query("replication"), 204);
        await session.ExpectAsync(
            Call("GetBucketReplication").Query("replication"), 404, "ReplicationConfigurationNotFoundError");
    }

    private async Task ListenAsync()
    {
        byte[] content = dice.Content(100);
        string etag = ModelVersion.ETagOf(content).Trim('"');
        CanaryAnswer answer = await session.ListenAsync(
            Call("ListenBucketNotification").Query("events", "s3:ObjectCreated:*"),
            () => session.ExpectAsync(CanaryCall.Of("PutObject", bucket, Key).Body(content), 200),
            etag);
        if (session.IsOffered("ListenBucketNotification", answer) && answer.Expect(200).Body.Length == 0)
        {
            throw answer.Wrong("events", $"an event with the ETag {etag}", null);
        }
    }

    /// <summary>Puts a setting, finds each of its values in the answer to a read, and deletes it.</summary>
    private async Task CycleAsync(Setting setting, Func<Task>? checkEffect = null)
    {
        CanaryCall Of(string operation) => Call(operation).Query(setting.Selector).Query("id", setting.Id);
        CanaryAnswer put = await session.SendAsync(Of($"Put{setting.Name}").Document(setting.Document));
        if (setting.IsOptional && !session.IsOffered(setting.Selector, put))
        {
            return;
        }

        put.Expect(setting.PutStatus);
        CanaryAnswer read = await session.ExpectAsync(Of($"Get{setting.Name}"), 200);
        string[] sent = [.. LeavesOf(XElement.Parse(setting.Document))];

        // The store may add defaults.
        read.Same("document", sent, LeavesOf(read.Document()).Where(leaf =>
            sent.Any(one => one.Split('=')[0] == leaf.Split('=')[0])));
        await (checkEffect?.Invoke() ?? Task.CompletedTask);
        await session.ExpectAsync(Of(setting.Deletion ?? $"Delete{setting.Name}"), 204);
        await session.ExpectAsync(Of($"Get{setting.Name}"), 404, setting.AbsenceCode);
    }

    /// <param name="Name">The operations' name without Put, Get or Delete.</param>
    private sealed record Setting(string Name, string Selector, string AbsenceCode, string Document)
    {
        public int PutStatus { get; init; } = 200;

        public string? Deletion { get; init; }

        public string? Id { get; init; }

        /// <summary>Whether a store may answer NotImplemented, for its configuration or its release.</summary>
        public bool IsOptional { get; init; }
    }
}
