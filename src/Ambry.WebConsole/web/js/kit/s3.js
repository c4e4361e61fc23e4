// S3 requests, which the server signs with the user's key. A path is "bucket" or "bucket/key", not encoded.
import { directUrl, orNull, send, toError } from "./api.js";
import { parseXml, toXml } from "./xml.js";

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, value) => {
    for (let bit = 0; bit < 8; bit++) value = (value >>> 1) ^ (value & 1 ? 0xedb88320 : 0);
    return value;
});

/** The value of x-amz-checksum-crc32. Browsers offer their own digests only over TLS. */
export function crc32(data) {
    let sum = -1;
    for (let i = 0; i < data.length; i++) sum = CRC_TABLE[(sum ^ data[i]) & 255] ^ (sum >>> 8);
    return btoa(String.fromCharCode(...[24, 16, 8, 0].map((shift) => (~sum >>> shift) & 255)));
}

export const s3Response = (method, path, { query, ...options } = {}) =>
    send(method, "s3", { ...options, query: { path, ...query } });

/** Returns the content of the answer's root element. A `document` is text, or an object that becomes XML. */
export async function s3(method, path, { document, ...options } = {}) {
    if (document !== undefined) {
        options.body = new TextEncoder().encode(typeof document === "string" ? document : toXml(document));
        options.headers = { ...options.headers, "x-amz-checksum-crc32": crc32(options.body) };
    }
    const text = await (await s3Response(method, path, options)).text();
    const answer = text === "" ? {} : parseXml(text);
    // A copy or a completion can fail after its status has been sent.
    if (!answer || answer.Error) throw toError(500, text);
    return Object.values(answer)[0] || {};
}

/** Returns a sub-resource such as "cors"; null if there is none. */
export const getSetting = (path, name, versionId) =>
    s3("GET", path, { query: { [name]: "", versionId } }).catch(orNull(404));

/** Without a document it deletes the sub-resource. */
export const putSetting = (path, name, document, { versionId, headers } = {}) =>
    s3(document ? "PUT" : "DELETE", path, {
        query: { [name]: "", versionId },
        document: document || undefined,
        headers,
    });

/** With a `preview` type the browser shows the object, and otherwise saves it. */
export const objectUrl = (path, versionId, preview, ticket) => directUrl("s3", { path, versionId, preview }, ticket);
