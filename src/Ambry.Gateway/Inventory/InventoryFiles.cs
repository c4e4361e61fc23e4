using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Access;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.S3.Acls;

namespace Ambry.Gateway.Inventory;

/// <summary>
/// Stores the files of one report in S3's layout, as S3's service and under the destination's policy, quota and
/// encryption. Each data file has a new name, so no attempt damages another. One caller at a time.
/// </summary>
internal sealed class InventoryFiles(InventoryDelivery delivery, BucketRecord source, InventoryConfiguration inventory)
{
    private const string Service = "s3.amazonaws.com";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    public List<ReportFile> Stored { get; } = [];

    public InventoryColumn[] Columns { get; } = InventoryColumns.Of(inventory);

    private bool IsParquet => inventory.Format == InventoryConfiguration.Parquet;

    private string Folder => inventory.DestinationPrefix is "" or [.., '/']
        ? $"{inventory.DestinationPrefix}{source.Name}/{inventory.Id}"
        : $"{inventory.DestinationPrefix}/{source.Name}/{inventory.Id}";

    public string KeyOf(ReportFile file) => $"{Folder}/data/{file.Id}.{(IsParquet ? "parquet" : "csv.gz")}";

    public async Task AddAsync(IReadOnlyList<object?[]> rows, CancellationToken token)
    {
        using var buffer = new MemoryStream();
        if (IsParquet)
        {
            var write = delivery.Options.WriteParquet ?? throw new IOException("This server cannot write Parquet.");
            await write(buffer, [.. Columns.Select(column => (column.ParquetName, column.Type))], rows, token);
        }
        else
        {
            InventoryCsv.Write(buffer, Columns, rows);
        }

        byte[] content = buffer.ToArray();
        var file = new ReportFile(delivery.Ids.NextId(), content.Length, Md5Of(content));
        await PutAsync(KeyOf(file), IsParquet ? "application/octet-stream" : "application/gzip", content, token);
        Stored.Add(file);
    }

    /// <summary>Writes the symlink file, the manifest, and last its checksum. Returns the manifest's key.</summary>
    public async Task<string> FinishAsync(DateTimeOffset startedAt, CancellationToken token)
    {
        string Time(string format) => startedAt.UtcDateTime.ToString(format, CultureInfo.InvariantCulture);
        string links = string.Concat(Stored.Select(file => $"s3://{inventory.Destination}/{KeyOf(file)}\n"));
        await PutAsync(
            $"{Folder}/hive/dt={Time("yyyy-MM-dd-HH-mm")}/symlink.txt",
            "text/plain",
            Encoding.UTF8.GetBytes(links),
            token);
        string stem = $"{Folder}/{Time("yyyy-MM-dd'T'HH-mm'Z'")}/manifest";
        byte[] manifest = Encoding.UTF8.GetBytes(Format(ToManifest(startedAt)));
        await PutAsync($"{stem}.json", "application/json", manifest, token);
        await PutAsync($"{stem}.checksum", "text/plain", Encoding.UTF8.GetBytes(Md5Of(manifest)), token);
        return $"{stem}.json";
    }

    /// <summary>Some readers search AWS's lines, which have one field each and blanks around the colon.</summary>
    private static string Format(JsonObject manifest) => string.Join(
        '\n', manifest.ToJsonString(Indented).Split('\n').Select(line => string.Join(" :", line.Split(':', 2))));

    private static string Md5Of(byte[] content) => Convert.ToHexStringLower(MD5.HashData(content));

    private static string Declare(InventoryColumn column) => Type.GetTypeCode(column.Type) switch
    {
        TypeCode.Boolean => $"optional boolean {column.ParquetName};",
        TypeCode.Int64 => $"optional int64 {column.ParquetName};",
        TypeCode.DateTime => $"optional int64 {column.ParquetName} (TIMESTAMP_MILLIS);",
        _ => $"optional binary {column.ParquetName} (UTF8);",
    };

    private JsonObject ToManifest(DateTimeOffset startedAt) => new()
    {
        ["sourceBucket"] = source.Name,
        ["destinationBucket"] = InventoryConfiguration.BucketArnPrefix + inventory.Destination,
        ["version"] = "2016-11-30",
        ["creationTimestamp"] = $"{startedAt.ToUnixTimeMilliseconds()}",
        ["fileFormat"] = inventory.Format,
        ["fileSchema"] = IsParquet
            ? $"message s3.inventory {{ {string.Join(' ', Columns.Select(Declare))} }}"
            : string.Join(", ", Columns.Select(column => column.Name)),
        ["files"] = new JsonArray(
        [
            .. Stored.Select(
                file => new JsonObject { ["key"] = KeyOf(file), ["size"] = file.Size, ["MD5checksum"] = file.Md5 }),
        ]),
    };

    private async Task PutAsync(string key, string contentType, byte[] content, CancellationToken token)
    {
        var account = delivery.Owners.Find(source.Owner)?.AccountId ?? source.Owner;
        var service = new Principal(PrincipalKind.LogDelivery, Account: "", Service)
        {
            Keys = ConditionValues.Empty
                .With("aws:SourceArn", InventoryConfiguration.BucketArnPrefix + source.Name)
                .With("aws:SourceAccount", account)
                .With("aws:PrincipalServiceName", Service)
                .With("aws:PrincipalServiceNamesList", Service),
        };
        using var body = new MemoryStream(content);
        var write = new WriteRequest(inventory.Destination, key, body)
        {
            LengthBytes = content.Length,
            Headers =
            [
                new("Content-Type", contentType),

                // A bucket with object lock requires a digest.
                new("Content-MD5", Convert.ToBase64String(MD5.HashData(content))),

                // Another account may have taken the destination's name since the inventory was set.
                new("x-amz-expected-bucket-owner", account),
                new(AclHeaders.Canned, AclHeaders.BucketOwnerFullControl),
                .. inventory.EncryptionHeaders,
            ],
        };
        await delivery.S3.WriteAsync(Requester.Worker(service), write, token);
    }
}
