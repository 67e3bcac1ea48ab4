/**
 * Goal: real sites run on this server. Method: run a Django project and WordPress from Debian's packages against a
 * server with in-memory data. WordPress hides failed statements, so the tests also collect all errors that are sent.
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { needing } from '#harness/testing/missing-programs';
import { freePorts } from '#server/supervisor/free-ports';

import { CommandHandler } from './protocol/commands';
import { SqlClient } from './protocol/sql-client';
import { SqlServer } from './server';
import { memoryData } from './testing/memory-sql';

const SITES = join(__dirname, 'testing/sites');
/** Use Debian's Python, for which its packages are installed. Another Python may come first on the PATH. */
const PYTHON = '/usr/bin/python3';
const WORDPRESS = '/usr/share/wordpress';
const THEME = 'wp-content/themes/twentytwentythree';

const django = needing(
  'Django (Debian: python3-django, python3-mysqldb)',
  spawnSync(PYTHON, ['-c', 'import django, MySQLdb']).status === 0,
);
const wordPress = needing(
  'WordPress (Debian: wordpress, wordpress-theme-twentytwentythree, php-cli, php-mysql)',
  existsSync(join(WORDPRESS, THEME)) && spawnSync('php', ['--ri', 'mysqli']).status === 0,
);

let server: SqlServer;
let env: NodeJS.ProcessEnv;
let directory: string;
/** The errors that the server has sent, each with its statement. */
let errors: string[];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'typekv-site-'));
  server = new SqlServer(await memoryData());
  const port = await server.start({ host: '127.0.0.1', port: 0 });
  env = { ...process.env, SQL_PORT: String(port) };
  const client = await SqlClient.connect(port);
  for (const name of ['site', 'wordpress']) await client.query(`CREATE DATABASE ${name}`);
  client.close();
  collectErrors();
});

afterEach(async () => {
  await server.stop();
  rmSync(directory, { recursive: true, force: true });
});

const { answer } = CommandHandler.prototype;

function collectErrors(): void {
  errors = [];
  jest.spyOn(CommandHandler.prototype, 'answer').mockImplementation(function (this: CommandHandler, payload) {
    return answer.call(this, payload).catch((error: unknown) => {
      errors.push(`${String(error)}: ${payload.toString('utf8', 1, 500)}`);
      throw error;
    });
  });
}

django.test(
  'With the settings of the manual, Django migrates, inspects its tables, passes its tests, and migrates back',
  async () => {
    cpSync(join(SITES, 'django'), directory, { recursive: true });
    const [databases] = /^DATABASES = [^`]*/m.exec(readFileSync(join(__dirname, '../docs/sql.md'), 'utf8'))!;
    writeFileSync(join(directory, 'documented.py'), databases.replace('4000', env['SQL_PORT']!));
    const manage = async (...words: readonly string[]): Promise<string> => {
      const command = ['-m', 'django', ...words, '--settings=settings'];
      const { stdout, stderr } = await promisify(execFile)(PYTHON, command, { cwd: directory, env });
      return stdout + stderr;
    };
    await manage('makemigrations', 'polls');
    expect(await manage('migrate')).toContain('Applying polls.0001_initial... OK');
    const inspected = await manage('inspectdb');
    expect(inspected).toContain("poll = models.ForeignKey('PollsPoll', models.DO_NOTHING)");
    expect(inspected).toContain("unique_together = (('app_label', 'model'),)");
    expect(await manage('test')).toMatch(/Ran 5 tests.*\s+OK/);
    expect(await manage('migrate', 'polls', 'zero')).toContain('Unapplying polls.0001_initial... OK');
    expect(errors).toEqual([]);
  },
);

/** A browser with cookies. */
class SiteVisitor {
  private readonly cookies = new Map<string, string>();

  constructor(private readonly origin: string) {}

  /** Follows redirects. @param form the fields to send with `POST` */
  async open(path: string, form?: Record<string, string>): Promise<string> {
    const response = await fetch(new URL(path, this.origin), {
      redirect: 'manual',
      headers: { cookie: [...this.cookies.values()].join('; ') },
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    });
    for (const cookie of response.headers.getSetCookie())
      this.cookies.set(cookie.split('=')[0]!, cookie.split(';')[0]!);
    const [page, next] = [await response.text(), response.headers.get('location')];
    if (next !== null) return this.open(next);
    if (!response.ok)
      throw new Error(`${path}: status ${response.status}\n${errors.join('\n')}\n${page.slice(-1_000)}`);
    return page;
  }
}

/** WordPress looks for its configuration beside the scripts that are requested, so these are copies. */
function copyWordPress(): void {
  for (const name of readdirSync(WORDPRESS).filter((file) => /\.php$|^wp-admin$/.test(file)))
    cpSync(join(WORDPRESS, name), join(directory, name), { recursive: true });
  mkdirSync(join(directory, 'wp-content/themes'), { recursive: true });
  for (const name of ['wp-includes', THEME]) symlinkSync(join(WORDPRESS, name), join(directory, name));
  cpSync(join(SITES, 'wordpress'), directory, { recursive: true });
}

async function withWordPress(work: (newVisitor: () => SiteVisitor) => Promise<void>): Promise<void> {
  copyWordPress();
  const address = `127.0.0.1:${await freePorts(1)}`;
  const php = spawn('php', ['-S', address, '-t', directory], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(php, 'close');
  try {
    // PHP prints its first line when it listens.
    await Promise.race([once(php.stderr, 'data'), ended]);
    await work(() => new SiteVisitor(`http://${address}`));
  } finally {
    php.kill();
    await ended;
  }
}

async function install(admin: SiteVisitor): Promise<void> {
  const password = { admin_password: 'secret', admin_password2: 'secret', pw_weak: 'on' };
  const form = { weblog_title: 'Notes', user_name: 'ann', admin_email: 'ann@example.org', ...password };
  expect(await admin.open('/wp-admin/install.php?step=2', form)).toContain('Success!');
  // WordPress finds out that it is not installed by reading tables that do not exist yet.
  expect(errors).not.toEqual([]);
  errors = errors.filter((error) => !/Table 'wordpress\.wp_\w+' doesn't exist/.test(error));
  expect(await admin.open('/wp-login.php', { log: 'ann', pwd: 'secret' })).toContain('Dashboard');
}

/** Publishes a post as the editor does. @returns its id */
async function publish(admin: SiteVisitor, title: string): Promise<string> {
  const nonce = await admin.open('/wp-admin/admin-ajax.php?action=rest-nonce');
  const post = { title, content: 'A majority agrees.', status: 'publish', date: '2021-03-04T05:06:07' };
  const created = await admin.open(`/?rest_route=/wp/v2/posts&_wpnonce=${nonce}`, post);
  return String((JSON.parse(created) as { readonly id: number }).id);
}

wordPress.test('WordPress installs itself, and shows a new post and its comment', () =>
  withWordPress(async (newVisitor) => {
    const [admin, reader] = [newVisitor(), newVisitor()];
    await install(admin);
    const id = await publish(admin, 'Raft für alle');
    await admin.open('/wp-comments-post.php', { comment_post_ID: id, comment: 'Five stores are enough.' });

    expect(await reader.open('/')).toMatch(/Hello world![^]*Raft für alle/);
    for (const query of [`p=${id}`, 's=MAJORITY', 'm=202103', 'cat=1', 'author=1', 'feed=rss2'])
      expect(await reader.open(`/?${query}`)).toContain('Raft für alle');
    expect(await reader.open('/?s=paxos')).not.toContain('Raft für alle');
    for (const query of [`p=${id}`, 'feed=comments-rss2'])
      expect(await reader.open(`/?${query}`)).toContain('Five stores are enough.');
    expect(await admin.open('/wp-admin/edit.php')).toContain('2 items');
    for (const page of ['post-new', 'edit-comments', 'users', 'upload', 'edit-tags', 'options-general'])
      await admin.open(`/wp-admin/${page}.php`);
    expect(errors).toEqual([]);
  }),
);
