using System.Buffers.Text;
using System.Text;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>
/// Pages lists by MaxItems and Marker. A marker is the sort key of the next item, so changes between two requests make
/// a list neither skip nor repeat the items that stay.
/// </summary>
internal static class Paging
{
    private const int ItemsDefault = 100;
    private const int ItemsMax = 1000;
    private const int MarkerLengthMax = 1024;

    /// <summary>Returns one page, and adds IsTruncated and Marker to the result.</summary>
    /// <param name="listFrom">Lists the items from a key on, in ordinal order of their keys.</param>
    /// <param name="countMax">A page may be shorter than MaxItems.</param>
    /// <param name="admits">Receives the items of the page in order, and ends it before the first it refuses.</param>
    public static List<T> Take<T>(
        IamCall call,
        QueryResult result,
        Func<string, IEnumerable<T>> listFrom,
        Func<T, string> keyOf,
        int countMax = ItemsMax,
        Func<T, bool>? admits = null)
    {
        int count = Math.Min(call.Parameters.Integer("MaxItems", 1, ItemsMax) ?? ItemsDefault, countMax);
        string marker = call.Parameters.Optional("Marker", 1, MarkerLengthMax) ?? "";
        string from = Base64Url.IsValid(marker)
            ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(marker))
            : throw IamErrors.Validation("Invalid Marker.");
        List<T> page = [.. listFrom(from).Take(count + 1)];
        if (admits is not null)
        {
            count = page.Take(count).TakeWhile(admits).Count();
        }

        result.Add("IsTruncated", page.Count > count);
        if (page.Count > count)
        {
            result.Add("Marker", Base64Url.EncodeToString(Encoding.UTF8.GetBytes(keyOf(page[count]))));
            page.RemoveRange(count, page.Count - count);
        }

        return page;
    }

    /// <summary>A page of entities that an index lists in order.</summary>
    public static QueryResult OfEntities<T>(
        IamCall call, string name, Func<string, IEnumerable<T>> listFrom, Func<T, QueryResult> describe)
        where T : IamEntity
    {
        var result = new QueryResult();
        result.Add(name, Take(call, result, listFrom, IamAccount.KeyOf).ConvertAll(entity => describe(entity)));
        return result;
    }

    /// <summary>A page of a short list in any order.</summary>
    public static QueryResult Of<T>(
        IamCall call, string name, IEnumerable<T> items, Func<T, string> keyOf, Func<T, object> describe)
    {
        var result = new QueryResult();
        List<T> page = Take(call, result, from => Sort(items, keyOf, from), keyOf);
        result.Add(name, page.ConvertAll(item => describe(item)));
        return result;
    }

    public static IEnumerable<T> Sort<T>(IEnumerable<T> items, Func<T, string> keyOf, string from) =>
        items.Where(item => string.CompareOrdinal(keyOf(item), from) >= 0).OrderBy(keyOf, StringComparer.Ordinal);
}
