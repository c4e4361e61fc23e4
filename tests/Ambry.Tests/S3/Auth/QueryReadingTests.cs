using Ambry.S3.Auth;
using Ambry.S3.Requests;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

/// <summary>Random queries of awkward pieces. A failure prints the query.</summary>
public sealed class QueryReadingTests
{
    private static readonly string[] Names =
    [
        "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature",
        "x-amz-algorithm", "X-AMZ-SIGNATURE", "X-Amz-Signaturm", "X%2DAmz-Date", "X-Amz-Security-Token", "x-amz-acl",
        "AWSAccessKeyId", "Signature", "Expires", "a", "a-", "a%3D", "",
    ];

    private static readonly string[] Values = ["", "=", "=1", "=a+b", "=a%2Bb", "=a%2fb+%C3%A4", "=x=y", "=~%7E/"];

    [Fact]
    public void A_parsed_query_gives_the_signature_parameters_of_the_raw_one()
    {
        foreach (string query in Queries(piecesMax: 8))
        {
            var raw = new AuthParameters(new S3Request("GET", $"/?{query}", "host", new S3Headers()));
            var parsed = S3Query.Parse(query);

            Describe(new AuthParameters(parsed)).ShouldBe(Describe(raw), query);
            AuthParameters.KindOf(parsed).IsPresigned.ShouldBe(raw.IsPresigned, query);
        }

        static string?[] Describe(AuthParameters found) =>
            [found.RepeatedName, $"{found.IsPresigned} {found.IsOldSigned}", .. Names.Select(name => found[name])];
    }

    [Fact]
    public void The_canonical_query_is_encoded_and_sorted_by_name_and_then_by_value()
    {
        foreach (string query in Queries(piecesMax: 24))
        {
            IEnumerable<string> expected = S3Query.Parse(query).Parameters
                .Where(parameter => !parameter.RawName.Equals("X-Amz-Signature", StringComparison.OrdinalIgnoreCase))
                .Select(found => (Name: Uri.EscapeDataString(found.Name), Value: Uri.EscapeDataString(found.Value)))
                .OrderBy(pair => pair.Name, StringComparer.Ordinal)
                .ThenBy(pair => pair.Value, StringComparer.Ordinal)
                .Select(pair => $"{pair.Name}={pair.Value}");
            using var text = new PooledText(16);
            text.Write("GET\n");

            CanonicalUri.WriteQuery(text, query);

            text.ToString().ShouldBe($"GET\n{string.Join('&', expected)}", query);
        }
    }

    private static IEnumerable<string> Queries(int piecesMax)
    {
        var random = new Random(22);
        for (int i = 0; i < 2000; i++)
        {
            int count = random.Next(piecesMax + 1);
            yield return string.Join('&', random.GetItems(Names, count).Zip(random.GetItems(Values, count), Join));
        }

        static string Join(string name, string value) => name + value;
    }
}
