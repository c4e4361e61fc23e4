// Keeps the session from other pages of this origin, and from other ports of its host.
import { ApiError, call, session, setSession, withQuery } from "./kit/api.js";

const ID = `ambry-session ${new URL("..", import.meta.url).pathname}`;

export const sessionId = () => localStorage.getItem(ID) ?? "";
export const keepSessionId = (id) => localStorage.setItem(ID, id);

/** The state of a history entry outlasts a reload, and no other document can read it. */
export const keepToken = () => history.replaceState({ token: session.token }, "");

/** The link that a person came by, while this tab is at an identity provider. */
const LINK = `${ID} link`;
export const keepLink = () => location.hash.startsWith("#/?failed=") || sessionStorage.setItem(LINK, location.hash);

/** Returns the store's reason for refusing a single sign-on, once. The server puts it into the page. */
export function takeRefusal() {
    const { refusal } = document.body.dataset;
    delete document.body.dataset.refusal;
    return refusal;
}

/** The server sends a page with its token from the folder api/. Returns whether this is one. */
function takeToken() {
    const { token } = document.body.dataset;
    if (token === undefined) return false;
    delete document.body.dataset.token;
    const logo = document.querySelector("link[rel=icon]");
    logo.setAttribute("href", logo.href);
    const link = location.pathname.endsWith("/callback") ? (sessionStorage.getItem(LINK) ?? "") : location.hash;
    sessionStorage.removeItem(LINK);
    history.replaceState({ token }, "", `../${link.startsWith("#/") ? link : ""}`);
    return true;
}

/** Returns the server's description of the session; null while the tab loads the page anew. */
export async function findSession() {
    const isResumed = takeToken();
    if (await removeStoredWorkers()) {
        location.reload();
        return null;
    }
    setSession({ token: history.state?.token, operations: [] });
    const query = { id: sessionId() };
    const user = await call("GET", "session", { query }).finally(() => setSession({ operations: [] }));
    if (!user.canResume || isResumed) return user;
    location.replace(withQuery("api/resume", query) + location.hash);
    return null;
}

/** Only the browser sees a proxy's routes. */
async function storedHeadersOf(url) {
    const options = {
        method: "HEAD",
        credentials: "omit",
        cache: "no-store",
        redirect: "manual",
        signal: AbortSignal.timeout(5_000),
    };
    const [{ value: answer }] = await Promise.allSettled([fetch(url, options)]);
    return ["x-amz-request-id", "x-ambry-request-id"].some((name) => answer?.headers.has(name)) && answer.headers;
}

/** A stored service worker serves pages without the sandbox. Returns whether one has served this page. */
export async function removeStoredWorkers() {
    let hasServed = false;
    for (const registration of (await navigator.serviceWorker?.getRegistrations().catch(() => [])) ?? []) {
        const worker = registration.active ?? registration.waiting ?? registration.installing;
        if (worker && (await storedHeadersOf(worker.scriptURL)) && (await registration.unregister()))
            hasServed ||= worker === navigator.serviceWorker.controller;
    }
    return hasServed;
}

/**
 * A service worker from a folder above the console could replace the sign-in page itself. None can be installed where
 * even a visitor without cookies gets the sandbox.
 */
export async function refuseSharedOrigin() {
    const above = location.pathname.split("/").slice(0, -2);
    const folders = above.map((_, i) => `${location.origin}${above.slice(0, i + 1).join("/")}/`);
    // Without a query, S3 would redirect a browser to the console.
    const answers = await Promise.all(folders.map((folder) => storedHeadersOf(`${folder}?console`)));
    if (answers.some((headers) => headers && !/(^|, )sandbox /.test(headers.get("Content-Security-Policy")))) {
        throw new ApiError(
            403,
            "S3 is served at this same host and port, so a stored web page could act as you. Give the console a host name or port of its own. Or set console.url and console.s3Url (MINIO_BROWSER_REDIRECT_URL and MINIO_SERVER_URL) to this host and let the proxy pass Host on: stored pages then run in a sandbox.",
        );
    }
}
