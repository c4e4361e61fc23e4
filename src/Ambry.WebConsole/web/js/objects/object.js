// The page of one object, or of one of its versions.
import { copiesCard } from "../health/audit.js";
import { allowed, call, mayAdmin } from "../kit/api.js";
import { button, menu } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { bytes, count, time } from "../kit/format.js";
import { card, facts, heading, region } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { s3Response } from "../kit/s3.js";
import { whoItem } from "../people/who.js";
import { askToCopy } from "./copy.js";
import { askToDelete } from "./delete.js";
import { download } from "./download.js";
import { lockCard } from "./lock.js";
import { metadataCard } from "./metadata.js";
import { folderHref, folderOf, nameOf, objectHref, stepsTo } from "./paths.js";
import { preview } from "./preview.js";
import { share } from "./share.js";
import { tagsCard } from "./tags.js";
import { versionsCard } from "./versions.js";

const UNREADABLE = {
    400: "The object cannot be opened here. It may be encrypted with a key that only its uploader has.",
    403: "You may not read this object.",
    404: "This object does not exist, or has been deleted.",
    405: "This version is a delete marker.",
};

function rightsOn(bucket, key, version) {
    const target = version ? "ObjectVersion" : "Object";
    const actions = {
        write: "PutObject",
        remove: "DeleteObject",
        readVersion: "GetObjectVersion",
        purge: "DeleteObjectVersion",
        readTags: `Get${target}Tagging`,
        tag: `Put${target}Tagging`,
        readRetention: "GetObjectRetention",
        readHold: "GetObjectLegalHold",
        retain: "PutObjectRetention",
        hold: "PutObjectLegalHold",
        bypass: "BypassGovernanceRetention",
    };
    const onKey = Object.entries(actions).map(([name, action]) => [name, [`s3:${action}`, `${bucket}/${key}`]]);
    return allowed({ ...Object.fromEntries(onKey), versions: ["s3:ListBucketVersions", bucket, key] });
}

function controls(place, item, may) {
    const here = location.hash;
    const leave = (isDone) => isDone && location.hash === here && go(folderHref(place.bucket, place.folder));
    const mayRemove = may.remove && !item.versionId;
    return [
        menu("More", [
            ["Copy", () => askToCopy(place, [item]), "copy"],
            mayRemove && ["Move or rename", () => askToCopy(place, [item], true, leave), "arrow-right"],
            whoItem(place.bucket, item),
            mayRemove && ["Delete", () => askToDelete(place, [item], leave), "trash"],
        ]),
        button("Share", () => share(place.bucket, item), { icon: "link" }),
        button("Download", () => download(place, [item]), { kind: "primary", icon: "download" }),
    ];
}

function detailsCard(path, headers, size, address) {
    const encryption = headers.get("x-amz-server-side-encryption");
    const expiry = /expiry-date="([^"]+)"/.exec(headers.get("x-amz-expiration"))?.[1];
    return card(
        "Details",
        facts([
            ["Size", size < 1024 ? count(size, "byte") : `${bytes(size)} (${count(size, "byte")})`],
            ["Modified", time(headers.get("Last-Modified"))],
            ["URI", h("span.user-select-all", userText(`s3://${path}`))],
            ["Public address", address && h("a.text-break", { href: address, target: "_blank" }, address)],
            ["ETag", h("code", headers.get("ETag").replaceAll('"', ""))],
            ["Encryption", encryption ? (encryption === "AES256" ? "SSE-S3" : "SSE-KMS") : "None"],
            ["Expires", expiry && time(expiry)],
        ]),
    );
}

async function content(bucket, path, version, headers, may) {
    const size = Number(headers.get("Content-Length"));
    const query = { bucket: bucket.name, key: path.slice(bucket.name.length + 1) };
    const address = !version && (await call("GET", "address", { query })).object;
    const hasLock = bucket.isLocked || [...headers.keys()].some((name) => name.startsWith("x-amz-object-lock-"));
    return h(
        ".row.gx-3",
        h(
            ".col-xl-7.d-grid",
            card(
                "Preview",
                region(() => preview(path, version, headers, size)),
            ),
        ),
        h(
            ".col-xl-5",
            detailsCard(path, headers, size, address),
            metadataCard(path, headers, may.write && !version),
            may.readTags && (await tagsCard(path, version, may.tag)),
            hasLock && (may.readRetention || may.readHold) && lockCard(path, headers, may),
        ),
    );
}

export async function objectPage(bucket, { key, version }) {
    if (!key) return null;
    const path = `${bucket.name}/${key}`;
    const place = { bucket: bucket.name, folder: folderOf(key), view: {}, keeps: bucket.keeps };
    const [{ headers, status }, may] = await Promise.all([
        s3Response("HEAD", path, { query: { versionId: version } }).catch((fault) =>
            fault.status in UNREADABLE ? fault : Promise.reject(fault),
        ),
        rightsOn(bucket.name, key, version),
    ]);
    return Promise.all([
        heading(userText(nameOf(key)), {
            above: [["Buckets", href(["buckets"])], ...stepsTo(bucket.name, place.folder)],
            controls: headers && controls(place, { key, versionId: version }, may),
        }),
        version &&
            note(
                "info",
                "This is the version ",
                h("code", version),
                ". ",
                h("a.alert-link", { href: objectHref(bucket.name, key) }, "Show the current one"),
            ),
        headers ? content(bucket, path, version, headers, may) : note("warning", UNREADABLE[status]),
        may.versions && versionsCard(bucket, key, may),
        ![404, 405].includes(status) && mayAdmin("GET /audit/object") && copiesCard(bucket.name, key, version),
    ]);
}
