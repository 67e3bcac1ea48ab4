/** Reads commits with git. No working tree is made, and no configuration or hook of a student is used. */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import type { HandInAllowances } from './allowance';
import { type ArchiveEntry, PackageFolders } from './archives/entry';
import { ARCHIVE_BYTES_MAX } from './archives/list-archive';
import { type TreeFolder, type TreeNode, filesOf, foldersOf } from './file-tree';
import type { HandInOptions } from './hand-in';
import { type GitOptions, git } from './run-git';
import { Unreadable } from './unreadable';

/** Files of a commit up to this size are read together, because a process per file is slow. */
const BATCHED_BYTES_MAX = 100_000;
const BATCHED_FILES_MAX = 100;
/** The lists of files of this many commits stay in memory, unless they are long. */
const LISTINGS_MAX = 4;
const LISTED_FILES_MAX = 2_000;
/** Each branch is searched for work, with several processes. */
const BRANCHES_MAX = 1_000;

const REPOSITORY_NAMES = ['HEAD', 'objects', 'refs'];

/** Whether a folder is a repository without a working tree, as on a server. */
export function isBareRepository(folder: string): boolean {
  return REPOSITORY_NAMES.every((name) => existsSync(join(folder, name)));
}

export function isRepositoryFolder(folder: TreeFolder): boolean {
  const has = (wanted: string): boolean => folder.children().some(({ name }) => name === wanted);
  // Some archives leave out empty folders, and refs/ can be empty.
  return has('HEAD') && has('objects') && ['refs', 'packed-refs', 'reftable'].some(has);
}

export interface Commit {
  readonly commit: string;
  /** The committer's date. */
  readonly time: string;
}

export interface LoggedCommit extends Commit {
  /** The author's date. */
  readonly written: string;
  readonly parents: readonly string[];
}

/** A branch with its last commit. */
export interface Branch extends Commit {
  readonly name: string;
  readonly isDefault: boolean;
}

export interface CommitEntry extends ArchiveEntry {
  /** The hash of the content. */
  readonly id: string;
  /** The path as git has it, without the normalization of `names`. */
  readonly path: string;
}

/** A bare repository in a temporary folder. Its methods throw `Unreadable`. */
export class GitRepository {
  private readonly listings = new Map<string, readonly CommitEntry[]>();

  private constructor(
    private readonly folder: string,
    private readonly allowances: HandInAllowances,
  ) {}

  /** @param from an address, or the path of a bundle */
  static async clone(
    from: string,
    folder: string,
    {
      needsHistory,
      isFromStudent,
      branch,
    }: { readonly needsHistory: boolean; readonly isFromStudent: boolean; readonly branch?: string },
    allowances: HandInAllowances,
  ): Promise<GitRepository> {
    const depth = needsHistory ? [] : ['--depth=1', '--no-tags', '--no-single-branch'];
    const head = branch === undefined ? [] : [`--branch=${branch}`];
    await git(['clone', '--quiet', '--bare', '--template=', ...depth, ...head, '--', from, folder], { isFromStudent });
    return new GitRepository(folder, allowances);
  }

  /**
   * Takes only the objects, the references and their formats: the rest of a repository's configuration can name
   * programs to run.
   */
  static async copy(from: TreeFolder, folder: string, allowances: HandInAllowances): Promise<GitRepository> {
    mkdirSync(join(folder, 'refs'), { recursive: true });
    const objects = foldersOf(from).find(({ name }) => name === 'objects')?.diskPath;
    // Alternates name the objects of other repositories on this machine.
    const isLinked = objects !== undefined && !existsSync(join(objects, 'info', 'alternates'));
    if (isLinked) symlinkSync(resolve(objects), join(folder, 'objects'), 'junction');
    const names = ['HEAD', 'packed-refs', 'shallow', 'refs', 'reftable', ...(isLinked ? [] : ['objects'])];
    let bytes = 0;
    const copy = async (node: TreeNode, to: string): Promise<void> => {
      // A tree of git can have a name such as `..`, which would lead out of the copy.
      if (/^\.\.$|[\\\0]/.test(node.name)) return;
      if (node.kind === 'folder') {
        mkdirSync(to, { recursive: true });
        for (const child of node.children()) await copy(child, join(to, child.name));
      } else if (node.kind === 'file' && !/^\._|^alternates$/i.test(node.name)) {
        if ((bytes += node.size) > ARCHIVE_BYTES_MAX)
          throw new Unreadable(`It has more than ${ARCHIVE_BYTES_MAX / 1e6} MB.`);
        allowances.bytes.spend(node.size);
        writeFileSync(to, await node.read());
      }
    };
    for (const node of from.children()) if (names.includes(node.name)) await copy(node, join(folder, node.name));
    writeFileSync(join(folder, 'config'), await formatsOf(from));
    return new GitRepository(folder, allowances);
  }

  /** The commit that counts. The default is the last commit of the default branch. */
  async choose({ commit: wanted, printTime }: Pick<HandInOptions, 'commit' | 'printTime'> = {}): Promise<Commit> {
    if (wanted !== undefined && 'revision' in wanted) {
      const { revision, until } = wanted;
      const found = (await this.find(revision)) ?? (await this.find(`origin/${revision}`));
      if (found === undefined) throw new Unreadable(`It has no commit, branch or tag '${revision}'.`);
      const isLimited = until !== undefined && (await this.branch(revision))?.commit === found.commit;
      return (isLimited ? await this.lastUntil(found, until) : undefined) ?? found;
    }
    const last = await this.last();
    const found = wanted === undefined ? last : await this.lastUntil(last, wanted.before);
    if (found !== undefined) return found;
    const first = (await this.log(['--first-parent', last.commit])).at(-1)!;
    const print = printTime ?? isoTime;
    throw new Unreadable(
      `It has no commit until ${print(wanted!.before)}. The first is of ${print(new Date(first.time))}. ` +
        "After a rebase, name the commit with 'revision' in the course file, and its time with 'submitted'.",
    );
  }

  private async lastUntil(last: Commit, limit: Date): Promise<Commit | undefined> {
    if (new Date(last.time) <= limit) return last;
    // A commit of a side branch can be older than its merge, so follow only the first parents.
    return (await this.log(['--first-parent', last.commit])).find(({ time }) => new Date(time) <= limit);
  }

  /** The branch with this name, as the only one that counts; `undefined` for the name of a tag or a commit. */
  async branch(name: string): Promise<Branch | undefined> {
    for (const folder of ['heads', 'remotes', 'remotes/origin']) {
      const found = await this.find(`refs/${folder}/${name}`);
      if (found !== undefined) return { ...found, name, isDefault: true };
    }
    return undefined;
  }

  /** The default branch, and then the others, also those that a clone has from its server. Each commit occurs once. */
  async branches(): Promise<readonly Branch[]> {
    const format = '--format=%(objectname) %(committerdate:iso-strict) %(refname:short) %(symref)';
    const output = await this.run(['for-each-ref', '--sort=refname', format, 'refs/heads', 'refs/remotes']);
    const branches = [{ ...(await this.last()), name: 'the default branch', isDefault: true }];
    for (const [, commit, time, name] of output.toString().matchAll(/^(\w+) (\S+) (\S+) $/gm)) {
      if (branches.some((other) => other.commit === commit)) continue;
      if (branches.length === BRANCHES_MAX) throw new Unreadable(`It has more than ${BRANCHES_MAX} branches.`);
      branches.push({ commit: commit!, time: time!, name: name!, isDefault: false });
    }
    return branches;
  }

  /**
   * The commits that gave some files the content that they have in `commit`, the last first. A merge counts only if the
   * files differ from those of each parent.
   * @param since leaves out this commit and its ancestors. The paths are then those of this commit
   */
  async changes(commit: string, paths: readonly string[], since?: string): Promise<readonly LoggedCommit[]> {
    const entries = (await this.entries(since ?? commit)).filter(({ names }) => paths.includes(names.join('/')));
    const inGit = entries.map(({ path }) => path);
    return this.log([since === undefined ? commit : `${since}..${commit}`], inGit);
  }

  /** Of a commit and its ancestors, the one with the latest date. */
  async latestAncestor(commit: string): Promise<Commit> {
    const commits = await this.log([commit]);
    return commits.reduce((latest, each) => (Date.parse(each.time) > Date.parse(latest.time) ? each : latest));
  }

  /** Whether the repository is a shallow clone that lacks the parents of a commit. */
  isShallowAt(commit: string): boolean {
    const file = join(this.folder, 'shallow');
    return existsSync(file) && readFileSync(file, 'latin1').includes(commit);
  }

  /** The latest date among the commits whose parents a shallow clone lacks. */
  async shallowUntil(): Promise<string | undefined> {
    if (!existsSync(join(this.folder, 'shallow'))) return undefined;
    return (await this.log(['--all', '--max-parents=0']))[0]?.time;
  }

  /** The hashes of the commits of all branches and tags. */
  async allCommits(): Promise<readonly string[]> {
    return (await this.run(['rev-list', '--all'])).toString().match(/\w+/g) ?? [];
  }

  /** Of a `node_modules/`, only the first file is listed. */
  async entries(commit: string): Promise<readonly CommitEntry[]> {
    const listing = this.listings.get(commit) ?? (await this.list(commit));
    // A map keeps the order of insertion, so its first key is the least recently used one.
    this.listings.delete(commit);
    if (listing.length <= LISTED_FILES_MAX) this.listings.set(commit, listing);
    if (this.listings.size > LISTINGS_MAX) this.listings.delete([...this.listings.keys()][0]!);
    return listing;
  }

  private async list(commit: string): Promise<readonly CommitEntry[]> {
    const output = await this.run(['ls-tree', '-r', '-l', '-z', commit]);
    this.allowances.bytes.spend(output.length);
    const packages = new PackageFolders();
    const listed: (Pick<CommitEntry, 'id' | 'size' | 'path'> & { readonly mode: string })[] = [];
    for (let at = 0, end; (end = output.indexOf(0, at)) >= 0; at = end + 1) {
      const [, mode, id, size, path] = /^(\d+) \w+ (\w+) +(\S+)\t(.*)$/s.exec(output.toString('utf8', at, end))!;
      if (!packages.isRepeated(path!)) listed.push({ mode: mode!, id: id!, size: Number(size) || 0, path: path! });
    }
    let blobs = new Map<string, Uint8Array>();
    return listed.map(({ mode, id, size, path }, i) => ({
      id,
      size,
      path,
      names: path.normalize('NFC').split('/'),
      kind: mode === '160000' ? 'submodule' : mode === '120000' ? 'link' : 'file',
      read: async () => {
        if (!blobs.has(id)) {
          const next = listed.slice(i + 1, i + BATCHED_FILES_MAX).filter((blob) => blob.size <= BATCHED_BYTES_MAX);
          // Only the last batch stays in memory.
          blobs = await this.readBlobs([{ id, size }, ...next]);
        }
        const bytes = blobs.get(id);
        if (bytes === undefined) throw new Unreadable('The repository is damaged: the content of the file is missing.');
        if (size > BATCHED_BYTES_MAX) blobs.delete(id);
        return bytes;
      },
    }));
  }

  private async readBlobs(wanted: readonly Pick<CommitEntry, 'id' | 'size'>[]): Promise<Map<string, Uint8Array>> {
    const bytes = wanted.reduce((sum, { size }) => sum + size, 0);
    this.allowances.bytes.spend(bytes);
    const input = wanted.map(({ id }) => `${id}\n`).join('');
    const output = await this.run(['cat-file', '--batch'], { input, contentBytes: bytes });
    const blobs = new Map<string, Uint8Array>();
    for (let at = 0; at < output.length;) {
      const start = output.indexOf('\n', at) + 1;
      const [id, , size] = output.toString('latin1', at, start - 1).split(' ');
      if (size !== undefined) blobs.set(id!, Buffer.from(output.subarray(start, start + Number(size))));
      at = size === undefined ? start : start + Number(size) + 1;
    }
    return blobs;
  }

  /** The commit that a revision names. */
  async find(revision: string): Promise<Commit | undefined> {
    return (await this.log(['-1', '--ignore-missing', '--end-of-options', `${revision}^{commit}`]))[0];
  }

  private async last(): Promise<Commit> {
    return (await this.find('HEAD')) ?? this.onlyBranch();
  }

  /** The default branch of a bundle or of a new bare repository often does not exist. */
  private async onlyBranch(): Promise<Commit> {
    const [only, ...others] = await this.log(['--no-walk', '--branches']);
    if (only === undefined) throw new Unreadable('It has no commits.');
    if (others.length > 0) throw new Unreadable('It has several branches, and none is the default branch.');
    return only;
  }

  private async log(words: readonly string[], paths: readonly string[] = []): Promise<readonly LoggedCommit[]> {
    const output = await this.run(['rev-list', '--format=%H %cI %aI %P', ...words, '--', ...paths]);
    const found = [...output.toString().matchAll(/^([\da-f]{40,}) (\S+) (\S+) (.*)$/gm)];
    return found.map(([, commit, time, written, parents]) => ({
      commit: commit!,
      time: time!,
      written: written!,
      parents: parents!.match(/\w+/g) ?? [],
    }));
  }

  private run(words: readonly string[], options: GitOptions = {}): Promise<Buffer> {
    return git([`--git-dir=${this.folder}`, '--no-replace-objects', '--literal-pathspecs', ...words], options);
  }
}

export function isoTime(time: Date): string {
  return time.toISOString();
}

/** A configuration that has only the formats of a repository's objects and references. */
async function formatsOf(repository: TreeFolder): Promise<string> {
  const file = filesOf(repository).find(({ name, kind, size }) => name === 'config' && kind === 'file' && size < 1e6);
  const config = file === undefined ? '' : Buffer.from(await file.read()).toString();
  const formats = config.match(/^[ \t]*(?:objectformat *= *sha256|refstorage *= *reftable)\b/gim);
  return formats === null ? '' : `[core]\nrepositoryformatversion = 1\n[extensions]\n${formats.join('\n')}\n`;
}
