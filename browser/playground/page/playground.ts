import { button, byId } from '#browser/report/element';
import type { TestResult } from '#grader/run/results';
import { PARTS, type Part } from '#kit/parts';
import type { Files } from '../program/interface';
import type { TypeError } from '../types/messages';
import { AssumedParts } from './assumed-parts';
import { Editor } from './editor';
import { filesMenu } from './files/files-menu';
import { OwnFiles } from './files/own-files';
import { SavedFiles } from './files/saved-files';
import { isTestFile, ownPaths, tabPaths } from './files/solution-paths';
import { StorageWarnings } from './files/storage-warnings';
import { VersionStorage, openStorage, pathOf } from './files/version-storage';
import { PlaygroundGrading, loadGrader } from './grading';
import type { MarkedLine, Place } from './linked-text';
import { Divider } from './panes/divider';
import { parseHash, readBookmark, saveBookmark } from './tasks/bookmark';
import { type GradedWork, PassedTests, fingerprint, isResultKey } from './tasks/passed-tests';
import { type Task, type Tasks, type Work, lineOfStub } from './tasks/task';
import { TaskPane } from './tasks/task-pane';
import { TypeChecker } from './type-checker';

declare global {
  /** Set by `files.js`: `lab1/raw-api.ts` → text. */
  var TYPEKV_STUBS: Files;
  /** Set by `tasks.js`. */
  var TYPEKV_TASKS: Tasks;
}

const SAVED = 'Saved in this browser';
const IN_OTHER_TAB = 'The playground is open in another tab, too. This tab shows the edits that you make there.';
const MERGED =
  'The lines that differ are between <<<<<<< and >>>>>>>. Keep the ones that you want, and delete these markers.';

/** The playground's page. It connects the tasks, the saved files, the editor and the grader. */
export class Playground {
  private part = PARTS[0]!;
  private readonly storage = new VersionStorage(openStorage(), Math.random().toString(36).slice(2));
  private readonly files = new SavedFiles(TYPEKV_STUBS, this.storage);
  private readonly warnings = new StorageWarnings(byId('warnings'), (path) => this.merge(path));
  private readonly assumed = new AssumedParts(openStorage());
  private readonly passed = new PassedTests(openStorage());
  private readonly tasks = new TaskPane(byId('task'), {
    tasks: TYPEKV_TASKS,
    work: () => this.work(),
    open: (task) => this.openTask(task),
    run: (tests) => this.grading.start(tests),
    moved: () => this.saveBookmark(),
  });
  private readonly taskPane = new Divider({ name: 'task', side: 'left', percent: 32, storage: openStorage() });
  private readonly resultPane = new Divider({ name: 'grade', side: 'bottom', percent: 32, storage: openStorage() });
  private readonly editor: Editor;
  private readonly grading: PlaygroundGrading;
  private readonly types: Promise<TypeChecker>;
  private loadedTypes: TypeChecker | undefined;

  constructor() {
    const grader = loadGrader();
    this.types = this.loadTypes(grader);
    this.types.catch((error: Error) => this.say(`Type errors are not shown: ${error.message}`));
    this.grading = new PlaygroundGrading({
      grader,
      compiler: () => this.types,
      assumed: this.assumed,
      files: () => this.files.all(),
      typeErrors: (part) => this.typeErrors(part),
      show: (place) => this.showPlace(place),
      mark: (line) => this.mark(line),
      started: () => this.resultPane.setOpen(true),
      graded: (tests, work, isOutdated) => this.graded(tests, work, isOutdated),
    });
    const run = (): void => this.grading.start(undefined);
    this.editor = new Editor(byId('editor'), {
      run,
      edited: (path, text) => this.edited(path, text),
      moved: () => this.saveBookmark(),
    });
    byId('run').addEventListener('click', run);
    this.assumed.choice.addEventListener('change', () => this.markOutdated());
    byId('saved').before(this.assumed.choice, this.makeFilesMenu());
    byId('panes').addEventListener('click', (event) => this.followLink(event));
    this.watchStorage();
  }

  /** Opens the page's address. Without one, and after a reload, it returns to where the student was. */
  resume(): void {
    const bookmark = readBookmark(openStorage());
    this.showAddress(location.hash || (bookmark?.hash ?? ''));
    if (bookmark?.hash !== location.hash || !this.files.has(bookmark.cursor.path)) return;
    const { path, line, column } = bookmark.cursor;
    this.tasks.scrollTop = bookmark.scrollTop;
    this.openFile(path);
    this.editor.reveal(line, column);
  }

  /** Shows the task of an address. If the address names none, it shows the current task of the part. */
  showAddress(hash: string): void {
    const { part, task } = parseHash(hash) ?? { part: this.part };
    this.part = part;
    byId<HTMLSelectElement>('part').value = part.name;
    this.assumed.showPart(part);
    this.grading.showPart(part);
    this.tasks.showPart(part, task);
  }

  private saveBookmark(): void {
    saveBookmark(openStorage(), { hash: location.hash, scrollTop: this.tasks.scrollTop, cursor: this.editor.cursor });
  }

  /** Opens a link to a file of the solution in the editor, and a link to another page of the site beside it. */
  private followLink(event: MouseEvent): void {
    const link = (event.target as Element).closest('a');
    if (link === null || link.target !== '' || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (link.pathname === location.pathname) return;
    event.preventDefault();
    const [, path = ''] = /\/source\/labs\/(.+)\.html$/.exec(link.pathname) ?? [];
    if (this.files.has(path)) return this.openFile(path);
    this.taskPane.setOpen(true);
    this.tasks.reader.open(link);
  }

  private mark(marked: MarkedLine | undefined): void {
    this.editor.unmark();
    if (marked === undefined || !this.files.has(marked.path)) return;
    this.openFile(marked.path);
    this.editor.mark(marked);
  }

  private work(): Work {
    const [files, paths] = [this.files.all(), ownPaths(this.part, this.files.all(), TYPEKV_STUBS)];
    return {
      passed: this.passed.idsFor(fingerprint(this.part, { files, assumes: this.assumed.isChosen })),
      passedLast: this.passed.ids,
      files,
      hasBegun: paths.some((path) => files[path] !== TYPEKV_STUBS[path]),
    };
  }

  private graded(tests: readonly TestResult[], work: GradedWork, isOutdated: boolean): void {
    const code = fingerprint(this.part, work);
    for (const { id, verdict } of tests) this.passed.record(id, verdict === 'pass', code);
    this.tasks.follow({ isTyping: isOutdated });
  }

  /** Opens the file of a task at its first stub. For a task without a file, an open file of the part stays. */
  private openTask(task: Task): void {
    const paths = this.pathsOf(this.part);
    const path = task.path ?? (paths.includes(this.editor.path) ? this.editor.path : paths[0]!);
    this.openFile(path);
    const line = lineOfStub(task, this.files.read(path));
    if (line !== undefined) this.editor.reveal(line);
  }

  private makeFilesMenu(): HTMLElement {
    return filesMenu({
      stubs: TYPEKV_STUBS,
      edited: () => this.files.edited(),
      replace: (path, text) => this.replace(path, text),
      own: new OwnFiles({
        replace: (path, text) => this.replace(path, text),
        stubs: TYPEKV_STUBS,
        all: () => this.files.all(),
        openPath: () => this.editor.path,
        add: (path, text) => {
          this.edited(path, text);
          this.openFile(path);
        },
        remove: (path) => {
          this.files.remove(path);
          this.removed(path);
        },
      }),
      say: (text) => this.say(text),
    });
  }

  private watchStorage(): void {
    addEventListener('storage', ({ key }) => {
      const path = key === null ? undefined : pathOf(key);
      if (key === null || path !== undefined) this.refresh(path === undefined ? undefined : [path]);
      else if (isResultKey(key)) this.refresh([]);
    });
    // Refresh when the page becomes visible again: it gets no storage events while it is frozen or in the back/forward
    // cache.
    document.addEventListener('visibilitychange', () => this.refresh(undefined));
    addEventListener('beforeunload', (event) => {
      if (!this.files.complete) event.preventDefault();
    });
    this.warn();
  }

  private async loadTypes(grader: Promise<unknown>): Promise<TypeChecker> {
    await grader;
    this.loadedTypes = await TypeChecker.load(() => this.files.all());
    this.editor.useTypes(this.loadedTypes);
    return this.loadedTypes;
  }

  private async typeErrors(part: Part): Promise<readonly TypeError[]> {
    const types = await this.types.catch(() => undefined);
    const paths = this.pathsOf(part).filter((path) => !isTestFile(path));
    return types === undefined ? [] : (await Promise.all(paths.map((path) => types.ask('errors', path)))).flat();
  }

  private pathsOf(part: Part): readonly string[] {
    return tabPaths(part, this.files.all(), TYPEKV_STUBS);
  }

  private openFile(path: string): void {
    this.editor.open(path, this.files.read(path));
    const paths = [...new Set([...this.pathsOf(this.part), path])];
    const tabs = paths.map((each) =>
      button(
        each.slice(each.indexOf('/') + 1),
        { role: 'tab', 'aria-selected': String(each === path), title: each },
        () => this.openFile(each),
      ),
    );
    const hadFocus = byId('files').contains(document.activeElement);
    byId('files').replaceChildren(...tabs);
    if (hadFocus) tabs[paths.indexOf(path)]!.focus();
  }

  private showPlace({ path, line, column }: Place): void {
    if (!this.files.has(path)) return this.say(`labs/${path} was deleted or renamed.`);
    this.openFile(path);
    this.editor.goTo(line, column);
  }

  private say(text: string): void {
    byId('saved').textContent = text;
  }

  private edited(path: string, text: string): void {
    this.files.write(path, text);
    this.changed(path);
    this.say(this.files.complete ? SAVED : '');
  }

  private replace(path: string, text: string): void {
    this.editor.replace(path, this.files.read(path), text);
    this.edited(path, text);
    // Rebuild the row of file tabs, because the replaced file may be new and have no tab yet.
    this.openFile(this.editor.path);
  }

  private merge(path: string): void {
    const before = this.files.read(path);
    this.files.merge(path);
    const after = this.files.read(path);
    this.editor.replace(path, before, after);
    this.changed(path);
    this.showPlace({ path, line: after.split('\n').findIndex((line) => line.startsWith('<<<<<<<')) + 1, column: 1 });
    this.say(MERGED);
  }

  /**
   * Shows the files and the results that other tabs have saved.
   * @param paths `undefined` for all files
   */
  private refresh(paths: readonly string[] | undefined): void {
    for (const path of this.files.refresh(paths)) {
      this.say(IN_OTHER_TAB);
      if (!this.files.has(path)) {
        this.removed(path);
        continue;
      }
      // Undo takes this change back too. Skipping it would mix two texts into one that never existed.
      this.editor.replace(path, this.files.read(path), this.files.read(path));
      this.changed(path);
      // Rebuild the row of file tabs, because the file may be new.
      if (this.editor.path !== '') this.openFile(this.editor.path);
    }
    this.passed.refresh();
    this.tasks.showProgress();
    this.warn();
  }

  /** Closes a file that was deleted, in this tab or in another. */
  private removed(path: string): void {
    this.openFile(this.files.has(this.editor.path) ? this.editor.path : this.pathsOf(this.part)[0]!);
    this.editor.forget(path);
    this.changed(path);
  }

  /** Updates everything that depends on the text of a file. */
  private changed(path: string): void {
    this.loadedTypes?.edited(path, this.files.has(path) ? this.files.read(path) : undefined);
    if (path !== this.editor.path) this.editor.checkTypes();
    this.markOutdated();
    this.warn();
  }

  private markOutdated(): void {
    this.grading.markOutdated();
    this.tasks.codeChanged();
  }

  private warn(): void {
    const { complete, conflicts } = this.files;
    if (!complete && byId('saved').textContent === SAVED) this.say('');
    this.warnings.show({ isAvailable: this.storage.isAvailable, complete, conflicts });
  }
}
