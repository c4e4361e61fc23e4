using Ambry.Feed.Notifications;

namespace Ambry.Feed.Targets;

/// <summary>The settings that limit the attempts at a target. Invalid ones cause a FormatException. Pure.</summary>
internal static class DeliverySettings
{
    public static readonly TargetSetting Attempts =
        new("attempts", "An item is set aside after so many failures while others arrive. By default 8.");

    public static readonly TargetSetting Timeout =
        new("timeout", "The seconds to wait for an answer. By default 60 for a webhook, and else 30.");

    public static int AttemptsOf(TargetDefinition target) =>
        new TargetSettings(target.Shown).Number(Attempts.Name, absent: 8, min: 2, max: 10_000);

    public static TimeSpan TimeoutOf(TargetDefinition target) => TimeSpan.FromSeconds(
        new TargetSettings(target.Shown).Number(
            Timeout.Name, absent: target.Type == WebhookTarget.Type.Name ? 60 : 30, min: 1, max: 3600));

    public static TargetDefinition Check(TargetDefinition target)
    {
        _ = (AttemptsOf(target), TimeoutOf(target));
        return target;
    }
}
