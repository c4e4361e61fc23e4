import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import { card, click, follow, inspect, see } from "../browser.mjs";

const { COMPAT_AMBRYCTL, COMPAT_ADMIN_PORT, COMPAT_CLUSTER, COMPAT_SCRATCH, COMPAT_TLS } = process.env;

const backup = (...words) =>
    execFileSync(COMPAT_AMBRYCTL, ["backup", ...words, "--admin", `127.0.0.1:${COMPAT_ADMIN_PORT}`], { stdio: "pipe" });

const flows = {
    async "a backup is run, and shows its runs"(page) {
        await follow(page, "Backups");
        await see(page, /The store has no backup/);
        const target = `${COMPAT_SCRATCH}/nas/store`;
        mkdirSync(target, { recursive: true });
        backup("add", "offsite", target, "--new-key", `${COMPAT_SCRATCH}/backup.key`, "--every", "0s");
        try {
            await see(page, "No run has ended yet.");
            await click(card(page, "offsite"), "Back up now");
            await page.getByRole("cell", { name: "good", exact: true }).waitFor();
            assert.equal(readdirSync(`${target}/manifests`).length, 1);
            await inspect(page, "backups");
        } finally {
            backup("remove", "offsite");
        }
    },
};

// Only ambryctl adds a backup, and it finds the token of a plain local server by itself.
export default COMPAT_CLUSTER || COMPAT_TLS ? {} : flows;
