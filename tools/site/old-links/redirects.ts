/** Makes the old addresses of moved headings and pages work in the site. */
import { outputPath, relativeAddress } from '#cli/docs/output-path';
import { escapeMarkup } from '#harness/story/html/escape';

import type { Move } from './moves';

/** A site has no server that could redirect, and only a script sees the anchor of an address. */
const FOLLOW_MOVE = `<script>
for (const event of ['DOMContentLoaded', 'hashchange'])
  addEventListener(event, () => {
    const link = document.getElementById(decodeURIComponent(location.hash.slice(1)));
    if (link?.matches('a[data-moved]')) location.replace(link.href);
  });
</script>
`;

/**
 * Gives a page an element for each of its old anchors. If the subject is still on the page, the element stands at its
 * heading. Otherwise it is a hidden link, which the browser follows.
 */
export function withOldAnchors(body: string, file: string, moves: readonly Move[]): string {
  let [html, links] = [body, ''];
  for (const move of moves.filter(({ from }) => from.file === file)) {
    const id = escapeMarkup(move.from.anchor);
    const heading = move.to.anchor === '' ? /(?=<\/h1>)/ : new RegExp(`<h\\d id="${move.to.anchor}">.*?(?=</h\\d>)`);
    if (move.to.file === file) html = html.replace(heading, (start) => `${start}<span id="${id}"></span>`);
    else links += `<a id="${id}" href="${newAddress(move)}" data-moved hidden></a>\n`;
  }
  return links === '' ? html : html + links + FOLLOW_MOVE;
}

/** A page for each old page, which leads to the new one. The keys are paths in the site. */
export function redirectPages(moves: readonly Move[]): Map<string, string> {
  const pages = moves.filter(({ from }) => from.anchor === '');
  return new Map(pages.map((move) => [outputPath(move.from.file), redirectPage(newAddress(move))]));
}

function redirectPage(address: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="refresh" content="0; url=${address}">
<title>Moved · TypeKV</title>
<main><h1><a href="${address}">This page has moved</a></h1></main>
</html>
`;
}

function newAddress({ from, to }: Move): string {
  const page = relativeAddress(outputPath(from.file), outputPath(to.file));
  return escapeMarkup(to.anchor === '' ? page : `${page}#${to.anchor}`);
}
