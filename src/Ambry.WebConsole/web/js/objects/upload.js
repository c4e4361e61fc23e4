// Uploads with checksums, progress and retries. A large file goes in parts.
import { orNull, toError, tokenHeader, withQuery } from "../kit/api.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes, count, number } from "../kit/format.js";
import { crc32, s3, s3Response } from "../kit/s3.js";
import { inParallel, runTask } from "../kit/tasks.js";
import { toXml } from "../kit/xml.js";
import { undoNotice } from "./keeping.js";
import { reloadIfIn } from "./paths.js";

const PART_BYTES = 8 * 1024 * 1024;
const PARTS_MAX = 10_000;
const RETRY_SECONDS = [1, 3, 8];

/** A browser opens six connections to a server, and the pages need some too. */
const WIDTH = 4;

/** Returns the ETag. Only XMLHttpRequest reports the progress of a body. */
function put(query, headers, body, signal, onProgress) {
    signal.throwIfAborted();
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    signal.addEventListener("abort", abort);
    return new Promise((resolve, reject) => {
        request.open("PUT", withQuery("api/s3", query));
        Object.entries({ ...headers, ...tokenHeader() }).forEach((header) => request.setRequestHeader(...header));
        request.upload.onprogress = (event) => onProgress(event.loaded);
        request.onloadend = () =>
            request.status === 200
                ? resolve(request.getResponseHeader("ETag"))
                : reject(signal.aborted ? signal.reason : toError(request.status, request.responseText));
        request.send(body);
    }).finally(() => signal.removeEventListener("abort", abort));
}

async function retrying(attempt) {
    for (const seconds of RETRY_SECONDS) {
        const result = await attempt().then((value) => ({ value }), orNull(0, 500, 502, 503, 504));
        if (result) return result.value;
        await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    }
    return attempt();
}

async function sendBlob(query, headers, blob, { signal, advance }) {
    const ChecksumCRC32 = crc32(new Uint8Array(await blob.arrayBuffer()));
    let sent = 0;
    const onProgress = (loaded) => {
        advance(loaded - sent);
        sent = loaded;
    };
    const ETag = await retrying(() =>
        put(query, { ...headers, "x-amz-checksum-crc32": ChecksumCRC32 }, blob, signal, onProgress),
    );
    return { ETag, ChecksumCRC32 };
}

async function sendParts(path, headers, file, transfer) {
    const size = Math.max(PART_BYTES, Math.ceil(file.size / PARTS_MAX));
    const Part = Array.from({ length: Math.ceil(file.size / size) }, (_, i) => ({ PartNumber: i + 1 }));
    const { UploadId: uploadId } = await s3("POST", path, {
        query: { uploads: "" },
        headers: { ...headers, "x-amz-checksum-algorithm": "CRC32" },
    });
    try {
        await inParallel(Part, WIDTH, async (part) => {
            const partNumber = part.PartNumber;
            Object.assign(
                part,
                await sendBlob(
                    { path, uploadId, partNumber },
                    {},
                    file.slice((partNumber - 1) * size, partNumber * size),
                    transfer,
                ),
            );
        });
        transfer.signal.throwIfAborted();
        // Here a checksum header would describe the object, so the document goes as a plain body.
        await retrying(() =>
            s3("POST", path, { query: { uploadId }, body: toXml({ CompleteMultipartUpload: { Part } }) }),
        );
    } catch (fault) {
        // If this fails too, the server removes the abandoned upload later.
        await Promise.allSettled([s3("DELETE", path, { query: { uploadId } })]);
        throw fault;
    }
}

const askToReplace = (place, name) =>
    dialog(
        "Replace existing objects?",
        [
            h("p", h("strong", userText(name)), " exists already. Your answer holds for all files of this upload."),
            undoNotice(place, [{ key: place.folder + name }], "a replaced object"),
        ],
        { label: "Replace", cancel: "Skip them", danger: true, submit: () => true },
    );

async function sendAll(place, source, { signal, progress, fail }) {
    const { bucket, folder, keeps, may } = place;
    const files = [];
    for await (const one of source) {
        signal.throwIfAborted();
        progress(`Found ${count(files.push(one), "file")}…`);
    }
    const total = files.reduce((sum, one) => sum + one.file.size, 0);
    let [sent, done, skipped, replaces] = [0, 0, 0, undefined];
    const advance = (more) =>
        progress(
            `${number(done)} of ${count(files.length, "file")}, ${bytes((sent += more))} of ${bytes(total)}`,
            sent / total,
        );

    async function sendOne({ path: name, file }) {
        const path = `${bucket}/${folder}${name}`;
        const headers = { "Content-Type": file.type || "application/octet-stream" };
        const exists =
            !keeps?.versions &&
            may.read &&
            (await retrying(() => s3Response("HEAD", path, { signal }).catch(orNull(403, 404))));
        if (exists && !(await (replaces ??= askToReplace(place, name)))) {
            skipped++;
            return advance(file.size);
        }
        await (file.size > PART_BYTES
            ? sendParts(path, headers, file, { signal, advance })
            : sendBlob({ path }, headers, file, { signal, advance }));
        done++;
        advance(0);
    }

    const attempt = (one) => signal.aborted || sendOne(one).catch((fault) => fail(one.path, fault));
    await inParallel(
        files.filter((one) => one.file.size <= PART_BYTES),
        WIDTH,
        attempt,
    );
    await inParallel(
        files.filter((one) => one.file.size > PART_BYTES),
        1,
        attempt,
    );
    return `Uploaded ${count(done, "file")}${skipped > 0 ? `, skipped ${number(skipped)}` : ""}.`;
}

export async function upload(place, files) {
    await runTask(["Upload to ", userText(`${place.bucket}/${place.folder}`)], (task) => sendAll(place, files, task));
    reloadIfIn(place.bucket);
}
