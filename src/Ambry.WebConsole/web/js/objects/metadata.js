import { ApiError } from "../kit/api.js";
import { button, field, pairsEditor } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { card, facts } from "../kit/layout.js";
import { copyObject } from "./copy.js";

const PREFIX = "x-amz-meta-";
const STANDARD = [
    "Content-Type",
    "Cache-Control",
    "Content-Disposition",
    "Content-Encoding",
    "Content-Language",
    "Expires",
];

// A browser's headers have one character for each byte, and the server's are UTF-8.
const fromHeader = (value) => new TextDecoder().decode(Uint8Array.from(value ?? "", (one) => one.charCodeAt(0)));
const toHeader = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** RFC 2047, which the server decodes. A signed header must be ASCII. */
const toWord = (text) =>
    /^[ -~]*$/.test(text) && !text.includes("=?") ? text : `=?UTF-8?B?${btoa(toHeader(text.trim()))}?=`;

const fromWord = (value) =>
    fromHeader(
        value.replace(/^=\?UTF-8\?B\?((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?)\?=$/, (_, data) =>
            atob(data),
        ),
    );

function edit(path, etag, standard, own) {
    const editor = pairsEditor("Entry", own);
    const submit = (values) => {
        const wrong = editor.pairs().find(([name]) => !/^[\w!#$%&'*+.^`|~-]+$/.test(name));
        if (wrong)
            throw new ApiError(400, `'${wrong[0]}' cannot be the name of a header. Use letters, digits and hyphens.`);
        return copyObject(path, null, path, {
            ...Object.fromEntries(
                STANDARD.filter((name) => values[name]).map((name) => [name, toHeader(values[name])]),
            ),
            ...Object.fromEntries(editor.pairs().map(([name, value]) => [PREFIX + name, toWord(value)])),
            "x-amz-metadata-directive": "REPLACE",
            "If-Match": etag,
        });
    };
    const fields = standard.map(([name, value]) => field(name, name, { value }));
    change(
        "Metadata",
        [
            h(
                "p",
                "Saving copies the object onto itself. The copy has a new time, and the bucket's defaults for ACL and retention.",
            ),
            fields.slice(0, 2),
            h("details.mb-3", h("summary.mb-2", "More headers"), fields.slice(2)),
            editor,
        ],
        { submit },
    );
}

export function metadataCard(path, headers, mayEdit) {
    const standard = STANDARD.map((name) => [
        name,
        fromHeader(headers.get(name === "Cache-Control" ? "X-Stored-Cache-Control" : name)),
    ]);
    const own = [...headers]
        .filter(([name]) => name.startsWith(PREFIX))
        .map(([name, value]) => [name.slice(PREFIX.length), fromWord(value)]);
    return card(
        "Metadata",
        facts([...standard.filter(([, value]) => value), ...own].map((pair) => pair.map(userText))),
        { controls: mayEdit && button("Edit", () => edit(path, headers.get("ETag"), standard, own), { small: true }) },
    );
}
