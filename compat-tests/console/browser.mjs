// Headless Chromium, and the steps that flows share. A script error, an alert or a blocked resource fails a flow.
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import axe from "axe-core";
import { chromium } from "playwright-core";
import { credentials } from "../node/checks.mjs";

const { CONSOLE_SCREENSHOTS: screenshots, CONSOLE_SOURCES: usesSources, COMPAT_TLS: isTls } = process.env;
const WIDE = { width: 1440, height: 900 };
const NARROW = { width: 360, height: 740 };

export const isShort = Boolean(process.env.COMPAT_SHORT);
// Between them these have a table, a dialog, cards and a form.
const AUDITED_IN_SHORT = ["folder", "create-bucket", "bucket-settings", "sign-in"];

export const consoleUrl = process.env.CONSOLE_URL;

export const browser = await chromium.launch({
    executablePath: process.env.COMPAT_CHROMIUM,
    chromiumSandbox: process.getuid() !== 0,
    args: [
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-first-run",
        "--no-proxy-server",
        // The console must work without the internet.
        "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1",
        ...(isTls ? ["--ignore-certificate-errors"] : []),
    ],
    timeout: 120_000,
});

/** Collected during a flow. One that provokes an error on purpose takes it out. */
export const pageErrors = [];

export async function newPage() {
    const context = await browser.newContext({ viewport: WIDE, reducedMotion: "reduce", timezoneId: "Europe/Berlin" });
    context.setDefaultTimeout(Number(process.env.CONSOLE_TIMEOUT ?? 60_000));
    if (usesSources) {
        await context.route(/\/console\/(js\/.*|\w+\.css\?.*)$/, (route) =>
            route.fulfill({
                path: fileURLToPath(
                    new URL(
                        `../../src/Ambry.WebConsole/web/${route.request().url().split("/console/").at(-1)}`,
                        import.meta.url,
                    ),
                ),
            }),
        );
    }
    const page = await context.newPage();
    // The first listener turns the interception on in the background, and a click right after it could come first.
    page.on("filechooser", () => {});
    page.on("pageerror", (fault) => pageErrors.push(fault.stack));
    page.on(
        "console",
        (line) =>
            line.type() === "error" &&
            !line.text().startsWith("Failed to load resource") &&
            pageErrors.push(line.text()),
    );
    page.on("dialog", (dialog) => {
        if (dialog.type() !== "beforeunload") pageErrors.push(`a script opened a dialog: ${dialog.message()}`);
        return dialog.accept();
    });
    return page;
}

export const closePages = () => Promise.all(browser.contexts().map((context) => context.close()));

export async function checkPages(name, flow) {
    pageErrors.length = 0;
    try {
        await flow();
    } catch (fault) {
        const pages = screenshots ? browser.contexts().flatMap((context) => context.pages()) : [];
        await Promise.allSettled(
            pages.map((page, i) =>
                page.screenshot({ path: `${screenshots}/failed-${name.replace(/\W+/g, "-")}-${i}.png` }),
            ),
        );
        fault.stack = [...pageErrors, fault.stack].join("\n");
        throw fault;
    }
    assert.deepEqual(pageErrors, []);
}

export const click = (scope, name) => scope.getByRole("button", { name, exact: true }).click();
export const follow = (scope, name) => scope.getByRole("link", { name, exact: true }).click();
export const see = (scope, text) => scope.getByText(text).filter({ visible: true }).first().waitFor();
export const card = (page, name) => page.getByRole("region", { name, exact: true });
export const settled = (page) =>
    page.waitForFunction(() => document.querySelector("h1") && !document.querySelector("[aria-busy=true]"));

/** Fills fields by their labels. True and false are for check boxes. */
export async function fillIn(scope, values) {
    for (const [label, value] of Object.entries(values)) {
        const control = scope.getByLabel(label, { exact: true }).last();
        if (typeof value === "boolean") await control.setChecked(value);
        else if (await control.evaluate((element) => element.tagName === "SELECT"))
            await control.selectOption({ label: value });
        else await control.fill(value);
    }
}

/** Fills the open dialog, presses its button and waits until it has closed. */
export async function submit(page, label, values = {}) {
    const dialog = page.getByRole("dialog");
    const element = await dialog.elementHandle();
    await fillIn(dialog, values);
    await click(dialog, label);
    await page.waitForFunction((own) => !own.isConnected || own.querySelector(".failure > *"), element);
    assert.equal(await element.evaluate((own) => own.querySelector(".failure").textContent), "");
    await settled(page);
}

/** Waits for a task's last sentence, and dismisses it. */
export async function finished(page, text) {
    await page.locator("#tasks [role=status]", { hasText: text }).waitFor();
    await page.evaluate(() => document.querySelectorAll("#corner .btn-close").forEach((button) => button.click()));
    await settled(page);
}

export async function enterKeys(page, { accessKeyId, secretAccessKey }) {
    await fillIn(page, { "Access key": accessKeyId, "Secret key": secretAccessKey });
    await click(page, "Sign in");
}

/** Returns a page in a new profile. */
export async function signIn(keys = credentials, url = consoleUrl) {
    const page = await newPage();
    await page.goto(url);
    await enterKeys(page, keys);
    await page.getByRole("navigation", { name: "Main" }).waitFor();
    await settled(page);
    return page;
}

/** visit(page, "buckets/media", { prefix }) draws the page anew, also if it is the present one. */
export async function visit(page, path, query) {
    await page.evaluate(
        (hash) => {
            history.pushState(null, "", hash);
            dispatchEvent(new Event("hashchange"));
        },
        `#/${path}${query ? `?${new URLSearchParams(query)}` : ""}`,
    );
    await settled(page);
}

async function audit(page, label) {
    const findings = await page.evaluate(async () => {
        const { violations } = await window.axe.run({ resultTypes: ["violations"], iframes: false, preload: false });
        const serious = violations.filter((one) => ["serious", "critical"].includes(one.impact));
        const overflow = document.documentElement.scrollWidth > innerWidth ? ["the page is wider than the screen"] : [];
        return [...overflow, ...serious.map(({ id, nodes: [node] }) => `${id}: ${node.html} ${node.failureSummary}`)];
    });
    assert.ok(findings.length === 0, `${label}: ${findings.join("\n")}`);
}

/** Runs axe-core on the page as it is: light and wide, then dark and narrow. With CONSOLE_SCREENSHOTS it takes four pictures. */
export async function inspect(page, name, { isRefused } = {}) {
    await settled(page);
    // The console catches a page's exception, and draws a notice that axe-core would pass.
    if (!isRefused) assert.doesNotMatch(await page.title(), /^(This page did not load|Not found) /, name);
    // TLS changes no page, and a cluster only those about health.
    if (isTls || (process.env.COMPAT_CLUSTER && !name.startsWith("health"))) return;
    if (isShort && !AUDITED_IN_SHORT.includes(name)) return;
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
    const more = screenshots
        ? [
              ["light", NARROW],
              ["dark", WIDE],
          ]
        : [];
    for (const [colorScheme, size, isAudited] of [["dark", NARROW, true], ...more, ["light", WIDE, true]]) {
        const label = `${name}-${colorScheme}-${size.width}`;
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize(size);
        await page.evaluate(
            () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
        );
        if (screenshots)
            await page.screenshot({
                path: `${screenshots}/${label}.png`,
                fullPage: (await page.getByRole("dialog").count()) === 0,
            });
        if (isAudited) await audit(page, label).catch((fault) => pageErrors.push(fault.message));
    }
}

export const tick = (page, ...names) => fillIn(page, Object.fromEntries(names.map((name) => [`Select ${name}`, true])));

export const listed = (page) => page.locator(".objects tbody a").allTextContents();

export async function fromMenu(page, item) {
    await click(page, "More");
    await click(page, item);
}
