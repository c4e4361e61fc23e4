using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>
/// The page that loads the console. It names each file with the build's version, so that browsers may keep it. An
/// import map does that for the modules, which import each other by their plain names. Immutable.
/// </summary>
internal sealed class StartPage
{
    private readonly string _directive;

    /// <param name="paths">All files, each with a leading slash.</param>
    /// <param name="root">The way from the page's folder to the files.</param>
    public StartPage(string template, IEnumerable<string> paths, string root)
    {
        var imports = new Dictionary<string, string>();
        foreach (string name in paths.Select(path => path[1..]).Order(StringComparer.Ordinal))
        {
            string versioned = $"{root}{name}?v={StaticFiles.Version}";
            template = template.Replace($"=\"{name}\"", $"=\"{versioned}\"", StringComparison.Ordinal);
            if (Path.GetExtension(name) == ".js")
            {
                imports.Add(root + name, versioned);
            }
        }

        string map = JsonSerializer.Serialize(new { imports });
        Text = template.Replace(
            "</title>", $"</title><script type=\"importmap\">{map}</script>", StringComparison.Ordinal);
        string hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(map)));
        _directive = $"; script-src 'self' 'sha256-{hash}'";
    }

    public string Text { get; }

    /// <summary>Extends the response's policy, for which an import map is an inline script.</summary>
    public void AllowImportMap(HttpResponse response) => response.Headers.ContentSecurityPolicy += _directive;
}
