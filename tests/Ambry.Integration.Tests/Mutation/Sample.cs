using System.Text;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>A valid input, and the product's code that reads it.</summary>
/// <param name="ReadAsync">
/// Returns whether the input was accepted. It keeps no state between inputs, so that a case can be repeated alone.
/// </param>
internal sealed record Sample(string Name, byte[] Valid, Func<byte[], Task<bool>> ReadAsync)
{
    public Sample(string name, string valid, Func<byte[], Task<bool>> readAsync)
        : this(name, Encoding.UTF8.GetBytes(valid), readAsync)
    {
    }

    /// <summary>Its share of the cases. Slow samples get less.</summary>
    public int Weight { get; init; } = 8;

    /// <summary>Memory that the format lets any input demand.</summary>
    public long FixedBytes { get; init; }
}

/// <param name="IsRefusal">Chooses the exceptions by which the parsers declare an input invalid.</param>
internal sealed record MutationTarget(Func<Exception, bool> IsRefusal, IReadOnlyList<Sample> Samples);
