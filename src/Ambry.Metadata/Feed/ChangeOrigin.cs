namespace Ambry.Metadata.Feed;

/// <summary>The request behind a change. A text is empty if it is unknown. Immutable.</summary>
/// <param name="Principal">The value of aws:userid.</param>
/// <param name="HostId">The response's x-amz-id-2.</param>
public sealed record ChangeOrigin(
    ChangeCause Cause,
    string Principal = "",
    string AccessKey = "",
    string Address = "",
    string RequestId = "",
    string HostId = "")
{
    /// <summary>No response has this id. Earlier releases read it, while they would refuse a new cause.</summary>
    private const string UndoHostId = "undo";

    private static readonly AsyncLocal<ChangeOrigin?> Ambient = new();

    public string UserAgent { get; init; } = "";

    /// <summary>The name under which undo lists a removal. The feed does not store it.</summary>
    public string Caller { get; init; } = "";

    /// <summary>Asks for <see cref="Metadata"/>, because an event may outlive its version. Not stored.</summary>
    public bool KeepsMetadata { get; init; }

    /// <summary><see cref="EventMetadata"/>, encrypted by <see cref="MetadataCipher"/>.</summary>
    internal string Metadata { get; init; } = "";

    /// <summary>Whether a restore of undo has made the change.</summary>
    public bool IsOfUndo => HostId == UndoHostId;

    /// <summary>The origin of all changes that the setting async method makes from here on, until it returns.</summary>
    public static ChangeOrigin? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    public ChangeOrigin AsUndo() => this with { HostId = UndoHostId };
}
