using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>
/// Adds IAM actions to the endpoint. A handler that reads sees every acknowledged change. A handler that changes runs
/// in a transaction, so its caller, its permission check and its change see the same state, and it may run more than
/// once.
/// </summary>
internal sealed class IamActionTable(QueryActions actions, IamServices services)
{
    /// <summary>Adds an action with a result.</summary>
    public void Add(string name, Func<IamCall, QueryResult?> handle) =>
        AddAwaiting(name, call => ValueTask.FromResult(handle(call)));

    /// <summary>Adds an action without a result.</summary>
    public void AddChange(string name, Action<IamCall> handle) => Add(name, call =>
    {
        handle(call);
        return null;
    });

    /// <param name="isTransaction">False for a handler that makes its changes itself, not through the call.</param>
    public void AddAwaiting(string name, Func<IamCall, ValueTask<QueryResult?>> handle, bool isTransaction = true) =>
        actions.Add(QueryService.Iam, name, query => RunAsync(actions.Find(name)!, query, handle, isTransaction));

    private async ValueTask<QueryResult?> RunAsync(
        QueryAction action, QueryCall query, Func<IamCall, ValueTask<QueryResult?>> handle, bool isTransaction)
    {
        IamCall? call = null;
        string account = query.Caller.Account;

        // A client that disconnects must not interrupt a commit.
        QueryResult? result = action.ChangesAccess && isTransaction
            ? await services.Store.ChangeAsync(account, source: null, HandleAsync, CancellationToken.None)
            : await HandleAsync(new IamEdit(await services.Store.ReadAsync(account, query.Aborted)));
        if (action.ChangesAccess)
        {
            string targets = string.Join(' ', call!.Targets.Distinct());
            Log.IamChanged(
                services.Audit, query.Caller.Arn!, query.Credential!.AccessKey, query.Action, targets, query.RequestId);
        }

        return result;

        async ValueTask<QueryResult?> HandleAsync(IamEdit edit)
        {
            if (action.ChangesAccess)
            {
                await query.ConfirmCallerAsync();
            }

            return await handle(call = new IamCall(query, edit));
        }
    }
}
