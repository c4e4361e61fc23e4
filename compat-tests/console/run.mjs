// Runs the files of flows/, each in a browser profile of its own. CONSOLE_FLOWS selects files, such as "objects,people".
import { readdir } from "node:fs/promises";
import { run } from "../node/checks.mjs";
import { browser, checkPages, closePages, isShort, signIn } from "./browser.mjs";
import longFlows from "./long-flows.mjs";

const files = (await readdir(new URL("flows", import.meta.url))).map((name) => name.replace(".mjs", ""));
for (const file of process.env.CONSOLE_FLOWS?.split(",") ?? files) {
    const { default: flows, after } = await import(`./flows/${file}.mjs`);
    if (Object.keys(flows).length === 0) continue;
    const page = await signIn();
    const isLeftOut = (name) => isShort && longFlows[file]?.some((start) => name.startsWith(start));
    const chosen = Object.entries(flows).filter(([name]) => !isLeftOut(name));
    await run(chosen.map(([name, flow]) => [`${file}: ${name}`, () => checkPages(name, () => flow(page))]));
    await closePages();
    after?.();
}
await browser.close();
