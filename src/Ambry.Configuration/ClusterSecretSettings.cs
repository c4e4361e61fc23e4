namespace Ambry.Configuration;

/// <summary>The source of the secret that authenticates a process to other nodes. Immutable.</summary>
/// <param name="Text">From the environment; takes precedence over the file.</param>
/// <param name="File">Null only when the text is set.</param>
/// <param name="IsRequired">Whether peers without the secret are rejected.</param>
internal sealed record ClusterSecretSettings(string? Text, string? File, bool IsRequired)
{
    public const string Variable = "AMBRY_CLUSTER_SECRET";
}
