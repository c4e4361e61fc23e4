import { admin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { fill, h, icon, refill } from "../kit/dom.js";
import { failure } from "../kit/feedback.js";
import { askEach } from "../kit/gateways.js";
import { card } from "../kit/layout.js";

/** By route and gateway. A page that reuses the cursor replaces the earlier trace, of which the server has only a few. */
const cursors = new Map();

/**
 * A card that polls a trace. `take(answers)` receives those of all gateways, and returns whether `draw()` has
 * something new. Polling goes on during a pause, so that no request is missed.
 */
export async function liveCard(title, route, parameters, { every, signal, take, draw }) {
    const [body, fault] = [h("div", draw()), h(".m-3", { hidden: true })];
    let [isPaused, isStale] = [false, false];

    const ask = () =>
        askEach(async (gateway) => {
            const cursor = cursors.get(`${route} ${gateway}`);
            const answer = await admin(route, { ...parameters, cursor, gateway }, { signal });
            cursors.set(`${route} ${gateway}`, answer.cursor);
            return { ...answer, isInterrupted: answer.cursor !== cursor };
        });

    async function poll() {
        try {
            isStale = take(await ask()) || isStale;
            fault.hidden = true;
        } catch (error) {
            if (signal.aborted || error.status === 401) return;
            if (fault.hidden) fill(fault, failure(error));
            fault.hidden = false;
        }
        if (isStale && !isPaused && !document.querySelector("dialog[open]")) {
            isStale = false;
            refill(body, draw());
        }
        setTimeout(poll, every);
    }

    const toggle = () => {
        isPaused = !isPaused;
        fill(pause, icon(isPaused ? "play" : "pause"), h("span", isPaused ? "Resume" : "Pause"));
    };
    const pause = button("Pause", toggle, { icon: "pause", small: true });
    await ask();
    setTimeout(poll, every);
    return card(title, [fault, body], { controls: pause, flush: true });
}
