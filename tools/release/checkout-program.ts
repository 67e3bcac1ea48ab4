import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';

/** Runs the `typekv` of a checkout, which may be that of a release. */
export class CheckoutProgram {
  private readonly servers: Started[] = [];

  /** @param folder the working directory of the commands */
  constructor(
    readonly root: string,
    private readonly folder = root,
  ) {}

  /** Runs a command. Returns what it prints, whatever its exit code. */
  readonly print = async (...words: string[]): Promise<string> => {
    const { ended, printed } = this.spawn(words);
    await ended;
    return printed();
  };

  /** Runs a command that must end with `exitCode`. Returns its standard output. */
  async run(words: readonly string[], exitCode = 0): Promise<string> {
    const { child, ended, printed } = this.spawn(words);
    let output = '';
    child.stdout!.on('data', (text: string) => (output += text));
    if ((await ended) === exitCode) return output;
    throw new Error(`typekv ${words.join(' ')} has ended with ${child.exitCode}:\n${printed()}`);
  }

  /** Starts a command that runs until `stop`, and waits until it prints `text`. Returns what it has printed by then. */
  start(words: readonly string[], text: string): Promise<string> {
    const server = this.spawn(words);
    this.servers.push(server);
    return new Promise((resolve, reject) => {
      server.child.stdout!.on('data', () => server.printed().includes(text) && resolve(server.printed()));
      void server.ended.then(() => reject(new Error(`typekv ${words.join(' ')} has ended:\n${server.printed()}`)));
    });
  }

  /** Stops the started commands with Ctrl-C, the last one first. */
  async stop(): Promise<void> {
    for (const { child, ended } of this.servers.splice(0).reverse()) {
      child.kill('SIGINT');
      await ended;
    }
  }

  private spawn(words: readonly string[]): Started {
    // Under `npm run`, TypeKV would take npm's variables for options that npm has swallowed.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
    const child = spawn(process.execPath, [join(this.root, 'typekv'), ...words], {
      cwd: this.folder,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let printed = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (printed += text));
    return { child, ended: new Promise((resolve) => child.on('close', resolve)), printed: () => printed };
  }
}

interface Started {
  readonly child: ChildProcess;
  /** Resolves to the exit code. */
  readonly ended: Promise<number | null>;
  /** Both output streams so far. */
  readonly printed: () => string;
}
