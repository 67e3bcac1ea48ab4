/** Pixels per character of the small text, a little more than most fonts need. */
const WIDE = 10;
const NORMAL = 6.6;
const NARROW = 3.8;

/** About the width of a text in pixels. A picture is also drawn where no font can be asked. */
export function textWidth(text: string): number {
  let width = 0;
  for (const character of text)
    width += /[mwMW=★→…]/.test(character) ? WIDE : /[ilj.,:;|'() ]/.test(character) ? NARROW : NORMAL;
  return width;
}

/** As much of a text as there is room for. */
export function fit(text: string, room: number): string {
  if (textWidth(text) <= room) return text;
  let length = text.length;
  while (length > 0 && textWidth(`${text.slice(0, length)}…`) > room) length--;
  // Two letters say nothing.
  return length < 4 ? '' : `${text.slice(0, length).trimEnd()}…`;
}
