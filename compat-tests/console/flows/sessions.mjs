import assert from "node:assert/strict";
import { credentials } from "../../node/checks.mjs";
import {
    click,
    consoleUrl,
    enterKeys,
    follow,
    inspect,
    newPage,
    see,
    settled,
    signIn,
    submit,
    visit,
} from "../browser.mjs";
import { allow, createBucket, createUser, iam } from "../store.mjs";

export default {
    async "the browser stores only a cookie that scripts cannot read, and the id of its session"(page) {
        await page.reload();
        await see(page, "Create bucket");
        const {
            cookies: [cookie, ...others],
            origins,
        } = await page.context().storageState({ indexedDB: true });
        const stored = origins
            .flatMap((one) => [...one.localStorage, ...(one.indexedDB ?? [])])
            .map(({ name }) => name);
        assert.deepEqual(
            [others, stored, await page.evaluate(() => sessionStorage.length)],
            [[], ["ambry-session /console/"], 0],
        );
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

    async "a link is revoked by its maker, and a user is locked out and admitted again"() {
        await createBucket("lent", { memo: "lent" });
        const keys = await createUser("dismissed", allow("s3:*"));
        const [user, root] = await Promise.all([signIn(keys), signIn()]);
        const share = async () => {
            await visit(user, "buckets/lent");
            await click(user, "Share memo");
            const link = await user.getByLabel("Link", { exact: true }).inputValue();
            await click(user, "Done");
            return link;
        };
        const links = [await share(), await share()];
        const statuses = () => Promise.all(links.map(async (link) => (await fetch(link)).status));
        const become = async (expected) => {
            // Another gateway of a cluster may serve the links.
            for (const limit = AbortSignal.timeout(30_000); !limit.aborted && `${await statuses()}` !== `${expected}`;);
            assert.deepEqual(await statuses(), expected);
        };
        await user.locator("header .dropdown-toggle").click();
        await click(user, "Revoke share links");
        await submit(user, "Revoke", { "Link to revoke": links[0] });
        await become([400, 200]);

        await visit(root, "people/users/dismissed");
        await see(root, "Access keys");
        await click(root, "Disable user");
        await submit(root, "Disable");
        await see(root, "User disabled");
        await visit(root, "people/users");
        await see(root.locator("tr", { hasText: "dismissed" }), "Disabled");
        await follow(root, "Locked out");
        await inspect(root, "locked-out");
        await click(root, "Enable root/dismissed");
        await see(root, "Nobody is locked out");
        await become([400, 400]);
        await visit(user, "buckets");
        await see(user, "Your session has ended");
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
