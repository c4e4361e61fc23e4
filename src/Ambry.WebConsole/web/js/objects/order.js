// The orders of a folder's rows and of a search's results.
const RANKS = new Map([
    ["name", () => 0],
    ["newest", (item) => -Date.parse(item.modified)],
    ["oldest", (item) => Date.parse(item.modified)],
    ["largest", (item) => -item.size],
    ["smallest", (item) => item.size],
]);

export const isOrder = (order) => RANKS.has(order);

/** Equal items keep their order, which is the server's by key. Folders stay in front. */
export function sorted(items, order) {
    const rankOf = RANKS.get(order);
    const objects = items.filter((item) => !item.isFolder).map((item) => [rankOf(item), item]);
    return [...items.filter((item) => item.isFolder), ...objects.sort(([a], [b]) => a - b).map(([, item]) => item)];
}

/** As on the server: a part of the name in any case, or the whole name if the text has a star. */
export function matches(name, text) {
    const [lower, [first, ...pieces]] = [name.toLowerCase(), text.toLowerCase().split("*")];
    if (pieces.length === 0) return lower.includes(first);
    const last = pieces.pop();
    let end = first.length;
    for (const piece of pieces) {
        const at = lower.indexOf(piece, end);
        if (at < 0) return false;
        end = at + piece.length;
    }
    return lower.startsWith(first) && lower.slice(end).endsWith(last);
}
