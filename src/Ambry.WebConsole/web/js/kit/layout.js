// The parts that pages consist of.
import { h, icon, refill } from "./dom.js";
import { failure } from "./feedback.js";
import { helpPage, manualLink } from "./manual.js";

export const actions = (...controls) => h(".actions", controls);

export const muted = (...content) => h("span.text-body-secondary", content);

/** The kinds are Bootstrap's: secondary, success, info, warning, danger. */
export const badge = (text, kind = "secondary") => h(`span.badge.bg-${kind}-subtle.text-${kind}-emphasis`, text);

/** The steps are [content, address]; one without an address is the present place. */
export const trail = (steps, label = "Breadcrumb") =>
    h(
        "nav",
        { "aria-label": label },
        h(
            "ol.breadcrumb.mb-0",
            steps.map(([text, href]) => h("li.breadcrumb-item", href ? h("a", { href }, text) : text)),
        ),
    );

/** The top of a page. Its title also names the browser's tab. */
export const heading = (title, { above, badges, about, controls } = {}) =>
    h(
        ".heading",
        h(".title", above && trail(above), actions(h("h1", title), badges), about && h(".about", muted(about))),
        actions(
            controls,
            manualLink(icon("circle-question"), helpPage(), {
                class: "btn btn-quiet",
                title: "Help",
                "aria-label": "Help",
            }),
        ),
    );

/** The items are [label, address, isCurrent]; items that are false are left out. */
export const tabs = (label, items) =>
    h(
        "nav.nav.nav-underline.border-bottom",
        { "aria-label": label },
        items
            .filter(Boolean)
            .map(([text, href, isCurrent]) =>
                h("a.nav-link", { href, class: isCurrent && "active", "aria-current": isCurrent && "page" }, text),
            ),
    );

/** Tabs have one row, which scrolls on a narrow screen. */
export function centreTab(page) {
    const tab = page.querySelector(".nav-underline > .active");
    if (tab) tab.parentElement.scrollLeft = tab.offsetLeft - (tab.parentElement.clientWidth - tab.offsetWidth) / 2;
}

/** `flush` content, such as a table, reaches the card's edges. */
export const card = (title, content, { controls, flush } = {}) =>
    h(
        "section.card",
        { "aria-label": title },
        title &&
            h(".card-header.actions.justify-content-between", h("h2.h6.mb-0.fw-semibold", title), actions(controls)),
        flush ? content : h(".card-body", content),
    );

/** Cards side by side, as far as the screen has room. */
export const columns = (...cards) => h(".columns", cards);

/** The rows are [name, value]; rows without a value are left out. */
export const facts = (rows) =>
    h(
        "dl.facts",
        rows
            .filter((row) => row && row[1] != null && row[1] !== false)
            .map(([name, value]) => [h("dt", name), h("dd", value)]),
    );

export const empty = (symbol, text, ...controls) =>
    h(
        ".text-center.px-3.py-5",
        h(".fs-2.text-body-tertiary", icon(symbol)),
        h("p.text-body-secondary.my-2", text),
        controls,
    );

/** The columns are [title, cell(row), classes]: "number" aligns right, "wide-only" hides on phones. No title means actions. */
export function table(label, definitions, rows, whenEmpty = empty("inbox", "Nothing here yet.")) {
    const shown = definitions.filter(Boolean);
    const titles = shown.map(([title, , classes]) =>
        h("th", { scope: "col", class: classes }, title || h("span.visually-hidden", "Actions")),
    );
    const cells = (row) => shown.map(([, cell, classes]) => h("td", { class: classes }, cell(row)));
    return rows.length === 0
        ? whenEmpty
        : h(
              ".table-responsive",
              { tabindex: 0, role: "group", "aria-label": label },
              h(
                  "table.table.align-middle",
                  h("thead", h("tr", titles)),
                  h(
                      "tbody",
                      rows.map((row) => h("tr", cells(row))),
                  ),
              ),
          );
}

export function meter(label, fraction, kind) {
    const percent = Math.min(100, Math.round(100 * fraction));
    return h(
        ".progress",
        { role: "progressbar", "aria-label": label, "aria-valuenow": percent },
        h(".progress-bar", { class: kind && `bg-${kind}`, style: `width: ${percent}%` }),
    );
}

/**
 * A part that loads by itself and shows its own failure. `refresh()` of the result loads it again; so does `every`
 * (milliseconds), while the part is on a visible page and no dialog or menu is open.
 */
export function region(load, { every, signal } = {}) {
    const element = h("div", { "aria-busy": "true" }, h(".p-3", muted("Loading…")));
    let latest = 0;
    element.refresh = async () => {
        const own = ++latest;
        const content = await Promise.resolve()
            .then(load)
            .catch((fault) => !signal?.aborted && failure(fault));
        if (own !== latest || signal?.aborted) return;
        refill(element, content);
        element.ariaBusy = null;
    };
    const repeat = () =>
        every &&
        setTimeout(async () => {
            if (signal ? signal.aborted : !element.isConnected) return;
            if (!document.hidden && !document.querySelector("dialog[open], .dropdown-menu.show"))
                await element.refresh();
            repeat();
        }, every);
    element.refresh().then(repeat);
    return element;
}
