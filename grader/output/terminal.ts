/** The properties of an output stream that decide how text is printed. */
export interface TextOutput {
  readonly isTTY?: boolean;
  /** The width: undefined if the stream is not a terminal, 0 if the terminal does not report it. */
  readonly columns?: number;
}

/** The style of human-readable output. */
export interface TextStyle {
  readonly color: boolean;
  /** The width at which lines are wrapped. */
  readonly columns: number;
}

/** The maximum width for wrapping, because longer lines are hard to read. */
const COLUMNS_MAX = 80;
/** The minimum width for wrapping. In less space, the terminal's own wrapping is easier to read. */
const COLUMNS_MIN = 40;

export function styleFor(out: TextOutput, environment: NodeJS.ProcessEnv = process.env): TextStyle {
  const columns = out.columns === undefined || out.columns === 0 ? COLUMNS_MAX : out.columns;
  return { color: hasColors(out, environment), columns: Math.max(COLUMNS_MIN, Math.min(COLUMNS_MAX, columns)) };
}

/**
 * Terminals have colors, files and pipes have none. `NO_COLOR` with any value but an empty one disables colors
 * (no-color.org), and `FORCE_COLOR` enables them, except with the values 0 and false. `NO_COLOR` takes precedence.
 */
function hasColors(out: TextOutput, { NO_COLOR = '', FORCE_COLOR = '', TERM }: NodeJS.ProcessEnv): boolean {
  if (NO_COLOR !== '' || ['0', 'false'].includes(FORCE_COLOR)) return false;
  return FORCE_COLOR !== '' || canRedraw(out, { TERM });
}

/** Whether `out` understands the control sequences that delete a line or clear the screen. */
export function canRedraw(out: TextOutput, { TERM }: NodeJS.ProcessEnv = process.env): boolean {
  return out.isTTY === true && TERM !== 'dumb';
}
