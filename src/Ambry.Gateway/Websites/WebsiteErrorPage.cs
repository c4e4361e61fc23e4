using System.Net;
using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Microsoft.AspNetCore.WebUtilities;

namespace Ambry.Gateway.Websites;

/// <summary>The HTML page of an error, in AWS's layout.</summary>
internal static class WebsiteErrorPage
{
    public static Task WriteAsync(S3Call call, S3Exception fault)
    {
        var title = $"{fault.Error.Status} {ReasonPhrases.GetReasonPhrase(fault.Error.Status)}";
        var page = $"<html>\n<head><title>{title}</title></head>\n<body>\n<h1>{title}</h1>\n"
            + Describe(fault, [new("RequestId", call.Ids.RequestId), new("HostId", call.Ids.HostId)])
            + (call.Website!.DocumentFault is { } second
                ? "<h3>An Error Occurred While Attempting to Retrieve a Custom Error Document</h3>\n"
                    + Describe(second, [])
                : "")
            + "<hr/>\n</body>\n</html>\n";
        return ResponseDocuments.WriteAsync(
            call, fault.Error.Status, Encoding.UTF8.GetBytes(page), "text/html; charset=utf-8");
    }

    private static string Describe(S3Exception fault, KeyValuePair<string, string>[] ids)
    {
        // The reason for a denial would distinguish a private key from a missing one.
        var isDenial = fault.Error == S3Errors.AccessDenied;
        KeyValuePair<string, string>[] facts =
        [
            new("Code", fault.Error.Code),
            new("Message", isDenial ? fault.Error.Message : fault.Message),
            .. isDenial ? [] : fault.Extras,
            .. ids,
        ];
        var items = string.Concat(facts.Select(fact => $"<li>{fact.Key}: {WebUtility.HtmlEncode(fact.Value)}</li>\n"));
        return $"<ul>\n{items}</ul>\n";
    }
}
