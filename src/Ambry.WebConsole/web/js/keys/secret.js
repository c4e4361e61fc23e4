// Shows a new key's secret, which the server returns only once.
import { session } from "../kit/api.js";
import { button, copyField } from "../kit/controls.js";
import { change, dialog } from "../kit/dialogs.js";
import { h, save } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { actions } from "../kit/layout.js";

const forShell = (text) => (/^[\w+/=:.@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

function showSecret({ accessKey, secretKey }) {
    const variables = {
        ENDPOINT_URL: session.s3Url,
        REGION: session.region,
        DEFAULT_REGION: session.region,
        ACCESS_KEY_ID: accessKey,
        SECRET_ACCESS_KEY: secretKey,
    };
    const text = Object.entries(variables)
        .map(([name, value]) => `export AWS_${name}=${forShell(value)}\n`)
        .join("");
    // The browser's list of downloads would keep a data: URL, and the secret with it.
    const url = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
    const block = h("pre.bg-body-tertiary.border.rounded.p-3.mb-2", { tabindex: 0 }, text);
    const copy = button(
        "Copy variables",
        async () => {
            getSelection().selectAllChildren(block);
            if (navigator.clipboard) await navigator.clipboard.writeText(text);
            else document.execCommand("copy");
            copy.lastChild.textContent = "Copied";
        },
        { icon: "copy" },
    );
    const content = [
        note("warning", "Save the secret key now. It is not shown again."),
        copyField("Access key", accessKey),
        copyField("Secret key", secretKey),
        h(".form-label", "For the AWS CLI and the SDKs"),
        block,
        actions(
            copy,
            button("Download", () => save(url, `${accessKey}.env`), { icon: "download" }),
        ),
    ];
    dialog("The key is ready", content, { wide: true }).then(() => URL.revokeObjectURL(url));
}

/** `create(values)` returns { accessKey, secretKey }. The secret appears even if the dialog was closed meanwhile. */
export const askForKey = (title, content, create) =>
    change(title, content, {
        label: "Create",
        submit: async (values) => void setTimeout(showSecret, 0, await create(values)),
    });
