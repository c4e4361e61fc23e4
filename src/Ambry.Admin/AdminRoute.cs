using Ambry.Access;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// One route of the admin listener. A GET route also serves HEAD; other methods are denied to web pages. Immutable.
/// </summary>
/// <param name="Template">A path; {} matches any one segment.</param>
internal sealed record AdminRoute(string Method, string Template, Func<AdminCall, Task> Answer)
{
    private readonly string[] _names = Template.Split('/');

    /// <summary>The maximum request body size.</summary>
    public long BodyBytesMax { get; init; }

    /// <summary>The timeout: longer than a healthy node needs, shorter than people wait.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The action to authorize.</summary>
    public Ask Ask { get; } = new(AdminActions.Of(Method, Template), Resource.Store);

    /// <summary>The right that the route requires.</summary>
    public OperatorRight Right => OperatorActions.RightFor(Ask.Action);

    /// <summary>Matches a path against the template and extracts the placeholder values.</summary>
    public bool Matches(string path, out string[] names)
    {
        names = [];
        string[] given = path.Split('/');
        if (given.Length != _names.Length)
        {
            return false;
        }

        var found = new List<string>();
        for (int i = 0; i < given.Length; i++)
        {
            if (_names[i] == "{}" && given[i].Length > 0)
            {
                found.Add(given[i]);
            }
            else if (_names[i] != given[i])
            {
                return false;
            }
        }

        names = [.. found];
        return true;
    }

    public bool Takes(string method) =>
        method == Method || (HttpMethods.IsGet(Method) && HttpMethods.IsHead(method));
}
