// The multipart uploads that were begun and neither completed nor aborted.
import { allowed, orNull } from "../kit/api.js";
import { button, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { ago, bytes, count, time } from "../kit/format.js";
import { actions, card, empty, muted, table } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { s3 } from "../kit/s3.js";
import { list } from "../kit/xml.js";
import { listUploads } from "../objects/listing.js";

/** Each row costs a listing of its parts. */
const PAGE_ROWS = 25;

async function partsOf(bucket, { key, uploadId }, signal) {
    const parts = [];
    for (let marker = 0; marker !== null;) {
        const query = { uploadId, "part-number-marker": marker };
        const page = await s3("GET", `${bucket}/${key}`, { query, signal });
        parts.push(...list(page.Part));
        marker = page.IsTruncated === "true" ? page.NextPartNumberMarker : null;
    }
    return {
        parts: count(parts.length, "part"),
        size: bytes(parts.reduce((sum, part) => sum + Number(part.Size), 0)),
        latest: parts
            .map((part) => part.LastModified)
            .sort()
            .at(-1),
    };
}

const abort = (bucket, { key, uploadId }) =>
    change(
        "Abort the upload",
        h(
            "p",
            "The parts of ",
            userText(key),
            " are deleted, and nobody can restore them. A client that still sends them fails.",
        ),
        { label: "Abort", danger: true, submit: () => s3("DELETE", `${bucket}/${key}`, { query: { uploadId } }) },
    );

export async function uploadsPage({ name }, query, signal) {
    const cursor = { "key-marker": query["key-marker"], "upload-id-marker": query["upload-id-marker"] };
    const { items, next } = await listUploads(name, { ...cursor, "max-uploads": PAGE_ROWS }, signal);
    const mayAbort = await allowed(items.map(({ key }) => ["s3:AbortMultipartUpload", `${name}/${key}`]));
    // An upload may have ended meanwhile, or need its customer's key; and XML cannot carry every name.
    const rows = await Promise.all(
        items.map(async (item, i) => ({
            ...item,
            ...(await partsOf(name, item, signal).catch(orNull(400, 403, 404, 500))),
            mayAbort: mayAbort[i],
        })),
    );
    const definitions = [
        ["Key", (row) => userText(row.key), "text-break"],
        ["Begun", (row) => time(row.modified), "wide-only"],
        ["Last part", (row) => (row.latest ? ago(row.latest) : "–"), "wide-only"],
        ["Received", (row) => (row.size ? [row.size, muted(` in ${row.parts}`)] : "unknown"), "number"],
        ["", (row) => row.mayAbort && rowButton(`Abort ${row.key}`, "trash", () => abort(name, row)), "number"],
    ];
    const turn = (label, to) => button(label, href(["buckets", name, "uploads"], to), { small: true });
    const isLater = cursor["key-marker"] !== undefined;
    return card(
        "Unfinished uploads",
        [
            table(
                "Uploads",
                definitions,
                rows,
                empty("circle-check", `There are no${isLater ? " further" : ""} unfinished uploads.`),
            ),
            h(
                ".card-footer.actions.justify-content-between",
                muted("Their parts take space. A lifecycle rule can abort old ones."),
                actions(isLater && turn("First page"), next && turn("Next", next)),
            ),
        ],
        { flush: true },
    );
}
