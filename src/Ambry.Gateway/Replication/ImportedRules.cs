using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Replication;

/// <summary>What the import of MinIO's rules needs before their bucket and targets exist. Pure.</summary>
public static class ImportedRules
{
    /// <summary>The headers of a request that stores rules although a target is away.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Untested { get; } =
        [new(NotificationDocument.SkipHeader, "true")];

    /// <summary>The id follows from the name, because versions may arrive before their target.</summary>
    public static Guid IdOf(string target) => new(SHA256.HashData(Encoding.UTF8.GetBytes(target)).AsSpan(0, 16));

    /// <inheritdoc cref="ReplicationRules.DestinationOf"/>
    public static ulong DestinationOf(string target, string bucket) =>
        ReplicationRules.DestinationOf(new(target, KnownTarget.S3Type, IdOf(target), null), bucket);

    /// <summary>Returns why the form of notification or replication rules is refused; null if it is not.</summary>
    public static string? FindFault(BucketDocumentKind kind, string document)
    {
        try
        {
            byte[] body = Encoding.UTF8.GetBytes(document);
            _ = kind == BucketDocumentKind.Replication
                ? ReplicationDocument.Read(body, "rule").All.Count
                : NotificationDocument.Parse(body, "rule").Count;
            return null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Message.TrimEnd('.');
        }
    }
}
