import { ApiError, call, directUrl } from "../kit/api.js";
import { save } from "../kit/dom.js";
import { count, number } from "../kit/format.js";
import { objectUrl } from "../kit/s3.js";
import { runTask } from "../kit/tasks.js";
import { expand } from "./listing.js";

/** The server's limit. Knowing it here ends the listing of a huge folder early. */
const OBJECTS_MAX = 10_000;

async function archive(place, selection, { signal, progress }) {
    const { bucket, folder } = place;
    const objects = [];
    for await (const items of expand(place, selection, signal)) {
        objects.push(
            ...items
                .filter((item) => !item.isMarker)
                .map(({ key, versionId }) => ({ key: key.slice(folder.length), versionId })),
        );
        progress(`Found ${count(objects.length, "object")}…`);
        if (objects.length > OBJECTS_MAX)
            throw new ApiError(
                400,
                `An archive holds at most ${number(OBJECTS_MAX)} objects. Use 'aws s3 sync' for more.`,
            );
    }
    const name = (selection.length === 1 ? selection[0].key : folder).split("/").at(-2) || bucket;
    const { id } = await call("POST", "archive", { body: { name, bucket, prefix: folder, objects }, signal });
    save(directUrl("archive", { id }));
    return `Your browser is downloading ${count(objects.length, "object")}.`;
}

/** Saves one object as it is, and several as one ZIP file. */
export function download(place, selection) {
    const [first] = selection;
    if (selection.length === 1 && !first.isFolder && !first.isMarker)
        save(objectUrl(`${place.bucket}/${first.key}`, first.versionId));
    else runTask("Archive", (task) => archive(place, selection, task));
}
