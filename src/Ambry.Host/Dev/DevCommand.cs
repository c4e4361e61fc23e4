using System.CommandLine;
using System.CommandLine.Parsing;
using Ambry.Host.Admin;
using Ambry.Log;

namespace Ambry.Host.Dev;

/// <summary>The command line of `ambry dev`.</summary>
internal static class DevCommand
{
    private static readonly Option<string> Data = new("--data")
    {
        Description = "Folder that holds everything; made when missing.",
        HelpName = "DIR",
        DefaultValueFactory = _ => "./ambry-data",
    };

    private static readonly Option<string> Listen = new("--listen")
    {
        Description = "Where S3 clients connect.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => "127.0.0.1:9000",
    };

    private static readonly Option<string?> TlsCertificate = new("--tls-certificate")
    {
        Description = "PEM file with the certificate of the S3 listener, and the chain to its authority behind it. "
            + "With it clients connect with TLS, over HTTP/1.1 or HTTP/2.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> TlsKey = new("--tls-key")
    {
        Description = "PEM file with the private key of that certificate.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Admin = new("--admin")
    {
        Description = "Where health checks and operators connect. Operators show the token of "
            + $"{AdminToken.Variable}, else that in {AdminTokenFile.FileName} in the data folder; without the variable "
            + "none is needed on a loopback address.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => "127.0.0.1:9001",
    };

    private static readonly Option<string?> AdminTlsCertificate = new("--admin-tls-certificate")
    {
        Description = "PEM file with the certificate of the admin listener, as --tls-certificate is that of the S3 "
            + "listener.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> AdminTlsKey = new("--admin-tls-key")
    {
        Description = "PEM file with the private key of that certificate.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Region = new("--region")
    {
        Description = "Region that signatures must name.",
        HelpName = "NAME",
        DefaultValueFactory = _ => "us-east-1",
    };

    private static readonly Option<string[]> Domain = new("--domain")
    {
        Description = "Host name whose sub-domains are buckets (virtual-host style); may be repeated.",
        HelpName = "NAME",
    };

    private static readonly Option<string[]> CorsOrigin = new("--cors-origin")
    {
        Description = "Origin whose pages may use buckets without CORS rules of their own, or '*'; may be repeated.",
        HelpName = "ORIGIN",
    };

    private static readonly Option<DurabilityMode> Durability = new("--durability")
    {
        Description = "When a write is answered: 'group' after an fdatasync that concurrent writes share, 'each' after "
            + "one of its own, 'interval' from the page cache (a power cut loses the last seconds).",
        HelpName = "group|each|interval",
        DefaultValueFactory = _ => DurabilityMode.Group,
        CustomParser = ParseDurability,
    };

    private static readonly Option<string> SegmentSize = Bytes(
        "--segment-size",
        "Space that each partition takes of the disk at a time, and gives back at a time; 8MiB to 1GiB.",
        "128MiB");

    private static readonly Option<string> DeletedRetention = new("--deleted-retention")
    {
        Description = "How long the space of deleted objects is kept before it may be given back, such as 0s or 7d.",
        HelpName = "DURATION",
        DefaultValueFactory = _ => "7d",
    };

    private static readonly Option<string> CompactionRate = Bytes(
        "--compaction-rate", "Bytes a second that compaction copies at most; 0 knows no limit.", "10MiB");

    private static readonly Option<string> ScrubRate = Bytes(
        "--scrub-rate", "Bytes a second of stored data whose checksums are verified; 0 verifies none.", "1MiB");

    private static readonly Option<string> NameCache = Bytes(
        "--name-cache",
        "Memory for names that were read lately, about 150 bytes each; more suits many millions of objects.",
        "40MiB");

    private static readonly Option<string> AbandonedUploadsAfter = new("--abandoned-uploads-after")
    {
        Description = "After how long without a new part a multipart upload is aborted, such as 7d; 0s for never.",
        HelpName = "DURATION",
        DefaultValueFactory = _ => "0s",
    };

    private static readonly Option<bool> HardDelete = new("--hard-delete")
    {
        Description = "Overwrite deleted content with zeros once its retention is over.",
    };

    private static readonly Option<bool> Verbose = new("--verbose", "-v")
    {
        Description = "Log every request.",
    };

    public static Command Create()
    {
        var command = new Command("dev", "Run everything in one process on one disk (the default verb).")
        {
            Data, Listen, TlsCertificate, TlsKey, Admin, AdminTlsCertificate, AdminTlsKey, Region, Domain,
            CorsOrigin, Durability, SegmentSize, DeletedRetention, CompactionRate, ScrubRate, NameCache,
            AbandonedUploadsAfter, HardDelete, Verbose,
        };
        AddPairCheck(command, TlsCertificate, TlsKey);
        AddPairCheck(command, AdminTlsCertificate, AdminTlsKey);
        AddAddressCheck(Listen);
        AddAddressCheck(Admin);
        AddTokenCheck();
        AddBytesCheck(SegmentSize, EmbeddedOptions.SegmentBytesMin, EmbeddedOptions.SegmentBytesMax);
        AddBytesCheck(CompactionRate, 0, long.MaxValue);
        AddBytesCheck(ScrubRate, 0, long.MaxValue);
        AddBytesCheck(NameCache, 0, long.MaxValue);
        AddDurationCheck(DeletedRetention);
        AddDurationCheck(AbandonedUploadsAfter);
        command.SetAction((parsed, token) => DevServer.RunAsync(Read(parsed), token));
        return command;
    }

    private static DurabilityMode ParseDurability(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        if (!Enum.TryParse(text, ignoreCase: true, out DurabilityMode mode) || !Enum.IsDefined(mode))
        {
            result.AddError($"--durability: must be group, each or interval, not '{text}'.");
        }

        return mode;
    }

    private static void AddPairCheck(Command command, Option<string?> certificate, Option<string?> key) =>
        command.Validators.Add(result =>
        {
            if (result.GetResult(certificate) is null != result.GetResult(key) is null)
            {
                result.AddError($"{certificate.Name} and {key.Name} need each other.");
            }
        });

    private static void AddAddressCheck(Option<string> option) => option.Validators.Add(result =>
    {
        if (!ListenAddress.TryParse(result.GetValueOrDefault<string>() ?? "", out _, out string fault))
        {
            result.AddError($"{option.Name}: {fault}");
        }
    });

    private static void AddTokenCheck() => Admin.Validators.Add(result =>
    {
        if (AdminToken.Read(Environment.GetEnvironmentVariable) is { } token
            && AdminToken.FaultOf(token) is { } fault)
        {
            result.AddError($"{Admin.Name}: {AdminToken.Variable} {fault}.");
        }
    });

    private static Option<string> Bytes(string name, string description, string value) => new(name)
    {
        Description = description,
        HelpName = "BYTES",
        DefaultValueFactory = _ => value,
    };

    private static void AddBytesCheck(Option<string> option, long least, long most) => option.Validators.Add(result =>
    {
        if (!Quantity.TryParseBytes(result.GetValueOrDefault<string>() ?? "", out long bytes))
        {
            result.AddError($"{option.Name}: not a number of bytes, such as 64MiB.");
        }
        else if (bytes < least || bytes > most)
        {
            result.AddError($"{option.Name}: must be between {least} and {most} bytes.");
        }
    });

    private static void AddDurationCheck(Option<string> option) => option.Validators.Add(result =>
    {
        if (!Quantity.TryParseDuration(result.GetValueOrDefault<string>() ?? "", out _))
        {
            result.AddError($"{option.Name}: not a duration such as 30s, 12h or 7d.");
        }
    });

    private static long ReadBytes(ParseResult parsed, Option<string> option)
    {
        Quantity.TryParseBytes(parsed.GetValue(option)!, out long bytes);
        return bytes;
    }

    private static TlsFiles? ReadTls(ParseResult parsed, Option<string?> certificate, Option<string?> key) =>
        parsed.GetValue(certificate) is { } file
            ? new TlsFiles(Path.GetFullPath(file), Path.GetFullPath(parsed.GetValue(key)!))
            : null;

    private static DevOptions Read(ParseResult parsed)
    {
        ListenAddress.TryParse(parsed.GetValue(Listen)!, out var listen, out _);
        ListenAddress.TryParse(parsed.GetValue(Admin)!, out var admin, out _);
        Quantity.TryParseDuration(parsed.GetValue(DeletedRetention)!, out TimeSpan retention);
        TlsFiles? tls = ReadTls(parsed, TlsCertificate, TlsKey);
        TlsFiles? adminTls = ReadTls(parsed, AdminTlsCertificate, AdminTlsKey);
        Quantity.TryParseDuration(parsed.GetValue(AbandonedUploadsAfter)!, out TimeSpan abandoned);
        return new DevOptions
        {
            DataFolder = Path.GetFullPath(parsed.GetValue(Data)!),
            Listen = listen! with { IsSecure = tls is not null },
            Tls = tls,
            Admin = admin! with { IsSecure = adminTls is not null },
            AdminTls = adminTls,
            AdminToken = AdminToken.Read(Environment.GetEnvironmentVariable),
            Region = parsed.GetValue(Region)!,
            Domains = parsed.GetValue(Domain) ?? [],
            CorsOrigins = parsed.GetValue(CorsOrigin) ?? [],
            Durability = parsed.GetValue(Durability),
            SegmentBytes = ReadBytes(parsed, SegmentSize),
            DeletedRetention = retention,
            CompactionBytesPerSecond = ReadBytes(parsed, CompactionRate),
            ScrubBytesPerSecond = ReadBytes(parsed, ScrubRate),
            NameCacheBytes = ReadBytes(parsed, NameCache),
            AbandonedUploadsAfter = abandoned,
            HardDelete = parsed.GetValue(HardDelete),
            Verbose = parsed.GetValue(Verbose),
        };
    }
}
