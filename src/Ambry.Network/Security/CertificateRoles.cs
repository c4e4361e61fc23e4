using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Reads the owner's cluster roles from a certificate. Pure.</summary>
internal static class CertificateRoles
{
    private const string AlternativeNames = "2.5.29.17";

    /// <summary>uniformResourceIdentifier of a GeneralName, RFC 5280, 4.2.1.6.</summary>
    private static readonly Asn1Tag Uri = new(TagClass.ContextSpecific, 6);

    /// <summary>Returns null if the certificate names no roles, and None if it cannot be parsed.</summary>
    public static PeerRoles? Of(X509Certificate2 certificate)
    {
        try
        {
            return PeerRoleNames.FromUris(certificate.Extensions
                .Where(extension => extension.Oid?.Value == AlternativeNames)
                .SelectMany(extension => UrisOf(extension.RawData)));
        }
        catch (AsnContentException)
        {
            return PeerRoles.None;
        }
    }

    private static List<string> UrisOf(byte[] alternativeNames)
    {
        var uris = new List<string>();
        AsnReader names = new AsnReader(alternativeNames, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag().HasSameClassAndValue(Uri))
            {
                uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, Uri));
            }
            else
            {
                names.ReadEncodedValue();
            }
        }

        return uris;
    }
}
