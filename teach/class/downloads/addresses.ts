/** Addresses of git repositories: those that the instructor names, and those in a text that a student has typed. */
import { readFileSync, statSync } from 'node:fs';

import { NotText, decodeText } from '#kit/decode-text';
import type { FileAccount, HandedItem } from '#teach/hand-in/hand-in';
import { decodeName, repositoryOf, withoutCredentials } from '#teach/hand-in/git-addresses';

import { type Entry, itemOf } from './entries';
import type { FoundAttempt } from './findings';

/** A repository is named by its owner and its own name, because many students call theirs `my-kv`. */
export function attemptAt(link: string): FoundAttempt {
  const source = withoutCredentials(link);
  const { address, branch } = repositoryOf(link);
  const { host, path } = locate(address);
  const login = path.at(-2)?.replace(/^~/, '');
  return {
    // Two branches of one repository can be the work of two students.
    owner: `repository ${[host, ...path].join('/')} ${branch ?? ''}`,
    name: path.slice(-2).join('/') || source,
    login,
    attempt: { source, items: [{ kind: 'repository', address, branch, isFromStudent: false, source }] },
  };
}

/** The host of an address, and the names in its path up to the repository. */
function locate(address: string): { readonly host: string; readonly path: readonly string[] } {
  const [, host = '', rest = ''] =
    /^\w+:\/\/(?:[^/]*@)?([^/]*)([^?#]*)/.exec(address) ?? /^[^@]*@([^:]*):(.*)/.exec(address) ?? [];
  const path = rest.replace(/\/?\.git\/*$/, '').split('/');
  return { host: host.toLowerCase(), path: path.filter((name) => name !== '').map(decodeName) };
}

/** A typed text with pasted pictures has a few megabytes. */
const TEXT_BYTES_MAX = 20_000_000;
/** A longer word is no address of a repository. */
const LINK_LENGTH_MAX = 2_000;

/** The text of a file that a platform has written. It is empty if the file is not text, or is too large. */
export function readTextOrEmpty({ path, kind }: Entry): string {
  try {
    return kind === 'file' && statSync(path).size <= TEXT_BYTES_MAX ? decodeText(readFileSync(path)) : '';
  } catch (error) {
    if (error instanceof NotText || (error as NodeJS.ErrnoException).code !== undefined) return '';
    throw error;
  }
}

/**
 * The items of an attempt that may have typed texts beside its files. A text gives the repositories that it names. If
 * there is nothing else, the text itself is the item, so that the student has a row that says what is missing.
 *
 * @param otherwise the account of a text that gives no item
 */
export function withTexts(
  files: readonly HandedItem[],
  texts: readonly Entry[],
  otherwise: Omit<FileAccount, 'path'> = { use: 'ignored', reason: 'The text names no other git repository.' },
): { readonly items: readonly HandedItem[]; readonly account: readonly FileAccount[] } {
  const links = texts.flatMap((entry) => linksIn(readTextOrEmpty(entry)).map((address) => ({ entry, address })));
  const certain = links.filter(({ address }) => isGitAddress(address));
  // A university's own git server can have any name. So any link counts if the student has handed in nothing else.
  const named = certain.length > 0 || files.length > 0 ? certain : links;
  const repositories = new Map(
    named.map(({ entry: { source }, address: link }): [string, HandedItem] => {
      const { address, branch } = repositoryOf(link);
      const item = { kind: 'repository', address, branch, isFromStudent: true, source } as const;
      return [`${attemptAt(address).owner} ${branch}`, item];
    }),
  );
  const items = [...files, ...repositories.values()];
  if (items.length === 0) return { items: texts.map((entry) => itemOf(entry, entry.name)), account: [] };
  const sources = new Set(items.map(({ source }) => source));
  const unused = texts.filter(({ source }) => !sources.has(source));
  return { items, account: unused.map(({ source }) => ({ path: source, ...otherwise })) };
}

/** The repositories that a text names. */
export function gitAddressesIn(entry: Entry): readonly string[] {
  return [...new Set(linksIn(readTextOrEmpty(entry)).filter(isGitAddress).map(withoutCredentials))];
}

const LINK = /\b(?:(?:https?|ssh):\/\/|git@[\w.-]+:)[^\s<>"'`&()[\]\u3000-\u303f\uff00-\uffef]+/gi;

/** The remote addresses in plain text or HTML. Of the attributes, only the targets of links count. */
function linksIn(text: string): readonly string[] {
  const visible = text
    .replace(/<a\s[^<>]*>/gi, (tag) => ` ${/href\s*=\s*["']?([^\s"'>]*)/i.exec(tag)?.[1] ?? ''} `)
    .replace(/<meta\s[^<>]*>/gi, (tag) => ` ${/url=([^\s"'>]*)/i.exec(tag)?.[1] ?? ''} `)
    // Editors wrap pieces of a pasted address in inline elements.
    .replace(/<\/?(?:span|wbr|b|i|u|em|strong)(?:\s[^<>]*)?>/gi, '')
    .replace(/<(?:!|\/?[a-z]\w*(?=[\s/>]))[^<>]*>/gi, ' ')
    .replace(/&#0*64;|&#x0*40;/gi, '@');
  const links = [...new Set(visible.match(LINK))].filter((link) => link.length <= LINK_LENGTH_MAX);
  return links.map((link) => link.replace(/(?<![.,;:!?])[.,;:!?]+$/, ''));
}

/** Whether an address certainly names a repository, and not a page that the student refers to. */
function isGitAddress(address: string): boolean {
  if (!/^http/i.test(address) || /\.git\/?$/.test(address)) return true;
  const { host, path } = locate(address);
  const isGitHost = /(?:^|\.)(?:git|github|gitlab|gitea|forgejo|bitbucket|codeberg)[.-]/.test(host);
  const isPage = /^docs\.|\.io$/.test(host) || /^(?:issues|pull|blob|discussions|wiki)$/.test(path[2] ?? '');
  return isGitHost && !isPage && path.length >= 2;
}
