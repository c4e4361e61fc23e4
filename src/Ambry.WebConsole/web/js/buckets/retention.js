import { admin, mayAdmin } from "../kit/api.js";
import { button, field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { duration } from "../kit/format.js";
import { card } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { undoText } from "../objects/keeping.js";

const RETAIN = "POST /buckets/{bucket}/undo/retention";

export function retentionCard({ name, may, keeps }) {
    const edit = () =>
        change(
            "Retention of undo",
            [
                field("Keep deleted objects for", "retention", {
                    required: true,
                    help: `Such as 12h or 30d, or default for the store's retention. It is ${duration(keeps.seconds)} now.`,
                }),
                h("p", "A shorter time also applies to earlier deletions. Nobody can then restore the older ones."),
            ],
            { submit: ({ retention }) => admin(RETAIN, { bucket: name, retention: retention.trim() }) },
        );
    const isOn = keeps?.seconds > 0;
    return (
        keeps &&
        card(
            "Undo",
            [
                h("strong", isOn ? "On. " : "Off. "),
                undoText(keeps, "deleted and overwritten objects", may["undo:Restore"] ? "You" : undefined),
                may["undo:List"] && [" ", h("a", { href: href(["buckets", name, "deleted"]) }, "Show them")],
            ],
            { controls: isOn && mayAdmin(RETAIN) && button("Edit", edit, { small: true }) },
        )
    );
}
