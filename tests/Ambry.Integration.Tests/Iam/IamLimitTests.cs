using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Integration.Tests.Host;
using Ambry.Integration.Tests.Sessions;
using Ambry.Metadata;
using static Ambry.Integration.Tests.Iam.IamGateway;

namespace Ambry.Integration.Tests.Iam;

/// <summary>The bounds on the memory and the time that one account takes from a gateway.</summary>
public sealed class IamLimitTests : SessionWorld
{
    [Fact]
    public void An_account_stops_growing_at_its_limit_and_a_removal_makes_room()
    {
        var edit = new IamEdit(new IamGateway(new MemorySettings()).Account);
        InlinePolicy[] padded = [new("p", new PolicyDocument(Policy(Reading) + new string(' ', 250_000)))];
        IamUser Put(int number) => edit.Put(NewUser($"u{number}") with { InlinePolicies = padded });

        var fault = Should.Throw<QueryException>(() => Enumerable.Range(0, 300).Select(Put).ToList());

        fault.Error.ShouldBe(QueryErrors.LimitExceeded);
        edit.Account.Bytes.ShouldBeInRange(IamEdit.AccountBytesMax - 251_000, IamEdit.AccountBytesMax);
        edit.Remove(edit.Account.Find<IamUser>("u0")!);
        Put(300);
    }

    [Fact]
    public async Task Waiting_readers_share_one_read_and_waiting_changes_are_bounded()
    {
        var settings = new ObservedSettings(new MemorySettings());
        var gateway = new IamGateway(settings);
        var stuck = new TaskCompletionSource<SettingResult>();
        var reached = new TaskCompletionSource();
        settings.Write = (_, _) =>
        {
            reached.TrySetResult();
            return new ValueTask<SettingResult>(stuck.Task);
        };
        Task first = gateway.ChangeAsync(edit => edit.Put(NewUser("ann")));
        await reached.Task;
        long before = settings.Bytes;
        Task[] reads =
            [.. Enumerable.Range(0, 1000).Select(_ => gateway.Services.Store.ReadAsync("owner", default).AsTask())];
        Task[] changes = [.. Enumerable.Range(0, 256).Select(_ => gateway.ChangeAsync(_ => { }))];

        await Should.ThrowAsync<IOException>(() => gateway.ChangeAsync(_ => { }));
        stuck.SetResult(new SettingResult(MetadataError.NoLeader, 0));

        await Should.ThrowAsync<IOException>(first);
        await Task.WhenAll([.. reads, .. changes]);
        ((settings.Bytes - before) / "iam/head/root/0".Length).ShouldBeLessThanOrEqualTo(changes.Length + 1);
    }

    [Fact]
    public async Task A_simulation_refuses_long_context_values()
    {
        Reply reply = await Gateway.CallAsync(
            Root,
            "iam",
            "SimulateCustomPolicy",
            [
                "ActionNames.member.1=s3:GetObject", "ContextEntries.member.1.ContextKeyName=aws:Referer",
                $"ContextEntries.member.1.ContextKeyValues.member.1={new string('a', 4097)}",
            ]);

        reply.ShouldFail("400 InvalidInput", "at most 4096 characters");
    }
}
