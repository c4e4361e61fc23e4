// A page's address is in the fragment, so the console works below any base path.
import { withQuery } from "./api.js";

/** href(["buckets", name], { prefix }) */
export const href = (segments, query) => withQuery(`#/${segments.map(encodeURIComponent).join("/")}`, query);

export function go(address) {
    if (location.hash === address) reload();
    else location.hash = address;
}

/** Draws the present page again with fresh data. */
export const reload = () => dispatchEvent(new Event("reload"));

export function currentRoute() {
    const [, path, query] = /^#?([^?]*)\??(.*)$/s.exec(location.hash);
    return {
        path: path.split("/").filter(Boolean).map(decodeURIComponent),
        query: Object.fromEntries(new URLSearchParams(query)),
    };
}
