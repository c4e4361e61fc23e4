using System.DirectoryServices.Protocols;
using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using Ambry.Network;

namespace Ambry.Identity.Ldap;

/// <summary>
/// Runs work on a new connection to the directory. On Linux the library neither takes a certificate check nor limits
/// the time of a bind, so this class connects and the library talks through a tunnel; see ADR 0111. Thread safe.
/// </summary>
/// <param name="readPassword">Returns the lookup account's present password.</param>
internal sealed class LdapClient(
    LdapOptions options,
    OutboundNetwork network,
    Func<CancellationToken, Task<string?>> readPassword,
    TimeProvider time)
{
    /// <summary>The library holds a whole answer in memory.</summary>
    private const int ConnectionBytesMax = 16 << 20;

    private const int StartTlsBytesMax = 4096;

    /// <summary>The index of the server that answered last.</summary>
    private volatile int _preferred;

    /// <summary>Takes the next server if one fails before the work begins. The work gets a thread of its own.</summary>
    /// <exception cref="IOException">The directory gives no complete answer.</exception>
    public async Task<T> RunAsync<T>(Func<LdapLookup, T> work, CancellationToken token)
    {
        string? password = options.Fault is null ? await readPassword(token) : throw new IOException(options.Fault);
        List<string> faults = [];
        List<(string Host, int Port)> servers = await ListServersAsync(faults, token);
        bool hasBegun = false;
        for (int tried = 0, first = _preferred; tried < servers.Count && !hasBegun; tried++)
        {
            int at = (first + tried) % servers.Count;
            (string host, int port) = servers[at];
            using var limit = new CancellationTokenSource(options.Timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
            try
            {
                await using Stream plain = await ConfiguredServers.ConnectAsync(host, port, either.Token);
                await using SslStream? secure = options.Transport == LdapTransport.Plain ? null : new(plain);
                if (secure is not null)
                {
                    await SecureAsync(plain, secure, host, either.Token);
                }

                await using var tunnel = new LoopbackTunnel(secure ?? plain, ConnectionBytesMax, either.Token);
                return await Task.Factory.StartNew(
                    () => Run(tunnel.Port, limit, at), token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }
            catch (Exception fault) when (Explain(fault) is { } cause)
            {
                token.ThrowIfCancellationRequested();
                _preferred = at + 1;
                faults.Add($"{host}:{port}: {(limit.IsCancellationRequested ? "no answer in time" : cause)}");
            }
        }

        throw new IOException(string.Join("; ", faults));

        T Run(int port, CancellationTokenSource limit, int at)
        {
            using var link = new LdapLink(port, () => limit.CancelAfter(options.Timeout));
            var lookup = new LdapLookup(link, options, password, time.GetUtcNow());
            lookup.BindLookupAccount();
            (hasBegun, _preferred) = (true, at);
            return work(lookup);
        }
    }

    private static string? Explain(Exception fault) => fault switch
    {
        TypeInitializationException or DllNotFoundException => "this machine lacks OpenLDAP's library libldap",
        AuthenticationException => fault.GetBaseException().Message.TrimEnd('.'),
        IOException or AsnContentException or DirectoryException or InvalidDataException
            or OperationCanceledException => fault.Message.TrimEnd('.'),
        _ => null,
    };

    /// <summary>RFC 4511, 4.14. Bytes after the response are dropped, so none of them counts as encrypted.</summary>
    private static async Task RequestTlsAsync(Stream plain, CancellationToken token)
    {
        var request = new AsnWriter(AsnEncodingRules.BER);
        using (request.PushSequence())
        {
            request.WriteInteger(1);
            using (request.PushSequence(new Asn1Tag(TagClass.Application, 23)))
            {
                request.WriteOctetString("1.3.6.1.4.1.1466.20037"u8, new Asn1Tag(TagClass.ContextSpecific, 0));
            }
        }

        await plain.WriteAsync(request.Encode(), token);
        (byte[] bytes, int end) = (new byte[StartTlsBytesMax], 0);
        while (!AsnDecoder.TryReadEncodedValue(bytes.AsSpan(0, end), AsnEncodingRules.BER, out _, out _, out _, out _))
        {
            int count = end < bytes.Length ? await plain.ReadAsync(bytes.AsMemory(end), token) : 0;
            end += count > 0 ? count : throw new IOException("the server does not answer StartTLS");
        }

        AsnReader response = new AsnReader(bytes, AsnEncodingRules.BER).ReadSequence();
        response.ReadEncodedValue();
        if (response.ReadSequence(new Asn1Tag(TagClass.Application, 24)).ReadEnumeratedBytes().Span is not [0])
        {
            throw new IOException("the server refuses StartTLS");
        }
    }

    private async Task SecureAsync(Stream plain, SslStream secure, string host, CancellationToken token)
    {
        if (options.Transport == LdapTransport.StartTls)
        {
            await RequestTlsAsync(plain, token);
        }

        var tls = new SslClientAuthenticationOptions { TargetHost = host };
        if (options.SkipsVerification)
        {
            tls.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        }

        await secure.AuthenticateAsClientAsync(network.AddTrust(tls), token);
    }

    private async Task<List<(string Host, int Port)>> ListServersAsync(List<string> faults, CancellationToken token)
    {
        List<(string Host, int Port)> servers = [];
        foreach (string name in options.Servers)
        {
            try
            {
                (string Host, int Port) own = options.TryParseServer(name)!.Value;
                servers.AddRange(options.UsesSrv ? await ServiceRecords.FindAsync(own.Host, token) : [own]);
            }
            catch (IOException fault)
            {
                faults.Add($"{name}: {fault.Message}");
            }
        }

        return servers;
    }
}
