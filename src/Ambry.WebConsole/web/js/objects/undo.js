// The deleted and overwritten objects that undo keeps.
import { allowed, orNull } from "../kit/api.js";
import { button, check, field, form, rowButton, select, submitButton } from "../kit/controls.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { bytes, count, duration, time } from "../kit/format.js";
import { actions, badge, card, empty, muted, table } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { s3 } from "../kit/s3.js";
import { inParallel, runTask } from "../kit/tasks.js";
import { list } from "../kit/xml.js";
import { folderHref, reloadIfIn } from "./paths.js";

const PAGE_ROWS = 200;
const PERIODS = [
    ["", "Any time"],
    ["600", "Last 10 minutes"],
    ["3600", "Last hour"],
    ["86400", "Last day"],
];

const ask = (method, bucket, query, signal) => s3(method, bucket, { query: { undo: "", ...query }, signal });
const keyOf = (item) => decodeURIComponent(item.Key.replaceAll("+", " "));

/** Restores or erases all that the queries select. */
const changeAll = (method, title, verb) => (bucket, queries) =>
    runTask([title, userText(bucket)], async ({ signal, progress, fail }) => {
        let [done, skipped] = [0, 0];
        await inParallel(queries, 4, async (query) => {
            let marker;
            do {
                const page = await ask(method, bucket, { ...query, marker }, signal);
                if (page.Horizon) fail("", new Error(`Objects deleted before ${time(page.Horizon)} may be missing.`));
                list(page.Failed).forEach((item) => fail(keyOf(item), new Error(item.Message)));
                [done, skipped, marker] = [
                    done + Number(page.Count),
                    skipped + list(page.Skipped).length,
                    page.NextMarker,
                ];
                progress(`${verb} ${count(done, "object")} so far.`);
            } while (marker);
        });
        return `${verb} ${count(done, "object")}.${skipped > 0 ? ` Left ${count(skipped, "newer object")} in place.` : ""}`;
    }).then(() => reloadIfIn(bucket));

const restore = changeAll("POST", "Restore in ", "Restored");
const erase = changeAll("DELETE", "Erase in ", "Erased");

/** Returns the server's time and the retention, or null unless this user could undo a deletion now. */
export async function findUndo(bucket, prefix) {
    const may = await allowed({ list: ["undo:List", bucket], restore: ["undo:Restore", bucket] });
    const state =
        may.list && may.restore && (await ask("GET", bucket, { prefix, "max-keys": 0 }).catch(orNull(403, 503)));
    return state?.RetentionSeconds > 0 ? state : null;
}

export const undoDeletion = (bucket, selection, since) =>
    restore(
        bucket,
        selection.map(({ key, isFolder }) => ({ [isFolder ? "prefix" : "key"]: key, since })),
    );

const confirm = (title, content, label, run) =>
    void dialog(title, content, { label, danger: label === "Erase", submit: (values) => void run(values) });

function rowControls({ name, may }, row) {
    const [key, queries] = [keyOf(row), [{ key: keyOf(row), id: row.Id }]];
    const replace = () =>
        confirm(
            "Restore the object",
            h("p", "It replaces the present ", userText(key), ", which is kept in turn."),
            "Restore",
            () => restore(name, queries),
        );
    const giveUp = () =>
        confirm("Erase the object", h("p", userText(key), " can never be restored."), "Erase", () =>
            erase(name, queries),
        );
    return [
        may["undo:Restore"] &&
            row.Current !== "Same" &&
            rowButton(
                `Restore ${key}`,
                "trash-arrow-up",
                row.Current === "Absent" ? () => restore(name, queries) : replace,
            ),
        may["undo:Erase"] && rowButton(`Erase ${key}`, "trash", giveUp),
    ];
}

function bulkControls({ name, may, isVersioned }, prefix, since, horizon) {
    const scope = prefix ? ["whose keys start with ", userText(prefix)] : "of this bucket";
    const restoreAll = () =>
        confirm(
            "Restore all",
            [
                h(
                    "p",
                    "The deleted objects ",
                    scope,
                    " come back",
                    since && `, if they were deleted since ${time(since)}`,
                    ".",
                ),
                since >= horizon &&
                    !isVersioned &&
                    check("Also undo overwrites", "moment", {
                        help: "Each object returns to what it was then. Newer keys stay.",
                    }),
            ],
            "Restore",
            ({ moment }) => restore(name, [{ prefix, [moment ? "at" : "since"]: since }]),
        );
    const eraseAll = () =>
        confirm(
            "Erase all",
            [
                h("p", "The deleted and overwritten objects ", scope, " can never be restored."),
                typedConfirmation("erase"),
            ],
            "Erase",
            () => erase(name, [{ prefix }]),
        );
    return actions(
        may["undo:Erase"] && !since && button("Erase all", eraseAll, { small: true }),
        may["undo:Restore"] && button("Restore all", restoreAll, { small: true, kind: "primary" }),
    );
}

export async function deletedPage(bucket, { prefix = bucket.prefixes[0] ?? "", last = "", marker }, signal) {
    const { name } = bucket;
    const now = last > 0 && (await ask("GET", name, { prefix, "max-keys": 0 }, signal)).Now;
    const since = now ? new Date(Date.parse(now) - last * 1000).toISOString() : undefined;
    let page = { NextMarker: marker };
    do page = await ask("GET", name, { prefix, since, marker: page.NextMarker, "max-keys": PAGE_ROWS }, signal);
    while (!page.Deleted && page.NextMarker);

    const address = (query) => href(["buckets", name, "deleted"], { prefix, last, ...query });
    const definitions = [
        [
            "Key",
            (row) =>
                actions(
                    userText(keyOf(row)),
                    row.Overwritten === "true" && badge("Overwritten"),
                    row.Current === "Same" && badge("Restored", "success"),
                ),
            "text-break",
        ],
        ["When", (row) => time(row.DeletedAt)],
        ["By", (row) => userText(row.DeletedBy || "–"), "text-break"],
        ["Size", (row) => bytes(Number(row.Size)), "number wide-only"],
        ["", (row) => rowControls(bucket, row), "number"],
    ];
    const filter = form(
        (values) => go(address(values)),
        h(
            ".d-flex.flex-wrap.column-gap-3.align-items-end.px-3.pt-3",
            field("Keys that start with", "prefix", { value: prefix }),
            select("Period", "last", PERIODS, { value: last }),
            h(".mb-3", submitButton("Show", { kind: "plain" })),
        ),
    );
    const reach =
        page.RetentionSeconds > 0
            ? `Complete since ${time(page.Horizon)}. Objects stay for ${duration(Number(page.RetentionSeconds))}, or less if the disks fill up.`
            : "Undo keeps no new deletions of this bucket.";
    return [
        bucket.isVersioned &&
            note(
                "info",
                "This list has the versions that were removed for good. ",
                h(
                    "a.alert-link",
                    { href: folderHref(name, "", { deleted: 1 }) },
                    "Show the objects behind delete markers",
                ),
            ),
        card(
            "Recently deleted",
            [
                filter,
                table("Deleted objects", definitions, list(page.Deleted), empty("trash", "No deleted object matches.")),
                h(
                    ".card-footer.actions.justify-content-between",
                    muted(reach),
                    actions(
                        marker && button("First page", address(), { small: true }),
                        page.NextMarker && button("Next", address({ marker: page.NextMarker }), { small: true }),
                    ),
                ),
            ],
            { flush: true, controls: page.Deleted && bulkControls(bucket, prefix, since, page.Horizon) },
        ),
    ];
}
