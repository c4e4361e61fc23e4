using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>Finds principals without their credentials, to validate policies and to explain decisions.</summary>
public interface IPrincipalDirectory
{
    /// <summary>Returns null for an unknown name, and a session without session policies for a role.</summary>
    /// <param name="name">An ARN, an account's number, name or id, "account/user", or an access key.</param>
    Principal? FindPrincipal(string name) => null;

    /// <summary>Returns null unless the name is of an identity or access key that cannot authenticate.</summary>
    /// <returns>Its ARN or name, and the clause that follows "denied".</returns>
    (string Principal, string Cause)? FindRefused(string name, DateTimeOffset now) => null;

    /// <summary>Returns null for an unknown role.</summary>
    Policy? FindTrustPolicy(string roleArn) => null;

    /// <summary>Enumerates the ARNs of all accounts, each followed by its users and roles, in a stable order.</summary>
    IEnumerable<string> ListPrincipals() => [];
}
