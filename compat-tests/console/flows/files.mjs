import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { consoleUrl, follow, inspect, see, settled, visit } from "../browser.mjs";

const get = (path, headers) => fetch(new URL(path, consoleUrl), { headers });

// Chromium keeps nothing from a server whose certificate it ignores, or while requests are intercepted.
const cacheFlows = !process.env.COMPAT_TLS &&
    !process.env.CONSOLE_SOURCES && {
        async "a warm load takes at most ten requests"(page) {
            await page.reload();
            await settled(page);
            const sent = await page.evaluate(() =>
                performance
                    .getEntries()
                    .filter((one) => one.transferSize > 0)
                    .map((one) => one.name),
            );
            console.log(`    ${sent.length} requests`);
            assert.ok(sent.length >= 3 && sent.length <= 10, sent.join("\n"));
        },
    };

export default {
    ...cacheFlows,

    async "files are compressed on request, and kept only under this build's name"() {
        const [name] = /lib\/bootstrap\.css\?v=\w+/.exec(await (await get("")).text());
        const [own, other] = [await get(name), await get(`${name}0`, { "Accept-Encoding": "gzip;q=0" })];
        const describe = ({ headers }) => [headers.get("Content-Encoding"), headers.get("Cache-Control")];
        assert.deepEqual(describe(own), ["gzip", "max-age=31536000, immutable"]);
        assert.deepEqual(describe(other), [null, "no-cache"]);
        assert.equal(await own.text(), await other.text());
    },

    async "Help opens the page's chapter of the manual"(page) {
        await visit(page, "health/jobs");
        const [manual] = await Promise.all([page.context().waitForEvent("page"), follow(page, "Help")]);
        await see(manual.locator("h1"), /jobs/i);
        await inspect(manual, "manual");
    },

    async "every link into and within the manual has its target"() {
        const source = await readFile(new URL("../../../src/Ambry.WebConsole/web/js/kit/manual.js", import.meta.url));
        const links = new Set(
            `${source}`.match(/[\w/-]+\.md[#\w-]*/g).map((page) => `${consoleUrl}manual/docs/${page}`),
        );
        const pages = new Map();
        for (const link of links) {
            const [url, anchor] = link.split("#");
            if (!pages.has(url)) {
                const response = await get(url);
                assert.equal(response.status, 200, url);
                pages.set(url, await response.text());
                for (const [, next] of pages.get(url).matchAll(/<a href="([^":]+)"/g))
                    links.add(new URL(next, url).href);
            }
            assert.ok(!anchor || pages.get(url).includes(` id="${anchor}"`), link);
        }
        assert.ok(pages.size > 50);
    },
};
