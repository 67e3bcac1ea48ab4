/**
 * Reads the folder of a part, such as `labs/lab1/`. The folder becomes one candidate. If it has several versions of a
 * file, such as `raw-api.ts` and `raw-api (1).ts`, each further version becomes a candidate of its own.
 */
import type { Course } from '#grader/catalogue/course';
import { findName, folded } from '#harness/workers/loader/find-file';
import { isForeign, isOwnTest } from '#server/system/list-files';
import { SCRIPT_ENDING } from '#harness/workers/loader/solution-files';
import { isHelperPath } from '#harness/workers/loader/helper-files';

import { type Origin, addCandidate, renamingNote } from './add-candidate';
import { type TreeFile, type TreeFolder, type TreeNode, below, filesOf, foldersOf } from './file-tree';
import type { HandInFindings } from './findings';
import { isSource, standardFiles, standsFor } from './part-files';
import { isImported, readImports, readText } from './read-source';

export function hasStandardFile(folder: TreeFolder, part: string, course: Course): boolean {
  const standardNames = standardFiles(part, course);
  return filesOf(folder).some((file) => standardNames.some((wanted) => standsFor(file.name, wanted)));
}

/**
 * Reads the TypeScript files below the folder of a part, and the helpers that they import.
 * @param home the folder that contains `folder`
 */
export function readPartFolder(
  folder: TreeFolder,
  home: TreeFolder,
  origin: Origin,
  findings: HandInFindings,
): Promise<void> {
  return new PartFolderReader(folder, origin, findings).read(home);
}

/** A file whose name in the part already belongs to another file. */
interface OtherVersion {
  readonly file: TreeFile;
  readonly name: string;
  /** The path of the file that the student's own grade takes instead, if that is certain. */
  readonly shadowedBy?: string;
}

class PartFolderReader {
  /** The files of the folder's candidate, each with its name in the part. */
  private readonly sources = new Map<TreeFile, string>();
  /** Files that count only if a source imports them, by the folded paths that `readImports` returns for them. */
  private readonly optional = new Map<string, FoundFile>();
  private readonly otherVersions: OtherVersion[] = [];
  private readonly notes: string[] = [];
  private readonly standardNames: readonly string[];

  constructor(
    private readonly folder: TreeFolder,
    private readonly origin: Origin,
    private readonly findings: HandInFindings,
  ) {
    this.standardNames = standardFiles(origin.part, findings.course);
  }

  async read(home: TreeFolder): Promise<void> {
    const { folder, origin } = this;
    if (folded(folder.name) !== origin.part)
      this.notes.push(`The folder '${folder.name}' was taken for ${origin.part}/.`);
    this.collectSources(folder, '');
    this.leaveOutTests();
    for (const wanted of this.standardNames) await this.chooseStandardFile(wanted);
    await this.collectImported(home);
    this.setAsideRepeatedNames();
    await this.addCandidates();
  }

  /** @param path the path of `folder` from the part's folder */
  private collectSources(folder: TreeFolder, path: string): void {
    const nodes = folder.children();
    const names = new Set(nodes.map((node) => folded(node.name)));
    this.findings.searched.add(folder);
    for (const node of nodes) {
      if (isForeign(node.name)) continue;
      const name = below(path, node.name);
      if (node.kind === 'folder') this.collectSources(node, name);
      else if (isSource(node.name) || node.kind === 'submodule') this.sources.set(node, name);
      else if (SCRIPT_ENDING.test(name) && node.kind === 'file') {
        // The loader refuses JavaScript, but it needs the file to say so. Compiled output is left out.
        const source = (path: string): string => folded(`${path.replace(/\.js$/, '')}.ts`);
        if (!names.has(source(node.name))) this.optional.set(source(name), { file: node, path: name });
      }
    }
  }

  private leaveOutTests(): void {
    for (const [file, name] of this.sources) {
      if (!isOwnTest(name)) continue;
      // `protocol.spec.ts` can also be a specification that the solution imports.
      if (/\.spec\.ts$/i.test(name)) this.optional.set(folded(name), { file, path: name });
      this.sources.delete(file);
      this.findings.mark(file, 'ignored', 'No grade runs this test.');
    }
  }

  /** Gives the name `wanted` to the file that fits it best, and sets the other versions of that file aside. */
  private async chooseStandardFile(wanted: string): Promise<void> {
    const similar = filesOf(this.folder).filter((file) => standsFor(file.name, wanted));
    const exact = findName(similar, wanted);
    if (exact !== undefined) {
      this.sources.set(exact, wanted);
      await this.setAsideCopies(exact, similar, wanted);
      return;
    }

    const [first, ...others] = similar;
    if (first === undefined) return;
    this.sources.set(first, wanted);
    this.notes.push(renamingNote(first, wanted));
    for (const file of others) this.setAside({ file, name: wanted });
  }

  /** @param similar the files whose names stand for `name`, including `original` */
  private async setAsideCopies(original: TreeFile, similar: readonly TreeFile[], name: string): Promise<void> {
    const copies = new Set(similar.filter((file) => file !== original));
    for (const file of await this.findRenamedCopies(original)) copies.add(file);

    for (const file of copies) {
      // `raw-api-2.ts` beside `raw-api.ts` can be a module that the student imports.
      if (isSource(file.name) && (await isImported(file.name, this.sources, this.findings))) continue;
      // An archive can have two files with the same name. Then nobody knows which of them the student has run.
      const shadowedBy = file.name === original.name ? undefined : original.path;
      this.setAside({ file, name, shadowedBy });
    }
  }

  /** Finds the files that extend a file's name and share an export with it: `raw-api-final.ts` for `raw-api.ts`. */
  private async findRenamedCopies(original: TreeFile): Promise<readonly TreeFile[]> {
    const stem = folded(original.name).replace(/\.ts$/, '');
    const copies: TreeFile[] = [];
    for (const file of filesOf(this.folder)) {
      const name = folded(file.name);
      if (!isSource(file.name) || !name.includes(stem) || this.standardNames.includes(name)) continue;
      const originalExports = new Set(await readExports(original, this.findings));
      const exports = await readExports(file, this.findings);
      if (exports.some((exported) => originalExports.has(exported))) copies.push(file);
    }
    return copies;
  }

  private async collectImported(home: TreeFolder): Promise<void> {
    // The loop also visits the helpers that it adds, so it finds the helpers of helpers.
    for (const [importer, name] of this.sources) {
      for (const imported of await readImports(importer, name, this.findings)) {
        this.checkSpelling(imported, home);
        const optional = this.optional.get(folded(imported).replace(`../${this.origin.part}/`, ''));
        if (optional !== undefined) this.sources.set(optional.file, optional.path);
        if (!isHelperPath(imported, this.findings.course.folders)) continue;
        // The path of a helper begins with `..`, which is `home`.
        const find = (path: string): FoundFile[] => findFiles(home, path.split('/').slice(1), this.findings);
        const typescript = find(imported);
        const helpers = typescript.length > 0 ? typescript : find(imported.replace(/\.ts$/, '.js'));
        for (const { file, path } of helpers) this.sources.set(file, `../${path}`);
      }
    }
  }

  /** A zip file may have garbled the name of an imported file. That is not the student's fault. */
  private checkSpelling(imported: string, home: TreeFolder): void {
    if (!NOT_ASCII.test(imported) || this.origin.shadowedBy !== undefined) return;
    const { findings } = this;
    const names = imported.split('/');
    const node =
      names[0] === '..' ? findGarbled(home, names.slice(1), findings) : findGarbled(this.folder, names, findings);
    if (node === undefined || findings.obstacles.some((obstacle) => obstacle.node === node)) return;
    const reason = `The solution imports ${imported}, which may be this name in another code page.`;
    findings.obstacles.push({ node, reason });
  }

  /** An archive can have several files with the same path. The first of them stays in the folder's candidate. */
  private setAsideRepeatedNames(): void {
    const seen = new Set<string>();
    for (const [file, name] of this.sources) {
      if (seen.has(name)) this.setAside({ file, name });
      seen.add(name);
    }
  }

  private setAside(version: OtherVersion): void {
    this.sources.delete(version.file);
    this.otherVersions.push(version);
  }

  private async addCandidates(): Promise<void> {
    const { folder, origin, sources, notes, findings } = this;
    await addCandidate({ ...origin, path: folder.path, isLoose: false, notes, sources, place: folder }, findings);
    for (const { file, name, shadowedBy } of this.otherVersions) {
      const candidate = {
        ...origin,
        shadowedBy: origin.shadowedBy ?? shadowedBy,
        path: file.path,
        isLoose: true,
        notes: [renamingNote(file, name)],
        sources: new Map([[file, name]]),
        place: folder,
      };
      await addCandidate(candidate, findings);
    }
  }
}

/** Returns the names of the functions and classes that a file exports. */
async function readExports(file: TreeFile, findings: HandInFindings): Promise<readonly string[]> {
  const text = await readText(file, findings);
  const matches = text.matchAll(/^export (?:async )?(?:function|class) (\w+)/gm);
  return Array.from(matches, (match) => match[1]!);
}

interface FoundFile {
  readonly file: TreeFile;
  /** The path as the hand-in spells it. Its case can differ from that of the import. */
  readonly path: string;
}

/** Finds the file that the loader would find at a path below `folder`. An archive can have several there. */
function findFiles(folder: TreeFolder, [name, ...rest]: readonly string[], findings: HandInFindings): FoundFile[] {
  findings.allowances.comparisons.spend(folder.children().length);
  if (rest.length === 0) {
    const spelling = findName(filesOf(folder), name!)?.name;
    const files = filesOf(folder).filter((file) => file.name === spelling);
    return files.map((file) => ({ file, path: file.name }));
  }
  const inner = findName(foldersOf(folder), name!);
  if (inner === undefined) return [];
  return findFiles(inner, rest, findings).map(({ file, path }) => ({ file, path: below(inner.name, path) }));
}

const NOT_ASCII = /\P{ASCII}/u;

/** If a path ends at a missing name with letters outside of ASCII, this finds another such name in the same folder. */
function findGarbled(
  folder: TreeFolder,
  [name, ...rest]: readonly string[],
  findings: HandInFindings,
): TreeNode | undefined {
  if (name === undefined) return undefined;
  findings.allowances.comparisons.spend(folder.children().length);
  const inner = findName(foldersOf(folder), name);
  if (inner !== undefined) return findGarbled(inner, rest, findings);
  const stem = (file: string): string => folded(file).replace(/(?:\.d)?\.[jt]s$/, '');
  const nodes = folder.children().filter((node) => NOT_ASCII.test(node.name));
  if (!NOT_ASCII.test(name) || nodes.some((node) => stem(node.name) === stem(name))) return undefined;
  return nodes.find((node) => node.kind === 'folder' || isSource(node.name));
}
