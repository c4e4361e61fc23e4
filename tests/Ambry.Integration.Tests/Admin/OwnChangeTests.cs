using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Host.Serving;
using Ambry.Identity.Sts;
using Ambry.Integration.Tests.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Admin;

/// <summary>
/// A gateway applies an operator's change before it responds. Its background refresh often wins the race and hides a
/// handler that does not, so each test repeats.
/// </summary>
public sealed class OwnChangeTests(SitePair pair) : IClassFixture<SitePair>, IDisposable
{
    private const int Rounds = 30;

    private readonly MetricsText _metrics = new();

    private ServerNode Node => pair.Primary.Node;

    public void Dispose() => _metrics.Dispose();

    [Fact]
    public async Task An_account_works_from_its_creation_until_its_removal()
    {
        for (int round = 0; round < Rounds; round++)
        {
            var account = await CallAsync(AccountApi.Create, new($"tenant{round}", null, null, null, null, null));
            Works(account.AccessKey).ShouldBeTrue("created");
            await CallAsync(AccountApi.Delete, new(account.Id, null));
            Works(account.AccessKey).ShouldBeFalse("removed");
            Node.Secrets.Accounts!.FindOwner(account.Id).ShouldBeNull();
        }
    }

    [Fact]
    public async Task An_access_key_follows_each_change()
    {
        for (int round = 0; round < Rounds; round++)
        {
            string key = (await CallAsync(AccessKeyApi.Create, new(null, null, null, null))).AccessKey;
            Works(key).ShouldBeTrue("created");
            await CallAsync(AccessKeyApi.Disable, new(key));
            Works(key).ShouldBeFalse("disabled");
            await CallAsync(AccessKeyApi.Enable, new(key));
            Works(key).ShouldBeTrue("enabled");
            await CallAsync(AccessKeyApi.Delete, new(key));
            Works(key).ShouldBeFalse("deleted");
        }
    }

    [Fact]
    public async Task A_key_is_refused_from_its_block_until_the_block_ends()
    {
        string key = (await CallAsync(AccessKeyApi.Create, new(null, null, null, null))).AccessKey;
        await SiteServer.UntilAsync(() => Task.FromResult(Works(key)), "the key is refused");
        for (int round = 0; round < Rounds; round++)
        {
            await CallAsync(SiteApi.Block, new(key));
            Works(key).ShouldBeFalse("blocked");
            await CallAsync(SiteApi.Unblock, new(key));
            Works(key).ShouldBeTrue("unblocked");
        }
    }

    [Fact]
    public async Task Sessions_end_with_their_revocation()
    {
        SessionKeys sessions = Node.Secrets.SessionKeys;
        string key = Node.Secrets.Root!.AccessKey;
        for (int round = 0; round < Rounds; round++)
        {
            SessionState before = (await sessions.ReadForIssueAsync(default)).State;
            await CallAsync(SessionApi.Revoke, new(key));
            sessions.State!.Serial.ShouldBeGreaterThan(before.Serial);
            await CallAsync(SessionApi.RevokeAll, new());
            sessions.State.Generation.ShouldBeGreaterThan(before.Generation);
        }
    }

    private bool Works(string accessKey) => Node.Secrets.Accounts!.Find(accessKey) is not null;

    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, TRequest request)
        where TRequest : class
        where TResponse : class
    {
        var view = new ProcessView(new ReadinessState(), _metrics, TimeProvider.System) { Opened = Node };
        var dispatcher = new AdminDispatcher(AdminHandler.FindAll(), view, NullLoggerFactory.Instance);
        Principal caller = AdminAccess.ToOperator("operator", OperatorRight.Operate);
        AdminResult<TResponse> result = await dispatcher.CallAsync(operation, request, caller, null, default);
        return result.Value.ShouldNotBeNull(result.Error?.Message);
    }
}
