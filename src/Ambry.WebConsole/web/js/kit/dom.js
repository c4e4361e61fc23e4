// Builds elements. Strings always become text nodes; nothing in the console parses HTML.

/** h("a.btn.btn-sm", { href, onclick }, ...children). The attributes are optional; false and null are left out. */
export function h(selector, ...rest) {
    const [tag, ...classes] = selector.split(".");
    const element = document.createElement(tag || "div");
    const attributes = rest[0]?.constructor === Object ? rest.shift() : {};
    if (classes.length > 0) element.className = classes.join(" ");
    for (const [name, value] of Object.entries(attributes)) {
        if (value === false || value == null) continue;
        if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
        else if (name === "class") element.className += ` ${value}`;
        else element.setAttribute(name, value === true ? "" : value);
    }
    element.append(...present(rest));
    return element;
}

export const fill = (element, ...children) => element.replaceChildren(...present(children));

const present = (children) => children.flat(Infinity).filter((child) => child !== false && child != null);

const HIDDEN = /([\p{Cc}\p{Bidi_Control}\u200b\ufeff])/u;
const codeOf = (character) => `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, "0")}`;

/** A user's text: it keeps its spaces, cannot reorder its neighbours, and shows its invisible characters. */
export const userText = (text) =>
    h(
        "bdi",
        `${text}`.split(HIDDEN).map((part, i) => (i % 2 ? h("span.hidden-character", codeOf(part)) : part)),
    );

/** A Font Awesome icon of the solid style, as decoration. */
export const icon = (name) => h(`i.fa-solid.fa-${name}`, { "aria-hidden": "true" });

let lastId = 0;
export const newId = () => `id${++lastId}`;

const FOCUSABLE = "a[href], button, input, select, textarea, summary, [tabindex='0']";
const labelOf = (element) => `${element.tagName} ${element.ariaLabel ?? (element.name || element.textContent)}`;

/** Replaces the children, and moves the focus to the control that takes the focused one's place. */
export function refill(element, ...children) {
    const focused =
        element.contains(document.activeElement) && document.activeElement !== element && document.activeElement;
    const alike = () => [...element.querySelectorAll(FOCUSABLE)].filter((one) => labelOf(one) === labelOf(focused));
    const position = focused && alike().indexOf(focused);
    fill(element, children);
    if (focused) (alike()[position] ?? element.closest("main"))?.focus({ preventScroll: true });
}

/** Lets the browser download a URL. */
export const save = (url, name = "") => h("a", { href: url, download: name }).click();
