using Ambry.Gateway.Documents;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Inventory;

/// <summary>
/// The four operations on ?inventory. The right to write to the destination is checked at each delivery and not here,
/// because Terraform sets a destination's policy and a source's inventory in any order.
/// </summary>
internal sealed class InventoryHandler(S3OperationKind kind, IObjectStore store, GatewayOptions options)
    : IOperationHandler
{
    /// <summary>Half of a bucket's settings. A list therefore always fits in S3's page of 100.</summary>
    internal const int CountMax = BucketSettings.MaxCount / 2;

    public S3OperationKind Kind => kind;

    public static IEnumerable<IOperationHandler> CreateAll(IObjectStore store, GatewayOptions options) =>
        S3OperationTable.All.Where(row => row.Selector == "inventory")
            .Select(row => new InventoryHandler(row.Kind, store, options));

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        string id = call.Target.Query["id"] ?? "";
        string setting = InventoryConfiguration.SettingOf(id);
        await (kind switch
        {
            S3OperationKind.PutBucketInventoryConfiguration => PutAsync(call, bucket, id),
            S3OperationKind.GetBucketInventoryConfiguration => GetAsync(call, bucket, setting),
            S3OperationKind.DeleteBucketInventoryConfiguration => DeleteAsync(call, bucket, setting),
            _ => ListAsync(call, bucket),
        });
    }

    private async Task GetAsync(S3Call call, BucketRecord bucket, string setting)
    {
        var stored = await store.FindBucketSettingAsync(bucket, setting, call.Aborted)
            ?? throw new S3Exception(S3Errors.NoSuchConfiguration);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, stored, ResponseDocuments.ContentType);
    }

    private async Task DeleteAsync(S3Call call, BucketRecord bucket, string setting)
    {
        if (!bucket.HasSetting(setting))
        {
            throw new S3Exception(S3Errors.NoSuchConfiguration);
        }

        (await store.SetBucketSettingAsync(call.Bucket, setting, null, call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }

    private async Task ListAsync(S3Call call, BucketRecord bucket)
    {
        var all = await InventoryConfiguration.ListAsync(store, bucket, call.Aborted);
        var list = new XmlTree(
            "ListInventoryConfigurationsResult", "", [.. all.Select(one => one.Xml), new("IsTruncated", "false", [])]);
        await ResponseDocuments.WriteAsync(
            call, StatusCodes.Status200OK, BucketDocument.ToBytes(list), ResponseDocuments.ContentType);
    }

    private async Task PutAsync(S3Call call, BucketRecord bucket, string id)
    {
        var asked = InventoryConfiguration.Parse(await RequestBody.ReadSmallDocumentAsync(store, call, options));
        if (asked.Id != id)
        {
            throw new S3Exception(S3Errors.IdMismatch);
        }

        CheckFormat(asked.Format);
        await CheckDestinationAsync(call, asked);
        string setting = InventoryConfiguration.SettingOf(id);
        if (!bucket.HasSetting(setting) && InventoryConfiguration.SettingsOf(bucket).Count() >= CountMax)
        {
            throw new S3Exception(S3Errors.TooManyConfigurations, $"A bucket has at most {CountMax} inventories.");
        }

        var document = BucketDocument.ToBytes(asked.Xml);
        (await store.SetBucketSettingAsync(call.Bucket, setting, document, call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    private void CheckFormat(string format)
    {
        bool hasParquet = options.WriteParquet is not null;
        if (format == "ORC" || (format == InventoryConfiguration.Parquet && !hasParquet))
        {
            throw new S3Exception(
                S3Errors.NotImplemented,
                $"This server does not write inventories as {format}. Use CSV{(hasParquet ? " or Parquet" : "")}.");
        }
    }

    private async Task CheckDestinationAsync(S3Call call, InventoryConfiguration asked)
    {
        var found = await store.FindBucketAsync(asked.Destination, call.Aborted);
        if (found.Error == ObjectError.NoSuchBucket || found.Require(call).Owner != call.BucketOwner)
        {
            throw InventoryConfiguration.Invalid("The destination bucket must exist and have the source's owner.");
        }

        if (asked.AccountId is { } account && !call.Owners.IsNamed(call.BucketOwner, account))
        {
            throw InventoryConfiguration.Invalid("AccountId does not name the owner of the destination bucket.");
        }
    }
}
