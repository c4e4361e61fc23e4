using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class ChangeDuringRenameTests : AccessTest
{
    private readonly ScriptedMetadataStore _metadata = new(new ModelMetadataStore(shardCount: 1, bucketShards: 0));

    private protected override IMetadataStore Shards => _metadata;

    [Theory]
    [InlineData("open/x", "200")]
    [InlineData("closed/x", Denied)]
    public async Task An_acl_that_the_source_gets_follows_only_where_it_is_allowed(string target, string anonymousRead)
    {
        await SetOwnershipAsync();
        await SetPolicyAsync(Deny("*", "bucket/closed/*", "*", "'StringEquals':{'s3:x-amz-acl':'public-read'}"));
        var changes = 0;
        _metadata.Before = async call =>
        {
            if (call == nameof(IMetadataStore.CommitObjectAsync) && changes++ == 0)
            {
                await ExpectAsync("200", Owner, $"PUT /bucket/x?acl|{PublicRead}");
            }
        };

        await ExpectAsync("200", Owner, $"PUT /bucket/{target}?renameObject|x-amz-rename-source: x");

        changes.ShouldBe(1);
        await ExpectAsync(anonymousRead, Anonymous, $"GET /bucket/{target}");
    }
}
