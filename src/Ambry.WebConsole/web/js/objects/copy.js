// Copies, moves and restores. The bytes never pass through the browser.
import { ApiError, call } from "../kit/api.js";
import { check, field } from "../kit/controls.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { count } from "../kit/format.js";
import { s3, s3Response } from "../kit/s3.js";
import { inParallel, runTask } from "../kit/tasks.js";
import { namesOf } from "./delete.js";
import { undoText } from "./keeping.js";
import { expand, listVersions } from "./listing.js";
import { reloadIfIn } from "./paths.js";

/** S3 does not carry these over by itself, and an encrypted object must not become a plain one. */
const KEPT = [
    "x-amz-server-side-encryption",
    "x-amz-server-side-encryption-aws-kms-key-id",
    "x-amz-server-side-encryption-bucket-key-enabled",
    "x-amz-storage-class",
    "x-amz-website-redirect-location",
];

/** Returns the ETag of the source that was copied. */
export async function copyObject(source, versionId, target, more) {
    const { headers: stored } = await s3Response("HEAD", source, { query: { versionId } });
    const headers = {
        ...Object.fromEntries([...stored].filter(([name]) => KEPT.includes(name))),
        "x-amz-copy-source":
            source.split("/").map(encodeURIComponent).join("/") +
            (versionId ? `?versionId=${encodeURIComponent(versionId)}` : ""),
        "x-amz-copy-source-if-match": stored.get("ETag"),
        ...more,
    };
    await s3("PUT", target, { headers });
    return stored.get("ETag");
}

/** Calls work(item) for the wanted objects of a selection, as a task. */
const forEach = (title, verb, place, selection, isWanted, work) =>
    runTask(title, async ({ signal, progress, fail }) => {
        let done = 0;
        for await (const items of expand(place, selection, signal)) {
            await inParallel(
                items.filter(isWanted),
                4,
                (item) =>
                    signal.aborted ||
                    work(item).then(
                        () => progress(`${verb} ${count(++done, "object")} so far.`),
                        (fault) => fail(item.key, fault),
                    ),
            );
        }
        return `${verb} ${count(done, "object")}.`;
    });

function startCopy(place, selection, isMove, values) {
    const base = `${values.bucket.trim()}/${values.folder.replace(/[^/]$/, "$&/").replace(/^\/$/, "")}`;
    const [first] = selection;
    const targetOf = (key) =>
        base +
        (values.name
            ? values.name + key.slice(first.key.length - (first.isFolder ? 1 : 0))
            : key.slice(place.folder.length));
    const sourceOf = (item) => `${place.bucket}/${item.key}`;
    const overlaps = (target) =>
        selection.some((item) => (item.isFolder ? target.startsWith(sourceOf(item)) : target === sourceOf(item)));
    const intoItself = new ApiError(400, "The destination is a part of the selection. Choose another.");
    if (selection.some((item) => overlaps(targetOf(item.key)))) throw intoItself;

    const work = async (item) => {
        if (overlaps(targetOf(item.key))) throw intoItself;
        const etag = await copyObject(
            sourceOf(item),
            item.versionId,
            targetOf(item.key),
            !values.replace && { "If-None-Match": "*" },
        );
        // An object that was overwritten since its copy stays.
        if (isMove) await s3("DELETE", sourceOf(item), { headers: { "If-Match": etag } });
    };
    const explain = (fault) =>
        Promise.reject(
            fault.status === 412 ? new Error("The destination exists, or the source has just changed.") : fault,
        );
    return forEach(
        [isMove ? "Move to " : "Copy to ", userText(base)],
        isMove ? "Moved" : "Copied",
        place,
        selection,
        (item) => !item.isMarker,
        (item) => work(item).catch(explain),
    );
}

export async function askToCopy(place, selection, isMove, onDone = () => reloadIfIn(place.bucket)) {
    const { buckets } = await call("GET", "buckets");
    const label = isMove ? "Move" : "Copy";
    const name = selection.length === 1 && selection[0].key.slice(place.folder.length).replace(/\/$/, "");
    dialog(
        `${label} ${count(selection.length, "item")}`,
        [
            namesOf(selection),
            field("To bucket", "bucket", { value: place.bucket, required: true, list: "bucket-names" }),
            h(
                "datalist",
                { id: "bucket-names" },
                buckets.map((bucket) => h("option", { value: bucket.name })),
            ),
            field("To folder", "folder", { value: place.folder, placeholder: "The top of the bucket" }),
            name && field("Name", "name", { value: name, required: true }),
            check("Replace existing objects", "replace"),
        ],
        { label, submit: (values) => void startCopy(place, selection, isMove, values).then(onDone) },
    );
}

/** Removes the delete markers above a key's newest version. */
async function undelete(bucket, key) {
    const versions = (await listVersions(bucket, { prefix: key, "max-keys": 100 })).items.filter(
        (item) => item.key === key,
    );
    const newest = versions.findIndex((item) => !item.isMarker);
    if (newest < 0) throw new Error("No version was found below its delete markers.");
    for (const { versionId } of versions.slice(0, newest))
        await s3("DELETE", `${bucket}/${key}`, { query: { versionId } });
}

/** While versioning is suspended, a restore replaces the present version. */
export const lossWarning = (keeps) =>
    !keeps?.versions && [
        note("warning", "Unless versioning is enabled, the present content is replaced. ", undoText(keeps, "it")),
        typedConfirmation("overwrite"),
    ];

export function askToRestore(place, selection) {
    const { bucket, view } = place;
    const [text, isWanted, work] = view.at
        ? [
              "The versions of that time are copied onto the present ones. Objects that were added since stay.",
              (item) => !item.isLatest,
              ({ key, versionId }) => copyObject(`${bucket}/${key}`, versionId, `${bucket}/${key}`),
          ]
        : [
              "Each deleted object comes back in its newest version.",
              (item) => item.isMarker,
              (item) => undelete(bucket, item.key),
          ];
    const submit = () =>
        void forEach(["Restore in ", userText(bucket)], "Restored", place, selection, isWanted, work).then(() =>
            reloadIfIn(bucket),
        );
    dialog(
        `Restore ${count(selection.length, "item")}`,
        [namesOf(selection), h("p", text), view.at && lossWarning(place.keeps)],
        {
            label: "Restore",
            submit,
        },
    );
}
