/**
 * Every colour of TypeKV's pages and pictures: its value in the light theme, and in the dark one.
 *
 * Each colour has one meaning. Blue acts: a message, a link, the main button. Yellow has just changed, or needs
 * attention. Green is safe. Red is lost, refused or wrong. A leader is filled with ink, and a dashed border is not
 * final. A tint means nothing: it only tells terms, regions or kinds of messages apart, and always repeats a label.
 */
export const COLORS = {
  /** The background of a page. */
  paper: ['#fbfaf7', '#11141c'],
  /** The background of a box on the page. */
  card: ['#ffffff', '#1b202c'],
  /** The background of a picture or of code. */
  stage: ['#f3f2ed', '#141822'],
  ink: ['#171c2b', '#eceef4'],
  /** Text that matters less. */
  soft: ['#565d70', '#a6aec1'],
  /** A line that separates. */
  line: ['#dedcd4', '#2e3546'],
  /** The outline of a machine or a button. */
  edge: ['#858b9b', '#6f7992'],
  /** Text on ink, blue, green, red or a tint. */
  on: ['#ffffff', '#11141c'],
  blue: ['#2547d0', '#98aeff'],
  'blue-soft': ['#e9edfd', '#222b4f'],
  /** For outlines and marks. It is too pale for text. */
  yellow: ['#e5a400', '#f2c230'],
  'yellow-soft': ['#fff5cf', '#3a3113'],
  green: ['#0d6b42', '#6fdca5'],
  'green-soft': ['#e0f4e8', '#143226'],
  red: ['#b81f2d', '#ff9a9f'],
  'red-soft': ['#fdebeb', '#3d1b21'],
  'tint-1': ['#086577', '#76d5e8'],
  'tint-1-soft': ['#dcf2f6', '#12333c'],
  'tint-2': ['#7a33b0', '#d6aefc'],
  'tint-2-soft': ['#f2e7fb', '#32234a'],
  'tint-3': ['#8a4a12', '#f2b783'],
  'tint-3-soft': ['#fbebda', '#3b2817'],
  'tint-4': ['#a12d73', '#f5a3d0'],
  'tint-4-soft': ['#fbe6f2', '#421e35'],
  'tint-5': ['#5a6410', '#c5d16e'],
  'tint-5-soft': ['#eff3d5', '#2c3114'],
} as const;

export const FONTS = {
  sans: "-apple-system, 'Segoe UI', Roboto, 'Helvetica Neue', 'Liberation Sans', Arial, sans-serif",
  mono: "ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace",
} as const;

function theme(name: 'light' | 'dark'): string {
  const colors = Object.entries(COLORS).map(([color, values]) => `--${color}: ${values[name === 'light' ? 0 : 1]};`);
  return `color-scheme: ${name}; ${colors.join(' ')}`;
}

/**
 * The colours, fonts and radii as CSS variables, such as `--blue`, for a page or an SVG file. The system's theme
 * applies unless the root element has `data-theme`. An element of the class `dark-theme` is dark in both. We avoid
 * `light-dark()`, because a canvas needs a plain value.
 */
export const TOKENS = `
:root { ${theme('light')}
  --sans: ${FONTS.sans}; --mono: ${FONTS.mono};
  --radius-card: 14px; --radius-box: 10px; --radius-cell: 7px; --shadow: 0 8px 28px rgb(0 0 0 / 0.2);
  --code-comment: var(--soft); --code-keyword: var(--blue); --code-value: var(--tint-3);
  --code-function: var(--tint-2); --code-type: var(--tint-1); }
@media screen and (prefers-color-scheme: dark) { :root:not([data-theme='light']) { ${theme('dark')} } }
@media screen { :root[data-theme='dark'], .dark-theme { ${theme('dark')} } }
`;
