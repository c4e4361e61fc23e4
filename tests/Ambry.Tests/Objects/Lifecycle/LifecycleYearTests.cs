using Ambry.Metadata;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Lifecycle.RuleXml;

namespace Ambry.Tests.Objects.Lifecycle;

/// <summary>A year of writes and daily passes, compared with lists on which the rules are spelt out.</summary>
[Trait("Speed", "Slow")]
public sealed class LifecycleYearTests
{
    private const int Seed = 365;
    private const int WritesPerDay = 280;

    private static readonly string[] Folders = ["docs/", "logs/", "logs/debug/", "media/", "safe/", "sale/"];

    private static readonly string[] Rules =
    [
        Rule(Markers + Noncurrent(5, kept: 2), Prefix("docs/")),
        Rule(Days(9) + Noncurrent(3), Prefix("logs/")),
        Rule(Days(2), Prefix("logs/debug/")),
        Rule(Days(4) + Noncurrent(1), Element("And", Prefix("media/") + TempTag + SizeBetween(2, 7))),
        Rule(Noncurrent(12), Prefix("media/")),
        Rule(Days(1), Prefix("safe/"), status: "Disabled"),
        Rule(Date("2027-09-01T00:00:00Z") + Noncurrent(2), Prefix("sale/")),
    ];

    // Newest first.
    private readonly SortedDictionary<string, List<Version>> _keys = new(StringComparer.Ordinal);
    private readonly Random _random = new(Seed);
    private VersioningMode _mode;

    [Fact]
    public async Task A_year_over_100_000_versions_removes_what_the_model_removes()
    {
        await using var world = await LifecycleWorld.CreateAsync(_mode, Rules);
        for (int day = 1; day <= 365; day++)
        {
            _mode = day < 20 ? VersioningMode.Off : day % 90 < 75 ? VersioningMode.Enabled : VersioningMode.Suspended;
            await world.SetAsync(BucketSettings.Versioning, BucketSettings.ToBytes(_mode));
            for (int write = 0; write < WritesPerDay; write++)
            {
                await WriteAsync(world, day, $"{day}-{write}");
            }

            await world.PassAsync(1);
            foreach (var (key, versions) in _keys)
            {
                Expire(key, versions, day + 1, world.Time.GetUtcNow() >= new DateTime(
                    2027, 9, 1, 0, 0, 0, DateTimeKind.Utc));
            }

            if (day % 11 == 2)
            {
                var expected = _keys.SelectMany(key => key.Value.Select(version => $"{key.Key}:{version.ETag}"));
                (await world.ListAsync()).SequenceEqual(expected).ShouldBeTrue($"seed {Seed}, day {day}");
            }
        }
    }

    private static bool IsIn(string key, string folder) => key.StartsWith(folder, StringComparison.Ordinal);

    private async Task WriteAsync(LifecycleWorld world, int day, string etag)
    {
        // Key 0 of each folder gets more versions than one page of the scan holds.
        string key = Folders[_random.Next(Folders.Length)] + (_random.Next(2) * _random.Next(150));
        var versions = _keys.TryGetValue(key, out var known) ? known : _keys[key] = [];
        if (_random.Next(6) == 0)
        {
            await world.DeleteAsync(key);
            Push(versions, new Version("", day));
            return;
        }

        (int size, bool isTagged) = (_random.Next(9), _random.Next(2) == 0);
        await world.PutAsync(
            key, world.Samples.Version(etag) with { SizeBytes = size, Tags = isTagged ? TempTags : [] });
        Push(versions, new Version(etag, day, IsTemp: IsIn(key, "media/") && isTagged && size is >= 3 and <= 6));
    }

    private void Push(List<Version> versions, Version version)
    {
        bool isNull = _mode != VersioningMode.Enabled;
        versions.RemoveAll(old => isNull && old.IsNull);
        if (_mode != VersioningMode.Off || version.ETag != "")
        {
            versions.Insert(0, version with { IsNull = isNull });
        }
    }

    private void Expire(string key, List<Version> versions, int today, bool isSaleOver)
    {
        if (versions is not [var current, ..] || IsIn(key, "safe/"))
        {
            return;
        }

        bool wasAlone = versions.Count == 1;
        for (int i = versions.Count - 1; i > 0; i--)
        {
            int covered = today - versions[i - 1].Day;
            if ((IsIn(key, "docs/") && i > 2 && covered > 5) || (IsIn(key, "logs/") && covered > 3)
                || (IsIn(key, "media/") && covered > 12) || (versions[i].IsTemp && covered > 1)
                || (IsIn(key, "sale/") && covered > 2))
            {
                versions.RemoveAt(i);
            }
        }

        int age = today - current.Day;
        bool isDue = (IsIn(key, "logs/") && age > 9) || (IsIn(key, "logs/debug/") && age > 2)
            || (current.IsTemp && age > 4) || (IsIn(key, "sale/") && isSaleOver);
        if (current.ETag != "" && isDue)
        {
            Push(versions, new Version("", today));
        }
        else if (current.ETag == "" && wasAlone && (isDue || IsIn(key, "docs/")))
        {
            versions.Clear();
        }
    }

    private sealed record Version(string ETag, int Day, bool IsTemp = false, bool IsNull = false);
}
