// The XML of S3 and IAM as plain objects. A repeated element becomes an array; list() evens out the difference.
export const list = (value) => (value == null || value === "" ? [] : [value].flat());

function toValue(element) {
    if (!element.firstElementChild) return element.textContent;
    const value = {};
    for (let child = element.firstElementChild; child; child = child.nextElementSibling) {
        const known = value[child.localName];
        if (Array.isArray(known)) known.push(toValue(child));
        else value[child.localName] = known === undefined ? toValue(child) : [known, toValue(child)];
    }
    return value;
}

/** Returns { RootName: content }, or null for other text. */
export function parseXml(text) {
    const parsed = new DOMParser().parseFromString(text.trimStart(), "application/xml");
    return parsed.getElementsByTagName("parsererror").length > 0 ? null : toValue(parsed);
}

/** Leaves out the members that are undefined. */
export function toXml(value) {
    if (typeof value !== "object") return `${value}`.replace(/[<>&\r\n\t]/g, (one) => `&#${one.charCodeAt(0)};`);
    return Object.entries(value)
        .flatMap(([name, items]) => [items ?? []].flat().map((item) => `<${name}>${toXml(item)}</${name}>`))
        .join("");
}
