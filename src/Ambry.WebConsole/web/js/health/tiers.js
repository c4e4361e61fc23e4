import { admin, mayAdmin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { bytes, count } from "../kit/format.js";
import { card, facts, meter } from "../kit/layout.js";

const FLUSH = "POST /tiers/flush";

const flush = () =>
    change(
        "Move to the slow disks",
        [h("p", "All objects leave the fast disks. They stay readable, and never move back.")],
        {
            label: "Start",
            submit: () => admin(FLUSH),
        },
    );

const disks = (label, { nodes, storedBytes, totalBytes, fillMax }) => [
    label,
    [
        `${bytes(storedBytes)} of ${bytes(totalBytes)} on ${count(nodes.length, "disk")}`,
        meter(`${label} disks`, fillMax),
    ],
];

export const tiersCard = ({ tiers }) =>
    tiers &&
    card(
        "Fast and slow disks",
        [
            h("p", tiers.text),
            facts([
                disks("Fast", tiers.fast),
                disks("Slow", tiers.slow),
                ["Cooling", count(tiers.coolingPartitions, "partition")],
            ]),
        ],
        { controls: mayAdmin(FLUSH) && button("Move to the slow disks", flush, { small: true }) },
    );
