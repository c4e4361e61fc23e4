using System.Buffers.Binary;
using System.Text;
using Ambry.Admin.Minio.Import;
using Ambry.Metadata;
using Ambry.Testing.Metadata;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>Inputs that once crashed or hung a parser, each as one replacement in a valid sample.</summary>
public sealed class MalformedInputTests
{
    private static readonly MutationTarget Sites = SiteSamples.Create();

    [Theory]
    [InlineData("control reply", "\"created\":", "\"created\":99999")]
    [InlineData("control reply", "\"buckets\":[", "\"buckets\":[null,")]
    [InlineData("control request", "[\"away\"]", "[]")]
    [InlineData("control request", "\"members\":[", "\"members\":[null,")]
    [InlineData("change request", "\"Setting\"", "\"CreateBucket\"")]
    [InlineData("change request", "\"Setting\"", "9")]
    [InlineData("scan reply", "\"a2V5\"", "\"\"")]
    [InlineData("scan reply", "\"entries\":[", "\"entries\":[null,")]
    [InlineData("progress reply", "\"heads\":\"", "\"heads\":\":")]
    [InlineData("invitation", "\"a:9002\"", "null")]
    public Task A_site_refuses(string sample, string valid, string broken) => RefuseAsync(Sites, sample, valid, broken);

    [Theory]
    [InlineData("empty machine", "\"disks\":[", "\"disks\":[null,")]
    [InlineData("formed machine", "\"members\":[", "\"members\":[null,")]
    [InlineData("formed machine", "\"host\"", "\"other\"")]
    public Task A_machine_refuses(string sample, string valid, string broken) =>
        RefuseAsync(FormationSamples.Create(), sample, valid, broken);

    [Theory]
    [InlineData("add-service-account", "media", "\u00ff")]
    [InlineData("policies", "media", "\u00ff")]
    [InlineData("policies", "Effect", "\\ud800")]
    public async Task A_policy_of_minio_is_refused(string sample, string valid, string broken)
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions());
        await RefuseAsync(MinioSamples.Create(store), sample, valid, broken);
    }

    [Fact]
    public void An_export_gets_no_memory_for_a_length_that_it_only_declares()
    {
        byte[] zip = FixedSource.Zip([("iam-assets/policies.json", [.. "{}"u8])]);
        BinaryPrimitives.WriteInt32LittleEndian(zip.AsSpan(zip.AsSpan().IndexOf("PK\u0001\u0002"u8) + 24), 100 << 20);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<InvalidDataException>(() => MinioExport.Read(zip));

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(10 << 20);
    }

    [Fact]
    public void An_export_that_claims_an_unknown_encryption_is_refused()
    {
        const byte StrongEncryption = 0x41;
        byte[] zip = FixedSource.Zip([("iam-assets/policies.json", [.. "{}"u8])]);
        zip[zip.AsSpan().IndexOf("PK\u0001\u0002"u8) + 8] |= StrongEncryption;

        Assert.Throws<InvalidDataException>(() => MinioExport.Read(zip)).Message.ShouldContain("damaged");
    }

    [Theory]
    [InlineData("objects for mc", ">12<", ">1e400<")]
    [InlineData("objects for mc", "false", "true")]
    [InlineData("path of xl.meta", "/a/", "/")]
    [InlineData("error of MinIO", "Wrong", "\\ud800")]
    public Task A_listing_is_refused(string sample, string valid, string broken) =>
        RefuseAsync(ListingSamples.Create(), sample, valid, broken);

    [Fact]
    public Task A_deeply_nested_listing_is_refused() => RefuseAsync(
        ListingSamples.Create(), "objects", "b/", Enumerable.Range(0, 99).Aggregate("", (text, _) => $"<a>{text}</a>"));

    private static async Task RefuseAsync(MutationTarget target, string name, string valid, string broken)
    {
        Sample sample = target.Samples.First(one => one.Name == name);
        byte[] input = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(sample.Valid).Replace(valid, broken));

        Exception? fault = await Record.ExceptionAsync(async () => (await sample.ReadAsync(input)).ShouldBeFalse());

        Assert.True(fault is null || target.IsRefusal(fault), $"{fault}");
    }
}
