/** Selects the names that a release has promised: those that its pages for users show. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { navigationOf } from '#cli/docs/navigation';
import { treeFiles } from '#server/system/list-files';

import type { Names, ReleasedNames } from './names';

/** The guides to the protocol and to the client package, and the code that writes the settings of a project. */
const BESIDE_THE_PAGES = [
  'README.md',
  'cluster/services/README.md',
  'tools/package/client-readme.md',
  'cli/project/editor-files.ts',
  'cli/project/project-files.ts',
];

/** The pages only name these formats, because other programs define their fields. */
const FOREIGN_FORMATS = ['grade --gradescope', 'grade --junit'];

/** The text of all that users of the checkout in `root` read: the pages of its package, the examples and the stubs. */
export function userDocs(root: string): string {
  const pages = navigationOf('instructors').flatMap(({ files }) => files);
  const code = ['docs/examples', 'labs', 'teach/labs/example'].flatMap((folder) => treeFiles(root, folder));
  const files = [...BESIDE_THE_PAGES, ...pages, ...code].map((file) => join(root, file));
  return files.flatMap((file) => (existsSync(file) ? readFileSync(file, 'utf8') : [])).join('\n');
}

/**
 * A command, a script or a module counts as shown if `docs` has the text with which one uses it. Any other name counts
 * if `docs` has each of its words. This keeps a few names too many, such as an internal member that is called `key`.
 */
export function documentedNames(all: ReleasedNames, docs: string): ReleasedNames {
  const words = new Set(wordsIn(docs));
  const hasWords = (name: string): boolean => wordsIn(name).every((word) => words.has(word));
  const hasText = (text: string): boolean => new RegExp(`${text}(?![\\w:/-])`).test(docs);

  function isShownExport(owner: string): boolean {
    const [module, , name] = owner.split(' ') as [string, string, string];
    // Students import the parts, whose stubs they have, and programs outside of `labs/` write `typekv/` for `#`.
    const isShownModule = /^#labs\/|^typekv$/.test(module) || hasText(module.replace('#', '(?:#|typekv/)'));
    return isShownModule && words.has(name);
  }

  const select = (names: Names, isShownOwner: (owner: string) => boolean = () => true): Names => {
    const owners = Object.keys(names).filter(isShownOwner);
    const shownIn = (owner: string): readonly string[] =>
      FOREIGN_FORMATS.includes(owner) ? names[owner]! : names[owner]!.filter(hasWords);
    return Object.fromEntries(owners.map((owner) => [owner, shownIn(owner)]));
  };
  return {
    commands: select(all.commands, hasText),
    project: {
      ...select(all.project),
      'npm scripts': all.project['npm scripts']!.filter((script) => hasText(`npm (?:run |(?=test|start))${script}`)),
    },
    exports: select(all.exports, isShownExport),
    resultTypes: select(all.resultTypes),
    results: select(all.results),
  };
}

/** An option or the id of a test is one word. A number is none, because it stands for a parameter's position. */
function wordsIn(text: string): string[] {
  return text.match(/-{0,2}[A-Za-z_]\w*(?:-\w+)*/g) ?? [];
}
