namespace Ambry.Access;

/// <summary>Supplies the condition keys of a request on demand. The principal supplies its own keys.</summary>
public interface IRequestContext
{
    /// <summary>Null without an unlisted proxy. A context that wraps a request's must pass it on.</summary>
    Forwarding? Forwarding => null;

    ConditionValue Find(ConditionKey key);
}
