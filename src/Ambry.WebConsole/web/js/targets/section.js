import { mayAdmin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { heading, region } from "../kit/layout.js";
import { addTarget, PUT } from "./add.js";
import { feedCards, STATUS } from "./feed.js";
import { ITEMS, itemsCard } from "./items.js";
import { LIST, targetsCard } from "./list.js";

const REFRESH = 5_000;

function page({ path, signal }) {
    if (path.length === 2 && path[1] === "items" && mayAdmin(ITEMS)) {
        return [
            heading(path[0], { about: "The events, purges or versions that this target has not taken." }),
            region(() => itemsCard(path[0], signal), { signal }),
        ];
    }
    if (path.length > 0) return null;
    return [
        heading("Targets", {
            about: "The servers that receive the events, the purges and the replicas of buckets.",
            controls:
                mayAdmin(LIST) && mayAdmin(PUT) && button("Add target", addTarget, { kind: "primary", icon: "plus" }),
        }),
        mayAdmin(LIST) && region(() => targetsCard(signal), { every: REFRESH, signal }),
        mayAdmin(STATUS) && feedCards(REFRESH, signal),
    ];
}

export default {
    name: "targets",
    label: "Targets",
    icon: "tower-broadcast",
    isOffered: () => mayAdmin(LIST) || mayAdmin(STATUS),
    page,
};
