using System.Text.Json.Nodes;
using Ambry.Identity.Iam;

namespace Ambry.Identity.AccessFile;

/// <summary>
/// A value of the access file with its line. Every scalar is text, so YAML's "no" and "007" stay as they were written.
/// The readers throw <see cref="AccessFileException"/>, and never quote a value, which may be a secret. Immutable.
/// </summary>
internal sealed record FileNode(long Line)
{
    public string? Scalar { get; init; }

    public IReadOnlyList<FileNode>? Sequence { get; init; }

    public IReadOnlyList<FileEntry>? Mapping { get; init; }

    /// <summary>The number of nodes and characters with all aliases expanded.</summary>
    public long Size { get; init; } = 1;

    /// <summary>The levels of nesting with all aliases expanded.</summary>
    public int Depth { get; init; }

    /// <summary>The field's name in messages.</summary>
    public string Name { get; init; } = "the file";

    public bool IsNull => Scalar is null && Sequence is null && Mapping is null;

    public string Text => Scalar ?? throw Fault("must be a text");

    public string? OptionalText => IsNull ? null : Text;

    /// <summary>A single value stands for a list of one.</summary>
    public IEnumerable<FileNode> Items =>
        (Sequence ?? (IsNull ? [] : [this])).Select(item => item with { Name = $"an item of {Name}" });

    public IReadOnlyList<FileEntry> Entries =>
        Mapping ?? (IsNull ? [] : throw Fault("must be a map of names to values"));

    /// <summary>An absent field is a null node at this node's line.</summary>
    public FileNode this[string name] =>
        Entries.FirstOrDefault(entry => entry.Key == name)?.Value ?? new FileNode(Line) { Name = name };

    /// <summary>Rejects other fields, so that a misspelt restriction is not ignored.</summary>
    public FileNode Only(params string[] names) =>
        Entries.FirstOrDefault(entry => !names.Contains(entry.Key)) is { } unknown
            ? throw new AccessFileException(
                unknown.Line,
                $"{Name} has no field '{IamErrors.Quote(unknown.Key)}'; its fields are {string.Join(", ", names)}")
            : this;

    public AccessFileException Fault(string predicate) => new(Line, $"{Name} {predicate}");

    public JsonNode? ToJson() => Mapping is not null
        ? new JsonObject(Mapping.Select(entry => KeyValuePair.Create(entry.Key, entry.Value.ToJson())))
        : Sequence is not null ? new JsonArray([.. Sequence.Select(item => item.ToJson())])
        : JsonValue.Create(Scalar);
}

internal sealed record FileEntry(long Line, string Key, FileNode Value);
