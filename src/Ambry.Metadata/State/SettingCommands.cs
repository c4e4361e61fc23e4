using System.Buffers.Binary;
using System.Text;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.State;

/// <summary>Applies the commands for system settings. Stateless.</summary>
internal static class SettingCommands
{
    /// <summary>
    /// The limit for <see cref="CommandKind.PutSetting"/>. Old and new replicas must reach the same outcome.
    /// </summary>
    private const int FirstMax = 10_000;

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, PutSettingCommand command, CancellationToken token)
    {
        if (!IsName(command.Name))
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        ulong present = await VersionAsync(context, command.Name, token);
        if (command.Expected is { } expected && expected != present)
        {
            return new CommandOutcome(MetadataError.PreconditionFailed, Number: present);
        }

        int max = command.Kind == CommandKind.PutSetting ? FirstMax : ISystemSettings.MaxSettings;
        if (present == 0 && !await CountAsync(context, by: 1, max, token))
        {
            return new CommandOutcome(MetadataError.TooLarge, Number: present);
        }

        var setting = new Setting(command.Name, context.Number, command.Value);
        context.Writes.Set(StateKeys.Setting(command.Name), SettingCodec.Encode(setting));
        context.ChangeSetting(new SettingChange(command.Name, context.Number));
        return new CommandOutcome(MetadataError.None, Number: context.Number);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, DeleteSettingCommand command, CancellationToken token)
    {
        if (!IsName(command.Name))
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        ulong present = await VersionAsync(context, command.Name, token);
        if (command.Expected is { } expected && expected != present)
        {
            return new CommandOutcome(MetadataError.PreconditionFailed, Number: present);
        }

        if (present == 0)
        {
            return CommandOutcome.Done;
        }

        await CountAsync(context, by: -1, int.MaxValue, token);
        context.Writes.Remove(StateKeys.Setting(command.Name));
        context.ChangeSetting(new SettingChange(command.Name, Version: 0));
        return CommandOutcome.Done;
    }

    private static bool IsName(string name) =>
        Encoding.UTF8.GetByteCount(name) is > 0 and <= ISystemSettings.MaxNameBytes;

    /// <summary>0 when there is none.</summary>
    private static async ValueTask<ulong> VersionAsync(ApplyContext context, string name, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.Setting(name), token) is { } bytes
            ? StoredValues.Setting(name, bytes).Version
            : 0;

    /// <summary>False when there would be too many.</summary>
    private static async ValueTask<bool> CountAsync(
        ApplyContext context, int by, int max, CancellationToken token)
    {
        long count = by;
        if (await context.Writes.GetAsync(StateKeys.SettingCount, token) is { } bytes)
        {
            count += (long)StoredValues.Counter(bytes);
        }

        if (count > max)
        {
            return false;
        }

        byte[] value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteInt64LittleEndian(value, count);
        context.Writes.Set(StateKeys.SettingCount, value);
        return true;
    }
}
