// A bucket document that is a list of rules. S3 replaces it as a whole.
import { ApiError } from "../kit/api.js";
import { rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { actions } from "../kit/layout.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { list } from "../kit/xml.js";

export function ruleList(bucket, setting, root, element) {
    const read = async () => list((await getSetting(bucket, setting))?.[element]);

    /** Adds, changes or removes one rule. It reads the list again, so that other people's changes stay. */
    async function replace(old, rule) {
        const rules = await read();
        const position = old ? rules.findIndex((one) => JSON.stringify(one) === JSON.stringify(old)) : rules.length;
        if (position < 0) throw new ApiError(409, "Somebody has changed this rule meanwhile. Reload the page.");
        rules.splice(position, 1, ...list(rule));
        await putSetting(bucket, setting, rules.length > 0 && { [root]: { [element]: rules } });
    }

    const remove = (rule) =>
        change("Remove this rule", h("p", "The other rules stay."), {
            label: "Remove",
            danger: true,
            submit: () => replace(rule),
        });
    const buttons = (rule, name, edit) =>
        actions(
            rowButton(`Edit ${name}`, "pen", () => edit(rule)),
            rowButton(`Remove ${name}`, "trash", () => remove(rule)),
        );
    return { read, replace, buttons };
}
