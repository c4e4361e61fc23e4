import { button, pairsEditor } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { userText } from "../kit/dom.js";
import { card, facts, muted } from "../kit/layout.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { list } from "../kit/xml.js";

/** The tags of a bucket or an object. */
export async function tagsCard(path, versionId, mayEdit) {
    const tags = list((await getSetting(path, "tagging", versionId))?.TagSet?.Tag).map((tag) => [tag.Key, tag.Value]);
    const edit = () => {
        const editor = pairsEditor("Tag", tags);
        const submit = () =>
            putSetting(
                path,
                "tagging",
                { Tagging: { TagSet: { Tag: editor.pairs().map(([Key, Value]) => ({ Key, Value })) } } },
                { versionId },
            );
        change("Tags", editor, { submit });
    };
    return card("Tags", tags.length > 0 ? facts(tags.map((tag) => tag.map(userText))) : muted("None"), {
        controls: mayEdit && button("Edit", edit, { small: true }),
    });
}
