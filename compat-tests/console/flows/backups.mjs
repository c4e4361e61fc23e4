import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { credentials, endpoint } from "../../node/checks.mjs";
import { card, click, follow, inspect, see } from "../browser.mjs";
import { createBucket, keysOf } from "../store.mjs";

const { COMPAT_AMBRYCTL, COMPAT_ADMIN_PORT, COMPAT_CLUSTER, COMPAT_SCRATCH, COMPAT_TLS } = process.env;

const backup = (...words) =>
    execFileSync(COMPAT_AMBRYCTL, ["backup", ...words, "--admin", `127.0.0.1:${COMPAT_ADMIN_PORT}`], { stdio: "pipe" });

const flows = {
    async "a backup is run, and shows its runs"(page) {
        await follow(page, "Backups");
        await see(page, /The store has no backup/);
        await createBucket("vault");
        const keys = ["--access-key", credentials.accessKeyId, "--secret-key", credentials.secretAccessKey];
        const key = ["--new-key", `${COMPAT_SCRATCH}/backup.key`];
        backup("add", "offsite", `${endpoint.href}vault/store`, ...keys, ...key, "--every", "0s");
        try {
            await see(page, "No run has ended yet.");
            await click(card(page, "offsite"), "Back up now");
            await page.getByRole("cell", { name: "good", exact: true }).waitFor();
            assert.equal((await keysOf("vault", "store/manifests/")).length, 1);
            await inspect(page, "backups");
        } finally {
            backup("remove", "offsite");
        }
    },
};

// Only ambryctl adds a backup, and it finds the token of a plain local server by itself.
export default COMPAT_CLUSTER || COMPAT_TLS ? {} : flows;
