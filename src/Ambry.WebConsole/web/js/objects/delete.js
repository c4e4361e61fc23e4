import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { count, duration } from "../kit/format.js";
import { s3 } from "../kit/s3.js";
import { runTask } from "../kit/tasks.js";
import { list } from "../kit/xml.js";
import { expand, listUploads, listVersions, pagesOf } from "./listing.js";
import { folderOf, reloadIfIn } from "./paths.js";
import { findUndo, undoDeletion } from "./undo.js";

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

/** With the `selection`, the result offers to undo the deletion. */
const deleteAll = (bucket, pages, selection) =>
    runTask(["Delete from ", userText(bucket)], async ({ signal, progress, fail, offer }) => {
        const undo = selection && (await findUndo(bucket, folderOf(selection[0].key)));
        if (undo) offer("Undo", () => undoDeletion(bucket, selection, undo.Now));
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

/** The dialog does not wait for this answer, because a second press would then open a second dialog. */
function undoNotice(place, selection) {
    if (place.isVersioned) return h("p", "The versions stay, so you can restore them.");
    const notice = h("p", { "aria-live": "polite" }, "You may not be able to undo this.");
    findUndo(place.bucket, folderOf(selection[0].key)).then(
        (undo) => {
            notice.textContent = undo
                ? `You can undo this for ${duration(Number(undo.RetentionSeconds))}, or less if the disks fill up.`
                : "You cannot undo this.";
        },
        (fault) => notice.append(" ", fault.message),
    );
    return notice;
}

export function askToDelete(place, selection, onDone = () => reloadIfIn(place.bucket)) {
    const undoable = !place.isVersioned && selection;
    dialog(
        `Delete ${count(selection.length, "item")}`,
        [
            namesOf(selection),
            undoNotice(place, selection),
            !place.isVersioned && selection.some((item) => item.isFolder) && typedConfirmation("delete"),
        ],
        {
            label: "Delete",
            danger: true,
            submit: () =>
                void deleteAll(place.bucket, (signal) => expand(place, selection, signal), undoable).then(onDone),
        },
    );
}
