// Files on their way into and out of the browser.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { click } from "./browser.mjs";

/** Writes files by their paths into a new folder, and returns it. A path that ends with a slash is an empty folder. */
export function folderWith(files) {
    const root = mkdtempSync(join(process.env.COMPAT_SCRATCH, "files-"));
    for (const [path, body] of Object.entries(files)) {
        mkdirSync(dirname(join(root, `${path}x`)), { recursive: true });
        if (!path.endsWith("/")) writeFileSync(join(root, path), body);
    }
    return root;
}

export async function choose(page, files, open = () => click(page, "Upload")) {
    const root = folderWith(files);
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), open()]);
    await chooser.setFiles(Object.keys(files).map((name) => join(root, name)));
}

/** Drags real paths from outside the browser. */
export async function drop(page, files) {
    const devTools = await page.context().newCDPSession(page);
    for (const type of ["dragEnter", "dragOver", "drop"]) {
        await devTools.send("Input.dispatchDragEvent", {
            type,
            x: 700,
            y: 400,
            data: { items: [], files, dragOperationsMask: 1 },
        });
    }
}

export const downloaded = async (page, start) => (await Promise.all([page.waitForEvent("download"), start()]))[0];

/** Returns the texts of a ZIP file by their paths. Python's reader verifies the checksums. */
export async function unzip(download) {
    const script =
        "import json, sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(json.dumps({n: z.read(n).decode() for n in z.namelist()}))";
    return JSON.parse(execFileSync("python3", ["-c", script, await download.path()], { maxBuffer: 1 << 26 }));
}
