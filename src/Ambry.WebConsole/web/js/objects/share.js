import { call } from "../kit/api.js";
import { copyField, select } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { time } from "../kit/format.js";
import { region } from "../kit/layout.js";
import { nameOf } from "./paths.js";

const LIVES = [
    [900, "15 minutes"],
    [3_600, "1 hour"],
    [86_400, "1 day"],
    [604_800, "7 days"],
];

export function share(bucket, { key, versionId }) {
    let seconds = 86_400;
    const link = region(async () => {
        const { url, expiresAt } = await call("POST", "share", { body: { bucket, key, versionId, seconds } });
        return [
            copyField("Link", url),
            h(
                "p",
                `Anyone with this link can download the object until ${time(expiresAt)}, as long as your own key can.`,
            ),
            /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname) &&
                note(
                    "info",
                    "This link works only on the server's machine. Set ",
                    h("code", "console.s3Url"),
                    " to the public address.",
                ),
        ];
    });
    const onchange = ({ target }) => {
        seconds = Number(target.value);
        link.refresh();
    };
    dialog(["Share ", userText(nameOf(key))], [select("Valid for", "life", LIVES, { value: seconds, onchange }), link]);
}
