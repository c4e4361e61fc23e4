// Buttons, menus and form fields.
import { fill, h, icon, newId } from "./dom.js";
import { act } from "./feedback.js";

/**
 * The action is a function, which may be asynchronous, or an address. The kinds are plain, primary, quiet and warn.
 * With `iconOnly` the label is the accessible name.
 */
export function button(label, action, { kind = "plain", icon: symbol, small, iconOnly, ...attributes } = {}) {
    const classes = `.btn.btn-${kind}${small ? ".btn-sm" : ""}`;
    const content = [symbol && icon(symbol), !iconOnly && h("span", label)];
    if (iconOnly) Object.assign(attributes, { "aria-label": label, title: label });
    return typeof action === "string"
        ? h(`a${classes}`, { href: action, ...attributes }, content)
        : h(
              `button${classes}`,
              { type: "button", onclick: action && ((event) => act(event.currentTarget, action)), ...attributes },
              content,
          );
}

/** A small icon for a table's row. The label names the row, such as "Delete reports". */
export const rowButton = (label, symbol, action) =>
    button(label, action, { kind: "quiet", icon: symbol, small: true, iconOnly: true });

/** The items are [label, action, icon]. Items that are false are left out, and so is an empty menu. */
export function menu(label, items, options = {}) {
    const toggle = button(label, null, {
        ...options,
        class: !options.iconOnly && "dropdown-toggle",
        "data-bs-toggle": "dropdown",
        "aria-expanded": "false",
    });
    const choose = (action) => () => {
        toggle.focus();
        act(toggle, action);
    };
    const entries = items
        .filter(Boolean)
        .map(([text, action, symbol]) =>
            h(
                "button.dropdown-item",
                { type: "button", onclick: choose(action) },
                symbol && icon(symbol),
                h("span", text),
            ),
        );
    return entries.length > 0 && h(".dropdown", toggle, h(".dropdown-menu.dropdown-menu-end.shadow-sm", entries));
}

function labelled(label, control, help) {
    control.id = newId();
    if (help) control.setAttribute("aria-describedby", `${control.id}-help`);
    return [
        h("label", { for: control.id, class: control.type !== "checkbox" && "form-label" }, label),
        control,
        help && h(".form-text", { id: `${control.id}-help` }, help),
    ];
}

/** Further options are the input's attributes. With `rows` it is a text area. */
export function field(label, name, { help, value, ...attributes } = {}) {
    const control = h(`${attributes.rows ? "textarea" : "input"}.form-control`, {
        name,
        autocomplete: "off",
        autocapitalize: "off",
        spellcheck: "false",
        ...attributes,
    });
    control.value = value ?? "";
    return h(".mb-3", labelled(label, control, help));
}

/** A choice is a string or [value, text]. */
export function select(label, name, choices, { help, value, ...attributes } = {}) {
    const options = choices
        .map((choice) => [choice].flat())
        .map(([own, text = own]) => h("option", { value: own, selected: `${own}` === `${value}` }, text));
    return h(".mb-3", labelled(label, h("select.form-select", { name, ...attributes }, options), help));
}

export const check = (label, name, { help, ...attributes } = {}) =>
    h(
        ".form-check.mb-3",
        labelled(label, h("input.form-check-input", { type: "checkbox", name, ...attributes }), help),
    );

/** Edits name and value pairs; `pairs()` of the result returns those with a name. */
export function pairsEditor(noun, initial) {
    const input = (label, value) =>
        h("input.form-control", { "aria-label": `${noun} ${label}`, placeholder: label, value });
    const row = ([name, value]) => {
        const element = h(
            ".d-flex.gap-2.mb-2",
            input("name", name),
            input("value", value),
            rowButton(`Remove ${noun.toLowerCase()}`, "xmark", () => {
                element.remove();
                add.focus();
            }),
        );
        return element;
    };
    const rows = h("div", (initial.length > 0 ? initial : [[]]).map(row));
    const add = button(`Add ${noun.toLowerCase()}`, () => rows.appendChild(row([])).firstChild.focus(), {
        icon: "plus",
        small: true,
    });
    const pairs = () =>
        [...rows.children].map(({ children: [name, value] }) => [name.value, value.value]).filter(([name]) => name);
    return Object.assign(h(".mb-3", rows, add), { pairs });
}

/** A read-only value with a button that copies it. */
export function copyField(label, value) {
    const [caption, input] = labelled(label, h("input.form-control.font-monospace", { readonly: true, value }));
    const copy = button(
        "Copy",
        async () => {
            // The clipboard interface exists only over TLS and on the loopback.
            input.select();
            if (!document.execCommand("copy")) await navigator.clipboard.writeText(value);
            fill(copy, icon("check"), h("span", "Copied"));
            copy.focus();
        },
        { icon: "copy", "aria-label": `Copy ${label.toLowerCase()}` },
    );
    return h(".mb-3", caption, h(".input-group", input, copy));
}

/** Calls submit(values, formData) in place of sending the form. */
export function form(submit, ...content) {
    const onsubmit = (event) => {
        event.preventDefault();
        const data = new FormData(event.target);
        act(event.target.querySelector("[type=submit]") ?? event.target, () => submit(Object.fromEntries(data), data));
    };
    return h("form", { onsubmit }, content);
}

export const submitButton = (label, options) => button(label, null, { kind: "primary", type: "submit", ...options });
