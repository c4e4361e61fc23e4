// A bucket's deletions and overwrites as events, newest first. See ADR 0159.
import { list } from "../kit/xml.js";
import { folderOf } from "./paths.js";
import { askUndo, decodeKey } from "./undo.js";

/** As in the server's RemovalEvents, which joins the removals of one page. */
const [PAUSE_MS, FOLDER_PAUSE_MS] = [10_000, 1_000];
const SUMS = ["Objects", "Size", "Absent", "Restored"];

const topOf = (key) => key.slice(0, key.indexOf("/") + 1);

const toEvent = (item) => ({
    ...item,
    ...Object.fromEntries(SUMS.map((name) => [name, Number(item[name])])),
    ...Object.fromEntries(["Folder", "FirstKey", "LastKey"].map((name) => [name, decodeKey(item[name])])),
    Overwritten: item.Overwritten === "true",
});

const continues = (later, earlier) =>
    Date.parse(later.Since) - Date.parse(earlier.Until) <=
    (topOf(later.FirstKey) === topOf(earlier.LastKey) ? PAUSE_MS : FOLDER_PAUSE_MS);

function join(later, earlier) {
    while (!earlier.Folder.startsWith(later.Folder)) later.Folder = folderOf(later.Folder.slice(0, -1));
    SUMS.forEach((name) => (later[name] += earlier[name]));
    Object.assign(later, { Since: earlier.Since, FirstKey: earlier.FirstKey });
}

/** `readMore()` adds a page to `events`, and leaves the server's answer in `page`. */
export function removalsOf(bucket, prefix, signal) {
    const oldest = new Map();
    return {
        events: [],
        async readMore() {
            this.page = await askUndo("GET", bucket, { event: "", prefix, until: this.page?.NextUntil }, signal);
            for (const event of list(this.page.Event).map(toEvent)) {
                const kind = `${event.Overwritten} ${event.By}`;
                if (oldest.has(kind) && continues(oldest.get(kind), event)) join(oldest.get(kind), event);
                else oldest.set(kind, this.events[this.events.push(event) - 1]);
            }
        },
        /** Whether the event may go on in the pages that are not read yet. */
        isOpen(event) {
            const isOldest = oldest.get(`${event.Overwritten} ${event.By}`) === event;
            return isOldest && Date.parse(event.Since) - Date.parse(this.page.NextUntil) <= PAUSE_MS;
        },
    };
}
