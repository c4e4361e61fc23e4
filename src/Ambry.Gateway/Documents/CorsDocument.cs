using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.CrossOrigin;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Documents;

/// <summary>The CORS rules. A bucket without them follows the process's rules, if any.</summary>
internal sealed class CorsDocument(IBucketStore store)
    : CachedDocument<CorsConfiguration>(store, "cors", BucketSettingNames.Cors, S3Errors.NoSuchCORSConfiguration)
{
    public override bool NeedsDigest => true;

    protected override CorsConfiguration Parse(ReadOnlyMemory<byte> stored) => CorsConfiguration.Parse(stored);

    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body) =>
        new(ToBytes(Parse(body)));
}
