import { brokenInstallation, machineProblem } from '#harness/verdict/verdict';

/**
 * Loads a tool that the loader needs only when a file has changed, such as the compiler.
 *
 * @throws RunFailed with the verdict `unknown` if the tool cannot be loaded: the file that needed it is not the cause
 */
export function loadTool<Tool>(load: () => Tool): Tool {
  try {
    return load();
  } catch (error) {
    checkCompilerFolder(error);
    throw brokenInstallation((error as Error).message.split('\n', 1)[0]!);
  }
}

/** @throws RunFailed with the verdict `unknown` if `error` says that the machine has no folder for the compiler */
export function checkCompilerFolder(error: unknown): void {
  if (error instanceof Error && error.name === 'NoCompilerFolder') throw machineProblem(error.message);
}

/** Adds the library of solutions to this process. It is not an import, because `lockDown` must choose the moment. */
export function loadLibrary(): void {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  loadTool(() => require('#harness/language/polyfills') as unknown);
}
