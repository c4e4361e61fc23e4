using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Ambry.Gateway;
using Ambry.Gateway.Lifecycle;
using Ambry.Inventory;
using Ambry.Metadata;
using Ambry.Objects.Lifecycle;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Ambry.Tests.Gateway.Authorization;
using Ambry.Tests.Objects;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Inventory;

public sealed class InventoryTests : AccessTest
{
    private const string Invalid = "400 InvalidArgument";
    private const string Put = "PUT /bucket?inventory&id=1";

    private readonly InMemoryMetadataStore _store = InMemoryMetadataStore.Create(new MetadataOptions());
    private bool _isPrimary = true;

    private protected override GatewayOptions Options => new() { InventoryFileRowsMax = 100 };

    private protected override IMetadataStore Shards => _store;

    private InventoryWorker Worker => field ??= CreateWorker();

    internal static string Configuration(string id = "1", string destination = "reports") =>
        $"<InventoryConfiguration><Id>{id}</Id><IsEnabled>true</IsEnabled><Destination><S3BucketDestination>"
        + $"<Bucket>arn:aws:s3:::{destination}</Bucket><Format>CSV</Format></S3BucketDestination></Destination>"
        + "<IncludedObjectVersions>Current</IncludedObjectVersions><Schedule><Frequency>Daily</Frequency></Schedule>"
        + "</InventoryConfiguration>";

    [Fact]
    public async Task Concurrent_configurations_are_all_kept_up_to_the_limit()
    {
        string[] ids = [.. Enumerable.Range(10, 32).Select(number => $"{number}")];
        await Task.WhenAll(ids.Select(
            id => ExpectAsync("200", Owner, $"PUT /bucket?inventory&id={id}", Configuration(id))));

        (await ExpectAsync("200", Owner, "GET /bucket?inventory")).Values("Id").ShouldBe(ids);
        await ExpectAsync("400 TooManyConfigurations", Owner, Put, Configuration());
        await ExpectAsync("200", Owner, "PUT /bucket?inventory&id=10", Configuration("10"));
        await ExpectAsync("204", Owner, "DELETE /bucket?inventory&id=10");
        await ExpectAsync("404 NoSuchConfiguration", Owner, "GET /bucket?inventory&id=10");
    }

    [Theory]
    [InlineData("CSV", "ORC", "501 NotImplemented")]
    [InlineData("CSV", "Parquet", "501 NotImplemented")]
    [InlineData("Daily", "Hourly", "400 MalformedXML")]
    [InlineData("<Id>1", "<Id>2", "400 IdMismatch")]
    [InlineData("arn:aws:s3:::", "", "400 InvalidS3DestinationBucket")]
    [InlineData("reports", "missing", Invalid)]
    [InlineData("reports", "foreign", Invalid)]
    [InlineData("<Format>", "<Prefix>a&#10;b</Prefix><Format>", Invalid)]
    [InlineData("<Format>", $"<AccountId>{OtherNumber}</AccountId><Format>", Invalid)]
    public async Task A_wrong_configuration_is_refused(string right, string wrong, string answer)
    {
        await ExpectAsync("200", Other, "PUT /foreign");

        await ExpectAsync(answer, Owner, Put, Configuration().Replace(right, wrong));
    }

    [Fact]
    public async Task A_policy_can_restrict_the_optional_fields()
    {
        await SetPolicyAsync(Allow(
            "PutInventoryConfiguration",
            "bucket",
            AnnArn,
            "'ForAllValues:StringEquals':{'s3:InventoryAccessibleOptionalFields':'Size'}"));
        static string With(string name) =>
            Configuration().Replace("<Schedule>", $"<OptionalFields><Field>{name}</Field></OptionalFields><Schedule>");

        await ExpectAsync("200", Ann, Put, With("Size"));
        await ExpectAsync(Denied, Ann, Put, With("ObjectOwner"));
    }

    [Theory]
    [InlineData("All", 301, 4)]
    [InlineData("Current", 2, 1)]
    public async Task The_versions_of_a_key_continue_over_pages_and_files(string versions, int rows, int files)
    {
        const string Enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        await ExpectAsync("200", Owner, "PUT /bucket?versioning", Enabled);
        for (int i = 0; i < 300; i++)
        {
            await ExpectAsync("200", Owner, "PUT /bucket/-a");
        }

        await EnableAsync(Configuration().Replace("Current", versions));
        await Worker.RunOnceAsync(default);

        var content = await ReadReportAsync();
        content.Count.ShouldBe(files);
        var lines = content.SelectMany(text => text.TrimEnd().Split('\n')).ToList();
        (lines.Count, lines.Distinct().Count()).ShouldBe((rows, rows));
        lines[0].ShouldStartWith("\"bucket\",\"%2Da\"");
    }

    [Theory]
    [InlineData("Daily", "1111111")]
    [InlineData("Weekly", "0000010")]
    public async Task Reports_come_at_once_and_then_daily_or_on_Sundays(string frequency, string fromTuesday)
    {
        await EnableAsync(Configuration().Replace("Daily", frequency));
        (await Worker.RunOnceAsync(default)).ShouldBe(1);

        foreach (char expected in fromTuesday)
        {
            (await CreateWorker().RunOnceAsync(default)).ShouldBe(0);
            World.Time.Advance(TimeSpan.FromDays(1));
            (await Worker.RunOnceAsync(default)).ShouldBe(expected - '0');
        }
    }

    [Fact]
    public async Task A_disabled_inventory_is_written_only_on_request_and_only_by_the_primary_site()
    {
        await EnableAsync(Configuration().Replace("true", "false"));
        (await Worker.RunOnceAsync(default)).ShouldBe(0);
        var bucket = (await _store.FindBucketAsync("bucket", default))!;
        await Worker.RequestAsync(bucket, (await Worker.ListAsync(bucket, default))[0].Inventory, default);

        _isPrimary = false;
        (await Worker.RunOnceAsync(default)).ShouldBe(0);
        _isPrimary = true;
        (await Worker.RunOnceAsync(default)).ShouldBe(1);
        (await Worker.RunOnceAsync(default)).ShouldBe(0);

        await ExpectAsync("204", Owner, "DELETE /bucket?inventory&id=1");
        await Worker.RunOnceAsync(default);
        (await _store.Settings.ListAsync("mapping/inventory/state/", default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_refused_report_is_tried_again_after_an_hour()
    {
        await ExpectAsync("200", Owner, Put, Configuration());
        await Worker.RunOnceAsync(default);
        (await StateAsync()).Failure!.Message.ShouldStartWith("AccessDenied");
        (await KeysAsync()).ShouldBeEmpty();

        await AllowAsync(Owner);
        (await Worker.RunOnceAsync(default)).ShouldBe(0);
        World.Time.Advance(TimeSpan.FromHours(1));
        await Worker.RunOnceAsync(default);

        (await StateAsync()).Failure.ShouldBeNull();
        (await ReadReportAsync()).ShouldBe(["\"bucket\",\"x\"\n"]);
    }

    [Fact]
    public async Task Another_account_that_takes_the_name_of_the_destination_receives_nothing()
    {
        await ExpectAsync("200", Owner, Put, Configuration());
        await ExpectAsync("204", Owner, "DELETE /reports");
        await ExpectAsync("200", Other, "PUT /reports");
        await AllowAsync(Other);

        await Worker.RunOnceAsync(default);

        (await StateAsync()).Failure!.Message.ShouldStartWith("AccessDenied");
        (await KeysAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_inventory_that_is_deleted_during_its_report_gets_no_manifest()
    {
        await EnableAsync(Configuration());
        World.Store.BeforeInstall = async () =>
        {
            World.Store.BeforeInstall = null;
            await ExpectAsync("204", Owner, "DELETE /bucket?inventory&id=1");
        };

        await Worker.RunOnceAsync(default);

        (await KeysAsync()).ShouldHaveSingleItem().ShouldEndWith(".csv.gz");
    }

    [Fact]
    public async Task An_interrupted_report_has_no_manifest_and_is_made_again_when_its_lease_ends()
    {
        await EnableAsync(Configuration());
        using var stop = new CancellationTokenSource();
        World.Store.BeforeInstall = stop.CancelAsync;
        await Should.ThrowAsync<OperationCanceledException>(Worker.RunOnceAsync(stop.Token).AsTask());
        World.Store.BeforeInstall = null;
        (await KeysAsync()).ShouldAllBe(key => !key.Contains("manifest"));

        var other = CreateWorker();
        (await other.RunOnceAsync(default)).ShouldBe(0);
        World.Time.Advance(TimeSpan.FromSeconds(61));
        (await other.RunOnceAsync(default)).ShouldBe(1);

        (await ReadReportAsync()).ShouldBe(["\"bucket\",\"x\"\n"]);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    public async Task An_interrupted_report_continues_after_its_files_if_they_exist(bool isDeleted, int written)
    {
        for (int i = 0; i < 250; i++)
        {
            await ExpectAsync("200", Owner, $"PUT /bucket/{i}");
        }

        await EnableAsync(Configuration());
        using var stop = new CancellationTokenSource();
        World.Store.BeforeInstall = async () =>
        {
            if (await KeysAsync() is [_])
            {
                await stop.CancelAsync();
                stop.Token.ThrowIfCancellationRequested();
            }
        };
        await Should.ThrowAsync<OperationCanceledException>(Worker.RunOnceAsync(stop.Token).AsTask());
        World.Store.BeforeInstall = null;
        var stored = (await _store.Settings.ListAsync("mapping/inventory/state/1/inventory/", default)).Single();
        Encoding.UTF8.GetString(stored.Value.Span)
            .ShouldBe(Release4.Inventory((await StateAsync()).Unfinished!.Position.Files[0].Id));
        string first = (await KeysAsync()).ShouldHaveSingleItem();
        await ExpectAsync("204", Owner, $"DELETE /reports/{(isDeleted ? first : "other")}");
        World.Time.Advance(TimeSpan.FromSeconds(61));

        await CreateWorker().RunOnceAsync(default);

        (await KeysAsync()).Count(key => key != first && key.Contains("/data/")).ShouldBe(written);
        var lines = (await ReadReportAsync()).SelectMany(text => text.TrimEnd().Split('\n')).ToList();
        (lines.Count, lines.Distinct().Count(), (await StateAsync()).Report!.Rows).ShouldBe((251, 251, 251L));
    }

    [Fact]
    public async Task A_gateway_that_has_lost_the_lease_records_neither_a_report_nor_a_failure()
    {
        await EnableAsync(Configuration());
        World.Store.BeforeInstall = async () => await _store.Settings.PutAsync(
            "mapping/inventory/lease", Release4.Lease(World.Time.GetUtcNow().AddMinutes(1)), null, default);

        await Worker.RunOnceAsync(default);

        (await StateAsync()).ShouldBe(new InventoryState());
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await ExpectAsync("200", Owner, "PUT /reports");
    }

    private InventoryWorker CreateWorker() => new(
        new LifecycleServices(_store, LifecycleDocument.RulesOf, new RandomIdSource(), World.Time, World.Logger)
        {
            MayExpireAsync = _ => new(_isPrimary),
        },
        World.Gateway.Inventories,
        isShared: true,
        World.Logger);

    private Task AllowAsync(string caller)
    {
        var when = "'ArnLike':{'aws:SourceArn':'arn:aws:s3:::bucket'}";
        var statement = Allow("PutObject", "reports/*", "s3.amazonaws.com", when).Replace("'AWS'", "'Service'");
        return ExpectAsync("204", caller, "PUT /reports?policy", Document(statement));
    }

    private async Task EnableAsync(string configuration)
    {
        await AllowAsync(Owner);
        await ExpectAsync("200", Owner, Put, configuration);
    }

    private async Task<InventoryState> StateAsync() =>
        (await Worker.ListAsync((await _store.FindBucketAsync("bucket", default))!, default)).Single().State;

    private async Task<List<string>> KeysAsync() => [.. (await ExpectAsync("200", Root, "GET /reports")).Values("Key")];

    /// <summary>Returns the text of each data file.</summary>
    private async Task<List<string>> ReadReportAsync()
    {
        var manifest = await ExpectAsync("200", Owner, $"GET /reports/{(await StateAsync()).Report!.Manifest}");
        manifest.Text.ShouldContain("\n  \"fileSchema\" : \"Bucket, Key");
        var texts = new List<string>();
        foreach (var file in JsonNode.Parse(manifest.Text)!["files"]!.AsArray())
        {
            var data = await ExpectAsync("200", Owner, $"GET /reports/{file!["key"]}");
            using var text = new StreamReader(new GZipStream(new MemoryStream(data.Body), CompressionMode.Decompress));
            texts.Add(await text.ReadToEndAsync());
        }

        return texts;
    }
}
