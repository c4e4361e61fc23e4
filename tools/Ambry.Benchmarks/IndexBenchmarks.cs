using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store.Index;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks;

/// <summary>Look-ups of a blob among 10,000, in the newest index segment and in the file of an older one.</summary>
public class IndexBenchmarks
{
    private const int Entries = 10_000;

    private readonly MemorySegment _memory = new(firstLsn: 1);
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-benchmarks-").FullName;
    private FileDisk? _disk;
    private IndexFile? _file;
    private int _next;

    [GlobalSetup]
    public async Task OpenAsync()
    {
        var entries = Enumerable.Range(0, Entries).Select(StoreSamples.EntryOf).ToArray();
        foreach (var entry in entries)
        {
            _memory.Add(entry);
        }

        _disk = new FileDisk(_folder);
        _disk.CreateDirectory("index");
        var range = new IndexRange(entries[0].Lsn, entries[^1].Lsn, LogSegment: 0);
        _file = await new IndexFolder(_disk, "index").WriteAndOpenAsync(range, entries, CancellationToken.None);
    }

    [GlobalCleanup]
    public void Close()
    {
        _file?.Dispose();
        _disk?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Benchmark]
    public int InMemory() => _memory.Find(NextKey(), StoreRecordKind.Put)!.Value.SizeBytes;

    [Benchmark]
    public async ValueTask<int> InFile() =>
        (await _file!.FindAsync(NextKey(), StoreRecordKind.Put, CancellationToken.None))!.Value.SizeBytes;

    private IndexKey NextKey() => IndexKey.Of(StoreSamples.IdOf(_next = (_next + 7919) % Entries));
}
