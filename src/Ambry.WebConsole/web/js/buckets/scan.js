import { admin, mayAdmin } from "../kit/api.js";
import { button, check, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes } from "../kit/format.js";
import { actions, card, facts } from "../kit/layout.js";

const [GET, SET, REMOVE] = ["GET", "POST", "DELETE"].map((method) => `${method} /buckets/{bucket}/scan`);
const fate = (isAccepted) => (isAccepted ? "Accepted unscanned" : "Refused");

function edit(bucket, scanners, rule) {
    const submit = ({ scanner, away, large }) =>
        admin(SET, { bucket }, { body: { scanner, acceptUnavailable: !!away, acceptTooLarge: !!large } });
    return change(
        "Upload check",
        [
            h("p", "New content gets its key only after the scanner's verdict. Existing objects are not scanned."),
            select("Scanner", "scanner", scanners, { value: rule?.scanner }),
            check("Accept content while the scanner is unavailable", "away", { checked: rule?.acceptUnavailable }),
            check("Accept content that is too large to scan", "large", { checked: rule?.acceptTooLarge }),
        ],
        { submit },
    );
}

const remove = (bucket) =>
    change("Turn the upload check off", h("p", "The bucket then accepts any content."), {
        label: "Turn off",
        danger: true,
        submit: () => admin(REMOVE, { bucket }),
    });

export async function scanCard({ name }) {
    if (!mayAdmin(GET)) return false;
    const { scanners, bytesMax, rule, defect } = await admin(GET, { bucket: name });
    const mayEdit = scanners.length > 0 && mayAdmin(SET);
    return card(
        "Upload check",
        rule
            ? facts([
                  ["Scanner", [userText(rule.scanner), !scanners.includes(rule.scanner) && " (unknown here)"]],
                  ...(defect ? [["Last test", h("strong", `Broken: ${defect}.`)]] : []),
                  ["Without a verdict", fate(rule.acceptUnavailable)],
                  [`Above ${bytes(bytesMax)}`, fate(rule.acceptTooLarge)],
              ])
            : [h("strong", "Off. "), scanners.length ? "Uploads are not scanned." : "The server has no scanner."],
        {
            controls: actions(
                rule && mayAdmin(REMOVE) && button("Turn off", () => remove(name), { small: true }),
                mayEdit && button(rule ? "Edit" : "Enable", () => edit(name, scanners, rule), { small: true }),
            ),
        },
    );
}
