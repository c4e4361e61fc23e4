using Ambry.Access;

namespace Ambry.Admin;

/// <summary>One run of an operation, as its handler sees it. Not thread safe.</summary>
/// <param name="Caller">Already authorized for the operation.</param>
/// <param name="Token">Cancelled when the caller leaves or the operation times out.</param>
internal sealed record AdminContext(Principal Caller, ProcessView Process, CancellationToken Token)
{
    /// <summary>Extra detail for the audit line; never a secret.</summary>
    public string? Note { get; set; }

    /// <summary>Whether the response failed after its first byte.</summary>
    public bool IsCutOff { get; set; }

    /// <inheritdoc cref="Identity.Iam.AccessFollower.ApplyOwnAsync"/>
    public ValueTask ApplyAccessAsync(IReadOnlyList<string> names) =>
        Process.Node.Access?.ApplyOwnAsync(names, Token) ?? default;
}
