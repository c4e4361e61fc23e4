import { call, session } from "./kit/api.js";
import { button, field, form, submitButton } from "./kit/controls.js";
import { fill, h, userText } from "./kit/dom.js";
import { failure, note } from "./kit/feedback.js";
import { currentRoute } from "./kit/routes.js";
import { keepLink, keepSessionId, removeStoredWorkers, sessionId, takeRefusal } from "./origin.js";

const OIDC_FAILURES = new Map([
    ["state", "This sign-in began in another browser, or has expired. Try again."],
    ["role", "You signed in, but this store does not admit you. Ask its administrator."],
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
    const refusal = takeRefusal();
    const problem = h(
        "div",
        refusal
            ? note("warning", h("p", OIDC_FAILURES.get("role")), h(".small", userText(refusal)))
            : message && note("warning", message),
    );
    const show = (fault) => fill(problem, failure(fault));
    const withKeys = ({ accessKey, secretKey }) => {
        fill(problem);
        return signInWith(accessKey.trim(), secretKey).then(onSignedIn, show);
    };
    const { providers = [] } = session;
    const withProvider = (provider) => () =>
        call("POST", "oidc", { query: { provider } }).then(({ url, id }) => {
            keepSessionId(id);
            keepLink();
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
                            button(`Continue with ${name}`, withProvider(id), {
                                kind: "primary",
                                icon: "id-badge",
                                class: "text-wrap",
                            }),
                        ),
                    ),
                    h(
                        "p.small.text-center.text-body-secondary.my-3",
                        session.hasDirectory ? "or with a password" : "or with a key",
                    ),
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
                    submitButton("Sign in", { kind: providers.length > 0 ? "plain" : "primary", class: "w-100" }),
                ),
            ),
        ),
        !isSecureContext && note("warning", "This connection has no TLS, so the network can read your secret key."),
        providers.length === 0 &&
            !session.hasDirectory &&
            h(
                "p.small.text-center.text-body-secondary",
                "First time here? The server prints where its root keys are when it starts.",
            ),
    );
}
