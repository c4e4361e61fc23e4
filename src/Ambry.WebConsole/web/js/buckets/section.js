import { deletedBucketsPage } from "../health/space.js";
import { allowed, call, orNull } from "../kit/api.js";
import { userText } from "../kit/dom.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { deletedPage } from "../objects/deleted.js";
import { folderPage } from "../objects/folder.js";
import { objectPage } from "../objects/object.js";
import { accessPage } from "./access.js";
import { lifecyclePage } from "./lifecycle.js";
import { badgesOf, listPage } from "./list.js";
import { settingsPage } from "./settings.js";
import { uploadsPage } from "./uploads.js";

/** By path: the label, the page, and the actions of which the tab needs one. */
const TABS = new Map([
    ["", ["Objects", folderPage]],
    ["deleted", ["Recently deleted", deletedPage, "undo:List"]],
    ["access", ["Access", accessPage, "GetBucketPolicy", "GetBucketCORS", "GetBucketPublicAccessBlock"]],
    ["lifecycle", ["Lifecycle", lifecyclePage, "GetLifecycleConfiguration"]],
    ["uploads", ["Unfinished uploads", uploadsPage, "ListBucketMultipartUploads"]],
    [
        "settings",
        [
            "Settings",
            settingsPage,
            "GetBucketVersioning",
            "GetBucketObjectLockConfiguration",
            "GetEncryptionConfiguration",
            "GetBucketTagging",
            "GetBucketLogging",
            "GetInventoryConfiguration",
            "GetBucketNotification",
            "GetReplicationConfiguration",
            "GetBucketWebsite",
            "DeleteBucket",
        ],
    ],
]);
const ACTIONS = [...TABS.values()]
    .flatMap((tab) => tab.slice(2))
    .flatMap((action) => [action, action.replace(/^Get/, "Put")]);

/** Returns the bucket's summary, with `may` by action. A bucket that the list does not show has only its name. */
async function describe(name) {
    const [found, may] = await Promise.all([
        call("GET", "buckets", { query: { name } }).catch(orNull(503)),
        allowed(
            Object.fromEntries(
                [...ACTIONS, "DeleteBucketPolicy", "DeleteBucketWebsite", "undo:Restore", "undo:Erase"].map(
                    (action) => [action, [action.includes(":") ? action : `s3:${action}`, name]],
                ),
            ),
        ),
    ]);
    return { name, prefixes: [], ...found?.buckets[0], may };
}

async function page({ path: [name, tab = ""], query, signal }) {
    if (!name) return query.deleted ? deletedBucketsPage() : listPage(signal);
    const described = describe(name);
    if (tab === "object") return objectPage(await described, query);
    const show = TABS.get(tab)?.[1];
    // A folder's listing starts at once, beside the description.
    const [bucket, content] = await Promise.all([
        described,
        tab ? described.then((bucket) => show?.(bucket, query, signal)) : show(name, described, query, signal),
    ]);
    const offered = [...TABS].filter(([path, [, , ...needs]]) => !path || needs.some((action) => bucket.may[action]));
    return (
        show && [
            heading(userText(name), { above: [["Buckets", href(["buckets"])]], badges: badgesOf(bucket) }),
            offered.length > 1 &&
                tabs(
                    "Bucket",
                    offered.map(([path, [label]]) => [
                        label,
                        href(["buckets", name, path].filter(Boolean)),
                        path === tab,
                    ]),
                ),
            content,
        ]
    );
}

export default { name: "buckets", label: "Buckets", icon: "bucket", isOffered: () => true, page };
