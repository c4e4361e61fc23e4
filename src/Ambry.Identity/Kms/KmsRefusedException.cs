namespace Ambry.Identity.Kms;

/// <summary>A change of master keys is not possible as asked. The message is for the operator.</summary>
internal sealed class KmsRefusedException(string message) : Exception(message);
