namespace Ambry.Identity.Iam.Entities;

/// <summary>An OpenID Connect provider. Its name is the URL without the scheme, as in its ARN.</summary>
internal sealed record OidcProvider : IamEntity
{
    /// <summary>The issuer, as it was given.</summary>
    public required string Url { get; init; }

    public IReadOnlyList<string> ClientIds { get; init; } = [];

    public IReadOnlyList<string> Thumbprints { get; init; } = [];

    internal override EntityKind Kind => EntityKind.Provider;

    public static string NameOf(string url) => url.Split("://", 2)[^1];
}
