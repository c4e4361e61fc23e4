using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class MissedRemovalTests
{
    [Fact]
    public void A_bounded_list_still_names_every_removal()
    {
        string[] keys = ["top", .. Enumerable.Range(0, 200).Select(number => $"folder/{number % 3}/{number}")];
        List<MissedRemoval> all = [];
        foreach (var (at, key) in keys.Index())
        {
            var time = DateTimeOffset.UnixEpoch.AddDays(at);
            var next = new MissedRemoval(new(Encoding.UTF8.GetBytes(key)), time, IsReplaced: at > 0);
            all = MissedRemoval.Decode(new Setting("", 1, MissedRemoval.Encode([.. all, next, next])));
        }

        (all.Count, all.Sum(one => one.Count), all[0].IsReplaced).ShouldBe((32, keys.Length, false));
        keys.ShouldAllBe(key => all.Exists(one => one.Concerns(new(null!, Encoding.UTF8.GetBytes(key), true))));
    }
}
