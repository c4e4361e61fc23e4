using System.Text.Json.Serialization;
using Ambry.Objects.Passes;

namespace Ambry.Import.Repair;

/// <summary>The result of the last pass of the repair. Layout: docs/formats.md, "Imports". Immutable.</summary>
/// <param name="Scope">See <see cref="MisreadScope.Id"/>.</param>
internal sealed record MisreadState(string Scope)
{
    public const string Name = "import-repair";

    /// <summary>False during the first pass.</summary>
    public bool HasEnded { get; init; }

    public long Checked { get; init; }

    /// <summary>By all passes.</summary>
    public long Repaired { get; init; }

    /// <summary>The versions that stay wrong, or that could not be checked.</summary>
    public long Wrong { get; init; }

    /// <summary>The first of them, each with the cause.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>Whether one of them is a copy, whose original lies under another key or version at MinIO.</summary>
    public bool HasWrongCopies { get; init; }

    /// <summary>Whether undo can bring back wrong content.</summary>
    public bool HasWrongTrash { get; init; }

    public static PassSetting<MisreadState> SettingOf(ImportServices services, MisreadScope scope) => new(
        services.Metadata.Settings,
        Name,
        MisreadJson.Default.MisreadState,
        stored => stored?.Scope == scope.Id ? stored : new(scope.Id) { Repaired = stored?.Repaired ?? 0 });

    /// <summary>Whether no read can meet wrong content any more.</summary>
    public bool IsClear() => HasEnded && Wrong == 0 && !HasWrongTrash;
}

[JsonSerializable(typeof(MisreadState))]
internal sealed partial class MisreadJson : JsonSerializerContext;
