using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Gateway.Undo;

/// <summary>Decides actions for the single keys of one request to ?undo. Thread safe.</summary>
internal sealed class KeyRights(S3Call call)
{
    /// <summary>About a second of matching. Usual policies need less than one budget for a thousand keys.</summary>
    private const int BudgetsMax = 50;

    private readonly Lock _gate = new();
    private int _budgets;

    public bool MayList(TrashRow row) => Allows(UndoActions.List, row.Key, row.Version);

    /// <summary>Whether an answer may spell a key.</summary>
    public bool MayName(string action, ObjectKey key, ObjectVersion? version) =>
        Allows(action, key, version) || Allows(UndoActions.List, key, version);

    /// <exception cref="S3.Errors.S3Exception">AccessDenied, if the policies take too much work.</exception>
    public bool Allows(string action, ObjectKey key, ObjectVersion? version)
    {
        lock (_gate)
        {
            var target = call.TargetFor(key.Bytes) with { Version = version };
            while (true)
            {
                // A spent budget must not pass for a denial, which would hide the key.
                var decision = call.Permissions.Decide(call, action, target);
                if (decision.Denial != Denial.BudgetExceeded)
                {
                    return decision.Grant is not null;
                }

                call.Keys = ++_budgets < BudgetsMax ? null : throw Permissions.Deny(
                    call, action, call.TargetFor(key: default), Denial.BudgetExceeded);
            }
        }
    }
}
