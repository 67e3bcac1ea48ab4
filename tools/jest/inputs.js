'use strict';
/**
 * Observes which files of the checkout a test file reads. An **input** is an absolute path. If it ends with a
 * separator, it stands for everything in that folder.
 */
const childProcess = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { fileURLToPath } = require('node:url');

const ROOT = path.join(__dirname, '..', '..');

/** The input of a test whose reads we cannot see. */
const EVERYTHING = ROOT + path.sep;

/** The functions of `fs` that look at a path, and those that can lead to everything below it. */
const READS = 'access copyFile createReadStream exists lstat open opendir readFile readdir readlink stat'.split(' ');
const READS_BELOW = ['cp', 'glob', 'link', 'symlink'];

const FRAMES_MAX = 30;

/** The inputs of the running test file. */
let current;

/**
 * The inputs by the modules that were on the stack. A module that several test files share may remember what it has
 * read, so these are inputs of every test file that imports it.
 */
const byModule = new Map();

/** Begins to observe a test file. */
function observe(test) {
  if (current === undefined) instrument();
  current = { modules: new Set([test]), read: new Set() };
}

function noteModule(file) {
  current?.modules.add(file);
}

function notePackage(name) {
  // esbuild reads files in a process that it starts only once per worker.
  if (name === 'esbuild' && current !== undefined) note(EVERYTHING);
}

/** The inputs since `observe`. `sources` knows the imports, which a shared module runs only for its first test file. */
function observed(sources) {
  const modules = new Set(current.modules);
  const inputs = new Set(current.read);
  for (const file of modules) {
    const { imports, isShared } = sources.get(file);
    for (const each of imports) modules.add(each);
    inputs.add(file);
    if (isShared) for (const input of byModule.get(file) ?? []) inputs.add(input);
  }
  return inputs.has(EVERYTHING) ? [EVERYTHING] : [...inputs];
}

function instrument() {
  for (const name of [...READS, ...READS_BELOW]) {
    const look = (file, options) => noteRead(file, READS_BELOW.includes(name) || options?.recursive === true);
    before(fs, name, look);
    before(fs, `${name}Sync`, look);
    before(fs.promises, name, look);
  }
  for (const name of ['spawnSync', 'execFileSync', 'execSync'])
    before(childProcess, name, (...all) => noteProcess(all.flat(), all.find((each) => each?.cwd)?.cwd));
  before(childProcess.ChildProcess.prototype, 'spawn', ({ args, cwd }) => noteProcess(args, cwd));
  process.on('worker', () => note(EVERYTHING));
}

/** Makes a function call `look` first. The proxy keeps the function's properties. */
function before(object, name, look) {
  if (typeof object[name] !== 'function') return;
  object[name] = new Proxy(object[name], {
    apply(original, self, parameters) {
      look(...parameters);
      return Reflect.apply(original, self, parameters);
    },
  });
}

function noteRead(file, isBelow) {
  if (typeof file !== 'string' && !(file instanceof URL) && !Buffer.isBuffer(file)) return;
  const full = path.resolve(file instanceof URL ? fileURLToPath(file) : file.toString());
  if (isInCheckout(full) && !/^(?:node_modules|\.cache)\b/.test(full.slice(EVERYTHING.length)))
    note(isBelow ? full + path.sep : full);
}

/** Another process may read anything, unless it is git in another repository. */
function noteProcess(words, cwd = '.') {
  const texts = words.filter((word) => typeof word === 'string');
  const isElsewhere = texts[0] === 'git' && !isInCheckout(path.resolve(String(cwd), repositoryOf(texts)));
  if (!isElsewhere || texts.some((word) => word.includes(ROOT))) note(EVERYTHING);
}

/** The folder that a command of git reads. */
function repositoryOf([, first = '', ...others]) {
  if (first === '-C') return others[0];
  if (first.startsWith('--git-dir=')) return first.slice('--git-dir='.length);
  return first === 'clone' && others.at(-3) === '--' ? others.at(-2).replace(/^file:\/\//, '') : '.';
}

function isInCheckout(file) {
  return file === ROOT || file.startsWith(EVERYTHING);
}

function note(input) {
  current.read.add(input);
  for (const file of filesOnStack()) byModule.set(file, (byModule.get(file) ?? new Set()).add(input));
}

function filesOnStack() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_, frames) => frames.map((frame) => frame.getFileName());
  Error.stackTraceLimit = FRAMES_MAX;
  const { stack } = new Error();
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack;
}

module.exports = { noteModule, notePackage, observe, observed };
