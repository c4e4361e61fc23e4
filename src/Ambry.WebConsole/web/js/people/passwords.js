// A password is the secret of the access key that has its user's name, as at MinIO.
import { ApiError, call, minio, session, setSession } from "../kit/api.js";
import { field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { signInWith } from "../sign-in.js";

const EFFECT =
    "Programs, sign-ins and share links that use the old password stop working. Service accounts stay valid.";

export const passwordField = (label, name, options) =>
    field(label, name, { type: "password", autocomplete: "new-password", required: true, minlength: 8, ...options });

/** Creates the user if it does not exist. */
export const setPassword = (accessKey, secretKey, isDisabled) =>
    minio("PUT add-user", { accessKey }, { secretKey, status: isDisabled ? "disabled" : "enabled" });

export const askToSetPassword = (name, isDisabled) =>
    change(["Set the password of ", userText(name)], [passwordField("New password", "password"), h("p", EFFECT)], {
        async submit({ password }) {
            await setPassword(name, password, await isDisabled());
            notify("The password is set.");
        },
    });

export function askToChangePassword() {
    async function submit({ current, next, again }) {
        if (next !== again) throw new ApiError(400, "The two new passwords differ.");
        const { accessKey } = session;
        await call("POST", "password", { body: { current, next } });
        setSession(await signInWith(accessKey, next));
        notify("Your password has changed.");
    }
    const fields = [
        passwordField("Current password", "current", { autocomplete: "current-password" }),
        passwordField("New password", "next", { help: "At least 8 characters; 16 or more are safer." }),
        passwordField("New password again", "again"),
    ];
    change("Change password", [fields, h("p", EFFECT)], { submit });
}
