using System.Net;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Node.MetadataStore;
using Ambry.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Admin;

/// <summary>Operations as a front end in the process calls them, without HTTP.</summary>
public sealed class AdminDispatcherTests : IDisposable
{
    private readonly RecordingLogger _log = new();
    private readonly FakeTimeProvider _time = new();
    private readonly MetricsText _metrics = new();

    public void Dispose() => _metrics.Dispose();

    [Fact]
    public async Task A_change_returns_its_record_and_is_audited()
    {
        AdminResult<TextLine> result = await DeleteAsync(OperatorRight.Operate, (call, request) =>
        {
            call.Note = "2 buckets";
            return Task.FromResult<AdminResult<TextLine>>(new TextLine($"{request.Id} removed"));
        });

        result.Value.ShouldBe(new TextLine("ann removed"));
        _log.Texts.ShouldBe(["eve at 127.0.0.1: DELETE /users/ann?bucketsTo=bob answered 200: 2 buckets"]);
    }

    [Fact]
    public async Task Too_small_a_right_does_not_reach_the_handler()
    {
        AdminResult<TextLine> result = await DeleteAsync(OperatorRight.Read, (_, _) => throw new IOException("ran"));

        result.Error.ShouldBe(new AdminError(AdminStatus.Denied, "'eve' may not do ambry:DeleteUser"));
    }

    [Fact]
    public async Task An_operation_ends_at_its_timeout()
    {
        var never = new TaskCompletionSource<AdminResult<TextLine>>();
        var running = DeleteAsync(OperatorRight.Operate, (call, _) => never.Task.WaitAsync(call.Token));

        _time.Advance(AccountApi.Delete.Timeout);

        (await running).Status.ShouldBe(AdminStatus.TimedOut);
        _log.Texts.ShouldHaveSingleItem().ShouldEndWith("answered 504");
    }

    [Fact]
    public async Task An_unavailable_store_is_named_and_a_bug_is_only_logged()
    {
        (await DeleteAsync(OperatorRight.Operate, (_, _) => throw new IOException("no leader"))).Error
            .ShouldBe(AdminError.Unavailable("no leader"));
        _log.Errors.ShouldBeEmpty();
        _log.Texts.ShouldContain("DELETE /users/{id} is unavailable: no leader");

        (await DeleteAsync(OperatorRight.Operate, (_, _) => throw new InvalidOperationException("inner"))).Error
            .ShouldBe(new AdminError(AdminStatus.Failed, "failed; see the log"));
        _log.Errors.ShouldBe(["DELETE /users/{id} failed."]);
    }

    [Fact]
    public async Task A_download_that_breaks_off_is_not_audited_as_complete()
    {
        var handler = AdminHandler.Immediate(BackupApi.Stream, (_, _) => Download.Of(new byte[1]));

        await Create([handler]).RunAsync(BackupApi.Stream, new BrokenExchange(), AdminAccess.Local, null, default);

        _log.Texts.Last().ShouldEndWith("answered 200, cut off");
    }

    [Fact]
    public async Task A_node_that_is_still_starting_is_unavailable()
    {
        AdminDispatcher dispatcher = Create(AdminHandler.FindAll());
        Principal caller = AdminAccess.Local;

        AdminResult[] results =
        [
            await dispatcher.CallAsync(AccountApi.List, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(AccessKeyApi.List, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(QuotaApi.GetUsage, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(SessionApi.RevokeAll, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(KmsApi.List, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(BackupApi.Take, new NoRequest(), caller, null, default),
            await dispatcher.CallAsync(ReplicaApi.ListRequests, new NoRequest(), caller, null, default),
        ];

        results.ShouldAllBe(result => result.Error == AdminError.Unavailable("starting"));
    }

    [Theory]
    [InlineData(true, AdminStatus.Unavailable)]
    [InlineData(false, AdminStatus.NotFound)]
    public async Task A_store_that_has_not_answered_is_unavailable_and_a_missing_role_is_not_found(
        bool hasRole, AdminStatus status)
    {
        var settings = new MetadataSettings(hasRole ? MetadataPlace.Client : MetadataPlace.None, [], 1, 0, 0, default);
        var setup = new ProcessMetadataSetup(null, default, NeedsStore: true, null!, _time, _log, null);
        var node = new WaitingNode(new ProcessMetadata(settings, setup));
        AdminDispatcher dispatcher = Create(AdminHandler.FindAll(), node);

        AdminResult[] results =
        [
            await dispatcher.CallAsync(AccountApi.List, new NoRequest(), AdminAccess.Local, null, default),
            await dispatcher.CallAsync(KmsApi.List, new NoRequest(), AdminAccess.Local, null, default),
            await dispatcher.CallAsync(BackupApi.Take, new NoRequest(), AdminAccess.Local, null, default),
            await dispatcher.CallAsync(MetadataApi.Balance, new NoRequest(), AdminAccess.Local, null, default),
        ];

        results.Select(result => result.Status).ShouldBe([status, status, status, status]);
    }

    private AdminDispatcher Create(IEnumerable<AdminHandler> handlers, INodeComponents? node = null) =>
        new(handlers, new ProcessView(new ReadinessState(), _metrics, _time) { Opened = node }, _log);

    private Task<AdminResult<TextLine>> DeleteAsync(
        OperatorRight right, Func<AdminContext, DeleteAccountRequest, Task<AdminResult<TextLine>>> handler) =>
        Create([AdminHandler.Of(AccountApi.Delete, handler)]).CallAsync(
            AccountApi.Delete,
            new DeleteAccountRequest("ann", "bob"),
            AdminAccess.ToOperator("eve", right),
            IPAddress.Loopback,
            default);

    /// <summary>A response that fails after its first byte.</summary>
    private sealed class BrokenExchange : IAdminExchange
    {
        public string Request => "GET /mapping/backup";

        public Task<object> ReadAsync(CancellationToken token) => Task.FromResult<object>(new NoRequest());

        public Task WriteAsync(AdminResult result, CancellationToken token) => throw new IOException("a shard failed");

        public Task<bool> TryFailAsync(AdminError error) => Task.FromResult(false);
    }
}
