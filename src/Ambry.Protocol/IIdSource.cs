namespace Ambry.Protocol;

/// <summary>The source of unique ids: random in production, seeded under simulation. Thread safe.</summary>
public interface IIdSource
{
    /// <summary>Returns a unique id of 128 random bits.</summary>
    Guid NextId();

    /// <summary>A number in [0, <paramref name="exclusiveMax"/>), for choices and jitter.</summary>
    int NextInt(int exclusiveMax);
}
