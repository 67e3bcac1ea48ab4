import type { PageState } from '#operations/cluster/status-page/page-state';

const STORAGE_KEY = 'typekv-token';

/** The page's requests to the cluster. Each has the token that is in the address of the page, after the `#`. */
export class ClusterConnection {
  private readonly token: string | null;

  constructor() {
    const given = location.hash.slice(1);
    if (given !== '') {
      sessionStorage.setItem(STORAGE_KEY, given);
      // Remove the token from the address bar, where others could see it, for example on a projector.
      history.replaceState(null, '', location.pathname);
    }
    this.token = sessionStorage.getItem(STORAGE_KEY);
  }

  state(): Promise<PageState> {
    return this.send('GET', '/page-state');
  }

  /** @param path for example `/stores/2/kill` or `/load/start` */
  async change(path: string): Promise<void> {
    await this.send('POST', path);
  }

  /** @throws Error whose message says what to do */
  private async send<Result>(method: string, path: string): Promise<Result> {
    const response = await fetch(path, { method, headers: { authorization: `Bearer ${this.token}` } }).catch(() => {
      throw new Error(
        'The cluster does not answer. After a restart, it has a new address: npx typekv cluster open prints it.',
      );
    });
    if (response.status === 401)
      throw new Error('This address is not complete. npx typekv cluster open prints the whole address.');
    const result = (await response.json()) as Result & { readonly error?: string };
    if (!response.ok) throw new Error(result.error);
    return result;
  }
}
