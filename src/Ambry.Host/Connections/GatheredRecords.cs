using System.IO.Pipelines;
using Ambry.Configuration;
using Microsoft.AspNetCore.Connections;

namespace Ambry.Host.Connections;

/// <summary>
/// The output below TLS. TLS flushes after every 32 KiB, and each flush is a system call that also wakes the client.
/// This writer learns the length of each flush above TLS, and flushes only once that many bytes have arrived. Records
/// are longer than their content, so the last record is never held back. TLS makes one write at a time.
/// </summary>
/// <param name="bytesMax">Bounds the ciphertext that waits for a slow client.</param>
internal sealed class GatheredRecords(PipeWriter transport, int bytesMax) : ForwardingWriter(transport)
{
    /// <summary>The largest slice of a download.</summary>
    internal const int BytesMax = 256 * 1024;

    private long _dueBytes;

    /// <summary>The layer between the socket and TLS.</summary>
    public static Task ServeBelowAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var records = new GatheredRecords(connection.Transport.Output, MemoryBudget.OfProcess.Scale(BytesMax));
        connection.Features.Set(records);
        return records.ServeAsync(connection, next);
    }

    /// <summary>The layer between TLS and HTTP.</summary>
    public static Task ServeAboveAsync(ConnectionContext connection, ConnectionDelegate next) =>
        connection.Features.Get<GatheredRecords>()!.Above(connection.Transport.Output).ServeAsync(connection, next);

    /// <summary>Wraps the writer whose bytes TLS encrypts into this one.</summary>
    public ForwardingWriter Above(PipeWriter plaintext) => new Announcing(plaintext, this);

    public override void Advance(int bytes)
    {
        Interlocked.Add(ref _dueBytes, -bytes);
        base.Advance(bytes);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        Volatile.Read(ref _dueBytes) > 0 && UnflushedBytes < bytesMax ? default : base.FlushAsync(cancellationToken);

    private sealed class Announcing(PipeWriter plaintext, GatheredRecords records) : ForwardingWriter(plaintext)
    {
        private long _newBytes;

        public override void Advance(int bytes)
        {
            base.Advance(bytes);
            _newBytes += bytes;
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            // Each byte is announced once, also if its flush is cancelled and repeated.
            Volatile.Write(ref records._dueBytes, _newBytes);
            _newBytes = 0;
            return base.FlushAsync(cancellationToken);
        }
    }
}
