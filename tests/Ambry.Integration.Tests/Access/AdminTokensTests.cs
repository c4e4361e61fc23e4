using Ambry.Access;
using Ambry.Admin;
using Ambry.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Access;

/// <summary>Tokens in files, which change while the process runs.</summary>
public sealed class AdminTokensTests : IDisposable
{
    private const string Old = "old-0123456789abcdef";
    private const string New = "new-0123456789abcdef";

    private readonly string _file = Path.GetTempFileName();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_token_is_replaced_without_a_gap()
    {
        AdminTokens tokens = await LoadAsync(Old);
        (await IsKnownAsync(tokens, Old)).ShouldBeTrue();
        (await IsKnownAsync(tokens, New)).ShouldBeFalse();

        await TakeAsync($"{New}\n{Old}\n");
        (await IsKnownAsync(tokens, Old)).ShouldBeTrue();
        (await IsKnownAsync(tokens, New)).ShouldBeTrue();

        await TakeAsync(New);
        (await IsKnownAsync(tokens, Old)).ShouldBeFalse();
        (await IsKnownAsync(tokens, New)).ShouldBeTrue();
    }

    [Theory]
    [InlineData("")]
    [InlineData("short")]
    [InlineData(null)]
    public async Task A_file_that_cannot_be_used_leaves_the_tokens_that_there_were(string? text)
    {
        AdminTokens tokens = await LoadAsync(Old);
        if (text is null)
        {
            File.Delete(_file);
        }
        else
        {
            await File.WriteAllTextAsync(_file, text);
        }

        _time.Advance(TimeSpan.FromSeconds(11));

        (await IsKnownAsync(tokens, Old)).ShouldBeTrue();
        await Should.ThrowAsync<StartupException>(() => AdminTokens.LoadAsync([Setting()], _time, default));
    }

    private static async Task<bool> IsKnownAsync(AdminTokens tokens, string token) =>
        await tokens.FindAsync(token, NullLogger.Instance, default) is { Name: "ops", Right: OperatorRight.Operate };

    private AdminTokenSetting Setting() => new("ops", OperatorRight.Operate, null, _file);

    private async Task<AdminTokens> LoadAsync(string text)
    {
        await File.WriteAllTextAsync(_file, text);
        return await AdminTokens.LoadAsync([Setting()], _time, default);
    }

    private async Task TakeAsync(string text)
    {
        await File.WriteAllTextAsync(_file, text);
        _time.Advance(TimeSpan.FromSeconds(11));
    }
}
