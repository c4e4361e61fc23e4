using System.Diagnostics.Metrics;

namespace Ambry.Network;

/// <summary>
/// A factory whose meter publishes no instrument. Each <see cref="SocketsHttpHandler"/> adds two instruments to its
/// meter and never removes them, so short-lived handlers would fill the runtime's shared meter. Stateless.
/// </summary>
internal sealed class ClosedMeters : IMeterFactory
{
    public Meter Create(MeterOptions options)
    {
        var meter = new Meter(options);
        meter.Dispose();
        return meter;
    }

    public void Dispose()
    {
        // Its meters are disposed already.
    }
}
