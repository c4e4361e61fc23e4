namespace Ambry.Identity.Query;

/// <summary>A service that speaks AWS's Query protocol.</summary>
/// <param name="Name">The name in credential scopes and policy actions.</param>
/// <param name="Version">The value of the Version parameter.</param>
internal sealed record QueryService(string Name, string Version)
{
    public static readonly QueryService Iam = new("iam", "2010-05-08");

    public static readonly QueryService Sts = new("sts", "2011-06-15");

    public string XmlNamespace => $"https://{Name}.amazonaws.com/doc/{Version}/";
}
