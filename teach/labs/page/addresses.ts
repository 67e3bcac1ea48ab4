/** Turns the addresses of links and images in the page of a lab into those of the site. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { extname, join, relative, resolve } from 'node:path';

import { pageFor } from '#cli/docs/edition-page';
import { navigationOf } from '#cli/docs/navigation';
import { outputPath, sourcePath } from '#cli/docs/output-path';
import { readPage } from '#grader/catalogue/course-part';
import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';
import { sectionsOf } from '#grader/next/outline';
import { realPath } from '#server/system/files';
import { isBelow, withSlashes } from '#server/system/paths';
import { MUTANTS_FOLDER } from '#teach/labs/solution-imports';

/**
 * A link without an address becomes plain text. `stub` is the path in the solution of the file that it shows. A link
 * with a `warning` works, but not as its author meant it.
 */
export type Target =
  | { readonly address?: string; readonly stub?: string; readonly warning?: string }
  | { readonly problem: string };

export interface LinkedLab {
  readonly source: OwnLabSource;
  /** The lab, with the text that is being rendered as its page. */
  readonly lab: OwnLab;
  /** All labs that have a page in the same site. */
  readonly labs: readonly OwnLab[];
  /** All labs of the course file. */
  readonly sources: readonly OwnLabSource[];
}

const SCHEME = /^(?:[a-z][a-z\d+.-]*:|\/\/)/i;

export function linkTarget(address: string, from: LinkedLab): Target {
  if (/^(?:https?:\/\/|mailto:)/i.test(address)) return { address };
  if (SCHEME.test(address)) return { problem: 'a link to the web must begin with https://, http:// or mailto:' };
  const { source, lab, labs, sources } = from;
  const [path = '', anchor = ''] = address.split('#').map(decoded);
  const file = path === '' ? source.page : resolve(source.folder, path);
  if (file === source.page) return sectionTarget(anchor === '' ? `${lab.name}.html` : '', lab.page, anchor);
  const other = sources.find(({ page }) => page === file);
  if (other !== undefined) {
    const page = labs.find(({ name }) => name === other.name)?.page;
    return page === undefined ? {} : sectionTarget(`${other.name}.html`, page, anchor);
  }
  if (isBelow(source.folder, file) && existsSync(file)) return fileTarget(file, from);
  return pageTarget(path, anchor);
}

function fileTarget(file: string, { source, lab }: LinkedLab): Target {
  const stub = withSlashes(relative(source.solution, file));
  if (Object.hasOwn(lab.stubs, stub)) return { address: encodeURI(sourcePath(`labs/${lab.name}/${stub}`)), stub };
  if (isSecret(file, source) || file === source.tests) return {};
  return { problem: 'students do not get this file. Put it on the web, and link to it there' };
}

/** A page of TypeKV: `debugging.md`, also with `docs/` and any folders before it. */
function pageTarget(path: string, anchor: string): Target {
  const file = `docs/${path.replace(/^(?:.*\/)?docs\/|^\.\/|\.(?:md|html)$/g, '')}.md`;
  if (!navigationOf('students').some(({ files }) => files.includes(file)))
    return { problem: "it is neither a file of the lab nor a page that students have, such as 'debugging.md'" };
  const [address, page] = [outputPath(file), pageFor({ kind: 'students', reference: new Set() }, readPage(file))];
  const target = sectionTarget(address, page, anchor);
  // Our headings change between releases, and that must not stop a course.
  return 'problem' in target ? { address, warning: target.problem } : target;
}

function sectionTarget(address: string, page: string, anchor: string): Target {
  if (anchor === '') return { address };
  const anchors = sectionsOf(page).map((heading) => heading.anchor);
  const found = anchors.find((each) => each === anchor.normalize('NFC').toLowerCase());
  if (found !== undefined) return { address: `${address}#${found}` };
  const known = address === '' ? `. Its headings are: ${anchors.join(', ')}` : '';
  return { problem: `the page has no such heading${known}` };
}

const IMAGE_TYPES: Readonly<Record<string, string>> = {
  '.png': 'png',
  '.jpg': 'jpeg',
  '.jpeg': 'jpeg',
  '.gif': 'gif',
  '.webp': 'webp',
  '.svg': 'svg+xml',
};

/** The images are a part of the page, and so of each student's copy of the edition. */
const IMAGE_MIB_MAX = 1;

/** An image of the lab's folder is embedded. A browser runs no script of an SVG file that it shows as an image. */
export function imageTarget(address: string, source: OwnLabSource): Target {
  if (/^(?:https?:\/\/|data:image\/)/i.test(address)) return { address };
  const file = resolve(source.folder, decoded(address.replace(/[?#].*/, '')));
  if (!existsSync(file) || !statSync(file).isFile()) return { problem: 'there is no such file' };
  if (!isBelow(realPath(source.folder), realPath(file)) || isSecret(file, source))
    return { problem: "it must be in the lab's folder, and outside of solution/ and mutants/" };
  const type = IMAGE_TYPES[extname(file).toLowerCase()];
  if (type === undefined) return { problem: `its name must end with one of ${Object.keys(IMAGE_TYPES).join(', ')}` };
  if (statSync(file).size > IMAGE_MIB_MAX * 2 ** 20)
    return { problem: `it is larger than ${IMAGE_MIB_MAX} MiB. Scale it down, or use SVG` };
  return { address: `data:image/${type};base64,${readFileSync(file).toString('base64')}` };
}

/** Compares real paths, because a link or another spelling of a name can lead to the same file. */
function isSecret(file: string, { folder, solution }: OwnLabSource): boolean {
  const folders = [solution, join(folder, MUTANTS_FOLDER)].filter((each) => existsSync(each));
  return folders.some((each) => isBelow(realPath(each), realPath(file)));
}

/** A `%` that begins no escape sequence stands for itself. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
