/**
 * Goal: the page never interprets text from a solution as markup, and sends no requests. Method: put markup into every
 * field of a report and search for it in the page. `page.browser.product.test.ts` opens the same page in a browser.
 */
import MarkdownIt from 'markdown-it';

import { codeForScript, escapeMarkup, jsonForScript } from '#harness/report/story/html/escape';
import { hostileReport } from '#harness/report/testing/hostile-report';
import { sampleReport } from '#harness/report/testing/sample-report';

import { renderReport, reportBody } from './page';

const dataOf = (page: string): string =>
  /<script type="application\/json" id="report-data">(.*?)<\/script>/s.exec(page)![1]!;

test('markup in any field of a report is escaped', () => {
  const page = renderReport(hostileReport(), '');
  expect(page).not.toContain('<img');
  expect(page.match(/<\/script>/g)).toHaveLength(3);
  expect(page).not.toContain('<!--');
  expect(dataOf(page)).not.toContain('\u2028');
});

test('the data of the page is the report', () => {
  for (const report of [hostileReport(), sampleReport()])
    expect(JSON.parse(dataOf(renderReport(report, '')))).toEqual(report);
});

test('a shrunk run of another seed is announced; the heading has the failing seed', () => {
  const page = renderReport({ ...sampleReport(), seed: 18, shownSeed: 19 }, '');
  expect(page).toContain(', seed 18,');
  expect(page).toContain('This is a smaller run with the same failure.');
  expect(page).not.toContain('seed 19');
  expect(renderReport(sampleReport(), '')).not.toContain('smaller run');
});

test('the story and the code come first, then the commands, and the trace is closed', () => {
  const report = { ...sampleReport(), debug: 'npx typekv debug' };
  const closedTrace = '<details id="trace"><summary><b>Raw trace</b>';
  const parts = ['<h1>', 'It acknowledges', 'Your code', '>Repeat<', '>Debug<', '>Hint 1 of 3<', '>Read<', closedTrace];
  expect(reportBody(report)).toMatch(new RegExp(parts.join('.*'), 's'));
});

test('the subtitle has the whole sentences that fit, and the whole message is folded', () => {
  const message = `No order fits:\n  get y\nThe history:${'\n  get x'.repeat(20)}`;
  const page = reportBody({ ...sampleReport(), message });
  expect(page).toContain('<p class="subtitle">No order fits:\n  get y</p>');
  expect(page).toContain(`<summary>The whole message</summary><pre>${message}</pre>`);
});

test('a promise and a summary head the page, which still has the title and the message of the test', () => {
  const headline = 'A saved write must survive a crash.';
  const report = { ...sampleReport(), headline, title: 'The title', message: 'The message' };
  expect(reportBody({ ...report, story: { ...report.story, summary: 'It is lost.' } }, '')).toMatch(
    /<h1>A saved write must survive a crash.*"subtitle">It is lost.*The title.*The message/s,
  );
  expect(reportBody({ ...report, headline: undefined })).toContain('<h1>The title</h1>');
});

test('a fault without an end has an end of null, since JSON has no Infinity', () => {
  expect(dataOf(renderReport(sampleReport(), ''))).toContain('"toMicros":null');
});

test('the page is a function of the report and the script', () => {
  expect(renderReport(sampleReport(), 'a')).toBe(renderReport(sampleReport(), 'a'));
});

test('the page allows only its own script and style, and no requests', () => {
  const page = renderReport(sampleReport(), 'run()');
  const nonce = /script-src 'nonce-(\w+)'/.exec(page)![1]!;
  expect(page).toContain(`<script nonce="${nonce}">run()</script>`);
  expect(page).toContain("default-src 'none'");
  expect(page).not.toMatch(/(src|href|style)=(?!"data:)/);
  expect(renderReport({ ...sampleReport(), seed: 1 }, '')).not.toContain(nonce);
});

test('escapes', () => {
  expect(escapeMarkup(`<a b="c" d='e'>&</a>`)).toBe('&lt;a b=&quot;c&quot; d=&#39;e&#39;&gt;&amp;&lt;/a&gt;');
  expect(jsonForScript('</script><!--&\u2028\u2029')).toBe('"\\u003c/script\\u003e\\u003c!--\\u0026\\u2028\\u2029"');
  expect(codeForScript('"</script>"; "</SCRIPT>"; "<!--"')).toBe('"<\\/script>"; "<\\/SCRIPT>"; "<\\!--"');
});

// A project opens reports in VS Code's preview of Markdown, which uses this library.
test('a renderer of Markdown leaves the page as it is', () => {
  const message = 'first\n\n    *second*\n \n# third';
  const withoutBlankLines = (html: string): string => html.replaceAll(/\n\s*\n/g, '\n');
  for (const report of [hostileReport(), { ...sampleReport(), message }]) {
    const page = renderReport(report, 'first();\n\n    second();');
    expect(withoutBlankLines(new MarkdownIt({ html: true }).render(page))).toBe(withoutBlankLines(page));
  }
});
