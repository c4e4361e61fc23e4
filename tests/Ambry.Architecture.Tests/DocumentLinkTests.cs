using System.Text.RegularExpressions;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed partial class DocumentLinkTests
{
    [Fact]
    public void Every_relative_link_leads_to_a_file_and_a_heading() => Repository.TextFiles()
        .Where(file => Path.GetExtension(file) == ".md")
        .SelectMany(page => Link().Matches(File.ReadAllText(page))
            .Where(link => !Exists(page, link.Groups[1].Value, link.Groups[2].Value))
            .Select(link => $"{Repository.Relative(page)}: {link.Value}"))
        .ShouldBeEmpty();

    private static bool Exists(string page, string path, string anchor)
    {
        string target = path.Length == 0 ? page : Path.GetFullPath(path, Path.GetDirectoryName(page)!);
        return Path.Exists(target)
            && (anchor.Length == 0 || File.ReadLines(target).Any(line => line is ['#', ..] && Anchor(line) == anchor));
    }

    private static string Anchor(string heading) =>
        string.Concat(heading.Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
            .Trim().Replace(' ', '-').ToLowerInvariant();

    [GeneratedRegex(@"\]\(([^\s:#)]*)(?:#([^\s)]+))?\)")]
    private static partial Regex Link();
}
