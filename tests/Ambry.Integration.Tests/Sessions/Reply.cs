using System.Xml.Linq;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>An HTTP response with an XML document or none.</summary>
internal sealed record Reply(int Status, string Text)
{
    /// <summary>The status, and the code of an error.</summary>
    public string Outcome => Status < 300 ? $"{Status}" : $"{Status} {this["Code"]}";

    public Keys Keys => new(Succeeded()["AccessKeyId"]!, this["SecretAccessKey"]!, this["SessionToken"]);

    public string? this[string element] =>
        XDocument.Parse(Text).Descendants().FirstOrDefault(one => one.Name.LocalName == element)?.Value;

    public Reply Succeeded()
    {
        Status.ShouldBe(200, Text);
        return this;
    }

    public void ShouldFail(string outcome, string message = "")
    {
        Outcome.ShouldBe(outcome, Text);
        this["Message"]!.ShouldContain(message);
    }
}

internal sealed record Keys(string AccessKey, string Secret, string? Token = null);
