// Requests to ?undo.
import { orNull } from "../kit/api.js";
import { h, userText } from "../kit/dom.js";
import { count, number, time } from "../kit/format.js";
import { s3 } from "../kit/s3.js";
import { inParallel, runTask } from "../kit/tasks.js";
import { list } from "../kit/xml.js";
import { mayUndo } from "./keeping.js";
import { folderOf, reloadIfIn } from "./paths.js";

export const askUndo = (method, bucket, query, signal) => s3(method, bucket, { query: { undo: "", ...query }, signal });

export const decodeKey = (text) => decodeURIComponent(text.replaceAll("+", " "));

const ADVICE = {
    Acl: "The ACL was not restored. In Recently deleted, choose Show restored and then Restore ACLs.",
    Overwritten: "An overwritten or earlier object was not restored. Recently deleted lists it.",
    NotPublic:
        "Not restored, because it was deleted before the bucket became public. To publish it, open the deletion in Recently deleted and restore the object there.",
};

/** Groups the omissions of a restore by their reason, and keeps the first key of each. */
function omissions() {
    const groups = new Map();
    return {
        add({ Key, Code, Message }) {
            const text = ADVICE[Code] ?? `Not all was restored (${Message.split(";")[0]}).`;
            const { first, total } = groups.get(text) ?? { first: decodeKey(Key), total: 0 };
            groups.set(text, { first, total: total + 1 });
        },
        lines: () =>
            [...groups].map(([text, { first, total }]) => [
                h("strong", userText(first), total > 1 && ` and ${number(total - 1)} more`),
                `: ${text}`,
            ]),
    };
}

/** Restores or erases all that the queries select. A batch of queries starts when the one before it has ended. */
const changeAll = (method, title, verb) => (bucket, batches, options) =>
    runTask([title, userText(bucket)], async ({ signal, progress, fail, remark }) => {
        let [done, skipped, denied] = [0, 0, 0];
        const left = omissions();
        const change = async (query) => {
            let marker;
            do {
                const page = await askUndo(method, bucket, { ...query, ...options, marker }, signal);
                if (page.Horizon) fail("", new Error(`Objects deleted before ${time(page.Horizon)} may be missing.`));
                list(page.Failed).forEach((item) => fail(decodeKey(item.Key), new Error(item.Message)));
                list(page.Left).forEach(left.add);
                done += Number(page.Count);
                skipped += list(page.Skipped).length;
                denied += Number(page.Denied ?? 0);
                marker = page.NextMarker;
                progress(`${verb} ${count(done, "object")} so far.`);
            } while (marker);
        };
        try {
            for (const queries of batches) await inParallel(queries, 4, change);
        } finally {
            left.lines().forEach(remark);
        }
        if (denied > 0) fail("", new Error(`Your rights do not cover ${count(denied, "other object")}.`));
        return `${verb} ${count(done, "object")}.${skipped > 0 ? ` Left ${count(skipped, "newer object")} in place.` : ""}`;
    }).then(() => reloadIfIn(bucket));

export const restore = changeAll("POST", "Restore in ", "Restored");
export const erase = changeAll("DELETE", "Erase in ", "Erased");

/** Yields a query for the first object that each key lost to the selected overwrites. */
export async function* firstOverwritten(bucket, query) {
    let [marker, oldest] = [];
    do {
        const page = await askUndo("GET", bucket, { ...query, marker });
        for (const row of list(page.Deleted).filter((one) => one.Overwritten === "true")) {
            const key = decodeKey(row.Key);
            if (oldest && oldest.key !== key) yield oldest;
            oldest = { key, id: row.Id };
        }
        marker = page.NextMarker;
    } while (marker);
    if (oldest) yield oldest;
}

/** Call it before a deletion. Returns the action that undoes it, or null unless this user can. */
export async function prepareUndo(bucket, selection) {
    const state =
        (await mayUndo(bucket, selection)) &&
        (await askUndo("GET", bucket, { prefix: folderOf(selection[0].key), "max-keys": 0 }).catch(orNull(403, 503)));
    const queries = selection.map(({ key, isFolder }) => ({ [isFolder ? "prefix" : "key"]: key, since: state?.Now }));
    return state?.RetentionSeconds > 0 ? () => restore(bucket, [queries]) : null;
}
