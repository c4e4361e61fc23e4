import { button } from "../kit/controls.js";
import { h } from "../kit/dom.js";
import { number } from "../kit/format.js";
import { actions, empty, muted, region } from "../kit/layout.js";

const UNSEARCHED_MAX = 8;

/** By the search's label. A list keeps its place when a change draws the page again. */
const places = new Map();
addEventListener("hashchange", () => places.clear());

/** A long list with a search field, a page at a time. `show(items)` may load more about the items of its page. */
export function paged(searchLabel, items, textOf, show, { size = 50, unit = "" } = {}) {
    const hasSearch = items.length > UNSEARCHED_MAX;
    let { text = "", first = 0 } = (hasSearch && places.get(searchLabel)) || {};
    const matches = () => items.filter((item) => textOf(item).toLowerCase().includes(text.trim().toLowerCase()));
    let found = matches();
    if (first >= found.length) first = 0;
    const turn = (label, target) =>
        target >= 0 && target < found.length && button(label, () => moveTo(target), { small: true });
    const footer = () =>
        h(
            ".card-footer.actions.justify-content-between",
            muted(
                `${number(first + 1)} to ${number(Math.min(first + size, found.length))} of ${number(found.length)} ${unit}`,
            ),
            actions(turn("Previous", first - size), turn("Next", first + size)),
        );
    const body = region(async () =>
        found.length === 0 && items.length > 0
            ? empty("magnifying-glass", "Nothing matches.")
            : [await show(found.slice(first, first + size)), found.length > size && footer()],
    );
    function moveTo(target) {
        first = target;
        places.set(searchLabel, { text, first });
        return body.refresh();
    }
    let timer;
    function search() {
        text = input.value;
        found = matches();
        moveTo(0);
    }
    const oninput = () => {
        clearTimeout(timer);
        timer = setTimeout(search, 150);
    };
    const input = h("input.form-control", {
        type: "search",
        value: text,
        placeholder: searchLabel,
        "aria-label": searchLabel,
        oninput,
    });
    return [hasSearch && h(".p-3.border-bottom", input), body];
}
