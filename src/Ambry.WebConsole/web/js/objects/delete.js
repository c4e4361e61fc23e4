import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { count } from "../kit/format.js";
import { s3 } from "../kit/s3.js";
import { runTask } from "../kit/tasks.js";
import { list } from "../kit/xml.js";
import { undoNotice } from "./keeping.js";
import { expand, listUploads, listVersions, pagesOf } from "./listing.js";
import { reloadIfIn } from "./paths.js";
import { prepareUndo } from "./undo.js";

const NAMES_SHOWN = 5;

/** XML cannot carry these characters, and an upload has no batch operation. */
const goesAlone = (item) => item.uploadId || /[\p{Cc}\ufffe\uffff]/u.test(item.key);

/** Deletes up to 1,000 items, and returns how many are gone. */
async function deleteItems(bucket, items, fail) {
    const together = items
        .filter((item) => !goesAlone(item))
        .map((item) => ({ Key: item.key, VersionId: item.versionId }));
    const answer =
        together.length > 0 &&
        (await s3("POST", bucket, { query: { delete: "" }, document: { Delete: { Quiet: true, Object: together } } }));
    const failures = list(answer.Error).map((error) => [error.Key, new Error(error.Message)]);
    for (const { key, versionId, uploadId } of items.filter(goesAlone)) {
        await s3("DELETE", `${bucket}/${key}`, { query: { versionId, uploadId } }).catch((fault) =>
            failures.push([key, fault]),
        );
    }
    failures.forEach((failure) => fail(...failure));
    return items.length - failures.length;
}

const titleOf = (bucket, [first, ...others] = []) =>
    first
        ? ["Delete ", userText(first.key), others.length > 0 && ` and ${others.length} more`]
        : ["Empty ", userText(bucket)];

/** With `mayOffer`, the result offers to undo the deletion of the selection. */
const deleteAll = (bucket, pages, selection, mayOffer) =>
    runTask(titleOf(bucket, selection), async ({ signal, progress, fail, offer }) => {
        const undo = mayOffer && (await prepareUndo(bucket, selection));
        if (undo) offer("Undo", undo);
        let done = 0;
        for await (const items of pages(signal)) {
            done += await deleteItems(bucket, items, fail);
            progress(`Deleted ${count(done, "item")} so far.`);
        }
        return `Deleted ${count(done, "item")}.`;
    });

export const emptyBucket = (bucket) =>
    deleteAll(bucket, async function* (signal) {
        yield* pagesOf((cursor) => listVersions(bucket, cursor, signal));
        yield* pagesOf((cursor) => listUploads(bucket, cursor, signal));
    }).then(() => reloadIfIn(bucket));

export const namesOf = (selection) =>
    h(
        "ul",
        selection
            .slice(0, NAMES_SHOWN)
            .map((item) => h("li", userText(item.key), item.isFolder && " and everything in it")),
        selection.length > NAMES_SHOWN && h("li", `and ${selection.length - NAMES_SHOWN} more`),
    );

export function askToDelete(place, selection, onDone = () => reloadIfIn(place.bucket)) {
    const isVersioned = place.keeps?.versions;
    dialog(
        `Delete ${count(selection.length, "item")}`,
        [
            namesOf(selection),
            isVersioned ? h("p", "The versions stay, so this can be restored.") : undoNotice(place, selection),
            !isVersioned && selection.some((item) => item.isFolder) && typedConfirmation("delete"),
        ],
        {
            label: "Delete",
            danger: true,
            submit: () =>
                void deleteAll(
                    place.bucket,
                    (signal) => expand(place, selection, signal),
                    selection,
                    !isVersioned,
                ).then(onDone),
        },
    );
}
