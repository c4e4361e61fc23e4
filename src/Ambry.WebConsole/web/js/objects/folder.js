// One folder of a bucket. A `place` is { bucket, folder, view, may, keeps }.
import { deletionsItem } from "../activity/log.js";
import { allowed } from "../kit/api.js";
import { button, field, form, menu, submitButton } from "../kit/controls.js";
import { change, dialog } from "../kit/dialogs.js";
import { h, refill, userText } from "../kit/dom.js";
import { failure, note } from "../kit/feedback.js";
import { count, localInput, time } from "../kit/format.js";
import { actions, card, empty, muted, trail } from "../kit/layout.js";
import { go, reload } from "../kit/routes.js";
import { s3 } from "../kit/s3.js";
import { acceptDrops, chooseFiles } from "./files.js";
import { listView } from "./listing.js";
import { matches, sorted } from "./order.js";
import { folderHref, folderOf, objectHref, stepsTo } from "./paths.js";
import { searchHref, searchPage, showFolderSize } from "./search.js";
import { selectionBar } from "./selection.js";
import { objectTable } from "./table.js";
import { upload } from "./upload.js";

/** The chosen order stays from folder to folder. */
let order = "name";

const isPresent = (view) => !view.at && !view.deleted;

function newFolder({ bucket, folder }) {
    const submit = ({ name }) => s3("PUT", `${bucket}/${folder}${name.replace(/\/$/, "")}/`, { document: "" });
    change("New folder", field("Name", "name", { required: true }), { label: "Create", submit });
}

function rewind({ bucket, folder, view }) {
    const submit = ({ moment }) =>
        go(folderHref(bucket, folder, { at: new Date(Date.parse(moment) + 999).toISOString() }));
    dialog(
        "View at an earlier time",
        field("Time", "moment", {
            type: "datetime-local",
            step: 1,
            required: true,
            value: localInput(view.at ?? Date.now()),
            help: "In your time zone. Only the versions that the bucket has kept appear.",
        }),
        { label: "View", submit },
    );
}

function toolbar(place, signal) {
    const { bucket, folder, view, may } = place;
    const pick = (isFolder) => () => chooseFiles(isFolder, (files) => upload(place, files));
    const mayAdd = may.write && !view.at;
    return actions(
        button("Refresh", reload, { icon: "rotate", iconOnly: true, class: "wide-only" }),
        menu("More", [
            mayAdd && ["Upload a folder", pick(true), "folder-open"],
            mayAdd && ["New folder", () => newFolder(place), "folder-plus"],
            isPresent(view) && ["Folder size", () => showFolderSize(place, signal), "weight-hanging"],
            may.versions && [
                "Show deleted objects",
                () => go(folderHref(bucket, folder, { deleted: 1 })),
                "trash-arrow-up",
            ],
            may.versions && ["View at an earlier time", () => rewind(place), "clock-rotate-left"],
            deletionsItem(bucket, folder),
        ]),
        mayAdd && button("Upload", pick(false), { kind: "primary", icon: "upload" }),
    );
}

function refusal({ bucket, folder, may }, prefixes, fault) {
    if (fault.status !== 403) throw fault;
    const others = prefixes
        .filter((prefix) => prefix !== folder)
        .map((prefix) => button(userText(prefix || "/"), folderHref(bucket, prefix), { icon: "folder" }));
    const open = () =>
        void dialog("Open an object", field("Key", "key", { value: folder, required: true }), {
            label: "Open",
            submit: ({ key }) => go(objectHref(bucket, key)),
        });
    return card(null, [
        empty(
            "lock",
            `You may not list this folder${may.write ? ", but you can upload to it" : ""}.`,
            h(".actions.justify-content-center", others, may.read && button("Open an object", open)),
        ),
        h("details", h("summary", "The server's answer"), failure(fault)),
    ]);
}

/** Holds one page of the listing at a time, and the cursors of those before it. Filter and order apply to that page. */
function listingCard(place, prefix, first, read) {
    const { bucket, folder, view } = place;
    let [page, cursors] = [first, [{}]];
    const input = h("input.form-control", {
        type: "search",
        value: prefix.slice(folder.length),
        autocomplete: "off",
        placeholder: "Find by name",
        "aria-label": "Find by any part of the name",
        // A listing of the names with one start cannot be filtered for other names.
        oninput: () => (prefix === folder || input.value ? show() : go(folderHref(bucket, folder, view))),
    });
    const startHref = () => folderHref(bucket, folder + input.value, view);
    const wholeHref = (shallow) => searchHref(place, { find: input.value, sort: order, shallow });
    const search = form(
        () => go(isPresent(view) ? wholeHref() : startHref()),
        h(
            ".d-flex.gap-2",
            input,
            isPresent(view) &&
                submitButton("Search", { kind: "plain", icon: "magnifying-glass", class: "flex-shrink-0" }),
        ),
    );
    const [bar, body] = [h(".search-bar.sticky-top.z-1.bg-body.rounded-top"), h("div")];
    const onSelect = (selection) =>
        selection.length > 0
            ? refill(bar, selectionBar(place, selection))
            : bar.contains(search) || refill(bar, search);
    const onSort = (chosen) => {
        order = chosen;
        show();
    };
    const turnTo = async (wanted) => {
        [page, cursors] = [await read(wanted.at(-1)), wanted];
        show();
        scrollTo({ top: 0, behavior: "instant" });
    };

    function partNote(isPaged) {
        const isNew = input.value && folder + input.value !== prefix;
        return h(
            ".alert.alert-info.actions.mx-3.py-2",
            h(
                "span.me-auto",
                isPaged
                    ? "Filter and order apply to this page only."
                    : ["Only names that start with ", userText(prefix.slice(folder.length)), " are listed."],
            ),
            isPresent(view) && button("Apply to the whole folder", wholeHref("on"), { small: true }),
            isNew && button("Names that start like this", startHref(), { small: true }),
        );
    }

    function show() {
        const { folders, items, next } = page;
        const all = [...folders, ...items.filter((item) => item.key !== folder || item.size > 0)];
        const text = folder + input.value === prefix ? "" : input.value.trim();
        const rows = sorted(
            all.filter((item) => matches(item.key.slice(folder.length), text)),
            order,
        );
        const isPaged = Boolean(next) || cursors.length > 1;
        const none = text
            ? `No name here matches.${isPresent(view) ? " Search looks in the subfolders too." : ""}`
            : isPaged
              ? "This page of the listing has nothing to show."
              : prefix !== folder
                ? "No name starts like that. Case matters."
                : `This folder is empty.${place.may.write && !view.at ? " Drop files or folders here to upload them." : ""}`;
        onSelect([]);
        refill(
            body,
            (isPaged ? text !== "" || order !== "name" : prefix !== folder) && partNote(isPaged),
            rows.length > 0
                ? objectTable(place, rows, onSelect, { order, onSort })
                : empty("folder-open", none, text.includes("/") && button("Open this path", startHref())),
            (rows.length > 0 || isPaged) &&
                h(
                    ".card-footer.actions",
                    { class: isPaged && "sticky-bottom z-1 bg-body" },
                    muted(
                        isPaged && `Page ${cursors.length}: `,
                        text && `${rows.length} of `,
                        count(all.length, "item"),
                    ),
                    cursors.length > 1 && button("Previous", () => turnTo(cursors.slice(0, -1)), { small: true }),
                    next && button("Next", () => turnTo([...cursors, next]), { small: true }),
                ),
        );
    }

    show();
    return card(null, [bar, body], { flush: true });
}

export async function folderPage(bucket, described, { prefix = "", at, deleted, ...search }, signal) {
    const isSearch = "find" in search && isPresent({ at, deleted });
    const [folder, view, any] = [
        folderOf(prefix),
        { at: at || null, deleted: deleted || null },
        `${bucket}/${prefix}*`,
    ];
    const read = (cursor) => listView(bucket, view, { prefix, delimiter: "/", ...cursor }, signal);
    const [first, { prefixes, keeps }, may] = await Promise.all([
        !isSearch && read({}).catch((fault) => ({ fault })),
        described,
        allowed({
            read: [at || deleted ? "s3:GetObjectVersion" : "s3:GetObject", any],
            write: ["s3:PutObject", any],
            remove: ["s3:DeleteObject", any],
            purge: ["s3:DeleteObjectVersion", any],
            versions: ["s3:ListBucketVersions", bucket, prefix],
        }),
    ]);
    const place = { bucket, folder, view, may, keeps };
    if (isSearch) return searchPage(place, search, signal);
    const page = h(
        "div",
        h(".folder-bar", trail(stepsTo(bucket, folder, view), "Folder"), toolbar(place, signal)),
        (at || deleted) &&
            note(
                "info",
                at
                    ? `These are the objects as they were on ${time(at)}. Folders of all times appear. `
                    : "Deleted objects appear too. ",
                h("a.alert-link", { href: folderHref(bucket, folder) }, "Back to the usual view"),
            ),
        first.fault ? refusal(place, prefixes, first.fault) : listingCard(place, prefix, first, read),
    );
    if (may.write && !at) acceptDrops(page, signal, (files) => upload(place, files));
    return page;
}
