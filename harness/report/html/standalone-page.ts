import { codeForScript, escapeMarkup as text } from '#harness/report/story/html/escape';
import { HEAD_SCRIPT, topBar } from '#harness/theme/frame';
import { FAVICON } from '#harness/theme/logo';
import { RunningHash } from '#harness/trace/hash';

export interface StandalonePage {
  readonly title: string;
  readonly style: string;
  /** The HTML of the page's own buttons in the top bar. */
  readonly tools?: string;
  /** The HTML of the body. Untrusted text in it must already be escaped. */
  readonly body: string;
  /** All untrusted text in the body. The nonce is derived from it. */
  readonly foreign: string;
  /** The bundled script of the page. */
  readonly script?: string | undefined;
  /**
   * Whether the page starts workers that compile code. The workers inherit the page's Content Security Policy, so the
   * compiled code cannot open a connection either. Default: false.
   */
  readonly compilesCode?: boolean;
}

/**
 * A self-contained page that opens from disk and sends no requests.
 *
 * VS Code shows a report in its preview of Markdown, where a blank line ends a block of HTML. The blank lines here
 * give the style and the scripts blocks of their own, which end only at their closing tags.
 */
export function standalonePage(page: StandalonePage): string {
  const { title, style, tools, body, foreign, script, compilesCode = false } = page;
  const nonce = nonceOf(foreign);
  const workers = compilesCode ? " blob: 'unsafe-eval'; worker-src blob:" : '';
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" \
content="default-src 'none'; script-src 'nonce-${nonce}'${workers}; style-src 'nonce-${nonce}'; img-src data:">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${text(title)}</title>
${FAVICON}

<style nonce="${nonce}">${style}</style>
<script nonce="${nonce}">${HEAD_SCRIPT}</script>
</head>
<body>
${topBar({ content: tools })}
${body}

${script === undefined ? '' : `<script nonce="${nonce}">${codeForScript(script)}</script>`}
</body>
</html>
`;
}

/**
 * The Content Security Policy nonce that scripts and styles need in order to run. The nonce is a hash of the untrusted
 * text, so the untrusted text cannot contain the nonce.
 */
function nonceOf(foreign: string): string {
  const hash = new RunningHash();
  hash.addText(foreign);
  return hash.digest();
}
