// Steps of the flows about people and keys.
import { setTimeout as pause } from "node:timers/promises";
import { click, submit } from "./browser.mjs";

/** Another gateway of a cluster applies a change within a second. */
export async function soon(check) {
    const end = Date.now() + 60_000;
    while (Date.now() < end) {
        try {
            return await check();
        } catch {
            await pause(100);
        }
    }
    return check();
}

export const sections = (page) => page.getByRole("navigation", { name: "Main" }).getByRole("link").allTextContents();

/** Presses the buttons that open a dialog, and submits it. */
export async function act(page, openers, label, values) {
    for (const name of [openers].flat()) await click(page, name);
    await submit(page, label, values);
}

export async function takeKey(page) {
    const valueOf = (label) => page.getByLabel(label, { exact: true }).inputValue();
    const keys = { accessKeyId: await valueOf("Access key"), secretAccessKey: await valueOf("Secret key") };
    await submit(page, "Done");
    return keys;
}
