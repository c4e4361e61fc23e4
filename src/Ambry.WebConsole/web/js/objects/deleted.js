// Recently deleted: the events, and the objects of one event.
import { allowed } from "../kit/api.js";
import { button, check, form, submitButton } from "../kit/controls.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, icon, refill, userText } from "../kit/dom.js";
import { note, report } from "../kit/feedback.js";
import { bytes, count, dayAndTime, number, offsetAt, zone } from "../kit/format.js";
import { actions, badge, card, empty, muted, table, trail } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { list } from "../kit/xml.js";
import { namesOf } from "./delete.js";
import { retentionText } from "./keeping.js";
import { folderHref } from "./paths.js";
import { removalsOf } from "./removals.js";
import { askUndo, decodeKey, erase, firstOverwritten, restore } from "./undo.js";

const [EVENTS_SHOWN, OBJECTS_SHOWN] = [50, 200];

/** An event of this many objects stands out. */
const LARGE = 100;

/** About 100,000 objects are counted without a further press. */
const PAGES_MAX = 50;

const ACL_RISK = "An ACL can make an object public.";

const mayRestoreAcls = async (bucket, prefix) =>
    (await allowed({ acls: ["s3:PutObjectAcl", `${bucket}/${prefix}*`] })).acls;

const pageHref = (bucket, query) => href(["buckets", bucket, "deleted"], query);
const who = (name) => userText(name || "unknown");
const sum = (items, valueOf) => items.reduce((total, item) => total + valueOf(item), 0);

const confirm = (title, content, label, run) =>
    void dialog(title, content, { label, danger: label === "Erase", submit: (values) => void run(values) });

/** The rows have a check box if `isOffered(row)`. The bar shows `controls(selection)` while there is one. */
function selectable(nameOf, isOffered, controls, otherwise) {
    const [chosen, bar] = [new Set(), h(".p-3.border-bottom.sticky-top.z-1.bg-body.rounded-top", otherwise)];
    const toggle = (row, isChosen) => {
        chosen[isChosen ? "add" : "delete"](row);
        const status = h("strong.me-auto", { role: "status" }, `${chosen.size} selected`);
        refill(bar, chosen.size > 0 ? actions(status, controls(chosen)) : otherwise);
    };
    const box = (row) =>
        isOffered(row) &&
        h("input.form-check-input", {
            type: "checkbox",
            checked: chosen.has(row),
            "aria-label": `Select ${nameOf(row)}`,
            onchange: ({ target }) => toggle(row, target.checked),
        });
    return { bar, column: [h("span.visually-hidden", "Select"), box, "tight"] };
}

/** Objects that are chosen by their ids return even if they were never public. */
const publicNote = ({ publicBy }) =>
    publicBy === "policy" && note("warning", "This bucket is public, so anyone may be able to read these objects.");

async function askToRestore({ name }, objects, content, batches, prefix) {
    const acls = await mayRestoreAcls(name, prefix);
    confirm(
        `Restore ${count(objects, "object")}`,
        [content, acls && check("Also restore their ACLs", "acls", { help: ACL_RISK })],
        "Restore",
        (values) => restore(name, batches, { acls: values.acls && "true" }),
    );
}

const REPLACES = "The present objects of these keys are replaced, and can be restored in turn.";

function eventsView(bucket, prefix, removals, mayGrant) {
    const isVersioned = removals.page.IsVersioned === "true";
    const folder = (event) => (prefix.length > event.Folder.length ? prefix : event.Folder);
    const placeOf = (event) => (event.Objects === 1 ? event.LastKey : event.Folder || `Objects in ${bucket.name}`);
    const due = (event) => (event.Overwritten || isVersioned ? event.Objects - event.Restored : event.Absent);
    const isOffered = (event) => bucket.may["undo:Restore"] && due(event) > 0;
    const amount = (event) =>
        h(
            event.Objects >= LARGE ? "strong" : "span",
            removals.isOpen(event) && "At least ",
            count(event.Objects, isVersioned ? "version" : "object"),
        );
    const spanOf = ({ Since, Until, By }) => ({ since: Since, until: Until, by: By });
    const queriesOf = (event) => {
        const query = {
            ...spanOf(event),
            ...(event.Objects === 1 ? { key: event.LastKey } : { prefix: folder(event) }),
        };
        return event.Overwritten ? firstOverwritten(bucket.name, query) : [{ ...query, event: "" }];
    };
    const line = (event) => [
        h("strong", userText(placeOf(event))),
        h(
            ".small",
            muted(event.Overwritten ? "Overwritten " : "Deleted ", dayAndTime(event.Until, true), " ", by(event)),
        ),
    ];
    const ask = (events) =>
        askToRestore(
            bucket,
            sum(events, due),
            [
                h(
                    "ul.list-unstyled",
                    events.map((event) => h("li.mb-1", line(event))),
                ),
                h("p", events.some((event) => event.Overwritten) ? REPLACES : "Newer objects of these keys stay."),
                events.some((event) => event.Overwritten) && publicNote(bucket),
                events.some((event) => removals.isOpen(event)) &&
                    note("warning", "This may have begun earlier. The rest appears under Show older."),
            ],
            events.map(queriesOf),
            folder(events[0]),
        );
    const state = ({ Objects, Restored, Absent, Overwritten }) => [
        Overwritten && badge("Overwritten", "warning"),
        Restored > 0 && badge(Restored === Objects ? "Restored" : `${number(Restored)} restored`, "success"),
        !Overwritten &&
            !isVersioned &&
            Objects > Restored + Absent &&
            badge(Objects === 1 ? "Written again" : `${number(Objects - Restored - Absent)} written again`),
    ];
    const by = (event) => h("span.d-inline-block", "by ", who(event.By));
    const what = (event) => {
        const query = { prefix: folder(event), ...spanOf(event), overwritten: event.Overwritten, from: prefix };
        return [
            actions(
                h(
                    "a.fw-semibold.d-flex.gap-2.align-items-baseline",
                    { href: pageHref(bucket.name, query) },
                    icon(event.Objects === 1 ? "file" : event.Folder ? "folder" : "bucket"),
                    userText(placeOf(event)),
                ),
                state(event),
            ),
            event.Objects > 1 &&
                h(".small.wide-only", muted("such as ", userText(event.LastKey.slice(event.Folder.length)))),
            h(".d-md-none", amount(event), h(".small", muted(dayAndTime(event.Until), " ", by(event)))),
        ];
    };
    const askForAcls = (event) =>
        confirm(
            "Restore ACLs",
            [h(".mb-3", line(event)), h("p", "The restored objects get their ACLs back. ", ACL_RISK)],
            "Restore",
            () => restore(bucket.name, [queriesOf(event)], { acls: "true" }),
        );
    const restoreButton = (event) =>
        isOffered(event)
            ? button("Restore", () => ask([event]), { small: true, "aria-label": `Restore ${placeOf(event)}` })
            : mayGrant &&
              bucket.may["undo:Restore"] &&
              event.Restored === event.Objects &&
              button("Restore ACLs", () => askForAcls(event), { small: true });
    return {
        placeOf,
        isOffered,
        ask: (chosen) => ask(removals.events.filter((event) => chosen.has(event))),
        columns: [
            ["What", what],
            ["How many", (event) => [amount(event), h(".small", muted(bytes(event.Size)))], "number wide-only"],
            ["Who", (event) => who(event.By), "wide-only ps-4"],
            ["When", (event) => dayAndTime(event.Until), "wide-only text-nowrap"],
            ["", restoreButton, "number"],
        ],
    };
}

function finder({ name, may }, prefix, restored) {
    const input = h("input.form-control", {
        type: "search",
        value: prefix,
        autocomplete: "off",
        placeholder: "Folder, or start of a key",
        "aria-label": "Folder, or start of a key",
    });
    // It takes the typed text, whether or not the list shows that yet.
    const eraseAll = ({ value } = input) =>
        confirm(
            "Erase all",
            [
                h(
                    "p",
                    "Nobody can then restore the deleted and overwritten objects ",
                    value ? ["whose keys start with ", h("strong", userText(value))] : "of this bucket",
                    ".",
                ),
                typedConfirmation("erase"),
            ],
            "Erase",
            () => erase(name, [[{ prefix: value }]]),
        );
    return {
        search: form(
            () => go(pageHref(name, { prefix: input.value, restored })),
            h(".d-flex.gap-2", input, submitButton("Find", { kind: "plain", icon: "magnifying-glass" })),
        ),
        eraseAll: may["undo:Erase"] && button("Erase all", () => eraseAll(), { small: true, kind: "warn" }),
    };
}

const reach = ({ keeps, createdAt }, { RetentionSeconds, Horizon }) =>
    h(
        "p.small.text-body-secondary",
        RetentionSeconds > 0
            ? [
                  `Objects stay ${retentionText({ ...keeps, seconds: Number(RetentionSeconds) })}`,
                  !(Date.parse(Horizon) <= Date.parse(createdAt)) &&
                      ` Deletions before ${dayAndTime(Horizon, true)} may be missing.`,
              ]
            : "Undo is off or paused, and keeps no new deletions.",
        ` Times are in ${zone()}.`,
    );

async function eventsPage(bucket, prefix, restored, signal) {
    const removals = removalsOf(bucket.name, prefix, signal);
    const [mayGrant] = await Promise.all([restored && mayRestoreAcls(bucket.name, prefix), removals.readMore()]);
    const view = eventsView(bucket, prefix, removals, mayGrant);
    const { search, eraseAll } = finder(bucket, prefix, restored);
    const controls = (chosen) => button("Restore", () => view.ask(chosen), { kind: "primary" });
    const { bar, column } = selectable(view.placeOf, view.isOffered, controls, search);
    const matching = () => removals.events.filter((event) => restored || event.Restored < event.Objects);
    const body = h("div");
    let wanted = 0;

    function show(isReading) {
        const [events, { NextUntil }] = [matching(), removals.page];
        const hidden = removals.events.length - events.length;
        const none = NextUntil
            ? "Nothing found so far."
            : `Nothing${prefix && " that starts like this"} is waiting to be restored.`;
        body.ariaBusy = isReading ? "true" : null;
        refill(
            body,
            table("Deletions", [column, ...view.columns], events.slice(0, wanted), empty("trash", none)),
            (NextUntil || events.length > wanted || hidden > 0 || restored) &&
                h(
                    ".card-footer.actions",
                    isReading
                        ? muted("Counting…")
                        : (NextUntil || events.length > wanted) && button("Show older", showMore, { small: true }),
                    hidden > 0 &&
                        button("Show restored", pageHref(bucket.name, { prefix, restored: 1 }), { small: true }),
                    restored && button("Hide restored", pageHref(bucket.name, { prefix }), { small: true }),
                ),
        );
    }

    async function showMore() {
        wanted += EVENTS_SHOWN;
        const isShort = (events) => events.length < wanted || events.some((event) => removals.isOpen(event));
        try {
            for (let i = 0; i < PAGES_MAX && removals.page.NextUntil && isShort(matching().slice(0, wanted)); i++) {
                show(true);
                await removals.readMore();
            }
        } finally {
            show(false);
        }
    }

    showMore().catch(report);
    return [
        removals.page.IsVersioned === "true" &&
            note(
                "info",
                "This list has the versions that were removed. A plain deletion only adds a delete marker. ",
                h(
                    "a.alert-link",
                    { href: folderHref(bucket.name, prefix, { deleted: 1 }) },
                    "Show the objects behind delete markers",
                ),
            ),
        card(null, [bar, body], { flush: true }),
        reach(bucket, removals.page),
        (removals.events.length > 0 || removals.page.NextUntil) && eraseAll,
    ];
}

async function objectsPage(bucket, query, signal) {
    const { name, may } = bucket;
    const { prefix = "", since, until, by, overwritten, marker, from } = query;
    let [page, rows] = [{ NextMarker: marker }, []];
    do {
        const wanted = { prefix, since, until, by, marker: page.NextMarker, "max-keys": OBJECTS_SHOWN };
        page = await askUndo("GET", name, wanted, signal);
        const found = list(page.Deleted).filter((row) => row.Overwritten === overwritten);
        rows.push(...found.map((row) => ({ ...row, key: decodeKey(row.Key) })));
    } while (rows.length < OBJECTS_SHOWN && page.NextMarker);

    const queriesOf = (chosen) => chosen.map((row) => ({ key: row.key, id: row.Id }));
    const mayRestore = (row) => may["undo:Restore"] && row.Current !== "Same";
    const bringBack = (chosen) =>
        askToRestore(
            bucket,
            chosen.length,
            [namesOf(chosen), chosen.some((row) => row.Current === "Other") && h("p", REPLACES), publicNote(bucket)],
            chosen.map((row) => queriesOf([row])),
            prefix,
        );
    const giveUp = (chosen) =>
        confirm(
            `Erase ${count(chosen.length, "object")}`,
            [namesOf(chosen), h("p", "Nobody can undo an erasure.")],
            "Erase",
            () => erase(name, [queriesOf(chosen)]),
        );
    const controls = (chosen) => [
        may["undo:Erase"] && button("Erase", () => giveUp([...chosen]), { kind: "warn" }),
        [...chosen].some(mayRestore) &&
            button("Restore", () => bringBack([...chosen].filter(mayRestore)), { kind: "primary" }),
    ];
    const title = [
        overwritten === "true" ? "Overwritten by " : "Deleted by ",
        who(by),
        ` ${dayAndTime(until, true)} ${offsetAt(until)}`,
    ];
    const { bar, column } = selectable(
        (row) => row.key,
        (row) => may["undo:Erase"] || mayRestore(row),
        controls,
        h(".py-1", trail([["All deletions", pageHref(name, { prefix: from })], [title]], "Deletions")),
    );
    const definitions = [
        column,
        ["Key", (row) => actions(userText(row.key), row.Current === "Same" && badge("Restored", "success"))],
        ["Size", (row) => bytes(Number(row.Size)), "number wide-only"],
        ["When", (row) => dayAndTime(row.DeletedAt), "number wide-only"],
        [
            "",
            (row) =>
                mayRestore(row) &&
                button("Restore", () => bringBack([row]), { small: true, "aria-label": `Restore ${row.key}` }),
            "number",
        ],
    ];
    const turn = (label, to) => button(label, pageHref(name, { ...query, marker: to }), { small: true });
    return [
        card(
            null,
            [
                bar,
                table("Deleted objects", definitions, rows, empty("trash", "These objects are no longer kept.")),
                (marker || page.NextMarker) &&
                    h(
                        ".card-footer.actions",
                        marker && turn("First page"),
                        page.NextMarker && turn("Next", page.NextMarker),
                    ),
            ],
            { flush: true },
        ),
        reach(bucket, page),
    ];
}

export const deletedPage = (bucket, query, signal) =>
    query.until
        ? objectsPage(bucket, query, signal)
        : eventsPage(bucket, query.prefix ?? bucket.prefixes[0] ?? "", query.restored, signal);
