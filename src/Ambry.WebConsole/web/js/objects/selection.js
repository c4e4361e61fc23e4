import { button } from "../kit/controls.js";
import { h } from "../kit/dom.js";
import { actions } from "../kit/layout.js";
import { askToCopy, askToRestore } from "./copy.js";
import { askToDelete } from "./delete.js";
import { download } from "./download.js";

export function selectionBar(place, selection) {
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
