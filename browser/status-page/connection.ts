import type { PageState } from '#operations/cluster/status-page/page-state';

const STORAGE_KEY = 'typekv-token';

/** A cluster that is suspended, or behind a broken tunnel, never answers. */
const STATE_TIMEOUT_MS = 5_000;

/** The page's requests to the cluster. Each has the token that is in the address of the page, after the `#`. */
export class ClusterConnection {
  private readonly token: string | null;
  private openCommand = 'npx typekv cluster open';

  constructor() {
    const given = location.hash.slice(1);
    if (given !== '') {
      sessionStorage.setItem(STORAGE_KEY, given);
      // Remove the token from the address bar, where others could see it, for example on a projector.
      history.replaceState(null, '', location.pathname);
    }
    this.token = sessionStorage.getItem(STORAGE_KEY);
    // With `--status-port`, the address of the next start differs only after the `#`, so the browser loads nothing.
    window.addEventListener('hashchange', () => location.reload());
  }

  async state(): Promise<PageState> {
    const state = await this.send<PageState>('GET', '/page-state', AbortSignal.timeout(STATE_TIMEOUT_MS));
    this.openCommand = state.openCommand;
    return state;
  }

  /** @param path for example `/stores/2/kill` or `/load/start` */
  async change(path: string): Promise<void> {
    await this.send('POST', path);
  }

  /** @throws Error whose message says what to do */
  private async send<Result>(method: string, path: string, signal: AbortSignal | null = null): Promise<Result> {
    const headers = { authorization: `Bearer ${this.token}` };
    const response = await fetch(path, { method, headers, signal }).catch(() => {
      if (signal?.aborted) throw new Error('The cluster does not answer: it is suspended, or very busy.');
      throw new Error(
        `The cluster is stopped, or cannot be reached. Start it, then get its new address: ${this.openCommand}`,
      );
    });
    if (response.status === 401)
      throw new Error(`This address is incomplete, or from an earlier start. Get the new one: ${this.openCommand}`);
    const result = (await response.json()) as Result & { readonly error?: string };
    if (!response.ok) throw new Error(result.error);
    return result;
  }
}
