import { admin, mayAdmin } from "../kit/api.js";
import { button, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { card } from "../kit/layout.js";

const GET = "GET /buckets/{bucket}/tier";
const SET = "POST /buckets/{bucket}/tier";
const TIERS = {
    auto: "On the fast disks, except the storage classes for rare access",
    fast: "On the fast disks, which they leave last",
    slow: "On the slow disks",
};

export async function tierCard({ name: bucket }) {
    const { tier, hasFastDisks } = mayAdmin(GET) ? await admin(GET, { bucket }) : {};
    const help = "Existing objects stay where they are.";
    const edit = () =>
        change("Tier", [select("New objects begin", "tier", Object.entries(TIERS), { value: tier, help })], {
            submit: (chosen) => admin(SET, { bucket, tier: chosen.tier }),
        });
    const controls = mayAdmin(SET) && button("Choose tier", edit, { small: true });
    return hasFastDisks && card("Where new objects begin", TIERS[tier], { controls });
}
