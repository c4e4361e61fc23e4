// Keeps the session from other pages of this origin, and from other ports of its host.
import { ApiError, call, session, setSession, withQuery } from "./kit/api.js";

const ID = `ambry-session ${new URL("..", import.meta.url).pathname}`;

export const sessionId = () => localStorage.getItem(ID) ?? "";
export const keepSessionId = (id) => localStorage.setItem(ID, id);

/** The state of a history entry outlasts a reload, and no other document can read it. */
export const keepToken = () => history.replaceState({ token: session.token }, "");

/** The server sends a page with its token from the folder api/. Returns whether this is one. */
function takeToken() {
    const { token } = document.body.dataset;
    if (token === undefined) return false;
    delete document.body.dataset.token;
    const logo = document.querySelector("link[rel=icon]");
    logo.setAttribute("href", logo.href);
    history.replaceState({ token }, "", `../${location.hash}`);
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
async function isStored(url) {
    const options = { method: "HEAD", credentials: "omit", redirect: "manual", signal: AbortSignal.timeout(5_000) };
    const [answer] = await Promise.allSettled([fetch(url, options)]);
    return ["x-amz-request-id", "x-ambry-request-id"].some((name) => answer.value?.headers.has(name));
}

/** A stored service worker serves pages without the sandbox. Returns whether one has served this page. */
export async function removeStoredWorkers() {
    let hasServed = false;
    for (const registration of (await navigator.serviceWorker?.getRegistrations().catch(() => [])) ?? []) {
        const worker = registration.active ?? registration.waiting ?? registration.installing;
        if (worker && (await isStored(worker.scriptURL)) && (await registration.unregister()))
            hasServed ||= worker === navigator.serviceWorker.controller;
    }
    return hasServed;
}

/** A service worker from a folder above the console could replace the sign-in page itself. */
export async function refuseSharedOrigin() {
    const above = location.pathname.split("/").slice(0, -2);
    const folders = above.map((_, i) => `${location.origin}${above.slice(0, i + 1).join("/")}/`);
    if ((await Promise.all(folders.map(isStored))).includes(true)) {
        throw new ApiError(
            403,
            "S3 is served at this same host and port, so a stored web page could act as you. Give the console a host name or port of its own.",
        );
    }
}
