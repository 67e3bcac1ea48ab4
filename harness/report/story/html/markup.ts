import { escapeMarkup } from '#harness/report/story/html/escape';

/** Escapes a text of a story, and sets the parts in `backticks` as code. */
export function inline(text: string): string {
  return escapeMarkup(text).replace(/`([^`]+)`/g, '<code>$1</code>');
}

const SHORT_CODE_MAX = 14;

/** Like `inline`, for running text: a short piece of code stays in one line. */
export function sentence(text: string): string {
  const parts = text
    .split(/(`[^`]+`)/)
    .map((part, i) =>
      i % 2 === 1 && part.length - 2 <= SHORT_CODE_MAX
        ? `<span class="story-whole">${inline(part)}</span>`
        : inline(part),
    );
  return parts.join('');
}

/** Keeps a name and its number on one line: `store 2`. */
export function prose(text: string): string {
  return inline(text).replace(/\b(store|node|region|transaction|term|version|step) (?=\d)/gi, '$1&nbsp;');
}

/** Text for screen readers only. It says what the picture shows with a colour or an arrow. */
export function spoken(text: string): string {
  return `<span class="story-spoken">${escapeMarkup(text)}</span>`;
}

/** A `class` attribute. Each name gets the prefix `story-`, so that the styles of the surrounding page do not apply. */
export function classes(...names: readonly (string | false | undefined)[]): string {
  const prefixed = names.flatMap((name) => (name ? [`story-${name}`] : []));
  return `class="${escapeMarkup(prefixed.join(' '))}"`;
}

/** Paths of SVG in a square of 16 pixels, by the label of the row that they stand beside. */
export const ICONS: ReadonlyMap<string, string> = new Map([
  ['memory', 'M3.5 3.5h9v9h-9zM6 1v2.5M10 1v2.5M6 12.5V15M10 12.5V15M1 6h2.5M1 10h2.5M12.5 6H15M12.5 10H15'],
  ['disk', 'M2 4c0-3 12-3 12 0s-12 3-12 0v8c0 3 12 3 12 0V4'],
  ['versions', 'M2 4h12M2 8h12M2 12h12'],
  ['lock', 'M3 7h10v7.5H3zM5 7V4.5a3 3 0 0 1 6 0V7'],
  ['fault', 'M9.5 1 3.5 9h4l-1 6 6-8h-4z'],
]);

/** Empty if there is no icon with this name. */
export function icon(name: string): string {
  const path = ICONS.get(name);
  return path === undefined
    ? ''
    : `<svg class="story-icon" viewBox="0 0 16 16" aria-hidden="true"><path d="${path}"/></svg>`;
}
