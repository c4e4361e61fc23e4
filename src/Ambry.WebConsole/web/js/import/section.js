import { mayAdmin } from "../kit/api.js";
import { h } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { columns, heading, region } from "../kit/layout.js";
import { importsCard } from "./imports.js";
import { findJob, jobCards } from "./job.js";
import { sourceCard } from "./source.js";

const REFRESH = 2_000;

function page({ path, signal }) {
    if (path.length > 0) return null;
    let startedId;
    const part = (route, load) => (mayAdmin(route) ? region(load, { every: REFRESH, signal }) : null);
    const imports = part("GET /imports", () => importsCard(onStarted, signal));
    const job = part("GET /jobs/all", async () => jobCards(await findJob(startedId, signal), refresh));

    // Drawing the whole page again would empty the form.
    const refresh = () => Promise.all([imports?.refresh(), job?.refresh()]);
    async function onStarted({ id }) {
        startedId = id;
        await refresh();
        if (job) job.querySelector(".card")?.scrollIntoView({ block: "nearest" });
        else notify("The job has started.");
    }

    return [
        heading("Import", { about: "Copies buckets from another S3 store or from a folder. The source is only read." }),
        columns(mayAdmin("POST /imports") && h("div", sourceCard(onStarted)), h("div", imports, job)),
    ];
}

export default {
    name: "import",
    label: "Import",
    icon: "file-import",
    isOffered: () => mayAdmin("GET /imports") || mayAdmin("POST /imports"),
    page,
};
