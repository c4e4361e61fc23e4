using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Ambry.Admin.Metrics;

namespace Ambry.Integration.Tests.Support;

/// <summary>
/// Tells the instruments of one server from those of the others in the test's process. Without it, the faults that one
/// test provokes would show in the status of another test's server. Thread safe.
/// </summary>
public static class OwnInstruments
{
    private static readonly AsyncLocal<object?> Current = new();
    private static readonly ConditionalWeakTable<Meter, object?> Owners = [];

    /// <summary>Starts before the listener of any server that asks, and so meets each instrument first.</summary>
    private static readonly Lazy<MeterListener> Witness = new(() =>
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) => Owners.TryAdd(instrument.Meter, Current.Value),
        };
        listener.Start();
        return listener;
    });

    /// <summary>Claims the meters that the calling asynchronous method and its work create from now on.</summary>
    public static Func<Instrument, bool> Claim()
    {
        _ = Witness.Value;
        object own = new();
        Current.Value = own;
        return instrument => instrument.Meter.Name == MetricsText.RuntimeMeter
            || (Owners.TryGetValue(instrument.Meter, out object? owner) && owner == own);
    }
}
