using DnsClient;

namespace Ambry.Identity.Ldap;

/// <summary>Looks up SRV records (RFC 2782) at the system's name servers. Stateless.</summary>
internal static class ServiceRecords
{
    /// <summary>Returns the targets, the preferred one first.</summary>
    /// <exception cref="IOException">The name servers fail, or have no record.</exception>
    public static async Task<(string Host, int Port)[]> FindAsync(string name, CancellationToken token)
    {
        try
        {
            IDnsQueryResponse answer = await new LookupClient().QueryAsync(name, QueryType.SRV, QueryClass.IN, token);
            (string Host, int Port)[] targets =
            [
                .. from one in answer.Answers.SrvRecords()
                   where one.Target.Value != "."
                   orderby one.Priority, one.Weight descending
                   select (one.Target.Value.TrimEnd('.'), (int)one.Port),
            ];
            return targets.Length > 0 ? targets : throw new IOException("the name has no SRV record");
        }
        catch (Exception fault) when (fault is DnsResponseException or ArgumentException or InvalidOperationException)
        {
            throw new IOException(fault.Message, fault);
        }
    }
}
