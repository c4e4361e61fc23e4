import assert from "node:assert/strict";
import { credentials } from "../../node/checks.mjs";
import { click, consoleUrl, enterKeys, inspect, newPage, see, settled, signIn, visit } from "../browser.mjs";
import { createUser, iam } from "../store.mjs";

export default {
    async "the browser stores only a cookie that scripts cannot read"(page) {
        await page.reload();
        await see(page, "Create bucket");
        const {
            cookies: [cookie, ...others],
            origins,
        } = await page.context().storageState({ indexedDB: true });
        assert.deepEqual([others, origins, await page.evaluate(() => sessionStorage.length)], [[], [], 0]);
        assert.deepEqual(
            [cookie.httpOnly, cookie.sameSite, cookie.secure],
            [true, "Strict", consoleUrl.startsWith("https")],
        );
        assert.ok(!cookie.value.includes(credentials.secretAccessKey));
    },

    async "the chosen theme outlasts a reload"(page) {
        await page.locator("header .dropdown-toggle").click();
        await click(page, "Light or dark");
        await page.reload();
        await settled(page);
        assert.equal(await page.locator("html").getAttribute("data-bs-theme"), "dark");
    },

    async "a cookie is worthless after the sign-out"(page) {
        const cookies = await page.context().cookies();
        await page.locator("header .dropdown-toggle").click();
        await click(page, "Sign out");
        await see(page, "Sign in to");
        await page.context().addCookies(cookies);
        await page.reload();
        await see(page, "Sign in to");
    },

    async "a disabled key ends its session"() {
        const keys = await createUser("leaver");
        const page = await signIn(keys);
        await iam.updateAccessKey({ UserName: "leaver", AccessKeyId: keys.accessKeyId, Status: "Inactive" });
        await visit(page, "buckets");
        await see(page, "Your session has ended");
    },

    async "after five wrong secrets even the right one must wait"() {
        const keys = await createUser("forgetful");
        const page = await newPage();
        await page.goto(new URL("/", consoleUrl).href);
        await inspect(page, "sign-in");
        for (let attempt = 0; attempt < 5; attempt++) {
            await enterKeys(page, { ...keys, secretAccessKey: `wrong-${attempt}` });
            await see(page, "is wrong");
        }
        await enterKeys(page, keys);
        await see(page, "Too many sign-ins");
    },
};
