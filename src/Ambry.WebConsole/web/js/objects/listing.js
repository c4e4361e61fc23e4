// Pages of keys. An item is { key, size, modified, etag, versionId, isMarker, isLatest } or { key, isFolder }.
import { s3Response } from "../kit/s3.js";

/** Keys come URL-encoded, because XML cannot carry all of their characters. */
const decode = (text) => decodeURIComponent(text.replaceAll("+", " "));

function toItem(element) {
    const fields = {};
    for (let child = element.firstElementChild; child; child = child.nextElementSibling)
        fields[child.localName] = child.textContent;
    return {
        key: decode(fields.Key),
        size: Number(fields.Size ?? 0),
        modified: fields.LastModified ?? fields.Initiated,
        etag: fields.ETag,
        versionId: fields.VersionId,
        uploadId: fields.UploadId,
        isLatest: fields.IsLatest !== "false",
        isMarker: element.localName === "DeleteMarker",
    };
}

/** Reads the elements in order, which alone tells a version from a marker of the same moment. */
async function readPage(bucket, query, signal, toCursor) {
    const response = await s3Response("GET", bucket, { query: { ...query, "encoding-type": "url" }, signal });
    const root = new DOMParser().parseFromString(await response.text(), "application/xml").documentElement;
    const [items, folders, rest] = [[], [], {}];
    for (const element of root.children) {
        if (["Contents", "Version", "DeleteMarker", "Upload"].includes(element.localName)) items.push(toItem(element));
        else if (element.localName === "CommonPrefixes")
            folders.push({ key: decode(element.textContent), isFolder: true });
        else rest[element.localName] = element.textContent;
    }
    return { items, folders, next: rest.IsTruncated === "true" ? toCursor(rest) : null };
}

export const listVersions = (bucket, query, signal) =>
    readPage(bucket, { versions: "", ...query }, signal, (page) => ({
        "key-marker": decode(page.NextKeyMarker),
        "version-id-marker": page.NextVersionIdMarker || null,
    }));

export const listUploads = (bucket, query, signal) =>
    readPage(bucket, { uploads: "", ...query }, signal, (page) => ({
        "key-marker": decode(page.NextKeyMarker),
        "upload-id-marker": page.NextUploadIdMarker,
    }));

/** One item for each key: as it is, as it was at `view.at`, or with the deleted ones. Add `next` to the query to go on. */
export async function listView(bucket, view, query, signal) {
    if (!view.at && !view.deleted) {
        return readPage(bucket, { "list-type": 2, ...query }, signal, (page) => ({
            "continuation-token": page.NextContinuationToken,
        }));
    }
    const { items, folders, next } = await listVersions(bucket, query, signal);
    const moment = view.at ? Date.parse(view.at) : Infinity;
    const chosen = items
        .filter((item) => Date.parse(item.modified) <= moment)
        .filter((item, i, all) => item.key !== all[i - 1]?.key);
    // The older versions of a key that is settled need not be read.
    if (next && next["key-marker"] === chosen.at(-1)?.key) next["version-id-marker"] = null;
    return { items: chosen.filter((item) => !item.isMarker || !view.at), folders, next };
}

/** Yields the items of each page that read(cursor) returns. */
export async function* pagesOf(read) {
    for (let cursor = {}; cursor;) {
        const page = await read(cursor);
        yield page.items;
        cursor = page.next;
    }
}

/** Yields the selected objects and those below the selected folders, a page at a time. */
export async function* expand({ bucket, view }, selection, signal) {
    yield selection.filter((item) => !item.isFolder);
    for (const folder of selection.filter((item) => item.isFolder)) {
        yield* pagesOf((cursor) => listView(bucket, view, { prefix: folder.key, ...cursor }, signal));
    }
}
