using System.Net;
using System.Text;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using Confluent.Kafka;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>
/// Produces a record for each event, which all in-sync replicas confirm. Thread safe; <c>_gate</c> keeps calls away
/// from a native producer that is being destroyed.
/// </summary>
internal sealed class KafkaTarget(KafkaSettings settings) : IEventTarget
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IProducer<byte[], byte[]>? _batching;
    private IProducer<byte[], byte[]>? _single;
    private volatile string? _lastFault;

    public static Task<IEventTarget> OpenAsync(KafkaSettings settings) =>
        Task.FromResult<IEventTarget>(new KafkaTarget(settings));

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        Error error = await ProduceAsync(message, isAlone: false, token);
        if (IsTooLarge(error) || error.Code is ErrorCode.InvalidRecord or ErrorCode.InvalidMsg)
        {
            // A broker refuses a whole batch, so only a batch of one shows that this record is the cause.
            error = await ProduceAsync(message, isAlone: true, token);
        }

        if (error.IsError)
        {
            throw IsTooLarge(error)
                ? new RejectedException("the event is too large for the Kafka topic")
                : new IOException($"Kafka did not confirm the event: {error.Reason}. {_lastFault}".TrimEnd());
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (!_closed.TrySetResult())
            {
                return ValueTask.CompletedTask;
            }
        }

        _batching?.Dispose();
        _single?.Dispose();
        return ValueTask.CompletedTask;
    }

    private static bool IsTooLarge(Error error) =>
        error.Code is ErrorCode.MsgSizeTooLarge or ErrorCode.RecordListTooLarge;

    private static string Show(DnsEndPoint broker) =>
        broker.Host.Contains(':') ? $"[{broker.Host}]:{broker.Port}" : $"{broker.Host}:{broker.Port}";

    private async Task<Error> ProduceAsync(EventMessage message, bool isAlone, CancellationToken token)
    {
        var report = new TaskCompletionSource<Error>(TaskCreationOptions.RunContinuationsAsynchronously);
        var record = new Message<byte[], byte[]>
        {
            Key = Encoding.UTF8.GetBytes(message.Key),
            Value = message.Body.ToArray(),
        };
        try
        {
            lock (_gate)
            {
                if (!_closed.Task.IsCompleted)
                {
                    var producer = isAlone ? _single ??= Create(1) : _batching ??= Create(1000);
                    producer.Produce(settings.Topic, record, result => report.TrySetResult(result.Error));
                }
            }
        }
        catch (KafkaException fault)
        {
            return fault.Error;
        }
        catch (DllNotFoundException)
        {
            throw new IOException("a Kafka target needs librdkafka, which is included only for Linux with glibc");
        }

        await Task.WhenAny(report.Task, _closed.Task).WaitAsync(token);
        return report.Task.IsCompleted ? await report.Task : new Error(ErrorCode.Local_Destroy, "connection closed");
    }

    private IProducer<byte[], byte[]> Create(int batchRecordsMax)
    {
        var (login, tls) = (settings.Login, settings.Tls);
        var values = new Dictionary<string, string?>
        {
            ["bootstrap.servers"] = string.Join(',', settings.Brokers.Select(Show)),
            ["client.id"] = "Ambry.S3",
            ["acks"] = "all",
            ["retries"] = "0",
            ["message.timeout.ms"] = "10000",
            ["linger.ms"] = "1",
            ["batch.num.messages"] = $"{batchRecordsMax}",
            ["queue.buffering.max.kbytes"] = "16384",
            ["compression.codec"] = settings.Compression,
            ["enable.metrics.push"] = "false",
            ["dotnet.producer.delivery.report.fields"] = "none",

            // The hash of MinIO's client, so that a key stays in its partition after a move from MinIO.
            ["partitioner"] = "fnv1a_random",
            ["security.protocol"] = (login is null ? "" : "sasl_") + (tls.IsOn ? "ssl" : "plaintext"),
            ["sasl.mechanism"] = login is null ? null : settings.Mechanism,
            ["sasl.username"] = login?.User,
            ["sasl.password"] = login?.Password,
            ["ssl.ca.location"] = tls.AuthorityFile,
            ["ssl.ca.pem"] = tls.ExportAuthorities(),
            ["ssl.certificate.location"] = tls.CertificateFile,
            ["ssl.key.location"] = tls.KeyFile,
            ["enable.ssl.certificate.verification"] = tls.SkipsVerify ? "false" : "true",
            ["ssl.endpoint.identification.algorithm"] = tls.SkipsVerify ? "none" : "https",
        };
        var given = values.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => pair.Value!);

        // Without handlers the library writes to standard error.
        return new ProducerBuilder<byte[], byte[]>(given)
            .SetLogHandler((_, _) => { })
            .SetErrorHandler((_, error) =>
                _lastFault = error.Code == ErrorCode.Local_AllBrokersDown ? _lastFault ?? error.Reason : error.Reason)
            .Build();
    }
}
