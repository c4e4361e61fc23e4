using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Records;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks;

/// <summary>Encodes and decodes the log record of a 4 KiB blob.</summary>
public class RecordBenchmarks
{
    private readonly PutBlobRequest _request = new(
        StoreSamples.IdOf(1), new BlobProperties(4096, StoreSamples.Created), new byte[64], new byte[4096]);

    private readonly LogRecord _record;

    public RecordBenchmarks()
    {
        var head = new byte[PutHead.EncodedLength];
        new PutHead(_request.Id, 0, 4096, UnixMillis.From(StoreSamples.Created), UnixMillis.Never).Write(head);
        var lengths = new LogPartLengths(head.Length, 64, 4, 4096);
        _record = new LogRecord(
            new LogRecordHeader((byte)StoreRecordKind.Put, 1, lengths, default),
            default,
            head,
            _request.UserMetadata,
            new byte[4],
            _request.Content);
    }

    [Benchmark]
    public int Encode()
    {
        using var record = new PutRecord(_request, lifeVersion: 0, UnixMillis.Never);
        return record.GetHashCode();
    }

    [Benchmark]
    public int Decode() => RecordDecoder.ToEntry(_record).SizeBytes;
}
