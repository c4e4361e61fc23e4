import { button, check, field, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { localInput, time } from "../kit/format.js";
import { card, facts } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { putSetting } from "../kit/s3.js";

export const MODES = [
    ["", "None"],
    ["GOVERNANCE", "Governance"],
    ["COMPLIANCE", "Compliance"],
];
export const MODES_HELP =
    "Governance yields to a special permission. Nobody can lift or shorten compliance, not even the root.";

export const bypassCheck = () => check("Bypass governance retention", "bypass");
export const bypassHeaders = ({ bypass }) => bypass && { "x-amz-bypass-governance-retention": "true" };

export function lockCard(path, headers, may) {
    const [mode, until, hold] = ["mode", "retain-until-date", "legal-hold"].map((name) =>
        headers.get(`x-amz-object-lock-${name}`),
    );
    const versionId = headers.get("x-amz-version-id");
    const submit = (values) => {
        const Retention = values.mode
            ? { Mode: values.mode, RetainUntilDate: new Date(values.until).toISOString() }
            : {};
        return putSetting(path, "retention", { Retention }, { versionId, headers: bypassHeaders(values) });
    };
    // The input has whole seconds, and rounding down would shorten the retention.
    const end = until ? Date.parse(until) + 999 : Date.now() + 86_400_000;
    const edit = () =>
        change(
            "Retention",
            [
                select("Mode", "mode", MODES, { value: mode, help: MODES_HELP }),
                field("Keep until", "until", {
                    type: "datetime-local",
                    step: 1,
                    required: true,
                    value: localInput(end),
                }),
                mode === "GOVERNANCE" && may.bypass && bypassCheck(),
            ],
            { submit },
        );
    const switchHold = () =>
        putSetting(path, "legal-hold", { LegalHold: { Status: hold === "ON" ? "OFF" : "ON" } }, { versionId }).then(
            reload,
        );
    return card(
        "Object lock",
        facts([
            may.readRetention && ["Retention", mode ? `${new Map(MODES).get(mode)} until ${time(until)}` : "None"],
            may.readHold && ["Legal hold", hold === "ON" ? "On" : "Off"],
        ]),
        {
            controls: [
                may.retain && button("Set retention", edit, { small: true }),
                may.hold && button(hold === "ON" ? "Release hold" : "Place hold", switchHold, { small: true }),
            ],
        },
    );
}
