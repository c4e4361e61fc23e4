namespace Ambry.Mc;

internal static class Program
{
    private static Task<int> Main(string[] words) => CommandLine.RunAsync(
        words,
        new Terminal(Console.Out, Console.Error, Environment.GetEnvironmentVariable)
        {
            Input = Console.In,
            Content = Console.OpenStandardInput(),
        });
}
