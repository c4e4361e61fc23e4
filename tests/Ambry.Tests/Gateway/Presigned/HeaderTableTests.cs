using System.Text.RegularExpressions;
using Ambry.Gateway;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>Keeps <see cref="HeaderTable"/> complete: code that names a new header fails here.</summary>
public sealed partial class HeaderTableTests
{
    private static readonly CodeUse[] Uses =
        [.. CompiledCode.UsesOf(typeof(S3Gateway).Assembly), .. CompiledCode.UsesOf(typeof(S3Headers).Assembly)];

    private static readonly HashSet<string> Standard = new(
        typeof(Microsoft.Net.Http.Headers.HeaderNames).GetFields().Select(field => (string)field.GetValue(null)!),
        StringComparer.OrdinalIgnoreCase);

    [Fact]
    public void The_table_has_every_header_that_the_code_names()
    {
        string[] known = [.. HeaderTable.Rows.Select(row => row.Name), .. HeaderTable.Others.SelectMany(o => o.Value)];
        var named = Uses.Where(NamesHeader).ToList();

        named.Select(use => use.Text).ShouldContain("x-amz-write-offset-bytes");
        named.Where(use => !known.Any(name => Means(use.Text!, name)))
            .Select(use => $"{use.Text} in {use.Type.Name}").Distinct()
            .ShouldBeEmpty("add a row to HeaderTable, and the header to EffectiveHeaders unless it begins with x-amz-");
    }

    /// <summary>ASP.NET's headers lack those of a presigned query.</summary>
    [Fact]
    public void Only_the_transport_reads_the_headers_as_they_arrived() =>
        Uses.Where(use => use.Called?.DeclaringType == typeof(HttpRequest)
                && use.Called.Name is "get_Headers" or "get_ContentType")
            .Select(use => use.Type.Name)
            .Distinct()
            .ShouldBeSubsetOf(
            [
                "ClientOrigin", "ConnectionHeader", "Cors", "FormAuthentication", "LocalCaller", "RequestReader",
                "RequestSpans", "S3Call", "S3Gateway", "ServerTiming", "ServiceRequest", "UnreadBody",
                "ForwardingHeaders",
            ]);

    private static bool NamesHeader(CodeUse use) => use.Text is { } text && (use.Called is { } called
        ? (called.DeclaringType == typeof(S3Headers) && called.Name == "get_Item")
            || (called.DeclaringType == typeof(OperationCall) && called.Name == nameof(OperationCall.Header))
        : Standard.Contains(text) || HeaderLike().IsMatch(text));

    /// <summary>A text that ends in a hyphen or a star is the beginning of a name.</summary>
    private static bool Means(string text, string name) => text[^1] is '-' or '*'
        ? name.StartsWith(text.TrimEnd('*'), StringComparison.OrdinalIgnoreCase)
        : name.Equals(text, StringComparison.OrdinalIgnoreCase)
            || name.StartsWith(text + "-customer-", StringComparison.Ordinal);

    [GeneratedRegex(@"^(x|if|content)-[a-z0-9-]*\*?$", RegexOptions.IgnoreCase)]
    private static partial Regex HeaderLike();
}
