import { button, rowButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, refill } from "../kit/dom.js";
import { bytes, count, time } from "../kit/format.js";
import { actions, badge, card, muted, table } from "../kit/layout.js";
import { go } from "../kit/routes.js";
import { s3 } from "../kit/s3.js";
import { copyObject, lossWarning } from "./copy.js";
import { download } from "./download.js";
import { undoNotice } from "./keeping.js";
import { listVersions } from "./listing.js";
import { bypassCheck, bypassHeaders } from "./lock.js";
import { objectHref } from "./paths.js";

function rowActions({ name: bucket, isLocked, keeps }, may, version) {
    const { key, versionId, isMarker } = version;
    const [path, label] = [
        `${bucket}/${key}`,
        `the ${isMarker ? "delete marker" : "version"} of ${time(version.modified)}`,
    ];
    const ask = (...parts) => void dialog(...parts).then((isDone) => isDone && go(objectHref(bucket, key)));
    const restore = () =>
        ask(`Restore ${label}`, [h("p", "A copy of it becomes the current version."), lossWarning(keeps)], {
            label: "Restore",
            submit: () => copyObject(path, versionId, path),
        });
    const remove = () =>
        ask(
            `Delete ${label}`,
            [
                isMarker
                    ? h("p", "If it is the current one, the version below it becomes current.")
                    : undoNotice({ bucket, keeps }, [version], "this version"),
                isLocked && may.bypass && !isMarker && bypassCheck(),
            ],
            {
                label: "Delete",
                danger: true,
                submit: (values) => s3("DELETE", path, { query: { versionId }, headers: bypassHeaders(values) }),
            },
        );
    const isReadable = !isMarker && may.readVersion;
    return actions(
        isReadable && !version.isLatest && may.write && rowButton(`Restore ${label}`, "rotate-left", restore),
        isReadable && rowButton(`Download ${label}`, "download", () => download({ bucket }, [version])),
        may.purge && rowButton(`Delete ${label}`, "trash", remove),
    );
}

/** Returns false for a key that never had versions. */
export async function versionsCard(bucket, key, may) {
    const [versions, body] = [[], h("div")];
    const title = (one) => [
        one.isMarker || !may.readVersion
            ? time(one.modified)
            : h("a", { href: objectHref(bucket.name, key, one.versionId) }, time(one.modified)),
        " ",
        one.isLatest && badge("Current", "success"),
        " ",
        one.isMarker && badge("Delete marker", "danger"),
    ];

    async function readMore(cursor) {
        const { items, next } = await listVersions(bucket.name, {
            prefix: key,
            delimiter: "/",
            "max-keys": 100,
            ...cursor,
        });
        versions.push(...items.filter((item) => item.key === key));
        refill(
            body,
            table(
                "Versions of the object",
                [
                    ["Modified", title],
                    ["Id", (one) => h("code", one.versionId), "wide-only"],
                    ["Size", (one) => !one.isMarker && bytes(one.size), "number"],
                    ["", (one) => rowActions(bucket, may, one)],
                ],
                versions,
            ),
            h(
                ".card-footer.actions",
                muted(
                    `${count(versions.length, "version")}, ${bytes(versions.reduce((sum, one) => sum + one.size, 0))}`,
                ),
                next?.["key-marker"] === key && button("Show older", () => readMore(next), { small: true }),
            ),
        );
    }

    await readMore({});
    return versions.some((one) => one.versionId !== "null" || one.isMarker) && card("Versions", body, { flush: true });
}
