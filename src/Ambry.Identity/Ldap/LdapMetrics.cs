using System.Diagnostics.Metrics;

namespace Ambry.Identity.Ldap;

/// <summary>The instruments of the directory. Thread safe.</summary>
internal sealed class LdapMetrics(Meter meter)
{
    public const string MeterName = "Ambry.Ldap";

    private readonly Counter<long> _signIns = meter.CreateCounter<long>(
        "ambry.ldap.sign_ins", "{attempt}", "Sign-ins by LDAP: accepted, refused, limited or failed.");

    private readonly Counter<long> _checks = meter.CreateCounter<long>(
        "ambry.ldap.checks",
        "{person}",
        "Checks of people against the directory: confirmed, removed (suspended), resumed, deleted or failed.");

    public void CountSignIn(string result) => _signIns.Add(1, new KeyValuePair<string, object?>("result", result));

    public void CountChecks(string result, int count) =>
        _checks.Add(count, new KeyValuePair<string, object?>("result", result));
}
