using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Ambry.Access.Records;
using Ambry.Gateway;
using Ambry.Gateway.AccessLogs;
using Ambry.Tests.Gateway.Authorization;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.AccessLogs;

public sealed class AccessRecorderTests : AccessTest
{
    private readonly RecordQueue _records = new();

    private protected override GatewayOptions Options => new() { AccessLog = _records };

    [Theory]
    [InlineData(Owner, "DELETE /bucket/x", AccessCategory.Deletions)]
    [InlineData(Owner, "DELETE /bucket?policy", AccessCategory.Changes)]
    [InlineData(Owner, "DELETE /bucket?lifecycle", AccessCategory.Changes)]
    [InlineData(Owner, "PUT /bucket/x?acl|x-amz-acl: private", AccessCategory.Changes)]
    [InlineData(Owner, "DELETE /bucket", AccessCategory.Refused)]
    [InlineData(Ann, "DELETE /bucket/x", AccessCategory.Refused)]
    [InlineData(Anonymous, "DELETE /bucket/x", AccessCategory.Refused)]
    [InlineData(Owner, "GET /bucket/x", AccessCategory.Requests)]
    [InlineData(Owner, "PUT /bucket/x", AccessCategory.Writes)]
    [InlineData(Owner, "POST /bucket/x?uploads", AccessCategory.Requests)]
    [InlineData(Ann, "PUT /bucket/x", AccessCategory.Requests)]
    [InlineData(Owner, "PUT /bucket/y|x-amz-copy-source: nonsense", AccessCategory.Requests)]
    [InlineData(Owner, "PATCH /bucket/y", AccessCategory.Requests)]
    public async Task Only_a_change_that_took_effect_is_among_the_changes(
        string caller, string request, AccessCategory expected) =>
        (await _records.OfAsync(SendAsync(caller, request))).Single().Category.ShouldBe(expected);

    [Fact]
    public async Task A_bulk_delete_has_a_record_for_each_key_with_its_own_outcome()
    {
        await World.SetVersioningAsync("Enabled");
        Attach(Ann, Allow("DeleteObject", "bucket/x"));
        var sent = SendAsync(
            Ann, "POST /bucket?delete", "<Delete><Object><Key>x</Key></Object><Object><Key>y</Key></Object></Delete>");

        var records = (await _records.OfAsync(sent)).OrderBy(one => one.Record.Key).ToList();

        records.Select(one => $"{one.Category} {one.Record.Key} {one.Record.Status}")
            .ShouldBe(["Requests  200", "Deletions x 204", "Refused y 403"]);
        var deleted = records[1].Record;
        (deleted.Arn, deleted.AccessKey, deleted.Address).ShouldBe((AnnArn, Ann, "127.0.0.1"));
        deleted.VersionId.ShouldBe((await sent).Values("DeleteMarkerVersionId")[0]);
        deleted.IsDeleteMarker.ShouldBeTrue();
    }

    [Theory]
    [InlineData("PUT /bucket/y|x-amz-copy-source: bucket/x")]
    [InlineData("PUT /bucket/y?renameObject|x-amz-rename-source: /bucket/x")]
    public async Task A_copy_and_a_rename_are_found_by_their_source(string request)
    {
        var record = (await _records.OfAsync(ExpectAsync("200", Owner, request))).Single().Record;

        record.DescribeTarget().ShouldBe("bucket/y from bucket/x");
        new AccessFilter { Bucket = "bucket", Key = "x" }.Matches(record).ShouldBeTrue();
    }

    [Fact]
    public async Task An_unknown_access_key_and_the_query_stay_out_of_the_record()
    {
        var records = await _records.OfAsync(SendAsync("swapped-secret", "DELETE /bucket/x?token=secret"));

        records.Single().Record.ToString().ShouldNotContain("secret");
    }

    [Fact]
    public void Names_beyond_the_limit_share_a_series_until_an_idle_one_leaves()
    {
        using var meter = new Meter("test");
        var traffic = new TrafficMetrics(meter, namesMax: 1, World.Time);
        List<string> seen = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter && instrument.Name == "ambry.gateway.traffic.sent")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => seen.Add($"{tags[1].Value} {value}"));
        listener.Start();

        AfterAnHour("a", "b", "c").ShouldBe(["a 1", "(others) 2"]);
        AfterAnHour("b").ShouldBe(["(others) 3"]);
        AfterAnHour("b").ShouldBe(["b 1", "(others) 3"]);

        List<string> AfterAnHour(params string[] buckets)
        {
            seen.Clear();
            Array.ForEach(buckets, bucket => traffic.Add(bucket, account: null, 200, bytesIn: 0, bytesOut: 1));
            World.Time.Advance(TimeSpan.FromHours(1));
            listener.RecordObservableInstruments();
            return seen;
        }
    }
}

/// <summary>Lets a test wait for records, which a gateway adds after the response has left.</summary>
internal sealed class RecordQueue : IAccessSink
{
    private readonly Channel<(AccessCategory, AccessRecord)> _added =
        Channel.CreateBounded<(AccessCategory, AccessRecord)>(10_000);

    public bool Wants(AccessCategory category) => true;

    public void Add(AccessCategory category, AccessRecord record) => _added.Writer.TryWrite((category, record));

    public async Task<List<(AccessCategory Category, AccessRecord Record)>> OfAsync(Task<Answer> sent)
    {
        var id = (await sent)["x-amz-request-id"];
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        List<(AccessCategory Category, AccessRecord Record)> found = [];
        while (found.All(one => one.Record.IsItem))
        {
            found.Add(await _added.Reader.ReadAsync(limit.Token));
            found.RemoveAll(one => one.Record.RequestId != id);
        }

        return found;
    }
}
