using System.Net;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Ambry.WebConsole;

/// <summary>Renders the embedded manual. A page keeps its file's name, so its relative links hold. Stateless.</summary>
internal static class ManualPage
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).UseBootstrap().Build();

    /// <param name="path">Such as /manual/docs/console.md.</param>
    /// <param name="paths">All embedded files.</param>
    public static string Render(string path, ICollection<string> paths, string markdown)
    {
        MarkdownDocument document = Markdown.Parse(markdown, Pipeline);
        foreach (LinkInline link in document.Descendants<LinkInline>().ToList())
        {
            // A file of the source tree is not here.
            var target = new Uri(new Uri("file://" + path), link.Url);
            if (target.IsFile && !paths.Contains(target.AbsolutePath))
            {
                link.ReplaceBy(new ContainerInline());
            }
        }

        // A keyboard can scroll a wide block only if it takes the focus.
        string body = document.ToHtml(Pipeline).Replace("<pre>", "<pre tabindex=\"0\">", StringComparison.Ordinal);
        string root = string.Concat(Enumerable.Repeat("../", path.Count(character => character == '/') - 1));
        string title = markdown.Split('\n').FirstOrDefault(line => line.StartsWith('#'))?.TrimStart('#').Trim() ?? "";
        return $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8" />
            <meta name="viewport" content="width=device-width, initial-scale=1" />
            <title>{WebUtility.HtmlEncode(title)} · Ambry.S3</title>
            <link rel="icon" href="{root}logo.svg?v={StaticFiles.Version}" />
            <link rel="stylesheet" href="{root}lib/bootstrap.css?v={StaticFiles.Version}" />
            <link rel="stylesheet" href="{root}manual.css?v={StaticFiles.Version}" />
            <script src="{root}js/theme.js?v={StaticFiles.Version}" type="module"></script>
            </head>
            <body>
            <nav aria-label="Manual"><a href="{root}manual/docs/README.md">Contents of the manual</a></nav>
            <main>{body}</main>
            </body>
            </html>
            """;
    }
}
