namespace Ambry.Router;

/// <summary>
/// Limits hedged requests to one per ten reads for slow replicas, and one per two reads for hung ones. An overloaded
/// cluster thus does not get twice the load, while with one of three replicas hung, every third read can still hedge.
/// Thread safe.
/// </summary>
internal sealed class Hedging(RouterOptions options)
{
    private const double HangingShare = 0.5;
    private const int Burst = 10;

    private readonly RequestAllowance _slow = new(options.HedgeShare, Burst);
    private readonly RequestAllowance _hanging = new(HangingShare, 4 * Burst);

    public void OnRequest()
    {
        _slow.Earn();
        _hanging.Earn();
    }

    public bool TrySpend(bool isHanging) => (isHanging ? _hanging : _slow).TrySpend();

    /// <summary>Refunds a hedge that was not sent.</summary>
    public void Refund(bool isHanging) => (isHanging ? _hanging : _slow).Refund();
}
