using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Undo;

/// <summary>The state of a restore job, with the fields of a <see cref="RestorePlan"/>. Buckets go by id.</summary>
internal sealed record RestoreOrder(uint Source, string Prefix, DateTimeOffset StartedAt, string By)
{
    public uint? Target { get; init; }

    public string? TargetPrefix { get; init; }

    public ulong? Id { get; init; }

    public DateTimeOffset? Since { get; init; }

    /// <summary>Whether the job has chosen <see cref="Since"/>, and not the operator.</summary>
    public bool IsSinceImplied { get; init; }

    public DateTimeOffset? Until { get; init; }

    public string? DeletedBy { get; init; }

    public DateTimeOffset? At { get; init; }

    public DateTimeOffset? MarkersSince { get; init; }

    public bool DeletesNewer { get; init; }

    public bool RestoresAcls { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Whether the target was created again from the source.</summary>
    public bool IsOfBucket { get; init; }

    /// <summary>For the job's last line.</summary>
    public string? Note { get; init; }

    public RestoreCursor? Cursor { get; init; }

    public RestorePlan ToPlan(BucketRecord source, BucketRecord? target) =>
        new(new TrashRange(source, Encoding.UTF8.GetBytes(Prefix), IsKey: Id is not null), target, StartedAt)
        {
            Id = Id,
            Since = Since,
            Until = Until,
            By = DeletedBy,
            At = At,
            TargetPrefix = TargetPrefix is null ? null : Encoding.UTF8.GetBytes(TargetPrefix),
            DeletesNewer = DeletesNewer,
            MarkersSince = MarkersSince,
            RestoresAcls = RestoresAcls,
            IsDryRun = IsDryRun,
        };
}
