// Shows an object without running it: HTML appears as its source, and SVG only as an image.
import { h } from "../kit/dom.js";
import { bytes } from "../kit/format.js";
import { empty, muted } from "../kit/layout.js";
import { objectUrl, s3Response } from "../kit/s3.js";

const TEXT_BYTES_MAX = 128 * 1024;
const IMAGE_BYTES_MAX = 32 * 1024 * 1024;
const TYPES = new Map(
    Object.entries({
        png: "image/png",
        jpg: "image/jpeg",
        jpeg: "image/jpeg",
        gif: "image/gif",
        webp: "image/webp",
        avif: "image/avif",
        svg: "image/svg+xml",
        mp4: "video/mp4",
        webm: "video/webm",
        mp3: "audio/mpeg",
        ogg: "audio/ogg",
        wav: "audio/wav",
        flac: "audio/flac",
        pdf: "application/pdf",
    }),
);

const typeOf = (name) => TYPES.get(name.split(".").at(-1).toLowerCase());
const kindOf = (type) => (type === "application/pdf" ? "pdf" : type?.split("/")[0]);
const none = (text = "This kind of file has no preview.") => empty("eye-slash", text);

export const iconOf = (name) => `file-${kindOf(typeOf(name)) ?? "lines"}`;

async function textPreview(path, versionId, size) {
    const response = await s3Response("GET", path, {
        query: { versionId },
        headers: { Range: `bytes=0-${TEXT_BYTES_MAX - 1}` },
    });
    const data = new Uint8Array(await response.arrayBuffer());
    const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[data.slice(0, 2).join()] ?? "utf-8";
    const text = new TextDecoder(encoding).decode(data, { stream: true });
    return text.includes("\0")
        ? none()
        : [
              h("pre.preview", { tabindex: 0 }, text),
              size > TEXT_BYTES_MAX && muted(`The first ${bytes(TEXT_BYTES_MAX)}.`),
          ];
}

export async function preview(path, versionId, headers, size) {
    const stored = headers.get("Content-Type")?.split(";")[0].trim().toLowerCase();
    const type = [...TYPES.values()].includes(stored) ? stored : typeOf(path);
    const kind = kindOf(type);
    // Service workers see the address of a frame, so it gets a ticket for this object in place of the token.
    const src = objectUrl(path, versionId, type, kind === "pdf" ? headers.get("X-Console-Ticket") : undefined);
    const onerror = ({ target }) => target.replaceWith(none("The browser cannot show this file."));
    if (size === 0) return none("The object is empty.");
    if (kind === "image")
        return size > IMAGE_BYTES_MAX
            ? none("The image is too large for a preview.")
            : h("img.preview", { src, alt: "Preview", onerror });
    if (kind === "pdf")
        return navigator.pdfViewerEnabled
            ? h("iframe.preview", { src, title: "Preview" })
            : none("This browser does not show PDF files.");
    if (kind) return h(`${kind}.preview`, { src, controls: true, preload: "metadata", onerror });
    return headers.has("Content-Encoding")
        ? none("Compressed content has no preview.")
        : textPreview(path, versionId, size);
}
