import type { Engine } from '#kit/engine';

import type { SuiteSubject } from './engine-subject';

/** A test on a new engine that is open, and is closed after the test. */
export function engineTest<E extends Engine>(
  subject: SuiteSubject<E>,
  title: string,
  body: (engine: E) => Promise<void>,
): void {
  newEngineTest(subject, title, async (engine) => {
    await engine.open();
    await body(engine);
  });
}

/** A test on a new engine that is not open yet, and is closed after the test. */
export function newEngineTest<E extends Engine>(
  subject: SuiteSubject<E>,
  title: string,
  body: (engine: E) => Promise<void>,
): void {
  defineTest(subject, title, async () => {
    const engine = await subject.make();
    await body(engine);
    await engine.close();
  });
}

/** A test that creates its engines itself. */
export function defineTest<E extends Engine>(subject: SuiteSubject<E>, title: string, body: () => Promise<void>): void {
  const define = subject.define?.bind(subject) ?? test;
  define(title, () => (subject.run ? subject.run(body) : body()));
}
