import { admin, mayAdmin } from "../kit/api.js";
import { button, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { card } from "../kit/layout.js";

const GET = "GET /buckets/{bucket}/slashes";
const SET = "POST /buckets/{bucket}/slashes";
const CHOICES = {
    keep: "Kept: /a and a are two keys, as at AWS",
    drop: "Dropped: /a means the key a, as at MinIO",
};

export async function slashesCard({ name: bucket }) {
    if (!mayAdmin(GET)) return false;
    const { slashes } = await admin(GET, { bucket });
    const help = "A key that is already stored with a leading slash stays reachable.";
    const edit = () =>
        change("Leading slashes", [select("Slashes", "slashes", Object.entries(CHOICES), { value: slashes, help })], {
            submit: (chosen) => admin(SET, { bucket, slashes: chosen.slashes }),
        });
    const controls = mayAdmin(SET) && button("Drop or keep", edit, { small: true });
    return card("Leading slashes", CHOICES[slashes], { controls });
}
