using Ambry.Identity.External;

namespace Ambry.Identity.Ldap;

/// <summary>The directory's answer about a known person.</summary>
internal abstract record LdapReview
{
    /// <param name="HidesExpiry">See <see cref="LdapEntry.HidesExpiry"/>.</param>
    public sealed record Present(ExternalIdentity Stated, bool HidesExpiry) : LdapReview;

    /// <param name="EntryIds">Those of the person's disabled entry.</param>
    public sealed record Absent(Absence Why, IReadOnlyList<string> EntryIds) : LdapReview;
}

/// <summary>A person's groups cannot be listed completely. One of the rest may have a Deny.</summary>
internal sealed class TooManyGroupsException(string message) : Exception(message);
