import { userText } from "../kit/dom.js";
import { currentRoute, href, reload } from "../kit/routes.js";

/** The part up to the last slash. */
export const folderOf = (key) => key.slice(0, key.lastIndexOf("/") + 1);

export const nameOf = (key) => key.slice(folderOf(key).length) || key;

/** The view is { at } for a past moment, or { deleted }. */
export const folderHref = (bucket, prefix, view) => href(["buckets", bucket], { prefix: prefix || null, ...view });

export const objectHref = (bucket, key, version) => href(["buckets", bucket, "object"], { key, version });

/** The steps from the bucket down to a folder. */
export function stepsTo(bucket, folder, view) {
    let prefix = "";
    const steps = folder
        .split("/")
        .slice(0, -1)
        .map((name) => [userText(name || "/"), folderHref(bucket, (prefix += `${name}/`), view)]);
    return [[userText(bucket), folderHref(bucket, "", view)], ...steps];
}

/** Shows the result of a task, unless the user has moved on to something else. */
export function reloadIfIn(bucket) {
    const [section, name] = currentRoute().path;
    if (section === "buckets" && name === bucket) reload();
}
