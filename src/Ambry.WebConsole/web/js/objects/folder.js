// One folder of a bucket. A `place` is { bucket, folder, view, may, isVersioned }.
import { allowed } from "../kit/api.js";
import { button, field, form, menu } from "../kit/controls.js";
import { change, dialog } from "../kit/dialogs.js";
import { h, refill, userText } from "../kit/dom.js";
import { failure, note } from "../kit/feedback.js";
import { count, localInput, time } from "../kit/format.js";
import { actions, card, empty, muted, trail } from "../kit/layout.js";
import { go, reload } from "../kit/routes.js";
import { s3 } from "../kit/s3.js";
import { askToCopy, askToRestore } from "./copy.js";
import { askToDelete } from "./delete.js";
import { download } from "./download.js";
import { acceptDrops, chooseFiles } from "./files.js";
import { listView } from "./listing.js";
import { folderHref, folderOf, objectHref, stepsTo } from "./paths.js";
import { objectTable } from "./table.js";
import { upload } from "./upload.js";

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

function toolbar(place) {
    const { bucket, folder, view, may } = place;
    const pick = (isFolder) => () => chooseFiles(isFolder, (files) => upload(place, files));
    const mayAdd = may.write && !view.at;
    return actions(
        button("Refresh", reload, { icon: "rotate", iconOnly: true }),
        menu("More", [
            mayAdd && ["Upload a folder", pick(true), "folder-open"],
            mayAdd && ["New folder", () => newFolder(place), "folder-plus"],
            may.versions && [
                "Show deleted objects",
                () => go(folderHref(bucket, folder, { deleted: 1 })),
                "trash-arrow-up",
            ],
            may.versions && ["View at an earlier time", () => rewind(place), "clock-rotate-left"],
        ]),
        mayAdd && button("Upload", pick(false), { kind: "primary", icon: "upload" }),
    );
}

function selectionBar(place, selection) {
    const { view, may } = place;
    const isPresent = !view.at && !view.deleted;
    return actions(
        h("strong.me-auto", { role: "status" }, `${selection.length} selected`),
        may.read && button("Download", () => download(place, selection), { icon: "download" }),
        may.read && button("Copy", () => askToCopy(place, selection), { icon: "copy" }),
        may.read &&
            may.remove &&
            isPresent &&
            button("Move", () => askToCopy(place, selection, true), { icon: "arrow-right" }),
        (view.at ? may.read && may.write : view.deleted && may.purge) &&
            button("Restore", () => askToRestore(place, selection), { icon: "rotate-left" }),
        may.remove &&
            isPresent &&
            button("Delete", () => askToDelete(place, selection), { kind: "warn", icon: "trash" }),
    );
}

const searchForm = ({ bucket, folder, view }, value) =>
    form(
        ({ search }) => go(folderHref(bucket, folder + search, view)),
        h("input.form-control", {
            type: "search",
            name: "search",
            value,
            autocomplete: "off",
            placeholder: "Find by the start of the name",
            "aria-label": "Find by the start of the name",
        }),
    );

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

/** Holds one page of the listing at a time, and the cursors of those before it. */
function listingCard(place, prefix, first, read) {
    const search = searchForm(place, prefix.slice(place.folder.length));
    const [bar, body] = [h(".p-3.sticky-top.z-1.bg-body.rounded-top"), h("div")];
    const onSelect = (selection) => refill(bar, selection.length > 0 ? selectionBar(place, selection) : search);
    const turnTo = async (cursors) => {
        show(await read(cursors.at(-1)), cursors);
        scrollTo({ top: 0, behavior: "instant" });
    };

    function show({ folders, items, next }, cursors) {
        const rows = [...folders, ...items.filter((item) => item.key !== place.folder || item.size > 0)];
        const isPaged = next || cursors.length > 1;
        const none = isPaged
            ? "This page of the listing has nothing to show."
            : prefix !== place.folder
              ? "No name starts like that. Case matters."
              : `This folder is empty.${place.may.write && !place.view.at ? " Drop files or folders here to upload them." : ""}`;
        onSelect([]);
        refill(
            body,
            rows.length > 0 ? objectTable(place, rows, onSelect) : empty("folder-open", none),
            (rows.length > 0 || isPaged) &&
                h(
                    ".card-footer.actions",
                    { class: isPaged && "sticky-bottom z-1 bg-body" },
                    muted(isPaged && `Page ${cursors.length}: `, count(rows.length, "item")),
                    cursors.length > 1 && button("Previous", () => turnTo(cursors.slice(0, -1)), { small: true }),
                    next && button("Next", () => turnTo([...cursors, next]), { small: true }),
                ),
        );
    }

    show(first, [{}]);
    return card(null, [bar, body], { flush: true });
}

export async function folderPage(bucket, described, { prefix = "", at, deleted }, signal) {
    const [folder, view, any] = [
        folderOf(prefix),
        { at: at || null, deleted: deleted || null },
        `${bucket}/${prefix}*`,
    ];
    const read = (cursor) => listView(bucket, view, { prefix, delimiter: "/", ...cursor }, signal);
    const [first, { prefixes, isVersioned }, may] = await Promise.all([
        read({}).catch((fault) => ({ fault })),
        described,
        allowed({
            read: [at || deleted ? "s3:GetObjectVersion" : "s3:GetObject", any],
            write: ["s3:PutObject", any],
            remove: ["s3:DeleteObject", any],
            purge: ["s3:DeleteObjectVersion", any],
            versions: ["s3:ListBucketVersions", bucket, prefix],
        }),
    ]);
    const place = { bucket, folder, view, may, isVersioned };
    const page = h(
        "div",
        h(".actions.justify-content-between.mb-3", trail(stepsTo(bucket, folder, view), "Folder"), toolbar(place)),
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
