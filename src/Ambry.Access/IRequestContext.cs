namespace Ambry.Access;

/// <summary>Supplies the condition keys of a request on demand. The principal supplies its own keys.</summary>
public interface IRequestContext
{
    ConditionValue Find(ConditionKey key);
}
