import { createHash } from 'node:crypto';

import { FRAME_SCRIPT } from '#browser/playground/program/frame-script';
import { pageShell, pagesMenu, type SidebarGroup } from '#cli/docs/page-template';
import { FAVICON } from '#harness/theme/logo';
import { PLAYGROUND_PAGE } from '#tools/site/sidebar';

/**
 * The page's content security policy. The workers have the same policy, so a student's code cannot send any request.
 * `unsafe-eval` is for that code, which is compiled in the browser. The hash is that of the only inline script, which
 * starts workers in a frame.
 */
export const PLAYGROUND_POLICY =
  `default-src 'none'; script-src 'self' 'unsafe-eval' 'sha256-${hashOf(FRAME_SCRIPT)}'; worker-src blob:; ` +
  `style-src 'self'; img-src data:; frame-src 'self'; base-uri 'none'; form-action 'none'`;

function hashOf(script: string): string {
  return createHash('sha256').update(script).digest('base64');
}

/** The frame for the report of a failure. */
export const REPORT_FRAME = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'self'; style-src 'self'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Report</title>
<link rel="stylesheet" href="report.css">
<script src="../look.js"></script>
</head>
<body>
<script src="report.js"></script>
</body>
</html>
`;

/** The page to which figures link. It fills the window with the debugger, below a line that says whose code runs. */
export const FREE_PLAY = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Debugger · TypeKV</title>
${FAVICON}
<link rel="stylesheet" href="assets/look.css">
<style>
main { display: flex; flex-direction: column; height: 100dvh; }
p { margin: 0; padding: 6px var(--gutter); background: var(--blue-soft); font-size: 14px; }
iframe { flex: 1; border: 0; }
</style>
<script src="assets/look.js"></script>
</head>
<body>
<main>
<p role="status"><span id="whose">The debugger needs JavaScript.</span>
<span id="own" hidden>For the code in your project, run <code id="command"></code></span></p>
<iframe id="debugger" title="Debugger"></iframe>
</main>
<script src="assets/playground/files.js"></script>
<script src="assets/playground/free-play.js"></script>
</body>
</html>
`;

export function playgroundPage(sidebar: readonly SidebarGroup[]): string {
  return pageShell({
    page: PLAYGROUND_PAGE,
    title: 'Playground',
    sidebar,
    head: `<meta http-equiv="Content-Security-Policy" content="${PLAYGROUND_POLICY}">
`,
    styles: ['assets/playground/style.css'],
    content: `<div class="playground">
${pagesMenu(sidebar, PLAYGROUND_PAGE)}
<main id="mainContent">
<h1>Playground</h1>
<noscript><p>The playground needs JavaScript.</p></noscript>
<div class="tools">
<label for="part">Part</label> <select id="part"></select>
<button type="button" id="run" title="Grade the whole part (Ctrl+Enter)">Run</button>
<button type="button" id="stop" hidden>Stop</button>
<p id="saved" role="status"></p>
<div class="toggles" role="group" aria-label="Panes">
<button type="button" id="task-toggle" aria-pressed="true" title="Show or hide the task">Task</button>
<button type="button" id="grade-toggle" aria-pressed="true" title="Show or hide the results">Results</button>
</div>
</div>
<div id="warnings" role="alert"></div>
<div id="panes" class="panes">
<section id="task" aria-label="Task"></section>
<div id="task-divider" role="separator" tabindex="0" aria-orientation="vertical" aria-controls="task" \
aria-label="Width of the task"></div>
<section class="code" aria-label="Code">
<div id="files" role="tablist" aria-label="Files"></div>
<div id="editor"></div>
</section>
<div id="grade-divider" role="separator" tabindex="0" aria-controls="grade" aria-label="Height of the results"></div>
<div id="grade" class="grade">
<p id="outdated" role="status" hidden>These results are about older code. \
Press <strong>Run</strong> to grade the current code.</p>
<section id="outcome" tabindex="-1" aria-label="Results"></section>
<section id="report" aria-label="Report" hidden></section>
</div>
</div>
</main>
</div>
<script src="assets/playground/files.js"></script>
<script src="assets/playground/tasks.js"></script>
<script src="assets/playground/page.js"></script>`,
  });
}
