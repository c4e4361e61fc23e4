// What a dialog says about the way back. `keeps` is { versions, seconds, affordableSeconds }, or null if unknown.
import { allowed } from "../kit/api.js";
import { h } from "../kit/dom.js";
import { duration } from "../kit/format.js";

export const retentionText = ({ seconds, affordableSeconds }) =>
    affordableSeconds == null
        ? `for ${duration(seconds)}, or less if the disks fill up.`
        : `for up to ${duration(seconds)}. A disk is filling up, which may cut that to ${duration(affordableSeconds)}.`;

/** Whether this user could restore all the items, which are { key, isFolder }. */
export async function mayUndo(bucket, items) {
    const actions = ["undo:List", "undo:Restore", "s3:GetObject", "s3:PutObject"];
    // The server answers 50 questions at once.
    const questions = items
        .slice(0, 12)
        .flatMap(({ key, isFolder }) => actions.map((action) => [action, `${bucket}/${key}${isFolder ? "*" : ""}`]));
    return Object.values(await allowed({ ...questions })).every(Boolean);
}

/** For a change that leaves no version. */
export function undoText(keeps, what = "this", who = "An administrator") {
    if (!keeps) return `An administrator may be able to restore ${what}.`;
    return keeps.seconds > 0
        ? `${who} can restore ${what} ${retentionText(keeps)}`
        : `Nobody can restore ${what}, because undo is off or paused.`;
}

/** The dialog does not wait for the user's rights, because a second press would then open a second dialog. */
export function undoNotice({ bucket, keeps }, items, what) {
    const notice = h("p", { "aria-live": "polite" }, undoText(keeps, what));
    if (keeps?.seconds > 0) {
        mayUndo(bucket, items).then(
            (may) => may && (notice.textContent = undoText(keeps, what, "You")),
            (fault) => notice.append(" ", fault.message),
        );
    }
    return notice;
}
