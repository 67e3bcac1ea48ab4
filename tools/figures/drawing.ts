/** Shapes and texts of SVG. A colour is the name of a variable of `TOKENS`, so a picture follows the reader's theme. */
import { escapeMarkup } from '#harness/report/story/html/escape';

export interface Frame {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

interface Outline {
  readonly fill?: string;
  readonly stroke?: string;
  readonly strokeWidth?: number;
  readonly isDashed?: boolean;
  readonly radius?: number;
}

interface TextLook {
  readonly x: number;
  /** The middle of the line. */
  readonly y: number;
  readonly size: number;
  readonly color?: string;
  readonly anchor?: 'middle' | 'end';
  readonly isBold?: boolean;
  readonly isCode?: boolean;
  /** A text that is wider than this gets a smaller size. */
  readonly room?: number;
}

export class Drawing {
  markup = '';

  add(markup: string): void {
    this.markup += `${markup.trimEnd()}\n`;
  }

  rectangle({ x, y, width, height }: Frame, { fill, stroke, strokeWidth = 1.5, isDashed, radius = 7 }: Outline): void {
    const outline = stroke === undefined ? '' : `;stroke:var(--${stroke});stroke-width:${strokeWidth}`;
    this.add(`<rect x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" rx="${radius}" \
style="fill:${fill === undefined ? 'none' : `var(--${fill})`}${outline}${isDashed ? DASHED : ''}"/>`);
  }

  path(path: string, color: string, transform = '', isDashed = false): void {
    this.add(`<path d="${path}"${transform && ` transform="${transform}"`} style="fill:none;stroke:var(--${color});\
stroke-width:1.8;stroke-linecap:round;stroke-linejoin:round${isDashed ? DASHED : ''}"/>`);
  }

  text(text: string, { x, y, size, color = 'ink', anchor, isBold, isCode, room = Infinity }: TextLook): void {
    const plain = text.replaceAll('`', '');
    const fitted = size * Math.min(1, room / estimateWidth(plain, size, isCode));
    this.add(`<text x="${round(x)}" y="${round(y + 0.35 * fitted)}"${anchor ? ` text-anchor="${anchor}"` : ''} \
style="fill:var(--${color});font:${isBold ? '700 ' : ''}${round(fitted)}px var(--${isCode ? 'mono' : 'sans'})">\
${escapeMarkup(plain)}</text>`);
  }

  /** A text that is centred on `x`, on a rounded background if it has a `fill`. */
  pill(text: string, look: TextLook, fill: string | undefined, height = 20): void {
    const width = Math.min(estimateWidth(text, look.size, look.isCode), look.room ?? Infinity) + 0.7 * height;
    const frame = { x: look.x - width / 2, y: look.y - height / 2, width, height };
    if (fill !== undefined) this.rectangle(frame, { fill, radius: height / 2 });
    this.text(text, { ...look, anchor: 'middle' });
  }
}

const DASHED = ';stroke-dasharray:4 4';

function round(number: number): number {
  return Math.round(number * 10) / 10;
}

/** The reader's font is unknown, so this is a little more than most fonts need. */
export function estimateWidth(text: string, size: number, isCode = false): number {
  return text.length * size * (isCode ? 0.61 : 0.55);
}

export function wrap(text: string, size: number, room: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && estimateWidth(longer, size) <= room) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
