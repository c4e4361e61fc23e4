// Links into the manual, which the server carries.
import { h } from "./dom.js";

/** By the menu's entry, or by the entry and its tab. */
const PAGES = new Map([
    ["buckets", "console.md#objects"],
    ["buckets/access", "access.md"],
    ["buckets/deleted", "undo.md"],
    ["buckets/lifecycle", "lifecycle.md"],
    ["buckets/settings", "console.md#buckets"],
    ["buckets/uploads", "console.md#buckets"],
    ["keys", "console.md#people"],
    ["people", "console.md#people"],
    ["people/sign-on", "console.md#sign-on-settings"],
    ["master-keys", "encryption.md#master-keys"],
    ["import", "operations/import.md"],
    ["backups", "operations/backup.md"],
    ["targets", "operations/targets.md"],
    ["sites", "sites.md"],
    ["activity", "access-log.md"],
    ["health", "operations/status.md"],
    ["health/audit", "operations/verify.md#replication-audit"],
    ["health/lost", "operations/verify.md#lost-keys"],
    ["health/jobs", "operations/jobs.md"],
    ["health/workers", "operations/jobs.md#workers"],
]);

/** It opens a new tab, because uploads run in this one. */
export const manualLink = (content, page, attributes) =>
    h("a", { href: `manual/docs/${page}`, target: "_blank", ...attributes }, content);

/** The manual's page for the present address. */
export function helpPage() {
    // A malformed address has a page too, which reports it.
    const [section = "buckets", ...rest] = location.hash.split("?")[0].split("/").slice(1).filter(Boolean);
    return PAGES.get(`${section}/${rest[section === "buckets" ? 1 : 0]}`) ?? PAGES.get(section) ?? "console.md";
}
