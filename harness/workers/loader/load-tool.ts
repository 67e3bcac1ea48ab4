import { brokenInstallation } from '#harness/scenario/verdict';

/**
 * Loads a tool that the loader needs only when a file has changed, such as the compiler.
 *
 * @throws RunFailed with the verdict `unknown` if the tool is not installed: the file that needed it is not the cause
 */
export function loadTool<Tool>(load: () => Tool): Tool {
  try {
    return load();
  } catch (error) {
    throw brokenInstallation((error as Error).message.split('\n', 1)[0]!);
  }
}
