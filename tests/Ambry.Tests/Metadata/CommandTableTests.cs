using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class CommandTableTests
{
    private static readonly ReadOnlyMemory<byte> Value = new byte[] { 1 };

    /// <summary>What each release understands. A kind never moves to another level.</summary>
    private static readonly Dictionary<int, int[]> KindsByLevel = new()
    {
        [1] = [1, 7, 8, 12, 13, 14, 15, 21, 22, 24, 25, 31, 32, 40, 50, 51, 60, 61, 62, 63, 64, 70, 71],
        [2] = [52],
        [3] = [16, 17, 18, 19, 72, 80, 81, 82, 83],
        [4] = [110, 111, 112, 113],
        [5] = [90, 91, 92, 93, 94, 95],
        [6] = [100, 101, 102, 103],
        [7] = [104],
        [8] = [120, 121, 122, 123, 124],
        [10] = [114],
        [11] = [125, 126, 127],
    };

    public static TheoryData<string> Kinds => [.. Enum.GetNames<CommandKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_kind_has_a_sample_a_level_a_codec_and_a_handler(string kind)
    {
        var command = Samples().Single(sample => sample.Kind.ToString() == kind);
        byte[] encoded = CommandCodec.Encode(command);

        KindsByLevel[CommandTable.LevelOf(command)].ShouldContain((int)command.Kind);
        CommandCodec.TryDecode(encoded, out var decoded).ShouldBeTrue();
        (decoded!.GetType(), decoded.Kind).ShouldBe((command.GetType(), command.Kind));

        // On an empty shard, a handler either writes a row or names what is missing.
        var context = new ApplyContext(new WriteSet(new MemoryShardState(isDurable: true))) { Number = 1 };
        var outcome = await CommandTable.ApplyAsync(context, decoded, CancellationToken.None);
        context.Feed?.Flush();
        bool isIdempotentRemoval = command is ReleaseReferenceCommand or DeleteSettingCommand or PurgeTombstonesCommand
            or SweepTrashCommand;
        (context.Writes.Changes.Count > 0).ShouldBe(outcome.Error == MetadataError.None && !isIdempotentRemoval);
    }

    [Fact]
    public void Every_type_of_command_has_a_sample() => typeof(Command).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(Command)) && !type.IsAbstract)
        .ShouldBe(Samples().Select(sample => sample.GetType()).Distinct(), ignoreOrder: true);

    [Fact]
    public void A_kind_without_a_row_is_not_written() => Should.Throw<ArgumentException>(
        () => CommandCodec.Encode(new PutSettingCommand("name", Value, null, (CommandKind)200)));

    [Theory]
    [InlineData(VersionFields.Rename, CommandLevel.First)]
    [InlineData(VersionFields.Lock, CommandLevel.Fields)]
    [InlineData(VersionFields.Access, CommandLevel.Fields)]
    [InlineData(VersionFields.Encryption, CommandLevel.Fields)]
    [InlineData(VersionFields.SourceId, CommandLevel.Imports)]
    [InlineData(VersionFields.Replication, CommandLevel.Feed)]
    [InlineData(VersionFields.Stamps, CommandLevel.Sites)]
    [InlineData(VersionFields.Installed, CommandLevel.Undo)]
    [InlineData(VersionFields.Installed + 1, CommandLevel.Newest)]
    [InlineData(VersionFields.Rename + 1, CommandLevel.Newest)]
    public void A_command_that_carries_a_field_needs_the_level_of_that_field(int number, int level)
    {
        var carriers = Samples(new VersionField(number, Value)).Where(sample =>
            sample is CommitObjectCommand or ExchangeCommand or CreateUploadCommand or CompleteUploadCommand);

        carriers.Select(CommandTable.LevelOf).ShouldBe([level, level, level, level, level]);
    }

    [Fact]
    public void Object_lock_on_a_bucket_needs_the_level_of_fields()
    {
        Command[] commands =
        [
            new SetBucketSettingCommand(new BucketId(1), "bucket", BucketSettings.ObjectLock, Value),
            new CreateBucketCommand(
                "bucket", "owner", "", 1, default, BucketSettings.None.Add(BucketSettings.ObjectLock, Value)),
        ];

        commands.Select(CommandTable.LevelOf).ShouldBe([CommandLevel.Fields, CommandLevel.Fields]);
    }

    private static Command[] Samples(params VersionField[] fields)
    {
        var samples = new MetadataSamples(1);
        return CommandCodecTests.Commands(samples, samples.Version() with { Fields = fields });
    }
}
