using Ambry.Identity.Iam;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Ambry.Identity.AccessFile;

/// <summary>Parses YAML, and so JSON, with bounds on nesting and on what aliases expand to. One use.</summary>
internal sealed class FileNodeReader
{
    /// <summary>A policy inside an account's user needs 13 levels.</summary>
    private const int DepthMax = 24;

    /// <summary>Twice the longest file.</summary>
    private const int SizeMax = 4 * 1024 * 1024;

    private const string CommentHint = "A comment begins with #, also in JSON.";

    private readonly Scanner _scanner;
    private readonly Parser _parser;
    private readonly Dictionary<string, FileNode> _anchors = new(StringComparer.Ordinal);

    private FileNodeReader(string text) => _parser = new Parser(_scanner = new Scanner(new StringReader(text)));

    private long Line => _parser.Current?.Start.Line ?? 1;

    /// <exception cref="AccessFileException">The text is not one YAML document.</exception>
    public static FileNode Read(string text)
    {
        var reader = new FileNodeReader(text);
        try
        {
            return reader.ReadDocument();
        }
        catch (Exception fault) when (fault is YamlException or InvalidOperationException or ArgumentException)
        {
            // YamlDotNet's scanner reports some malformed input with the two general exceptions.
            long start = (fault as YamlException)?.Start.Line ?? reader.Line;

            // The scanner blames the beginning of a value, which may be lines above the character that it rejects.
            long end = fault is SyntaxErrorException ? reader._scanner.CurrentPosition.Line : start;
            string extent = end > start ? $" up to line {end}" : "";
            bool hasSlashes = text.Split('\n').Any(line => line.TrimStart() is ['/', '/' or '*', ..]);
            string hint = hasSlashes ? $" {CommentHint}" : "";
            throw new AccessFileException(
                start, $"not valid YAML or JSON{extent}: {IamErrors.Quote(fault.Message)}{hint}");
        }
    }

    private FileNode ReadDocument()
    {
        _parser.Consume<StreamStart>();
        if (!_parser.TryConsume<DocumentStart>(out _))
        {
            return new FileNode(1);
        }

        FileNode root = ReadNode(depth: 0);
        _parser.Consume<DocumentEnd>();
        return _parser.Accept<StreamEnd>(out _)
            ? root
            : throw new AccessFileException(Line, "a second document begins here; the file has only one");
    }

    private FileNode ReadNode(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.GetValueOrDefault(alias.Value.Value) ?? throw new AccessFileException(
                alias.Start.Line, "the alias names no anchor above it; quote a value that begins with *");
        }

        NodeEvent start = _parser.Consume<NodeEvent>();
        long line = start.Start.Line;
        FileNode? node = start switch
        {
            { Tag.IsEmpty: false } => throw new AccessFileException(
                line, "YAML tags are not supported; quote a value that begins with !"),
            Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" } => new FileNode(line),
            Scalar scalar => new FileNode(line) { Scalar = scalar.Value, Size = 1 + scalar.Value.Length },
            _ when depth >= DepthMax => null,
            SequenceStart => ReadSequence(line, depth + 1),
            _ => ReadMapping(line, depth + 1),
        };
        if (node is not { Depth: <= DepthMax, Size: <= SizeMax })
        {
            throw new AccessFileException(
                line, $"the value has more than {DepthMax} levels, or more than {SizeMax} characters with its aliases");
        }

        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor.Value] = node;
        }

        return node;
    }

    private FileNode ReadSequence(long line, int depth)
    {
        List<FileNode> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadNode(depth));
        }

        return Around(line, items) with { Sequence = items };
    }

    private FileNode ReadMapping(long line, int depth)
    {
        List<FileEntry> entries = [];
        var keys = new HashSet<string>(StringComparer.Ordinal);
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            FileNode key = ReadNode(depth) with { Name = "a name" };
            if (key.Text is ['/', '/' or '*', .., '"'])
            {
                // YAML reads such a comment and the JSON name after it as one name.
                throw new AccessFileException(key.Line, CommentHint);
            }

            string name = $"'{IamErrors.Quote(key.Text)}'";
            entries.Add(keys.Add(key.Text)
                ? new FileEntry(key.Line, key.Text, ReadNode(depth) with { Name = name })
                : throw new AccessFileException(key.Line, $"{name} appears twice"));
        }

        FileNode node = Around(line, entries.ConvertAll(entry => entry.Value));
        return node with { Mapping = entries, Size = node.Size + keys.Sum(key => (long)key.Length) };
    }

    private static FileNode Around(long line, List<FileNode> children) => new(line)
    {
        Size = 1 + children.Sum(child => child.Size),
        Depth = 1 + children.Select(child => child.Depth).DefaultIfEmpty().Max(),
    };
}
