using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Metrics;
using Ambry.Host.Serving;

namespace Ambry.Integration.Tests.Access;

/// <summary>The tables of routes, actions and rights, against the routes that there are.</summary>
public sealed class AdminActionsTests
{
    [Fact]
    public void Every_route_has_its_row_and_every_row_a_route()
    {
        IEnumerable<string> routes = Routes().Select(route => $"{route.Method} {route.Template}").Distinct();

        routes.Order(StringComparer.Ordinal).ShouldBe(
            AdminActions.All.Keys.Order(StringComparer.Ordinal), "a new route needs a row in AdminActions");
    }

    [Fact]
    public void Every_action_has_a_right_and_is_asked_for() =>
        AdminActions.All.Values.Append(OperatorActions.GetHealthReason).Distinct().Order(StringComparer.Ordinal)
            .ShouldBe(OperatorActions.All.Keys.Order(StringComparer.Ordinal));

    [Fact]
    public void Only_operators_change_anything_and_only_health_is_for_everybody()
    {
        foreach (AdminRoute route in Routes())
        {
            bool isHealth = route.Template.StartsWith("/health/", StringComparison.Ordinal);
            (route.Right == OperatorRight.None).ShouldBe(isHealth, route.Template);
            if (route.Method != "GET")
            {
                route.Right.ShouldBe(OperatorRight.Operate, route.Template);
            }
        }
    }

    [Theory]
    [InlineData("/mapping/backup")]
    [InlineData("/disks/check")]
    public void What_tells_secrets_is_for_operators_alone(string path) =>
        Routes().Where(route => route.Template == path).ShouldAllBe(route => route.Right == OperatorRight.Operate);

    [Fact]
    public void What_has_no_row_takes_every_right() =>
        OperatorActions.RightFor(AdminActions.Of("GET", "/forgotten")).ShouldBe(OperatorRight.Operate);

    private static List<AdminRoute> Routes()
    {
        using var metrics = new MetricsText();
        return [.. ServerRoutes.Create(new ReadinessState(), () => null, metrics)];
    }
}
