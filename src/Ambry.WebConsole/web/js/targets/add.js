// The form for a target. The server lists the types and their settings.
import { admin } from "../kit/api.js";
import { field, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { fill, h } from "../kit/dom.js";
import { LIST } from "./list.js";

export const PUT = "POST /targets/{name}";
const SETTING = "setting:";

const settingField = ({ name, meaning, isRequired, isSecret }) =>
    field(name, `${SETTING}${name}`, {
        help: `${isRequired ? "Required. " : ""}${meaning.replaceAll("`", "")}`,
        required: isRequired,
        ...(isSecret && { type: "password", autocomplete: "new-password" }),
    });

function submit({ name, type, ...values }) {
    const given = Object.entries(values).filter(([key, value]) => key.startsWith(SETTING) && value !== "");
    const settings = Object.fromEntries(given.map(([key, value]) => [key.slice(SETTING.length), value]));
    return admin(PUT, { name: name.trim() }, { body: { type, settings } });
}

export async function addTarget() {
    const { types, targets } = await admin(LIST);
    const fieldsOf = (type) => types.find(({ name }) => name === type).settings.map(settingField);
    const settings = h("div", fieldsOf(types[0].name));
    const replaces = h(".form-text.text-warning-emphasis.mb-3", { role: "status" });
    const oninput = ({ target }) =>
        fill(
            replaces,
            targets.some(({ name }) => name === target.value.trim()) &&
                "This target exists. Saving replaces all its settings, including its secrets.",
        );
    const onchange = ({ target }) => fill(settings, fieldsOf(target.value));
    change(
        "Add target",
        [
            field("Name", "name", { required: true, oninput, help: "The rules of buckets use this name." }),
            replaces,
            select(
                "Type",
                "type",
                types.map(({ name }) => name),
                { onchange },
            ),
            settings,
        ],
        { submit },
    );
}
