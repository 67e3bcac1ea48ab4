/** The entry point of the debugger's worker, which runs the simulation and the student's code. */
import { Course } from '#grader/catalogue/course';
import { describeThrown } from '#harness/simulation/failure-from';
import type { Answer, DebuggedRun, FromDebugger, Question, ToDebugger } from '#cli/debug/messages';
import { writeFiles } from '#browser/host/file-system';
import { prepareWorker } from '#browser/worker/prepare-worker';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { loaderFor, onStart } from '#grader/worker/run-task';
import { withHelpers } from '#harness/workers/loader/helper-files';

import { WorkerSession } from './session';

const post = (message: FromDebugger): void => postMessage(message);
const listen = addEventListener;

const PROGRESS_MS = 250;

let session: WorkerSession;
/** The number of the latest request. All earlier requests are cancelled. */
let latest = 0;
let answered = Promise.resolve();

prepareWorker();
listen('message', ({ data: { question, ...asked } }: MessageEvent<ToDebugger>) => {
  latest = question;
  answered = answered.then(() => answerOne(question, asked as Question));
});

async function answerOne(question: number, asked: Question): Promise<void> {
  if (question !== latest) return;
  try {
    post({ question, ...(await answer(question, asked)) });
  } catch (error) {
    const message = describeThrown(error);
    post({ question, kind: 'refused', message: `The debugger itself failed: ${message}` });
  }
}

function answer(question: number, asked: Question): Promise<Answer> {
  if (asked.kind === 'open') session = sessionFor(asked.run);
  else session.isInterrupted = () => question !== latest;
  let told = performance.now();
  session.working = (done) => {
    if (performance.now() < told + PROGRESS_MS) return;
    told = performance.now();
    post({ question, kind: 'working', done });
  };
  return asked.kind === 'open' ? session.open() : session.answer(asked);
}

function sessionFor({ testId, seed, variation, folders, files, extraTests, help }: DebuggedRun): WorkerSession {
  writeFiles(files);
  const course = new Course({ files: extraTests?.files, findOptions: extraTests?.options, help });
  const test = testById(testId, course) as SimulatedTest;
  const solution = withHelpers(Object.values(folders));
  return new WorkerSession({ course, test, code: loaderFor(folders, course), seed, variation, solution, onStart });
}
