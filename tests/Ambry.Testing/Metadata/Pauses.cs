namespace Ambry.Testing.Metadata;

/// <summary>Short rests of loops that look again and again whether something holds in real time.</summary>
public static class Pauses
{
    public static async ValueTask ForAsync(int milliseconds)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(milliseconds));
        await timer.WaitForNextTickAsync();
    }
}
