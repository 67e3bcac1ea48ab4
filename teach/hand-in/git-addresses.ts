/** The addresses of git repositories, as people write them. */

/** Whether a text is a git address: `https://host/ada/kv.git`, `ssh://…`, `git@host:ada/kv.git`. */
export function isRepositoryAddress(text: string): boolean {
  return /^(?:https?|ssh|git|file):\/\//.test(text) || /^[\w.-]+@[\w.-]+:/.test(text);
}

/** Whether an address names a server with https or ssh. Only such an address is accepted from a student. */
export function isRemoteAddress(text: string): boolean {
  return /^(?:(?:https|ssh):\/\/\w|\w[\w.-]*@\w[\w.-]*:(?!:))\S+$/.test(text);
}

/** Removes passwords and tokens from the addresses in a text. */
export function withoutCredentials(text: string): string {
  return text.replace(/(https?:\/\/)[^/\s]*@/g, '$1').replace(/(ssh:\/\/[^/\s:@]*):[^/\s]*@/g, '$1@');
}

/** `https://host/ada/kv` and `git@host:ada/kv.git` are one repository. */
export function addressKey(address: string): string {
  return address
    .toLowerCase()
    .replace(/^(?:[a-z+]+:\/\/)?(?:[^@/]*@)?/, '')
    .replace(/:(?:\d+\/)?/, '/')
    .replace(/(?:\.git)?\/*$/, '');
}

/** Matches the page of a branch, or of a folder or file in it, on GitHub, GitLab, Gitea and Forgejo. */
const BRANCH_PAGE = /^(https:\/\/[^/]+\/[^/]+\/.+?)\/(?:(?:-\/)?(?:tree|blob)|src\/branch)\/([^/]+)/;

/** People copy the address from their browser, and git cannot clone that of a page. */
export function repositoryOf(link: string): { readonly address: string; readonly branch?: string } {
  if (!/^https?:/.test(link)) return { address: link };
  const page = link.replace(/[?#].*/, '');
  const [, address, branch] = BRANCH_PAGE.exec(page) ?? [];
  return address === undefined ? { address: page } : { address, branch: decodeName(branch!) };
}

/** Decodes a name in a URL. A name with an invalid escape stays as it is. */
export function decodeName(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}
