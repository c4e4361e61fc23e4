using Ambry.Access;
using Ambry.Gateway.Pipeline;

namespace Ambry.Gateway.Authorization;

/// <summary>The condition keys of one decision, computed when a statement reads them. Not thread safe.</summary>
internal sealed class RequestContext(
    OperationCall call, AccessTarget target, RequestKeys request, GatewayOptions options) : IRequestContext
{
    private AttributeKeys? _attributes;

    public Forwarding? Forwarding => request.Forwarding;

    public ConditionValue Find(ConditionKey key) => target.Keys?.Find(key) is { Count: > 0 } own ? own : key.Name switch
    {
        "aws:resourceaccount" or "s3:resourceaccount" =>
            call.Owners.Find(target.Bucket?.Owner ?? call.Owner)?.AccountId,
        "s3:versionid" => target.VersionId,
        "s3:existingobjecttag/" => key.FindTag(target.Version?.Tags),
        var name when AttributeKeys.Has(name) => (_attributes ??= new(call, target, request, options)).Find(key),
        _ => request.Find(key),
    };
}
