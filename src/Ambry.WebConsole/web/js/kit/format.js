// Numbers and times for people.
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
const whole = new Intl.NumberFormat("en");
const relative = new Intl.RelativeTimeFormat("en");
const SPANS = [
    ["year", 31_536_000],
    ["day", 86_400],
    ["hour", 3_600],
    ["minute", 60],
];

export const number = (value) => whole.format(value);

export const count = (value, noun, plural = `${noun}s`) => `${number(value)} ${Number(value) === 1 ? noun : plural}`;

export function bytes(value) {
    const power = Math.floor(Math.log2(Math.max(value, 1)) / 10);
    const scaled = value / 1024 ** power;
    return `${Number(scaled.toFixed(power > 0 && scaled < 100 ? 1 : 0))} ${UNITS[power]}`;
}

/** The local time, as an input of the type datetime-local takes it. */
export function localInput(value) {
    const date = new Date(value);
    return new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

/** The browser's zone at that time, such as "UTC+1" or "UTC-3:30". */
export function offsetAt(value) {
    const east = -new Date(value).getTimezoneOffset();
    const [hours, minutes] = [Math.floor(Math.abs(east) / 60), Math.abs(east) % 60];
    return east ? `UTC${east > 0 ? "+" : "-"}${hours}${minutes ? `:${minutes}` : ""}` : "UTC";
}

export const time = (value) => `${localInput(value).replace("T", " ")} ${offsetAt(value)}`;

/** Such as "Today, 16:25:03". Within a sentence it has no capital. */
export function dayAndTime(value, isInSentence) {
    const [day, clock] = localInput(value).split("T");
    const daysAgo = (Date.parse(localInput(Date.now()).slice(0, 10)) - Date.parse(day)) / 86_400_000;
    const name = ["Today", "Yesterday"][daysAgo] ?? day;
    return `${isInSentence ? name.toLowerCase() : name}, ${clock}`;
}

export const zone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Rounds to the largest unit that the duration holds twice. */
export function duration(seconds) {
    const [unit, length] = SPANS.find(([, own]) => seconds >= 2 * own) ?? ["second", 1];
    return count(Math.round(seconds / length), unit);
}

export function ago(value) {
    const seconds = (new Date(value) - Date.now()) / 1000;
    const span = SPANS.find(([, length]) => Math.abs(seconds) >= length);
    return span ? relative.format(Math.round(seconds / span[1]), span[0]) : "just now";
}
