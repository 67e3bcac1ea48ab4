/** Finds every version of the needed parts in a hand-in: at any depth, in archives and in repositories. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { constants, gunzipSync } from 'node:zlib';

import { homeIn } from '#grader/run/plan/parts-home';
import { findName, folded } from '#harness/workers/loader/find-file';
import { isSimilar } from '#harness/workers/loader/similar-names';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { isForeign, isLitter } from '#server/system/list-files';

import type { Origin } from './add-candidate';
import { SIGNATURE_BYTES, formatOf, hasArchiveEnding } from './archives/formats';
import { ARCHIVE_BYTES_MAX, listArchive } from './archives/list-archive';
import { Spool, type StoredBytes } from './archives/spool';
import { type TreeFile, type TreeFolder, type TreeNode, entryFolder, filesOf, foldersOf } from './file-tree';
import { HandInFindings } from './findings';
import { GradedCommit } from './graded-commit';
import type { HandInOptions, RepositoryCommit, RepositoryPlace } from './hand-in';
import { isSource, decodeSource } from './part-files';
import { readLooseFiles, readLooseHelpers } from './read-loose-files';
import { hasStandardFile, readPartFolder } from './read-part-folder';
import { isRemoteAddress, withoutCredentials } from './git-addresses';
import { type Commit, GitRepository, isRepositoryFolder } from './repository';
import { takeSnapshot } from './repository-snapshot';
import { Unreadable, reasonOf, unlessUnreadable } from './unreadable';

const NESTED_ARCHIVES_MAX = 5;
const ARCHIVES_MAX = 100;
/** How many bytes `formatOf` and `isPackage` need. */
const PACKAGE_START_BYTES = 2 * SIGNATURE_BYTES;
/** In an archive or a project, files with these endings are not opened to see whether they are archives. */
const NO_ARCHIVE =
  /\.(?:[cm]?[jt]sx?|json|map|md|html?|css|ya?ml|svg|png|jpe?g|gif|mp4|mov|pdf|docx|pptx|xlsx|od[tps])$/i;

/** What is known about the surroundings of a folder. */
interface Scope {
  /** The folder that the student's own `grade` takes instead of anything here. */
  readonly shadowedBy?: string | undefined;
  /** Whether that folder has work of the student. */
  readonly isSettled?: boolean;
  readonly repository?: RepositoryCommit | undefined;
  /** The branch that the address of the repository names. */
  readonly branch?: string | undefined;
  /** The number of archives and repositories around the folder. */
  readonly depth: number;
}

export class HandInSearch {
  readonly findings: HandInFindings;
  private temporary: string | undefined;
  private readonly spool = new Spool(() => this.newPath());
  private archives: number;
  /** The files outside of projects and of the folders of parts. */
  private readonly looseFiles: TreeFile[] = [];
  /** What usually has only old copies: hidden folders and files, and the archives and the history of a project. */
  private readonly skipped = new Map<TreeNode, Pick<Scope, 'depth'>>();

  /** @param first the search whose skipped places this one searches. Both share the limits */
  constructor(
    private readonly options: HandInOptions,
    private readonly first?: HandInSearch,
  ) {
    this.findings = new HandInFindings(options.course, first?.findings.allowances);
    this.archives = first?.archives ?? 0;
  }

  /** @param items a folder with the files and folders that were handed in */
  async searchItems(items: TreeFolder): Promise<void> {
    await this.searchFolder(items, { depth: 0 });
    await readLooseHelpers(this.looseFiles, this.findings);
  }

  /** @param node stands for the repository in the account */
  searchAddress(node: TreeNode, address: string, isFromStudent: boolean, branch?: string): Promise<void> {
    return this.attempt(node, async () => {
      if (isFromStudent && !isRemoteAddress(address))
        throw new Unreadable('It is not the https or ssh address of a git repository.');
      this.countArchive(0);
      const needsHistory = this.options.commit !== undefined;
      const git = await GitRepository.clone(
        address,
        this.newPath(),
        { needsHistory, isFromStudent, branch },
        this.findings.allowances,
      );
      await this.report(git, { address: withoutCredentials(address) });
      await this.searchCommit(node, git, withoutCredentials(address), { depth: 0, branch });
    });
  }

  /** Searches the skipped places. What it finds there is never graded, and is valid only during `inspect`. */
  async searchSkipped<Result>(inspect: (findings: HandInFindings) => Promise<Result>): Promise<Result> {
    const search = new HandInSearch({ ...this.options, commit: undefined }, this);
    try {
      for (const [node, { depth }] of this.skipped)
        await search.attempt(node, () =>
          node.kind === 'folder' ? search.searchFolder(node, { depth }) : search.searchFile(node, { depth }),
        );
      return await inspect(search.findings);
    } finally {
      search.discard();
    }
  }

  /** Deletes the temporary files. */
  discard(): void {
    this.spool.close();
    if (this.temporary !== undefined) discardFiles(this.temporary);
  }

  private async searchFolder(folder: TreeFolder, outer: Scope): Promise<void> {
    if (isRepositoryFolder(folder)) return this.searchRepository(folder, folder.path, outer);
    const history = foldersOf(folder).find(({ name }) => name === '.git');
    if (history === undefined || !isRepositoryFolder(history)) return this.searchFiles(folder, outer);
    return this.searchWorkingTree(folder, history, outer);
  }

  /** @param ofParts the scope of the parts' folders in `folder`, if it is the `labs/` of a project */
  private async searchFiles(folder: TreeFolder, outer: Scope, ofParts = outer): Promise<void> {
    const { findings } = this;
    const home = homeIn(folder, foldersOf, findings.course);
    findings.searched.add(folder);
    for (const node of folder.children()) if (isHidden(node)) this.skipped.set(node, outer);
    const labs = home === folder ? undefined : home;
    let scope = outer;
    if (labs !== undefined) {
      // A project is a folder in which the student can run `grade`, even if it is inside another project.
      const manifest = findName(filesOf(folder), 'package.json');
      const own = manifest === undefined ? outer : { ...outer, shadowedBy: undefined, isSettled: false };
      const before = findings.candidates.length;
      await this.searchFiles(labs, { ...outer, shadowedBy: own.shadowedBy ?? labs.path }, own);
      ofParts = { ...outer, shadowedBy: own.shadowedBy ?? labs.path };
      if (manifest !== undefined) scope = { ...ofParts, isSettled: this.hasWorkSince(before) };
      if (manifest !== undefined && (await isTypeKV(manifest))) return this.ignoreAllBut(folder, labs);
    }
    for (const part of this.options.parts) await readLooseFiles(folder, originOf(part, scope), findings);
    if (scope.shadowedBy === undefined)
      for (const file of filesOf(folder)) if (isSource(file.name)) this.looseFiles.push(file);
    for (const node of folder.children()) {
      if (node === labs) continue;
      const isWanted = isHidden(node) && (this.first !== undefined || this.isChosen(node));
      if (isForeign(node.name) && !isWanted) this.ignoreForeign(node);
      else if (node.kind !== 'folder') await this.attempt(node, () => this.searchFile(node, scope));
      else if (labs !== undefined && folded(node.name) === 'reference')
        findings.mark(node, 'ignored', 'It is the folder of the reference solution.');
      else await this.attempt(node, () => this.searchSubfolder(node, folder, { scope, ofParts }));
    }
  }

  private async searchSubfolder(
    folder: TreeFolder,
    parent: TreeFolder,
    { scope, ofParts }: Record<'scope' | 'ofParts', Scope>,
  ): Promise<void> {
    const { course } = this.findings;
    const part = course.folders.find((each) => isSimilar(folder.name, each));
    // A project or a wrapper can have the name of a part, too.
    if (part === undefined || !hasStandardFile(folder, part, course)) return this.searchFolder(folder, scope);
    if (!this.options.parts.includes(part)) return;
    const exact = findName(foldersOf(parent), part);
    const isCopy = exact !== undefined && exact.name !== folder.name;
    const shadowedBy = ofParts.shadowedBy ?? (isCopy ? exact.path : undefined);
    await readPartFolder(folder, parent, originOf(part, { ...ofParts, shadowedBy }), this.findings);
  }

  private async searchFile(file: TreeFile, scope: Scope): Promise<void> {
    const { findings } = this;
    if (file.kind !== 'file') return this.reportLink(file, scope);
    const isNamed = hasArchiveEnding(file.name);
    const isHandedIn = scope.depth === 0 && scope.shadowedBy === undefined;
    if (!isNamed && ((NO_ARCHIVE.test(file.name) && !isHandedIn) || file.size > ARCHIVE_BYTES_MAX)) return;
    if (scope.isSettled === true && !this.isChosen(file)) {
      if (!isNamed) return;
      this.skipped.set(file, scope);
      return findings.mark(file, 'ignored', `'npx typekv grade' in the project takes ${scope.shadowedBy}.`);
    }
    if (file.size > ARCHIVE_BYTES_MAX) throw new Unreadable(`It has more than ${ARCHIVE_BYTES_MAX / 1e6} MB.`);
    const start = await file.read(PACKAGE_START_BYTES);
    const format = formatOf(start);
    if (format === undefined && !isNamed) return;
    if (isPackage(file, start) && !this.isChosen(file))
      return findings.mark(file, 'ignored', 'It is the package of TypeKV.');
    this.countArchive(scope.depth);
    if (format === 'bundle') {
      const bundle = this.newPath();
      findings.allowances.bytes.spend(file.size);
      writeFileSync(bundle, await file.read());
      const git = await GitRepository.clone(
        bundle,
        this.newPath(),
        { needsHistory: true, isFromStudent: true },
        findings.allowances,
      );
      return this.searchCommit(file, git, file.path, scope);
    }
    const content = entryFolder(
      await listArchive(await this.store(file), this.spool, findings.allowances),
      file.name,
      file.path,
    );
    findings.contents.set(file, content);
    await this.searchFolder(content, { ...scope, depth: scope.depth + 1 });
  }

  private countArchive(depth: number): void {
    if (depth >= NESTED_ARCHIVES_MAX || ++this.archives > ARCHIVES_MAX)
      throw new Unreadable(
        `At most ${ARCHIVES_MAX} archives and repositories are read, and ${NESTED_ARCHIVES_MAX} inside each other.`,
      );
  }

  private async store(archive: TreeFile): Promise<StoredBytes> {
    if (archive.diskPath !== undefined) return this.spool.link(archive.diskPath, archive.size);
    this.findings.allowances.bytes.spend(archive.size);
    return this.spool.store(await archive.read());
  }

  /**
   * The files of a working tree are what the student's own `grade` takes. But a clone on disk without changes stands
   * for its repository, so it has a commit, and an earlier commit can count.
   */
  private async searchWorkingTree(folder: TreeFolder, history: TreeFolder, scope: Scope): Promise<void> {
    const { candidates, obstacles, notes } = this.findings;
    const { commit } = this.options;
    const [before, obstaclesBefore] = [candidates.length, obstacles.length];
    await this.searchFiles(folder, scope);
    const found = candidates.slice(before);
    const address = (await originIn(history)) ?? folder.path;
    const searchHistory = (): Promise<void> =>
      this.attempt(history, () => this.searchRepository(history, address, scope));
    const isEmpty = found.length === 0 && obstacles.length === obstaclesBefore;
    if (this.isChosen(history) || (isEmpty && scope.shadowedBy === undefined)) return searchHistory();
    if (folder.diskPath === undefined) {
      if (commit !== undefined && 'revision' in commit)
        notes.push(`The files in ${folder.path} were graded, not '${commit.revision}' of ${history.path}.`);
      this.skipped.set(history, scope);
      return;
    }
    const last = await unlessUnreadable(this.lastCommit(folder, history, address, before));
    if (last === undefined) {
      notes.push(`${folder.path} has files that are not committed.`);
      if (commit === undefined) this.skipped.set(history, scope);
      else await searchHistory();
    } else if (commit === undefined || ('before' in commit && new Date(last.time) <= commit.before)) {
      const repository = await this.record(last.git, last, { address, root: folder.path }, scope);
      this.findings.mark(history, 'ignored', 'Its last commit has the same files as the working tree.');
      candidates.splice(before, Infinity, ...found.map((candidate) => ({ ...candidate, repository })));
    } else {
      for (const { file } of candidates.splice(before).flatMap(({ files }) => files))
        this.findings.mark(file, 'ignored', 'A commit of the repository counts instead.');
      await searchHistory();
    }
  }

  /** The last commit of a working tree, if it has the files of the candidates from the index `first` on. */
  private async lastCommit(
    folder: TreeFolder,
    history: TreeFolder,
    address: string,
    first: number,
  ): Promise<(Commit & { git: GitRepository }) | undefined> {
    this.countArchive(0);
    const git = await this.open(history, address);
    const last = await git.choose();
    const entries = new Map((await git.entries(last.commit)).map((entry) => [entry.names.join('/'), entry]));
    const own = this.findings.candidates.slice(first).filter(({ shadowedBy }) => shadowedBy === undefined);
    for (const { file, text } of own.flatMap(({ files }) => files)) {
      const entry = entries.get(file.path.slice(folder.path === '' ? 0 : folder.path.length + 1));
      if (entry?.kind !== 'file' || entry.size > ARCHIVE_BYTES_MAX || decodeSource(await entry.read()) !== text)
        return undefined;
    }
    return { ...last, git };
  }

  private async searchRepository(folder: TreeFolder, address: string, scope: Scope): Promise<void> {
    this.countArchive(scope.depth);
    await this.searchCommit(folder, await this.open(folder, address), address, scope);
  }

  private async open(repository: TreeFolder, address: string): Promise<GitRepository> {
    const git = await GitRepository.copy(repository, this.newPath(), this.findings.allowances);
    const folder = repository.diskPath;
    if (folder !== undefined) await this.report(git, { address, folder, origin: await originIn(repository) });
    return git;
  }

  private async report(git: GitRepository, place: RepositoryPlace): Promise<void> {
    await this.options.opened?.(place, (readAt) => takeSnapshot(git, place, readAt));
  }

  private async searchCommit(node: TreeNode, git: GitRepository, address: string, scope: Scope): Promise<void> {
    const chosen = await git.choose(this.options);
    const repository = await this.record(git, chosen, { address, root: node.path }, scope);
    const entries = await git.entries(chosen.commit);
    entries.forEach(({ names }, i) => this.findings.allowances.countEntry(names, entries[i - 1]?.names));
    const content = entryFolder(entries, node.name, node.path);
    this.findings.contents.set(node, content);
    await this.searchFiles(content, { ...scope, repository, depth: scope.depth + 1 });
  }

  /** Keeps the history of a commit, with the branches that could count instead. A named branch is the only one. */
  private async record(
    git: GitRepository,
    { commit, time }: Commit,
    { address, root }: Record<'address' | 'root', string>,
    { branch }: Scope,
  ): Promise<RepositoryCommit> {
    const wanted = this.options.commit;
    const branches =
      wanted !== undefined && 'revision' in wanted
        ? [(await git.branch(wanted.revision)) ?? []].flat()
        : await git.branches();
    const others = branches.filter((each) => each.commit !== commit && (each.isDefault || branch === undefined));
    const repository = { address, commit, time };
    this.findings.commits.set(repository, new GradedCommit(git, repository, root, others, this.options));
    return repository;
  }

  private reportLink(file: TreeFile, { shadowedBy }: Scope): void {
    const reason = `It is a ${file.kind}, and its content was not handed in.`;
    const isNeeded = ['labs', ...this.options.parts].some((name) => isSimilar(file.name, name));
    const isOwn = shadowedBy === undefined || file.path === `${shadowedBy}/${file.name}`;
    if (isNeeded && isOwn) throw new Unreadable(reason);
    if (file.kind === 'submodule') this.findings.notes.push(`${file.path}: ${reason}`);
    this.findings.mark(file, 'ignored', reason);
  }

  private ignoreForeign(node: TreeNode): void {
    // `.git` gets no mark, because a commit in it may be graded.
    if (node.name === 'node_modules') this.findings.mark(node, 'ignored', 'It has installed packages.');
  }

  private ignoreAllBut(folder: TreeFolder, labs: TreeFolder): void {
    for (const node of folder.children())
      if (node !== labs && !isForeign(node.name)) this.findings.mark(node, 'ignored', 'It belongs to TypeKV itself.');
  }

  private hasWorkSince(first: number): boolean {
    return this.findings.candidates
      .slice(first)
      .some(({ files, shadowedBy }) => shadowedBy === undefined && files.some(({ isWork }) => isWork));
  }

  /** Whether the instructor's choice names an archive or a repository, or something in it. */
  private isChosen({ name }: TreeNode): boolean {
    return this.options.use?.normalize('NFC').split(/[/\\]/).includes(name) ?? false;
  }

  private async attempt(node: TreeNode, step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.findings.obstacles.push({ node, reason: reasonOf(error) });
    }
  }

  private newPath(): string {
    this.temporary ??= makeTemporaryFolder('typekv-hand-in-');
    return join(makeTemporaryFolder('git-', this.temporary), 'repository');
  }
}

/** Whether a student may have hidden work in it. The history in `.git` has its own rules. */
function isHidden({ name }: TreeNode): boolean {
  return name.startsWith('.') && name !== '.git' && !isLitter(name);
}

function originOf(part: string, { shadowedBy, repository }: Scope): Origin {
  return { part, shadowedBy, repository };
}

async function smallText(file: TreeFile | undefined): Promise<string> {
  if (file?.kind !== 'file' || file.size > 100_000) return '';
  const bytes = await unlessUnreadable(file.read());
  if (bytes === undefined) return '';
  return decodeSource(bytes) ?? '';
}

/** Whether a package.json is that of a checkout of TypeKV or of its package. Both have other folders named `lab1`. */
async function isTypeKV(manifest: TreeFile): Promise<boolean> {
  const text = await smallText(manifest);
  return /"name":\s*"typekv"/.test(text) && text.includes('"bin"');
}

async function originIn(history: TreeFolder): Promise<string | undefined> {
  const config = await smallText(findName(filesOf(history), 'config'));
  const [, address] = /^\[remote "origin"\][^[]*?^[ \t]*url = (.+)$/m.exec(config) ?? [];
  return address === undefined ? undefined : withoutCredentials(address);
}

/** Recognizes `typekv.tgz` by its name and by the top folder that npm gives every package, without unpacking it. */
function isPackage({ name }: TreeFile, bytes: Uint8Array): boolean {
  if (!/^typekv.*\.tgz$/i.test(name)) return false;
  try {
    const start = gunzipSync(bytes.subarray(0, PACKAGE_START_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
    return start.toString('latin1', 0, 8) === 'package/';
  } catch {
    // The caller reports the damage when it unpacks the file.
    return false;
  }
}
