// The one dialog that creates a key. A kind of key is { label, fields(), create(values) }.
import { select } from "../kit/controls.js";
import { fill, h, userText } from "../kit/dom.js";
import { askForKey } from "./secret.js";
import { createKey } from "./sources.js";

/** One of IAM's keys. `who` is the owner in the choice, such as "Me". */
export const fullKey = (who, { user }) => ({
    label: `${who}, with all rights`,
    fields: () =>
        h(
            "p",
            "The key has all rights of ",
            user ? userText(user) : "your account",
            ", also in this console. Two such keys can exist at a time, so that one can replace the other.",
        ),
    create: () => createKey(user),
});

/** Offers the kinds that are not false; the first is the default. */
export async function askToCreateKey(offered) {
    const kinds = offered.filter(Boolean);
    const parts = await Promise.all(kinds.map((kind) => kind.fields()));
    const body = h("div", parts[0]);
    body.querySelector("input")?.setAttribute("autofocus", "");
    const onchange = ({ target }) => fill(body, parts[target.value]);
    const choices = kinds.map((kind, i) => [i, kind.label]);
    askForKey("Create a key", [kinds.length > 1 && select("For", "kind", choices, { onchange }), body], (values) =>
        kinds[values.kind ?? 0].create(values),
    );
}
