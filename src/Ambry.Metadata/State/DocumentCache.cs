using System.Diagnostics.CodeAnalysis;

namespace Ambry.Metadata.State;

/// <summary>
/// A content-addressed LRU cache of long bucket settings, bounded in bytes. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class DocumentCache(long bytesMax)
{
    /// <summary>The overhead of a cache entry.</summary>
    private const int EntryBytes = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<DocumentId, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = new();
    private long _bytes;

    public bool TryGet(DocumentId id, [NotNullWhen(true)] out byte[]? text)
    {
        lock (_gate)
        {
            text = null;
            if (!_entries.TryGetValue(id, out var node))
            {
                return false;
            }

            if (!ReferenceEquals(_byUse.First, node))
            {
                _byUse.Remove(node);
                _byUse.AddFirst(node);
            }

            text = node.Value.Text;
            return true;
        }
    }

    /// <summary>Returns the text to use: the cached one, if another reader added it first.</summary>
    public byte[] Add(DocumentId id, byte[] text)
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(id, out var present))
            {
                return present.Value.Text;
            }

            if (text.Length + EntryBytes > bytesMax)
            {
                return text;
            }

            _entries[id] = _byUse.AddFirst(new Entry(id, text));
            _bytes += text.Length + EntryBytes;
            while (_bytes > bytesMax && _byUse.Last is { } oldest)
            {
                _byUse.RemoveLast();
                _entries.Remove(oldest.Value.Id);
                _bytes -= oldest.Value.Text.Length + EntryBytes;
            }

            return text;
        }
    }

    private readonly record struct Entry(DocumentId Id, byte[] Text);
}
