namespace Ambry.Faults.Local;

/// <summary>How a process is configured to use the cluster secret.</summary>
internal enum SecretUse
{
    None,
    Optional,
    Required,
}
