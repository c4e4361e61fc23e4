using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store;
using Ambry.Store.Index;
using Ambry.Store.Records;
using Shouldly;
using Xunit;
using static Ambry.Tests.Store.StoreKit;

namespace Ambry.Tests.Store;

public class LifetimeRulesTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const long Now = 1_800_000_000_000;

    private const StoreRecordKind P = StoreRecordKind.Put;
    private const StoreRecordKind D = StoreRecordKind.Delete;
    private const StoreRecordKind T = StoreRecordKind.TtlUpdate;
    private const StoreRecordKind U = StoreRecordKind.Undelete;

    private static readonly TimeSpan Buffer = TimeSpan.FromDays(1);
    private static readonly TimeSpan Retention = TimeSpan.FromDays(7);

    [Fact]
    public void The_newest_record_says_whether_a_blob_is_deleted_and_the_newest_other_when_it_expires()
    {
        BlobState.Of([]).ShouldBeNull();
        var entries = new[]
        {
            Entry(StoreRecordKind.Delete, lsn: 4, life: 1),
            Entry(StoreRecordKind.TtlUpdate, lsn: 3, life: 1, expires: Now + Day),
            Entry(StoreRecordKind.Undelete, lsn: 2, life: 1, expires: Now),
            Entry(StoreRecordKind.Put, lsn: 1, expires: Now),
        };
        BlobState state = BlobState.Of(entries).ShouldNotBeNull();
        state.IsDeleted.ShouldBeTrue();
        state.LifeVersion.ShouldBe((ushort)1);
        state.ExpiresAtMillis.ShouldBe(Now + Day);
        state.Put.ShouldBe(entries[3]);
        BlobState.Of([entries[0]])!.Value.ShouldSatisfyAllConditions(
            tombstone => tombstone.Put.ShouldBeNull(), tombstone => tombstone.ExpiresAtMillis.ShouldBeNull());
        BlobState.Of(entries[1..])!.Value.IsDeleted.ShouldBeFalse();
    }

    [Theory]
    [InlineData(StoreRecordKind.Put, 30, 40, PeerError.None)]
    [InlineData(StoreRecordKind.Put, 30, null, PeerError.None)]
    [InlineData(StoreRecordKind.TtlUpdate, 30, 40, PeerError.None)]
    [InlineData(StoreRecordKind.Undelete, 30, 40, PeerError.None)]
    [InlineData(StoreRecordKind.Put, 30, 30, PeerError.AlreadyUpdated)]
    [InlineData(StoreRecordKind.Put, 30, 29, PeerError.TtlUpdateRefused)]
    [InlineData(StoreRecordKind.Put, 24, 40, PeerError.None)]
    [InlineData(StoreRecordKind.Put, 23, 40, PeerError.TtlUpdateRefused)]
    [InlineData(StoreRecordKind.Put, 23, null, PeerError.TtlUpdateRefused)]
    [InlineData(StoreRecordKind.Put, 0, 40, PeerError.Expired)]
    [InlineData(StoreRecordKind.Put, null, 40, PeerError.AlreadyUpdated)]
    [InlineData(StoreRecordKind.TtlUpdate, null, null, PeerError.AlreadyUpdated)]
    [InlineData(StoreRecordKind.Delete, null, null, PeerError.Deleted)]
    public void A_client_may_only_let_a_blob_live_longer_and_early_enough(
        StoreRecordKind newest, int? expiresInHours, int? wantedInHours, PeerError expected) =>
        LifetimeRules.CheckTtlUpdate(Entry(newest, expires: In(expiresInHours)), In(wantedInHours), Now, Buffer)
            .ShouldBe(expected);

    [Theory]
    [InlineData(0, null, PeerError.None)]
    [InlineData(7 * 24, null, PeerError.None)]
    [InlineData((7 * 24) + 1, null, PeerError.UndeleteRefused)]
    [InlineData(1, 0, PeerError.Expired)]
    [InlineData(1, 1, PeerError.None)]
    [InlineData((7 * 24) + 1, 0, PeerError.UndeleteRefused)]
    public void A_client_may_undelete_within_the_retention(
        int deletedHoursAgo, int? expiresInHours, PeerError expected)
    {
        IndexEntry put = Entry(StoreRecordKind.Put, expires: In(expiresInHours));
        IndexEntry delete = Entry(StoreRecordKind.Delete, lsn: 2, time: Now - (deletedHoursAgo * Hour));
        LifetimeRules.CheckUndelete(StateOf(delete, put), Now, Retention).ShouldBe(expected);
    }

    [Fact]
    public void Only_a_deleted_blob_whose_content_is_there_can_be_undeleted()
    {
        IndexEntry put = Entry(StoreRecordKind.Put);
        IndexEntry delete = Entry(StoreRecordKind.Delete, lsn: 2, time: Now);
        Check(put).ShouldBe(PeerError.NotDeleted);
        Check(Entry(StoreRecordKind.TtlUpdate, lsn: 2, expires: Now), put).ShouldBe(PeerError.Expired);
        Check(delete).ShouldBe(PeerError.NotFound);
        Check(delete with { LifeVersion = ushort.MaxValue }, put).ShouldBe(PeerError.UndeleteRefused);

        static PeerError Check(params IndexEntry[] entries) =>
            LifetimeRules.CheckUndelete(StateOf(entries), Now, Retention);
    }

    [Fact]
    public void Content_that_compaction_may_drop_is_not_relied_on()
    {
        IndexEntry put = Entry(StoreRecordKind.Put);
        Has(put).ShouldBeTrue();
        Has(Entry(StoreRecordKind.Delete, lsn: 2, time: Now - (7 * Day)), put).ShouldBeTrue();
        Has(Entry(StoreRecordKind.Delete, lsn: 2, time: Now - (7 * Day) - 1), put).ShouldBeFalse();
        Has(put with { ExpiresAtMillis = Now - Day + 1 }).ShouldBeTrue();
        Has(put with { ExpiresAtMillis = Now - Day }).ShouldBeFalse();
        Has(Entry(StoreRecordKind.Delete, lsn: 2, time: Now), put with { ExpiresAtMillis = Now - Day }).ShouldBeFalse();
        Has(Entry(StoreRecordKind.Delete, lsn: 2, time: Now)).ShouldBeFalse();

        static bool Has(params IndexEntry[] entries) => LifetimeRules.HasContent(StateOf(entries), Now, Retention);
    }

    // Here: what this replica has, as kind and life version; null for nothing. An expiry of 30 hours, or none.
    [Theory]
    [InlineData(null, 0, D, 0, null, PeerError.None, D)]
    [InlineData(null, 0, P, 0, null, PeerError.NotFound, null)]
    [InlineData(null, 0, T, 0, null, PeerError.NotFound, null)]
    [InlineData(null, 0, U, 1, null, PeerError.NotFound, null)]
    [InlineData(P, 0, P, 0, 30, PeerError.AlreadyUpdated, null)]
    [InlineData(P, 0, P, 0, 40, PeerError.None, T)]
    [InlineData(P, 0, T, 0, 40, PeerError.None, T)]
    [InlineData(P, 0, T, 0, 20, PeerError.AlreadyUpdated, null)]
    [InlineData(P, 0, T, 1, 20, PeerError.None, T)]
    [InlineData(P, 0, U, 2, 30, PeerError.None, U)]
    [InlineData(P, 0, P, 1, 30, PeerError.None, U)]
    [InlineData(P, 0, D, 0, null, PeerError.None, D)]
    [InlineData(P, 1, D, 0, null, PeerError.LifeVersionConflict, null)]
    [InlineData(U, 1, P, 0, 30, PeerError.LifeVersionConflict, null)]
    [InlineData(U, 1, P, 0, 40, PeerError.None, T)]
    [InlineData(U, 1, D, 0, 40, PeerError.None, T)]
    [InlineData(U, 1, U, 1, 30, PeerError.AlreadyUpdated, null)]
    [InlineData(U, 1, U, 1, 40, PeerError.None, T)]
    [InlineData(D, 0, P, 0, 30, PeerError.Deleted, null)]
    [InlineData(D, 0, T, 0, 20, PeerError.Deleted, null)]
    [InlineData(D, 0, P, 0, 40, PeerError.None, D)]
    [InlineData(D, 0, T, 0, 40, PeerError.None, D)]
    [InlineData(D, 0, D, 0, 20, PeerError.Deleted, null)]
    [InlineData(D, 0, D, 0, 40, PeerError.None, D)]
    [InlineData(D, 0, D, 0, null, PeerError.Deleted, null)]
    [InlineData(D, 0, D, 1, null, PeerError.None, D)]
    [InlineData(D, 0, U, 1, 30, PeerError.None, U)]
    [InlineData(D, 0, T, 1, 30, PeerError.None, T)]
    [InlineData(D, 1, U, 1, 30, PeerError.Deleted, null)]
    [InlineData(D, 1, U, 1, 40, PeerError.None, D)]
    [InlineData(D, 1, U, 0, 30, PeerError.LifeVersionConflict, null)]
    [InlineData(D, 1, U, 0, 40, PeerError.None, D)]
    public void What_another_replica_has_is_taken_as_far_as_it_is_newer(
        StoreRecordKind? here,
        ushort hereLife,
        StoreRecordKind there,
        ushort thereLife,
        int? thereHours,
        PeerError error,
        StoreRecordKind? written)
    {
        IndexEntry[] entries = here switch
        {
            null => [],
            StoreRecordKind.Delete =>
            [
                Entry(StoreRecordKind.Delete, lsn: 2, life: hereLife), Entry(StoreRecordKind.Put, expires: In(30)),
            ],
            { } kind => [Entry(kind, life: hereLife, expires: In(30))],
        };
        var record = new StoreEntry(9, Id(1), there, thereLife, Start, UnixMillis.ToTimeOrNull(In(thereHours)), 0, 0);
        MergeDecision verdict = LifetimeRules.Merge(BlobState.Of(entries), hasContent: true, record);
        verdict.Error.ShouldBe(error);
        verdict.Kind.ShouldBe(written ?? default);
        if (error == PeerError.None && written != StoreRecordKind.Delete)
        {
            long later = In(Math.Max(30, thereHours!.Value));
            verdict.ExpiresAtMillis.ShouldBe(later, "no replica forgets the later expiry");
        }
    }

    [Theory]
    [InlineData(40)]
    [InlineData(null)]
    public void A_later_expiry_is_kept_beside_the_tombstone_which_keeps_its_time(int? thereHours)
    {
        BlobState here = StateOf(
            Entry(D, lsn: 2, time: Now - Hour), Entry(P, expires: In(30)));
        DateTimeOffset? expiresAt = UnixMillis.ToTimeOrNull(In(thereHours));
        var update = new StoreEntry(9, Id(1), T, 0, UnixMillis.ToTime(Now), expiresAt, 0, 0);
        MergeDecision verdict = LifetimeRules.Merge(here, hasContent: true, update);
        verdict.Kind.ShouldBe(D);
        verdict.DeletedAtMillis.ShouldBe(Now - Hour, "the retention counts from the deletion");

        IndexEntry again = Entry(D, lsn: 3, time: Now - Hour, expires: verdict.ExpiresAtMillis);
        BlobState after = StateOf(again, here.Newest, here.Put!.Value);
        after.IsDeleted.ShouldBeTrue();
        after.ExpiresAtMillis.ShouldBe(In(thereHours));
        LifetimeRules.Merge(after, hasContent: true, update).Error.ShouldBe(PeerError.Deleted, "it is known now");
        LifetimeRules.Merge(after, hasContent: true, again.ToStoreEntry()).Error.ShouldBe(PeerError.Deleted);
        LifetimeRules.Merge(here, hasContent: true, again.ToStoreEntry()).ShouldBe(verdict, "it travels on");
        LifetimeRules.Merge(here, hasContent: false, update).Error.ShouldBe(PeerError.Deleted);
    }

    [Fact]
    public void A_deletion_of_a_later_life_carries_on_what_the_tombstone_below_it_said()
    {
        BlobState here = StateOf(
            Entry(D, lsn: 3, expires: TombstoneExpiry.Encode(In(50))), Entry(D, lsn: 2), Entry(P, expires: In(30)));
        var later = new StoreEntry(9, Id(1), D, 2, UnixMillis.ToTime(Now), null, 0, 0);
        MergeDecision verdict = LifetimeRules.Merge(here, hasContent: true, later);
        TombstoneExpiry.Decode(verdict.ExpiresAtMillis).ShouldBe(In(50));
        verdict.DeletedAtMillis.ShouldBeNull();
    }

    [Fact]
    public void A_record_that_brings_nothing_new_never_asks_for_the_content()
    {
        BlobState expired = StateOf(Entry(StoreRecordKind.Put, expires: Now - (9 * Day)));
        var same = new StoreEntry(1, Id(1), StoreRecordKind.Put, 0, Start, UnixMillis.ToTime(Now - (9 * Day)), 0, 0);
        LifetimeRules.Merge(expired, hasContent: false, same).Error.ShouldBe(PeerError.AlreadyUpdated);
        LifetimeRules.Merge(expired, hasContent: false, same with { ExpiresAt = null }).Error
            .ShouldBe(PeerError.NotFound);
    }

    [Fact]
    public void A_blob_put_again_over_a_tombstone_takes_no_expiry_from_it()
    {
        LifetimeRules.Later(null, 5).ShouldBe(5);
        LifetimeRules.Later(7, 5).ShouldBe(7);
        LifetimeRules.Later(5, UnixMillis.Never).ShouldBe(UnixMillis.Never);
        LifetimeRules.Later(UnixMillis.Never, 5).ShouldBe(UnixMillis.Never);
    }

    private static long In(int? hours) => hours is { } given ? Now + (given * Hour) : UnixMillis.Never;

    private static BlobState StateOf(params IndexEntry[] entries) => BlobState.Of(entries).ShouldNotBeNull();

    private static IndexEntry Entry(
        StoreRecordKind kind,
        long lsn = 1,
        ushort life = 0,
        long time = Now - Day,
        long expires = UnixMillis.Never) =>
        new(Id(1), kind, life, new LogPosition(0, 64), lsn, time, expires, 10, 1);
}
