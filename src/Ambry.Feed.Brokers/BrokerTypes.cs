using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers;

/// <summary>
/// The types of targets that need a client library. Listing them and checking settings loads none: only the classes in
/// the folder Clients may name a type of a library.
/// </summary>
public static class BrokerTypes
{
    public static readonly IReadOnlyList<TargetType> All =
    [
        KafkaSettings.Type, AmqpSettings.Type, NatsSettings.Type, MqttSettings.Type, RedisSettings.Type,
        PostgresSettings.Type,
    ];
}
