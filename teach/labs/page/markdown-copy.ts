/** Makes the Markdown of a lab's page for an edition, where students read it in `node_modules/typekv/docs/`. */
import { fileOfSourcePage } from '#cli/docs/output-path';
import { decodeEntities } from '#grader/next/markdown';

import { type LinkedLab, imageTarget, linkTarget } from './addresses';

const CODE = /^ *(?<fence>`{3,}|~{3,})[^]*?^ *\k<fence>|(?<ticks>`+).*?\k<ticks>/;
/** The address of a link or an image, or in the definition of a reference. */
const IN_MARKDOWN = /(?<=\]\( *|^ *\[[^\]\n]+\]: *)(?:<[^>\n]+>|(?:[^\s()]|\([^\s()]*\))+)/;
const IN_HTML = /(?<=\b(?:href|src)=")[^"]+|(?<=\b(?:href|src)=')[^']+/;
const CODE_OR_ADDRESS = new RegExp(`(${CODE.source})|${IN_MARKDOWN.source}|${IN_HTML.source}`, 'gm');

/** The author's addresses are relative to the folder of the lab, which students do not have. */
export function markdownCopy(from: LinkedLab): string {
  return from.lab.page.replaceAll(CODE_OR_ADDRESS, (text, code: string | undefined) =>
    code === undefined ? (addressInEdition(decodeEntities(text.replace(/^<(.*)>$/, '$1')), from) ?? text) : text,
  );
}

/** Returns `undefined` if the address stays as it is. A link to a file that students must not see leads nowhere. */
function addressInEdition(written: string, from: LinkedLab): string | undefined {
  const image = imageTarget(written, from.source);
  const target = 'problem' in image ? linkTarget(written, from) : image;
  if ('problem' in target || target.address === written) return undefined;
  const { address = '#', stub } = target;
  return stub === undefined ? address.replace(/\.html(?=#|$)/, '.md') : `../../../${fileOfSourcePage(address)}`;
}
