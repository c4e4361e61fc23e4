using System.Net;
using System.Text;
using System.Xml.Linq;
using Ambry.Testing.Linearizability;

namespace Ambry.Faults.Load;

/// <summary>Uses the objects of a bucket as key-value registers. Thread safe.</summary>
internal sealed class HttpRegisterStore(LoadBalancer s3, string bucket) : IRegisterStore
{
    public async Task<RegisterAnswer> ReadAsync(string name)
    {
        S3Answer answer = await s3.SendAsync(HttpMethod.Get, $"/{bucket}/{name}");
        return answer.Status switch
        {
            HttpStatusCode.OK => new RegisterAnswer(
                RegisterOutcome.Done, Encoding.UTF8.GetString(answer.Content)),
            HttpStatusCode.NotFound => new RegisterAnswer(RegisterOutcome.Done),
            _ => Open($"GET {name}", answer),
        };
    }

    public async Task<RegisterAnswer> WriteAsync(string name, string value, string? ifMatch, bool ifAbsent)
    {
        (string, string)[] condition = ifMatch is not null ? [("If-Match", ifMatch)]
            : ifAbsent ? [("If-None-Match", "*")]
            : [];
        S3Answer answer = await s3.SendAsync(
            HttpMethod.Put, $"/{bucket}/{name}", body: Encoding.UTF8.GetBytes(value), headers: condition);
        return answer.Status switch
        {
            HttpStatusCode.OK => new RegisterAnswer(RegisterOutcome.Done),
            HttpStatusCode.PreconditionFailed => new RegisterAnswer(RegisterOutcome.Refused),
            HttpStatusCode.NotFound when ifMatch is not null => new RegisterAnswer(RegisterOutcome.Refused),
            _ => Open($"PUT {name}", answer),
        };
    }

    public async Task<RegisterAnswer> DeleteAsync(string name)
    {
        S3Answer answer = await s3.SendAsync(HttpMethod.Delete, $"/{bucket}/{name}");
        return answer.Status == HttpStatusCode.NoContent
            ? new RegisterAnswer(RegisterOutcome.Done)
            : Open($"DELETE {name}", answer);
    }

    public async Task<RegisterListing> ListAsync(string prefix)
    {
        S3Answer answer = await s3.SendAsync(
            HttpMethod.Get, $"/{bucket}", $"list-type=2&prefix={Uri.EscapeDataString(prefix)}");
        if (answer.Status != HttpStatusCode.OK)
        {
            return new RegisterListing(null, Open("LIST", answer).Fault);
        }

        XElement page = XDocument.Parse(Encoding.UTF8.GetString(answer.Content)).Root!;
        XNamespace s3Names = page.Name.Namespace;
        return new RegisterListing(page.Elements(s3Names + "Contents").ToDictionary(
            item => item.Element(s3Names + "Key")!.Value, item => item.Element(s3Names + "ETag")!.Value));
    }

    private static RegisterAnswer Open(string what, S3Answer answer) =>
        new(RegisterOutcome.Open, Fault: answer.IsOpen ? null : $"{what}: {answer.Describe()}");
}
