// The files that a user picks or drops, as { path, file }. An empty folder has a path that ends with a slash.
import { h } from "../kit/dom.js";

const named = (file) => ({ path: file.webkitRelativePath || file.name, file });

export function chooseFiles(isFolder, use) {
    document.getElementById("file-chooser")?.remove();
    const onchange = () => use([...input.files].map(named));
    const input = h("input", {
        id: "file-chooser",
        type: "file",
        hidden: true,
        multiple: true,
        webkitdirectory: isFolder,
        onchange,
    });
    document.body.appendChild(input).click();
}

async function* walk(entry) {
    const path = entry.fullPath.slice(1);
    if (entry.isFile) return yield { path, file: await new Promise((resolve, reject) => entry.file(resolve, reject)) };

    // A reader returns only some entries at a time.
    const reader = entry.createReader();
    const read = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    let entries = await read();
    if (entries.length === 0) yield { path: `${path}/`, file: new Blob([]) };
    for (; entries.length > 0; entries = await read()) {
        for (const child of entries) yield* walk(child);
    }
}

async function* filesOf(sources) {
    for (const source of sources) yield* source instanceof File ? [named(source)] : walk(source);
}

/** Takes drops anywhere in the window until the signal ends the page, and marks the area meanwhile. */
export function acceptDrops(area, signal, use) {
    const hasFiles = (event) => event.dataTransfer.types.includes("Files") && !document.querySelector("dialog[open]");
    addEventListener("dragover", (event) => area.classList.toggle("dropping", hasFiles(event)), { signal });
    addEventListener("dragleave", () => area.classList.remove("dropping"), { signal });
    addEventListener(
        "drop",
        (event) => {
            area.classList.remove("dropping");
            // The items are valid only during the event.
            const items = [...event.dataTransfer.items].filter((item) => item.kind === "file");
            if (hasFiles(event)) use(filesOf(items.map((item) => item.webkitGetAsEntry() ?? item.getAsFile())));
        },
        { signal },
    );
}
