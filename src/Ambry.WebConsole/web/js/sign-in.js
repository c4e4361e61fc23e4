import { call, session } from "./kit/api.js";
import { button, field, form, submitButton } from "./kit/controls.js";
import { fill, h } from "./kit/dom.js";
import { failure, note } from "./kit/feedback.js";
import { currentRoute } from "./kit/routes.js";
import { keepSessionId, removeStoredWorkers, sessionId } from "./origin.js";

const OIDC_FAILURES = new Map([
    ["state", "This sign-in began in another browser, or has expired. Try again."],
    ["role", "You signed in, but no role of this store admits you, and you have no policy. Ask its administrator."],
    ["provider", "The identity provider did not confirm the sign-in. The server's log has the cause."],
]);

/** Returns the description of the new session. */
export async function signInWith(accessKey, secretKey) {
    const user = await call("POST", "session", { query: { id: sessionId() }, body: { accessKey, secretKey } });
    keepSessionId(user.id);
    await removeStoredWorkers();
    return user;
}

export function signInPage(onSignedIn, message = OIDC_FAILURES.get(currentRoute().query.failed)) {
    const problem = h("div", message && note("warning", message));
    const show = (fault) => fill(problem, failure(fault));
    const withKeys = ({ accessKey, secretKey }) => {
        fill(problem);
        return signInWith(accessKey.trim(), secretKey).then(onSignedIn, show);
    };
    const { providers = [] } = session;
    const withProvider = (provider) => () =>
        call("POST", "oidc", { query: { provider } }).then(({ url, id }) => {
            keepSessionId(id);
            location.assign(url);
        }, show);
    document.title = "Sign in · Ambry.S3";
    return h(
        "main.sign-in",
        h(
            ".text-center.mb-4",
            h("img.mb-3", { src: "logo.svg", alt: "", width: 48, height: 48 }),
            h("h1", "Sign in to Ambry.S3"),
        ),
        problem,
        h(
            ".card",
            h(
                ".card-body.p-4",
                providers.length > 0 && [
                    h(
                        ".d-grid.gap-2",
                        providers.map(({ id, name }) =>
                            button(`Continue with ${name}`, withProvider(id), { icon: "id-badge", class: "text-wrap" }),
                        ),
                    ),
                    h("hr.my-4"),
                ],
                form(
                    withKeys,
                    field(session.hasDirectory ? "User name or access key" : "Access key", "accessKey", {
                        required: true,
                        autocomplete: "username",
                    }),
                    field(session.hasDirectory ? "Password or secret key" : "Secret key", "secretKey", {
                        required: true,
                        type: "password",
                        autocomplete: "current-password",
                    }),
                    submitButton("Sign in", { class: "w-100" }),
                ),
            ),
        ),
        !isSecureContext && note("warning", "This connection has no TLS, so the network can read your secret key."),
        h(
            "p.small.text-center.text-body-secondary",
            "First time here? The server prints where its root keys are when it starts.",
        ),
    );
}
