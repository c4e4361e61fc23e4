using System.Globalization;
using Ambry.Identity.External;

namespace Ambry.Identity.Iam.Entities;

/// <summary>
/// A user of an OIDC provider or a directory, in the root account. Its sessions and service accounts name it by id. An
/// earlier release cannot read this kind, and so refuses them. The IAM API neither lists nor changes it. Release 0.4.0
/// refuses an entity with a new field, so tags hold the facts that were added since.
/// </summary>
internal sealed record ExternalUser : IamIdentity
{
    /// <summary>How long a suspended person's keys are kept.</summary>
    internal static readonly TimeSpan SuspensionLife = TimeSpan.FromDays(30);

    private const string EntryTag = "entry";
    private const string AbsenceTag = "absence";
    private const string AbsentSinceTag = "absentSince";
    private const string OverageTag = "overage";

    public required ExternalIdentity Identity { get; init; }

    /// <summary>When the provider stated the identity. An earlier statement never replaces it.</summary>
    public required DateTimeOffset StatedAt { get; init; }

    /// <summary>The last sign-in, or up to an hour earlier.</summary>
    public required DateTimeOffset SignedInAt { get; init; }

    /// <summary>Counts the changes, so that a gateway notices a session that is newer than its copy.</summary>
    public long Revision { get; init; }

    internal override EntityKind Kind => EntityKind.External;

    /// <summary>The lasting id of the directory's entry, as TYPE:VALUE; null until one was read.</summary>
    internal string? EntryId => TagOf(EntryTag);

    /// <summary>Null unless the person is suspended.</summary>
    internal DateTimeOffset? AbsentSince => TagOf(AbsentSinceTag) is { } text
        ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)
        : null;

    internal Absence? Absence => Enum.TryParse(TagOf(AbsenceTag), out Absence why) ? why : null;

    /// <summary>When a check deletes a person who is still absent. It is null while the absence is uncertain.</summary>
    internal DateTimeOffset? DeletedAt => IsCertain(Absence) ? AbsentSince + SuspensionLife : null;

    /// <summary>Whether the newest token had too many groups to name them.</summary>
    internal bool HasOverage => TagOf(OverageTag) is not null;

    /// <summary>Whether an entry with these ids is certainly somebody else's.</summary>
    internal bool IsOtherEntry(IReadOnlyList<string> ids) =>
        EntryId is { } own && !ids.Contains(own) && ids.Any(id => id.Split(':')[0] == own.Split(':')[0]);

    /// <summary>Whether the entry at this user's DN counts as the user. A suspended one needs proof.</summary>
    internal bool MayBeEntry(IReadOnlyList<string> ids) =>
        AbsentSince is null ? !IsOtherEntry(ids) : ids.Contains(EntryId);

    /// <summary>Keeps a known id.</summary>
    internal ExternalUser WithEntry(IReadOnlyList<string> ids) =>
        EntryId is null && ids is [var first, ..] ? With(EntryTag, first) : this;

    internal ExternalUser WithoutEntry() => With(EntryTag, null);

    /// <summary>Keeps the start of a suspension, unless the absence becomes certain only now.</summary>
    internal ExternalUser WithAbsence(Absence why, DateTimeOffset since)
    {
        DateTimeOffset start = IsCertain(why) && !IsCertain(Absence) ? since : AbsentSince ?? since;
        return With(AbsenceTag, $"{why}").With(AbsentSinceTag, $"{start.UtcDateTime:O}");
    }

    internal ExternalUser WithoutAbsence() => With(AbsenceTag, null).With(AbsentSinceTag, null);

    internal ExternalUser WithOverage(bool hasOne) => With(OverageTag, hasOne ? "true" : null);

    private static bool IsCertain(Absence? why) =>
        why is External.Absence.Gone or External.Absence.Disabled or External.Absence.Replaced;

    private string? TagOf(string key) => Tags.Count == 0 ? null : Tags.FirstOrDefault(tag => tag.Key == key)?.Value;

    private ExternalUser With(string key, string? value) => TagOf(key) == value ? this : this with
    {
        Tags = [.. Tags.Where(tag => tag.Key != key), .. value is null ? [] : (IamTag[])[new(key, value)]],
    };
}
