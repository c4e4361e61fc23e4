import { admin, call, mayAdmin, send } from "../kit/api.js";
import { button, field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { bytes, number } from "../kit/format.js";
import { card, facts, meter, muted } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { runTask } from "../kit/tasks.js";

export const QUOTA = "POST /buckets/{name}/quota";
export const COUNT = "POST /usage/count";

/** Empty limits remove the quota. */
export const setQuota = (name, limits, route = QUOTA) =>
    limits.bytes || limits.objects
        ? admin(route, { name }, { body: { bytes: limits.bytes || undefined, objects: limits.objects || undefined } })
        : admin(route.replace("POST", "DELETE"), { name });

/** The size in the largest unit that keeps it exact. */
export function exactly(size) {
    const units = ["", "KiB", "MiB", "GiB", "TiB"];
    const power = size > 0 ? units.findLastIndex((_, i) => size % 1024 ** i === 0) : 0;
    return `${size / 1024 ** power}${units[power]}`;
}

export const editQuota = (name, quota, route) =>
    change(
        "Quota",
        [
            field("Size", "bytes", {
                value: quota?.bytes == null ? "" : exactly(quota.bytes),
                placeholder: "No limit",
                help: "Such as 500GiB. All versions count.",
            }),
            field("Objects", "objects", { value: quota?.objects, type: "number", min: 0, placeholder: "No limit" }),
        ],
        { submit: (limits) => setQuota(name, limits, route) },
    );

export async function countUsage({ signal, progress }) {
    progress("The existing objects are counted once.");
    while ((await send("POST", "admin/usage/count", { signal })).status === 202) progress("Still counting…");
    return "Every write now updates the sizes.";
}

export const countButton = () =>
    mayAdmin(COUNT) && button("Show sizes", () => runTask("Counting usage", countUsage).then(reload));

const share = (label, used, limit, format) => [
    label,
    limit == null
        ? [format(used), muted(" (no limit)")]
        : [
              `${format(used)} of ${format(limit)}`,
              meter(`${label} quota`, limit > 0 ? used / limit : 1, used >= 0.9 * limit && "danger"),
          ],
];

export async function usageCard({ name, mayList }) {
    const line = mayList && (await call("GET", "buckets", { query: { name, usage: "" } })).usage?.[0];
    return (
        mayList &&
        card(
            "Usage and quota",
            line
                ? facts([
                      share("Size", line.bytes, line.quota.bytes, bytes),
                      share("Objects", line.objects, line.quota.objects, number),
                  ])
                : [h("p", "This store does not count its usage yet."), countButton()],
            { controls: mayAdmin(QUOTA) && button("Set quota", () => editQuota(name, line?.quota), { small: true }) },
        )
    );
}
