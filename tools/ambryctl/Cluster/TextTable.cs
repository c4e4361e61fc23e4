using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>Rows in columns as wide as their widest cell, two blanks apart. Not thread safe.</summary>
internal sealed class TextTable(params string[] head)
{
    private readonly List<string[]> _rows = [head];

    /// <param name="row">Printed as one line, regardless of the cells' content.</param>
    public void Add(params PlainText[] row) => _rows.Add([.. row.Select(cell => cell.ToString())]);

    public async Task PrintAsync(TextWriter output)
    {
        int[] widths = [.. Enumerable.Range(0, head.Length).Select(column => _rows.Max(row => row[column].Length))];
        foreach (string[] row in _rows)
        {
            await output.WriteLineAsync(
                string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
        }
    }
}
